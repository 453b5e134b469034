// Decides which notices each alert channel must receive, and when. An alert tracks one finding of
// the doctor (the node's health check). A notice tells a channel that the alert has begun or grown
// (`firing`), continues (`reminder`) or has ended (`resolved`). The class does no I/O and is not
// thread-safe.
//
// Every node measures for itself how long a finding has been present or absent. The record of sent
// notices is shared between the nodes, so that any node can take over without repeating or losing a
// message. Alerts must work without a quorum and without a disk. The nodes therefore exchange this
// record in their status reports, and the entry with the later time wins.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/operations/alerts/definition.hpp"
#include "runtime/operations/alerts/message.hpp"

namespace mainstay::alerts {

// The result of one run of the doctor.
struct Reading {
  doctor::Diagnosis diagnosis;
  MonotonicTime time;
  bool is_current = false;  // True if the node has a leader and has all recent changes.
};

// Returns a value that identifies the channel's destination addresses. It is a hash, because a URL
// often contains a secret key.
std::string receiver_of(const Channel& channel);

class Tracker {
 public:
  void observe(const Reading& reading, const Definition& definition);
  // Returns the notices to send to the channel, or none if no notice is due. If any is due, the
  // result also includes the notices that would become due shortly.
  std::vector<Notice> due(const Channel& channel, const Definition& definition, WallTime now) const;
  void record_sent(const Channel& channel, const std::vector<Notice>& notices, WallTime now);

  // Returns the record of sent notices, for the node's status report.
  json::Value shared() const;
  // Merges the result of another node's shared(). Returns the channels to which other nodes have
  // sent notices that this tracker had not recorded.
  std::set<std::string> merge(const json::Value& theirs, const Definition& definition,
                              WallTime now);

 private:
  // The last notice that a channel has received about an alert.
  struct Sent {
    std::uint64_t time_ms = 0;
    bool resolved = false;
    // A hash of the channel's addresses at the time of sending. If they change, the alert is sent
    // again.
    std::string receiver;
    // The lowest size of the problem, such as a number of dead letters, since the notice. A larger
    // size causes another notice. Entries from release 0.7.0 have no size.
    std::optional<std::uint64_t> extent;
    // The number of notices about this alert that were sent shortly before this notice.
    std::uint64_t updates = 0;
  };
  struct Alert {
    doctor::Problem problem;
    std::string summary;
    NodeId node;  // The node whose status report shows whether the problem has ended, if any.
    bool present = false;
    // The time for which the problem was present, minus the time for which it was absent.
    Millis lasted{};
    // The time since the problem ended. It has a value only if the evidence proves the end.
    std::optional<Millis> gone_for;
    // The last notice to each channel, by channel name. tracker.cpp also keeps bookkeeping entries
    // here, whose keys start with a control character.
    std::map<std::string, Sent> sent;
    // The size of the problem at the last reading that reported it, or UINT64_MAX until there is
    // such a reading.
    std::uint64_t extent = UINT64_MAX;

    // Sets `extent`. If the problem has shrunk, it also lowers `Sent::extent`, against which later
    // growth is measured.
    void resize(std::uint64_t to);
  };
  // An upcoming notice. It is due when the elapsed time (`waited`) reaches the required time
  // (`wait`).
  struct Pending {
    Notice::Status status;
    Millis waited, wait;
  };

  // Updates the alert for one reading. `step` is the time since the previous reading.
  void advance(Alert& alert, bool present, Millis step, const Reading& reading,
               const Definition& definition);
  // Returns whether the channel has already received an open alert that is the cause of `alert`.
  bool is_explained(const Alert& alert, const Channel& channel, const Definition& definition,
                    WallTime now) const;
  // Returns the next notice about the alert for this channel, or nullopt if none is coming.
  std::optional<Pending> next_notice(const Alert& alert, const Channel& channel,
                                     const Definition& definition, WallTime now) const;
  // Returns whether an entry of Alert::sent is still needed. Its channel must exist, and a
  // `resolved` entry expires after an hour.
  static bool is_kept(const std::string& channel, const Sent& sent, const Definition& definition,
                      WallTime now);

  std::map<std::string, Alert> alerts_;  // The key is Notice::id.
  MonotonicTime observed_;
};

}  // namespace mainstay::alerts
