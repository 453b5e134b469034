// Gives a begun order its first operation:
//
//   rest   The operation has the order's open rest (open_rest.hpp).
//   known  The operation is stored as acknowledged without being sent, which is called adopting the
//          order. It stands for what the receiver already has.
//
// A new export reads the history too, in which the order has not begun yet. The decision is
// therefore made from the current version, and the operation covers all earlier ones.
#include "runtime/integration/hub/outbound/begun_orders.hpp"

#include <algorithm>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/open_rest.hpp"
#include "runtime/integration/hub/outbound/sent_keys.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

// Returns whether the version was written before the adapter first ran.
bool precedes_adapter(const ExportPlan& plan) {
  const auto adapter = plan.view.find_record(hub::adapters, plan.adapter);
  return adapter && plan.version.record.revision < adapter->created_revision;
}

// Returns whether this version itself shows that the order has begun.
bool shows_beginning(const RecordVersion& order) {
  const json::Value value = order.value();
  return has_progress(value) || text_of(value, "status") == "partial";
}

// Without the setting, a new adapter must not send the early version of an order that has begun
// since. The ordinary rules then hold the current version, unless the order is finished.
std::optional<ExportReport> skip_history_of_begun_order(const ExportChange& change) {
  const ExportPlan& plan = change.plan;
  if (!is_trade_order(plan.version.collection) || change.cause != ExportCause::feed ||
      !precedes_adapter(plan))
    return std::nullopt;
  const auto current = version_at(plan.view, plan.version.collection, plan.version.key);
  if (!current || !shows_beginning(*current) || change.has_any_operation()) return std::nullopt;
  if (current->record.revision == plan.version.record.revision &&
      !is_finished_document(plan.view, *current))
    return std::nullopt;
  return ExportReport{ExportReport::Kind::unchanged};
}

class BegunOrder {
 public:
  explicit BegunOrder(const ExportChange& change)
      : change_{change},
        plan_{change.plan},
        is_known_{change.exported.begun_orders == BegunOrders::known} {}

  std::optional<ExportReport> run() const {
    const json::Value deducted = delivered_part_of(plan_);
    const Draft now = draft_of(plan_.version, deducted);
    if (change_.has_operations(now.mapped)) return skip_if_covered(now);
    if (is_known_ && follows_go_live() && !change_.is_approved()) return std::nullopt;
    // A version that has only been waiting was never sent or left out.
    if (!change_.follows_before() || change_.is_waiting())
      return now.is_due() ? start(true) : std::nullopt;
    const Draft previous = draft_of(*change_.before, deducted);
    if (change_.has_operations(previous.mapped)) return std::nullopt;
    if (!previous.is_due()) return now.is_due() ? start(!is_known_ || !is_current()) : std::nullopt;
    // The export has passed over the order before, perhaps because another receiver has it.
    if (!is_known_ || !was_left_to_receiver())
      return start(!is_known_ && is_finished_document(plan_.view, previous.version));
    if (has_begun(previous.version) || has_begun(plan_.version)) adopt(previous, false);
    return std::nullopt;
  }

 private:
  static constexpr std::size_t date_length = 10;

  struct Draft {
    RecordVersion version;
    Instructed mapping;
    Mapped mapped;

    bool is_active() const { return mapping.due() == Due::start || mapping.due() == Due::change; }
    bool is_due() const { return is_active() && !mapped.effects.empty(); }
  };

  Draft draft_of(const RecordVersion& version, const json::Value& deducted) const {
    Draft draft{version, {plan_.view, change_.definition, change_.exported, version, deducted}, {}};
    draft.mapped = plan_.with(draft.mapping).map(version).value_or(Mapped{});
    return draft;
  }

  std::optional<RecordVersion> current_version() const {
    return version_at(plan_.view, plan_.version.collection, plan_.version.key);
  }
  bool is_current() const {
    const auto current = current_version();
    return current && current->record.revision == plan_.version.record.revision;
  }

  static bool has_begun(const RecordVersion& order, const DeliveredPart& part) {
    return !part.row.is(json::Type::null) || due_of(order.collection, order.value()) == Due::change;
  }
  bool has_begun(const RecordVersion& order) const {
    return !order.record.tombstone && has_begun(order, count_delivered_part(plan_.view, order));
  }

  // Returns the UTC date on which the export first met an order under "known", and stores it then.
  std::string go_live_day() const {
    const std::string key = "%known/" + effect_key(plan_.adapter, plan_.version.collection);
    if (const auto row = plan_.row(hub::states, key)) return text_of(*row, "day");
    std::string today = time_text(plan_.now).substr(0, date_length);
    plan_.add(
        put_action(hub::states, key, json::Value::object({{"day", json::Value::string(today)}})));
    return today;
  }

  // "known" cannot speak for an order that was placed after the go-live, or that the running export
  // has got before it began. The export may have been behind, or waiting for an item.
  bool follows_go_live() const {
    if (go_live_day() < text_of(plan_.version.value(), "ordered").substr(0, date_length))
      return true;
    if (change_.cause != ExportCause::feed || precedes_adapter(plan_)) return false;
    if (change_.is_waiting() && change_.follows_before()) return !shows_beginning(*change_.before);
    // An edit may concern an order that `since` has left to the receiver.
    return !shows_beginning(plan_.version) && !is_current() &&
           !(change_.follows_before() && was_left_to_receiver());
  }

  // Returns whether the user has said that the receiver has the order, by setting `since` or by
  // discarding its dead letter.
  bool was_left_to_receiver() const {
    return change_.was_due_before_since().value_or(true) ||
           (change_.was_reported() && !change_.has_open_letter());
  }

  // Skips a version that is older than the one from which the order's operation was made.
  std::optional<ExportReport> skip_if_covered(const Draft& draft) const {
    const auto sent = change_.operation_of(draft.mapped.effects.front());
    if (!sent || is_current() || !covers(plan_.view, *sent, plan_.version.record) ||
        sent->source_revision == plan_.version.record.revision)
      return std::nullopt;
    return ExportReport{ExportReport::Kind::unchanged};
  }

  // `is_first_sight` is false if the declaration may not have been meant for this order. An
  // operator then decides.
  std::optional<ExportReport> start(bool is_first_sight) const {
    if (change_.was_reported() && !change_.is_replayed()) return std::nullopt;
    const auto current = current_version();
    if (!current || current->record.tombstone) return std::nullopt;
    const DeliveredPart part = count_delivered_part(plan_.view, *current);
    if (!has_begun(*current, part)) return std::nullopt;
    const Draft whole = draft_of(*current, {});
    if (!whole.is_active() || is_finished_document(plan_.view, *current)) return ExportReport{};
    if (!is_first_sight) return change_.unsent_rest();
    return is_known_ ? take_as_known(whole) : send_rest(*current, part);
  }

  // Returns why the draft cannot be sent, or "".
  std::string obstacle_of(const Draft& draft) const {
    const auto mapped = plan_.with(draft.mapping).map(draft.version);
    if (mapped && mapped->effects.empty()) return "";
    if (!draft.mapping.obstacle().empty()) return draft.mapping.obstacle();
    return mapped ? change_.number_clash(*mapped) : mapped.error().message;
  }

  void send(const Draft& draft) const {
    change_.send(plan_.with(draft.mapping).with(draft.version), draft.mapped);
  }

  ExportReport send_rest(const RecordVersion& order, const DeliveredPart& part) const {
    // All exports of an adapter share one row, which must not change once it has been used.
    bool is_unsent = true;
    scan_operations_of(plan_.view, plan_.adapter, order,
                       [&is_unsent](const EffectRow&) { return is_unsent = false; });
    const json::Value used = is_unsent ? json::Value{} : delivered_part_of(plan_);
    const bool is_counted = !used.is(json::Type::null);
    const json::Value& row = is_counted ? used : part.row;
    const Draft rest = draft_of(order, row);
    if (!rest.is_active()) return {};
    if (!is_counted && !change_.is_approved()) {
      // A restore or a take-over may have lost an operation with other quantities.
      if (!is_unsent || verification_of(plan_.view, plan_.adapter)) return change_.unsent_rest();
      if (row.is(json::Type::null) || !part.is_certain)
        return change_.dead_letter(
            "{} was not sent, because the hub cannot tell how much of it has been delivered. State "
            "that in its lines, and replay the dead letter");
    }
    if (const std::string obstacle = obstacle_of(rest); !obstacle.empty())
      return change_.waiting_for(obstacle);
    if (rest.mapped.effects.empty()) return {};
    // The row comes first, because the writes may be spread over several commits.
    if (!row.is(json::Type::null))
      plan_.add(put_action(hub::states, delivered_part_key(plan_.adapter, order), row));
    send(rest);
    return {};
  }

  // If the order may have changed since the receiver got it, its current state follows as a change.
  ExportReport take_as_known(const Draft& order) const {
    if (const std::string obstacle = obstacle_of(order); !obstacle.empty())
      return change_.waiting_for(obstacle);
    const bool may_differ = change_.is_approved() || change_.is_waiting() ||
                            change_.has_held_change() ||
                            verification_of(plan_.view, plan_.adapter).has_value();
    if (may_differ && !change_.is_approved() &&
        !std::ranges::all_of(order.mapped.effects, &MappedEffect::revisions))
      return change_.unsent_rest();
    adopt(order, may_differ);
    if (may_differ) send(order);
    return {};
  }

  void adopt(const Draft& draft, bool may_differ) const {
    send(draft);
    for (const MappedEffect& effect : draft.mapped.effects) {
      auto row = change_.operation_of(effect);
      if (!row) continue;
      row->state = EffectState::acknowledged;
      row->finished = time_text(plan_.now);
      row->detail = "the export declares that the external system already has this order";
      row->is_adopted = true;
      if (may_differ && effect.revisions) {
        row->content = other_content;
        row->written.clear();
        row->set_source_order({});
      }
      plan_.add(put_action(hub::effects, effect_key(plan_.adapter, row->key), to_value(*row)));
    }
  }

  const ExportChange& change_;
  const ExportPlan& plan_;
  const bool is_known_;
};

}  // namespace

std::optional<ExportReport> start_begun_order(const ExportChange& change) {
  if (change.exported.begun_orders == BegunOrders::undeclared)
    return skip_history_of_begun_order(change);
  return BegunOrder{change}.run();
}

}  // namespace mainstay::integration
