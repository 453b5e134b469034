// The part of the Links actor (peer_link.hpp) that sends and receives frames, the messages between
// nodes. It passes each incoming frame to the actor that has subscribed to its type. It handles two
// types itself: the Hello, with which a node identifies itself, and the periodic clock report.
//
// A frame travels in a parcel, which adds the connection's token and the total bytes that the
// sender has received. That total drives the flow control. Sending a frame spends credit, and the
// peer's acknowledgement returns the credit. Without credit, frames are dropped.
//
// `self_` is this node's identity, and `receivers_` maps each frame type to its subscriber. A Link
// (link.hpp) holds the state for one peer:
//
//   report    The link's state and counters.
//   flow      The credit and the byte totals.
//   gateway   The handle of the peer's Links actor.
//
// is_isolated_from() is true while a zone drill, a test of a zone's loss, cuts the peer off.
#include <utility>

#include <caf/all.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/peer_link/parcel.hpp"
#include "actors/peer_link/peer_link.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::peer_link {

// --- outgoing frames ---

void Links::send_hello(Link& link) {
  wire::Hello hello;
  hello.release = options_.release;
  hello.formed = static_cast<bool>(self_.cluster);
  hello.peer_address = options_.peer_address;
  hello.api_address = options_.api_address;
  hello.membership = membership_;
  hello.cluster_version_max = record::newest_version();
  hello.shares_status = true;
  hello.routes_actors = true;
  hello.zone = options_.zone;
  hello.priority = options_.priority;
  send_body(link, first_group, Incarnation{}, std::move(hello));
}

// Periodically sends this node's clock to every peer, not only to the leader, because any node may
// need to detect a clock difference.
void Links::report_clock() {
  for (auto& [node, link] : links_)
    if (link->report.state == LinkState::up) send_clock(*link);
  after(options_.clock_report_every, [this] { report_clock(); });
}

void Links::send_clock(Link& link) {
  const std::uint64_t now = monotonic_micros();
  send_body(link, first_group, Incarnation{},
            wire::ClockReport{options_.wall_millis(), now, link.round_trip.echo(now)});
}

std::uint64_t Links::monotonic_micros() {
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<Micros>(kit::now_of(*this).time_since_epoch()).count());
}

// Encodes `body` as a frame and sends it to the peer. Returns false if the frame is dropped,
// because it is too large or there is no credit.
bool Links::send_body(Link& link, GroupId group, Incarnation to, wire::Body body) {
  wire::Frame frame;
  // The protocol version is unknown until the peer's Hello arrives. A Hello has the same format in
  // every version.
  frame.version = link.version != 0 ? link.version : wire::protocol_version_max;
  frame.cluster = self_.cluster;
  frame.group = group;
  frame.from = self_.node;
  frame.from_incarnation = self_.incarnation;
  frame.from_boot = self_.boot;
  frame.to = link.report.node;
  frame.to_incarnation = to;
  frame.body = std::move(body);
  std::string bytes = wire::encode(frame);
  const std::size_t size = bytes.size();
  if (size > options_.frame_bytes_max) {
    ++link.report.dropped_oversize;
    log_error(component,
              "a message of {} bytes was not sent to node {} because it exceeds the size limit",
              size, link.report.node.value);
    return false;
  }
  if (!link.flow.send(size)) {
    ++link.report.dropped_congested;
    report_congestion(link);
    return false;
  }
  link.flow.reported = link.flow.received;
  send(link.gateway, kit::WireFrame{seal_parcel(std::move(bytes), link.token, link.flow.received)});
  ++link.report.frames_sent;
  link.report.bytes_sent += size;
  report_congestion(link);
  return true;
}

// Acknowledges received bytes with an empty parcel if no outgoing frame has done so recently.
void Links::return_credit(Link& link) {
  if (!link.flow.must_report() || !link.gateway) return;
  link.flow.reported = link.flow.received;
  send(link.gateway, kit::WireFrame{seal_parcel("", link.token, link.flow.received)});
}

// Notifies the subscribers when a link becomes congested or recovers.
void Links::report_congestion(Link& link) {
  const bool congested = link.flow.credit.congested();
  if (congested == link.congestion_reported || link.report.state != LinkState::up) return;
  link.congestion_reported = congested;
  notify_subscribers(PeerCongested{link.report.node, congested});
}

PeerUp Links::up_event(const Link& link) const {
  return PeerUp{link.report.node, link.peer.incarnation, link.peer.boot, link.cluster, link.hello};
}

// --- incoming frames ---

// Handles an incoming parcel, which is an optional frame plus a flow-control trailer. It updates
// the flow control, and then decodes and dispatches the frame, if there is one.
void Links::on_wire_frame(kit::WireFrame& wire_frame) {
  auto parcel = open_parcel(std::move(wire_frame.blob));
  Link* link = parcel ? find_token(parcel->token) : nullptr;
  // The frame's token matches no open connection. Either that connection has closed, or the token
  // is forged.
  if (link == nullptr) return;
  // The peer has acknowledged this many bytes, which allows this node to send more.
  link->flow.taken(parcel->received);
  report_congestion(*link);
  if (parcel->frame.empty()) return;
  link->flow.received += parcel->frame.size();
  link->report.bytes_received += parcel->frame.size();
  ++link->report.frames_received;
  auto frame = wire::decode_frame(std::move(parcel->frame));
  if (!frame) {
    ++link->report.dropped_received;
    // TLS protects the bytes, and both ends have agreed on a version. An undecodable frame
    // therefore means that the peer is incompatible, so the connection is closed.
    if (frame.error().code == Errc::wrong_version)
      refuse(Refusal::wrong_version, frame.error().message);
    end_connection(*link, "the peer sent an invalid message: " + frame.error().message);
  } else if (const auto* hello = std::get_if<wire::Hello>(&frame->body)) {
    on_hello(*link, *frame, *hello);
  } else {
    on_frame(*link, std::move(*frame));
  }
  return_credit(*link);
}

// Validates a peer's Hello and closes the connection if it is rejected. Otherwise the link is up,
// and the subscribers are notified.
void Links::on_hello(Link& link, const wire::Frame& frame, const wire::Hello& hello) {
  auto refused = check_hello(self_, link.report.node, frame, hello);
  if (!refused && link.report.state == LinkState::up && frame.from_boot != link.peer.boot)
    refused = Refused{Refusal::wrong_node, "the peer changed its identity on an open connection"};
  if (refused) {
    refuse(refused->reason, "node " + to_string(link.report.node) + ": " + refused->text);
    return end_connection(link, refused->text);
  }
  if (is_isolated_from(hello)) return end_connection(link, isolation_reason);
  // The dialling node sends the first Hello. The accepting node replies to it with its own Hello.
  const bool must_reply = !dials(link.report.node) && link.report.state == LinkState::joining;
  link.peer = Party{frame.from, frame.from_incarnation, frame.from_boot, frame.cluster};
  link.cluster = frame.cluster;
  link.hello = hello;
  link.version = common_version(hello);
  if (must_reply) {
    link.gateway = caf::actor_cast<caf::actor>(current_sender());
    if (!link.gateway)
      return end_connection(
          link, "the handshake failed because the other node sent no internal reply address");
    monitor(link.gateway);
    send_hello(link);
  }
  if (link.report.state != LinkState::up) {
    ++link.report.connects;
    link.report.state = LinkState::up;
    link.report.incarnation = link.peer.incarnation;
    link.report.boot = link.peer.boot;
    link.report.last_error.clear();
    link.report.release = hello.release;
    link.report.protocol = link.version;
    link.report.zone = hello.zone;
    link.report.priority = hello.priority;
    send_clock(link);
    link.backoff.reset();
    log_info(component, "link to node {} is up (release {}, protocol {})", link.report.node.value,
             hello.release, link.version);
  }
  notify_subscribers(up_event(link));
}

// Handles any frame other than a Hello. A valid frame goes to the subscriber for its type, except
// for clock reports and zone drill requests, which are handled here.
void Links::on_frame(Link& link, wire::Frame frame) {
  // `drop_reason` holds the reason to drop the frame, and is empty if the frame is acceptable.
  std::optional<std::string> drop_reason = "the message arrived before the peer identified itself";
  if (link.report.state == LinkState::up) drop_reason = check_frame(self_, link.peer, frame);
  if (!drop_reason && is_isolated_from(link.hello)) drop_reason = isolation_reason;
  if (const auto* request = std::get_if<wire::Isolate>(&frame.body); request && !drop_reason)
    return isolate(request->seconds);
  if (const auto* report = std::get_if<wire::ClockReport>(&frame.body); report && !drop_reason)
    return on_clock_report(link, *report);
  const auto receiver = receivers_.find(static_cast<BodyKind>(frame.body.index()));
  if (!drop_reason && receiver == receivers_.end())
    drop_reason = "this node does not handle this type of message";
  if (drop_reason) {
    ++link.report.dropped_received;
    log_debug(component, "dropped a message from node {}: {}", link.report.node.value,
              *drop_reason);
    return;
  }
  caf::anon_send(receiver->second, FrameReceived{std::move(frame)});
}

void Links::on_clock_report(Link& link, const wire::ClockReport& report) {
  link.clock.report(report.wall_millis, options_.wall_millis());
  link.report.clock_offset_ms = link.clock.millis();
  link.round_trip.received(report.sent_micros, report.echo_micros, monotonic_micros());
  link.report.rtt_us = link.round_trip.micros();
  pass_clock_on(link, report);
}

// Sends the peer's estimated time to the actor that has just subscribed to clock reports. That
// actor must not be left waiting for the next report, because the first write after a start needs
// the peers' clocks to determine its timestamp.
void Links::repeat_clock(const Link& link) {
  if (!link.clock.is_known()) return;
  pass_clock_on(link, {options_.wall_millis() + static_cast<std::uint64_t>(link.clock.millis())});
}

void Links::pass_clock_on(const Link& link, const wire::ClockReport& report) {
  const auto receiver = receivers_.find(kind_of<wire::ClockReport>());
  if (receiver == receivers_.end()) return;
  wire::Frame frame;
  frame.from = link.report.node;
  frame.body = report;
  caf::anon_send(receiver->second, FrameReceived{std::move(frame)});
}

}  // namespace mainstay::peer_link
