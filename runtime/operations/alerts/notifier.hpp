// Runs the doctor (the node's health check) regularly, and sends alerts about its findings. The
// notifier depends on neither the replicated log nor the disk, so it keeps working when they fail.
//
// All nodes track the findings, but only one node sends to each channel. If its delivery fails, the
// next node tries. During a network partition, each side has its own sender. Heartbeat channels are
// the exception. Every node calls them regularly, so that an external monitor notices when the
// calls stop.
#pragma once

#include <deque>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "runtime/operations/alerts/delivery.hpp"
#include "runtime/operations/alerts/disk_trend.hpp"
#include "runtime/operations/alerts/finding_gauges.hpp"
#include "runtime/operations/alerts/memory.hpp"
#include "runtime/operations/alerts/tracker.hpp"
#include "runtime/operations/doctor/alert_status.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::alerts {

// The settings and dependencies of a Notifier.
struct NotifierParts {
  NodeId node;
  std::string cluster, console_url;  // Defaults, which the alert definition can override.
  std::uint64_t disk_reserve_bytes = 0;
  const sys::Clock* clock = nullptr;
  metrics::Registry* registry = nullptr;  // It may be null.
  std::string saved;  // The last text that the previous process passed to `save`.
  // The next four functions may block on the disk. If `save` returns false, it is called again
  // later.
  std::function<bool(const std::string&)> save = [](const std::string&) { return true; };
  std::function<doctor::LocalFaults()> faults = [] { return doctor::LocalFaults{}; };
  std::function<Result<DefinitionPtr>()> load;
  std::function<doctor::Diagnosis()> diagnose;
  // The remaining functions must not block.
  std::function<doctor::Survey()> survey;
  // Returns whether the node has a leader and has all recent changes.
  std::function<bool()> is_current;
  std::function<std::future<Delivery>(const Channel&, const Message&, const std::stop_token&)> send;
};

// This class is thread-safe. Its owner calls read() and notify() about twice a second, each on its
// own thread.
class Notifier {
 public:
  explicit Notifier(NotifierParts parts);
  // Aborts the running deliveries, prevents further ones, and saves the fact that the node shut
  // down cleanly. The destructor waits for the aborted deliveries to end.
  void stop();

  // Reloads the alert definition and runs the doctor, each if it is due. It may block on the disk.
  void read();
  // Starts the deliveries that are due, and collects the results of finished ones. It does not
  // block.
  void notify();
  // Returns the encoded doctor::AlertStatus for the node's status report. Returns "" if notify()
  // has not run recently.
  std::string status() const;

  // Sends a test message to every channel, and calls `done` on another thread with the response
  // body of POST /v1/alerts/test. Errors: not_found, invalid_argument, busy.
  void test(const std::function<void(Result<json::Value>)>& done);

 private:
  // A mail to retry, because some recipients rejected it temporarily. `channel.to` lists only these
  // recipients.
  struct Deferred {
    Channel channel;
    Message message;
    MonotonicTime attempted;
    std::future<Delivery> delivery;
  };
  // The sending state of one channel.
  struct Outbox {
    std::future<Delivery> delivery;  // It is valid while `notices` are being sent.
    std::vector<Notice> notices;
    Channel channel;  // A copy, because the definition may change during the delivery.
    MonotonicTime next_attempt;
    doctor::ChannelStatus status;
  };
  using Peers = std::map<NodeId, doctor::AlertStatus>;

  // Reads the definition from disk, and makes it current if it is valid.
  Result<DefinitionPtr> reload();
  // Passes `memory_` and the sent alerts to `parts_.save`, if they have changed.
  void save();
  // Sends a test message to every channel, and waits for the results.
  Result<json::Value> send_samples();
  Message message_of(const Definition& definition, std::vector<Notice> notices) const;
  // The caller of the functions below must hold `mutex_`.
  Millis check_interval() const;
  // Restores the sent alerts that the previous process saved, unless a peer has newer information.
  void recall_alerts(const Peers& peers);
  // Passes one run of the doctor to `tracker_`, `memory_` and `gauges_`.
  void observe(const Reading& reading);
  Peers merge_peer_statuses(const doctor::Survey& survey);
  // Returns whether this node has observed all findings for long enough to be a reliable sender.
  bool is_settled() const;
  // Returns whether this node, rather than one of its peers, must send to the channel.
  bool is_sender(const std::string& channel, const Peers& peers) const;
  // Returns whether this node's last delivery failed on every channel other than the heartbeats.
  bool reaches_nobody() const;
  // Collects the result of the channel's last delivery, and starts the next delivery if it is due.
  void serve(const Channel& channel, const Peers& peers);
  void retry_deferred();
  void note_result(const std::string& channel, const Delivery& result);

  const NotifierParts parts_;
  std::stop_source stop_;
  std::mutex saving_;  // It guards `saved_`, and is locked before `mutex_`.
  std::string saved_;
  mutable std::mutex mutex_;  // It guards all members below, and is never held during I/O.
  DefinitionPtr definition_;
  std::string definition_error_;
  // The times of these events:
  //
  //   next_load_   the next reload of the definition
  //   defined_     the load that first found a definition
  //   changed_     the definition's last change
  //   diagnosed_   the last full diagnosis
  //   observed_    the last observed Reading, which may be a fallback diagnosis
  //   notified_    the last call of notify()
  MonotonicTime next_load_, defined_, changed_, diagnosed_, observed_, notified_;
  // True if the last diagnosis ran while this node was up to date and could read its records.
  bool sees_all_ = false;
  bool was_ever_current_ = false;
  // True if more nodes have a different address for some channel than have this node's address.
  // Those nodes should then send.
  bool is_outvoted_ = false;
  // The crashes, stop times and sent alerts that are kept across restarts.
  Memory memory_;
  doctor::LocalFaults faults_;
  // Publishes the findings as metrics.
  FindingGauges gauges_;
  // Decides which notices are due on each channel.
  Tracker tracker_;
  // Estimates the time until the disk is full.
  DiskTrend disk_;
  std::map<std::string, Outbox> outboxes_;
  std::deque<Deferred> deferred_;
  bool is_testing_ = false;
  std::future<void> test_;
};

}  // namespace mainstay::alerts
