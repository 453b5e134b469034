// Tests Applier::deliver() with real threads, because the deterministic scheduler has no network
// thread.
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <future>
#include <mutex>
#include <stdexcept>
#include <thread>

#include <gtest/gtest.h>

#include "actors/kit/network_loop.hpp"
#include "tests/actor/storage/storage_fixture.hpp"

namespace mainstay::storage {
namespace {

class LoneWriteTest : public testing::Test {
 protected:
  static constexpr std::chrono::seconds patience{20};

  LoneWriteTest() {
    const auto listeners = std::make_shared<Listeners>();
    listeners->outcomes = [](const OwnOutcomes&) {};
    listeners->applied = [this](const AppliedUpTo& event) { on_applied(event.index); };
    ApplierOptions options;
    options.node = NodeId{1};
    options.membership = one_member();
    options.retention = replica::retention_for(1'000'000, 16ULL << 30);
    const store::FatalHandler fatal = [](const Error& error) { ADD_FAILURE() << to_string(error); };
    applier_ = system_.spawn<Applier, caf::detached>(
        options, store_->records(), metrics_, std::make_shared<SharedState>(), listeners, fatal);
  }
  ~LoneWriteTest() override { caf::anon_send_exit(applier_, caf::exit_reason::user_shutdown); }

  // Delivers `count` entries one by one within a turn of the loop, and waits until they are
  // applied. It repeats that until the first of them has found the applier idle.
  void deliver_until_the_network_thread_applies(consensus::Index count) {
    auto& applier = dynamic_cast<Applier&>(*caf::actor_cast<caf::abstract_actor*>(applier_));
    for (consensus::Index first = 1; !has_applied_there_; first += count) {
      ASSERT_LT(first, 1000 * count) << "the network thread has applied no entry";
      while (!applier.mailbox().blocked()) std::this_thread::yield();
      loop_.post([to = applier_, first, count] {
        for (consensus::Index index = first; index < first + count; ++index)
          Applier::deliver(to, ApplyEntries{{put_entry(index, NodeId{1}, BootId{7})}});
      });
      std::unique_lock guard{mutex_};
      ASSERT_TRUE(changed_.wait_for(guard, patience, [&] { return last_ == first + count - 1; }));
    }
  }

  std::atomic<bool> throws_there_ = false;
  std::promise<std::string> exit_reason_;
  const caf::actor& applier() const { return applier_; }

 private:
  void on_applied(consensus::Index index) {
    const bool is_there = std::this_thread::get_id() == loop_.thread_id();
    const std::lock_guard guard{mutex_};
    EXPECT_GT(index, last_);
    last_ = index;
    if (is_there) has_applied_there_ = true;
    changed_.notify_all();
    if (is_there && throws_there_) throw std::runtime_error{"a planted failure"};
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  consensus::Index last_ = 0;  // The last index that the applier has reported.
  std::atomic<bool> has_applied_there_ = false;
  TestStore store_{1};
  metrics::NodeMetrics metrics_{"test"};
  kit::ActorSystemConfig config_;
  caf::actor_system system_{config_};
  kit::NetworkLoop& loop_ = kit::NetworkLoop::of(system_);
  caf::actor applier_;
};

// The store rejects an entry that overtakes another, and the fatal handler then fails the test.
TEST_F(LoneWriteTest, LaterEntriesOfTheSameTurnWaitForIt) {
  deliver_until_the_network_thread_applies(3);
}

TEST_F(LoneWriteTest, AnExceptionOnTheNetworkThreadEndsTheApplier) {
  throws_there_ = true;
  auto reason = exit_reason_.get_future();
  applier()->attach_functor(
      [this](const caf::error& why) { exit_reason_.set_value(kit::text_of(why)); });
  deliver_until_the_network_thread_applies(1);
  ASSERT_EQ(reason.wait_for(patience), std::future_status::ready);
  EXPECT_EQ(reason.get(), "a planted failure");
}

}  // namespace
}  // namespace mainstay::storage
