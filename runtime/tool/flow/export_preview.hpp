// What the exports of a definition would send when they start. The hub's own exporter runs on a
// copy of the cluster's current records, so nothing is changed.
#pragma once

#include <map>
#include <string>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/flow/map.hpp"

namespace mainstay::tool {

struct ExportPreview {
  struct Tally {
    std::uint64_t count = 0;
    std::string first;
    FoundPaths paths;  // The fields that the settings take from these documents.
  };
  bool has_new_exports = false;
  std::map<std::string, Tally> operations;  // by type
  Tally letters;
  std::vector<std::pair<std::string, std::size_t>>
      silent;               // Collections that send none of so many records.
  bool is_complete = true;  // Otherwise, a collection was too large to copy.
};

// Leaves out the exports that run already. Errors: those of the cluster.
Result<ExportPreview> preview_exports(Run& run, integration::AdapterDefinition definition);

}  // namespace mainstay::tool
