// The cluster versions that "next" supports, a made-up future release for testing upgrades. These
// are the versions of this source tree and one version of its own.
//
// Version numbers have no gaps. The test release therefore defines each version between this tree's
// newest and its own as a version that changes nothing. It lists itself as the first release that
// supports these versions, so a downgrade to this tree always chooses a version that this tree can
// run.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "runtime/record/versions/own_versions.hpp"
#include "tests/next/form.hpp"

namespace mainstay::next {

// This must match the release number in this directory's CMakeLists.txt.
inline constexpr std::string_view release = "0.11.0";
inline constexpr record::ClusterVersion version = 7;

static_assert(1 + record::own_forms.size() < version,
              "this tree has reached the cluster version of the test release: raise that version");

// Both tables begin with version 2.
inline constexpr auto all_forms = [] {
  std::array<record::RecordForm, version - 1> all{};
  all.fill(record::same_form);
  std::ranges::copy(record::own_forms, all.begin());
  all.back() = forms.front();
  return all;
}();

inline constexpr auto all_releases = [] {
  std::array<std::string_view, version - 1> all{};
  all.fill(release);
  std::ranges::copy(record::own_releases, all.begin());
  return all;
}();

}  // namespace mainstay::next
