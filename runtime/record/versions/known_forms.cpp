// Defines known_forms() (version.hpp) and version_releases() (version_releases.hpp). They return
// the tables of own_versions.hpp, which have one element for each cluster version from 2 on: its
// conversion of stored records, and the first release that supports it.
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
