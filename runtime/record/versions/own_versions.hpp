// The cluster versions that this release supports, from version 2 on. A release that changes a
// format adds one element to each table. All format changes of one release share one version.
#pragma once

#include <array>
#include <string_view>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// The record conversion of each version. So far, no version changes the form of records.
inline constexpr std::array own_forms{same_form, same_form, same_form, same_form, same_form};

// The first release that supports each version.
inline constexpr std::array<std::string_view, own_forms.size()> own_releases{
    "0.5.1", "0.6.0", "0.7.0", "0.8.0", "0.10.0"};

static_assert(!own_releases.back().empty(), "each version needs a release");

}  // namespace mainstay::record
