// How findings relate to each other and to their evidence. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/doctor/diagnosis.hpp"

namespace mainstay::alerts {

// Whoever was told of `cause` needs no notice of `effect`. Two symptoms can explain each other.
bool explains(const doctor::Problem& cause, const doctor::Problem& effect);

// The diagnosis lacks this finding, but shows that its problem may continue in another form.
bool conceals(const doctor::Diagnosis& diagnosis, const doctor::Problem& problem);

// A number that rises when the problem grows, or 0 if it has no size.
std::uint64_t extent_of(const doctor::Problem& problem);

// A node that is catching up would report the past, including the time before it joined.
bool needs_current_records(const std::string& code);

}  // namespace mainstay::alerts
