// The part of Shard (shard.hpp) that sends a group of turns to the program at once, to save round
// trips. A turn is one run of an actor's handler.
//
// A turn that reads no records depends only on its message and its actor's state. Its result
// therefore stays valid unless an earlier turn of the batch accesses either of them. A turn without
// a valid result is run again individually, in its normal order.
//
// An Item is one call, message or timer for an actor, and a Draft collects a turn's reads and
// writes. `ready_` lists the mailboxes (Box) that have items to run. `program_` runs the handlers.
// `group_tickets_` numbers the items that have been in a group. An item's `group_ticket` is the key
// of its result in the Group, or 0 if it has not been in one.
#include <utility>

#include "runtime/actor/shard.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t group_bytes_max = 128 * limits::kib;

}  // namespace

// Returns the message for the item's turn, or nullopt if the turn cannot be part of a group.
std::optional<mail::Row> Shard::message_for_group(const Item& item, Draft& draft) const {
  if (item.group_ticket != 0 || item.rejection) return std::nullopt;
  if (item.call && (item.call->is_async || !program_.can_group(item.call->method) ||
                    clock_.monotonic() > item.deadline))
    return std::nullopt;
  const auto stored = draft.get(collection_, item.name);
  // A call joins the group only if it has no stored row, because such a row is the result of an
  // earlier attempt. A stored message or timer joins only if its row still exists.
  if (!stored || stored->empty() != item.call.has_value()) return std::nullopt;
  if (item.call) return message_of_call(item);
  mail::Row message = mail::row_of(item.name, stored->view());
  if (!is_due(item, message) || !program_.can_group(message.method)) return std::nullopt;
  return message;
}

// Runs the first turn of each ready actor in advance. An item joins only one group, so if the
// worker dies during the group, each item is retried individually.
Shard::Group Shard::run_group(Draft& draft) {
  Group group;
  if (ready_.size() < 2 || !program_.has_groups()) return group;
  std::vector<Item*> items;
  json::Array requests;
  std::size_t turns = 0, bytes = 0;
  const std::uint64_t now = now_millis();
  for (const Box& box : ready_) {
    if (box->second.items.empty()) continue;
    Item& item = box->second.items.front();
    if (turns >= options_.batch_turns_max || bytes >= group_bytes_max || item.runs_alone ||
        item.failures != 0 || box->second.conflicts != 0)
      break;
    turns += box->second.items.size();
    Draft turn{records_, &draft};
    const auto message = message_for_group(item, turn);
    if (!message) continue;
    const auto state = turn.get(options_.kind, std::string{mail::address_of(item.name).key});
    if (!state) continue;
    bytes += state->size() + message->body.size();
    requests.push_back(turn_request(options_.kind, *message, *state, now));
    items.push_back(&item);
    // The key is the ticket that the loop below assigns to the item.
    group.emplace(group_tickets_ + items.size(), Prepared{std::move(turn), {{}, now}});
  }
  if (items.size() < 2) return {};
  const MonotonicTime began = clock_.monotonic();
  json::Array ends = program_.run_group(std::move(requests));
  const auto share = std::chrono::floor<Micros>(clock_.monotonic() - began) / std::ssize(items);
  for (std::size_t at = 0; at < items.size(); ++at) {
    items[at]->group_ticket = ++group_tickets_;
    if (at >= ends.size() || ends[at].is(json::Type::null)) continue;
    TurnAhead& ahead = group.at(group_tickets_).ahead;
    // A program that was built with release 0.8.0 does not measure its turns.
    ahead.took = ends[at].find("micros") ? Micros{number_at(ends[at], "micros")} : share;
    ahead.last = std::move(ends[at]);
  }
  return group;
}

// Returns the item's draft and result from the group if they are still valid. Otherwise returns an
// empty draft, so that the turn runs again.
Shard::Prepared Shard::prepare(Group& group, Draft& draft, const Item& item) {
  auto found = group.extract(item.group_ticket);
  if (found && (found.mapped().draft.is_current() || MUTANT(actor_group_result_outdated)))
    return std::move(found.mapped());
  return {Draft{records_, &draft}, {}};
}

}  // namespace mainstay::actor
