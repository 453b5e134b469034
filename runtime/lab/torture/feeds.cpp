// A client of the torture test that reads the change feed. It checks that it sees each change
// exactly once and in order, whichever node responds.
//
// The load calls a Worker's step() repeatedly, and its finish() once at the end. `courier_` sends
// the requests, and evidence_.wrong() reports a violation.
#include <unordered_map>

#include <fmt/format.h>

#include "runtime/lab/torture/worker.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr int wait_ms = 200;  // The wait time of each long poll.

class FeedReader final : public Worker {
 public:
  FeedReader(Courier& courier, Evidence& evidence, FeedSums& sums, std::string name,
             const std::atomic<bool>& interrupted, Millis stuck_max)
      : Worker{courier, evidence},
        sums_{sums},
        name_{std::move(name)},
        interrupted_{interrupted},
        stuck_max_{stuck_max} {}

  void step() override { read(UINT64_MAX); }

  // Reads the feed up to `revision`, and compares the result with the records. It then stores a
  // summary in `sums_`, so that the test can compare all readers.
  void finish(std::uint64_t revision) override {
    MonotonicTime moved = sys::monotonic_now();
    while (next_ < revision && !interrupted_) {
      const std::uint64_t before = next_;
      const bool served = read(revision);
      const MonotonicTime now = sys::monotonic_now();
      if (next_ > before) moved = now;
      if (served && now - moved < stuck_max_) continue;
      evidence_.wrong(check::feed,
                      fmt::format("{} stalled at revision {} and never reached revision {}", name_,
                                  next_, revision));
      break;
    }
    for (const char* collection : {"torture-registers", "torture-counters", "torture-pairs"})
      if (next_ >= revision) compare_ends(collection, revision);
    const std::lock_guard guard{sums_.mutex};
    sums_.of_reader[name_] = {changes_, set_changes_, hash_.digest()};
  }

 private:
  // Checks that the last change seen for each record is that record's latest change up to
  // `revision`.
  void compare_ends(const std::string& collection, std::uint64_t revision) {
    std::string after;
    do {
      const Answer answer = courier_.ask(
          {http::Method::get,
           fmt::format("/v1/collections/{}/records?limit=1000&after={}", collection, after)});
      const json::Value page = object_in(answer.body);
      const json::Value* rows = page.find("records");
      if (rows == nullptr) return;
      compare_ends_of(*rows, collection, revision);
      after = text_of(page, "next");
    } while (!after.empty());
  }

  void compare_ends_of(const json::Value& rows, const std::string& collection,
                       std::uint64_t revision) {
    for (const json::Value& row : rows.items()) {
      const std::uint64_t version = number_at(row, "version");
      const std::uint64_t seen = versions_[collection + " " + text_of(row, "key")];
      if (number_at(row, "revision") <= revision && seen != version)
        evidence_.wrong(check::feed,
                        fmt::format("{} missed changes to the record {} {}. It saw version {}, but "
                                    "the latest version is {}",
                                    name_, collection, text_of(row, "key"), seen, version));
    }
  }

  // Reads one page, and ignores the changes after revision `last`. Returns false if the node
  // rejected the request.
  bool read(std::uint64_t last) {
    const Answer answer = courier_.ask(
        {http::Method::get,
         fmt::format("/v1/changes?collection=torture-registers,torture-set,torture-counters,"
                     "torture-pairs,torture-ledger&limit=500&after={}&wait={}",
                     next_, wait_ms)});
    if (answer.status == 0) return true;  // No node responded, so the next call retries.
    if (!answer.good()) {
      evidence_.wrong(check::feed,
                      fmt::format("{} could not read the feed after revision {}: {} {:.200}", name_,
                                  next_, answer.status, answer.body));
      return false;
    }
    const json::Value page = object_in(answer.body);
    if (const json::Value* changes = page.find("changes"); changes != nullptr)
      for (const json::Value& change : changes->items()) take(change, last, answer.node);
    next_ = std::max(next_, number_at(page, "next"));
    return true;
  }

  // Checks and counts one change, unless it is after revision `last`. A commit has one revision and
  // may have several changes. `position` is the change's index in its commit, and `of` is their
  // total number.
  void take(const json::Value& change, std::uint64_t last, std::uint32_t node) {
    const std::uint64_t revision = number_at(change, "revision");
    const std::uint64_t position = number_at(change, "position");
    const std::uint64_t of = number_at(change, "of");
    if (revision > last) return;
    evidence_.count_examined(check::feed);
    // The first change of a commit must have index 0 (`position`) and a later revision than the
    // previous commit. Each further change must have the same revision and the next index.
    const bool in_order = left_ == 0 ? revision > revision_ && position == 0
                                     : revision == revision_ && position == position_ + 1;
    if (!in_order)
      evidence_.wrong(
          check::feed,
          fmt::format("{} at node {}: the feed is out of order. The reader received revision {}, "
                      "position {} of {}. The previous change was revision {}, position {}, and "
                      "that revision had {} changes left",
                      name_, node, revision, position, of, revision_, position_, left_));
    // Every write increases the record's version by one, including a deletion.
    const std::uint64_t version = number_at(change, "version");
    std::uint64_t& seen = versions_[text_of(change, "collection") + " " + text_of(change, "key")];
    if (version != seen + 1)
      evidence_.wrong(
          check::feed,
          fmt::format("{} at node {}: the feed skipped or repeated a "
                      "version. Version {} of the record {} {} came directly after version {}",
                      name_, node, version, text_of(change, "collection"), text_of(change, "key"),
                      seen));
    seen = version;
    revision_ = revision;
    position_ = position;
    left_ = of > position ? of - position - 1 : 0;
    ++changes_;
    if (text_of(change, "collection") == "torture-set") ++set_changes_;
    hash_.update(fmt::format("{} {} {} {} {}\n", revision, position, text_of(change, "collection"),
                             text_of(change, "key"), version));
  }

  FeedSums& sums_;
  const std::string name_;
  const std::atomic<bool>& interrupted_;
  const Millis stuck_max_;
  // The revision after which the next request continues.
  std::uint64_t next_ = 0;
  // The revision of the last change seen, its index within its commit, and the number of changes in
  // that commit that have not been seen yet.
  std::uint64_t revision_ = 0, position_ = 0, left_ = 0;
  // The number of all changes seen, and of those in the collection "torture-set".
  std::uint64_t changes_ = 0, set_changes_ = 0;
  // The latest version seen of each record.
  std::unordered_map<std::string, std::uint64_t> versions_;
  // A hash of all changes seen, which must be equal for all readers.
  Hash128Stream hash_;
};

}  // namespace

std::unique_ptr<Worker> feed_reader(Courier& courier, Evidence& evidence, FeedSums& sums,
                                    const std::string& name, const std::atomic<bool>& interrupted,
                                    Millis stuck_max) {
  return std::make_unique<FeedReader>(courier, evidence, sums, name, interrupted, stuck_max);
}

}  // namespace mainstay::torture
