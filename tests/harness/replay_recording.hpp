// Replays a recording of a Raft core's inputs (runtime/replication/consensus/input_ring.hpp) on a
// fresh core, and prints the core's reactions.
#pragma once

#include <ostream>

#include "runtime/replication/consensus/input_ring.hpp"

namespace mainstay::harness {

// Replays the recording, writes a description to `out`, and returns the core's final status.
//
// The core is first brought to the recording's checkpoint. A follower gets its log, and a leader
// wins a simulated election. The core then responds as the recorded node did, except where that
// depends on state that a checkpoint lacks, such as votes and other messages in flight.
consensus::Status replay(const consensus::Recording& recording, std::ostream& out);

}  // namespace mainstay::harness
