// The Links actor keeps a link to every peer. Each node has one such actor. Of two nodes, the node
// with the smaller ID dials. The Connector establishes and authenticates the connection, and BASP
// (CAF's network protocol) then carries the frames, which are the messages between nodes. The link
// is up once both nodes have exchanged a Hello, the frame in which a node identifies itself.
//
// Links runs on CAF's network thread, like the BASP broker that passes it the frames, and never
// blocks. The Connector and the DNS Resolver each have their own thread. Links must not be a
// detached actor, because CAF 0.17.6 then sometimes never drops its last reference, and the actor
// system cannot shut down.
//
// If the BASP broker dies, Links exits with an error and the process must stop (see
// LinksConfig::on_broken).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <caf/io/scribe.hpp>
#include <caf/send.hpp>

#include "actors/kit/network_actor.hpp"
#include "actors/kit/type_ids.hpp"
#include "actors/peer_link/connector.hpp"
#include "actors/peer_link/introduction.hpp"
#include "actors/peer_link/link.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::peer_link {

struct LinksConfig {
  std::string cluster_name;  // Must match the name in the certificates.
  NodeId node;
  Incarnation incarnation;
  BootId boot;
  ClusterId cluster;  // Zero if the node does not belong to a cluster yet.
  std::string release;
  std::string listen;        // host:port. Port 0 selects any free port.
  std::string peer_address;  // The address that the Hello advertises.
  std::string api_address;
  std::string zone;
  std::uint8_t priority = limits::node_priority_default;
  tls::Files files;
  std::vector<Peer> peers;
  std::uint64_t seed = 0;  // Seeds the jitter of the reconnect backoff.

  Millis clock_report_every{1'000};
  // Returns this node's wall time in milliseconds since the Unix epoch. The default is the system
  // clock.
  std::function<std::uint64_t()> wall_millis;
  // The time allowed for exchanging Hellos after a connection is handed to BASP.
  Millis hello_ms{2'000};
  Millis backoff_ms_min{50};
  Millis backoff_ms_max{2'000};
  ConnectorLimits connector;
  // The maximum number of bytes that may be sent to a peer without being acknowledged.
  std::size_t credit_bytes = limits::link_output_bytes_max / 4 * 3;
  std::size_t frame_bytes_max = limits::frame_bytes_max;
  // Called once, on any thread, if the BASP broker dies. The node can then no longer reach its
  // peers.
  std::function<void(std::string)> on_broken;
};

// Loads the certificates, opens the listening port and spawns Links. A bad certificate or address
// is therefore reported at startup. The port is released when Links exits.
Result<caf::actor> spawn_links(caf::actor_system& system, LinksConfig config);

class Links final : public kit::NetworkActor {
 public:
  // The resources that spawn_links() opens before it spawns the actor.
  struct Opened {
    UniqueFd listener;
    std::shared_ptr<tls::ContextSource> contexts;
  };
  Links(caf::actor_config& config, LinksConfig options, std::shared_ptr<Opened> opened);

  caf::behavior make_behavior() override;
  const char* name() const override { return "peer_link"; }
  void on_exit() override;

  // Internal messages from the Connector's callbacks, closed connections and timers.
  struct ConnectionReady {
    std::shared_ptr<Connection> connection;
  };
  struct ConnectionClosed {
    NodeId node;
    std::uint64_t token = 0;
  };
  struct DialFailed {
    NodeId node;
    std::string why;
  };
  struct ConnectionRefused {
    Refusal reason = Refusal::handshake;
    std::string text;
  };
  struct AlarmTick {};

 private:
  // Requests from other actors.
  void on_send(SendFrame& send);
  void on_subscribe(const Subscribe& wish);
  void on_set_peers(const SetPeers& wanted);
  void on_set_cluster(const SetCluster& set);
  // Tells every connected peer that this node is about to stop.
  void on_go_away();
  LinkStatus on_status();
  // Peers and timers.
  Link* find(NodeId node);
  // Returns the link whose current connection has this token, unless that connection is closing.
  Link* find_token(std::uint64_t token);
  // Returns whether this node dials `node`, instead of waiting to be dialled.
  bool dials(NodeId node) const { return options_.node < node; }
  void add_peer(const Peer& peer);
  void drop_peer(Link& link);
  void schedule_dial(Link& link, Millis wait);
  // Redials all other disconnected peers at once after the link `lost` has gone down.
  void dial_the_others(const Link& lost);
  // Runs `action` after `time`. The Connector's alarm drives these timers.
  void after(Millis time, std::function<void()> action);
  void on_alarm();

  // Opening and closing connections (connections.cpp).
  void dial(NodeId node, std::uint64_t round);
  void on_dial_failed(const DialFailed& failed);
  void on_connection_ready(const ConnectionReady& ready);
  void on_connection_refused(const ConnectionRefused& refused);
  void on_connection_closed(const ConnectionClosed& closed);
  // Closes the connection if its Hello exchange has not finished in time.
  void end_of_patience(NodeId node, std::uint64_t token);
  void on_down(const caf::down_msg& down);
  // Hands an authenticated connection to BASP.
  void open(Link& link, Connection& connection);
  void join_as_dialler(Link& link, caf::io::scribe_ptr scribe);
  // end_connection() shuts the socket down. set_down() only logs the reason and notifies the
  // subscribers.
  void end_connection(Link& link, const std::string& why);
  void set_down(Link& link, const std::string& why);
  // Counts and logs a rejected connection.
  void refuse(Refusal reason, const std::string& text);

  // Zone drills, which cut one zone off from the others as a test (isolation.cpp).
  void on_isolate_zone(const IsolateZone& request);
  void isolate(std::uint32_t seconds);
  void end_isolation();
  Millis isolated_for();
  bool is_isolated_from(const wire::Hello& peer);

  // Sending and receiving frames (frames.cpp).
  void send_hello(Link& link);
  void report_clock();
  void send_clock(Link& link);
  std::uint64_t monotonic_micros();
  bool send_body(Link& link, GroupId group, Incarnation to, wire::Body body);
  // Acknowledges received bytes, which allows the peer to send more (see Flow in link.hpp).
  void return_credit(Link& link);
  void report_congestion(Link& link);
  PeerUp up_event(const Link& link) const;
  template <class Event>
  void notify_subscribers(const Event& event) {
    for (const caf::actor& who : subscribers_) caf::anon_send(who, event);
  }
  void on_wire_frame(kit::WireFrame& frame);
  void on_hello(Link& link, const wire::Frame& frame, const wire::Hello& hello);
  void on_frame(Link& link, wire::Frame frame);
  void on_clock_report(Link& link, const wire::ClockReport& report);
  // These pass a peer's clock to the actor that subscribes to clock reports. repeat_clock() sends
  // the current estimate without waiting for the next report.
  void repeat_clock(const Link& link);
  void pass_clock_on(const Link& link, const wire::ClockReport& report);

  // These two members do not change after construction.
  LinksConfig options_;
  const std::shared_ptr<tls::ContextSource> contexts_;
  // This node's identity, as stated in its frames.
  Party self_;
  consensus::Membership membership_;  // Included in every Hello.
  SeededRandom random_;
  std::map<NodeId, std::unique_ptr<Link>> links_;
  // The actor that receives each type of frame.
  std::map<BodyKind, caf::actor> receivers_;
  // The actors that are notified when a link goes up or down, or is congested.
  std::vector<caf::actor> subscribers_;
  // For each reason, the number of rejected connections and the time of the last log line.
  std::array<std::uint64_t, refusals> refused_{};
  std::array<MonotonicTime, refusals> refused_logged_{};
  std::multimap<MonotonicTime, std::function<void()>> timers_;
  MonotonicTime isolated_until_{};
  caf::actor broker_;
  std::unique_ptr<Connector> connector_;
};

}  // namespace mainstay::peer_link

MAINSTAY_OWN_MESSAGE(mainstay::peer_link::Links::ConnectionReady)
MAINSTAY_OWN_MESSAGE(mainstay::peer_link::Links::ConnectionClosed)
MAINSTAY_OWN_MESSAGE(mainstay::peer_link::Links::DialFailed)
MAINSTAY_OWN_MESSAGE(mainstay::peer_link::Links::ConnectionRefused)
MAINSTAY_OWN_MESSAGE(mainstay::peer_link::Links::AlarmTick)
