// Finds the line of the user's code at which a handler has thrown or crashed. It reads the
// program's own debug information, so the node's host needs no further tool. Without that
// information, the line is the one at which the handler was registered.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <typeinfo>

#include "runtime/actor/actor.hpp"

namespace mainstay::actor {

// Watches the calling thread while one handler runs.
class HandlerWatch {
 public:
  // The addresses of the running instruction and of its callers, innermost first.
  struct Calls {
    std::array<std::uintptr_t, 64> addresses{};
    std::size_t count = 0;
  };

  // `frame` is the stack frame of the function that calls the handler.
  HandlerWatch(const void* frame, SourceLine registered);
  ~HandlerWatch();
  HandlerWatch(const HandlerWatch&) = delete;
  HandlerWatch& operator=(const HandlerWatch&) = delete;

  // Returns the line that has thrown the exception. REQUIRES: an exception is being handled.
  SourceLine line_of_exception() const;

  void on_throw(const std::type_info* type);
  SourceLine line_of_crash() const { return line_in(calls()); }

 private:
  Calls calls() const;
  SourceLine line_in(const Calls& calls) const;

  const void* const frame_;
  const SourceLine registered_;
  HandlerWatch* const outer_;
  // The type of the last exception, and the calls that have thrown it.
  const std::type_info* thrown_type_ = nullptr;
  Calls thrown_;
};

// Makes a handler that crashes print "crashed at FILE:LINE" as the program's last output. A signal
// that already has a handler, such as that of a sanitizer, keeps it.
void report_crashes();

}  // namespace mainstay::actor
