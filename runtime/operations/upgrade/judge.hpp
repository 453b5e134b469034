// Decides whether a node has become slower with a new release, or is leaking memory. Hosts differ
// in speed and in their other load. A node's latency is therefore taken relative to the other nodes
// at the same time, and that ratio is compared before and after the switch. These functions do no
// I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"

namespace mainstay::json {
class Fields;
}  // namespace mainstay::json

namespace mainstay::upgrade {

// The measurements of one node in one time window. The node measures the latencies with its own
// test requests. The windows start at the same times on all nodes, so windows with the same
// `number` can be compared.
struct Window {
  std::uint64_t number = 0;
  std::string release;
  std::uint64_t read_us = 0, write_us = 0;  // The median latencies, in microseconds.
  // True if the node was the leader. A leader responds faster, so its latencies are not compared.
  bool leads = false;
  // The memory in use at the end of the window, without file-backed pages. It is 0 if not measured.
  std::uint64_t memory_kib = 0;

  bool operator==(const Window&) const = default;
};
void fields(json::Fields& f, Window& window);

// A node's speed is judged once, by this many windows after its switch.
inline constexpr std::size_t windows_needed = 12;
inline constexpr std::size_t windows_kept = 5 * windows_needed;
inline constexpr Millis window_min{1'000};  // A shorter window is not meaningful.

enum class Verdict : std::uint8_t {
  unknown,       // There are not enough windows yet.
  incomparable,  // The node was always the leader, or was not measured with the old release.
  as_good,
  slower,
  leaking,
};
std::string_view to_string(Verdict verdict);

struct Judgement {
  Verdict verdict = Verdict::unknown;
  double reads = 1, writes = 1;  // The factors by which the latencies have grown.
  // The node's memory use relative to the highest use of the other nodes or of its old release. It
  // is 0 if not measured.
  double memory = 0;
  // The reason as a phrase about the node, such as "is slower: …". It is empty if the upgrade may
  // continue.
  std::string why = {};
};

// Judges a node that runs `release`, from its windows. `others` has the windows of each other node.
Judgement judge(const std::vector<Window>& node, const std::vector<std::vector<Window>>& others,
                const std::string& release);

}  // namespace mainstay::upgrade
