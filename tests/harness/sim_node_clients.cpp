// The part of SimNode that handles client requests, as the gateway actor does in the daemon.
#include "runtime/replication/wire/codec.hpp"
#include "tests/harness/sim_node.hpp"

namespace mainstay::harness {

void SimNode::submit(record::Command command, OnOutcome on_outcome, std::optional<Millis> within) {
  enter(life_, [this, within, command = std::move(command), on_outcome = std::move(on_outcome)] {
    if (!may_serve()) return;
    const Millis patience{world_.random.between(20, 2'000)};
    operations_->add(command, now(), now() + within.value_or(patience),
                     [on_outcome](const Result<record::Outcome>& outcome) {
                       if (outcome) on_outcome(*outcome);
                     });
    ask_soon();
  });
}

void SimNode::look_up(std::string collection, std::string key, OnFound on_found) {
  enter(life_, [this, collection = std::move(collection), key = std::move(key),
                on_found = std::move(on_found)] {
    if (!may_serve()) return;
    const auto show_it = [this, collection, key, on_found,
                          committed = world_.invariants.committed()] {
      world_.invariants.on_read(committed, applied_);
      show(collection, key, on_found);
    };
    reads_->add(now() + Millis{world_.random.between(20, 2'000)},
                [this, show_it](const Result<void>& confirmed) {
                  if (confirmed) after(world_.random.between(0, 50), show_it);
                });
    ask_soon();
  });
}

// Reads a record, randomly by a direct lookup or through a read view. The daemon uses both ways.
void SimNode::show(const std::string& collection, const std::string& key, const OnFound& on_found) {
  if (is_altered(applied_) || !may_serve()) return;
  if (world_.random.between(0, 1) == 0) {
    const Result<record::Lookup> found = store_->records().look_up(collection, key);
    if (!found) throw NodeStopped{found.error()};
    return on_found(*found);
  }
  const auto view = store_->records().read();
  if (!view) throw NodeStopped{view.error()};
  const record::StateReader& state = (*view)->state();
  on_found({state.find_record(collection, key), state.counters().revision});
}

void SimNode::ask_soon() {
  if (std::exchange(asks_soon_, true)) return;
  after(world_.random.between(0, 300), [this] {
    asks_soon_ = false;
    wake();
    ask();
    run();
  });
}

void SimNode::ask() {
  while (auto out = leader_ ? operations_->next_batch(now(), version()) : std::nullopt) {
    Bytes batch{wire::encode(out->batch)};
    driver_->expect_outcomes();
    if (leader_ == id_)
      driver_->propose(NodeId{}, out->sequence, std::move(batch));
    else
      world_.network.send(id_, leader_, wire::ProposeRequest{out->sequence, std::move(batch)});
  }
  while (const auto context = reads_->next_round(now())) driver_->ask_read_point(*context);
}

void SimNode::batch_answered(const wire::ProposeReply& reply) {
  if (reply.accepted)
    operations_->accepted(reply.id, reply.term, reply.index, now());
  else
    operations_->refused(reply.id, reply.refused, now());
  ask_soon();
}

void SimNode::read_points(std::vector<consensus::ReadState> points) {
  for (const consensus::ReadState& point : points)
    reads_->read_point(point.context, point.index, now());
  ask_soon();
}

void SimNode::leader_changed(const replica::LeaderChanged& change) {
  leader_ = change.leader;
  operations_->leader_changed(now());
  reads_->leader_changed();
  ask_soon();
}

}  // namespace mainstay::harness
