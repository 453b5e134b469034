// Triggers the memory error or other undefined behavior that its argument names, inside an actor's
// handler. planted_test.py expects the build's hardening or a sanitizer to report it. With any
// other argument, the program is correct.
#include <atomic>
#include <climits>
#include <cstring>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <caf/all.hpp>

namespace {

// The compiler must not know these values, or it would reject or remove the faults.
volatile std::size_t past_the_end = 24;
volatile int largest = INT_MAX;
char* volatile escaped = nullptr;

int unguarded = 0;
std::atomic<bool> handled{false};

[[gnu::noinline]] void overflow_stack(bool size_is_visible) {
  char buffer[8] = {};
  escaped = buffer;
  if (size_is_visible)
    std::memset(buffer, 1, past_the_end);
  else
    for (std::size_t i = 0; i < past_the_end; ++i) escaped[i] = 1;
  largest = escaped[0] == 1 ? 1 : 0;
  escaped = nullptr;
}

void commit(const std::string& fault) {
  std::vector<char> bytes(past_the_end);
  escaped = bytes.data();
  if (fault == "index") bytes[past_the_end] = 1;
  if (fault == "heap") escaped[past_the_end] = 1;
  if (fault == "integer") largest = largest + 1;
  if (fault == "downcast") {
    const std::logic_error error{fault};
    const std::exception* volatile base = &error;
    largest = static_cast<const std::runtime_error*>(base)->what() == nullptr ? 0 : 1;
  }
  if (fault == "stack" || fault == "memset") overflow_stack(fault == "memset");
}

}  // namespace

int main(int count, char** words) {
  const std::string fault = count > 1 ? words[1] : "";
  caf::actor_system_config config;
  caf::actor_system system{config};
  // A relaxed flag fixes the order in time, but does not synchronize the two threads.
  const std::jthread other{[&fault] {
    while (!handled.load(std::memory_order_relaxed)) std::this_thread::yield();
    if (fault == "race") ++unguarded;
  }};
  const auto actor = system.spawn([fault] {
    return caf::behavior{[fault](int step) {
      commit(fault);
      unguarded += step;
      handled.store(true, std::memory_order_relaxed);
    }};
  });
  unguarded = 1;  // Only the message orders this write before the handler's.
  caf::anon_send(actor, 1);
}
