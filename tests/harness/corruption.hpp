// The simulator's disk corruption tests. Each run tests one kind of damage. It starts a cluster
// under load without other faults, and damages a file on one node or on a minority of nodes. The
// simulator's usual checks then apply. No acknowledged write may be lost, no response may be wrong,
// and all nodes must be intact at the end.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/random.hpp"

namespace mainstay::harness {

// The file of the data directory that is damaged (see docs/formats/data-directory.md).
enum class DamagedFile : std::uint8_t {
  log_data,
  log_checkpoint,
  journal,
  record_data,
  record_checkpoint,
  identity,
  snapshot,  // A snapshot file, which another node fetches after it has lost its disk.
};
inline constexpr std::size_t damaged_file_count = 7;
std::string_view to_string(DamagedFile file);

enum class Damage : std::uint8_t {
  flipped_bit,
  garbage,      // 64 bytes are overwritten.
  zeroed_page,  // 4096 bytes are set to zero.
  truncated,
  swapped,  // The file is replaced with another node's file of the same name.
  missing,
};
inline constexpr std::size_t damage_count = 6;
std::string_view to_string(Damage damage);

// When the damage happens.
enum class DamageMoment : std::uint8_t {
  killed,     // Between kill -9 and the next start.
  power_cut,  // Between a power cut and the next start.
  running,    // While the node uses the file. In a memory-mapped file, only values are damaged.
};
inline constexpr std::size_t damage_moment_count = 3;
std::string_view to_string(DamageMoment moment);

struct Corruption {
  DamagedFile file = DamagedFile::journal;
  Damage damage = Damage::flipped_bit;
  DamageMoment moment = DamageMoment::killed;
  std::uint32_t victims = 1;
};

// Returns whether the simulator can run this case. The simulator's process maps the files of all
// nodes, so some damage to a mapped file would crash the simulator itself.
bool makes_sense(const Corruption& corruption);

// The result of the damage for one victim node.
enum class DamageOutcome : std::uint8_t {
  no_target,     // The file was missing or had no content to damage.
  harmless,      // The node starts, passes all checks of its data, and continues.
  started_over,  // The node sets its data aside at startup and rejoins as a new member.
  refused,   // The node fails to start with an error. The operator restarts it with an empty disk.
  scrubbed,  // A scrub finds the damage, and the node rejoins as a new member.
  stopped,   // The node stops when it reads the damaged data, or later. It rejoins as a new member.
  quarantined,  // A quorum finds that the node has diverged. It rejoins as a new member by itself.
  died,         // A signal kills the process at startup. The recovery is the same as for `refused`.
};
inline constexpr std::size_t damage_outcome_count = 8;
std::string_view to_string(DamageOutcome outcome);

// Damages the selected file in the data directory `directory`. `other` is the data directory of
// another node. Returns false if there is nothing to damage. Most of an LMDB data file is unused,
// so in such a file the damage is aimed at a live row.
bool damage_file(const std::string& directory, const std::string& other,
                 const Corruption& corruption, Random& random);

}  // namespace mainstay::harness
