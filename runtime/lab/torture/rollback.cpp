// The fault "rollback" restores an earlier image of a node's disk, as the restore of a VM snapshot
// would. The other nodes still have every acknowledged write, so the node must recover from them.
//
// These functions belong to Nemesis, which injects the faults. `lab_` starts and kills the nodes,
// `courier_` sends requests, and evidence_.wrong() reports a violation. make_well() waits until all
// nodes have recovered.
#include <algorithm>
#include <csignal>
#include <system_error>

#include <fmt/format.h>

#include "runtime/lab/torture/nemesis.hpp"

namespace mainstay::torture {

namespace fs = std::filesystem;

namespace {

constexpr Millis rejoins_within{30'000};

// Replaces the contents of `directory` with those of `image`. The directory itself stays, because
// it may be a mount point.
std::error_code replace_content(const fs::path& directory, const fs::path& image) {
  std::error_code error;
  std::vector<fs::path> old;
  for (fs::directory_iterator at{directory, error}, end; !error && at != end; at.increment(error))
    old.push_back(at->path());
  for (const fs::path& one : old)
    if (!error) fs::remove_all(one, error);
  if (!error) fs::copy(image, directory, fs::copy_options::recursive, error);
  return error;
}

}  // namespace

// Copies the node's data directory to `image`, while the node is suspended so that the copy is
// consistent. Returns the reason for a failure, or "" on success.
std::string Nemesis::take_disk_image(std::uint32_t node, const fs::path& image) {
  sys::Process* process = lab_.process(node);
  if (process == nullptr) return "the node was not running";
  std::error_code error;
  const bool is_frozen = process->freeze();
  if (is_frozen) fs::copy(lab_.data(node), image, fs::copy_options::recursive, error);
  process->signal(SIGCONT);
  if (!is_frozen) return "the test could not suspend the node's process within one second";
  return error ? "the data directory could not be copied: " + error.message() : "";
}

// Returns the index of the last log entry that the node has applied, or 0 if it does not respond.
std::uint64_t Nemesis::applied_by(std::uint32_t node) {
  const auto seen = view(node);
  return seen ? number_at(*seen, "applied") : 0;
}

// Commits a barrier write while the node `absent` is down, and waits until all other nodes have
// applied it. The barrier follows every entry that `absent` helped to commit, so the other nodes
// then have all of those entries. Returns a log index at or after the barrier, or 0 on failure.
std::uint64_t Nemesis::replicate_without(std::uint32_t absent) {
  const Ask barrier{http::Method::put, "/v1/collections/torture-times/records/barrier", "1",
                    fmt::format("barrier-{}", struck_.size())};
  const Answer answer = courier_.ask_quietly(barrier, rejoins_within);
  if (!answer.good()) return 0;
  std::uint64_t index = 0;
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
    if (node != absent) index = std::max(index, applied_by(node));
  const bool everywhere = wait_until(rejoins_within, [&] {
    for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
      if (node != absent && applied_by(node) < index) return false;
    return true;
  });
  return everywhere ? index : 0;
}

// Lets the node run on for the duration of the fault, so that `image` becomes outdated. It then
// restarts the node from `image`, and checks that the node catches up.
void Nemesis::roll_back(InjectedFault& struck, const fs::path& image) {
  const std::uint32_t node = struck.node;
  idle(struck.fault.lasts);
  lab_.kill(node);
  const std::uint64_t index = replicate_without(node);
  if (index == 0) {
    evidence_.wrong(
        check::recovers,
        fmt::format("the other nodes did not commit a write while node {} was down", node));
    return;
  }
  if (const std::error_code error = replace_content(lab_.data(node), image)) {
    evidence_.wrong(check::recovers, "the test could not restore a disk image: " + error.message());
    return;
  }
  // The node may exit once to set its outdated data aside. That exit must not count as a violation.
  rolled_back_ = node;
  start(node);
  const bool caught_up =
      wait_until(rejoins_within, [&] { return applied_by(node) >= index || interrupted_; });
  if (!caught_up)
    evidence_.wrong(check::recovers,
                    fmt::format("node {} did not catch up within {} s after it was rolled back",
                                node, rejoins_within.count() / 1000));
  if (!caught_up || !make_well(rejoins_within)) return;
  // A node that detects the rollback moves its outdated data into the directory `evidence`. The
  // test deletes that directory, as an operator would. It would otherwise block the next automatic
  // recovery.
  std::error_code ignored;
  const bool was_set_aside = fs::remove_all(lab_.data(node) / "evidence", ignored) > 0;
  struck.note = was_set_aside ? "the node moved its outdated data away and rejoined the cluster"
                              : "the node caught up";
}

// Runs the whole fault. `struck` is its record, and a non-empty `left_out` marks it as skipped.
void Nemesis::rollback(InjectedFault& struck) {
  const fs::path image = lab_.home(struck.node) / "image";
  struck.left_out = take_disk_image(struck.node, image);
  if (struck.happened()) roll_back(struck, image);
  std::error_code ignored;  // Any remains are removed later with the node's directory.
  fs::remove_all(image, ignored);
}

}  // namespace mainstay::torture
