#include "tests/harness/sim_network.hpp"

#include <algorithm>

#include "tests/harness/describe.hpp"

namespace mainstay::harness {

namespace {

const consensus::Message* message_in(const Parcel& parcel) {
  const auto* messages = parcel ? std::get_if<wire::ConsensusMessages>(&*parcel) : nullptr;
  return messages != nullptr ? &messages->messages.front() : nullptr;
}

std::string text_of(const Parcel& parcel) {
  if (!parcel) return "link closed";
  if (const auto* message = message_in(parcel)) return describe(*message);
  if (const auto* request = std::get_if<wire::SnapshotRequest>(&*parcel))
    return fmt::format("snapshot request {} at {}", request->id, request->offset);
  if (const auto* chunk = std::get_if<wire::SnapshotChunk>(&*parcel))
    return fmt::format("snapshot chunk {} at {}: {}", chunk->id, chunk->offset,
                       chunk->refused ? "refused" : std::to_string(chunk->data.size()) + " bytes");
  if (const auto* reply = std::get_if<wire::ProposeReply>(&*parcel))
    return fmt::format("batch {}: {}", reply->id,
                       reply->accepted ? std::to_string(reply->index) : to_string(reply->refused));
  if (std::holds_alternative<wire::ClockReport>(*parcel)) return "clock report";
  return std::holds_alternative<wire::StateHashReport>(*parcel) ? "state hash" : "batch";
}

}  // namespace

void SimNetwork::send(NodeId from, NodeId to, Parcel parcel) {
  ++sent_;
  if (is_cut(from, to) || chance(faults_.drop)) {
    if (trace_.wanted()) trace_.print(from.value, "  lost: {}", text_of(parcel));
    return;
  }
  schedule(from, to, parcel);
  if (chance(faults_.duplicate)) schedule(from, to, parcel);
}

bool SimNetwork::straggles(const Parcel& parcel) {
  if (chance(faults_.straggle)) return true;
  const auto* message = message_in(parcel);
  if (faults_.slow_votes == 0 || message == nullptr) return false;
  const bool vote = message->type == consensus::MessageType::vote ||
                    message->type == consensus::MessageType::vote_reply;
  return vote && chance(faults_.slow_votes);
}

void SimNetwork::schedule(NodeId from, NodeId to, const Parcel& parcel) {
  SimTime arrival = scheduler_.now() + random_.between(faults_.delay_min, faults_.delay_max);
  if (const auto stall = stalled_until_.find({from, to}); stall != stalled_until_.end())
    arrival = std::max(arrival, stall->second);
  if (straggles(parcel)) {
    arrival += random_.between(0, faults_.straggle_max);
  } else if (!chance(faults_.reorder)) {
    SimTime& last = last_arrival_[{from, to}];
    arrival = last = std::max(last + 1, arrival);
  }
  scheduler_.after(arrival - scheduler_.now(), [this, from, to, parcel, epoch = epochs_[to]] {
    if (epoch != epochs_[to]) return;
    if (is_cut(from, to)) return;  // The link was cut while the message was in flight.
    trace_.mark("deliver", from.value, to.value, parcel ? parcel->index() + 1 : 0);
    if (trace_.wanted()) trace_.print(to.value, "<- {}", text_of(parcel));
    deliver_(from, to, parcel);
  });
}

}  // namespace mainstay::harness
