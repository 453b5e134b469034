// Previews the outbound operations that the exports of an adapter definition would send when they
// start. The hub's own exporter runs on an in-memory copy of the cluster's current records, so
// nothing is changed.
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
    // The first counted item, as an example.
    std::string first;
    // For each field that the adapter's settings read, whether any of these documents has it.
    FoundPaths paths;
  };
  bool has_new_exports = false;
  std::map<std::string, Tally> operations;  // The outbound operations, by type.
  // The dead letters that the exports would cause.
  Tally letters;
  // The collections that would send nothing, each with the number of records that were tried.
  std::vector<std::pair<std::string, std::size_t>> silent;
  // The collections whose export would wait for `since`, because it would send earlier bookings.
  std::vector<std::string> waiting;
  // False if a collection could not be copied completely, for example because it is too large.
  bool is_complete = true;
};

// Previews only the exports that are not running yet. Fails if the cluster's records cannot be
// read.
Result<ExportPreview> preview_exports(Run& run, integration::AdapterDefinition definition);

}  // namespace mainstay::tool
