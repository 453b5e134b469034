// Records the most recent inputs of one Raft core for later debugging. The simulator replays a dump
// with `mainstay-sim --replay-dump FILE`. Only the sizes of payloads are recorded, so a dump
// contains no user records.
//
// The ring is a fixed-size buffer with two halves. When the newer half is full, the older half is
// overwritten. Each half begins with a checkpoint of the core's status at that moment.
//
// The ring is kept in process memory, and a signal handler writes it out. A memory-mapped file is
// not used, because a write to one of its pages can wait for the disk and delay the heartbeats.
//
// The ring has the same owner and thread as the core. dump() may be called from any thread and from
// a signal handler.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/replication/consensus/core.hpp"

namespace mainstay::consensus {

// One call to an input function of the core, or one random number that the core drew during such a
// call. The comment on each Kind names the fields that it uses.
struct Input {
  enum class Kind : std::uint8_t {
    tick = 0,     // `number` counts consecutive ticks.
    step = 1,     // Uses `message`.
    propose = 2,  // `number` is the size of the payload.
    propose_check = 3,
    propose_membership = 4,      // Uses `membership`.
    read_index = 5,              // `number` is the context.
    transfer = 6,                // `number` is the node ID.
    draining = 7,                // `number` is 0 or 1.
    quarantined = 8,             // `number` is 0 or 1.
    unreachable = 9,             // `number` is the node ID.
    stored = 10,                 // Uses `mark`.
    applied = 11,                // `number` is the index.
    snapshot_received = 12,      // Uses `snapshot`. `number` is 1 on success, or 0.
    disk_low = 13,               // `number` is 0 or 1.
    draw = 14,                   // `number` is the random number.
    snapshot_lacks_writes = 15,  // Uses `snapshot`.
    reach = 16,                  // `number` counts the reachable voters.
  };

  Kind kind = Kind::tick;
  std::uint64_t number = 0;
  Message message = {};
  Membership membership = {};
  PersistMark mark = {};
  SnapshotMeta snapshot = {};
};

// The state from which a replay starts. `terms` describes the log as runs of entries with the same
// term. Each run lasts until the next one begins.
struct Checkpoint {
  struct TermRun {
    Index first = 0;
    Term term = 0;
  };

  CoreOptions options;
  Status status;
  ElectionTimer timer;
  Term start_term = 0;  // The term of the entry before `status.first`.
  std::vector<TermRun> terms;
};

struct Recording {
  Checkpoint start;
  std::vector<Input> inputs;
  // The random numbers that the core drew, in order.
  std::vector<std::uint64_t> draws;
};

class InputRing {
 public:
  // A callback that receives the dump in pieces.
  using Sink = void (*)(void* context, std::string_view piece);

  explicit InputRing(std::size_t half_bytes = 512 << 10);

  // Appends an input. Returns false if the current half is full or has no checkpoint yet. The
  // caller must then call begin() and add the input again.
  bool add(const Input& input);
  // Starts the other half with a checkpoint of the core as it is before its next input.
  void begin(const CoreOptions& options, const Core& core, const LogReader& log);

  // Writes the dump to `sink` without allocating memory or blocking.
  void dump(Sink sink, void* context) const;
  std::string dump() const;

 private:
  struct Half {
    std::unique_ptr<char[]> bytes;
    std::atomic<std::size_t> used = 0;
  };

  const std::size_t half_bytes_;
  std::array<Half, 2> halves_;
  std::atomic<std::size_t> newer_ = 0;
};

// Encodes the value into [at, end). Returns the end of the written bytes, or null if they do not
// fit.
char* encode(const Input& input, char* at, const char* end);
char* encode(const Checkpoint& checkpoint, char* at, const char* end);

// Decodes a dump. Only the release that wrote a dump can read it. Arbitrary input is safe. Errors:
// corrupt, wrong_version.
Result<Recording> decode_recording(std::string_view bytes);

}  // namespace mainstay::consensus
