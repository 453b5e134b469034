// One commit stores a page of routed messages together with the kind's new feed position. The
// position only advances, so a binary search in its history finds the commit that routed a change.
// docs/formats/actors.md describes the position's fields.
#include "runtime/cluster/actor_deliveries.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/mail_changes.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::cluster {

namespace {

constexpr const char* own_follow_positions = "hub-service-positions";
constexpr const char* shared_follow_positions = "hub-follows";
constexpr std::size_t delivery_reads_max = 50'000;
constexpr std::size_t routing_search_reads = 32;  // The cost of one binary search.

record::Commit retained_commit(const record::StateReader& view, record::Revision revision) {
  record::Commit found;
  if (revision <= view.counters().floor) return found;
  view.scan_commits(revision - 1, [&](const record::Commit& commit) {
    if (commit.revision == revision) found = commit;
    return false;
  });
  return found;
}

record::Record retained_version(const record::StateReader& view, std::string_view collection,
                                std::string_view key, record::Revision revision) {
  return record::record_at(view, collection, key, revision)
      .value_or(std::nullopt)
      .value_or(record::Record{});
}

mail::Row retained_mail(const record::StateReader& view, const std::string& collection,
                        const std::string& name, record::Revision revision) {
  const record::Record stored = retained_version(view, collection, name, revision);
  return stored.value.empty() ? mail::Row{.name = name} : mail::row_of(name, stored.value.view());
}

// Parses a rule's ID, which is "COLLECTION METHOD POINTER".
FollowedCollection followed_by(const std::string& kind, const std::string& id) {
  const std::size_t method = id.find(' ') + 1;
  return {kind, id.substr(0, method - 1), id.substr(id.find(' ', method) + 1)};
}

// Returns whether the rule had routed the version when the commit `at` was made.
bool was_routed_at(const record::StateReader& view, record::Revision at,
                   const FollowedCollection& rule, const std::string& key,
                   const record::Record& version) {
  const auto position =
      json::parse(retained_version(view, own_follow_positions, rule.kind, at).value.view());
  if (!position) return false;
  const auto is_rule = [&rule](const std::string& id) {
    return followed_by(rule.kind, id) == rule;
  };
  const bool is_loaded =
      std::ranges::any_of(items_at(*position, "loaded"), is_rule, &json::Value::text) ||
      (is_rule(text_of(*position, "loading")) && key <= text_of(*position, "after"));
  const record::Revision done = number_at(*position, "revision");
  if (!is_loaded || version.revision != done + 1) return is_loaded && version.revision <= done;
  // A page may end inside a commit.
  const record::Commit commit = retained_commit(view, version.revision);
  const auto own = std::ranges::find_if(commit.changes, [&](const record::Change& change) {
    return change.collection == rule.collection && change.key == key;
  });
  return std::cmp_less(own - commit.changes.begin(), number_at(*position, "changes"));
}

// Returns the first retained revision at which the version had been routed, if it has been.
std::optional<record::Revision> routing_revision(const record::StateReader& view,
                                                 const FollowedCollection& rule,
                                                 const std::string& key,
                                                 const record::Record& version) {
  record::Revision low = std::max(version.revision, view.counters().floor);
  record::Revision high = view.counters().revision;
  if (!was_routed_at(view, high, rule, key, version)) return std::nullopt;
  while (low < high) {
    const record::Revision middle = low + (high - low) / 2;
    if (was_routed_at(view, middle, rule, key, version))
      high = middle;
    else
      low = middle + 1;
  }
  return high;
}

}  // namespace

std::set<FollowedCollection> followed_collections(const record::StateReader& view) {
  std::set<FollowedCollection> rules;
  for (const std::string& kind : mail::stored_kinds(view)) {
    const auto own = view.find_record(own_follow_positions, kind).value_or(record::Record{});
    const auto shared = view.find_record(shared_follow_positions, kind).value_or(record::Record{});
    const auto position = json::parse((shared.revision > own.revision ? shared : own).value.view());
    if (!position) continue;
    for (const char* list : {"loaded", "reloading"})
      for (const json::Value& id : items_at(*position, list))
        rules.insert(followed_by(kind, id.text()));
    if (const std::string id = text_of(*position, "loading"); !id.empty())
      rules.insert(followed_by(kind, id));
  }
  return rules;
}

std::string receiving_actor(const record::StateReader& view, const FollowedCollection& rule,
                            const std::string& key, const record::Record& version) {
  if (rule.pointer.empty()) return key;
  const json::Value value = json::parse(version.value.view()).value_or(json::Value{});
  return mail::followed_key(view, rule.kind, rule.collection, rule.pointer, value);
}

std::vector<ActorDelivery> ActorDeliveries::of(const FollowedCollection& rule,
                                               const std::string& key) {
  const auto newest = view_.find_record(rule.collection, key);
  if (!newest) return {};
  std::vector<record::Record> versions{*newest};
  view_.scan_history(rule.collection, key, newest->revision - 1, [&](const record::Record& older) {
    versions.push_back(older);
    return spend(routing_search_reads);
  });
  // A dead letter or a waiting message can outlast its version, so the mailboxes are searched too.
  std::set<std::string> actors;
  for (const record::Record& version : versions)
    actors.insert(receiving_actor(view_, rule, key, version));
  for (const std::string& actor : actors)
    find_open_mail(rule.kind, actor, rule.collection + "/" + key);
  for (const record::Record& version : versions)
    if (spend(routing_search_reads))
      follow_version(rule, key, version, &version == &versions.front());
  while (!queued_.empty() && spend(routing_search_reads)) {
    const auto [kind, name] = queued_.back();
    queued_.pop_back();
    follow_message(kind, name);
  }
  return std::exchange(found_, {});
}

bool ActorDeliveries::spend(std::size_t reads) {
  reads_ += reads;
  is_complete_ = reads_ <= delivery_reads_max;
  return is_complete_;
}

void ActorDeliveries::follow_version(const FollowedCollection& rule, const std::string& key,
                                     const record::Record& version, bool is_newest) {
  const std::string mail_collection = mail::collection_of(rule.kind);
  const auto routed = routing_revision(view_, rule, key, version);
  bool has_message = false;
  for (const record::Change& change : retained_commit(view_, routed.value_or(0)).changes) {
    if (change.collection != mail_collection) continue;
    const mail::Row row = retained_mail(view_, mail_collection, change.key, routed.value_or(0));
    if (row.sender != rule.collection + "/" + key ||
        mail::revision_of_change(row.queue) != version.revision)
      continue;
    has_message = true;
    queue(rule.kind, change.key);
  }
  if (has_message || !is_newest || (routed && version.tombstone)) return;
  // The newest version comes first, so only mail that is still open can have been queued.
  if (routed && !queued_.empty()) return;
  using State = ActorDelivery::State;
  const std::string actor = receiving_actor(view_, rule, key, version);
  const State state = !routed ? State::unrouted : actor.empty() ? State::no_actor : State::expired;
  found_.push_back({state, rule.kind, actor, version.stamp.millis, version.revision});
}

void ActorDeliveries::find_open_mail(const std::string& kind, const std::string& actor,
                                     const std::string& sender) {
  const auto visit = [&](std::string_view, std::string_view name) {
    if (mail::address_of(name).key != actor || mail::is_sent(name)) return spend(1);
    const auto row = mail::find(view_, kind, std::string{name});
    if (row && row->sender == sender) queue(kind, row->name);
    return spend(2);
  };
  mail::scan(view_, kind, mail::queue_prefix(mail::Lane::dead), visit);
  mail::scan(view_, kind, mail::queue_prefix(mail::Lane::message, mail::slot_of(actor)), visit);
}

void ActorDeliveries::queue(const std::string& kind, const std::string& name) {
  if (seen_.emplace(kind, name).second) queued_.emplace_back(kind, name);
}

void ActorDeliveries::follow_message(const std::string& kind, const std::string& name) {
  const std::string collection = mail::collection_of(kind);
  const auto stored = view_.find_record(collection, name);
  if (!stored) return;
  // A turn deletes the message that it handles.
  const mail::Row message = stored->tombstone
                                ? retained_mail(view_, collection, name, stored->revision - 1)
                                : mail::row_of(name, stored->value.view());
  ActorDelivery delivery{ActorDelivery::State::waiting, kind,
                         std::string{mail::address_of(name).key}, message.sent_millis,
                         stored->revision};
  if (stored->tombstone) {
    read_turn(message, delivery);
  } else if (message.is(mail::Lane::dead)) {
    delivery.state = ActorDelivery::State::dead;
    delivery.letter = mail::letter_id(message);
  }
  if (message.error && delivery.state != ActorDelivery::State::handled)
    delivery.error = message.error->message;
  found_.push_back(std::move(delivery));
}

// Reads the commit that has deleted `message`.
void ActorDeliveries::read_turn(const mail::Row& message, ActorDelivery& delivery) {
  using State = ActorDelivery::State;
  const std::string mail_prefix = mail::collection_of("");
  const std::string discard_receipt = mail::discard_name(delivery.actor, message.sender);
  // Only an operator deletes a dead letter, because a retry first makes it a message again.
  delivery.state = message.is(mail::Lane::dead) ? State::discarded : State::handled;
  for (const record::Change& change : retained_commit(view_, delivery.revision).changes) {
    const bool is_put = change.kind != record::ChangeKind::remove;
    if (!change.collection.starts_with(mail_prefix)) {
      if (change.collection == delivery.kind)
        delivery.has_changed_actor = true;
      else if (!record::is_internal(change.collection))
        delivery.written.emplace_back(change.collection, change.key);
    } else if (change.key == discard_receipt) {
      delivery.state = State::discarded;
    } else if (is_put && change.key.starts_with('t')) {
      delivery.has_changed_actor = true;
    } else if (is_put && change.previous == 0 && change.key.starts_with('m')) {
      delivery.has_sent = true;
      queue(change.collection.substr(mail_prefix.size()), change.key);
    }
  }
}

std::optional<mail::Row> cause_of_turn(const record::StateReader& view, const std::string& kind,
                                       const std::string& actor, record::Revision revision) {
  const std::string collection = mail::collection_of(kind);
  for (const record::Change& change : retained_commit(view, revision).changes) {
    if (change.collection != collection || mail::address_of(change.key).key != actor) continue;
    // A turn deletes its message, or stores the receipt of its call.
    const bool is_removal = change.kind == record::ChangeKind::remove;
    mail::Row row = retained_mail(view, collection, change.key, revision - (is_removal ? 1 : 0));
    if (row.is(is_removal ? mail::Lane::message : mail::Lane::receipt)) return row;
  }
  return std::nullopt;
}

}  // namespace mainstay::cluster
