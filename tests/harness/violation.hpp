// Defines the exception that the simulator throws when an invariant is broken.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include <fmt/format.h>

namespace mainstay::harness {

// Throwing a Violation ends the run of the current seed. `invariant` is a short, stable name, which
// appears in the report of the mutation tests.
class Violation : public std::runtime_error {
 public:
  Violation(std::string invariant, const std::string& what)
      : std::runtime_error{invariant + ": " + what}, invariant_{std::move(invariant)} {}
  const std::string& invariant() const { return invariant_; }

 private:
  std::string invariant_;
};

template <class... Args>
void require(bool holds, const char* invariant, fmt::format_string<Args...> format,
             Args&&... args) {
  if (!holds) throw Violation{invariant, fmt::format(format, std::forward<Args>(args)...)};
}

}  // namespace mainstay::harness
