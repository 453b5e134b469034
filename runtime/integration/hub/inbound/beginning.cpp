// Beginning is a Review, which is a background task that reads all past messages of the source page
// by page. `parts_` gives it the adapter, the definition and the cluster port.
//
// remembered_ever() looks for any trace of a message in the hub. is_recovery() identifies the
// resync that follows a restore or a take-over.
#include "runtime/integration/hub/inbound/beginning.hpp"

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr Millis list_again_after{600'000};

std::string old_rows_key(const std::string& adapter, const std::string& type) {
  return std::string{beginning_prefix} + adapter + "/" + key_part(type);
}

std::string old_id_prefix(const std::string& adapter, const RawMessage& message) {
  return old_rows_key(adapter, message.type) + "/" + hex_of(xxh3_128(message.id)).substr(0, 16);
}

// Returns the key under which a source row is listed as predating the adapter's first start. The
// key includes the content, because such a row can be changed and become pending again.
std::string old_row_key(const std::string& adapter, const RawMessage& message) {
  return old_id_prefix(adapter, message) +
         hex_of(xxh3_128(message.version.empty() ? message.body : message.version)).substr(0, 16);
}

record::Action put_old_rows(const std::string& adapter, const std::string& type, bool is_complete) {
  return put_action(hub::states, old_rows_key(adapter, type),
                    Value::object({{"complete", Value::boolean(is_complete)}}));
}

}  // namespace

bool lacks_old_rows(const record::StateReader& view, const AdapterDefinition& definition,
                    const std::string& type) {
  const auto row = find_value(view, hub::states, old_rows_key(definition.name, type));
  if (row) return !json::flag_at(*row, "complete");
  // `hub-states` has no entry that requests a list of the rows that predate the adapter's first
  // start. That proves nothing, because releases before cluster version 5 wrote no such entry when
  // an operator set a position. The list is therefore assumed to be needed for every source that
  // marks or keeps its processed rows.
  const Reading reading = definition.capabilities.message(type).reading;
  return reading == Reading::marks || reading == Reading::keeps;
}

bool was_never_read(const record::StateReader& view, const AdapterDefinition& definition,
                    const RawMessage& message) {
  const Remembered known = remembered_ever(view, definition, message);
  return !known.is_same && !known.is_other && !known.has_last_state;
}

bool precedes_beginning(const record::StateReader& view, const std::string& adapter,
                        const RawMessage& message) {
  return find_value(view, hub::states, old_row_key(adapter, message)).has_value();
}

std::vector<record::Action> Beginning::moved() const {
  const AdapterDefinition& definition = parts_.definition;
  std::vector<record::Action> actions;
  for (const auto& [type, mapping] : definition.source->types)
    if (definition.capabilities.message(type).lists_skipped)
      actions.push_back(put_old_rows(definition.name, type, false));
  return actions;
}

void Beginning::leave_out(const record::StateReader& view, const CommandRow& sweep,
                          std::vector<Incoming>& page) const {
  const AdapterDefinition& definition = parts_.definition;
  const auto keeps = [&](Incoming& incoming) {
    const RawMessage& message = incoming.message;
    const bool is_marked = definition.capabilities.message(message.type).reading == Reading::marks;
    // A resync that an operator requests also imports the rows before a manually set position.
    if (!is_recovery(sweep) && !is_marked) return true;
    if (!was_never_read(view, definition, message)) return true;
    if (precedes_beginning(view, definition.name, message)) return false;
    bool may_be_old = lacks_old_rows(view, definition, message.type);
    // Nothing shows that the adapter ever ran ("unstarted"), so the table's whole history would
    // become dead letters. The resync ends with a lost period for such a table instead.
    if (may_be_old && json::flag_at(sweep.arguments, "unstarted") && is_marked) return false;
    // The row may also predate the adapter's first start if the list of such rows has its ID with
    // other content.
    scan_rows(view, hub::states, old_id_prefix(definition.name, message),
              [&may_be_old](std::string_view, const Value&) { return may_be_old = true; });
    if (may_be_old)
      incoming.doubt =
          "a full resync found this row, which may be from before the adapter's first start. To "
          "import it, replay the dead letter. If it would count twice, discard it";
    return true;
  };
  for (Incoming& incoming : std::exchange(page, {}))
    if (keeps(incoming)) page.push_back(std::move(incoming));
}

std::deque<Range> Beginning::begin(const record::StateReader& view) {
  types_.clear();
  std::deque<Range> ranges;
  if (parts_.port.monotonic() < next_attempt_) return ranges;
  for (const auto& [type, mapping] : parts_.definition.source->types) {
    if (!lacks_old_rows(view, parts_.definition, type) || is_recovering(view, parts_.epoch.adapter))
      continue;
    types_.push_back(type);
    ranges.push_back({type, "", ""});
  }
  return ranges;
}

bool Beginning::holds(const record::StateReader& view, const RawMessage& message) {
  return !precedes_beginning(view, parts_.epoch.adapter, message) &&
         was_never_read(view, parts_.definition, message);
}

Result<Step> Beginning::settle(std::vector<RawMessage> held) {
  ActionGroups rows;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    std::set<std::string> keys;
    for (const RawMessage& message : held)
      if (holds(*view, message)) keys.insert(old_row_key(parts_.epoch.adapter, message));
    for (const std::string& key : keys)
      rows.push_back({put_action(hub::states, key, Value::object())});
  }
  return commit_groups(parts_.port, parts_.epoch, std::move(rows));
}

Result<Step> Beginning::finish(const std::map<std::string, Error>& failures) {
  if (!failures.empty()) next_attempt_ = parts_.port.monotonic() + list_again_after;
  ActionGroups rows;
  for (const std::string& type : std::exchange(types_, {}))
    if (!failures.contains(type)) rows.push_back({put_old_rows(parts_.epoch.adapter, type, true)});
  if (rows.empty()) return Step::idle;
  return commit_groups(parts_.port, parts_.epoch, std::move(rows));
}

}  // namespace mainstay::integration
