// The part of the class Nemesis (nemesis.hpp) that runs the step "replace" of a torture run. A
// follower loses its disk after the old log entries were discarded. It must then receive a snapshot
// while the clients keep writing.
//
// `lab_` starts and kills the nodes, `courier_` sends requests, and evidence_.wrong() reports a
// violation. `struck` is the record of the fault. Every wait ends early if `interrupted_` is set.
#include <system_error>

#include <fmt/format.h>

#include "runtime/lab/torture/nemesis.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis replaced_within{30'000};
// A node with services or actors keeps its whole log for this long after it starts.
constexpr Millis log_held_for{60'000};
// These filler records are together larger than the recent log entries that a leader keeps in
// memory. The leader therefore cannot bring the empty node up to date from that memory.
constexpr int ballast_records = 20;
constexpr std::size_t ballast_bytes = 250'000;

}  // namespace

// Returns the value of a node's metric, or 0 if the node does not report it.
std::int64_t Nemesis::metric_of(std::uint32_t node, std::string_view name) {
  const Answer answer = courier_.ask_node(node, {http::Method::get, "/metrics"});
  const std::string label = fmt::format("\n{} ", name);
  const std::size_t at = answer.body.find(label);
  if (!answer.good() || at == std::string::npos) return 0;
  const std::string_view rest = std::string_view{answer.body}.substr(at + label.size());
  return signed_in(rest.substr(0, rest.find_first_not_of("0123456789")));
}

// Writes the filler records, and waits until every node has discarded the start of its log. An
// empty node can then catch up only from a snapshot. Returns false on a failure or a timeout.
bool Nemesis::cut_logs() {
  for (int number = 0; number < ballast_records; ++number) {
    const std::string key = fmt::format("ballast-{}", number);
    const Ask put{http::Method::put, "/v1/collections/torture-times/records/" + key,
                  fmt::format("\"{}\"", std::string(ballast_bytes, 'x')), key};
    if (!courier_.ask_quietly(put, replaced_within).good()) return false;
  }
  return wait_until(log_held_for + replaced_within, [this] {
    for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
      if (metric_of(node, "mainstay_log_first_index") <= 1) return interrupted_.load();
    return true;
  });
}

void Nemesis::replace(InjectedFault& struck) {
  if (!cut_logs())
    return evidence_.wrong(check::transfers, "the nodes did not discard their old log entries");
  const std::uint32_t leading = leader(replaced_within);
  // The target is the node after the leader.
  std::uint32_t node = leading % lab_.nodes() + 1;
  // One node's data directory is a small tmpfs for the "disk full" fault. That node is skipped,
  // because its mount point cannot be removed.
  if (node == lab_.small_disk()) node = node % lab_.nodes() + 1;
  struck.node = node;
  lab_.kill(node);
  std::error_code error;
  std::filesystem::remove_all(lab_.data(node), error);
  if (error)
    return evidence_.wrong(check::transfers, "the test could not empty a disk: " + error.message());
  start(node);
  evidence_.count_examined(check::transfers);
  const bool installed = wait_until(replaced_within, [&] {
    return metric_of(node, "mainstay_snapshots_installed_total") > 0 || interrupted_;
  });
  if (!installed)
    evidence_.wrong(check::transfers,
                    fmt::format("node {} did not install a snapshot within {} s after it had lost "
                                "its disk",
                                node, replaced_within.count() / 1000));
}

}  // namespace mainstay::torture
