// Names the collections in which the integration hub stores its state. They are ordinary declared
// collections whose names start with "hub-", and only Mainstay writes them. All state that must
// survive a node failure is stored here, so that an adapter can resume on any node. See also
// docs/integration/hub.md.
//
//   Collection          Key                          Contents
//   hub-adapters        <adapter>                    Where it runs, its epoch, whether it is paused
//   hub-nodes           <node id>                    The adapters that the node can run
//   hub-positions       <adapter>/source or …/feed   Positions in the source and in the change feed
//   hub-inbox           <adapter>/<id>/<version>     Received messages and their records
//   hub-states          <adapter>/<id>               The last state of an unversioned item
//                       <adapter>/%late/<record>     Consecutive late messages for a record
//   hub-effects         <adapter>/<effect key>       Outbound operations and their receipts
//   hub-letters         <adapter>/<in|out>/<id>      Dead letters: raw bytes, reason, attempts
//   hub-commands        <adapter>/<command id>       Operator commands, such as a backfill
//   hub-fingerprints    <adapter>/<type>             Written only by earlier releases
//   hub-reconciliations <adapter>/<name>             Results of comparisons with an external system
//   hub-discrepancies   <adapter>/<name>/<key>       One open or resolved discrepancy
//   hub-paths           <adapter>/<path>             The last heartbeat of one of its workers
//   hub-numbers         <series>[/<adapter>/<name>]  Counters, and each sent document's number
//   hub-removals        <collection>/<key>           The sender's sequence value of a deletion
//   hub-references      <collection>/<number>/<key>  Finds records by an order or lot number
#pragma once

#include <vector>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/integration/canonical/collections.hpp"

namespace mainstay::integration {

namespace hub {
inline constexpr const char* adapters = placement::adapters.placed;
inline constexpr const char* nodes = placement::adapters.nodes;
inline constexpr const char* positions = "hub-positions";
inline constexpr const char* inbox = "hub-inbox";
inline constexpr const char* states = "hub-states";
inline constexpr const char* effects = "hub-effects";
inline constexpr const char* letters = "hub-letters";
inline constexpr const char* commands = "hub-commands";
inline constexpr const char* fingerprints = "hub-fingerprints";
inline constexpr const char* reconciliations = "hub-reconciliations";
inline constexpr const char* discrepancies = "hub-discrepancies";
inline constexpr const char* paths = "hub-paths";
inline constexpr const char* numbers = "hub-numbers";
inline constexpr const char* references = "hub-references";
inline constexpr const char* removals = "hub-removals";
}  // namespace hub

// Returns the declarations of the collections above.
const std::vector<DeclaredCollection>& hub_collections();
}  // namespace mainstay::integration
