// The clients of a simulated cluster. Each client makes one call at a time. If no response arrives,
// the client retries at a random node with the same operation ID. All responses are kept for the
// checks.
//
// The records of the `stock` collection are checked for linearizability, using only these
// responses. Everything else, including transactions and ledgers, is checked against the reference
// model.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "runtime/lab/linearizability/linearizability.hpp"
#include "tests/harness/feed_reader.hpp"
#include "tests/harness/plan.hpp"
#include "tests/harness/requests.hpp"
#include "tests/harness/sim_node.hpp"

namespace mainstay::harness {

using linearizability::Call;
using linearizability::Judgement;

class Workload {
 public:
  // `pick` returns a node that clients can currently reach, or null if there is none.
  Workload(SimWorld world, const Plan& plan, std::function<SimNode*()> pick);
  ~Workload();

  void start();
  // Stops making calls. Calls in progress continue until they get a response or time out.
  void stop();
  bool idle() const;

  // The liveness phase uses probe() to start one extra write and one extra read. Each flag becomes
  // true when the response to its call arrives.
  struct Probe {
    bool wrote = false, read = false;
  };
  std::shared_ptr<Probe> probe();
  // Reads every key at `node`.
  void read_all(SimNode& node);

  // Throws Violation if the responses that the clients received are not linearizable.
  void judge_history() const;
  // Checks that `node` has stored every acknowledged write with the outcome that the client
  // received.
  void check_acknowledged(SimNode& node) const;
  // Makes every change feed reader read to the end of the feed on `node`.
  void finish_feeds(SimNode& node);

  std::uint64_t acknowledged() const { return acknowledged_.size(); }
  std::uint64_t calls() const { return next_call_; }
  std::uint64_t undecided() const { return undecided_; }
  std::uint64_t changes_read() const;

 private:
  struct Client;
  struct Running;
  using RunningPtr = std::shared_ptr<Running>;

  void begin(Client& client);
  RunningPtr make_call();
  RunningPtr make_stock_call(std::uint32_t key, bool write);
  RunningPtr make_command(record::Command command);
  void run_steps(std::string name, std::vector<record::Command> steps, std::function<void()> then);
  void write_stock(Running& running);
  void attempt(const RunningPtr& running);
  void attempt_read(const RunningPtr& running, SimNode& node);
  void on_outcome(const RunningPtr& running, const record::Outcome& outcome);
  void remember(const Running& running, const record::Outcome& outcome);
  void on_found(const RunningPtr& running, const record::Lookup& found, NodeId node);
  void finish(const RunningPtr& running);
  void fence(const RunningPtr& running);
  void repeat(const RunningPtr& running);
  void reuse(const RunningPtr& running);
  std::string key_name(std::uint32_t key) const { return "k" + std::to_string(key); }

  SimWorld world_;
  const Plan& plan_;
  std::function<SimNode*()> pick_;
  Requests requests_;
  bool stopped_ = false;
  std::uint64_t next_call_ = 0;
  mutable std::uint64_t undecided_ = 0;
  std::vector<std::unique_ptr<Client>> clients_;
  std::vector<std::unique_ptr<FeedReader>> readers_;
  std::size_t under_way_ = 0;
  record::Revision newest_acknowledged_ = 0;
  std::map<std::uint32_t, std::vector<Call>> history_;
  std::map<std::uint32_t, record::Version> seen_version_;
  std::map<std::string, record::Outcome> acknowledged_;
};

}  // namespace mainstay::harness
