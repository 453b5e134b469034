#include "runtime/record/versions/version_releases.hpp"
#include "tests/next/versions.hpp"

namespace mainstay::record {

RecordForms known_forms() {
  return next::all_forms;
}

std::span<const std::string_view> version_releases() {
  return next::all_releases;
}

}  // namespace mainstay::record
