// Carries out the plan: does each fault to the lab when its moment comes, undoes it, waits until
// every node is well again, and keeps what happened. Also what a service manager does: a node that
// ends is started again.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/torture/courier.hpp"
#include "runtime/torture/evidence.hpp"
#include "runtime/torture/lab.hpp"
#include "runtime/torture/open_image.hpp"
#include "runtime/torture/plan.hpp"
#include "runtime/torture/timeline.hpp"

namespace mainstay::torture {

namespace check {
inline constexpr const char* ends = "no node ends for another reason";
inline constexpr const char* recovers = "nodes are well after each fault";
inline constexpr const char* images = "crash images keep what was promised";
inline constexpr const char* transfers = "an empty node receives a snapshot";
inline constexpr const char* overload = "overload is shed without an election";
inline constexpr const char* zones_serve = "all zones serve while one link is cut";
inline constexpr const char* preferred = "the leader returns to the preferred zone";
inline constexpr const char* converges = "regions catch up after each fault";
inline constexpr const char* moves = "homes move when they are told to";
}  // namespace check

// A fault as it happened.
struct Struck {
  Fault fault;
  std::uint32_t node = 0;  // that it was done to; 0: all
  Millis from{}, healed{}, well{};
  std::string left_out;  // why, if it was
  std::string note;
  std::string site;                   // the zone or region that it was done to; "": none
  std::vector<std::string> releases;  // that the nodes ran then

  bool happened() const { return left_out.empty(); }
  std::string target() const;  // "node 2", "east" or "all"
};

struct SyncFailure {
  bool met = false;         // a sync of the process failed
  std::optional<int> code;  // how it ended; none: it went on
};
// Lets the next sync of a hooked process fail, and waits for that and for its end, `within` each.
SyncFailure fail_next_sync(Process& process, Control& control, Millis within);

class RegionPair;

struct NemesisOptions {
  std::filesystem::path directory;  // for recordings and images
  std::filesystem::path tool;       // this program, to open images
  std::uint64_t seed = 1;
  std::uint32_t images = 8;  // places of a recording at which disks are built, three each
  bool two_programs = false;
  // With true, returns when no client has a request under way. With false, the clients continue.
  std::function<void(bool)> pause_load = [](bool) {};
  RegionPair* regions = nullptr;  // must outlive the nemesis; null: the lab has one cluster
  bool judges_timing = true;      // False on a machine that has other work.
};

class TimeProbe;

// One thread: the one that made the lab.
class Nemesis {
 public:
  Nemesis(Lab& lab, Courier& courier, Evidence& evidence, const Timeline& timeline,
          const std::atomic<bool>& interrupted, const NemesisOptions& options);
  ~Nemesis();

  // Waits for its moment, does it, and returns when all is well again; false: it is not, or the run
  // was interrupted.
  bool strike(const Fault& fault);
  // Waits until then, and starts nodes that end.
  void idle_until(Millis since_begin);
  // Everything as it was; true when all nodes are ready voters that have caught up, within
  // `patience`.
  bool make_well(Millis patience);
  // Takes a new cluster to version 1, so that any release can start on its nodes; false: it did
  // not.
  bool allow_first_release();
  // All nodes hold the same by their own word: voters all, applied equally, hashes agreed.
  bool agreed(Millis patience);
  // What each node says that it runs; "?": it says nothing.
  std::vector<std::string> releases();

  // Waits for a leader in the zone with the highest priority, and reports if none comes.
  void check_preferred_leader();
  // Starts north, and lets south join it from a backup. Errors: unavailable, io_error.
  Result<void> pair_regions();

  const std::vector<Struck>& struck() const { return struck_; }

 private:
  using Act = std::function<void(Struck&)>;
  std::string obstacle(const Fault& fault) const;
  void choose_programs(const Struck& struck);
  void act(Struck& struck);
  void act_on_process(Struck& struck);
  void act_on_network(Struck& struck);
  void act_on_disk(Struck& struck);

  void kill_all(Struck& struck);
  void drain(std::uint32_t node, Struck& struck);
  // One after the other, each when all are well. False: they were not, and the next were spared.
  bool drain_in_turn(const std::vector<std::uint32_t>& nodes, Struck& struck);
  void membership(Struck& struck);
  void flap(Struck& struck);
  void sync_error(Struck& struck);

  // The version of the cluster.
  void finalize(Struck& struck);
  void downgrade(Struck& struck);
  bool go_to_version(std::uint64_t to);
  std::uint64_t newest_version();        // that all members can apply; 0: one of them is not linked
  bool all_have(std::uint64_t version);  // and hold nothing of a later one

  // Crash images (crash_images.cpp).
  struct Promise {
    std::uint64_t position = 0;  // of the recording: from here on it holds
    std::uint64_t index = 0, term = 0;
  };
  void crash_images(Struck& struck);
  std::vector<Promise> watch_promises(std::uint32_t node, Millis lasts);
  void check_images(Struck& struck, const std::vector<Promise>& promises,
                    const std::filesystem::path& base, const std::filesystem::path& recording);
  // `before`: the least that an earlier moment had made durable.
  void judge_image(const std::string& where, const Result<Opened>& opened, const Promise& promised,
                   const Opened& before);

  // Days and years (time_faults.cpp).
  void clock_jump(Struck& struck);
  void skip_time(Struck& struck);
  void set_true_clocks();
  // Checks the timestamps of new writes for this long, and then the retries of earlier writes.
  void probe_for(Millis time);

  // An earlier disk image (rollback.cpp).
  void rollback(Struck& struck);
  // Returns why there is no image, or "".
  std::string take_disk_image(std::uint32_t node, const std::filesystem::path& image);
  void roll_back(Struck& struck, const std::filesystem::path& image);
  // Waits until all other nodes hold every committed entry. Returns the index of such an entry, or
  // 0 if they do not get there.
  std::uint64_t replicate_without(std::uint32_t absent);
  std::uint64_t applied_by(std::uint32_t node);

  void overload(Struck& struck);  // overload.cpp

  // A lost disk (replacement.cpp).
  void replace(Struck& struck);
  // Makes sure that no node can send the beginning of the log any more.
  bool cut_logs();
  std::int64_t metric_of(std::uint32_t node, std::string_view name);

  // Zones and regions (site_faults.cpp).
  void act_on_site(Struck& struck);
  void link_sites(std::uint32_t from, std::uint32_t to, const Link& link);
  void cut_site(std::uint32_t site, bool in, bool out);
  void kill_site(std::uint32_t site);
  void cut_zone_link(Struck& struck, std::uint32_t zone);
  void hand_over(Struck& struck);
  void take_over(Struck& struck);
  // Reports unless this region becomes the primary and accepts writes to its homes.
  void await_primary(Struck& struck, std::uint32_t region);
  void await_regions(const Struck& struck);
  // The only cluster, or the primary region.
  std::vector<std::uint32_t> leading_cluster() const;

  // The operator of two regions (pairing.cpp).
  Result<void> start_region(std::uint32_t region);
  // Runs this program against a region, and returns its output. Errors: unavailable.
  Result<std::string> run_tool(std::uint32_t region, const std::vector<std::string>& words);
  // Repeats the command until it succeeds. Errors: that of the last attempt.
  Result<void> insist(std::uint32_t region, const std::vector<std::string>& words);

  std::optional<json::Value> view(std::uint32_t node);
  std::uint32_t leader(Millis patience);  // 0: none
  bool ready(std::uint32_t node);
  bool all_voters();  // by every node's word
  void start(std::uint32_t node, const std::filesystem::path& recording = {});
  void supervise();
  bool wait_until(Millis patience, const std::function<bool()>& done);
  void idle(Millis time);
  void link_all(const Link& link);
  void link_pair(std::uint32_t a, std::uint32_t b, const Link& link);
  void cut_from_others(std::uint32_t node, bool in, bool out);

  Lab& lab_;
  Courier& courier_;
  Evidence& evidence_;
  const Timeline& timeline_;
  const std::atomic<bool>& interrupted_;
  const NemesisOptions options_;
  SeededRandom random_;
  std::vector<Struck> struck_;
  std::string one_version_;  // why the cluster's version cannot change; "": it can
  // Nodes whose data may hold something of a later version than 1: no earlier release starts there.
  std::set<std::uint32_t> later_data_;
  std::uint32_t faulty_disk_ = 0;  // the node that may end because of it; 0: none
  std::uint32_t rolled_back_ = 0;  // the node that may exit to set its data aside; 0: none
  std::uint32_t primary_ = north;  // the region that should hold the homes
  Millis skipped_{0};              // how far the true time of the nodes is ahead of this machine's
  const std::unique_ptr<TimeProbe> probe_;
  std::map<std::uint32_t, MonotonicTime> start_again_;
};

}  // namespace mainstay::torture
