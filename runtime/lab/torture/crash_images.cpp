// The part of the class Nemesis (nemesis.hpp) that injects the fault "crash images". It records a
// node's disk writes, and notes which log entries the node has acknowledged at each point. Such a
// note is called a "promise". The fault then builds data directories ("images") as power failures
// would have left them, and opens each with the real store. No acknowledged data may be missing.
//
// `lab_` starts and kills the nodes, `evidence_` collects the violations, and CrashImages builds
// the images from the recording. A "position" is a number of recorded disk operations. Opened holds
// the last log index, the term and the vote that the store found in an image. view() returns a
// node's cluster status, and supervise() restarts nodes that have exited.
//
// `struck` is the record of the injected fault. Setting its field `left_out` marks the fault as
// skipped, and gives the reason.
#include <algorithm>
#include <fstream>
#include <system_error>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/lab/torture/crash_image.hpp"
#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/lab/torture/open_image.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace fs = std::filesystem;

namespace {

constexpr Millis open_within{60'000};
constexpr Millis ready_within{20'000};
// The size of the tmpfs that holds the images. It uses memory only as it fills.
constexpr std::uint64_t images_bytes_max = 6ULL << 30U;

// Opens an image in a child process of this program, because the store ends its process if it finds
// corruption.
Result<Opened> open_elsewhere(const fs::path& program, const fs::path& image, std::uint32_t node,
                              const fs::path& output) {
  std::error_code ignored;  // The file may not exist.
  fs::remove(output, ignored);
  sys::Command command{
      {program.string(), "--open-image", image.string(), "--image-node", std::to_string(node)}};
  command.output = output.string();
  TRY_ASSIGN(sys::Process process, sys::Process::start(command));
  const auto code = process.wait(open_within);
  std::ifstream file{output};
  const std::string text{std::istreambuf_iterator<char>{file}, {}};
  const auto line = text.rfind("opened ");
  if (code != 0 || line == std::string::npos)
    return fail(Errc::corrupt,
                fmt::format("exit code {}: {:.300}", code ? std::to_string(*code) : "none", text));
  return opened_of(text.substr(line));
}

}  // namespace

// Stops the node and copies its data directory as the base of the images. It then runs the node
// with recording turned on, restarts it without recording, and checks the images.
void Nemesis::crash_images(InjectedFault& struck) {
  const std::uint32_t node = struck.node;
  const auto seen = view(node);
  if (seen && number_at(*seen, "cluster_version_stored") > record::newest_version()) {
    struck.left_out = "the node's data has a newer format than this `mainstay` program can read";
    return;
  }
  const fs::path work = options_.directory / "images";
  const fs::path base = work / "base", recording = work / "recording";
  std::error_code error;
  fs::remove_all(work, error);
  fs::create_directories(work, error);
  // The images are kept in memory where that is permitted, so that copying them does not slow down
  // the nodes' disk.
  const bool mounted =
      lab_.network() != nullptr && mount_memory(work.string(), images_bytes_max).has_value();
  lab_.kill(node);
  fs::copy(lab_.data(node), base, fs::copy_options::recursive, error);
  std::vector<Promise> promises;
  if (error) {
    struck.left_out = "the data directory could not be copied: " + error.message();
  } else {
    start(node, recording);
    if (wait_until(ready_within, [&] { return ready(node); }))
      promises = watch_promises(node, struck.fault.lasts);
    if (promises.empty())
      struck.left_out =
          "there was nothing to check, because the node acknowledged no log entries while the test "
          "recorded its disk writes";
    lab_.kill(node);
  }
  start(node);
  if (struck.happened()) check_images(struck, promises, base, recording);
  if (mounted) unmount_memory(work.string());
  fs::remove_all(work, error);
}

// Polls the leader for `lasts`, and collects what `node` must have stored durably. The leader's
// match index for the node is a log index that the node has acknowledged. A node that leads or
// follows in a term must also have stored that term.
std::vector<Nemesis::Promise> Nemesis::watch_promises(std::uint32_t node, Millis lasts) {
  const Control* const control = lab_.control(node);
  ASSERT_MSG(control != nullptr, "a crash image needs the hook");
  std::vector<Promise> promises;
  const auto until = sys::system_clock().monotonic() + lasts;
  while (sys::system_clock().monotonic() < until && !interrupted_) {
    for (std::uint32_t other = 1; other <= lab_.nodes(); ++other) {
      const auto seen = view(other);
      if (!seen || text_of(*seen, "role") != "leader") continue;
      Promise promise;
      for (const json::Value& member : json::items_at(*seen, "members")) {
        if (number_at(member, "id") != node) continue;
        promise.index = std::min(number_at(member, "match"), number_at(*seen, "commit"));
      }
      // A leader may commit entries before its own log has them. If the recorded node is the
      // leader, only its term is therefore required to be durable.
      if (other == node) promise.index = 0;
      if (promise.index > 0 || other == node) promise.term = number_at(*seen, "term");
      // `recorded` counts the node's recorded disk operations. It is read after the response, so it
      // includes all writes that preceded the acknowledgement.
      promise.position = control->recorded;
      if (promise.term > 0) promises.push_back(promise);
    }
    idle(Millis{40});
  }
  return promises;
}

// Checks one simulated power failure. Reports a violation if the resulting data directory could not
// be `opened`, or lacks the log entry or term that the node had acknowledged (`promised`). It also
// reports a loss of the term or vote that was durable at an earlier point (`before`). `where`
// describes the failure in messages.
void Nemesis::judge_image(const std::string& where, const Result<Opened>& opened,
                          const Promise& promised, const Opened& before) {
  if (!opened) {
    evidence_.wrong(check::images, where + ": " + opened.error().message);
    return;
  }
  if (opened->last_index < promised.index || opened->term < promised.term)
    evidence_.wrong(
        check::images,
        fmt::format("{}: acknowledged data was lost. The node acknowledged entry {} and term {}, "
                    "but its log ends with entry {} in term {}",
                    where, promised.index, promised.term, opened->last_index, opened->term));
  if (opened->term < before.term ||
      (opened->term == before.term && before.vote != 0 && opened->vote != before.vote))
    evidence_.wrong(
        check::images,
        fmt::format(
            "{}: the node lost its stored Raft term or vote. After the simulated power failure, it "
            "has term {} and a vote for node {}. Before, it had term {} and a vote for node {}",
            where, opened->term, opened->vote, before.term, before.vote));
}

// Simulates power failures at several random positions in the recording of the node's disk writes.
// At each position, it builds one data directory (an "image") without any unsynced data and two
// with a random part of it. Each image must have everything that the node had acknowledged up to
// that position, as listed in `promises`.
void Nemesis::check_images(InjectedFault& struck, const std::vector<Promise>& promises,
                           const fs::path& base, const fs::path& recording) {
  const fs::path work = options_.directory / "images";
  const std::uint32_t node = struck.node;
  auto images = CrashImages::open(recording, lab_.data(node), base, work / "state");
  if (!images) {
    struck.left_out = images.error().message;
    return;
  }
  std::vector<std::uint64_t> positions;
  std::uint64_t end = 0;
  for (const Promise& promise : promises) end = std::max(end, promise.position);
  positions.reserve(options_.images);
  for (std::uint32_t i = 0; i < options_.images; ++i)
    positions.push_back(random_.between(1, std::max<std::uint64_t>(1, end)));
  std::sort(positions.begin(), positions.end());
  std::uint64_t built = 0, lost = 0;
  Opened before;  // The state that was already durable at an earlier position.
  for (const std::uint64_t position : positions) {
    if (interrupted_) break;
    if (const auto advanced = images->advance(position); !advanced) {
      evidence_.wrong(check::images, advanced.error().message);
      break;
    }
    Promise promised;
    for (const Promise& promise : promises) {
      if (promise.position > images->position()) continue;
      promised.index = std::max(promised.index, promise.index);
      promised.term = std::max(promised.term, promise.term);
    }
    for (const Kept kept : {Kept::nothing, Kept::some, Kept::some}) {
      const fs::path image = work / "image";
      std::error_code error;
      fs::remove_all(image, error);
      if (const auto made = images->build(image, kept, random_); !made) {
        // The build failed, usually for lack of space. The fault counts as skipped if no image was
        // built.
        (built == 0 ? struck.left_out : struck.note) = fmt::format(
            "the test could simulate only {} power failures: {}", built, made.error().message);
        return;
      }
      const auto opened = open_elsewhere(options_.program, image, node, work / "said");
      supervise();
      evidence_.count_examined(check::images);
      ++built;
      lost += images->unsynced();
      judge_image(fmt::format("node {}, simulated power failure after disk operation {}", node,
                              images->position()),
                  opened, promised, before);
      if (kept == Kept::nothing && opened) before = *opened;
    }
  }
  struck.note = fmt::format(
      "the test simulated {} power failures and checked for data loss against {} acknowledgements "
      "from the node. The failures affected {} "
      "writes that were not yet synced to disk",
      built, promises.size(), lost);
}

}  // namespace mainstay::torture
