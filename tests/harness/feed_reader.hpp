// A simulated client that reads the change feed and builds its own copy of the records. It checks
// that every change arrives exactly once, in order, and as the log specifies. If its node goes
// down, it continues at another node. If it lags so far that the feed no longer has its position,
// it copies the current records and continues from there.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "tests/harness/model.hpp"
#include "tests/harness/sim_node.hpp"

namespace mainstay::harness {

class FeedReader {
 public:
  // `pick` returns a node that clients can currently reach, or null.
  FeedReader(SimWorld world, std::uint64_t number, std::function<SimNode*()> pick);

  void start();
  void stop() { stopped_ = true; }
  // Reads all changes that `node` has applied, and compares the copy with the node's records.
  void finish(SimNode& node);

  std::uint64_t changes() const { return changes_; }
  // Returns how often the reader had to start again from the current records.
  std::uint64_t hand_overs() const { return hand_overs_; }

 private:
  void poll();
  void read_some(const record::StateReader& state, NodeId node, std::size_t most);
  void take(const record::ChangeView& view, NodeId node);
  void hand_over(const record::StateReader& state, NodeId node);
  void compare(const record::StateReader& state, NodeId node) const;
  [[noreturn]] void violated(NodeId node, const std::string& what) const;

  SimWorld world_;
  const std::uint64_t number_;
  std::function<SimNode*()> pick_;
  SimNode* node_ = nullptr;
  bool stopped_ = false;
  // The position in the feed. The reader has read the commit `after_` completely, and `within_`
  // changes of the next commit.
  record::Revision after_ = 0;
  std::size_t within_ = 0;
  std::map<Model::Key, record::Version> copy_;
  std::uint64_t changes_ = 0;
  std::uint64_t hand_overs_ = 0;
};

}  // namespace mainstay::harness
