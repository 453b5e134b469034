// The leader's position is a row of `hub-positions`, like that of an exporter without exports. It
// goes through these states:
//
//   {"scanning": true}   The existing results have yet to be read.
//   {"position": ...}    The leader follows the change feed.
//   {"merging": true}    The cluster version was lowered. The row is deleted after the merge.
#include "runtime/integration/hub/lot_upkeep.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/shared_lots.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/filtered_changes.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr const char* lot_upkeep_name = "%lots";
constexpr const char* lot_upkeep_key = "%lots/feed";
// The limits of one step, which must be short because it delays the placement of adapters.
constexpr std::size_t lot_changes_max = 200, skipped_changes_max = 50'000;
// The position is stored at least once per this many revisions.
constexpr record::Revision lot_lag_revisions_max = 10'000;

record::Action put_upkeep_state(const char* state) {
  return put_action(hub::positions, lot_upkeep_key,
                    Value::object({{state, Value::boolean(true)}, {"exports", Value::array()}}));
}

// Returns whether another step should follow at once. That step starts from the stored state.
Result<bool> commit_upkeep(cluster::Port& port, record::Command command) {
  command.author = record::encode_author({record::AuthorKind::service, derivation_author});
  TRY_ASSIGN(const record::Outcome outcome, port.commit(std::move(command)));
  // A standby region cannot write, and gets the result from the primary region.
  return !outcome.refused || outcome.part == record::Part::check;
}

bool has_standard_results(const record::StateReader& view) {
  const auto declared = view.find_record(record::system_collection::collections, "quality_results");
  return declared && declared->value.view().contains("urn:mainstay:record:quality_results");
}

// Returns the next write that the upkeep needs before it can derive a status. A cluster without
// adapters and lots gets none.
std::optional<record::Command> start_of_upkeep(const record::StateReader& view) {
  const auto declare = [](const std::vector<DeclaredCollection>& all, std::string_view name) {
    const auto has_name = [name](const DeclaredCollection& one) { return one.name == name; };
    const auto found = std::ranges::find_if(all, has_name);
    return record::declare_rows(found->name, found->declaration);
  };
  if (!view.find_collection("lot_status")) {
    if (has_standard_results(view)) return declare(canonical_collections(), "lot_status");
    if (!view.find_collection(hub::positions)) return std::nullopt;
  }
  for (const char* name : {hub::positions, hub::references})
    if (!view.find_collection(name)) return declare(hub_collections(), name);
  if (keeps_lots_by_item(view)) return std::nullopt;
  return record::single(put_upkeep_state("scanning"));
}

void add_lot_followers(const record::StateReader& view, std::string_view collection,
                       std::string_view key, const record::Record& record, Followers& followers) {
  const auto is_lot = [](std::string_view derived) { return derived == "lot_status"; };
  add_followers(view, collection, key, record, is_lot, followers);
}

// Returns the revision up to which any exporter has derived the lots, or 0.
record::Revision exported_lots_through(const record::StateReader& view) {
  record::Revision through = 0;
  scan_rows(view, hub::positions, "", [&](std::string_view key, const Value& row) {
    if (std::ranges::contains(json::items_at(row, "exports"), Value::string("lot_status"))) {
      const std::string adapter{key.substr(0, key.find('/'))};
      through = std::max(through, export_position(view, adapter).revision);
    }
    return true;
  });
  return through;
}

// Adds the writes that remove the marks of shared_lots.hpp from one batch of records.
void plan_merge(const record::StateReader& view, record::Command& command) {
  view.scan_records("lot_status", "", "", [&](std::string_view at, const record::Record& stored) {
    if (stored.tombstone || !stored.value.view().contains("\"extension\"")) return true;
    Value status = json::parse(stored.value.view()).value_or(Value{});
    const Value marked = status;
    remove_lot_marks(status);
    if (status == marked) return true;
    const std::string key{at};
    const bool is_of_item = has_lot_mark(marked, item_mark);
    command.checks.push_back(unchanged_check(view, "lot_status", key));
    command.actions.push_back(is_of_item && is_calculated_status(view, key, {}, status)
                                  ? record::remove_action("lot_status", key)
                                  : put_action("lot_status", key, status));
    return command.actions.size() < commit_actions_max / 4;
  });
}

}  // namespace

bool keeps_lots_by_item(const record::StateReader& view) {
  const auto row = find_value(view, hub::positions, lot_upkeep_key);
  return row && !json::flag_at(*row, "merging");
}

Result<bool> merge_item_statuses(cluster::Port& port) {
  record::Command command;
  {
    TRY_ASSIGN(const auto view, port.view());
    if (!find_value(*view, hub::positions, lot_upkeep_key)) return false;
    if (keeps_lots_by_item(*view))
      command.actions.push_back(put_upkeep_state("merging"));
    else
      plan_merge(*view, command);
    if (command.actions.empty())
      command.actions.push_back(record::remove_action(hub::positions, lot_upkeep_key));
  }
  return commit_upkeep(port, std::move(command));
}

Result<bool> LotUpkeep::step(cluster::Port& port, record::ClusterVersion version) {
  if (version < item_lots_version) {
    *this = {};
    return merge_item_statuses(port);
  }
  std::optional<record::Command> start;
  {
    TRY_ASSIGN(const auto view, port.view());
    start = start_of_upkeep(*view);
    if (!start && !view->find_collection("lot_status")) return false;
    if (json::flag_at(find_value(*view, hub::positions, lot_upkeep_key).value_or(Value{}),
                      "scanning")) {
      if (!scanned_) cursor_ = view->counters().revision;
      scanned_ = scanned_.value_or("");
    } else if (const auto stored = export_position(*view, lot_upkeep_name).revision;
               stored != stored_) {
      // Another leader has stored this position.
      cursor_ = stored_ = stored;
      scanned_.reset();
    }
  }
  if (start) return commit_upkeep(port, *std::move(start));
  return scanned_ ? scan(port) : follow(port);
}

Result<bool> LotUpkeep::scan(cluster::Port& port) {
  Followers followers;
  std::string last = scanned_.value_or("");
  std::size_t examined = 0, taken = 0;
  bool is_complete = true;
  record::Command end;
  {
    TRY_ASSIGN(const auto view, port.view());
    // Deriving a lot again that an exporter has handled could send it again.
    const record::Revision handled = exported_lots_through(*view);
    view->scan_records("quality_results", "", scanned_.value_or(""),
                       [&](std::string_view key, const record::Record& record) {
                         last = key;
                         if (record.revision > handled) {
                           add_lot_followers(*view, "quality_results", key, record, followers);
                           ++taken;
                         }
                         is_complete = ++examined < skipped_changes_max && taken < lot_changes_max;
                         return is_complete;
                       });
    end = record::single(
        put_export_position(lot_upkeep_name, position_at(*view, cursor_), port.wall(), {}));
  }
  TRY_ASSIGN(const Step written, write_followers(port, {}, followers));
  if (written != Step::idle) return true;
  scanned_ = std::move(last);
  if (!is_complete) return true;
  scanned_.reset();
  return commit_upkeep(port, std::move(end));
}

Result<bool> LotUpkeep::follow(cluster::Port& port) {
  Followers followers;
  record::Revision reached = cursor_;
  std::size_t examined = 0, taken = 0;
  record::Command save;
  {
    TRY_ASSIGN(const auto view, port.view());
    const auto wants = [](const std::string& collection) {
      return collection == "quality_results" || collection == "lot_status";
    };
    const auto read =
        record::scan_changes_of(wants, *view, cursor_, 0, [&](const record::ChangeView& seen) {
          if (seen.position == 0 && (taken >= lot_changes_max || examined >= skipped_changes_max))
            return false;
          ++examined;
          reached = seen.commit->revision;
          if (!wants(seen.change->collection)) return true;
          ++taken;
          add_lot_followers(*view, seen.change->collection, seen.change->key, seen.record,
                            followers);
          return true;
        });
    if (!read && read.error().code == Errc::compacted) {
      cursor_ = view->counters().revision;
      scanned_ = "";
      return true;
    }
    if (!read) return Failure{read.error()};
    save = record::single(
        put_export_position(lot_upkeep_name, position_at(*view, reached), port.wall(), {}));
  }
  TRY_ASSIGN(const Step written, write_followers(port, {}, followers));
  if (written != Step::idle) return true;
  cursor_ = reached;
  if (taken == 0 && cursor_ - stored_ < lot_lag_revisions_max)
    return examined >= skipped_changes_max;
  return commit_upkeep(port, std::move(save));
}

}  // namespace mainstay::integration
