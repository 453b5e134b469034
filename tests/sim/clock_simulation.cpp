#include "tests/sim/clock_simulation.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "runtime/base/random.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/replication/replica/majority_clock.hpp"

namespace mainstay::sim {

namespace {

using namespace std::chrono_literals;
using std::chrono::days;

constexpr Millis retention{limits::retention_window_ms};
constexpr std::array<Millis, 5> clock_steps{2h, days{1}, days{3}, days{365}, days{3650}};
constexpr std::array<Millis, 5> clock_pauses{20s, 10min, 9h, 47h, days{3}};
constexpr int clock_events = 40;

struct ClockNode {
  Millis error{};  // The offset of the node's wall clock from the true time.
  std::optional<replica::MajorityClock> clock;  // Empty while the node is stopped.
};

struct DatedWrite {
  Millis real{};
  record::Revision revision = 0;
  std::uint64_t stamp = 0;
};

class ClockSimulation {
 public:
  explicit ClockSimulation(std::uint64_t seed) : random_{seed} {
    nodes_.resize(pick(std::array<std::size_t, 5>{1, 3, 3, 4, 5}));
    for (std::size_t i = 0; i < nodes_.size(); ++i) voters_.push_back(NodeId{i + 1});
    most_clocks_fail_ = nodes_.size() == 1 || random_.between(0, 1) == 0;
  }

  std::optional<ClockViolation> run() {
    start_all();
    apply(record::single({record::ActionKind::declare, record::system_collection::collections,
                          "orders", Bytes{std::string{"{}"}}}));
    for (int i = 0; i < clock_events && !violation_; ++i) {
      strike();
      if (running() >= quorum() && random_.between(0, 3) != 0) write();
      if (random_.between(0, 1) == 0) run_for(1s);
    }
    recover();
    if (!most_clocks_fail_) check_moments();
    check_everything_expires();
    return violation_;
  }

 private:
  template <class Item, std::size_t Size>
  Item pick(const std::array<Item, Size>& items) {
    return items.at(random_.between(0, Size - 1));
  }
  std::size_t any_node() { return random_.between(0, nodes_.size() - 1); }
  std::size_t quorum() const { return nodes_.size() / 2 + 1; }
  std::size_t running() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        nodes_, [](const ClockNode& node) { return node.clock.has_value(); }));
  }
  MonotonicTime monotonic() const { return MonotonicTime{now_ - days{20'000}}; }
  static std::uint64_t count(Millis time) { return static_cast<std::uint64_t>(time.count()); }

  void note(const std::string& event) { events_ += fmt::format("\n  {} {}", now_.count(), event); }
  void require(bool holds, const char* invariant) {
    if (holds || violation_) return;
    violation_ = {invariant,
                  fmt::format("{}, with {} nodes:{}", invariant, nodes_.size(), events_)};
  }

  // --- nodes ---

  void update_clocks() {
    replica::StoredTime stored = replica::stored_time_of(state_);
    for (ClockNode& node : nodes_)
      if (node.clock) node.clock->update(voters_, stored, WallTime{now_ + node.error}, monotonic());
  }

  void report(std::size_t from, std::size_t to, Millis delay = {}) {
    if (from == to || !nodes_[from].clock || !nodes_[to].clock) return;
    nodes_[to].clock->report(voters_[from], count(now_ + nodes_[from].error - delay), monotonic());
  }

  // Advances the time. No fault occurs meanwhile, so it is enough to simulate the clock reports of
  // the last few seconds.
  void run_for(Millis time) {
    const Millis end = now_ + time;
    for (now_ = std::max<Millis>(now_ + 1s, end - 2s); now_ <= end; now_ += 1s) {
      for (std::size_t from = 0; from < nodes_.size(); ++from)
        for (std::size_t to = 0; to < nodes_.size(); ++to) report(from, to);
      update_clocks();
    }
    now_ = end;
  }

  void stop(std::size_t node) {
    note(fmt::format("node {} stops", node + 1));
    nodes_[node].clock.reset();
    for (ClockNode& other : nodes_)
      if (other.clock) other.clock->forget(voters_[node]);
  }

  void start(std::size_t node) {
    if (nodes_[node].clock) return;
    note(fmt::format("node {} starts", node + 1));
    nodes_[node].clock.emplace(voters_[node]);
    for (std::size_t other = 0; other < nodes_.size(); ++other) {
      report(node, other);
      report(other, node);
    }
    if (node == leader_) ++term_;
    update_clocks();
  }

  void start_all() {
    for (std::size_t node = 0; node < nodes_.size(); ++node) start(node);
  }

  void elect() {
    do leader_ = any_node();
    while (!nodes_[leader_].clock);
    ++term_;
    note(fmt::format("node {} leads", leader_ + 1));
  }

  // --- faults ---

  void correct_clocks() {
    note("all clocks are corrected");
    for (ClockNode& node : nodes_) node.error = {};
    run_for(3s);
  }

  void step_clocks() {
    const Millis error = pick(clock_steps) * (random_.between(0, 2) == 0 ? -1 : 1);
    const std::size_t most = most_clocks_fail_ ? nodes_.size() : nodes_.size() - quorum();
    if (!most_clocks_fail_) correct_clocks();
    const std::size_t first = random_.between(0, 1) == 0 ? leader_ : any_node();
    for (std::size_t left = random_.between(1, most); left > 0; --left) {
      const std::size_t node = (first + left - 1) % nodes_.size();
      nodes_[node].error = error;
      note(fmt::format("the clock of node {} is off by {} ms", node + 1, error.count()));
    }
    update_clocks();
  }

  void stop_cluster() {
    for (std::size_t node = 0; node < nodes_.size(); ++node) stop(node);
    now_ += pick(clock_pauses);
    if (random_.between(0, 1) == 0) step_clocks();
    while (running() < quorum()) start(any_node());
  }

  // Stalls the leader for 30 seconds. It then receives the outdated clock reports that queued up.
  void stall_leader() {
    note("the leader stalls");
    run_for(1s);
    now_ += 30s;
    for (Millis delay = 29s; delay > 25s; delay -= 1s)
      for (std::size_t from = 0; from < nodes_.size(); ++from) report(from, leader_, delay);
    update_clocks();
  }

  void strike() {
    switch (random_.between(0, 9)) {
      case 0:
      case 1:
        return step_clocks();
      case 2:
        return correct_clocks();
      case 3:
        return stop_cluster();
      case 4:
        return stop(any_node());
      case 5:
        return start_all();
      case 6:
        return stall_leader();
      case 7:
        if (running() >= quorum()) elect();
        return;
      default:
        note("the cluster is idle");
        return run_for(pick(clock_pauses));
    }
  }

  // --- writes ---

  // Applies the command as one log entry. Returns whether a quorum confirmed the entry's time.
  bool apply(record::Command command) {
    if (!nodes_[leader_].clock) elect();
    const replica::EntryTime time = nodes_[leader_].clock->entry_time(term_, monotonic());
    const std::uint64_t index = state_.counters().applied_index + 1;
    command.operation = "write-" + std::to_string(index);
    const record::Batch batch{NodeId{1}, BootId{1}, index, {command}, version};
    record::apply(state_, declarations_, index, term_, {time.wall_millis, {batch}, time.proof},
                  {.window_ms = count(retention), .version = version});
    const record::Counters counters = state_.counters();
    writes_.push_back({now_, counters.revision, counters.stamp.millis});
    note(fmt::format("revision {} is dated {}", counters.revision, counters.stamp.millis));
    now_ += 10ms;
    update_clocks();
    return time.proof.confirmed;
  }

  void write() {
    const bool confirmed =
        apply(record::single({record::ActionKind::put, "orders", "A-1", Bytes{std::string{"1"}}}));
    for (const DatedWrite& earlier : writes_)
      require(earlier.revision > state_.counters().floor || now_ - earlier.real > retention - 5min,
              "retention lasts its real duration");
    if (most_clocks_fail_) return;
    require(!confirmed || has_true_time(writes_.back()), "a minority of clocks has no effect");
    require(nodes_[leader_].clock->status(monotonic()).jump_ms == 0, "no jump is made up");
  }

  static bool has_true_time(const DatedWrite& write) {
    return std::chrono::abs(Millis{write.stamp} - write.real) < 2s;
  }

  // --- recovery and final checks ---

  void recover() {
    start_all();
    correct_clocks();
    if (most_clocks_fail_)
      apply(record::single({record::ActionKind::put, record::system_collection::time,
                            record::time_reset_key, Bytes{std::string{"{}"}}}));
    write();
    require(has_true_time(writes_.back()), "writes have the true time after a recovery");
    const record::TimeState times = record::read_time_state(state_);
    require(std::ranges::is_sorted(writes_, {},
                                   [&times](const DatedWrite& write) {
                                     return times.time_of(write.revision, write.stamp);
                                   }),
            "the times of commits never decrease");
  }

  void check_moments() {
    const record::TimeState times = record::read_time_state(state_);
    for (const DatedWrite& write : writes_) {
      const std::uint64_t moment = count(write.real - 3s);
      const bool is_refused = std::ranges::any_of(times.uncertain, [moment](const auto& span) {
        return span.from <= moment && moment < span.until;
      });
      require(is_refused || times.time_of(write.revision, write.stamp) > moment,
              "a moment is placed correctly or refused");
    }
  }

  void check_everything_expires() {
    const record::Revision last = state_.counters().revision;
    run_for(retention + 1min);
    write();
    // A real leader keeps appending entries while expired rows remain to be removed.
    for (int step = 0; step < 16 && declarations_.is_expiry_behind(); ++step) write();
    require(state_.counters().floor >= last, "everything expires after a recovery");
  }

  const std::uint16_t version = static_cast<std::uint16_t>(record::newest_version());

  SeededRandom random_;
  std::vector<ClockNode> nodes_;
  std::vector<NodeId> voters_;
  bool most_clocks_fail_ = false;
  Millis now_ = days{20'800};  // The true time, counted from the Unix epoch.
  std::size_t leader_ = 0;
  std::uint64_t term_ = 1;
  record::MemoryState state_;
  record::Declarations declarations_;
  std::vector<DatedWrite> writes_;
  std::string events_;
  std::optional<ClockViolation> violation_;
};

}  // namespace

std::optional<ClockViolation> run_clock_seed(std::uint64_t seed) {
  return ClockSimulation{seed}.run();
}

}  // namespace mainstay::sim
