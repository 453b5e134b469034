// Turns the deliveries of a trace's records to durable actors into steps.
//
// Only an actor's code knows what its state means. If an actor has taken a record into its state,
// and no export can send that record itself, the actor may hold the document back. The step then
// has the state `kept`, until the kind passes something on to an export or to another actor.
#include <algorithm>

#include "runtime/cluster/actor_deliveries.hpp"
#include "runtime/cluster/placement/health.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/trace/trace_summary.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

namespace {

using cluster::ActorDelivery;

class ActorTracer {
 public:
  ActorTracer(const HubSnapshot& hub, const MaySee& may_see, TraceParts& parts)
      : hub_{hub}, may_see_{may_see}, parts_{parts} {
    std::erase_if(rules_, [this](const auto& rule) { return !services_.contains(rule.kind); });
  }

  std::vector<TraceStep> steps() {
    for (const RecordKey& record : parts_.records)
      if (!parts_.lot_origins.contains(record)) records_.push_back(record);
    for (std::size_t i = 0; i < records_.size(); ++i) follow(RecordKey{records_[i]});
    parts_.complete = parts_.complete && deliveries_.is_complete();
    std::vector<TraceStep> all;
    all.reserve(found_.size());
    for (const auto& [record, delivery] : found_) all.push_back(step_of(record, delivery));
    return all;
  }

 private:
  using RecordKey = std::pair<std::string, std::string>;  // A collection and a key.
  using Fate = ActorDelivery::State;
  using State = TraceStep::State;

  void follow(const RecordKey& record) {
    const auto stored = hub_.view.find_record(record.first, record.second);
    const auto author = stored ? record::decode_author(stored->author.view()) : std::nullopt;
    // The author shows a write of another turn, as when a raised limit releases a held order.
    if (stored && author && author->kind == record::AuthorKind::actor)
      note_write(std::string{author->name}, record.first, stored->revision);
    for (const Rule& rule : rules_) {
      if (rule.collection != record.first || !may_see_(rule.kind)) continue;
      for (ActorDelivery& delivery : deliveries_.of(rule, record.second)) {
        if (delivery.has_sent) note_passing(delivery.kind, delivery.revision);
        for (const RecordKey& written : delivery.written) {
          if (!may_see_(written.first) || is_other_document(record, written)) continue;
          note_write(delivery.kind, written.first, delivery.revision);
          if (parts_.records.insert(written).second) records_.push_back(written);
        }
        // The standby region routes nothing, so its position says nothing about the change.
        if (delivery.state == Fate::unrouted && wait_of(delivery).why == "standby")
          delivery.state = Fate::expired;
        if (may_see_(delivery.kind)) found_.emplace_back(record, std::move(delivery));
      }
    }
  }

  void note_write(const std::string& kind, const std::string& collection,
                  record::Revision revision) {
    const bool is_export = is_exported_here(collection);
    if (is_export || std::ranges::contains(rules_, collection, &Rule::collection))
      note_passing(kind, revision);
    has_reached_export_ = has_reached_export_ || is_export;
  }

  void note_passing(const std::string& kind, record::Revision revision) {
    passed_on_[kind] = std::max(passed_on_[kind], revision);
  }

  bool is_exported_here(const std::string& collection) const {
    return !exporters_of(hub_.definitions, collection).empty();
  }

  // One turn may also write other documents, as when a cancelled order frees credit for the next.
  // Those have another number in a field that identifies the followed record.
  bool is_other_document(const RecordKey& followed, const RecordKey& written) const {
    const auto one = find_value(hub_.view, followed.first, followed.second);
    const auto other = find_value(hub_.view, written.first, written.second);
    return one && other && std::ranges::any_of(canonical_relations(), [&](const Relation& link) {
             const NameField& field = link.to.collection == followed.first ? link.to : link.from;
             if (link.uses || field.collection != followed.first) return false;
             const auto own = texts_at(*one, field.pointer),
                        found = texts_at(*other, field.pointer);
             return !own.empty() && !found.empty() && own != found;
           });
  }

  // Parts of the document, such as the production reports of an order, do not carry it onward.
  bool may_hold_back(const RecordKey& record, const ActorDelivery& delivery) const {
    const auto makes_part = [&record](const Relation& link) {
      return !link.uses && link.from.collection == record.first;
    };
    const auto has_exports = [](const auto& adapter) { return !adapter->exports.empty(); };
    if (is_exported_here(record.first) ||
        std::ranges::none_of(hub_.definitions.usable, has_exports) ||
        (!parts_.named.contains(record) && std::ranges::any_of(canonical_relations(), makes_part)))
      return false;
    // Once the document has reached an export, the kinds that never passed it on only observe it.
    const auto passed = passed_on_.find(delivery.kind);
    return passed == passed_on_.end() ? !has_reached_export_ : passed->second < delivery.revision;
  }

  placement::ActorWait wait_of(const ActorDelivery& delivery) const {
    // The first shard routes the changes.
    const bool is_routed = delivery.state != Fate::unrouted;
    return placement::wait_of_actor(services_, delivery.kind, is_routed ? delivery.actor : "",
                                    is_routed ? cluster::mail::slot_of(delivery.actor) : 0);
  }

  TraceStep step_of(const RecordKey& record, const ActorDelivery& delivery) const {
    const TraceStep::Item item{time_text(WallTime{Millis{delivery.millis}}),
                               delivery.letter.empty() ? record.second : delivery.letter,
                               record.second,
                               {record}};
    TraceStep step{TraceStep::Kind::actor, State::done, "", record.first, {item}};
    step.actor_kind = delivery.kind;
    step.actor = delivery.actor;
    step.detail = delivery.error;
    if (delivery.state == Fate::dead) step.state = State::failed;
    if (delivery.state == Fate::discarded) step.state = State::discarded;
    if (delivery.state == Fate::no_actor) step.state = State::left_out;
    if ((delivery.has_changed_actor || delivery.state == Fate::expired) &&
        may_hold_back(record, delivery)) {
      step.state = State::kept;
      step.why = delivery.has_changed_actor ? "state" : "expired";
    }
    if (delivery.state != Fate::unrouted && delivery.state != Fate::waiting) return step;
    const placement::ActorWait wait = wait_of(delivery);
    step.state = State::pending;
    step.place = delivery.state == Fate::waiting ? "mailbox" : "follow_rule";
    step.why = wait.why;
    step.detail = wait.detail;
    step.is_stalled = wait.is_stalled;
    return step;
  }

  using Rule = cluster::FollowedCollection;

  const HubSnapshot& hub_;
  const MaySee& may_see_;
  TraceParts& parts_;
  const std::map<std::string, placement::Health> services_ =
      placement::health_of(hub_.view, placement::services, {});
  std::set<Rule> rules_ = cluster::followed_collections(hub_.view);
  cluster::ActorDeliveries deliveries_{hub_.view};
  std::vector<RecordKey> records_;  // The work list, which grows by the records that turns wrote.
  std::vector<std::pair<RecordKey, ActorDelivery>> found_;
  // The last revision at which each kind passed a part of the trace on.
  std::map<std::string, record::Revision> passed_on_;
  bool has_reached_export_ = false;
};

}  // namespace

std::vector<TraceStep> trace_actors(const HubSnapshot& hub, const MaySee& may_see,
                                    TraceParts& parts) {
  return ActorTracer{hub, may_see, parts}.steps();
}

}  // namespace mainstay::integration
