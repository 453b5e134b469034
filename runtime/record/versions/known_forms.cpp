#include "runtime/record/versions/own_versions.hpp"
#include "runtime/record/versions/version_releases.hpp"

namespace mainstay::record {

// Another file takes the place of this one in the test release "next" (tests/next).
RecordForms known_forms() {
  return own_forms;
}

std::span<const std::string_view> version_releases() {
  return own_releases;
}

}  // namespace mainstay::record
