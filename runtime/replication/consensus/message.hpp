// The messages that the Raft cores of a group exchange. All types use one struct, because they
// share most fields. The enclosing frame checks the cluster and the group. The core checks the node
// IDs and incarnations.
//
// A "read round" is a numbered round of heartbeats with which the leader confirms its leadership
// for linearizable reads. A "probe" is an append that searches for the point at which two logs
// match. A "row stream" is a snapshot that is sent as database rows instead of a file.
//
// Each type uses the fields as follows. Some types reuse a field for an unrelated purpose.
//
//   pre_vote          `index` and `log_term` describe the sender's last entry. `term` is the
//                     term in which the sender would campaign.
//   pre_vote_reply    `reject` is the result. In a rejection, `term` is the voter's real term.
//   vote              `index` and `log_term` describe the sender's last entry. `forced` is set
//                     by the target of a transfer, and allows a vote while a leader is alive.
//   vote_reply        `reject` is the result.
//   append            `index` and `log_term` describe the entry before `entries`. `commit` is
//                     the leader's commit index, and `context` is its newest read round. A probe
//                     may have no entries. In a probe, `hint_index` is the last entry with a
//                     write up to `index`, and `hint_term` is a hash of that write
//                     (rollback.cpp). If `reject` is set, the message only announces the commit
//                     index, and gets a reply only if it is rejected.
//   append_reply      `index` is the match index. In a rejection, it is the `index` of the
//                     append, and `hint_index` and `hint_term` suggest where to retry.
//                     `context` is echoed. `applied` is the follower's applied index.
//   heartbeat         `commit` is min(match index, commit index). `log_term` is the term of that
//                     entry, or 0 if unknown. `context` is the newest read round. `index` is the
//                     leader's last index if the follower has applied more, and otherwise 0.
//   heartbeat_reply   `context` and `applied` are as in append_reply. `disk_low`, `draining` and
//                     `merit` show how well the follower could lead. `forced` is set if it
//                     supports row streams.
//   snapshot          `snapshot` is offered for download from `from`. For a row stream,
//                     `hint_index` is the source node and `commit` is the leader's commit index.
//   snapshot_reply    `index` is the match index. `reject` means that the download failed, and
//                     that the leader should try again.
//   timeout_now       The receiver must campaign at once (leadership transfer).
//   read_index        `context` is the sender's ID for the read.
//   read_index_reply  `index` is the read index, and `context` is echoed. `reject` means that
//                     the sender is not the leader or has no quorum, so the read must be retried.
#pragma once

#include <cstdint>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

enum class MessageType : std::uint8_t {
  pre_vote = 0,
  pre_vote_reply = 1,
  vote = 2,
  vote_reply = 3,
  append = 4,
  append_reply = 5,
  heartbeat = 6,
  heartbeat_reply = 7,
  snapshot = 8,
  snapshot_reply = 9,
  timeout_now = 10,
  read_index = 11,
  read_index_reply = 12,
};

// The properties that make a voter preferable as the leader (preference.cpp).
struct Merit {
  // The number of voters that the node can reach, including itself. It is 0 if the node cannot
  // lead, or if its release is too old.
  std::uint8_t reach = 0;
  std::uint8_t priority = limits::node_priority_default;
  bool labelled = false;  // The node has a zone, or a priority other than the default.

  bool operator==(const Merit&) const = default;
};

struct Message {
  MessageType type = MessageType::heartbeat;
  NodeId from;
  NodeId to;
  Incarnation from_incarnation;
  Incarnation to_incarnation;
  Term term = 0;
  Index index = 0;
  Term log_term = 0;
  Index commit = 0;
  Index applied = 0;
  std::uint64_t context = 0;
  bool reject = false;
  bool forced = false;
  Index hint_index = 0;
  Term hint_term = 0;
  bool disk_low = false;
  bool draining = false;
  std::vector<Entry> entries;
  SnapshotMeta snapshot;
  Merit merit = {};
};

}  // namespace mainstay::consensus
