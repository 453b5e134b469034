#include "runtime/record/version_releases.hpp"
#include "tests/next/form.hpp"

namespace mainstay::record {

RecordForms known_forms() {
  static constexpr std::array forms{same_form, next::forms.front()};
  return forms;
}

std::span<const std::string_view> version_releases() {
  static constexpr std::array<std::string_view, 2> releases{"0.5.1", "0.5.2"};
  return releases;
}

}  // namespace mainstay::record
