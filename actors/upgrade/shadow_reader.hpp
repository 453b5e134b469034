// Shadow reads: equal records say nothing of how a release answers with them. Once a second the
// node that moves last reads around some commit through its own API, and names the commit in the
// row `shadow`; the nodes that have moved read the same, and say what they got in `shadow/<id>`.
// A difference counts if the first node still gets what it got. One thread, which may wait.
#pragma once

#include <optional>
#include <string>

#include "runtime/api/backend.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/http/router.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/upgrade/answers.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::upgrader {

class ShadowReader {
 public:
  // All three outlive it.
  ShadowReader(api::Backend& backend, cluster::Port& port, const sys::Clock& clock, NodeId node);

  // On the node that moves last. How a node has answered differently; "": none has.
  Result<std::string> ask(const upgrade::Plan& plan);
  // On a node that has moved.
  Result<void> answer(const upgrade::Plan& plan);

 private:
  std::string difference(const upgrade::Plan& plan);
  std::optional<upgrade::Answers> read(record::Revision revision);
  Result<json::Value> row(const std::string& key);
  Result<void> write(const std::string& key, const json::Value& value);

  cluster::Port& port_;
  const NodeId node_;
  http::Router router_;
  MonotonicTime next_question_{};
  std::uint64_t question_ = 0;  // that was asked or answered last; 0: none
  std::uint64_t plan_ = 0;      // that it was asked for
  record::Revision revision_ = 0;
  upgrade::Answers expected_;
};

}  // namespace mainstay::upgrader
