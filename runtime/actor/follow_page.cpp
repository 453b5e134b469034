// Terms that this file uses:
//
// - A version is one stored state of a record. Its revision is the number of its commit in this
//   region, and its stamp is its hybrid logical clock time, which is the same in both regions.
// - The floor is the revision up to which commits have expired from the change feed.
// - A rule's `deleted` is the method that tells an actor that it has lost a record.
// - A retired rule is a rule that was removed from the definition. It is a predecessor of an added
//   rule with the same collection and method, which is its successor.
// - A reload is the load after a gap in the feed. It delivers only the records that have changed.
// - An echo is a write that stores a record's unchanged value, and that an actor made in response
//   to an earlier change of that record.
// - A notice is a warning for an operator, which is stored as a dead letter.
//
// MUTANT(...) is false except in tests, where it switches on a deliberate bug.
#include "runtime/actor/follow_page.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/actor/follow_echo.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/mail_changes.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/key_part.hpp"
#include "runtime/record/ranges.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

namespace mail = cluster::mail;

namespace {

constexpr std::size_t page_bytes_max = 256 * limits::kib;
constexpr std::size_t page_records_max = 2'000;
constexpr const char* purge_marks = "hub-purged";  // A purge writes here as it deletes records.
constexpr const char* hub_inbox = "hub-inbox";     // Adapters record each inbound message here.

// Returns whether two rules follow the same collection and call the same method. Their key fields
// may differ.
bool has_same_target(const FollowRule& one, const FollowRule& other) {
  return one.collection == other.collection && one.method == other.method;
}

// Returns whether a record that yields no actor key leaves its key field missing, null or empty.
// That is correct data, as in an order that has no technician yet.
bool names_no_actor(const FollowRule& rule, const json::Value& value) {
  const json::Value* field = json::find(value, rule.key);
  return field == nullptr || field->is(json::Type::null) || field->is(json::Type::string);
}

}  // namespace

Following::Page::Page(const record::StateReader& view, const Following& following,
                      FollowPosition position)
    : view_{view},
      kind_{following.kind_},
      rules_{following.rules_},
      collection_{mail::collection_of(kind_)},
      position_{std::move(position)} {}

bool Following::Page::route(const std::vector<FollowRule>& rules, const cluster::Changes& found) {
  position_.done = found.up_to;
  routing_ = rules;
  std::vector<record::Record> routed;
  for (const cluster::Change& change : found.changes) {
    record::Record version = version_at(change.collection, change.key, change.revision);
    if (is_full() || must_wait(version)) {
      position_.done = {change.revision - 1, change.position};
      if (&change == &found.changes.front()) return false;
      break;
    }
    if (position_.was_routed(version)) continue;
    for (const FollowRule& rule : rules) add(rule, change, version, false);
    routed.push_back(std::move(version));
  }
  // For each origin region, remember the stamp of the last routed version. After a take-over, the
  // other region uses these stamps to skip the versions that were routed here.
  for (const record::Record& version : routed)
    if (may_advance_stamp(version)) position_.stamps[version.origin_region] = version.stamp;
  return true;
}

void Following::Page::load(const FollowRule& rule) {
  const std::string id = id_of(rule);
  const std::string after = position_.loading == id ? position_.after : "";
  const bool is_reload = position_.reloading.contains(id);
  // Collect the rule's predecessors, the removed rules with the same collection and method. A
  // removed rule that had another method may also be stored under this method as an alias
  // (`had_other_method`). Such entries come last. An entry whose progress another rule has taken
  // over (`has_heir`) counts only if it is for the rule being loaded.
  for (const auto& [old, routed] : position_.retired) {
    if (is_reload || !has_same_target(rule_of(old), rule) || (routed.has_heir && old != id))
      continue;
    predecessors_.emplace(routed.had_other_method ? predecessors_.end() : predecessors_.begin(),
                          rule_of(old), routed);
    // Warn once, at the start of the load, if the same rule has returned or if a predecessor's
    // progress is unknown. The actors may then miss records or get them twice.
    const bool is_unknown = routed.done.revision == 0 && routed.stamps.empty();
    if (position_.loading != id && (old == id || is_unknown)) notices_.add(Topic::returned, rule);
  }
  if (position_.is_lost) notices_.add(Topic::lost, rule);
  position_.loading.clear();
  position_.after = after;
  view_.scan_records(rule.collection, "", after, [&](std::string_view key, const auto& stored) {
    if (is_full() || ++visited_ > page_records_max) {
      position_.loading = id;
      return false;
    }
    position_.after = key;
    load(rule, stored, is_reload);
    return true;
  });
  if (!position_.loading.empty()) return;
  position_.loaded.insert(id);
  position_.reloading.erase(id);
  position_.retired.erase(id);
  // This rule may replace removed rules that sent some records to other actors. The removed rules
  // are forgotten only once those actors have been told, through the `deleted` method, that the
  // records have left them. Otherwise the actors still count the records, which matters if a
  // removed rule is added again.
  if (rule.deleted.empty() || !is_last_successor(rule)) return;
  for (const auto& [old, routed] : predecessors_)
    if (!predecessors_.front().second.had_other_method) position_.retired.erase(id_of(old));
}

bool Following::Page::is_current() const {
  return position_.done.revision >= view_.counters().revision;
}

void Following::Page::report_gap(const std::vector<std::string>& collections) {
  const auto text = [](std::uint64_t millis) { return time_text(WallTime{Millis{millis}}); };
  const std::uint64_t now = view_.counters().stamp.millis;
  mail::Row row{.name = mail::message_name("*", fmt::format("gap-{}", now)),
                .body = "null",
                .sent_millis = now};
  row.error = Error{
      Errc::compacted,
      fmt::format("the changes of {} from {} to {} are no longer retained in full. The actors get "
                  "the current records, but may have missed deletions and earlier versions. "
                  "Compare their states with the records, and then discard this dead letter",
                  fmt::join(std::set(collections.begin(), collections.end()), ", "),
                  text(position_.gap_millis), text(now))};
  put(mail::dead_letter_of(std::move(row), now));
}

Following::Step Following::Page::finish() && {
  for (const FollowRule& rule : position_.doubtful_heirs) notices_.add(Topic::heir, rule);
  for (const mail::Row& letter : notices_.letters(view_, kind_)) put(letter);
  record::append(command_, save_follow_position(view_, kind_, position_));
  return {std::move(command_), 0, std::move(tally_)};
}

bool Following::Page::is_full() const {
  return names_.size() >= page_messages_max || bytes_ >= page_bytes_max;
}

// Returns the key of the actor that the rule selects for the record with the key `record`.
std::string Following::Page::actor_key(const FollowRule& rule, const std::string& record,
                                       const json::Value& value) const {
  return rule.key.empty() ? record
                          : mail::followed_key(view_, kind_, rule.collection, rule.key, value);
}

// Returns whether the version was written in the other region.
bool Following::Page::is_foreign(const record::Record& version) const {
  return version.origin_region != 0 && version.origin_region != pairing_.self;
}

// Returns whether a change from the other region must not be routed yet. A region that returns
// after a take-over may already have turned its last changes into messages itself. Those messages
// are replicated to this region after the changes, so routing such a change at once could deliver
// it twice. The change therefore waits until replication lags behind that region's clock by less
// than one lease period, or until that region falls silent.
bool Following::Page::must_wait(const record::Record& version) const {
  return is_foreign(version) && pairing_.awaits_return() && version.revision > pairing_.taken_at &&
         pairing_.position_millis + pairing_.times.lease_ms <= pairing_.peer_clock_millis &&
         !pairing_.is_peer_silent(view_.counters().stamp.millis) &&
         !MUTANT(actor_late_change_routed_at_once);
}

// Returns whether the version's stamp may be saved in `position_.stamps` as routed. This requires
// that its entire commit is routed and that the stamp is not in the future.
bool Following::Page::may_advance_stamp(const record::Record& version) const {
  return version.revision <= position_.done.revision &&
         version.stamp.millis <=
             std::max(view_.counters().stamp.millis, pairing_.stamp_floor.millis);
}

// Returns the record as it was at `revision`, or an empty Record (revision 0) if there is none.
record::Record Following::Page::version_at(const std::string& collection, const std::string& key,
                                           record::Revision revision) const {
  return record::record_at(view_, collection, key, revision)
      .value_or(std::nullopt)
      .value_or(record::Record{});
}

// Returns the commit at `revision`, and caches it. REQUIRES: the change feed still has the
// revision.
const record::Commit& Following::Page::commit_at(record::Revision revision) {
  if (commit_.revision != revision)
    view_.scan_commits(revision - 1, [this](const record::Commit& commit) {
      commit_ = commit;
      return false;
    });
  return commit_;
}

// Returns the index of the record's change within its commit, or 0 if that commit has expired.
std::uint64_t Following::Page::position_in_commit(const std::string& collection,
                                                  const std::string& key,
                                                  record::Revision revision) {
  if (revision <= view_.counters().floor) return 0;
  const auto& changes = commit_at(revision).changes;
  const auto own = std::ranges::find_if(changes, [&](const record::Change& one) {
    return one.key == key && one.collection == collection;
  });
  return static_cast<std::uint64_t>(own - changes.begin());
}

// Returns the last version of the record that a removed rule delivered, or an empty Record.
record::Record Following::Page::last_routed(const RoutedVersions& routed,
                                            const cluster::Change& change,
                                            const record::Record& stored) {
  const auto has_got = [&](const record::Record& version) {
    return version.revision <= routed.done.revision || routed.was_routed(version) ||
           (version.revision == routed.done.revision + 1 &&
            position_in_commit(change.collection, change.key, version.revision) <
                routed.done.changes);
  };
  record::Record last = stored;
  if (has_got(last)) return last;
  view_.scan_history(change.collection, change.key, stored.revision - 1,
                     [&](const record::Record& older) { return !has_got(last = older); });
  if (has_got(last)) return last;
  // The version that the rule delivered is no longer in the history. If the record already existed
  // at the rule's position, its oldest retained version is used instead.
  return last.created_revision <= routed.done.revision
             ? record::Record{.value = last.value, .stamp = {}}
             : record::Record{};
}

// Returns whether all other rules with this collection and method are already loaded. If several
// such rules are added, only the last to load notifies the actors that have lost records.
bool Following::Page::is_last_successor(const FollowRule& rule) const {
  return std::ranges::all_of(rules_, [&](const FollowRule& other) {
    return !has_same_target(other, rule) || other.key == rule.key ||
           position_.loaded.contains(id_of(other));
  });
}

// Loads a record for a rule whose key field has changed. If the record belongs to another actor
// as a result, the former actor receives `deleted`, just as if the record's key had changed.
void Following::Page::migrate_record(const FollowRule& rule, cluster::Change change,
                                     const record::Record& stored) {
  // The position is part of the message's sort key. Adding the routed revision in the higher bits
  // makes the messages of a later rule change sort after those of an earlier one.
  change.position += (position_.done.revision & 0xffff'ffff) << 12;
  const std::string key = change.removed ? "" : actor_key(rule, change.key, change.value);
  // The actors for which this record needs no call to the `deleted` method. Either a current rule
  // still sends them the record, or the loop below has already handled them.
  std::set<std::string> handled_actors;
  for (const FollowRule& other : rules_)
    if (has_same_target(other, rule) && !change.removed)
      handled_actors.insert(actor_key(other, change.key, change.value));
  // True if the record's actor has already received this version through a predecessor.
  bool has_arrived = false;
  for (const auto& [old, routed] : predecessors_) {
    const record::Record delivered_version = last_routed(routed, change, stored);
    const auto value = json::parse(delivered_version.value.view());
    const std::string former = value ? actor_key(old, change.key, *value) : "";
    if (!mail::check_key(former)) continue;
    has_arrived = has_arrived || (former == key && delivered_version.revision == stored.revision);
    // True if the predecessor is this same rule, which was removed and added again. Its entry in
    // `retired` is erased when this load ends, so no later load could notify its actors.
    const bool is_own = old.key == rule.key;
    if (!(is_own || is_last_successor(rule)) || !handled_actors.insert(former).second) continue;
    // A removed rule that called another method may be unrelated to this rule. The `former` actor
    // then gets `deleted` only if this rule selects that same actor for the value that it received.
    // If `deleted` is not sent although the record still exists, an operator gets a notice.
    if (!rule.deleted.empty() &&
        (!routed.had_other_method || former == actor_key(rule, change.key, *value)))
      send({rule, change, stored, !change.removed}, former, rule.deleted, *value);
    else if (!change.removed)
      notices_.add(Topic::left, rule, change.key);
  }
  if (!change.removed && !has_arrived) add(rule, change, stored, true);
}

// Loads one record, whose key is `position_.after`.
void Following::Page::load(const FollowRule& rule, record::Record stored, bool is_reload) {
  // If the record's current version is newer than the feed position, the feed will deliver it
  // later, so the record is normally skipped here. In two cases, its older version at the feed
  // position is loaded anyway. One is that the rule replaces removed rules (predecessors), whose
  // actors must be updated first. The other is that the newer version is an echo, which is
  // explained below.
  const record::Revision newest = position_.done.revision + (position_.done.changes != 0 ? 1 : 0);
  if (stored.revision > newest && !position_.was_routed(stored)) {
    const auto later = std::exchange(stored, version_at(rule.collection, position_.after, newest));
    // An echo is an actor's write that stores a record's unchanged value again. Routing skips an
    // echo in the feed, so the actor would never get the record unless it is loaded here.
    const auto value_of = [](const record::Record& one) {
      return json::parse(one.value.view()).value_or(json::Value{});
    };
    const bool is_echo =
        value_of(later) == value_of(stored) &&
        echoed_change(view_, rule.collection + "/" + position_.after, later.revision) != 0;
    if (stored.revision == 0 || (predecessors_.empty() && !is_echo)) return;
  }
  // A reload skips the versions that were delivered before the gap.
  if (is_reload && (stored.revision <= position_.reload_after || position_.was_routed(stored)))
    return;
  if (!is_reload && may_advance_stamp(stored)) {
    HlcStamp& last = position_.stamps[stored.origin_region];
    last = std::max(last, stored.stamp);
  }
  // A deleted record matters only if an actor may have received it before, which requires a
  // reload or a predecessor. Deletions that have expired or were made by a purge are skipped.
  if (stored.tombstone && ((!is_reload && predecessors_.empty()) ||
                           stored.revision <= view_.counters().floor || is_purge(stored.revision)))
    return;
  // A deletion is delivered with the record's last value.
  const Bytes text = stored.tombstone
                         ? version_at(rule.collection, position_.after, stored.revision - 1).value
                         : stored.value;
  cluster::Change change{
      .collection = rule.collection,
      .key = position_.after,
      .removed = stored.tombstone,
      .value = json::parse(text.view()).value_or(json::Value{}),
      .revision = stored.revision,
      .position = position_in_commit(rule.collection, position_.after, stored.revision),
      .time = WallTime{Millis{times_.time_of(stored)}}};
  // The order of changes within an expired commit is unknown, so the load order is used.
  if (stored.revision <= view_.counters().floor)
    change.position = ((view_.counters().revision & 0xffff'ffff) << 12) + visited_;
  if (predecessors_.empty())
    add(rule, change, stored, !stored.tombstone);
  else
    migrate_record(rule, std::move(change), stored);
}

// Returns whether the commit belongs to a purge, which deletes old records without telling their
// actors.
bool Following::Page::is_purge(record::Revision revision) {
  return std::ranges::any_of(commit_at(revision).changes, [](const record::Change& one) {
    return one.collection == purge_marks;
  });
}

// Returns whether the change recreates a purged record, whose actor never learned of the purge.
bool Following::Page::undoes_purge(const cluster::Change& change) const {
  if (change.previous || !view_.find_collection(purge_marks)) return false;
  const record::Revision purged =
      version_at(purge_marks, change.collection + "/" + record::escape_key_part(change.key),
                 change.revision)
          .revision;
  return purged != 0 &&
         version_at(change.collection, change.key, change.revision - 1).revision <= purged;
}

// Adds the messages that one rule produces for one change, and any notices about that change.
void Following::Page::add(const FollowRule& rule, const cluster::Change& change,
                          const record::Record& version, bool is_initial) {
  if (rule.collection != change.collection) return;
  if (change.removed && (rule.deleted.empty() || is_purge(change.revision))) return;
  const json::Value& value = change.removed && change.previous ? *change.previous : change.value;
  const std::string sender = change.collection + "/" + change.key;
  if (!is_initial && is_looped(view_, change, commit_at(change.revision))) ++tally_.looped;
  // Skip an echo (the actor rewriting the same value), which would otherwise loop forever.
  if (!change.removed && change.previous == change.value &&
      echoed_change(view_, sender, change.revision) != 0)
    return;
  const Delivery delivery{rule, change, version, is_initial};
  const std::string key = actor_key(rule, change.key, value);
  // If the record's key field selects another actor than before, the former sees a deletion.
  const std::string former = change.previous ? actor_key(rule, change.key, *change.previous) : key;
  const bool has_left = former != key && mail::check_key(former);
  if (has_left && !rule.deleted.empty()) send(delivery, former, rule.deleted, *change.previous);
  const bool has_no_actor = key.empty() && names_no_actor(rule, value);
  if (has_left && !has_no_actor && !is_initial && rule.deleted.empty())
    notices_.add(Topic::left, rule, change.key);
  if (!mail::check_key(key)) {
    ++tally_.skipped;
    if (has_no_actor || change.removed) return;
    tally_.invalid.push_back(sender);
    return notices_.add(Topic::invalid_key, rule, change.key);
  }
  send(delivery, key, change.removed ? rule.deleted : rule.method, value);
  if (!is_initial && !change.removed && undoes_purge(change))
    notices_.add(Topic::purged, rule, change.key);
}

// Adds a message that calls `method` of the actor `to`, unless the other region has already
// routed the change.
void Following::Page::send(const Delivery& delivery, const std::string& to,
                           const std::string& method, const json::Value& body) {
  const auto& [rule, change, version, is_initial] = delivery;
  std::uint64_t millis = sys::millis_of(change.time);
  if (!is_initial && recovery_.includes(change.revision))
    millis = pass_timers(rule, to, version, millis);
  mail::Row row{.name = name_for(to, rule, change, version, is_initial),
                .queue = mail::message_queue(to, {millis, change.revision, change.position}),
                .method = method,
                .body = json::to_text(body),
                .sender = change.collection + "/" + change.key,
                .sent_millis = millis,
                .is_initial = is_initial,
                .caller = std::string{record::with_name(view_, version).author.view()}};
  // One rule may remove a record from an actor while another adds it. Two digits are therefore
  // appended to the sort key: 0 for a deletion or 1 otherwise, and then the rule's index.
  if (std::ranges::count(rules_, rule.collection, &FollowRule::collection) > 1)
    row.queue += fmt::format("{:d}{}", method != rule.deleted,
                             std::ranges::find(rules_, id_of(rule), id_of) - rules_.begin());
  if (row.body.size() > mail::body_bytes_max) row.body = "null";
  if (row.name.empty()) return;
  put(row);
  // Warn if the actor gets `deleted` although an operator has discarded the message for the
  // record's previous version. A rule may use one method for both changes and deletions, so the
  // method's name alone does not identify a deletion.
  if (method == rule.deleted && (change.removed || to != actor_key(rule, change.key, change.value)))
    if (const auto discard = view_.find_record(collection_, mail::discard_name(to, row.sender));
        discard && !discard->tombstone &&
        discard->revision > version_at(change.collection, change.key, change.revision - 1).revision)
      notices_.add(Topic::discarded, rule, change.key);
  // Warn if a change from the other region arrived more than one lease period after it was
  // written, and one of the actor's timers fired or changed in the meantime.
  const bool is_late = !is_initial && millis > version.stamp.millis + pairing_.times.lease_ms;
  if (is_late && is_foreign(version) && is_passed_by_timer(view_, collection_, to, version))
    notices_.add(Topic::late, rule, to);
}

// Returns the queue time for a change during a recovery, which is the period after a restore or a
// take-over in which adapters read lost messages again.
//
// An adapter's change may originally have arrived before a timer that is now overdue. It is
// therefore queued at the due time of the actor's earliest such timer, so that it runs first. Any
// other change keeps its time `millis`. The original order is unknown, so a notice lists the
// actors with overdue timers for an operator.
std::uint64_t Following::Page::pass_timers(const FollowRule& rule, const std::string& key,
                                           const record::Record& version, std::uint64_t millis) {
  std::uint64_t due = millis;
  view_.scan_records(collection_, mail::timer_name(key, ""), "",
                     [&](std::string_view name, const record::Record& stored) {
                       if (stored.tombstone || stored.revision >= recovery_.first) return true;
                       const mail::Row timer = mail::row_of(std::string{name}, stored.value.view());
                       if (timer.queue.starts_with(mail::queue_prefix(mail::Lane::timer)))
                         due = std::min(due, mail::millis_of(timer.queue));
                       return true;
                     });
  // The change must not overtake the actor's other messages, so it keeps its own time if one of
  // them is queued after the timer.
  std::uint64_t& newest = newest_messages_[key];
  const auto author = record::decode_author(version.author.view());
  if (due == millis || !author || author->kind != record::AuthorKind::adapter)
    return newest = millis;
  mail::scan(view_, kind_, mail::queue_prefix(mail::Lane::message, mail::slot_of(key)),
             [&](std::string_view queue, std::string_view name) {
               if (mail::address_of(name).key != key) return true;
               const auto stored = view_.find_record(collection_, name).value_or(record::Record{});
               newest = std::max(newest, mail::millis_of(mail::sort_key_among_changes(
                                             times_, name, queue, stored)));
               return true;
             });
  notices_.add(Topic::recovered, rule, key);
  return newest > due ? millis : due;
}

// Returns the inbox key and hash of the inbound message that caused the change. Returns "" unless
// the same commit created that message's row in the hub's inbox. After a restore, an adapter
// rereads the message under another idempotency key. Naming the actor's message after the inbound
// message lets the handler produce the same IDs as before.
std::string Following::Page::inbound_message_of(const cluster::Change& change) {
  if (std::exchange(inbound_revision_, change.revision) != change.revision) {
    inbound_.clear();
    for (const record::Change& one : commit_at(change.revision).changes) {
      if (one.collection != hub_inbox || one.previous != 0) continue;
      const json::Value row =
          json::parse(version_at(hub_inbox, one.key, change.revision).value.view())
              .value_or(json::Value::object());
      for (const json::Value& written : items_at(row, "records"))
        inbound_[text_of(written, "collection") + "/" + text_of(written, "key")] =
            one.key + '\n' + text_of(row, "hash");
    }
  }
  return inbound_[change.collection + "/" + change.key];
}

// Returns the form of the rule's ID from which message names are derived. It omits the method, so
// that the other region recognizes a routed change even after the method is renamed. The method is
// kept if another rule has the same collection and key field, or if the rule is still loading.
std::string Following::Page::lasting_id(FollowRule rule) const {
  const auto is_alike = [&rule](const FollowRule& other) {
    return other.collection == rule.collection && other.key == rule.key;
  };
  if (std::ranges::count_if(routing_, is_alike) == 1 && position_.loaded.contains(id_of(rule)))
    rule.method.clear();
  return id_of(rule);
}

// Returns the message's name, or "" if the other region has routed the change. The name is a hash
// of the rule, the record's key and one of the following:
//
// - The version's stamp, for a loaded record.
// - The inbound message, if an adapter made the write.
// - Otherwise the write's idempotency key, which is the same in both regions even if the client
//   sent the write to both.
std::string Following::Page::name_for(const std::string& key, const FollowRule& rule,
                                      const cluster::Change& change, const record::Record& version,
                                      bool is_initial) {
  const std::string subject = lasting_id(rule) + '\n' + change.key;
  const auto named = [&](const std::string& write) {
    return mail::message_name(key, hex_of(xxh3_128(subject + '\n' + write)));
  };
  const std::string stamp =
      fmt::format("\n{} {} {}", version.stamp.millis, version.stamp.counter, is_initial);
  if (is_initial || MUTANT(actor_change_named_by_stamp)) return named(stamp);
  std::string name = named(commit_at(version.revision).operation);
  // A row that was stored before cluster version 5 has the name from the idempotency key, even if
  // an adapter made the write. Such a name is kept, so that a duplicate is recognized.
  if (const std::string message = inbound_message_of(change);
      !message.empty() && !view_.find_record(collection_, name))
    name = named(message);
  // A handled message leaves a tombstone, which is kept longer than the change is in the feed.
  const auto known = view_.find_record(collection_, name);
  if (!known && !names_.contains(name)) return name;
  // The name is taken. If that row is older than the change by more than the clocks can differ,
  // it belongs to an earlier write. Otherwise the other region may have stored it for this
  // change.
  const bool is_older =
      known && known->stamp.millis + record::peer_clock_ahead_ms_max < version.stamp.millis;
  if (!is_older && (is_foreign(version) || version.revision <= position_.overlap)) return {};
  return named(stamp);  // The client has reused the idempotency key after the retention window.
}

void Following::Page::put(const mail::Row& row) {
  names_.insert(row.name);
  command_.actions.push_back({record::ActionKind::put, collection_, row.name, Bytes{to_text(row)}});
  bytes_ += command_.actions.back().value.size();
}

}  // namespace mainstay::actor
