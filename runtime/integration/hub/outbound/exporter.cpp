// step() chooses the next task. Normally follow() reads the change feed, and catch_up() scans all
// records if the feed is not sufficient. Both pass each change down this chain:
//
//   take()          also collects the `followers`: records whose derived fields need an update
//   plan()          loops over the exports of the record's collection
//   plan_export()   calls export_record() or export_instruction(), which decide what to send
//   plan_effects()  is called back by these two, and creates the operations' rows
//
// The last three are in export_operations.cpp.
//
// write() then commits the planned rows. An ExportPlan bundles the record version, the mapping and
// the planned writes. An ExportChange adds the previous version, and stores problems for the
// operator as a dead letter.
//
// In the code, an `effect` is an outbound operation, and a `letter` is a dead letter. A `path` is a
// heartbeat row, which shows that changes get through. An operation with `revisions` is sent once
// per state of its object, and number_revision() gives it the key "<key>/1", "<key>/2" and so on.
// RegionRole describes this region's pairing with another region: `take_over` is the last forced
// failover, and `moved_at` is nonzero if the other region was once the primary.
#include "runtime/integration/hub/outbound/exporter.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/lost_changes.hpp"
#include "runtime/integration/hub/letters/letter_replay.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/results.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/remap/export_scan.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/filtered_changes.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

// How often the exporter checks for replayed dead letters.
constexpr Millis exporter_poll_interval{500};
constexpr Millis shrink_every{5'000};
constexpr Millis shrink_pause{100};         // The interval while there are operations to shrink.
constexpr std::size_t changes_max = 5'000;  // The maximum number of changes read in one step.
// The position is stored at least once per this many revisions.
constexpr record::Revision lag_max = 10'000;

// Returns the distinct collections that the exporter reads, starting with the exported ones.
std::vector<std::string> collections_read(const AdapterDefinition& definition) {
  std::vector<std::string> all;
  all.reserve(definition.exports.size());
  for (const ExportDefinition& one : definition.exports) all.push_back(one.collection);
  for (const ExportDefinition& one : definition.exports)
    if (const auto facts = facts_of(one.collection); !facts.empty())
      all.insert(all.end(), {std::string{facts}, "items"});
  std::vector<std::string> once;
  for (std::string& one : all)
    if (std::find(once.begin(), once.end(), one) == once.end()) once.push_back(std::move(one));
  return once;
}

// Returns whether this collection can supply the order or item that a dead letter waits for.
bool gives_context(std::string_view collection) {
  return collection == "orders" || collection == "purchase_orders" || collection == "items" ||
         collection == "shipments";
}

bool is_parked_operation(const Action& put) {
  // Searching the text spares almost all rows from being parsed.
  const std::string_view row = put.value.view();
  return row.contains(R"("state":"parked")") &&
         text_of(json::parse(row).value_or(Value{}), "state") == to_string(EffectState::parked);
}

}  // namespace

Exporter::Exporter(const AdapterDefinition& definition, AdapterEpoch epoch, cluster::Port& port,
                   bool is_idempotent)
    : definition_{definition},
      epoch_{std::move(epoch)},
      port_{port},
      is_blind_{is_idempotent && !definition.capabilities.compares_content},
      read_{collections_read(definition)},
      letters_{epoch_.adapter, {hub::letters}} {}

bool Exporter::exports(std::string_view collection) const {
  return std::ranges::contains(definition_.exports, collection, &ExportDefinition::collection);
}

Result<void> Exporter::load() {
  // If the epoch has ended, the next commit reports that.
  TRY(resume_held(port_, epoch_, definition_.hash, false));
  TRY_ASSIGN(const auto view, port_.view());
  cursor_ = committed_ = export_position(*view, epoch_.adapter);
  path_ = path_of(*view, definition_, export_path, port_.wall());
  added_ = added_exports(*view, definition_);
  catching_up_ = !added_.empty();
  catch_up_at_ = 0;
  catch_up_key_.clear();
  const bool is_first_start = !find_value(*view, hub::positions, epoch_.adapter + "/feed");
  undecided_.clear();
  held_.clear();
  searched_key_.clear();
  for (const ExportDefinition& one : definition_.exports)
    if (!one.since && (is_first_start || std::ranges::contains(added_, &one)) &&
        holds_bookings(*view, one.collection))
      undecided_.push_back(&one);
  letters_.forget();
  loaded_ = true;
  return {};
}

void Exporter::see_letter(std::string_view key, const Value& value) {
  if (text_of(value, "direction") != "export") return;
  if (letter_state_of(value) == LetterState::replay)
    asked_.emplace(key);
  else
    asked_.erase(std::string{key});
  if (is_waiting_letter(value)) {
    waiting_.emplace(key);
    has_new_context_ = true;
  } else {
    waiting_.erase(std::string{key});
  }
}

void Exporter::plan_replay(const record::StateReader& view, const std::string& key,
                           const LetterRow& letter, std::vector<Action>& actions) {
  // If the dead letter holds an operation's result that could not be stored, only that is retried.
  if (const auto result = replay_result(view, definition_, key, letter, port_.wall());
      !result.empty()) {
    actions.insert(actions.end(), result.begin(), result.end());
    return;
  }
  // A version that the mapping rejected has never been compared with the operations already sent.
  const auto after = letter.kind == to_string(LetterClass::refused) ? Change::After::unknown_version
                                                                    : Change::After::same_version;
  const auto planned = std::ssize(actions);
  const auto record = record_of(view, key, letter);
  if (record)
    plan(view, {{letter.type, letter.subject, *record}, after, false, false, ExportCause::replay},
         actions);
  if (find_action(actions, hub::letters, key) != nullptr) return;
  // If no export can send an expired deletion, only an operator can close its dead letter.
  const bool stays = record && !view.find_record(letter.type, letter.subject) &&
                     std::none_of(actions.begin() + planned, actions.end(),
                                  [](const Action& one) { return one.collection == hub::effects; });
  const LetterState state = stays ? LetterState::parked : LetterState::resolved;
  actions.push_back(patch_action(hub::letters, key, letter_patch(state, time_text(port_.wall()))));
}

// Processes replayed dead letters. It maps the record's current version again, or recomputes its
// derived fields.
Result<Step> Exporter::try_again() {
  std::vector<Action> actions;
  Followers followers;
  std::optional<CommandRow> command;
  {
    TRY_ASSIGN(const auto view, port_.view());
    letters_.keep_up(
        *view,
        [this] {
          asked_.clear();
          waiting_.clear();
        },
        [this](std::string_view key, const Value& value) { see_letter(key, value); });
    // An adapter's source worker executes the replay command, if there is such a worker.
    if (!definition_.source) command = find_command(*view, epoch_, {"replay"});
    if (!command && return_watch_.is_due(*view, port_.monotonic()))
      actions = report_keys_of_both_regions(*view, epoch_.adapter, port_.wall());
    if (!command) keep_held(*view, actions);
    for (auto at = asked_.begin(); !command && at != asked_.end();) {
      if (actions.size() >= commit_actions_max / 2) break;
      const std::string key = *at;
      at = asked_.erase(at);
      const auto letter = find_letter(*view, key);
      if (!letter || letter->state != LetterState::replay) continue;
      if (letter->is_about_facts()) {
        followers.records.emplace(std::pair{letter->type, letter->subject}, Value{});
        continue;
      }
      plan_replay(*view, key, *letter, actions);
    }
    if (!command && !catching_up_) retry_waiting(*view, actions);
    if (!command && !catching_up_ && actions.empty())
      actions = compare_undone(*view, definition_, cursor_.revision, port_.wall());
  }
  if (command) return replay_letters(port_, epoch_, *std::move(command));
  TRY_ASSIGN(const Step written, write(std::move(actions), false));
  if (written == Step::ended || followers.records.empty()) return written;
  TRY_ASSIGN(const Step filled, write_followers(port_, epoch_, followers));
  // Writing the derived fields was interrupted, so the replayed dead letters are loaded again.
  if (filled != Step::idle) letters_.forget();
  return filled == Step::ended ? filled : Step::worked;
}

void Exporter::take(const record::StateReader& view, const Change& change,
                    std::vector<Action>& actions, Followers& followers) {
  if (exports(change.version.collection) && !corrects_finished_document(view, change.version))
    plan(view, change, actions);
  const RecordVersion& version = change.version;
  add_followers(
      view, version.collection, version.key, version.record,
      [this](std::string_view collection) { return exports(collection); }, followers,
      change.only_added || change.after == Change::After::same_version);
}

// Handles an operation that arrives from a region that has returned after a take-over. That region
// may have sent a record version that has since lost a conflict. The external system then needs the
// current version again.
void Exporter::check_late_effect(const record::StateReader& view, const record::ChangeView& seen,
                                 std::vector<Action>& actions) {
  if (seen.change->collection != hub::effects) return;
  const Value row = json::parse(seen.record.value.view()).value_or(Value{});
  const auto effect = effect_row(row);
  if (!effect || is_shrunk(row) || effect->adapter != epoch_.adapter || effect->content.empty())
    return;
  const auto source = view.find_record(effect->source_collection, effect->source_key);
  // A later version of the record is still ahead in the feed, and will be exported then.
  if (!source || source->revision >= seen.commit->revision) return;
  const RecordVersion current{effect->source_collection, effect->source_key, *source};
  const Change change{current, Change::After::same_version, true, false, ExportCause::replay};
  // The current version is not sent if conflict resolution is about to replace it. That check is
  // slow, so a trial plan first shows whether anything would be sent.
  std::vector<Action> tried;
  const ExporterCounts counts = counts_;
  plan(view, change, tried);
  counts_ = counts;
  if (tried.empty() || !awaits_lost_change(view, current)) plan(view, change, actions);
}

Result<Step> Exporter::write(std::vector<Action> actions, bool with_position) {
  if (with_position) {
    // A held export is left out, so that it counts as added when it finally runs.
    std::vector<ExportDefinition> running;
    for (const ExportDefinition& one : definition_.exports)
      if (!std::ranges::contains(held_, &one)) running.push_back(one);
    actions.push_back(put_export_position(epoch_.adapter, cursor_, port_.wall(), running));
  }
  if (actions.empty()) return Step::idle;
  // One source commit can cause more operations than fit into one commit. The position goes into
  // the last commit. This is safe after a crash, because existing operations are not created again.
  ActionGroups groups;
  for (Action& action : actions) groups.push_back({std::move(action)});
  for (std::vector<Action>& some : packed(std::move(groups))) {
    record::Command command;
    command.checks.push_back(check_of(epoch_));
    for (const Action& action : some) {
      if (action.collection != hub::effects || action.kind != record::ActionKind::put ||
          MUTANT(intent_made_again))
        continue;
      record::RecordCheck once{hub::effects, action.key, {}};
      // Only a discarded operation is ever replaced, by a dead letter (reused_keys.hpp).
      if (is_parked_operation(action))
        once.condition.fields.push_back({"/state", Bytes{std::string{R"("refused")"}}});
      else
        once.condition.must_be_absent = true;
      command.checks.push_back(std::move(once));
    }
    command.actions = std::move(some);
    TRY_ASSIGN(const record::Outcome outcome, port_.commit(command));
    if (!outcome.refused) continue;
    if (is_over(outcome, command)) return Step::ended;
    if (outcome.part != record::Part::check) return rejected_write(outcome);
    // An operation already exists, because a previous worker's commit with an unknown outcome has
    // succeeded in the meantime. The exporter reloads and plans again from the committed state.
    loaded_ = false;
    return Step::worked;
  }
  if (with_position) committed_ = cursor_;
  return Step::worked;
}

Result<Step> Exporter::step() {
  if (!loaded_) TRY(load());
  if (!undecided_.empty()) return find_earlier_booking();
  if (port_.monotonic() >= next_poll_) {
    TRY_ASSIGN(const Step tried, try_again());
    if (tried != Step::idle) return tried;
    next_poll_ = port_.monotonic() + exporter_poll_interval;
  }
  if (catching_up_) return catch_up();
  if (port_.monotonic() >= next_heartbeat_) return send_heartbeat();
  if (port_.monotonic() >= next_shrink_) {
    TRY_ASSIGN(const Step shrunk, shrink());
    if (shrunk != Step::idle) return shrunk;
  }
  TRY_ASSIGN(const Step followed, follow());
  return followed == Step::idle ? remap_step() : followed;
}

Result<Step> Exporter::shrink() {
  record::Command command;
  {
    TRY_ASSIGN(const auto view, port_.view());
    command = shrink_some(*view, epoch_.adapter, port_.wall(), shrink_cursor_);
  }
  next_shrink_ = port_.monotonic() + shrink_every;
  if (command.actions.empty()) return Step::idle;
  command.checks.insert(command.checks.begin(), check_of(epoch_));
  // The commit fails if a repair has meanwhile queued one of these operations for sending again. A
  // later call then shrinks the other operations.
  TRY_ASSIGN(const record::Outcome outcome, port_.commit(command));
  if (outcome.refused) return is_over(outcome, command) ? Step::ended : Step::idle;
  next_shrink_ = port_.monotonic() + shrink_pause;
  return Step::worked;
}

// Sends the heartbeat as an ordinary commit, so that follow() reads it from the feed after all
// earlier changes.
Result<Step> Exporter::send_heartbeat() {
  next_heartbeat_ = port_.monotonic() + definition_.heartbeat;
  path_.next = time_text(port_.wall());
  return commit_actions(port_, epoch_, {put_path(path_)});
}

// Plans the changes after `cursor_` until the batch is full, updates the derived fields, and
// commits the operations together with the advanced position.
Result<Step> Exporter::follow() {
  std::vector<Action> actions;
  Followers followers;
  bool has_read_heartbeat = false;
  const std::string own_path = path_key(epoch_.adapter, export_path);
  ExportPosition reached = cursor_;
  std::size_t examined = 0;
  {
    TRY_ASSIGN(const auto view, port_.view());
    // The adapter host stops a paused adapter only at its next tick, so the exporter checks for
    // itself.
    if (placement::find_placement(*view, placement::adapters, epoch_.adapter).paused)
      return Step::idle;
    const placement::RegionRole role = placement::region_role(*view);
    const auto wants = [&](const std::string& collection) {
      return role.take_over || collection == hub::letters ||
             std::find(read_.begin(), read_.end(), collection) != read_.end();
    };
    // Each commit is planned completely or not at all, so that its revision is a valid position.
    const auto scanned = record::scan_changes_of(
        wants, *view, cursor_.revision, 0, [&](const record::ChangeView& seen) {
          const bool begins = seen.position == 0;
          if (begins && (actions.size() >= commit_actions_max / 2 || examined >= changes_max))
            return false;
          ++examined;
          has_new_context_ = has_new_context_ || gives_context(seen.change->collection);
          followers.retries_letters |= is_shipment_letter(*seen.change);
          reached.revision = seen.commit->revision;
          has_read_heartbeat = has_read_heartbeat || (seen.change->collection == hub::paths &&
                                                      seen.change->key == own_path);
          if (std::find(read_.begin(), read_.end(), seen.change->collection) != read_.end())
            take(*view,
                 // The third field is `may_be_known`. It is set if the other region was once the
                 // primary.
                 {{seen.change->collection, seen.change->key, seen.record},
                  Change::After::previous_version,
                  role.moved_at != 0},
                 actions, followers);
          if (role.take_over && seen.record.origin_region != role.number &&
              seen.record.origin_region != 0)
            check_late_effect(*view, seen, actions);
          return true;
        });
    if (!scanned && scanned.error().code == Errc::compacted) {
      log_warn("adapter",
               "{}: the change history no longer goes back to revision {}, where the export "
               "stopped. The export now reads all records to catch up",
               epoch_.adapter, cursor_.revision);
      catching_up_ = true;
      catch_up_at_ = 0;
      catch_up_key_.clear();
      cursor_ = position_at(*view, view->counters().revision);
      return Step::worked;
    }
    if (!scanned) return Failure{scanned.error()};
    if (reached == cursor_) return Step::idle;
    reached = position_at(*view, reached.revision);
  }
  // The derived fields are written first, so that a crash cannot skip their update.
  TRY_ASSIGN(const Step filled, write_followers(port_, epoch_, followers));
  if (filled != Step::idle) return filled;
  cursor_ = reached;
  note_progress(path_, port_.wall());  // The next heartbeat stores it.
  // The delivery workers pick up the heartbeat from this row.
  if (has_read_heartbeat && !path_.next.empty()) {
    path_.sent = std::exchange(path_.next, "");
    path_.arrived = time_text(port_.wall());
    actions.push_back(put_path(path_));
  }
  const bool due = !actions.empty() || cursor_.revision - committed_.revision >= lag_max;
  if (!due) return examined >= changes_max ? Step::worked : Step::idle;
  return write(std::move(actions), true);
}

// Scans one batch of the collection `read_[catch_up_at_]`. The scan has one of two purposes. If
// `added_` is not empty, it passes the existing records to the added exports only. Otherwise it
// replaces a part of the change feed that has expired, and concerns all exports.
Result<Step> Exporter::catch_up() {
  // After the last collection, a scan that replaces the feed also reports missed deletions.
  if (catch_up_at_ == read_.size() && added_.empty()) return report_expired_deletions();
  if (catch_up_at_ >= read_.size()) {
    catching_up_ = false;
    added_.clear();
    has_new_context_ = true;
    return write({}, true);
  }
  const std::string& collection = read_[catch_up_at_];
  const std::string from = catch_up_key_;
  std::vector<Action> actions;
  Followers followers;
  std::size_t examined = 0;
  bool is_scan_complete = true;
  {
    TRY_ASSIGN(const auto view, port_.view());
    if (placement::find_placement(*view, placement::adapters, epoch_.adapter).paused)
      return Step::idle;
    const bool has_moved = placement::region_role(*view).moved_at != 0;
    view->scan_records(
        collection, "", catch_up_key_, [&](std::string_view key, const record::Record& record) {
          if (actions.size() >= commit_actions_max / 2 || examined >= changes_max) {
            is_scan_complete = false;
            return false;
          }
          ++examined;
          catch_up_key_ = key;
          // If the version is at or before the stored position, it has already been processed.
          const bool is_passed = record.revision <= committed_.revision;
          const bool only_added = !added_.empty();
          // The scan for an added export skips deletions, which it does not need. It also skips
          // versions after the stored position, which the change feed delivers later.
          if (only_added && (!is_passed || record.tombstone)) return true;
          const auto after = is_passed && !only_added ? Change::After::same_version
                                                      : Change::After::unknown_version;
          take(*view,
               {{collection, std::string{key}, record},
                after,
                has_moved || is_passed,
                only_added,
                ExportCause::catch_up},
               actions, followers);
          return true;
        });
  }
  TRY_ASSIGN(const Step filled, write_followers(port_, epoch_, followers));
  if (filled != Step::idle) {
    catch_up_key_ = from;
    return filled;
  }
  if (note_progress(path_, port_.wall())) actions.push_back(put_path(path_));
  if (is_scan_complete) {
    ++catch_up_at_;
    catch_up_key_.clear();
  }
  if (actions.empty()) return Step::worked;
  return write(std::move(actions), false);
}

}  // namespace mainstay::integration
