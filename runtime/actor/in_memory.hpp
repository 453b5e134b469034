// In-memory replacements for the clock, the replica and the worker process. The actor sandbox and
// the model test use them to run durable actors without processes or disks.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "runtime/actor/actor.hpp"
#include "runtime/actor/turn.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

// A clock that advances only when the caller changes `millis`.
struct SteppedClock final : sys::Clock {
  MonotonicTime monotonic() const override { return MonotonicTime{Millis{millis}}; }
  WallTime wall() const override { return WallTime{Millis{millis}}; }

  std::uint64_t millis = 1'893'456'000'000;  // 2030-01-01T00:00:00Z
};

class MemoryRecords : public Records {
 public:
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override {
    return record::Lookup{state_->find_record(collection, key), state_->counters().revision};
  }
  Result<void> catch_up() override { return {}; }
  Result<std::shared_ptr<const record::StateReader>> view() override {
    return std::shared_ptr<const record::StateReader>{state_};
  }

  const record::StateReader& state() const { return *state_; }
  // Commits the command at the cluster time `millis`, as a log entry of its own.
  Result<record::Outcome> apply(record::Command command, std::uint64_t millis) {
    const std::uint64_t index = state_->counters().applied_index + 1;
    if (command.operation.empty()) command.operation = "entry-" + std::to_string(index);
    TRY(record::validate(command));
    const auto version = static_cast<std::uint16_t>(record::newest_version());
    record::LogBatch entry{millis, {{NodeId{1}, BootId{1}, index, {}, version}}};
    entry.batches.front().commands.push_back(std::move(command));
    return record::apply(*state_, declarations_, index, 1, entry,
                         {.window_ms = limits::retention_window_ms, .version = version})
        .front()
        .outcomes.front();
  }

 private:
  const std::shared_ptr<record::MemoryState> state_ = std::make_shared<record::MemoryState>();
  record::Declarations declarations_;
};

// Runs a kind's C++ handlers directly in the calling thread.
class LocalProgram final : public Program {
 public:
  LocalProgram(Kind kind, Json settings) : kind_{std::move(kind)}, settings_(std::move(settings)) {
    for (const auto& [method, handler] : kind_.handlers()) methods_.insert(method);
  }

  bool is_ready() const override { return true; }
  const std::set<std::string>& methods() const override { return methods_; }
  Result<json::Value> run(const json::Value& turn, const Reader& read) override {
    return kind_.run(turn, settings_, read);
  }

 private:
  const Kind kind_;
  const Json settings_;
  std::set<std::string> methods_;
};

}  // namespace mainstay::actor
