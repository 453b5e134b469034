#include "runtime/operations/upgrade/judge.hpp"

#include <cmath>

#include <gtest/gtest.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::upgrade {
namespace {

// Simulates the latencies of three hosts of different speed. Random noise that is common to all
// hosts slows them down together at times.
class Plant {
 public:
  explicit Plant(std::uint64_t seed) : random_{seed} {}

  // Simulates an upgrade of the first node, and returns the verdict. `times` is the latency of the
  // new release relative to the old one. `alone` is the spread of each node's own noise. The new
  // process also differs from the old one by chance.
  Judgement upgrade(double times, std::size_t windows = 2 * windows_needed, double alone = 0.08) {
    std::vector<std::vector<Window>> nodes(3);
    times *= noise(0.1);
    for (std::size_t number = 0; number < windows; ++number) {
      const bool after = number >= windows_needed;
      const double now = noise(0.5);
      for (std::size_t node = 0; node < nodes.size(); ++node) {
        const double host = 3'000.0 * static_cast<double>(node + 1) * now;
        const double own = node == 0 && after ? times : 1;
        nodes[node].push_back({number, node == 0 && after ? "0.5.2" : "0.5.1",
                               static_cast<std::uint64_t>(host * own * noise(alone)),
                               static_cast<std::uint64_t>(9 * host * own * noise(alone))});
      }
    }
    return judge(nodes[0], {nodes[1], nodes[2]}, "0.5.2");
  }

 private:
  // Returns a log-normal factor around 1. `spread` is the standard deviation of its logarithm.
  double noise(double spread) {
    double sum = 0;
    for (int i = 0; i < 12; ++i) sum += static_cast<double>(random_.between(0, 1'000'000)) / 1e6;
    return std::exp(spread * (sum - 6));
  }

  SeededRandom random_;
};

TEST(Judge, TellsAThreefoldSlowdownFromNoise) {
  int slower = 0;
  for (std::uint32_t seed = 0; seed < 1'000; ++seed) {
    EXPECT_EQ(Plant{seed}.upgrade(1.0, 2 * windows_needed, 0.25).verdict, Verdict::as_good) << seed;
    slower += Plant{seed}.upgrade(3.0).verdict == Verdict::slower ? 1 : 0;
  }
  EXPECT_GE(slower, 980);
}

TEST(Judge, TakesNoBusyMachineForASlowRelease) {
  int wrong = 0;
  for (std::uint64_t seed = 0; seed < 500; ++seed)
    wrong += Plant{seed}.upgrade(1.0, 2 * windows_needed, 0.8).verdict == Verdict::slower ? 1 : 0;
  EXPECT_LE(wrong, 2);
}

// Judges a node whose reads took `old_us`, like those of the other follower. After the switch, the
// first `changed` windows take `new_us`.
Judgement judge_reads(std::uint64_t old_us, std::uint64_t new_us, std::uint64_t changed,
                      std::uint64_t first = windows_needed) {
  std::vector<Window> node, other;
  for (std::uint64_t number = 0; number < windows_kept; ++number) {
    const bool is_changed = number >= first && number < first + changed;
    node.push_back(
        {number, number >= windows_needed ? "0.5.2" : "0.5.1", is_changed ? new_us : old_us, 900});
    other.push_back({number, "0.5.1", old_us, 900});
  }
  return judge(node, {other}, "0.5.2");
}

TEST(Judge, NeedsTenWindowsThatTakeTwiceAsLongAndTenMillisecondsMore) {
  EXPECT_EQ(judge_reads(10'000, 20'000, 10).verdict, Verdict::slower);
  EXPECT_EQ(judge_reads(10'000, 20'000, 9).verdict, Verdict::as_good);
  EXPECT_EQ(judge_reads(20'000, 39'000, 12).verdict, Verdict::as_good);
  EXPECT_EQ(judge_reads(1'000, 10'900, 12).verdict, Verdict::as_good);
  EXPECT_EQ(judge_reads(1'000, 11'000, 12).verdict, Verdict::slower);
}

TEST(Judge, DecidesOnceAndReportsEveryRatio) {
  EXPECT_EQ(judge_reads(1'000, 90'000, 36, 2 * windows_needed).verdict, Verdict::as_good);
  EXPECT_DOUBLE_EQ(judge_reads(1'000, 1'500, 12).reads, 1.5);
  EXPECT_EQ(judge_reads(10'000, 30'000, 12).why,
            "is slower: reads take 3.00 times as long and writes take 1.00 times as long as with "
            "the old release");
}

TEST(Judge, ComparesNoNodeThatLed) {
  std::vector<Window> node, other;
  for (std::uint64_t number = 0; number < 2 * windows_needed; ++number) {
    const bool after = number >= windows_needed;
    node.push_back({number, after ? "0.5.2" : "0.5.1", after ? 40'000U : 200U, 900, !after});
    other.push_back({number, "0.5.1", 300, 900});
  }
  EXPECT_EQ(judge(node, {other}, "0.5.2").verdict, Verdict::incomparable);
}

TEST(Judge, ComparesNoNodeWithOneThatLeads) {
  std::vector<Window> node, follower, leader;
  for (std::uint64_t number = 0; number < 2 * windows_needed; ++number) {
    const bool busy = number >= windows_needed;
    node.push_back({number, busy ? "0.5.2" : "0.5.1", busy ? 80'000U : 400U, 900});
    follower.push_back({number, "0.5.1", busy ? 80'000U : 400U, 900});
    leader.push_back({number, "0.5.1", busy ? 150U : 100U, 900, true});
  }
  EXPECT_EQ(judge(node, {follower, leader}, "0.5.2").verdict, Verdict::as_good);
}

TEST(Judge, HasNoVerdictOnTooLittle) {
  EXPECT_EQ(Plant{1}.upgrade(3.0, windows_needed + 3).verdict, Verdict::unknown);
  EXPECT_EQ(Plant{1}.upgrade(5.0, windows_needed + 9).verdict, Verdict::unknown);
  EXPECT_EQ(Plant{1}.upgrade(1.0, windows_needed + 9).verdict, Verdict::as_good);
  EXPECT_EQ(judge({}, {}, "0.5.2").verdict, Verdict::incomparable);
}

// Returns the measurement windows of a node without a leak. Its process uses 45 MiB at first, and
// 110 MiB after a while. The process is `age` windows old at the start, and restarts at window
// `restart`.
std::vector<Window> healthy(std::uint64_t age, std::uint64_t restart,
                            const std::string& release = "0.5.1") {
  std::vector<Window> windows;
  for (std::uint64_t number = 0; number < windows_kept; ++number) {
    const bool anew = number >= restart;
    const std::uint64_t runs_for = anew ? number - restart : age + number;
    const std::uint64_t mib = runs_for < windows_needed ? 45 : 110;
    windows.push_back({number, anew ? release : "0.5.1", 300, 900, false, mib << 10});
  }
  return windows;
}

// No combination of process ages and restart times, before or during the upgrade, may look like a
// leak.
TEST(Judge, TakesNoNodeThatWasStartedAnewForOneThatLeaks) {
  for (const std::uint64_t age : {0U, 100U})
    for (const std::uint64_t age_of_others : {0U, 100U})
      for (std::uint64_t restart_of_others = 0; restart_of_others <= windows_kept;
           ++restart_of_others) {
        auto node = healthy(age, windows_needed, "0.5.2");
        auto other = healthy(age_of_others, restart_of_others);
        for (; node.size() >= 2 * windows_needed; node.pop_back(), other.pop_back()) {
          const Judgement judgement = judge(node, {other, other}, "0.5.2");
          EXPECT_EQ(judgement.verdict, Verdict::as_good)
              << judgement.why << ": " << age << ", " << age_of_others << ", " << restart_of_others
              << ", " << node.size();
          EXPECT_GT(judgement.memory, 0.4);
        }
      }
}

TEST(Judge, FindsALeak) {
  const auto other = healthy(100, 1000);
  auto node = healthy(100, windows_needed, "0.5.2");
  for (Window& window : node)
    if (window.release == "0.5.2") window.memory_kib += (window.number - windows_needed) * 10'240;
  EXPECT_EQ(judge(node, {other, other}, "0.5.2").verdict, Verdict::leaking);
  EXPECT_EQ(judge(node, {other, other}, "0.5.2").why,
            "uses 5.1 times as much memory as the other nodes");
  node.resize(2 * windows_needed);
  EXPECT_EQ(judge(node, {other, other}, "0.5.2").verdict, Verdict::as_good);
}

TEST(Judge, JudgesNoMemoryThatARowDoesNotTell) {
  const Window window =
      json::read<Window>(json::parse(R"({"number":7,"release":"0.5.1"})").value());
  EXPECT_EQ(window.memory_kib, 0U);
  auto node = healthy(0, windows_needed, "0.5.2"), other = healthy(0, 1000);
  for (std::vector<Window>* windows : {&node, &other})
    for (Window& one : *windows)
      if (one.release == "0.5.1") one.memory_kib = 0;
  EXPECT_EQ(judge(node, {other}, "0.5.2").verdict, Verdict::as_good);
  EXPECT_EQ(judge(node, {other}, "0.5.2").memory, 0);
}

TEST(Judge, ReadsWindowsAsTheyWereWritten) {
  const Window window{7, "0.5.1", 300, 2'000, true, 45'000};
  EXPECT_EQ(json::read<Window>(json::write(window)), window);
}

}  // namespace
}  // namespace mainstay::upgrade
