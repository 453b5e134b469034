// Shadow reads check during an upgrade that both releases return the same API responses. Equal
// records alone do not guarantee that.
//
// The asking node is the node that is upgraded last, so it still runs the old release. Once a
// second it starts a round (a `question`). It picks a commit, reads the data of that commit through
// its own API, and writes the commit's revision to the record `shadow`. Each upgraded node performs
// the same reads and writes its results (`answers`) to `shadow/<id>`.
//
// The asking node then repeats its reads. A difference counts only if its own result is unchanged.
// Only one thread may use the class, and its calls may block.
#pragma once

#include <optional>
#include <string>

#include "runtime/api/backend.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/net/http/router.hpp"
#include "runtime/operations/upgrade/answers.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::upgrader {

class ShadowReader {
 public:
  // `backend`, `port` and `clock` must outlive the ShadowReader.
  ShadowReader(api::Backend& backend, cluster::Port& port, const sys::Clock& clock, NodeId node);

  // Call this on the node that is upgraded last. It compares the results of the previous round and
  // starts the next. Returns a description of a difference, or "" if there is none.
  Result<std::string> ask(const upgrade::Plan& plan);
  // Call this on an upgraded node. It performs the current round's reads and stores the results.
  Result<void> answer(const upgrade::Plan& plan);

 private:
  // Compares the previous round's results. Returns a description of a difference, or "".
  std::string difference(const upgrade::Plan& plan);
  std::optional<upgrade::Answers> read(record::Revision revision);
  Result<json::Value> row(const std::string& key);
  Result<void> write(const std::string& key, const json::Value& value);

  cluster::Port& port_;
  const NodeId node_;
  http::Router router_;
  MonotonicTime next_question_{};
  std::uint64_t question_ = 0;  // The ID of the last round, or 0 if there was none.
  std::uint64_t plan_ = 0;      // The number of the upgrade plan that the last round belongs to.
  // The commit that the last round reads, and this node's own results for it.
  record::Revision revision_ = 0;
  upgrade::Answers expected_;
};

}  // namespace mainstay::upgrader
