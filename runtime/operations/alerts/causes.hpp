// Relates the findings of the doctor (the node's health check) to each other, so that alerts
// neither report the symptoms of a known cause nor resolve too early. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/operations/doctor/diagnosis.hpp"

namespace mainstay::alerts {

// Returns whether `cause` explains `effect`, so that a recipient who was notified of `cause` needs
// no alert for `effect`. Two findings can explain each other.
bool explains(const doctor::Problem& cause, const doctor::Problem& effect);

// Returns whether a problem that is absent from `diagnosis` may still exist, for example because a
// worse finding has replaced it.
bool conceals(const doctor::Diagnosis& diagnosis, const doctor::Problem& problem);

// Returns a number that increases when the problem gets worse, or 0 if the problem has no
// measurable size.
std::uint64_t extent_of(const doctor::Problem& problem);

// Returns whether the finding with this code is reliable only on a node with up-to-date records. A
// node that is catching up would report past states, even from before it joined.
bool needs_current_records(const std::string& code);

}  // namespace mainstay::alerts
