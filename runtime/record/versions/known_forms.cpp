// Returns the tables of own_versions.hpp, which list the cluster versions that this release
// supports.
#include "runtime/record/versions/own_versions.hpp"
#include "runtime/record/versions/version_releases.hpp"

namespace mainstay::record {

// Upgrade tests build a pretended future release (tests/next), which replaces this file with its
// own.
RecordForms known_forms() {
  return own_forms;
}

std::span<const std::string_view> version_releases() {
  return own_releases;
}

}  // namespace mainstay::record
