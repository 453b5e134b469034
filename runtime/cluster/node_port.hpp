// The implementation of Port in a running node. It turns the asynchronous calls of Cluster into
// blocking calls. A wait ends early when the node stops.
#pragma once

#include <atomic>
#include <future>
#include <memory>

#include "runtime/cluster/cluster.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::cluster {

// Waits up to `most` for the result. It checks `stopping` at short intervals, so that it does not
// delay the shutdown of the node.
template <class T>
Result<T> answer_of(std::future<Result<T>>& answer, Millis most,
                    const std::atomic<bool>& stopping) {
  constexpr Millis slice{50};
  for (Millis waited{0}; waited < most && !stopping; waited += slice)
    if (answer.wait_for(slice) == std::future_status::ready) return answer.get();
  return fail(stopping ? Errc::not_ready : Errc::outcome_unknown,
              stopping ? "the node is shutting down" : "the node did not respond in time");
}

class NodePort final : public Port {
 public:
  // `cluster` and `clock` must outlive the port. `stopping` is set when the node stops. `author` is
  // used for commands that have no author.
  NodePort(Cluster& cluster, const sys::Clock& clock,
           std::shared_ptr<const std::atomic<bool>> stopping, Bytes author = {})
      : cluster_{cluster},
        clock_{clock},
        stopping_{std::move(stopping)},
        author_{std::move(author)} {}

  Result<record::Outcome> commit(record::Command command) override;
  // Returns the state that this node has applied, without contacting the leader. That state is
  // recent enough for two reasons. A worker starts only after this node has applied the commit that
  // assigned the worker to it, and thus every earlier commit. Also, commit() returns only after
  // this node has applied the command.
  Result<std::shared_ptr<const record::StateReader>> view() override { return cluster_.view(); }
  Result<record::Revision> wait(record::Revision after, Millis most) override;
  WallTime wall() const override { return clock_.wall(); }
  MonotonicTime monotonic() const override { return clock_.monotonic(); }

 private:
  Cluster& cluster_;
  const sys::Clock& clock_;
  const std::shared_ptr<const std::atomic<bool>> stopping_;
  const Bytes author_;
};

}  // namespace mainstay::cluster
