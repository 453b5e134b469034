#include "runtime/record/version.hpp"
#include "runtime/record/version_releases.hpp"

namespace mainstay::record {

// Another file takes the place of this one in the test release "next" (tests/next).
RecordForms known_forms() {
  return {&same_form, 1};
}

std::span<const std::string_view> version_releases() {
  static constexpr std::string_view first = "0.5.1";
  return {&first, 1};
}

}  // namespace mainstay::record
