// The part of Shard (shard.hpp) that finds stored messages and timers, and orders them.
//
// An actor handles its inputs in time order. The time of a message or followed change is its
// commit, that of a timer is its due time, and that of a call is its arrival. The sender makes no
// difference. Calls overtake other inputs only if the actor is blocked. In this file, a timer's due
// time is the time in its `queue`, which place_of_timer() in turn.cpp may have made later.
//
// Actors are hashed into slots, and each shard owns some of the slots. An index sorts the stored
// rows by their `queue`, which consists of the row's type ("lane"), its slot and its time. The
// "window" (`loaded_`) is the set of stored items that are loaded into memory. A "sent" message
// comes from a client or an actor, and not from a followed change.
//
// scan() takes these steps:
//
//   1. It checks the kind's collections, and counts the dead letters.
//   2. It prepares the maintenance commands (chores). `following_` reads the change feed and
//      builds the command that turns ("routes") followed changes into messages.
//   3. For each slot, it loads the messages and then the due timers into the actors' mailboxes.
//
// A call is not stored, so no scan orders it. Instead, awaits_mail() and awaits_timer() check just
// before its turn whether earlier input is outstanding, and hold_call() then delays it.
//
// MUTANT() is false, except in test builds that plant a bug on purpose.
#include <algorithm>
#include <bitset>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/follow_position.hpp"
#include "runtime/actor/recovery.hpp"
#include "runtime/actor/shard.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {

namespace {

// The limits on the stored items in memory. The difference between the two is reserved for timers.
constexpr std::size_t window_messages_max = 3'072, window_items_max = 4'096;
constexpr std::size_t key_items_max = 512;
constexpr std::size_t slot_rows_max = 20'000;
constexpr std::size_t sweep_rows_max = 250, sweep_commands_max = 16;
// A call that is still waiting `held_call_margin` before its deadline is rejected, so that the
// caller receives the reason instead of a timeout.
constexpr Millis held_call_pause{5}, held_call_margin{100}, failed_barrier_pause{100};
constexpr Millis rules_agree_within{30'000};

// Returns the shard's slots that have rows of the type `lane`. An index seek in an empty slot is
// slow, because it must skip the lane's recently erased rows up to the next stored row. The
// function therefore remembers the row that a seek found (`next`), and needs no seek for the slots
// before it.
std::bitset<mail::slots> used_slots(const record::StateReader& view, const ShardOptions& options,
                                    mail::Lane lane) {
  std::bitset<mail::slots> used;
  const auto stored =
      view.find_collection(mail::collection_of(options.kind)).value_or(record::Collection{});
  const auto index = std::ranges::find(stored.indexes, "queue", &record::IndexState::name);
  if (index == stored.indexes.end()) return used;
  const auto index_value = [](std::string queue) {
    return record::index_key(json::Value::string(std::move(queue))).value_or("");
  };
  const std::string lane_prefix = index_value(queue_prefix(lane));
  std::string next;
  const record::StateReader::IndexVisitor take_first = [&next](std::string_view value,
                                                               std::string_view) {
    next = value;
    return false;
  };
  for (std::uint32_t slot = options.shard; slot < mail::slots; slot += options.shards) {
    const std::string from = index_value(queue_prefix(lane, slot));
    if (next < from)
      view.scan_index_within(stored.id, index->id, lane_prefix, from, "", take_first);
    if (next < from) break;
    used[slot] = next.starts_with(from);
  }
  return used;
}

// Returns whether a stored message, or the followed change that it came from, was committed at or
// before the revision `last`.
bool is_mail_up_to(record::Revision last, const record::StateReader& view,
                   const std::string& collection, std::string_view name, std::string_view queue) {
  if (!mail::is_sent(name)) return mail::revision_of_change(queue) <= last;
  return view.find_record(collection, name).value_or(record::Record{}).revision <= last;
}

// Returns whether the shard's node has rejected an update of the program, and still runs the
// previous definition.
bool runs_previous_definition(const record::StateReader& view, const std::string& kind,
                              std::uint32_t shard) {
  const auto placed =
      placement::find_placement(view, placement::services, placement::shard_name(kind, shard));
  const auto row = record::find_value(view, placement::services.nodes, std::to_string(placed.node));
  const auto node = placement::node_of(placement::services, row.value_or(json::Value::object()));
  return node && std::ranges::any_of(node->candidates, [&kind](const placement::Candidate& one) {
           return one.name == kind && !one.content.problem.empty() && !one.content.cannot_start;
         });
}

std::set<std::string> ids_of_rules(const std::vector<FollowRule>& rules) {
  std::set<std::string> ids;
  for (const FollowRule& rule : rules) ids.insert(id_of(rule));
  return ids;
}

// Returns the adapter for which this timer must wait, or "" if there is none. After a restore or a
// take-over, adapters read lost messages again. A timer that was set before that event waits,
// because a lost message may originally have arrived before the timer was due. `recovery` caches
// the state of that process.
std::string awaited_by_timer(const record::StateReader& view, const std::string& collection,
                             std::string_view name, std::optional<Recovery>& recovery) {
  if (!recovery) recovery = read_recovery(view);
  if (recovery->awaited.empty() ||
      view.find_record(collection, name).value_or(record::Record{}).revision >= recovery->first)
    return {};
  return recovery->awaited;
}

}  // namespace

// The state that the scan of a slot's messages passes to the scan of its timers.
struct Shard::SlotScan {
  std::uint32_t number = 0;
  // Only timers that are due before this time may be loaded.
  std::uint64_t timers_before = 0;
  // For each actor, the time of its first item that was not loaded.
  std::map<std::string, std::uint64_t, std::less<>> left_out = {};
  // The latest time among the messages that the scan has passed, and the name of the last sent
  // message among them.
  std::uint64_t newest_message = 0;
  std::string last_sent = {};

  void note(std::string_view name, std::uint64_t millis) {
    newest_message = std::max(newest_message, millis);
    if (mail::is_sent(name)) last_sent = name;
  }
};

std::vector<std::string> Shard::inputs() const {
  std::vector<std::string> all{collection_, record::system_collection::collections,
                               placement::services.placed};
  for (const FollowRule& rule : options_.follow) all.push_back(rule.collection);
  return all;
}

void Shard::scan(const record::StateReader& view, std::uint64_t current_millis) {
  sequence_.witness(view.counters().stamp);
  is_set_up_ = set_up(view);
  if (!is_set_up_) return;
  // The host takes a moment to stop a paused shard, and messages that arrive in that time must not
  // run.
  if (placement::find_placement(view, placement::services,
                                placement::shard_name(options_.kind, options_.shard))
          .paused)
    return;
  dead_letters_ = 0;
  mail::scan(view, options_.kind, queue_prefix(mail::Lane::dead),
             [this](std::string_view queue, std::string_view) {
               ++dead_letters_;
               last_letter_millis_ = std::max(last_letter_millis_, mail::millis_of(queue));
               return true;
             });
  if (dead_letters_ != 0 || !letters_.empty())
    letters_.update(view, options_.kind,
                    [this](const std::string& name) { return loaded_.contains(name); });
  check_timer_methods(view);

  Chore& route = chores_[routing];
  // The follow rules of a kind's first definition take effect only after its program has started
  // and accepted them.
  const bool routes =
      options_.shard == 0 && !route.is_in_flight &&
      (!program_.methods().empty() || view.find_record(follow_positions, options_.kind));
  const std::string disagreement = agree_on_rules(view);
  auto step = following_.next(view, routes);
  is_behind_feed_ = step && step->routed_before != never_millis;
  if (step) is_loading_ = step->is_loading;
  if (step) routed_ = step->routed;
  if (!step) {
    route.problem = "cannot follow the change feed: " + step.error().message;
  } else if (!route.is_in_flight) {
    route.commands.clear();
    if (step->command) route.commands.push_back(*std::move(step->command));
    routing_tally_ = std::move(step->tally);
    if (route.commands.empty()) route.problem.clear();
    rule_problem_ = routes ? following_.problem(view) : disagreement;
  }
  if (options_.shard == 0 && !chores_[sweeping].is_in_flight)
    chores_[sweeping].commands = sweep(view);

  // A timer may fire only if it is due, and all followed changes before it have been routed.
  std::uint64_t timers_before = std::min(current_millis, now_millis()) + 1;
  if (!MUTANT(actor_timer_overtakes_change))
    timers_before = std::min(timers_before, step ? step->routed_before : 0);
  next_timer_millis_ = first_timer_millis_ = never_millis;
  lag_ = timer_lag_ = Millis{0};
  // Each scan starts at a different slot (hash bucket of actors), so that no slot starves when the
  // limit on loaded items is reached.
  const std::uint32_t slot_count = mail::slots / options_.shards;
  scans_ = (scans_ + 1) % slot_count;
  const auto messages = used_slots(view, options_, mail::Lane::message);
  const auto timers = used_slots(view, options_, mail::Lane::timer);
  for (std::uint32_t at = 0; at < slot_count; ++at) {
    SlotScan slot{(scans_ + at) % slot_count * options_.shards + options_.shard, timers_before};
    if (messages[slot.number]) scan_messages(view, slot);
    if (timers[slot.number]) scan_timers(view, slot);
  }
  const auto has_obstacle = [](const auto& box) { return !box.second.obstacle.empty(); };
  is_clogged_ =
      loaded_.size() >= window_messages_max &&
      std::cmp_greater_equal(std::ranges::count_if(mailboxes_, has_obstacle), window_messages_max);
}

// Chooses the follow rules that this shard uses. Only the first shard turns followed changes into
// messages. During an update of the definition, the other shards wait until the first shard has the
// same rules as they do. If a node has rejected the update, the rules would differ forever, so they
// adopt the first shard's rules instead. Returns a problem description after a long wait, and
// otherwise "".
std::string Shard::agree_on_rules(const record::StateReader& view) {
  if (options_.shard == 0 || options_.follow.empty()) return {};
  FollowPosition position = read_follow_position(view, options_.kind, {});
  std::set<std::string> routed = std::move(position.loaded), wanted = ids_of_rules(options_.follow);
  routed.merge(position.reloading);
  if (!position.loading.empty()) routed.insert(position.loading);
  if (wanted != routed && (runs_previous_definition(view, options_.kind, 0) ||
                           runs_previous_definition(view, options_.kind, options_.shard)))
    wanted = routed;
  if (wanted != ids_of_rules(following_.rules())) {
    std::vector<FollowRule> rules(wanted.size());
    std::ranges::transform(wanted, rules.begin(), rule_of);
    following_ = Following{options_.kind, std::move(rules)};
  }
  const MonotonicTime since =
      std::exchange(rules_differ_since_, std::nullopt).value_or(clock_.monotonic());
  if (!is_loading_ || wanted == routed || !position.loading.empty()) return {};
  rules_differ_since_ = since;
  if (clock_.monotonic() < since + rules_agree_within) return {};
  return "the first shard does not run the follow rules of this one. Check `mainstay actor list`, "
         "and deploy the same files on every node";
}

// Declares the kind's collections, and returns true once they are usable. Only missing collections
// are declared, because a declaration would replace the user's schema.
bool Shard::set_up(const record::StateReader& view) {
  Chore& chore = chores_[declaring];
  for (const auto& [name, declaration] : {std::pair{&collection_, mail::declaration},
                                          std::pair<const std::string*, const char*>{
                                              &options_.kind, R"({"conflict":"home_region"})"}}) {
    if (view.find_collection(*name)) continue;
    record::Condition is_absent;
    is_absent.must_be_absent = true;
    if (!chore.is_in_flight)
      chore.commands = {
          record::single(record::declare_rows(*name, declaration).actions[0], is_absent)};
    return false;
  }
  const auto declared = records_.declaration(options_.kind);
  if (!declared) return false;
  chore.problem.clear();
  if (!(*declared)->ledger && (*declared)->conflict == record::ConflictRule::home_region)
    return true;
  chore.problem = fmt::format(
      "the collection '{}' cannot hold the state of actors. It must be a collection of documents "
      "with the conflict rule home_region. Change its declaration, or rename the actor kind",
      options_.kind);
  return false;
}

// Loads a slot's messages into the mailboxes. In a kind with follow rules, messages and changes run
// in commit order. The index lists a sent message under a time before its commit, so the scan holds
// the message in `found` until it reaches the correct position.
//
// For example, a sent message is indexed at time 10 but was committed at time 14, and a change was
// committed at time 12. The scan meets the message first, but loads the change before it.
void Shard::scan_messages(const record::StateReader& view, SlotScan& slot) {
  struct Found {
    std::string name;
    std::uint64_t millis = 0;
    // The message may load only after all record changes up to this revision have been turned into
    // messages.
    record::Revision awaited = 0;
  };
  std::multimap<std::string, Found> found;  // The key is the message's sort position.
  const auto is_full = [this] { return is_loading_ || loaded_.size() >= window_messages_max; };
  // Moves the messages with sort keys up to `last` from `found` to their mailboxes. Returns false
  // if too many items are loaded, or if a message must wait until earlier record changes have been
  // turned into messages.
  const auto load_up_to = [&](std::string_view last) {
    while (!found.empty() && (found.begin()->first <= last || found.size() > window_messages_max)) {
      const auto& [sort_key, first] = *found.begin();
      if (is_full() || first.awaited > routed_) return false;
      const std::string_view key = mail::address_of(first.name).key;
      slot.note(first.name, first.millis);
      if (!slot.left_out.contains(key) && !add_message(key, {first.name, first.millis, sort_key}))
        slot.left_out.emplace(key, first.millis);
      found.erase(found.begin());
    }
    return true;
  };
  const auto times = options_.follow.empty() ? record::TimeState{} : record::read_time_state(view);
  std::size_t rows = 0;
  const std::uint64_t now = now_millis();
  bool has_measured = false, is_complete = true;
  const auto on_message = [&](std::string_view queue, std::string_view name) {
    const std::string_view key = mail::address_of(name).key;
    Found one{std::string{name}, mail::millis_of(queue)};
    // The queue time comes from the cluster's logical clock, which stays in the future for a while
    // after a wall clock has been set back. Use the send time in that case.
    if (one.millis > now && mail::is_sent(name))
      one.millis = std::min(one.millis, sent_millis(one.name));
    // The first message of an actor that is not blocked is the oldest, so it determines the lag.
    if (!has_measured && !is_blocked(key)) {
      has_measured = true;
      if (const auto stored = view.find_record(collection_, name))
        lag_ = std::max(lag_, Millis{now_millis()} - Millis{stored->stamp.millis});
    }
    if (!load_up_to(queue) || is_full() || ++rows > slot_rows_max) {
      slot.timers_before = std::min(slot.timers_before, one.millis);
      return is_complete = false;
    }
    // Skip a message that is already loaded, or whose actor has an earlier item that was not
    // loaded. Any other message is added to `found`. If the kind has follow rules, a sent message
    // is sorted there by its commit, so that it runs in order with the followed changes.
    if (slot.left_out.contains(key) || (loaded_.contains(one.name) && !is_blocked(key))) {
      slot.note(name, one.millis);
    } else if (options_.follow.empty() || !mail::is_sent(name)) {
      found.emplace(queue, std::move(one));
    } else if (const auto stored = view.find_record(collection_, name)) {
      one.awaited = stored->created_revision;
      found.emplace(mail::sort_key_among_changes(times, name, queue, *stored), std::move(one));
    }
    return true;
  };
  mail::scan(view, options_.kind, queue_prefix(mail::Lane::message, slot.number), on_message);
  if (is_complete) load_up_to(queue_prefix(mail::Lane::message, slot.number + 1));
  // No timer may overtake a message that was not loaded.
  for (const auto& [sort_key, one] : found)
    slot.timers_before = std::min(slot.timers_before, one.millis);
}

// Loads a slot's due timers into the mailboxes. If a timer cannot be loaded, the actor's later
// messages are unloaded, so that they do not overtake it.
void Shard::scan_timers(const record::StateReader& view, SlotScan& slot) {
  const std::uint64_t newest_message =
      std::max(slot.newest_message, slot.last_sent.empty() ? 0 : sent_millis(slot.last_sent));
  std::size_t rows = 0;
  bool has_measured = false;
  std::optional<Recovery> recovery;
  const auto on_timer = [&](std::string_view queue, std::string_view name) {
    const std::string_view key = mail::address_of(name).key;
    const std::uint64_t due = mail::millis_of(queue);
    first_timer_millis_ = std::min(first_timer_millis_, due);
    if (due < now_millis() && !is_blocked(key) && !std::exchange(has_measured, true))
      if (const auto stored = view.find_record(collection_, name))
        timer_lag_ = std::max(timer_lag_,
                              Millis{now_millis()} - Millis{std::max(due, stored->stamp.millis)});
    const bool must_wait = due >= slot.timers_before || loaded_.size() >= window_items_max;
    if (must_wait) next_timer_millis_ = std::min(next_timer_millis_, due);
    // A timer that cannot be loaded yet matters only if a loaded message could overtake it. The
    // scan therefore stops at the first such timer that is due no earlier than the newest message.
    if (++rows > slot_rows_max || (must_wait && due >= newest_message)) return false;
    const auto older = slot.left_out.find(key);
    if (is_blocked(key) || (older != slot.left_out.end() && older->second <= due)) return true;
    const std::string awaited = must_wait || options_.follow.empty()
                                    ? ""
                                    : awaited_by_timer(view, collection_, name, recovery);
    if (!awaited.empty())
      rule_problem_ = fmt::format(
          "overdue timers wait until the adapter '{0}' has read the lost messages again. "
          "To let them fire now, run `mainstay flow pause {0}`",
          awaited);
    if (!must_wait && awaited.empty() && loaded_.emplace(name, due).second)
      add_timer(key, name, due);
    // If this timer is now loaded, the scan continues. The due time is compared too, because the
    // mailbox may still hold an earlier timer of the same name.
    const auto loaded = loaded_.find(std::string{name});
    if (loaded != loaded_.end() && loaded->second == due) return true;
    slot.left_out[std::string{key}] = due;
    const auto box = mailboxes_.find(key);
    if (box != mailboxes_.end() && !MUTANT(actor_mail_overtakes_timer))
      yield_to_timer(box->second, due, false);
    return true;
  };
  mail::scan(view, options_.kind, queue_prefix(mail::Lane::timer, slot.number), on_timer);
}

// Adds a stored message to its actor's mailbox. Returns false if the actor's later messages must
// wait for another scan.
bool Shard::add_message(std::string_view key, Item item) {
  // The message is already loaded. If it is the last item of a blocked actor, no later message may
  // be added.
  if (loaded_.contains(item.name))
    return !is_blocked(key) || mailbox(key)->second.items.back().name != item.name;
  Mailbox& box = mailbox(key)->second;
  if (box.items.size() >= key_items_max && !box.items.back().call) return false;
  auto position = box.items.end();
  // A blocked actor accepts only a message that is older than its blocking message, such as a
  // retried dead letter. The older message goes first, because the blocking message may depend on
  // it.
  if (!box.obstacle.empty()) {
    if (box.submitted != 0) return false;
    --position;
    if (position->sort_key.empty() ? position->millis < item.millis
                                   : position->sort_key < item.sort_key)
      return false;
  }
  loaded_.emplace(item.name, item.millis);
  box.items.insert(position, std::move(item));
  return true;
}

// Inserts a timer after all input from before its due time, and before all later input.
void Shard::add_timer(std::string_view key, std::string_view name, std::uint64_t due) {
  Mailbox& box = mailbox(key)->second;
  std::size_t at = box.items.size();
  while (at > box.submitted &&
         (is_after(box.items[at - 1], due) || MUTANT(actor_timer_overtakes_mail)))
    --at;
  box.items.insert(box.items.begin() + static_cast<std::ptrdiff_t>(at), {std::string{name}, due});
}

std::uint64_t Shard::sent_millis(const std::string& name) const {
  const auto found = records_.look_up(collection_, name);
  return found && found->record ? mail::row_of(name, found->record->value.view()).sent_millis : 0;
}

// Returns whether the item arrived after `due`. The send time is checked too, because a message's
// queue time is that of the last commit before it, which can be long ago in a quiet cluster.
bool Shard::is_after(const Item& item, std::uint64_t due) const {
  return item.millis > due || (!item.call && sent_millis(item.name) > due);
}

// Unloads the stored items that must run after an overdue timer that is not in the mailbox yet. A
// later scan loads them again together with the timer.
void Shard::yield_to_timer(Mailbox& box, std::uint64_t due, bool is_new) {
  if (due == never_millis || due > now_millis()) return;
  // Messages are unloaded only from the end of the mailbox, with no gaps, so that they keep their
  // order even if the senders' clocks disagree.
  std::size_t first = box.items.size();
  bool is_last = true;
  for (std::size_t at = first; at-- > box.submitted;) {
    if (box.items[at].call) continue;
    const Item& item = box.items[at];
    const bool is_tied = is_new && item.millis == due && item.name.starts_with('t');
    is_last = is_last && is_after(item, due);
    if (is_last || is_tied || item.millis > due) first = at;
  }
  for (std::size_t at = box.items.size(); at-- > first;) {
    const auto item = box.items.begin() + static_cast<std::ptrdiff_t>(at);
    if (item->call) continue;
    forget(*item);
    box.items.erase(item);
  }
}

// Returns whether the next item is a call that must wait, because it arrived after one of its
// actor's timers was due. A retried call whose result is already stored does not wait.
bool Shard::awaits_timer(Box box, Draft& draft) const {
  const Mailbox& mailbox = box->second;
  const Item& item = mailbox.items[mailbox.submitted];
  if (!item.call || item.millis < first_timer_millis_ || item.call->key != box->first ||
      item.passes_timers || item.failures != 0)
    return false;
  const std::uint64_t arrived = std::min(item.millis, now_millis());
  bool is_overdue = false;
  for (std::size_t at = 0; at < mailbox.submitted; ++at)
    is_overdue |= mailbox.items[at].timer_millis <= arrived;
  std::size_t rows = 0;
  if (const auto view = records_.view())
    mail::scan(**view, options_.kind, queue_prefix(mail::Lane::timer, mail::slot_of(box->first)),
               [&](std::string_view queue, std::string_view name) {
                 if (mail::millis_of(queue) > arrived) return false;
                 is_overdue |= mail::address_of(name).key == box->first;
                 return !is_overdue && ++rows < slot_rows_max;
               });
  return is_overdue && !draft.peek(collection_, item.name).value_or(false);
}

// Performs a read barrier, because another node may have acknowledged a write that this replica
// lacks. Returns false if the barrier failed.
bool Shard::pass_barrier() {
  if (clock_.monotonic() < barrier_after_) return false;
  if (!records_.catch_up()) {
    barrier_after_ = clock_.monotonic() + failed_barrier_pause;
    return false;
  }
  const auto view = records_.view();
  if (!view) return false;
  if (const auto step = following_.next(**view, false)) routed_ = step->routed;
  barrier_revision_ = (*view)->counters().revision;
  barrier_slots_ = used_slots(**view, options_, mail::Lane::message);
  ++barriers_;
  return true;
}

// Returns whether the next item is a call that must wait, because its actor may not yet have
// handled an earlier message or change. A retried call whose result is already stored does not
// wait.
bool Shard::awaits_mail(Box box, Draft& draft) {
  Item& item = box->second.items[box->second.submitted];
  if (!item.call || item.call->key != box->first || item.has_mail || is_clogged_) return false;
  // The call needs a read barrier that began after its arrival.
  if (item.barriers == barriers_ && !pass_barrier()) return true;
  if (item.awaited == 0) item.awaited = barrier_revision_;
  if (options_.follow.empty() && !barrier_slots_[mail::slot_of(box->first)]) return false;
  const auto view = records_.view();
  bool is_behind = !view || routed_ < item.awaited;
  std::size_t rows = 0;
  if (!is_behind)
    mail::scan(**view, options_.kind, queue_prefix(mail::Lane::message, mail::slot_of(box->first)),
               [&](std::string_view queue, std::string_view name) {
                 is_behind = mail::address_of(name).key == box->first &&
                             is_mail_up_to(item.awaited, **view, collection_, name, queue);
                 return !is_behind && ++rows < slot_rows_max;
               });
  item.has_mail = !is_behind;
  return is_behind && !draft.peek(collection_, item.name).value_or(false);
}

// Delays the call at the front of the mailbox, which must wait for an earlier message or timer. The
// loaded messages and timers that it may be waiting for move ahead of it. If there are none, the
// mailbox pauses until a scan loads them. Shortly before its deadline, the call fails instead.
void Shard::hold_call(Mailbox& box) {
  const auto is_stored = [](const Item& one) { return !one.call; };
  auto last = std::ranges::find_if(box.items, is_stored);
  const auto view = records_.view();
  for (auto at = last; view && at != box.items.end(); ++at)
    if (!at->sort_key.empty() &&
        is_mail_up_to(box.items.front().awaited, **view, collection_, at->name, at->sort_key))
      last = at;
  if (clock_.monotonic() + held_call_margin > box.items.front().deadline)
    obstruct(box,
             {Errc::not_ready,
              "the actor is still catching up on older messages or overdue timers. Retry later"});
  else if (last != box.items.end())
    std::stable_partition(box.items.begin(), last + 1, is_stored);
  else
    box.pause = held_call_pause;
}

// Returns the commands that remove expired receipts. A receipt expires when its revision falls
// below the store's retention floor, at which the idempotency keys expire too. Comparing revisions
// instead of times ensures that a clock jump or a long stop never removes it early.
std::deque<record::Command> Shard::sweep(const record::StateReader& view) const {
  const record::Revision floor = view.counters().floor;
  std::deque<record::Command> commands;
  const auto on_receipt = [&](std::string_view, std::string_view name) {
    const auto stored = view.find_record(collection_, name);
    if (!stored || stored->revision > floor) return false;
    if (commands.empty() || commands.back().actions.size() == sweep_rows_max) {
      if (commands.size() == sweep_commands_max) return false;
      commands.emplace_back();
    }
    record::append(commands.back(), record::guarded_remove(view, collection_, std::string{name}));
    return true;
  };
  mail::scan(view, options_.kind, queue_prefix(mail::Lane::receipt), on_receipt);
  return commands;
}

void Shard::finish_chore(std::uint64_t ticket, const std::optional<Error>& error) {
  Chore& chore = chores_[ticket];
  chore.is_in_flight = false;
  if (error) chore.commands.clear();
  chore.problem.clear();
  // Conflicts, unknown outcomes and overload are not reported, because the next scan retries the
  // chore.
  if (error && ticket != sweeping && error->code != Errc::precondition_failed &&
      error->code != Errc::outcome_unknown && error->code != Errc::busy)
    chore.problem = "the cluster rejected a write: " + error->message;
  if (error || ticket != routing) return;
  const Following::Tally tally = std::exchange(routing_tally_, {});
  report_.skipped += tally.skipped;
  report_.looped += tally.looped;
  for (const std::string& name : tally.invalid)
    warn("the record " + name + " was not delivered, because it has no valid key of an actor");
}

}  // namespace mainstay::actor
