#include "runtime/sys/crash_blame.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdlib>
#include <utility>

#include <execinfo.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/sys/crash_dump.hpp"
#include "runtime/sys/map_fault.hpp"

namespace mainstay::sys {

namespace {

constexpr std::size_t signal_stack_bytes = std::size_t{256} * 1024;
constexpr std::size_t library_suspects_max = 256;
constexpr int frames_max = 64;

thread_local const Suspect* thread_suspect = nullptr;
// The suspects that have a library. The signal handler reads the slots, so they use no lock.
std::array<std::atomic<const Suspect*>, library_suspects_max> library_suspects{};

// Replaces `old` with `next` in the first slot that holds `old`. Null denotes a free slot.
void replace_library_suspect(const Suspect* old, const Suspect* next) {
  for (auto& slot : library_suspects) {
    const Suspect* expected = old;
    if (slot.compare_exchange_strong(expected, next)) return;
  }
}

void free_signal_stack(void* memory) {
  const stack_t none{nullptr, SS_DISABLE, 0};
  if (sigaltstack(&none, nullptr) == 0) munmap(memory, signal_stack_bytes);
}

// Gives this thread a signal stack until it ends, unless a sanitizer has set one up.
void add_signal_stack() {
  static pthread_key_t key;
  static const bool has_key = pthread_key_create(&key, free_signal_stack) == 0;
  stack_t known{};
  if (!has_key || sigaltstack(nullptr, &known) != 0 || (known.ss_flags & SS_DISABLE) == 0) return;
  void* const memory = mmap(nullptr, signal_stack_bytes, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
  if (memory == MAP_FAILED) return;
  const stack_t stack{memory, 0, signal_stack_bytes};
  sigaltstack(&stack, nullptr);
  pthread_setspecific(key, memory);
}

// Records a call of exit(). A thread that ends normally has destroyed every RunningAs. exit() does
// not unwind the stack, so the thread's suspect is then still set.
void blame_exit() {
  thread_local bool is_blamed = false;
  if (thread_suspect != nullptr && !std::exchange(is_blamed, true))
    thread_suspect->blame("a call of exit()");
}

// Detects exit() early. exit() first destroys the calling thread's thread-local variables, so this
// destructor runs before other threads can crash on destroyed globals. Threads without an ExitWatch
// rely on atexit().
struct ExitWatch {
  ExitWatch() = default;
  ~ExitWatch() { blame_exit(); }
  ExitWatch(const ExitWatch&) = delete;
  ExitWatch& operator=(const ExitWatch&) = delete;
};

// Returns true if this thread caused the signal. A signal that was sent with kill() reaches an
// arbitrary thread, so it does not identify a culprit.
bool is_own_fault(const siginfo_t& info) {
  // A positive code means that the kernel raised the signal. SI_TKILL comes from abort() or
  // raise().
  return info.si_code > 0 || (info.si_code == SI_TKILL && info.si_pid == getpid());
}

const char* cause_of_signal(int signal) {
  switch (signal) {
    case SIGSEGV:
      return "SIGSEGV (an invalid pointer or a stack overflow)";
    case SIGABRT:
      return "SIGABRT (abort(), a failed assertion or an uncaught exception)";
    case SIGFPE:
      return "SIGFPE (a division by zero)";
    case SIGILL:
      return "SIGILL (an illegal instruction)";
    default:
      return "SIGBUS (an invalid memory access)";
  }
}

}  // namespace

Suspect::Suspect(std::string who, const Path& note, std::string head, CodeRange library)
    : who_{std::move(who)},
      note_{note.string()},
      folder_{note.parent_path().string()},
      folder_parent_{note.parent_path().parent_path().string()},
      head_{std::move(head)},
      library_{library},
      process_{getpid()} {
  handle_crashes();
  [[maybe_unused]] static const int registered = std::atexit(blame_exit);
  if (library_.begin == library_.end) return;
  replace_library_suspect(nullptr, this);
}

Suspect::~Suspect() {
  replace_library_suspect(this, nullptr);
}

void Suspect::blame(const char* cause) const {
  if (getpid() != process_) return;
  mkdir(folder_parent_.c_str(), 0750);
  mkdir(folder_.c_str(), 0750);
  const int note = open(note_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (note >= 0) {
    write_when_dying(note, head_);
    write_when_dying(note, cause);
    fsync(note);
    close(note);
  }
  for (const char* piece : {who_.c_str(), " crashed the node with ", cause,
                            note >= 0 ? ". It will be quarantined when the node starts again\n"
                                      : ". The crash cannot be recorded in the data directory\n"})
    write_when_dying(STDERR_FILENO, piece);
}

bool Suspect::has_code_at(const void* address) const {
  const auto at = reinterpret_cast<std::uintptr_t>(address);
  return at >= library_.begin && at < library_.end;
}

RunningAs::RunningAs(SuspectPtr suspect)
    : suspect_{std::move(suspect)}, outer_{std::exchange(thread_suspect, suspect_.get())} {
  // A thread creates its first RunningAs when it starts, and gets its signal stack then. Its
  // ExitWatch is created only with the second RunningAs, to avoid a deadlock. Registering a
  // thread-local destructor waits for any running dlopen(), and the library being loaded may have
  // started this thread and be waiting for it.
  thread_local bool is_started = false;
  if (std::exchange(is_started, true)) {
    thread_local const ExitWatch watch;
  } else {
    add_signal_stack();
  }
}

RunningAs::~RunningAs() {
  thread_suspect = outer_;
}

SuspectPtr current_suspect() {
  return thread_suspect == nullptr ? nullptr : thread_suspect->shared_from_this();
}

void blame_thread(const siginfo_t& info) {
  if (thread_suspect != nullptr && is_own_fault(info))
    thread_suspect->blame(cause_of_signal(info.si_signo));
}

void blame_library(const siginfo_t& info) {
  const auto is_set = [](const auto& slot) { return slot.load() != nullptr; };
  if (thread_suspect != nullptr || !is_own_fault(info) ||
      std::none_of(library_suspects.begin(), library_suspects.end(), is_set))
    return;
  std::array<void*, frames_max> frames{};
  const int depth = backtrace(frames.data(), frames_max);
  for (const auto& slot : library_suspects) {
    const Suspect* suspect = slot.load();
    const auto is_inside = [suspect](const void* frame) { return suspect->has_code_at(frame); };
    if (suspect != nullptr && std::any_of(frames.begin(), frames.begin() + depth, is_inside))
      suspect->blame(cause_of_signal(info.si_signo));
  }
}

}  // namespace mainstay::sys
