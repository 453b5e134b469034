// The stack has already been unwound when an exception is caught. This file therefore stands in for
// the C++ runtime's function that throws, and notes the calls there. libbacktrace translates them
// into lines only if the turn fails.
#include "runtime/actor/failure_line.hpp"

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <utility>

#include <backtrace.h>
#include <cxxabi.h>
#include <dlfcn.h>
#include <unistd.h>
#include <unwind.h>

namespace mainstay::actor {

namespace {

thread_local HandlerWatch* current_watch = nullptr;

void ignore_error(void*, const char*, int) {}

// The debug information is read at the first lookup.
::backtrace_state* debug_information() {
  static ::backtrace_state* const state =
      ::backtrace_create_state(nullptr, 1, ignore_error, nullptr);
  return state;
}

// Returns whether the address belongs to the program itself, and not to a shared library.
bool is_in_program(std::uintptr_t address) {
  ::Dl_info own{}, other{};
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the unwinder returns addresses as integers.
  return ::dladdr(reinterpret_cast<const void*>(address), &other) != 0 &&
         ::dladdr(reinterpret_cast<const void*>(&ignore_error), &own) != 0 &&
         own.dli_fbase == other.dli_fbase;
}

// The program also contains code from the compiler's headers and from Mainstay.
bool is_users_file(std::string_view file) {
  for (const char* library : {"/usr/include/", "/include/c++/", "runtime/actor/", "runtime/base/"})
    if (file.find(library) != std::string_view::npos) return false;
  return true;
}

// An address has several lines if functions were inlined. This returns the user's innermost one.
std::optional<SourceLine> users_line_at(std::uintptr_t address) {
  std::optional<SourceLine> found;
  const auto on_line = [](void* result, std::uintptr_t, const char* file, int number, const char*) {
    if (file == nullptr || number == 0 || !is_users_file(file)) return 0;
    static_cast<std::optional<SourceLine>*>(result)->emplace(file, number);
    return 1;
  };
  if (debug_information() != nullptr && is_in_program(address))
    ::backtrace_pcinfo(debug_information(), address, on_line, ignore_error, &found);
  return found;
}

// This must not use the heap, which may be the cause of the crash.
void on_crash(int signal) {
  if (current_watch != nullptr) {
    const SourceLine line = current_watch->line_of_crash();
    std::array<char, 512> text{};
    std::snprintf(text.data(), text.size(), "\ncrashed at %.400s:%d\n", line.file_name(),
                  line.number);
    const std::string_view written{text.data()};
    [[maybe_unused]] const auto size = ::write(STDERR_FILENO, written.data(), written.size());
  }
  std::raise(signal);
}

}  // namespace

HandlerWatch::HandlerWatch(const void* frame, SourceLine registered)
    : frame_{frame}, registered_{registered}, outer_{std::exchange(current_watch, this)} {}

HandlerWatch::~HandlerWatch() {
  current_watch = outer_;
}

HandlerWatch::Calls HandlerWatch::calls() const {
  struct Walk {
    std::uintptr_t last_frame;
    Calls found = {};
  } walk{reinterpret_cast<std::uintptr_t>(frame_)};
  const auto on_frame = [](::_Unwind_Context* frame, void* argument) {
    auto& [last_frame, found] = *static_cast<Walk*>(argument);
    if (::_Unwind_GetCFA(frame) > last_frame || found.count == found.addresses.size())
      return _URC_END_OF_STACK;
    // A return address follows its call, and may belong to the next line.
    int is_exact = 0;
    const std::uintptr_t address = ::_Unwind_GetIPInfo(frame, &is_exact);
    found.addresses[found.count++] = is_exact != 0 ? address : address - 1;
    return _URC_NO_REASON;
  };
  ::_Unwind_Backtrace(on_frame, &walk);
  return walk.found;
}

SourceLine HandlerWatch::line_in(const Calls& calls) const {
  for (std::size_t at = 0; at < calls.count; ++at)
    if (const auto line = users_line_at(calls.addresses[at])) return *line;
  return registered_;
}

void HandlerWatch::on_throw(const std::type_info* type) {
  thrown_type_ = type;
  thrown_ = calls();
}

SourceLine HandlerWatch::line_of_exception() const {
  // The types differ if another thread has thrown the exception.
  return abi::__cxa_current_exception_type() == thrown_type_ ? line_in(thrown_) : registered_;
}

void report_crashes() {
  // After a stack overflow, the signal handler needs a stack of its own.
  static std::array<char, 262'144> spare_stack;
  const ::stack_t stack{spare_stack.data(), 0, spare_stack.size()};
  struct ::sigaction action {};
  action.sa_handler = on_crash;
  action.sa_flags = static_cast<int>(SA_ONSTACK | SA_RESETHAND);
  if (::stack_t before{}; ::sigaltstack(nullptr, &before) == 0 && before.ss_flags == SS_DISABLE)
    ::sigaltstack(&stack, nullptr);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT})
    if (struct ::sigaction before{};
        ::sigaction(signal, nullptr, &before) == 0 && before.sa_handler == SIG_DFL)
      ::sigaction(signal, &action, nullptr);
}

// Each `throw` calls this function. It is weak, so that a C++ runtime or a sanitizer that is linked
// statically can keep its own.
[[gnu::weak]] void throw_watched(void* exception, std::type_info* type,
                                 void (*destroy)(void*)) __asm__("__cxa_throw");

void throw_watched(void* exception, std::type_info* type, void (*destroy)(void*)) {
  static const auto original =
      reinterpret_cast<decltype(&throw_watched)>(::dlsym(RTLD_NEXT, "__cxa_throw"));
  if (current_watch != nullptr) current_watch->on_throw(type);
  original(exception, type, destroy);
  std::abort();
}

}  // namespace mainstay::actor
