// Implements apply() of state_machine.hpp, which runs the commands of one committed log entry. All
// of this must be deterministic, so each rule applies only from the cluster version that introduced
// it.
//
// CommandRunner takes an entry through these stages:
//
// 1. start() and advance_time() set the applied index and the replicated time.
// 2. apply() answers each retry from the deduplication table, and passes other commands to run().
// 3. run() checks the conditions and stages the actions. It then commits or rejects the command.
// 4. expire_rows() removes old rows, and finish() stores the counters.
//
// The ApplyContext holds the tables (`state`), the counters and the cluster version for the whole
// entry. The Draft holds one command's changes in memory until commit() writes them. The functions
// that evaluate a single condition or action are declared in actions.hpp.
//
// Terms used in this file:
// - The deduplication table stores the outcome of each command as an Operation row, under the
//   command's idempotency key (`operation`).
// - A fence is a command that cancels a pending write by blocking its idempotency key. A limited
//   fence blocks only writes to certain collections, which are its scope.
// - A command can have several steps. Each step is a group of actions with its own commit.
// - A gateway is the part of a node that sends its clients' commands to the leader in batches.
// - MUTANT(name) is false except in tests that inject the named bug.
#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/aging.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/indexing.hpp"
#include "runtime/record/ranges.hpp"
#include "runtime/record/regions/region_apply.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/record/state_hash.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

namespace {

bool is_good_name(const std::string& name, std::size_t bytes_max) {
  return !name.empty() && name.size() <= bytes_max && name.find('\0') == std::string::npos;
}

bool is_good_record(const std::string& collection, const std::string& key) {
  return is_good_name(collection, limits::collection_name_bytes_max) &&
         is_good_name(key, limits::record_key_bytes_max);
}

bool declares(const Action& action) {
  return action.kind == ActionKind::declare || action.kind == ActionKind::undeclare;
}

bool writes_time(const Action& action) {
  return action.collection == system_collection::time;
}

// Returns whether the actions of one commit have valid names, and at most one action per record. A
// declaration must be the only action.
bool are_good_actions(std::span<const Action> actions) {
  for (const Action& action : actions) {
    if (!is_good_record(action.collection, action.key)) return false;
    if (!declares(action)) continue;
    if (actions.size() > 1 || action.collection != system_collection::collections ||
        !is_good_name(action.key, limits::collection_name_bytes_max))
      return false;
  }
  if (actions.size() < 2) return !actions.empty();
  std::vector<std::pair<std::string_view, std::string_view>> names;
  names.reserve(actions.size());
  for (const Action& action : actions) names.emplace_back(action.collection, action.key);
  std::sort(names.begin(), names.end());
  return std::adjacent_find(names.begin(), names.end()) == names.end();
}

// Returns false for a command that the tables cannot store or that would be too expensive.
// Proposers reject such commands with validate(). This second check ensures that a command which
// bypassed validate() cannot crash every replica. Unlike validate(), it must never change, because
// replicas of all releases must agree on the result.
bool is_storable(const Command& command) {
  if (!is_good_name(command.operation, limits::operation_id_bytes_max)) return false;
  if (command.kind == CommandKind::fence) return true;
  for (const RecordCheck& check : command.checks)
    if (!is_good_record(check.collection, check.key)) return false;
  for (const BalanceCheck& check : command.balances)
    if (!is_good_name(check.collection, limits::collection_name_bytes_max)) return false;
  if (command.checks.size() + command.balances.size() > limits::transaction_checks_max ||
      command.actions.size() > limits::transaction_actions_max)
    return false;
  if (!has_valid_ranges_and_steps(command)) return false;
  for (std::size_t step = 0; step <= command.steps.size(); ++step)
    if (!are_good_actions(actions_of_step(command, step))) return false;
  return true;
}

// Truncates a rejection's detail at a UTF-8 character boundary. The detail must be short, because
// every replica stores it in its deduplication table.
std::string truncated_detail(std::string text) {
  if (text.size() <= limits::refusal_bytes_max) return text;
  std::size_t end = limits::refusal_bytes_max;
  // A byte of the form 10xxxxxx continues a UTF-8 character.
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  text.resize(end);
  return text;
}

Outcome refusal(Errc code, std::string detail, Part part = Part::whole, std::size_t position = 0) {
  Outcome outcome;
  outcome.refused = code;
  outcome.detail = truncated_detail(std::move(detail));
  outcome.part = part;
  outcome.position = static_cast<std::uint32_t>(position);
  return outcome;
}

// Runs the commands of one log entry.
class CommandRunner {
 public:
  CommandRunner(StateWriter& state, Declarations& declarations, const ApplyOptions& options)
      : context_{state, declarations, options}, draft_{context_} {}

  // Advances the applied index, and loads the stored settings that apply to this log entry.
  void start(std::uint64_t index, std::uint64_t term) {
    ASSERT_MSG(index == context_.counters.applied_index + 1, "entries are applied in order");
    context_.counters.applied_index = index;
    context_.counters.applied_term = term;
    context_.declarations.begin(context_.state, index);
    if (context_.options.version >= retention_setting_version)
      context_.window_ms =
          context_.declarations.window_ms(context_.state).value_or(context_.options.window_ms);
    if (context_.options.version >= regions_version)
      context_.regions = context_.declarations.regions(context_.state);
  }

  // Advances the replicated time to the time of the log entry. The time moves backwards only to
  // recover from wrong clocks.
  void advance_time(const LogBatch& batch) {
    const std::uint64_t stored = context_.counters.stamp.millis;
    // A log entry is irregular if it follows an outage or a clock jump, or if it begins or ends a
    // period of unreliable timestamps. write_time_state() records such events in a stored list, the
    // time state.
    const bool is_irregular =
        context_.options.version >= majority_time_version &&
        changes_time_state(batch, context_.declarations.time(context_.state), stored);
    context_.wall_millis = batch.wall_millis;
    // `batch.proof` is the leader's evidence that the entry's time is correct. Its `steady_since`
    // is 0 if there is no evidence, as in entries of release 0.5. The time then counts as
    // confirmed.
    context_.is_time_confirmed = batch.proof.confirmed || batch.proof.steady_since == 0;
    if (batch.wall_millis > stored || (is_irregular && sets_time_back(batch, stored)) ||
        MUTANT(replicated_time_goes_back))
      context_.counters.stamp = {batch.wall_millis, 0};
    if (is_irregular) write_time_state(batch);
    // A restored cluster gets its own range of record version numbers, which is chosen once.
    choose_version_range(draft_);
  }

  // Returns false if the batch was built for another cluster version, because its commands could be
  // misinterpreted. Such a batch is neither applied nor recorded. The gateway rebuilds it with the
  // same idempotency keys.
  bool begin(const Batch& batch) {
    context_.origin = batch.origin;
    return batch.version == context_.options.version || MUTANT(batch_version_ignored);
  }
  // The outcome of each command in a batch that begin() has rejected.
  static Outcome other_version() {
    return refusal(Errc::busy, "the cluster has changed its version since the batch was made");
  }

  // Applies a command at most once (P3 in docs/guarantees.md). A retry of a recorded command gets
  // the original outcome, regardless of the current state. This holds only within the retention
  // window. A later retry finds no record of the first attempt and runs again.
  Outcome apply(const Command& command) {
    if (!is_storable(command))
      return refusal(Errc::invalid_argument, "the command is not one that can be stored");
    if (command.kind == CommandKind::region && context_.options.version < regions_version)
      return refusal(Errc::conflict,
                     "regions need cluster version 3. Run `mainstay upgrade finalize` first");
    const auto known = context_.state.find_operation(command.operation);
    // A fence, which cancels a pending write, also commits marks. Marks are records that list the
    // collections that the fence covers, and are replicated to the other region. No marks are
    // committed if the fenced write has already succeeded. A write that this region has rejected
    // still gets marks, because the other region must not apply it either.
    if (command.kind == CommandKind::fence && (!known || known->outcome.refused))
      commit_fence_marks(draft_, command);
    if (known && !MUTANT(dedup_ignored) && !runs_again(command, *known))
      return repeated(command, *known);
    // The earlier commands have used up this log entry's read limit. This rejection is not
    // recorded, and the gateway automatically retries the command in a later log entry.
    if (command.kind != CommandKind::fence && context_.bytes_read >= limits::entry_read_bytes_max)
      return refusal(Errc::busy, "the commands before it have read too much for one entry");
    if (known) drop_row(command.operation, *known);
    Outcome outcome = command.kind == CommandKind::fence
                          ? fence_outcome(command, context_.options.version)
                          : run(command);
    if (outcome.refused && MUTANT(dedup_entry_missing_on_refusal)) return outcome;
    remember_operation(context_, command, outcome);
    return outcome;
  }

  // Continues building indexes, and writes the changed collection rows and counters to the tables.
  void finish() {
    work_on_indexes(context_);
    context_.collections.finish();
    context_.state.set_counters(context_.counters);
  }

  // Removes expired rows, such as old commits and idempotency keys. It must run after the commands.
  // Otherwise, a jump of the replicated time could expire an idempotency key whose retry is in this
  // same entry.
  void expire_rows() { expire(context_); }

 private:
  // Stores the list of outages and clock jumps (the time state) as an ordinary commit, so that the
  // state hash, snapshots and backups cover it. time_state_after() needs the counters from before
  // this log entry. It can read them from the tables, because finish() has not stored the updated
  // counters yet.
  void write_time_state(const LogBatch& batch) {
    const TimeState after =
        time_state_after(batch, context_.state, context_.declarations.time(context_.state),
                         context_.long_window_ms());
    Command command =
        single({ActionKind::put, system_collection::time, time_state_key, Bytes{to_json(after)}});
    command.operation = "time-" + std::to_string(context_.counters.applied_index);
    const Outcome outcome = run(command);
    ASSERT_MSG(!outcome.refused, "a system collection takes every small document");
  }

  static bool is_fenced(const Operation& known) {
    return known.outcome.refused == Errc::operation_fenced;
  }
  // Returns whether the command must run although its idempotency key already has the deduplication
  // row `known`. A fence blocks an idempotency key to cancel a pending write. There are two cases:
  // - The row is a fence that is limited to some collections, and the command is another fence or a
  //   write outside these collections.
  // - The command is a fence, and the row is the rejection `wrong_region`. That rejection tells the
  //   client to retry in the other region, so the fence must replace it.
  bool runs_again(const Command& command, const Operation& known) const {
    if (context_.options.version >= fence_marks_version && is_limited_fence(known))
      return command.kind == CommandKind::fence ||
             !covers_writes(fenced_scope(context_.state, command.operation), command.actions);
    if (command.kind == CommandKind::fence)
      return context_.options.version >= distinct_histories_version &&
             answered_form(known.outcome).refused == Errc::wrong_region;
    return MUTANT(fence_ignored) && is_fenced(known);
  }
  // Returns whether the action would store a call to a durable actor that a fence has cancelled.
  bool is_fenced_call(const Action& action) const {
    return context_.options.version >= fence_marks_version &&
           fenced_call(context_.state, action.collection, action.key, action.value.view());
  }
  // Subtracts the deduplication row `known` from the state hash and from the count of such rows.
  // remember_operation() then overwrites the row.
  void drop_row(const std::string& operation, const Operation& known) {
    context_.subtract_hash(hash_of(operation, known));
    context_.counters.operations -= 1;
  }

  // Returns the stored outcome for a retry, or rejects a different request that reuses the key. A
  // fence does not know the hash of the request that it cancels, so hashes are not compared for
  // fences.
  static Outcome repeated(const Command& command, const Operation& known) {
    const bool is_same = known.request_hash == command.request_hash ||
                         command.kind == CommandKind::fence || is_fenced(known) ||
                         MUTANT(dedup_not_checked_for_hash);
    if (!is_same)
      return refusal(Errc::operation_reused,
                     "operation '" + command.operation + "' was another request before");
    // answered_form() undoes the changes that were made to the outcome for storage.
    Outcome outcome = answered_form(known.outcome);
    outcome.replayed = true;
    return outcome;
  }

  // Runs a command that is neither a retry nor a fence (the cancellation of a write), and commits
  // it unless it is rejected or changes nothing. `is_injected_partial_commit` is always false
  // outside tests.
  Outcome run(const Command& command) {
    draft_.clear();
    if (context_.options.version >= authors_version)
      context_.author = command.author.size() <= author_bytes_max ? command.author : Bytes{};
    if (command.kind == CommandKind::region) return run_for_regions(command);
    Outcome outcome = draft(command);
    context_.bytes_read += draft_.bytes_read();
    const bool is_injected_partial_commit = outcome.refused && MUTANT(transaction_half_applied);
    if ((!outcome.refused || is_injected_partial_commit) && !draft_.is_empty()) {
      const Revision revision = draft_.commit(command.operation);
      if (!is_injected_partial_commit) outcome.revision = revision;
      if (!is_injected_partial_commit) run_later_steps(command, outcome);
      if (std::ranges::any_of(command.actions, writes_time)) context_.declarations.time_changed();
    }
    return outcome;
  }

  // A command can be split into steps, each with its own commit. This function commits the steps
  // after the first, one by one. The command ends early, but still succeeds, if a step is rejected
  // or changes nothing, or if the log entry's read limit is reached.
  void run_later_steps(const Command& command, Outcome& outcome) {
    for (std::size_t step = 1;
         step <= command.steps.size() && context_.bytes_read < limits::entry_read_bytes_max;
         ++step) {
      draft_.clear();
      const Outcome next = stage(actions_of_step(command, step));
      context_.bytes_read += draft_.bytes_read();
      if (next.refused || draft_.is_empty()) return;
      draft_.commit(command.operation + "/" + std::to_string(step));
      outcome.results.insert(outcome.results.end(), next.results.begin(), next.results.end());
    }
  }

  // Runs a command that manages the pair of regions, such as a merge or a hand-over.
  Outcome run_for_regions(const Command& command) {
    if (auto refused = check_conditions(command)) return *std::move(refused);
    auto revision = run_region_command(draft_, command);
    draft_.clear();
    if (!revision) return refusal(revision.error().code, std::move(revision.error().message));
    Outcome outcome;
    outcome.results.resize(command.actions.size());
    outcome.revision = *revision;
    return outcome;
  }

  // Rejects writes for which this region does not hold the home (the right to write). This runs
  // before the conditions, because the wrong region would check them against stale records.
  std::optional<Outcome> check_homes(const Command& command) {
    if (context_.regions == nullptr) return std::nullopt;
    for (std::size_t i = 0; i < command.actions.size(); ++i)
      if (auto allowed = check_home(context_, command.actions[i]); !allowed)
        return refusal(allowed.error().code, std::move(allowed.error().message), Part::action, i);
    return std::nullopt;
  }

  std::optional<Outcome> check_conditions(const Command& command) {
    for (std::size_t i = 0; i < command.checks.size(); ++i) {
      if (auto refused = check_record(draft_, command.checks[i]); refused)
        return refusal_at_position(*std::move(refused), Part::check, i);
      if (reads_too_much()) return too_large(Part::check, i);
    }
    for (std::size_t i = 0; i < command.balances.size(); ++i)
      if (auto refused = check_balance(draft_, command.balances[i]); refused)
        return refusal_at_position(*std::move(refused), Part::balance, i);
    for (const RangeCheck& check : command.ranges) {
      if (auto refused = check_range(draft_, check)) return refused;
      if (reads_too_much()) return too_large(Part::whole, 0);
    }
    return std::nullopt;
  }

  // Checks the command and stages the actions of its first step, without writing to the tables.
  Outcome draft(const Command& command) {
    if (auto refused = check_homes(command)) return *std::move(refused);
    if (auto refused = check_conditions(command)) return *std::move(refused);
    return stage(actions_of_step(command, 0));
  }

  // Stages the actions in the draft. It then checks that no ledger balance falls below its lower
  // bound (check_guards()), and that the commit is small enough to send to the other region
  // (check_fits_page()). Returns the actions' results or the first rejection.
  Outcome stage(std::span<const Action> actions) {
    Outcome outcome;
    outcome.results.reserve(actions.size());
    for (std::size_t i = 0; i < actions.size(); ++i) {
      if (is_fenced_call(actions[i]))
        return refusal(Errc::operation_fenced, "the call was fenced before it ran");
      auto result = run_action(draft_, actions[i], i);
      if (!result)
        return refusal(result.error().code, std::move(result.error().message), Part::action, i);
      if (reads_too_much()) return too_large(Part::action, i);
      outcome.results.push_back(*result);
    }
    if (const auto broken = check_guards(draft_); broken)
      return refusal(Errc::conflict, broken->detail, Part::action, broken->position);
    if (auto fits = check_fits_page(draft_); !fits)
      return refusal(fits.error().code, std::move(fits.error().message));
    return outcome;
  }

  // Returns whether the command has exceeded its limit on bytes read. This limit is separate from
  // the command's size limit, because even a small command can read and parse large stored values.
  bool reads_too_much() const { return draft_.bytes_read() > limits::command_read_bytes_max; }
  static Outcome too_large(Part part, std::size_t position) {
    return refusal(Errc::too_large,
                   "the stored values that it reads have more than " +
                       std::to_string(limits::command_read_bytes_max) +
                       " bytes together; do it in several transactions",
                   part, position);
  }

  // Adds the position of the failed condition within the command to its rejection.
  static Outcome refusal_at_position(Outcome refused, Part part, std::size_t position) {
    Outcome outcome = refusal(*refused.refused, std::move(refused.detail), part, position);
    outcome.found_version = refused.found_version;
    return outcome;
  }

  ApplyContext context_;
  Draft draft_;
};

}  // namespace

std::vector<BatchOutcome> apply(StateWriter& state, Declarations& declarations, std::uint64_t index,
                                std::uint64_t term, const LogBatch& batch,
                                const ApplyOptions& options) {
  CommandRunner runner{state, declarations, options};
  runner.start(index, term);
  runner.advance_time(batch);
  std::vector<BatchOutcome> results;
  results.reserve(batch.batches.size());
  for (const Batch& part : batch.batches) {
    BatchOutcome& result =
        results.emplace_back(BatchOutcome{part.origin, part.origin_boot, part.sequence, {}, {}});
    result.operations.reserve(part.commands.size());
    result.outcomes.reserve(part.commands.size());
    const bool is_in_force = runner.begin(part);
    for (const Command& command : part.commands) {
      result.operations.push_back(command.operation);
      result.outcomes.push_back(is_in_force ? runner.apply(command) : runner.other_version());
    }
  }
  runner.expire_rows();
  runner.finish();
  return results;
}

void apply_nothing(StateWriter& state, Declarations& declarations, std::uint64_t index,
                   std::uint64_t term, const ApplyOptions& options) {
  CommandRunner runner{state, declarations, options};
  runner.start(index, term);
  runner.expire_rows();
  runner.finish();
}

Command single(Action action, Condition condition) {
  Command command;
  if (condition != Condition{})
    command.checks.push_back({action.collection, action.key, std::move(condition)});
  command.actions.push_back(std::move(action));
  return command;
}

}  // namespace mainstay::record
