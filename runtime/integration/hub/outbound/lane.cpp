// This file manages the Lane's queue. The individual calls are in lane_calls.cpp. Each step()
// updates the queue from the store, and then does the first of these things that applies:
//
//   1. It idles if the adapter is paused.
//   2. It stores how long a call can last, for the other region.
//   3. It releases replayed dead letters.
//   4. It stores a changed state of the circuit breaker, or idles while the breaker is open.
//   5. It passes a heartbeat, if that is next in the queue.
//   6. It gives work() a batch with at most one operation per ordering key.
//
// An operator replays a dead letter (`letter`) to request another attempt, and the lane then
// "releases" it by queuing its operation again. `Adapter` calls the external system, and
// cluster::Port reads and commits rows. An `EffectRow` is a stored operation, and a `PathRow` holds
// a worker's heartbeat and breaker state. A commit returns Step::ended once the adapter's epoch has
// ended.
#include "runtime/integration/hub/outbound/lane.hpp"

#include <algorithm>
#include <cstdint>

#include "runtime/base/json_members.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/outbound/call_window.hpp"
#include "runtime/integration/hub/outbound/postings.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

// The limits on the number and the duration of the calls between two commits. An operation whose
// call has not started within `batch_time` returns to the state `intent` (waiting to be sent).
constexpr std::size_t batch_max = 32;
constexpr Millis batch_time{500};
constexpr std::size_t released_max = 50;  // The maximum number of replays to queue per step.
constexpr Millis idle_pause{500};
// The pause while no call may start, because the region's lease was not renewed recently.
constexpr Millis renewal_pause{250};

// Returns another operation of the same type as `effect` that the external system has acknowledged.
// The adapter looks that operation up to test that its lookup can find anything at all. It should
// be recent, because the external system may have archived old ones.
//
// Similar keys usually have a similar age. The search therefore uses the key of `effect` as a
// prefix, and shortens it until an operation is found. A shrunk row, which has lost its document,
// is the last resort, because a lookup may need that document.
std::optional<Effect> applied_near(const record::StateReader& view, const std::string& adapter,
                                   const Effect& effect) {
  constexpr std::size_t rows_max = 100;  // The limit for each prefix.
  std::optional<EffectRow> latest, shrunk;
  // An operation that finished before the call for `effect` began is preferred. Only such an
  // operation can show whether the external system has removed objects since that call.
  const std::string sent = text_of(
      find_value(view, hub::effects, effect_key(adapter, effect.key)).value_or(Value{}), "sent");
  const auto rank = [&sent](const EffectRow& row) {
    return std::pair{row.finished <= sent, row.finished};
  };
  for (std::string prefix = effect_key(adapter, effect.key);
       !latest && prefix.size() > adapter.size(); prefix.pop_back()) {
    std::size_t rows = 0;
    const auto visit = [&](std::string_view key, const Value& value, const record::Record&) {
      if (!key.starts_with(prefix)) return false;
      auto row = effect_row(value);
      auto& best = is_shrunk(value) ? shrunk : latest;
      if (row && row->type == effect.type && row->key != effect.key && !row->is_adopted &&
          text_of(row->receipt, receipt_warning).empty() && (!best || rank(*row) > rank(*best)))
        best = *std::move(row);
      return ++rows < rows_max;
    };
    scan_by(view, hub::effects, "state", std::string{to_string(EffectState::acknowledged)}, prefix,
            visit, prefix);
  }
  if (!latest) latest = std::move(shrunk);
  if (!latest) return std::nullopt;
  return Effect{latest->key, latest->type, latest->subject, latest->document};
}

// Returns for how much longer a call of the cluster before a restore can take effect. That cluster
// had stopped when the adapter was assigned to its node, and a call lasts at most `most`.
Millis left_of_lost_calls(const record::StateReader& view, const std::string& adapter, Millis most,
                          WallTime now) {
  const record::Record assigned =
      view.find_record(hub::adapters, adapter).value_or(record::Record{});
  const WallTime end = WallTime{Millis{assigned.stamp.millis}} + most;
  return std::clamp(std::chrono::ceil<Millis>(end - now), Millis{0}, most);
}

}  // namespace

Lane::Lane(const AdapterDefinition& definition, AdapterEpoch epoch, std::size_t number,
           ExtendedAdapter& adapter, cluster::Port& port, Random& random)
    : definition_{definition},
      epoch_{std::move(epoch)},
      number_{number},
      adapter_{adapter},
      port_{port},
      feed_{epoch_.adapter, {hub::effects, hub::letters, hub::paths}},
      backoff_{definition.effects.backoff_min, definition.effects.backoff_max, random},
      breaker_{definition.effects.breaker_failures, definition.effects.breaker_pause},
      rate_{static_cast<double>(definition.effects.rate_per_second) /
            static_cast<double>(definition.effects.lanes)} {
  adapter_.take_applied(
      [&port, name = epoch_.adapter](const Effect& effect) -> Result<std::optional<Effect>> {
        TRY_ASSIGN(const auto view, port.view());
        return applied_near(*view, name, effect);
      });
}

bool Lane::is_ours(const std::string& subject) const {
  return xxh3_128(subject)[1] % definition_.effects.lanes == number_;
}

std::string Lane::key_of(const Waiting& waiting) const {
  return effect_key(epoch_.adapter, waiting.row.key);
}

Millis Lane::oldest_age() const {
  if (effects_.empty()) return Millis{0};
  const auto created = time_of(effects_.begin()->second.row.created);
  const auto now = port_.wall();
  return created && *created < now ? std::chrono::duration_cast<Millis>(now - *created) : Millis{0};
}

// Returns the longest time from the commit of `sent` until the call can no longer take effect. The
// setting `settle` is the time that the external system may keep working after a call.
Millis Lane::call_lasts_at_most() const {
  const int times = adapter_.traits().several_calls ? 2 : 1;
  return call_begins_within + times * definition_.effects.call_timeout +
         definition_.effects.settle.value_or(lookup_delay);
}

// Returns for how much longer the operation's last call can take effect.
Millis Lane::left_of_call(const record::StateReader& view, const std::string& key,
                          const EffectRow& row) const {
  const Millis most = call_lasts_at_most();
  // If the other region wrote the row, its time of sending is not used, because that region's clock
  // may be far from ours.
  if (role_.moved_at != 0)
    if (const auto stored = view.find_record(hub::effects, key))
      if (stored->origin_region != role_.number) return has_short_wait_ ? Millis{0} : most;
  const auto safe = time_of(row.sent).value_or(port_.wall()) + most;
  return std::clamp(std::chrono::duration_cast<Millis>(safe - port_.wall()), Millis{0}, most);
}

// Returns whether a lost cluster or region may have sent an operation whose row shows no call.
bool Lane::may_have_been_sent(const record::StateReader& view, const EffectRow& row) const {
  if (row.source_revision < restored_) return !MUTANT(effects_not_looked_up_in_doubt);
  if (!role_.take_over || MUTANT(region_old_intent_not_looked_up)) return false;
  return precedes(row.source_order(), *role_.take_over) ||
         verification_of(view, epoch_.adapter).has_value();
}

bool Lane::was_left_in_doubt(const record::StateReader& view, const EffectRow& row) const {
  if (row.state == EffectState::intent || row.attempt == 0) return false;
  // A repair has queued the operation again, whose last call had finished.
  if (!row.finished.empty() && row.finished >= row.sent) return false;
  const auto letter = find_letter(view, letter_key(epoch_.adapter, "out", row.key));
  if (!letter || letter->state != LetterState::released || letter->attempts < row.attempt)
    return true;
  // No call has begun since the dead letter was released. An operator's replay has decided the
  // outcome, but the retry under another definition has not.
  return letter->resumes_under(definition_.hash) && letter->kind != to_string(LetterClass::refused);
}

void Lane::take_in(const record::StateReader& view, const std::string& key, const Value& value) {
  auto row = effect_row(value);
  if (!row || row->adapter != epoch_.adapter || !is_ours(row->subject)) return;
  const QueuePosition position{row->source_order(), row->position, key};
  if (const auto known = positions_.find(key); known != positions_.end()) {
    const QueuePosition old = known->second;
    // The copy in memory is at least as recent as the stored row, unless the other region's
    // operation has won the key. That one replaces an operation that was never called.
    const EffectRow& queued = effects_.at(old).row;
    const bool is_replaced = queued.attempt == 0 && queued.source_order() != row->source_order();
    if (is_open(row->state) && !is_replaced) return;
    subjects_[queued.subject].erase(old);
    if (subjects_[queued.subject].empty()) subjects_.erase(queued.subject);
    effects_.erase(old);
    positions_.erase(known);
  }
  if (!is_open(row->state)) return;
  Waiting waiting;
  waiting.row = *std::move(row);
  // An earlier worker started a call without recording its result. The lookup must wait until that
  // call can no longer take effect.
  if (waiting.row.state != EffectState::intent) {
    waiting.must_look_up = !MUTANT(unknown_repeated_blindly);
    waiting.is_in_doubt = was_left_in_doubt(view, waiting.row);
    if (looks_up(waiting) && !waiting.row.sent.empty())
      waiting.due = port_.monotonic() + left_of_call(view, key, waiting.row);
  } else {
    waiting.must_look_up = may_have_been_sent(view, waiting.row);
  }
  waiting.due = std::max(waiting.due, quiet_at_);
  if (restored_ != 0 && looks_up(waiting) && !adapter_.locks_keys() &&
      may_repeat_lost_operation(view, waiting.row))
    waiting.due = std::max(waiting.due, lost_calls_end_);
  subjects_[waiting.row.subject].insert(position);
  positions_.emplace(key, position);
  effects_.emplace(position, std::move(waiting));
}

// Tracks an outbound dead letter. It blocks its ordering key until it is released, which queues its
// operation again. The dead letter stays open until the operation has a receipt.
void Lane::take_letter(const std::string& key, const LetterRow& letter) {
  if (letter.adapter != epoch_.adapter || letter.direction != "out" || !is_ours(letter.subject))
    return;
  if (letter.state == LetterState::released)
    released_[key] = !letter.resumes_under(definition_.hash);
  else
    released_.erase(key);
  if (letter.state == LetterState::replay)
    asked_.insert(key);
  else
    asked_.erase(key);
  auto& letters = blocked_[letter.subject];
  if (holds_up(letter.state))
    letters.insert(key);
  else
    letters.erase(key);
  if (letters.empty()) blocked_.erase(letter.subject);
}

Result<void> Lane::load() {
  TRY_ASSIGN(const auto view, port_.view());
  feed_.begin(*view);
  role_ = placement::region_role(*view);
  restored_ = restored_at(*view, role_);
  lost_calls_end_ = port_.monotonic() +
                    left_of_lost_calls(*view, epoch_.adapter, call_lasts_at_most(), port_.wall());
  has_short_wait_ = false;
  // After a take-over, the lane waits until the other region's calls can no longer take effect.
  if (role_.take_over && role_.take_over->at) {
    // `lasts` is the duration of one call here, and `most` is the longest wait for either region's
    // calls. `left` is the part of `most` that has not passed since the take-over.
    const Millis lasts = call_lasts_at_most() - call_begins_within;
    const Millis most = call_begins_within + std::max(lasts, calls_of_peer(*view, epoch_.adapter));
    const auto left = std::chrono::ceil<Millis>(*role_.take_over->at + most - port_.wall());
    // The arbiter's lease may allow a shorter wait than `most`. That wait has no margin for an
    // error in this node's wall clock. It is therefore counted from the current time, and not from
    // the recorded time of the take-over.
    const auto wait = short_wait_for_peer(*view, definition_, lasts);
    has_short_wait_ = wait && *wait < most && left > Millis{0};
    quiet_at_ = port_.monotonic() + (has_short_wait_ ? *wait : std::clamp(left, Millis{0}, most));
  }
  path_ = path_of(*view, definition_, lane_path(number_), port_.wall());
  scan_open(*view, hub::effects, epoch_.adapter,
            [&](std::string_view key, const Value& value, const record::Record&) {
              take_in(*view, std::string{key}, value);
              return true;
            });
  scan_open(*view, hub::letters, epoch_.adapter,
            [this](std::string_view key, const Value& value, const record::Record&) {
              if (const auto letter = letter_row(value)) take_letter(std::string{key}, *letter);
              return true;
            });
  take_heartbeat(*view);
  loaded_ = true;
  return {};
}

Result<void> Lane::follow() {
  {
    TRY_ASSIGN(const auto view, port_.view());
    // The term changes when the primary role moves between the regions. The other region may then
    // have worked on the operations, so everything is reloaded.
    const bool followed = placement::region_role(*view).term == role_.term &&
                          feed_.follow(*view, [&](const std::string& collection,
                                                  const std::string& key, const Value& value) {
                            if (collection == hub::effects) take_in(*view, key, value);
                            if (collection == hub::letters)
                              if (const auto letter = letter_row(value)) take_letter(key, *letter);
                            if (key == path_key(epoch_.adapter, export_path)) take_heartbeat(*view);
                          });
    if (followed) return {};
  }
  effects_.clear(), subjects_.clear(), positions_.clear();
  blocked_.clear(), released_.clear(), asked_.clear();
  return load();
}

// Picks up the next heartbeat from the exporter's heartbeat row.
void Lane::take_heartbeat(const record::StateReader& view) {
  const auto record = view.find_record(hub::paths, path_key(epoch_.adapter, export_path));
  const auto row = path_row(json::parse(record ? record->value.view() : "").value_or(Value{}));
  // A pending heartbeat is not replaced by a newer one. Under load, each would otherwise be
  // replaced before it reached the front of the queue.
  if (!row || row->sent.empty() || row->sent <= path_.sent || heartbeat_) return;
  SourceOrder source = order_of(role_, *record);
  // The other region's clock can give earlier changes later timestamps than this heartbeat. The
  // heartbeat is therefore placed no earlier than the last queued operation.
  if (role_.is_paired() && !effects_.empty())
    source = std::max(source, effects_.rbegin()->first.source);
  heartbeat_ = Heartbeat{row->sent, source, {}, 0};
}

bool Lane::heartbeat_is_next(const std::vector<QueuePosition>& positions) const {
  if (!heartbeat_ || heartbeat_->due > port_.monotonic()) return false;
  if (positions.empty()) return true;
  // The heartbeat waits while the circuit breaker is not closed, because a queued operation is a
  // better test of the external system than a probe.
  return breaker_.state(port_.monotonic()) == Breaker::State::closed &&
         (heartbeat_->source < positions.front().source || MUTANT(heartbeat_overtakes_effects));
}

bool Lane::take_call(MonotonicTime now) {
  while (owed_calls_ != 0 && rate_.take(now)) --owed_calls_;
  return owed_calls_ == 0 && rate_.take(now);
}

Result<Step> Lane::pass_heartbeat() {
  const MonotonicTime now = port_.monotonic();
  if (!take_call(now)) {
    pause_ = rate_.wait();
    return Step::idle;
  }
  const auto answered = adapter_.probe();
  // `can_ask` is false if the adapter has no probe.
  const bool can_ask = answered || answered.error().code != Errc::unsupported;
  if (!answered && can_ask) {
    breaker_.failed(port_.monotonic());
    trouble_ = to_string(answered.error());
  } else if (can_ask && breaker_.state(now) != Breaker::State::closed) {
    call_succeeded();
  }
  // If the adapter has no probe, only a real call can close the circuit breaker.
  if (breaker_.state(now) != Breaker::State::closed || (!answered && can_ask)) {
    heartbeat_->due = port_.monotonic() + backoff_.after(heartbeat_->failures++);
    return Step::worked;
  }
  if (ExchangeFiles* files = number_ == 0 ? adapter_.exchange_files() : nullptr)
    path_.files = files->uncollected().value_or(path_.files);
  path_.sent = heartbeat_->sent;
  path_.arrived = time_text(port_.wall());
  path_.reached = can_ask ? "counterpart" : "lane";
  path_.breaker = "closed";
  path_.trouble.clear();
  heartbeat_.reset();
  TRY_ASSIGN(const Step step, commit_actions(port_, epoch_, {put_path(path_)}));
  if (step == Step::ended) return step;
  TRY_ASSIGN(const auto view, port_.view());
  take_heartbeat(*view);
  return step;
}

// Logs the circuit breaker's state and stores it, so that every node can report it.
Result<Step> Lane::report_breaker(bool open) {
  path_.breaker = open ? "open" : "closed";
  path_.trouble = open ? trouble_ : "";
  log_at(open ? LogLevel::warn : LogLevel::info, "adapter", "{}/{}: {}{}", epoch_.adapter,
         path_.path,
         open ? "the circuit breaker is open, so calls to the external system are paused: "
              : "the circuit breaker is closed, so calls to the external system resume",
         path_.trouble);
  return commit_actions(port_, epoch_, {put_path(path_)});
}

// Returns the first operation of each ordering key that is unblocked and due.
std::vector<Lane::QueuePosition> Lane::ready() const {
  std::vector<QueuePosition> positions;
  const MonotonicTime now = port_.monotonic();
  for (const auto& [subject, of_subject] : subjects_) {
    if (blocked_.contains(subject) && !MUTANT(parked_effect_overtaken)) continue;
    const QueuePosition& first = *of_subject.begin();
    if (effects_.at(first).due <= now) positions.push_back(first);
  }
  std::sort(positions.begin(), positions.end());
  return positions;
}

// Reduces `positions` to the next batch. Operations normally go oldest first, but old ones that
// keep failing would then use up all calls. After a repeated failure, untried operations therefore
// go first, and failing ones follow in the order of their retry times. It makes no difference
// whether the call or the lookup has failed.
void Lane::keep_next(std::vector<QueuePosition>& positions) const {
  const MonotonicTime now = port_.monotonic();
  const bool is_trial = breaker_.state(now) == Breaker::State::half_open;
  if (is_trial || now < take_turns_until_)
    std::ranges::stable_sort(positions, {}, [this](const QueuePosition& position) {
      const Waiting& waiting = effects_.at(position);
      return waiting.failures == 0 ? MonotonicTime{} : waiting.due;
    });
  positions.resize(std::min(positions.size(), is_trial ? 1 : batch_));
}

// Rebuilds the document of a rejected operation with the current mapping. It does the same for the
// later operations (steps) that the same record version caused under the same ordering key. It adds
// the writes for those steps to `groups`, and the caller writes `refused`.
void Lane::map_posting_again(const record::StateReader& view, EffectRow& refused,
                             ActionGroups& groups) {
  std::vector<EffectRow> steps = later_steps(view, refused);
  std::erase_if(steps, [](const EffectRow& step) { return step.state != EffectState::intent; });
  steps.insert(steps.begin(), refused);
  map_again(view, definition_, steps);
  refused = steps.front();
  for (auto step = steps.begin() + 1; step != steps.end(); ++step) {
    const std::string key = effect_key(epoch_.adapter, step->key);
    groups.push_back({put_action(hub::effects, key, to_value(*step))});
    if (const auto position = positions_.find(key); position != positions_.end())
      effects_.at(position->second).row = *step;
  }
}

// Releases the dead letters that an operator has replayed. Each operation returns to its position
// in the queue, with the dead letter's current body as its document.
Result<ActionGroups> Lane::release_asked() {
  ActionGroups released;
  if (asked_.empty()) return released;
  TRY_ASSIGN(const auto view, port_.view());
  for (auto at = asked_.begin(); at != asked_.end() && released.size() < released_max;) {
    const std::string key = *at;
    at = asked_.erase(at);
    const auto letter = find_letter(*view, key);
    if (!letter || letter->state != LetterState::replay) continue;
    const std::string effect = effect_key(epoch_.adapter, letter->id);
    auto row = find_effect(*view, effect);
    if (!row) continue;
    const std::string now = time_text(port_.wall());
    const auto document = json::parse(letter->body);
    if (!document) {
      Value parked = letter_patch(LetterState::parked, now);
      parked.set("reason",
                 Value::string("the edited body is not valid JSON: " + document.error().message));
      released.push_back({patch_action(hub::letters, key, parked)});
      continue;
    }
    // An operation that was called before may have been applied, so it is looked up first. So is
    // one that has waited for a declaration, because a lost cluster or region may have called it.
    row->document = *document;
    const bool is_unsent = row->attempt == 0 && !letter->resumes_under(definition_.hash);
    row->state = is_unsent ? EffectState::intent : EffectState::unknown;
    row->detail.clear();
    // Only an operator may have a call repeated that has reported a success.
    if (json::flag_at(row->receipt, unconfirmed_operation) &&
        !letter->resumes_under(definition_.hash))
      row->receipt = {};
    // The dead letter stays open until the operation has a receipt.
    const LetterState next =
        MUTANT(letter_gone_before_receipt) ? LetterState::resolved : LetterState::released;
    Value patch = letter_patch(next, now);
    if (may_map_again(*view, definition_, *letter, *row)) {
      map_posting_again(*view, *row, released);
      patch.set("body", Value::string(json::to_text(row->document)));
      set_if_any(patch, "mapping", row->mapping);
    }
    released.push_back(
        {put_action(hub::effects, effect, to_value(*row)), patch_action(hub::letters, key, patch)});
  }
  return released;
}

Result<Step> Lane::step() {
  if (!loaded_)
    TRY(load());
  else
    TRY(follow());
  std::vector<Action> announcement;
  {
    // The adapter host stops a paused adapter only at its next tick. The lane checks after
    // follow(), so that it sends no change that was written after the pause.
    TRY_ASSIGN(const auto view, port_.view());
    if (placement::find_placement(*view, placement::adapters, epoch_.adapter).paused) {
      pause_ = idle_pause;
      return Step::idle;
    }
    // Tells the other region how long a call can last, so that it can wait after a take-over.
    announcement = announce_calls(*view, epoch_.adapter, call_lasts_at_most() - call_begins_within);
  }
  if (!announcement.empty()) return note_calls(std::move(announcement));
  TRY_ASSIGN(ActionGroups released, release_asked());
  if (!released.empty()) return commit_groups(port_, epoch_, std::move(released));
  const MonotonicTime now = port_.monotonic();
  const bool open = breaker_.state(now) != Breaker::State::closed;
  if (open != (path_.breaker == "open")) return report_breaker(open);
  if (!breaker_.allows(now)) {
    pause_ = std::clamp(std::chrono::ceil<Millis>(breaker_.until() - now), Millis{1}, idle_pause);
    return Step::idle;
  }
  auto positions = ready();
  if (heartbeat_is_next(positions)) return pass_heartbeat();
  keep_next(positions);
  if (!positions.empty()) return work(positions);
  pause_ = idle_pause;
  if (heartbeat_)
    pause_ = std::clamp(std::chrono::ceil<Millis>(heartbeat_->due - now), Millis{1}, pause_);
  for (const auto& [subject, of_subject] : subjects_) {
    if (blocked_.contains(subject)) continue;
    const Millis left = std::chrono::ceil<Millis>(effects_.at(*of_subject.begin()).due - now);
    pause_ = std::clamp(left, Millis{1}, pause_);
  }
  return Step::idle;
}

// Makes the commit that must succeed before any call. It checks both the adapter's epoch and the
// region's term.
Result<Step> Lane::note_calls(std::vector<Action> actions) {
  std::vector<record::RecordCheck> checks;
  if (role_.term != 0) checks.push_back(placement::check_of_term(role_.term));
  return commit_actions(port_, epoch_, std::move(actions), std::move(checks));
}

// Returns the deadline for starting a batch's calls. `begun` is the time at which the commit that
// marked them as `sent` began. A deadline is needed because that commit may have taken so long that
// another node has already taken over the adapter.
Result<MonotonicTime> Lane::calls_begin_until(MonotonicTime begun) {
  Millis within = call_begins_within;
  if (role_.is_paired()) {
    TRY_ASSIGN(const auto view, port_.view());
    within = std::min(within, call_window_left(*view, port_.wall()).value_or(within));
  }
  return std::min(port_.monotonic() + batch_time, begun + within);
}

Result<Step> Lane::work(const std::vector<QueuePosition>& positions) {
  // All operations are first marked as `sent` in a single commit, because the calls must start soon
  // afterwards.
  std::vector<Action> before;
  std::size_t bytes = 0;
  std::vector<Waiting*> chosen;
  const MonotonicTime begun = port_.monotonic();
  const std::string now = time_text(port_.wall());
  for (const QueuePosition& position : positions) {
    Waiting& waiting = effects_.at(position);
    // A lookup has no side effects, and needs no commit.
    if (!looks_up(waiting)) {
      EffectRow row = waiting.row;
      row.state = EffectState::sent;
      row.attempt += 1;
      row.sent = now;
      Action action = put_action(hub::effects, position.key, to_value(row));
      bytes += bytes_of(action);
      if (!before.empty() && bytes > commit_bytes_max) break;
      waiting.row = std::move(row);
      if (!MUTANT(sent_not_written)) before.push_back(std::move(action));
    }
    chosen.push_back(&waiting);
  }
  if (!before.empty()) {
    TRY_ASSIGN(const Step step, note_calls(std::move(before)));
    if (step == Step::ended) return step;
  }
  ActionGroups after;  // The writes for the results, in one group per operation.
  TRY_ASSIGN(const MonotonicTime until, calls_begin_until(begun));
  bool is_rate_limited = false;
  std::size_t called = 0;
  const std::uint64_t finished = counts_.acknowledged;
  for (Waiting* waiting : chosen) {
    const bool stop = port_.monotonic() >= until || !breaker_.allows(port_.monotonic());
    is_rate_limited = is_rate_limited || (!stop && !take_call(port_.monotonic()));
    if (stop || is_rate_limited) {
      // An operation that was not called returns to its earlier state.
      if (looks_up(*waiting)) continue;
      waiting->row.state = waiting->is_in_doubt ? EffectState::unknown : EffectState::intent;
      waiting->row.attempt -= 1;
      after.push_back({put_action(hub::effects, key_of(*waiting), to_value(waiting->row))});
      continue;
    }
    ++called;
    TRY(call_or_look_up(*waiting, after));
  }
  // The batch size grows while all calls start in time, and otherwise drops to the number that did.
  if (called == chosen.size())
    batch_ = std::max(batch_, std::min(2 * called, batch_max));
  else
    batch_ = std::max<std::size_t>(called, 1);
  if (counts_.acknowledged > finished && note_progress(path_, port_.wall()))
    after.push_back({put_path(path_)});
  pause_ = is_rate_limited ? rate_.wait() : Millis{0};
  // If the deadline for starting calls had already passed when the batch began, calls must wait
  // until the region has renewed its lease (its time-limited right to write).
  const bool awaits_renewal = until <= begun;
  if (awaits_renewal) pause_ = renewal_pause;
  const Step next = is_rate_limited || awaits_renewal ? Step::idle : Step::worked;
  if (after.empty()) return next;
  TRY_ASSIGN(const Step step, commit_groups(port_, epoch_, std::move(after)));
  if (step == Step::ended) return step;
  TRY(follow());
  return next;
}

}  // namespace mainstay::integration
