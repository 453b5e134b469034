// The lines below the node table of `mainstay status`. They summarize the backups, the regions, the
// adapters, the actors and a running upgrade, and list the doctor's findings.
#pragma once

#include <string>
#include <vector>

#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

struct SummaryLine {
  std::string text;
  // True if the line describes something that the cluster has. It is false for "adapters: none" or
  // the findings.
  bool has_part = false;
};

// Asks `node` for all lines in one round of parallel requests, which needs no quorum and takes at
// most `wait`. It never fails: a line whose data cannot be read says so. REQUIRES: node.view.
std::vector<SummaryLine> read_summary(client::Session& session, const NodeStatus& node,
                                      Millis wait);

// Prints the lines after an empty line. In a pipe, it prints nothing for a cluster that has none of
// the parts, because scripts expect the output of such a cluster to end with the nodes.
void print_summary(const Run& run, const std::vector<SummaryLine>& lines);

}  // namespace mainstay::tool
