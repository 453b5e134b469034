// A run uses ReconcilePass to find the differences, and stores one DiscrepancyRow for each and a
// ReconciliationRow as the summary (comparison.hpp). A repair does not call the external system
// itself. It writes a backfill command for the adapter's source, or reopens an outbound operation
// (EffectRow) for a delivery worker. Operators request runs and repairs through a CommandRow.
#include "runtime/integration/hub/reconcile/reconcile.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Value;
using record::Action;

namespace {

constexpr std::size_t rows_at_once = 100;    // The maximum number of rows per commit.
constexpr Millis commands_pause{1'000};      // How often the worker checks for commands.
constexpr Millis row_kept_fresh{3'600'000};  // How often an unchanged discrepancy is rewritten.
// Two runs count as consecutive if they are at most this far apart, or four of their configured
// intervals if that is longer. `verified_through` advances only after consecutive runs have passed.
constexpr Millis runs_contiguous_min{300'000};
constexpr std::size_t listed_keys_max = 100;  // The limit on the undecided keys in the summary.
constexpr const char* unknown_origin =
    "the reconciliation compared nothing, because no record comes from the system that its 'where' "
    "names. An adapter's name is that of its definition file. Check the name in 'where'";

record::RecordCheck unchanged(const char* collection, std::string key, record::Version version) {
  record::RecordCheck check{collection, std::move(key), {}};
  check.condition.version_is = version;
  return check;
}

bool is_older(const std::string& time, WallTime now, Millis age) {
  const auto then = time_of(time);
  // A time far in the future also counts as old, so that a timestamp from a wrong clock cannot
  // delay the next run.
  return !then || now - *then >= age || *then - now > std::max<Millis>(age, std::chrono::hours{1});
}

Value progress_of(const ReconciliationRow& row) {
  return Value::object({{"compared", Value::number(row.compared)},
                        {"equal", Value::number(row.equal)},
                        {"pending", Value::number(row.pending)},
                        {"open", Value::number(row.open)}});
}

Value progress_of(const RepairCounts& counts) {
  static const std::map<Repair, std::pair<const char*, const char*>> texts{
      {Repair::no_operation, {"no_operation", "there is no outbound operation to repeat"}},
      {Repair::no_source, {"no_source", "the adapter cannot read the object again"}},
      {Repair::not_repeatable, {"not_repeatable", "a repetition could be applied twice"}},
      {Repair::dead_letter, {"dead_letter", "the outbound operation is a dead letter"}},
      {Repair::discarded, {"discarded", "an operator has discarded the outbound operation"}},
      {Repair::already_received,
       {"already_received",
        "the external system already has the file, so it is not written again"}}};
  json::Array reasons;
  for (const auto& [reason, count] : counts.reasons)
    reasons.push_back(Value::object({{"code", Value::string(texts.at(reason).first)},
                                     {"text", Value::string(texts.at(reason).second)},
                                     {"count", Value::number(count)}}));
  return Value::object({{"backfills", Value::number(counts.backfills)},
                        {"effects", Value::number(counts.effects)},
                        {"left", Value::number(counts.left)},
                        {"reasons", Value::array(std::move(reasons))}});
}

// Keeps only the differences of the second pass that were identical in the first pass, or that
// already have a row. The others count as pending.
void confirm(const PassResult& first, const std::map<std::string, DiscrepancyRow>& known,
             PassResult& second) {
  std::erase_if(second.differences, [&](const auto& item) {
    const auto before = first.differences.find(item.first);
    if (before != first.differences.end() && before->second == item.second) return false;
    if (MUTANT(difference_seen_once_counts)) return false;
    if (known.contains(item.first)) return false;
    ++second.pending;
    second.pending_keys.insert(item.first);
    return true;
  });
  // An object that was equal in the first pass has been verified by this run.
  std::erase_if(second.pending_keys, [&first](const std::string& key) {
    return !first.differences.contains(key) && !first.pending_keys.contains(key);
  });
}

// Records the pending keys in `row`, and lists those that were pending in its previous run too. An
// object that changes all the time is always pending, even if it never agrees.
void list_pending(const std::set<std::string>& pending, ReconciliationRow& row) {
  const std::vector<std::string> before = std::exchange(row.pending_hashes, {});
  row.undecided.clear();
  for (const std::string& key : pending) {
    const std::string& hash = row.pending_hashes.emplace_back(hex_of(xxh3_128(key)).substr(0, 16));
    if (row.undecided.size() < listed_keys_max && std::ranges::binary_search(before, hash))
      row.undecided.push_back(key);
  }
  std::ranges::sort(row.pending_hashes);
}

}  // namespace

ReconciliationRow judged(const ReconcileDefinition& what, const PassResult& pass_result,
                         std::uint64_t explained, ReconciliationRow before) {
  ReconciliationRow row = before;
  row.cut = time_text(pass_result.cut);
  row.equal = pass_result.equal;
  row.pending = pass_result.pending;
  row.explained = explained;
  row.open = pass_result.differences.size() - explained;
  row.compared = pass_result.equal + pass_result.pending + pass_result.differences.size();
  row.accuracy = accuracy_text(row.equal, row.compared);
  row.passed = row.open == 0 && !pass_result.lacks_origin;
  row.detail = pass_result.lacks_origin ? unknown_origin : "";
  list_pending(pass_result.pending_keys, row);
  const Millis apart = std::max(4 * what.every, runs_contiguous_min);
  const bool contiguous = before.cut.empty() || MUTANT(mark_over_failed_window) ||
                          (before.passed && !is_older(before.cut, pass_result.cut, apart));
  // An object that is pending now was last compared by the previous run, if there was one.
  const std::string agreed = row.pending_hashes.empty() ? row.cut : std::min(before.cut, row.cut);
  row.advanced = row.passed && pass_result.held == 0 && row.undecided.empty() && contiguous;
  if (row.advanced) row.verified_through = agreed;
  return row;
}

Reconciler::Reconciler(const AdapterDefinition& definition, AdapterEpoch epoch,
                       ExtendedAdapter& adapter, cluster::Port& port)
    : definition_{definition}, epoch_{std::move(epoch)}, adapter_{adapter}, port_{port} {}

Result<void> Reconciler::write(std::vector<Action> actions,
                               std::vector<record::RecordCheck> checks) {
  record::Command command;
  command.checks.push_back(check_of(epoch_));
  command.checks.append_range(checks);
  command.actions = std::move(actions);
  TRY_ASSIGN(const record::Outcome outcome, port_.commit(command));
  if (!outcome.refused) return {};
  ended_ = is_over(outcome, command);
  return fail(*outcome.refused,
              ended_ ? "the reconciliation stopped because this node no longer runs the adapter"
                     : outcome.detail);
}

Result<Step> Reconciler::finish(Result<void> result) {
  if (result) return Step::worked;
  if (ended_) return Step::ended;
  // Another writer changed the row, so the next step tries again.
  if (result.error().code == Errc::precondition_failed) return Step::worked;
  return Failure{result.error()};
}

// --- Choosing the next task ---

Result<Step> Reconciler::step() {
  if (ended_) return Step::ended;
  std::optional<CommandRow> asked;
  const ReconcileDefinition* due = nullptr;
  {
    TRY_ASSIGN(const auto view, port_.view());
    scan_open(*view, hub::commands, epoch_.adapter,
              [&](std::string_view, const Value& value, const record::Record&) {
                auto command = command_row(value);
                if (!command || (command->command != "reconcile" && command->command != "repair"))
                  return true;
                asked = *std::move(command);
                return false;
              });
    pause_ = commands_pause;
    for (const ReconcileDefinition& what : definition_.reconciles) {
      const auto failed = failed_.find(what.name);
      const bool waits = failed != failed_.end() && port_.monotonic() - failed->second < what.every;
      if (due == nullptr && !waits &&
          is_older(row_before(*view, what).last_run, port_.wall(), what.every))
        due = &what;
    }
  }
  if (asked) return run_command(*std::move(asked));
  if (due != nullptr) return run_due(*due);
  return Step::idle;
}

Result<Step> Reconciler::run_due(const ReconcileDefinition& what) {
  const auto row = run(what);
  if (row && what.repair && row->open > 0) {
    const auto repaired = repair(what, "");
    return finish(repaired ? Result<void>{} : Result<void>{Failure{repaired.error()}});
  }
  if (row) return Step::worked;
  if (ended_) return Step::ended;
  // A node shutdown has only interrupted the run, which stays due.
  if (row.error().code == Errc::not_ready) return Failure{row.error()};
  failed_[what.name] = port_.monotonic();
  log_warn("adapter", "{}: cannot run reconciliation {}: {}", epoch_.adapter, what.name,
           row.error().message);
  return finish(record_failure(what, row.error()));
}

Result<Value> Reconciler::carry_out(const CommandRow& command) {
  const std::string name = text_of(command.arguments, "name");
  Value progress = Value::object();
  bool found = false;
  for (const ReconcileDefinition& what : definition_.reconciles) {
    if (!name.empty() && name != what.name) continue;
    found = true;
    if (command.command == "reconcile") {
      TRY_ASSIGN(const ReconciliationRow row, run(what));
      progress.set(what.name, progress_of(row));
    } else {
      TRY_ASSIGN(const RepairCounts counts, repair(what, text_of(command.arguments, "key")));
      progress.set(what.name, progress_of(counts));
    }
  }
  if (!found)
    return fail(Errc::not_found, "adapter '" + epoch_.adapter + "' has no reconciliation" +
                                     (name.empty() ? "" : " '" + name + "'"));
  return progress;
}

Result<Step> Reconciler::run_command(CommandRow command) {
  auto progress = carry_out(command);
  if (ended_) return Step::ended;
  if (!progress && progress.error().code == Errc::not_ready) return Failure{progress.error()};
  command.state = progress ? "done" : "failed";
  if (progress)
    command.progress = *std::move(progress);
  else
    command.detail = progress.error().message;
  return finish(write({put_action(hub::commands, command_key(command), to_value(command))}));
}

// --- Running a reconciliation ---

Result<ReconciliationRow> Reconciler::run(const ReconcileDefinition& what) {
  TRY_ASSIGN(PassResult pass_result, ReconcilePass(definition_, what, adapter_, port_).run());
  ReconciliationRow row;
  Known before;
  {
    TRY_ASSIGN(const auto view, port_.view());
    row = row_before(*view, what);
    before = known(*view, what);
  }
  const bool any_new = std::ranges::any_of(pass_result.differences, [&](const auto& item) {
    const auto row_of = before.find(item.first);
    return row_of == before.end() || row_of->second.difference != item.second;
  });
  if (any_new) {
    TRY(wait_settled(what));
    TRY_ASSIGN(PassResult second, ReconcilePass(definition_, what, adapter_, port_).run());
    confirm(pass_result, before, second);
    pass_result = std::move(second);
    // An operator may have explained a discrepancy in the meantime.
    TRY_ASSIGN(const auto view, port_.view());
    before = known(*view, what);
  }
  std::vector<Action> actions = row_changes(what, pass_result, std::move(before), row);
  for (const auto batch : actions | std::views::chunk(rows_at_once))
    TRY(write({batch.begin(), batch.end()}));
  failed_.erase(what.name);
  return row;
}

Result<void> Reconciler::wait_settled(const ReconcileDefinition& what) {
  const MonotonicTime until = port_.monotonic() + what.settle;
  record::Revision seen = 0;
  while (port_.monotonic() < until) {
    const auto left = std::chrono::ceil<Millis>(until - port_.monotonic());
    TRY_ASSIGN(seen, port_.wait(seen, left));
  }
  return {};
}

Reconciler::Known Reconciler::known(const record::StateReader& view,
                                    const ReconcileDefinition& what) const {
  Known known;
  scan_rows(view, hub::discrepancies, reconciliation_key(epoch_.adapter, what.name) + "/",
            [&](std::string_view, const Value& value) {
              auto row = discrepancy_row(value);
              if (row && row->state != "resolved") {
                std::string key = row->difference.key;
                known.emplace(std::move(key), *std::move(row));
              }
              return true;
            });
  return known;
}

ReconciliationRow Reconciler::row_before(const record::StateReader& view,
                                         const ReconcileDefinition& what) const {
  const auto value =
      find_value(view, hub::reconciliations, reconciliation_key(epoch_.adapter, what.name));
  ReconciliationRow before =
      reconciliation_row(value.value_or(Value{})).value_or(ReconciliationRow{});
  before.adapter = epoch_.adapter;
  before.name = what.name;
  before.every_ms = static_cast<std::uint64_t>(what.every.count());
  return before;
}

std::vector<Action> Reconciler::row_changes(const ReconcileDefinition& what,
                                            const PassResult& pass_result, Known before,
                                            ReconciliationRow& row) const {
  const WallTime now = port_.wall();
  std::vector<Action> actions;
  const auto put = [&](const DiscrepancyRow& discrepancy) {
    actions.push_back(put_action(
        hub::discrepancies, discrepancy_key(epoch_.adapter, what.name, discrepancy.difference.key),
        to_value(discrepancy)));
  };
  std::uint64_t explained = 0;
  for (const auto& [key, difference] : pass_result.differences) {
    const auto known = before.find(key);
    DiscrepancyRow discrepancy;
    if (known != before.end()) discrepancy = std::move(known->second);
    const bool same = known != before.end() && discrepancy.difference == difference;
    if (known != before.end()) before.erase(known);
    // An explanation does not carry over to a changed difference.
    if (!same) {
      discrepancy.state = "open";
      discrepancy.explained_by.clear();
      discrepancy.explained_at.clear();
      discrepancy.explanation.clear();
    }
    explained += discrepancy.state == "explained" ? 1 : 0;
    if (same && discrepancy.difference.id == difference.id &&
        !is_older(discrepancy.last, now, row_kept_fresh))
      continue;
    discrepancy.adapter = epoch_.adapter;
    discrepancy.name = what.name;
    discrepancy.difference = difference;
    if (discrepancy.first.empty()) discrepancy.first = time_text(now);
    discrepancy.last = time_text(now);
    put(discrepancy);
  }
  // The discrepancies that remain in `before` were not found again.
  for (auto& [key, discrepancy] : before) {
    discrepancy.state = "resolved";
    discrepancy.last = time_text(now);
    put(discrepancy);
  }
  row = judged(what, pass_result, explained, std::move(row));
  row.last_run = time_text(now);
  // The summary row is written last, so that an interrupted run does not count.
  actions.push_back(put_action(hub::reconciliations, reconciliation_key(epoch_.adapter, what.name),
                               to_value(row)));
  return actions;
}

Result<void> Reconciler::record_failure(const ReconcileDefinition& what, const Error& error) {
  TRY_ASSIGN(auto view, port_.view());
  ReconciliationRow row = row_before(*view, what);
  view.reset();
  if (row.detail == error.message) return {};
  row.detail = error.message;
  return write({put_action(hub::reconciliations, reconciliation_key(epoch_.adapter, what.name),
                           to_value(row))});
}

// --- Repairing ---

// Requests that the source read this one object again, unless such a request is still open.
Result<Repair> Reconciler::ask_backfill(const ReconcileDefinition& what,
                                        const DiscrepancyRow& row) {
  if (row.difference.id.empty() || !adapter_.traits().has_source) return Repair::no_source;
  CommandRow command;
  command.adapter = epoch_.adapter;
  command.id = key_part("repair-" + what.name + "-" + row.difference.key);
  command.command = "backfill";
  command.arguments = Value::object({{"type", json::string_value(what.kind)},
                                     {"from", json::string_value(row.difference.id)},
                                     {"to", json::string_value(row.difference.id)},
                                     {"again", Value::boolean(true)}});
  command.asked_by = "reconciliation " + what.name;
  command.at = time_text(port_.wall());
  const std::string key = command_key(command);
  {
    TRY_ASSIGN(const auto view, port_.view());
    const auto value = find_value(*view, hub::commands, key);
    if (value && value->find("open") != nullptr) return Repair::backfill;
  }
  TRY(write({put_action(hub::commands, key, to_value(command))}));
  return Repair::backfill;
}

// Repairs a discrepancy with the stored operation `record`. A discarded operation is sent again
// only if the operator has named its discrepancy.
Result<Repair> Reconciler::send_again(const DiscrepancyRow& row, const std::string& key,
                                      const record::Record& record, bool is_named) {
  TRY_ASSIGN(const Value value, json::parse(record.value.view()));
  TRY_ASSIGN(EffectRow effect, effect_row(value));
  if (effect.state == EffectState::refused && !is_named) return Repair::discarded;
  if (is_shrunk(value)) {
    TRY_ASSIGN(const auto view, port_.view());
    effect.document = remade_document(*view, definition_, value).value_or(Value{});
    if (effect.document.is(json::Type::null)) return Repair::no_operation;
  }
  auto repeated = repeat_effect(row, key, record, std::move(effect));
  // Another writer has changed the operation meanwhile.
  if (!repeated && !ended_ && repeated.error().code == Errc::precondition_failed)
    return Repair::no_operation;
  return repeated;
}

// Queues an outbound operation (effect) again without risking a double application. An idempotent
// adapter simply repeats the call. For any other adapter, the delivery worker first asks the
// external system whether it has the operation.
Result<Repair> Reconciler::repeat_effect(const DiscrepancyRow& row, const std::string& key,
                                         const record::Record& record, EffectRow effect) {
  const bool idempotent = adapter_.traits().idempotent;
  if (row.difference.kind == DifferenceKind::differs && !idempotent) return Repair::not_repeatable;
  if (is_open(effect.state)) return Repair::effect;
  if (effect.state == EffectState::parked) return Repair::dead_letter;
  // Whether the external system may have a later revision of the object, which the hub has
  // forgotten in a restore or take-over. A revision's key is "<object>/<number>".
  const bool may_be_overtaken = [&] {
    const auto view = port_.view();
    if (!view || !has_lost_operations(**view, epoch_.adapter)) return false;
    if (precedes_loss(**view, record)) return true;
    // An earlier repair may already have replaced the previous revision, and marked it with
    // `other_content`. No further revision is created then, because an automatic repair would
    // otherwise create revisions forever.
    const std::string before = effect.key.substr(0, effect.key.rfind('/') + 1) +
                               std::to_string(revision_number(effect) - 1);
    const auto earlier = find_value(**view, hub::effects, effect_key(epoch_.adapter, before));
    return verification_of(**view, epoch_.adapter) &&
           (!earlier || text_of(*earlier, "content") != other_content);
  }();
  // Repeating the operation would not help, because the external system would drop the known key
  // and keep its later revision. Instead, the operation is marked as outdated, and a dead letter in
  // the state `replay` makes the exporter send the record as the next revision.
  if (may_be_overtaken && row.difference.kind == DifferenceKind::differs &&
      !effect.content.empty()) {
    LetterRow letter = letter_about_key(
        effect, "a repair sends the record's current content as a new revision", port_.wall());
    letter.state = LetterState::replay;
    effect.content = other_content;
    effect.set_source_order({});
    TRY(write({put_action(hub::effects, key, to_value(effect)),
               put_action(hub::letters, letter_key(epoch_.adapter, "export", effect.key),
                          to_value(letter))},
              {unchanged(hub::effects, key, record.version)}));
    return Repair::effect;
  }
  // A file that is still there, or is in the done directory, would not be written again.
  if (definition_.capabilities.exchanges_files && effect.state == EffectState::acknowledged) {
    const auto file = adapter_.lookup({effect.key, effect.type, effect.subject, effect.document});
    if (file && *file) return Repair::already_received;
  }
  effect.state = idempotent ? EffectState::intent : EffectState::unknown;
  effect.detail = "this operation was queued to repair a discrepancy that a reconciliation found";
  TRY(write({put_action(hub::effects, key, to_value(effect))},
            {unchanged(hub::effects, key, record.version)}));
  return Repair::effect;
}

Result<RepairCounts> Reconciler::repair(const ReconcileDefinition& what, const std::string& key) {
  RepairCounts counts;
  Known open;
  // The row key and the stored row of the newest operation of each record to repair.
  std::map<std::string, std::pair<std::string, record::Record>> effects;
  {
    TRY_ASSIGN(const auto view, port_.view());
    open = known(*view, what);
    std::erase_if(open, [&](const auto& item) {
      return item.second.state != "open" || (!key.empty() && item.first != key) ||
             purge_mark(*view, what.collection, item.first).has_value();
    });
    std::map<std::string, std::pair<SourceOrder, std::uint64_t>> newest;
    if (!open.empty() && !what.balances)
      view->scan_records(
          hub::effects, epoch_.adapter + "/", "",
          [&](std::string_view at, const record::Record& record) {
            const auto effect = effect_row(json::parse(record.value.view()).value_or(Value{}));
            if (!effect || effect->source_collection != what.collection ||
                !open.contains(effect->source_key))
              return true;
            const std::pair order{effect->source_order(), effect->position};
            if (order < newest[effect->source_key]) return true;
            newest[effect->source_key] = order;
            effects.insert_or_assign(effect->source_key, std::pair{std::string{at}, record});
            return true;
          });
  }
  for (const auto& [at, row] : open) {
    const auto effect = effects.find(at);
    Repair done = Repair::no_operation;
    if (row.difference.kind == DifferenceKind::missing_here) {
      TRY_ASSIGN(done, ask_backfill(what, row));
    } else if (effect != effects.end() && row.difference.kind != DifferenceKind::unexpected) {
      TRY_ASSIGN(done, send_again(row, effect->second.first, effect->second.second, !key.empty()));
    }
    if (done == Repair::backfill) {
      ++counts.backfills;
    } else if (done == Repair::effect) {
      ++counts.effects;
    } else {
      ++counts.left;
      ++counts.reasons[done];
    }
  }
  return counts;
}

}  // namespace mainstay::integration
