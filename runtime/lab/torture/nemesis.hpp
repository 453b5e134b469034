// The Nemesis injects the faults of a plan (plan.hpp) into a Lab, which runs the nodes under test.
// It starts each fault at its scheduled time, undoes it, waits until all nodes are healthy again,
// and records the result. Like a service manager, it also restarts any node that exits.
//
// It sends its own requests through a Courier, takes the time of the run from the Timeline, and
// reports violations to the Evidence. The "hook" is a library that is preloaded into each node to
// inject disk and clock faults. A run may use two releases, of which the "other" release is the
// earlier one.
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
#include "runtime/lab/torture/courier.hpp"
#include "runtime/lab/torture/evidence.hpp"
#include "runtime/lab/torture/lab.hpp"
#include "runtime/lab/torture/open_image.hpp"
#include "runtime/lab/torture/plan.hpp"
#include "runtime/lab/torture/timeline.hpp"

namespace mainstay::torture {

// The names of the checks that the Nemesis reports to the Evidence.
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

// The record of one injected fault.
struct InjectedFault {
  Fault fault;
  std::uint32_t node = 0;  // The affected node, or 0 for all nodes.
  // The times since the start of the run at which the fault began, was undone, and all nodes were
  // healthy again.
  Millis from{}, healed{}, well{};
  std::string left_out;  // If the fault was skipped, the reason.
  std::string note;
  std::string site;                   // The affected zone or region, if any.
  std::vector<std::string> releases;  // The release that each node ran afterwards.

  bool happened() const { return left_out.empty(); }
  std::string target() const;  // Returns a text such as "node 2", "east" or "all".
};

struct SyncFailure {
  bool met = false;         // True if the process made a sync, which then failed.
  std::optional<int> code;  // The exit code, or nullopt if the process kept running.
};
// Makes the next disk sync of a process fail, through the preloaded hook. Waits at most `within`
// for that sync, and as long again for the process to exit.
SyncFailure fail_next_sync(sys::Process& process, Control& control, Millis within);

class RegionPair;

struct NemesisOptions {
  std::filesystem::path directory;  // The directory for recordings and crash images.
  std::filesystem::path program;    // The path of this program, which opens the images.
  std::filesystem::path tool;       // The path of `mainstay`, which operates the regions.
  std::uint64_t seed = 1;
  // A crash image is a data directory as a power failure could have left it. This is the number of
  // points in a node's recorded disk operations at which a failure is simulated. Each point gets
  // three images: one without any unsynced data, and two with a random part of it.
  std::uint32_t images = 8;
  // True if the nodes may switch between the executables of two releases.
  bool two_programs = false;
  // Pauses or resumes the client load. With true, it returns when no request is in flight.
  std::function<void(bool)> pause_load = [](bool) {};
  // Null if the lab has a single cluster. Otherwise, it must outlive the Nemesis.
  RegionPair* regions = nullptr;
  // If false, checks that depend on timing are skipped, for a busy machine.
  bool judges_timing = true;
};

class TimeProbe;

// Only the thread that created the Lab may use this class.
class Nemesis {
 public:
  Nemesis(Lab& lab, Courier& courier, Evidence& evidence, const Timeline& timeline,
          const std::atomic<bool>& interrupted, const NemesisOptions& options);
  ~Nemesis();

  // Waits for the fault's scheduled time, injects it, and waits for recovery. Returns false if the
  // nodes did not recover or the run was interrupted.
  bool strike(const Fault& fault);
  // Waits until this time after the start of the run. Meanwhile, it restarts nodes that exit.
  void idle_until(Millis since_begin);
  // Undoes all faults. Returns true if, within `patience`, all nodes are ready voters that have
  // caught up.
  bool make_well(Millis patience);
  // Lowers a new cluster to record::version_floor, and restarts its nodes one by one. The earlier
  // release can then start on their data. Returns false on failure.
  bool allow_earlier_release();
  // Returns true if, within `patience`, all nodes report that they are voters and that their state
  // hashes match at the same log index.
  bool agreed(Millis patience);
  // Returns the release that each node reports, or "?" for a node that does not respond.
  std::vector<std::string> releases();

  // Waits for a leader in the zone with the highest priority, and reports a violation if none is
  // elected.
  void check_preferred_leader();
  // Starts region north, and creates region south from a backup of it. Fails with `unavailable` or
  // `io_error`.
  Result<void> pair_regions();

  // Returns the records of all faults so far, including the skipped ones.
  const std::vector<InjectedFault>& struck() const { return struck_; }

 private:
  using Act = std::function<void(InjectedFault&)>;
  // Returns the reason why the fault must be skipped, or "" if it can be injected.
  std::string obstacle(const Fault& fault) const;
  // For each node that this fault stops, chooses the release with which the node will restart.
  void choose_programs(const InjectedFault& struck);
  // act() injects the fault by calling the function for its kind. Each of these functions returns
  // when the fault has lasted its time. It notes the outcome in `struck`, which is the fault's
  // record. make_well() then undoes the fault.
  void act(InjectedFault& struck);
  void act_on_process(InjectedFault& struck);
  void act_on_network(InjectedFault& struck);
  void act_on_disk(InjectedFault& struck);

  void kill_all(InjectedFault& struck);
  void drain(std::uint32_t node, InjectedFault& struck);
  // Drains and restarts the nodes one by one, waiting for recovery after each. Returns false if the
  // cluster did not recover, and then skips the remaining nodes.
  bool drain_in_turn(const std::vector<std::uint32_t>& nodes, InjectedFault& struck);
  // Removes a follower from the cluster, and adds it again.
  void membership(InjectedFault& struck);
  // Repeatedly cuts a node off from the others, and reconnects it.
  void flap(InjectedFault& struck);
  // Makes one disk sync of the node fail, and checks that the node exits.
  void sync_error(InjectedFault& struck);

  // Faults that change the cluster version. finalize() moves all nodes to the later release and
  // raises the version. downgrade() lowers it to the floor, and moves some nodes to the other
  // release.
  void finalize(InjectedFault& struck);
  void downgrade(InjectedFault& struck);
  // Requests this cluster version, and waits until all nodes have it. Reports a violation and
  // returns false if they do not. It also returns false if the run is interrupted.
  bool go_to_version(std::uint64_t to);
  // Returns the highest cluster version that all members support, or 0 if a member is disconnected.
  std::uint64_t newest_version();
  // Returns true if all nodes run this cluster version and store no data of a later one.
  bool all_have(std::uint64_t version);

  // Crash images (crash_images.cpp) are data directories as a power failure could have left them.
  //
  // A Promise is a log index and a term that a node has acknowledged, and that must therefore
  // survive a crash.
  struct Promise {
    // The log entry and the term must survive any crash after this many recorded disk operations.
    std::uint64_t position = 0;
    std::uint64_t index = 0, term = 0;
  };
  void crash_images(InjectedFault& struck);
  std::vector<Promise> watch_promises(std::uint32_t node, Millis lasts);
  void check_images(InjectedFault& struck, const std::vector<Promise>& promises,
                    const std::filesystem::path& base, const std::filesystem::path& recording);
  // Checks one opened image. `before` is the state that was already durable at an earlier position.
  void judge_image(const std::string& where, const Result<Opened>& opened, const Promise& promised,
                   const Opened& before);

  // Faults that shift clocks by days or years (time_faults.cpp).
  void clock_jump(InjectedFault& struck);
  void skip_time(InjectedFault& struck);
  // Removes any injected clock error. Each node's clock is then ahead of this machine's by exactly
  // the simulated time that has passed (`skipped_`).
  void set_true_clocks();
  // For the duration `time`, checks the timestamps of new writes. It then checks the retries of
  // earlier writes.
  void probe_for(Millis time);

  // Rolling a node back to an earlier disk image (rollback.cpp). rollback() is the whole fault. It
  // calls take_disk_image(), and then roll_back() to restart the node from that image.
  void rollback(InjectedFault& struck);
  // Copies the node's data to `image`. Returns the reason for a failure, or "" on success.
  std::string take_disk_image(std::uint32_t node, const std::filesystem::path& image);
  void roll_back(InjectedFault& struck, const std::filesystem::path& image);
  // Waits until all nodes except `absent` have applied every entry that was committed before the
  // call. Returns a log index at or after those entries, or 0 on failure.
  std::uint64_t replicate_without(std::uint32_t absent);
  // Returns the index of the last log entry that the node has applied, or 0 if it does not respond.
  std::uint64_t applied_by(std::uint32_t node);

  void overload(InjectedFault& struck);  // Defined in overload.cpp.

  // Replacing a node whose disk is lost (replacement.cpp).
  void replace(InjectedFault& struck);
  // Makes all nodes discard the beginning of their logs, so that an empty node needs a snapshot.
  bool cut_logs();
  std::int64_t metric_of(std::uint32_t node, std::string_view name);

  // Faults of zones and regions (site_faults.cpp).
  void act_on_site(InjectedFault& struck);
  void link_sites(std::uint32_t from, std::uint32_t to, const Link& link);
  void cut_site(std::uint32_t site, bool in, bool out);
  void kill_site(std::uint32_t site);
  void cut_zone_link(InjectedFault& struck, std::uint32_t zone);
  void hand_over(InjectedFault& struck);
  void take_over(InjectedFault& struck);
  // Waits until this region is the primary and accepts writes to the collections that it owns (its
  // homes). Reports a violation otherwise.
  void await_primary(InjectedFault& struck, std::uint32_t region);
  // Checks after a fault that both regions catch up, and that the primary accepts writes to the
  // collections that only it may write (its homes).
  void await_regions(const InjectedFault& struck);
  // Returns the nodes of the only cluster, or of the primary region.
  std::vector<std::uint32_t> leading_cluster() const;

  // The operator's commands for a pair of regions (pairing.cpp).
  Result<void> start_region(std::uint32_t region);
  // Runs the `mainstay` tool against a region, and returns its output. Fails with `unavailable`.
  Result<std::string> run_tool(std::uint32_t region, const std::vector<std::string>& words);
  // Repeats the command until it succeeds or times out. Returns the error of the last attempt.
  Result<void> insist(std::uint32_t region, const std::vector<std::string>& words);

  // Returns the node's response to GET /v1/cluster, or nullopt if that request fails.
  std::optional<json::Value> view(std::uint32_t node);
  std::uint32_t leader(Millis patience);  // Returns 0 if no leader is found in time.
  bool ready(std::uint32_t node);
  bool all_voters();  // Returns true if every node reports that all members are voters.
  void start(std::uint32_t node, const std::filesystem::path& recording = {});
  // Restarts the nodes that have exited, and reports each unexpected exit as a violation.
  void supervise();
  // Both functions keep calling supervise() while they wait. wait_until() returns false on a
  // timeout.
  bool wait_until(Millis patience, const std::function<bool()>& done);
  void idle(Millis time);
  // Apply the network faults in `link` between all nodes, or between two nodes, in both directions.
  void link_all(const Link& link);
  void link_pair(std::uint32_t a, std::uint32_t b, const Link& link);
  // Drops the packets from the other nodes to `node` if `in` is true, and those from `node` to the
  // other nodes if `out` is true.
  void cut_from_others(std::uint32_t node, bool in, bool out);

  Lab& lab_;
  Courier& courier_;
  Evidence& evidence_;
  const Timeline& timeline_;
  const std::atomic<bool>& interrupted_;
  const NemesisOptions options_;
  SeededRandom random_;
  std::vector<InjectedFault> struck_;
  std::string one_version_;  // Why the cluster version cannot be changed. It is empty if it can.
  // The nodes whose data may have a cluster version above the floor. The earlier of the two tested
  // releases cannot start on such data.
  std::set<std::uint32_t> later_data_;
  // The node that may exit because of an injected disk fault, or 0.
  std::uint32_t faulty_disk_ = 0;
  // The node whose disk was reset to an earlier image, or 0. This node is allowed to exit, which it
  // does to move its outdated data aside.
  std::uint32_t rolled_back_ = 0;
  std::uint32_t primary_ = north;  // The region that should currently be the primary.
  Millis skipped_{0};  // How far the simulated time of all nodes is ahead of this machine's clock.
  // Checks the timestamps and the retries of writes during clock faults.
  const std::unique_ptr<TimeProbe> probe_;
  // The time at which each exited node is to be restarted.
  std::map<std::uint32_t, MonotonicTime> start_again_;
};

}  // namespace mainstay::torture
