#include "runtime/cluster/actor_mail.hpp"

#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/changes.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::cluster {

namespace {

// One removal stops at these limits on the number of actions and on their bytes.
constexpr std::size_t mail_actions_max = 220;
constexpr std::size_t mail_bytes_max = 256 * limits::kib;
// The maximum number of change feed pages that read_feed() reads.
constexpr int unrouted_pages_max = 100;

// Returns whether nodes have reported their definitions, and none of them defines this actor kind.
// A node that lists the kind in `mistakes` has an invalid definition of it, which still counts.
bool is_retired_kind(const record::StateReader& view, const std::string& kind) {
  bool is_retired = false;
  record::scan_rows(
      view, placement::services.nodes, "", [&](std::string_view, const json::Value& row) {
        const auto node = placement::node_of(placement::services, row);
        is_retired =
            node && placement::shard_count(*node, kind) == 0 && !node->mistakes.contains(kind);
        return is_retired;
      });
  return is_retired;
}

}  // namespace

ActorMail::ActorMail(const record::StateReader& view, std::string kind)
    : view_{view},
      kind_{std::move(kind)},
      is_kind_{mail::check_kind(kind_) && view.find_collection(mail::collection_of(kind_))} {}

void ActorMail::read_queues() {
  if (std::exchange(has_read_queues_, true)) return;
  for (const std::string& kind : mail::stored_kinds(view_)) {
    const auto note = [&](std::string_view, std::string_view name) {
      const auto row = mail::find(view_, kind, std::string{name});
      // Names that start with 't' belong to timers, which remove() finds by their key.
      if (!row || name.starts_with('t')) return true;
      const std::string receiver{kind == kind_ ? mail::address_of(name).key : ""};
      if (!receiver.empty()) queued_[receiver].push_back({kind, row->name});
      // A message that expects a reply is also listed under its sender.
      if (row->reply_to.empty() || !row->sender.starts_with(kind_ + "/")) return true;
      if (const std::string sender = row->sender.substr(kind_.size() + 1); sender != receiver)
        queued_[sender].push_back({kind, row->name});
      return true;
    };
    for (const mail::Lane lane : {mail::Lane::message, mail::Lane::dead})
      mail::scan(view_, kind, queue_prefix(lane), note);
  }
}

// Fills `unrouted_` with the actors that have a change in the feed that has not become a message
// yet. Returns true if that set is complete, and false if more actors may be affected.
//
// An actor kind has follow rules, which turn changes to a collection into messages. A rule's ID has
// the form "COLLECTION METHOD POINTER". The kind's position row (docs/formats/actors.md) has these
// fields:
//
//   revision, changes   how far the change feed has been turned into messages
//   loaded              the IDs of the rules that have received the existing records
//   loading, reloading  present while existing records are still being passed to a rule
bool ActorMail::read_feed() {
  const auto own = view_.find_record("hub-service-positions", kind_).value_or(record::Record{});
  const auto shared = view_.find_record("hub-follows", kind_).value_or(record::Record{});
  // `own` stays in this region, and `shared` is replicated. If `shared` is newer, the other region
  // has advanced the position, and this region's feed cannot be checked against it.
  const bool has_moved = shared.revision > own.revision;
  const json::Value row =
      json::parse((has_moved ? shared : own).value.view()).value_or(json::Value::object());
  if (row.find("loading") != nullptr || row.find("reloading") != nullptr) return false;
  std::vector<std::string> collections, pointers;
  for (const json::Value& rule : items_at(row, "loaded")) {
    const std::string& id = rule.text();
    collections.push_back(id.substr(0, id.find(' ')));
    pointers.push_back(id.substr(id.find(' ', id.find(' ') + 1) + 1));
  }
  if (collections.empty()) return true;
  const auto note = [&](const Change& change, const std::string& pointer) {
    unrouted_.insert(pointer.empty() ? change.key
                                     : mail::followed_key(view_, kind_, change.collection, pointer,
                                                          change.value));
    if (change.previous)
      unrouted_.insert(
          mail::followed_key(view_, kind_, change.collection, pointer, *change.previous));
  };
  FeedPosition done{number_at(row, "revision"), number_at(row, "changes")};
  for (int page = 0; page < unrouted_pages_max && !has_moved; ++page) {
    const auto found = changes_after(view_, done, collections);
    if (!found || found->from_start) break;
    for (const Change& change : found->changes)
      for (std::size_t at = 0; at < collections.size(); ++at)
        if (collections[at] == change.collection) note(change, pointers[at]);
    done = found->up_to;
    if (done.revision >= view_.counters().revision) return true;
  }
  return false;
}

bool ActorMail::awaits_change(const std::string& key) {
  if (!is_kind_) return false;
  if (!std::exchange(has_read_feed_, true))
    knows_feed_ = is_retired_kind(view_, kind_) || read_feed();
  return !knows_feed_ || unrouted_.contains(key);
}

// Adds the write for one mail row to `removal`. `key` is the actor that is being removed, or "" for
// all actors of the kind. Returns false if `removal` is full.
bool ActorMail::add(Removal& removal, const MailId& id, const std::string& key) const {
  auto row = mail::find(view_, id.kind, id.name);
  if (!row) return true;
  removal.drops_work = removal.drops_work || !row->is(mail::Lane::timer);
  if (removal.command.actions.size() >= mail_actions_max || removal.bytes >= mail_bytes_max)
    return removal.is_complete = false;
  removal.timers += row->is(mail::Lane::timer) ? 1 : 0;
  removal.affects_others = removal.affects_others || !row->reply_to.empty();
  // The actor that is being removed must not receive a reply.
  if (key.empty() ? row->sender.starts_with(kind_ + "/") : row->sender == kind_ + "/" + key)
    row->reply_to.clear();
  record::Command command;
  // Mail to the actor is discarded. Mail from it stays, and is rewritten without the reply address.
  if (id.kind == kind_ && (key.empty() || mail::address_of(id.name).key == key)) {
    // Without a hash, discard() stores no receipt.
    if (key.empty()) row->hash.clear();
    row->error = Error{Errc::conflict, "an operator has deleted the actor"};
    command = mail::discard(view_, kind_, *row);
  } else {
    command = record::guarded_put(view_, mail::collection_of(id.kind), id.name,
                                  json::parse(to_text(*row)).value_or(json::Value{}));
  }
  for (const record::Action& action : command.actions) removal.bytes += action.value.size();
  record::append(removal.command, std::move(command));
  return true;
}

ActorMail::Removal ActorMail::remove(const std::string& key) {
  Removal removal;
  if (!is_kind_ || !mail::check_key(key)) return removal;
  view_.scan_records(mail::collection_of(kind_), mail::timer_name(key, ""), "",
                     [&](std::string_view name, const record::Record& row) {
                       return row.tombstone || add(removal, {kind_, std::string{name}}, key);
                     });
  read_queues();
  for (const MailId& id : queued_[key])
    if (!add(removal, id, key)) break;
  return removal;
}

ActorMail::Removal ActorMail::remove_all() {
  Removal removal;
  mail::scan(view_, kind_, "", [&](std::string_view, std::string_view name) {
    return add(removal, {kind_, std::string{name}}, "");
  });
  if (!removal.is_complete) return removal;
  read_queues();
  for (const auto& [key, ids] : queued_)
    for (const MailId& id : ids)
      if (id.kind != kind_ && !add(removal, id, "")) return removal;
  return removal;
}

}  // namespace mainstay::cluster
