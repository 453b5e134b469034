// Runs a small number of simulator seeds, as a check for every change. Use mainstay-sim to run
// more.
#include <iostream>
#include <sstream>

#include <gtest/gtest.h>

#include "runtime/base/log.hpp"
#include "tests/harness/effort.hpp"
#include "tests/harness/replay_recording.hpp"
#include "tests/sim/runner.hpp"

namespace mainstay::sim {
namespace {

RunSummary run_seeds(RunOptions options) {
  start_logging({LogLevel::error, false});
  options.jobs = 2;
  RunSummary summary = run(options, &std::cout);
  std::cout << closing_line(summary) << std::endl;
  return summary;
}

TEST(Simulator, ThreeToSevenNodes) {
  RunOptions options;
  options.seeds = harness::effort(300);
  const RunSummary summary = run_seeds(options);
  EXPECT_EQ(summary.failures, 0u);
  EXPECT_EQ(summary.seeds, options.seeds);
  // The injected faults must not stop the cluster from doing work, because a simulation in which
  // nothing happens proves nothing.
  EXPECT_GT(summary.acknowledged, 20 * options.seeds);
  EXPECT_GT(summary.faults, 10 * options.seeds);
  EXPECT_GT(summary.changes, 40 * options.seeds);
  EXPECT_GT(summary.quarantines, 0u);
  EXPECT_LT(summary.undecided, options.seeds / 10);
}

TEST(Simulator, LivenessAtEverySize) {
  for (const std::uint32_t nodes : {3u, 4u, 5u, 7u}) {
    RunOptions options;
    options.first = 1'000'000;
    options.seeds = harness::effort(40);
    options.nodes = nodes;
    options.liveness = true;
    EXPECT_EQ(run_seeds(options).failures, 0u) << nodes << " nodes";
  }
}

// A zone seed simulates about 20 seconds, so it takes much longer than the others.
TEST(Simulator, LeadershipSettlesAcrossZones) {
  RunOptions options;
  options.seeds = harness::effort(8);
  options.zones = true;
  const RunSummary summary = run_seeds(options);
  EXPECT_EQ(summary.failures, 0u);
  EXPECT_EQ(summary.seeds, options.seeds);
}

// Each of these seeds reaches a case that occurs once in thousands of seeds. The listed line in its
// transcript proves that. Adding a random draw to the harness changes which seeds reach the cases.
// To find another seed, search the output of `mainstay-sim --replay SEED` for the line.
TEST(Simulator, RareCases) {
  start_logging({LogLevel::error, false});
  const std::pair<std::uint64_t, const char*> cases[] = {
      {5, "as a follower's rows"},
      {4'923, "compacts between the receipt of a snapshot and its installation"},
      {23'892'675, "one entry dropped an index and then its collection"},
      {13'067, "meets a later version after the faults"},
      {64'196, "starts in quarantine before it is replaced"}};
  for (const auto& [seed, line] : cases) {
    std::ostringstream transcript;
    const harness::SeedResult result = harness::run_seed({seed, 0, false, &transcript});
    EXPECT_FALSE(result.failed) << "seed " << seed << ": " << result.what;
    EXPECT_NE(transcript.str().find(line), std::string::npos)
        << "seed " << seed << " no longer reaches its case: " << line;
  }
}

// Every tenth seed goes straight to the two newest cluster versions. Some of these seeds must
// declare collections on both sides of a downgrade, and must run the previous release in between.
TEST(Simulator, TheNewestVersionIsLeftAndReachedAgain) {
  start_logging({LogLevel::error, false});
  bool has_declared = false;
  bool has_rolled_back = false;
  for (std::uint64_t seed = 4; seed < 1000 && !(has_declared && has_rolled_back); seed += 10) {
    std::ostringstream transcript;
    const harness::SeedResult result = harness::run_seed({seed, 0, false, &transcript});
    ASSERT_FALSE(result.failed) << "seed " << seed << ": " << result.what;
    const std::string text = transcript.str();
    const std::size_t downgrade = text.find("is asked for version 5");
    has_rolled_back |= text.find("gets the older release", downgrade) != std::string::npos;
    has_declared |= text.contains("omit settings in versions 6, 5, 6");
  }
  EXPECT_TRUE(has_declared);
  EXPECT_TRUE(has_rolled_back);
}

// In every tenth seed, the cluster takes writes at version 1, and the first restarted node that
// leads raises the version. No leader is told of its links before that, so a raise that waited for
// all members would never happen.
TEST(Simulator, AQuorumRaisesOldDataToTheFloor) {
  start_logging({LogLevel::error, false});
  std::uint64_t raised = 0;
  for (std::uint64_t seed = 9; seed < 200; seed += 10) {
    std::ostringstream transcript;
    const harness::SeedResult result = harness::run_seed({seed, 0, false, &transcript});
    ASSERT_FALSE(result.failed) << "seed " << seed << ": " << result.what;
    const std::string text = transcript.str();
    const bool is_raised = text.contains("reaches the floor at revision");
    raised += is_raised && !text.contains("reaches the floor at revision 0") ? 1 : 0;
  }
  EXPECT_GE(raised, 5u);
}

TEST(Simulator, SameSeedSameTrace) {
  RunOptions options;
  options.first = 2'000'000;
  options.seeds = harness::effort(60);
  options.twice = true;
  EXPECT_EQ(run_seeds(options).failures, 0u);
}

TEST(Simulator, OtherSeedOtherTrace) {
  EXPECT_NE(harness::run_seed({1, 0, false, nullptr}).trace_hash,
            harness::run_seed({2, 0, false, nullptr}).trace_hash);
}

// A node's recorded inputs are encoded, decoded and replayed in a fresh Raft core. That core must
// end in the same state as the node.
TEST(InputRing, RecordingReplays) {
  harness::Simulation simulation{{3, 3, false, nullptr}};
  ASSERT_FALSE(harness::run(simulation).failed);
  std::size_t replayed = 0;
  for (const NodeId id : simulation.node_ids()) {
    const std::string bytes = simulation.node(id).recording();
    const auto recording = consensus::decode_recording(bytes);
    ASSERT_TRUE(recording.has_value());
    std::ostringstream text;
    const consensus::Status status = harness::replay(*recording, text);
    EXPECT_EQ(status.term, simulation.node(id).core().term());
    EXPECT_EQ(status.last, simulation.node(id).core().status().last);
    replayed += text.str().size() > 1000 ? 1 : 0;
    std::string broken = bytes;
    broken[broken.size() / 2] ^= 1;
    EXPECT_FALSE(consensus::decode_recording(broken).has_value());
  }
  EXPECT_GT(replayed, 0u);
}

TEST(InputRing, ALeaderThatCompactedItsOwnTermReplays) {
  harness::Simulation simulation{{3, 3, false, nullptr}};
  ASSERT_FALSE(harness::run(simulation).failed);
  std::size_t leaders = 0;
  for (const NodeId id : simulation.node_ids()) {
    consensus::Checkpoint start =
        consensus::decode_recording(simulation.node(id).recording()).value().start;
    start.status = simulation.node(id).core().status();
    if (start.status.role != consensus::CoreRole::leader) continue;
    ++leaders;
    start.status.first = start.status.last + 1;
    start.start_term = start.status.term;
    start.terms.clear();
    std::ostringstream text;
    const consensus::Status status = harness::replay({start, {}, {}}, text);
    EXPECT_EQ(status.role, consensus::CoreRole::leader);
    EXPECT_EQ(status.last, start.status.last);
  }
  EXPECT_GT(leaders, 0u);
}

}  // namespace
}  // namespace mainstay::sim
