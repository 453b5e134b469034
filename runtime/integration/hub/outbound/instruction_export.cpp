// Decides which outbound operations (effects) to send when a record changes, for an export with
// input = "instruction". An instruction is the record plus the data that its receiver needs, and
// `Instructed` builds and maps it. `ExportPlan` holds the record version and collects the writes.
// `ExportChange` adds the previous version, finds and plans operations, and words the reports
// (unsent_…()). Both versions are mapped with the current mapping (`now_`, `previous_`) and
// compared in the fields that the adapter writes, so replacing the mapping does not resend
// anything. run() picks one of four handlers: handle_unselected(), stop() for a withdrawal,
// check_finished_job(), or deliver().
//
//   job, delivery  a production order; a shipment or a receipt
//   selected       accepted by the export's filter
//   active         due to be sent as new or as a change
//   withdrawal     an operation that cancels a record at the receiver
//   posting        the operations (steps) that one version causes under one ordering key (subject)
//   revisions      an operation with revisions can be amended, and any other is sent only once
//   report         a dead letter for the operator. `Kind::unchanged` keeps the last one
//   held back      not sent for the first time, because the receiver could repeat work
//   derived        a change in which the hub only updated computed fields, such as `shipped`
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/begun_orders.hpp"
#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/open_rest.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::integration {

namespace {

class InstructionExport {
 public:
  explicit InstructionExport(const ExportChange& change)
      : change_{change},
        plan_{change.plan},
        is_delivery_{moved_field(plan_.version.collection) != nullptr},
        delivered_part_{delivered_part_of(plan_)},
        now_{draft_of(plan_.version)} {
    if (change.follows_before()) previous_ = draft_of(*change.before);
  }

  ExportReport run() const {
    if (!now_.mapping.is_selected()) return handle_unselected();
    const auto earlier = [this] { return previous_ ? previous_->mapped : Mapped{}; };
    if (now_.obstacle.empty())
      if (auto held = change_.check_output(now_.mapped, earlier)) return *std::move(held);
    if (was_closed_short_before()) return {Kind::unchanged};
    if (now_.mapping.due() == Due::withdrawal) return stop();
    if (now_.mapping.due() == Due::nothing && is_job()) return check_finished_job();
    if (skips_reduction()) return change_.unsent_withdrawal();
    return now_.is_active() ? deliver() : ExportReport{};
  }

 private:
  using Kind = ExportReport::Kind;

  // The result of mapping one version with the action "new".
  struct Draft {
    Instructed mapping;
    Mapped mapped;
    // Why the version cannot be sent, such as a mapping error, or "".
    std::string obstacle;

    std::string status() const { return text_of(mapping.document(), "status"); }
    Decimal amount(const char* name) const {
      return Decimal::parse(text_of(mapping.document(), name)).value_or(Decimal{});
    }
    bool is_active() const { return mapping.due() == Due::start || mapping.due() == Due::change; }
  };

  Result<Mapped> map(const Mapping& mapping) const {
    return plan_.with(mapping).map(plan_.version);
  }

  Draft draft_of(const RecordVersion& version) const { return draft_of(version, change_.exported); }
  Draft draft_of(const RecordVersion& version, const ExportDefinition& exported) const {
    Draft draft{{plan_.view, change_.definition, exported, version, delivered_part_}, {}, {}};
    auto mapped = map(draft.mapping);
    // Unknown fields are no obstacle if the mapping skips the record.
    if (!mapped || !mapped->effects.empty()) draft.obstacle = draft.mapping.obstacle();
    if (mapped)
      draft.mapped = *std::move(mapped);
    else if (draft.obstacle.empty())
      draft.obstacle = mapped.error().message;
    return draft;
  }

  // Returns whether a restore may have lost the operation that first sent the record.
  bool may_be_lost(const MappedEffect& effect) const {
    if (!effect.revisions || !has_lost_operations(plan_.view, plan_.adapter)) return false;
    const bool is_verifying = verification_of(plan_.view, plan_.adapter).has_value();
    const bool is_cancelled = is_called_off(now_.mapping.document());
    return is_delivery_ ? is_cancelled && is_verifying : is_cancelled || is_verifying;
  }

  // Returns whether the rest of a closed order needs no cancellation with this version. A rest is
  // cancelled when the order's system first states it, and not when a changed mapping reveals it.
  bool was_closed_short_before() const {
    if (!previous_ || previous_->status() != "closed" || change_.is_waiting()) return false;
    const auto left = closing_quantities(plan_.version.collection, plan_.version.value());
    return !left.empty() &&
           (change_.is_remapped() ||
            left == closing_quantities(plan_.version.collection, change_.before->value()));
  }

  // Returns whether the mapping skips the closing of an order, although the receiver has larger
  // quantities.
  bool skips_reduction() const {
    if (!is_order() || now_.status() != "closed" || !now_.is_active() ||
        !now_.mapped.effects.empty() || !now_.obstacle.empty())
      return false;
    const auto quantities_of = [](const Draft& draft) {
      std::vector<Decimal> quantities;
      for (const json::Value& line : items_at(draft.mapping.document(), "order_lines"))
        quantities.push_back(Decimal::parse(text_of(line, "quantity")).value_or(Decimal{}));
      return quantities;
    };
    std::optional<Draft> last;
    const auto was_sent = [&](const RecordVersion& version) {
      last = draft_of(version);
      return last->is_active() && change_.has_operations(last->mapped);
    };
    return change_.last_version(was_sent, true) && quantities_of(*last) != quantities_of(now_);
  }

  // Returns whether the receiver would see only that the withdrawal has no lines. That cancels
  // nothing, unless it deletes the earlier lines or the mapping has chosen that form.
  bool is_unrecognizable(const MappedEffect& withdrawal, const Mapped& active) const {
    const OperationCapabilities& form = change_.definition.capabilities.operation(withdrawal.type);
    if (form.writes_nothing && form.writes_nothing(withdrawal.document))
      return std::ranges::count(active.effects, withdrawal.type, &MappedEffect::type) != 0;
    if (!sends_whole_instruction(change_.exported) || form.replaces_lines) return false;
    json::Value changed = withdrawal.document;
    changed.set("action", json::Value::string("change"));
    return form.written(changed) == form.written(withdrawal.document);
  }

  // Withdraws the draft's sent operations, except for the keys in `kept`. Returns nothing if there
  // is nothing to withdraw. An operation without revisions is never repeated or reversed.
  std::optional<ExportReport> withdraw(const Draft& draft, const Mapped& kept = {}) const {
    Mapped gone = draft.mapped;
    std::erase_if(gone.effects, [&](const MappedEffect& one) {
      return has_effect_key(kept, one.key) || !(change_.was_sent(one) || may_be_lost(one));
    });
    if (gone.effects.empty()) return std::nullopt;
    const Instructed withdrawing = draft.mapping.with_action("withdraw");
    const Mapped changed = map(draft.mapping.with_action("change")).value_or(Mapped{});
    const auto output = map(withdrawing);
    Mapped withdrawal = output.value_or(Mapped{});
    std::erase_if(withdrawal.effects, [&](const MappedEffect& one) {
      if (is_unrecognizable(one, draft.mapped)) return true;
      // Keeps only real withdrawals, which differ from both the "new" and the "change" output.
      if (plan_.has_effect_like(draft.mapped, one) || plan_.has_effect_like(changed, one))
        return true;
      if (!has_effect_key(draft.mapped, one.key)) return !kept.effects.empty();
      return !one.revisions || !has_effect_key(gone, one.key);
    });
    if (withdrawal.effects.empty() && has_operations(gone)) {
      // The mapping cannot express the withdrawal. For a deleted record that is no order or
      // booking, that matters only if the receiver mirrors it, and the mapping has not chosen to
      // skip withdrawals. A one-time operation, such as a request, is simply over.
      const bool is_mirrored = !(output && output->effects.empty()) &&
                               std::ranges::any_of(gone.effects, &MappedEffect::revisions);
      const bool matters = !plan_.version.record.tombstone || is_mirrored ||
                           holds_work_documents(plan_.version.collection);
      return matters ? change_.unsent_withdrawal() : ExportReport{};
    }
    change_.send(plan_.with(withdrawing), withdrawal);
    return ExportReport{};
  }

  // Withdraws the record, using the last version that produced operations for this receiver. It
  // thus sees no content meant for another. Versions that could not be sent are skipped.
  std::optional<ExportReport> withdraw_earlier(const Mapped& kept = {}) const {
    const bool was_stuck = change_.is_waiting() ||
                           (previous_ && previous_->is_active() && !previous_->obstacle.empty());
    std::optional<Draft> last;
    const auto is_usable = [&](const RecordVersion& version) {
      last = previous_ && !was_stuck ? *previous_ : draft_of(version);
      return !last->mapped.effects.empty();
    };
    if (!change_.last_version(is_usable, was_stuck)) {
      // The operation keys are unknown if the mapping accepts no version.
      if (was_stuck && kept.effects.empty() && change_.has_any_operation())
        return change_.unsent_withdrawal();
      return std::nullopt;
    }
    if (last->status() == "closed" || last->mapping.due() == Due::nothing ||
        (previous_ && !last->is_active()))
      return std::nullopt;
    return is_moved(*last) ? withdraw_moved() : withdraw(*last, kept);
  }

  bool is_order() const { return is_trade_order(plan_.version.collection); }
  bool is_job() const { return plan_.version.collection == "production_orders"; }
  bool is_finished_job() const { return is_job() && flag_at(now_.mapping.document(), "finished"); }

  // Returns whether the mapping reads this field explicitly, rather than by copying the whole
  // instruction.
  bool reads_by_name(const char* name) const {
    const json::Value sample = json::Value::object({{name, json::Value::string("1")}});
    const auto is_read = values_read_by(plan_.mapping, sample);
    return is_read(*sample.find(name)) && !is_read(sample);
  }

  // Returns the job's current value. An added or lagging export processes old versions, which do
  // not show that work has begun.
  json::Value current_job() const {
    return find_value(plan_.view, plan_.version.collection, plan_.version.key)
        .value_or(json::Value{});
  }

  // Returns whether sending the job would order parts that have already been made.
  bool ignores_output() const {
    if (!is_job() || reads_by_name("good")) return false;
    const json::Value job = current_job();
    return flag_at(job, "finished") ||
           Decimal::parse(text_of(job, "good")).value_or(Decimal{}) > Decimal{};
  }

  // Reports an unsent change to a finished production order: a higher quantity or other output.
  ExportReport check_finished_job() const {
    const bool is_open = now_.status() == "dispatched" || now_.status() == "running";
    if (previous_ && is_open && previous_->mapping.is_selected() &&
        now_.amount("quantity") > std::max(previous_->amount("quantity"), now_.amount("good")))
      return change_.dead_letter(
          "the higher quantity of {} was not sent, because a final report has ended the order. To "
          "send it, remove 'state' from that report");
    if (previous_ && now_.amount("good") != previous_->amount("good") && reads_by_name("good") &&
        !reads_by_name("action"))
      return change_.dead_letter(
          "the final output of {} was not sent. Make the mapping read /finished, and replay the "
          "dead letter");
    const bool stays = change_.has_open_letter() && (is_open || reads_by_name("good"));
    return {stays ? Kind::unchanged : Kind::none};
  }

  // Returns whether a job still runs at another receiver than the draft addresses.
  bool is_moved(const Draft& draft) const {
    const bool was_withdrawn = previous_ && !previous_->is_active() && !change_.has_open_letter();
    return !was_withdrawn &&
           change_.changes_receiver(draft.mapped, (previous_ ? *previous_ : now_).mapped);
  }

  // Returns the last version of a moved job that addresses its old topic.
  std::optional<Draft> left_behind() const {
    std::optional<Draft> last;
    const auto is_at_old_topic = [&](const RecordVersion& version) {
      last = draft_of(version);
      return !last->mapped.effects.empty() && !is_moved(*last);
    };
    return change_.last_version(is_at_old_topic, true) ? last : std::nullopt;
  }

  std::optional<ExportReport> withdraw_moved() const {
    const auto old = left_behind();
    return old ? withdraw(*old) : change_.unsent_withdrawal();
  }

  // Returns the withdrawals of a moved job from its old topic, as far as the mapping can express
  // them. One record version yields only one revision, so a withdrawal cannot have its own number.
  // Its key is "<key of the last sent revision>/withdrawal".
  std::vector<MappedEffect> withdrawals_from_old_topic() const {
    const auto old = left_behind();
    if (!old) return {};
    const Instructed withdrawing = old->mapping.with_action("withdraw");
    std::vector<MappedEffect> withdrawals;
    for (const MappedEffect& effect : old->mapped.effects) {
      const auto sent = effect.revisions ? change_.operation_of(effect) : std::nullopt;
      if (!sent || plan_.has_effect_like(map(withdrawing).value_or(Mapped{}), effect)) continue;
      Mapped numbered =
          plan_.with(withdrawing).map(plan_.version, revision_number(*sent)).value_or(Mapped{});
      const auto stop = std::ranges::find(numbered.effects, effect.key, &MappedEffect::key);
      if (stop != numbered.effects.end())
        withdrawals.push_back({stop->type, fmt::format("{}/withdrawal", sent->key), sent->subject,
                               std::move(stop->document)});
    }
    return withdrawals;
  }

  // Returns whether work on the order has begun. It checks quantities and derived fields, because
  // only an ERP reflects the start of work in the order's status.
  bool has_begun() const {
    // A production order (job) has begun if it has output. The exception is output from a trial run
    // before a planner released the job, which must not keep the job from being sent.
    if (ignores_output() &&
        !(previous_ && previous_->mapping.due() == Due::withdrawal &&
          text_of(current_job(), "good") == text_of(now_.mapping.document(), "good")))
      return true;
    return plan_.version.collection.ends_with("orders") &&
           (has_progress(now_.mapping.document()) || (change_.is_derived() && is_repetition()));
  }

  // Returns whether the previous version was withheld. A person may have entered that order at the
  // receiver, and must then be notified of its changes.
  bool was_held_back() const {
    return is_order() && previous_ && previous_->is_active() && previous_->status() != "closed" &&
           !previous_->mapped.effects.empty() && !has_operations(previous_->mapped) &&
           (change_.was_reported() || has_progress(previous_->mapping.document()));
  }

  // Returns whether sending a record for the first time could make the receiver repeat work.
  bool must_hold_back() const {
    if (now_.mapped.effects.empty() ||
        (change_.is_approved() && !is_finished_job() && now_.status() != "closed"))
      return false;
    const bool was_reported = (is_order() || is_job()) && change_.was_reported();
    // start_begun_order() also counts deliveries that the order itself does not show.
    if (was_reported && change_.exported.begun_orders != BegunOrders::undeclared &&
        !change_.is_replayed())
      return true;
    if (now_.mapping.due() == Due::change)
      return was_reported || !may_be_lost(now_.mapped.effects.front());
    // During the verification after a restore, messages are read again, and a shipment can arrive
    // before its order. Work on the order then appears to have begun. The order is sent anyway,
    // unless it was already reported to an operator as withheld.
    return has_begun() && (was_reported || !verification_of(plan_.view, plan_.adapter));
  }

  // Returns the report for a record that must_hold_back() keeps from being sent.
  ExportReport hold_back() const {
    if (now_.status() == "closed")
      return was_held_back() && !is_repetition() ? change_.unsent_change(false) : ExportReport{};
    if (is_finished_document(plan_.view, plan_.version)) return {};
    // The receiver is assumed to have an order that precedes `since`, so only its changes matter.
    const bool is_skipped = change_.was_due_before_since().value_or(false);
    if ((is_skipped || change_.was_reported()) &&
        (previous_ ? previous_->mapping.is_selected() : change_.has_open_letter())) {
      // An operator who wants the withheld order to be sent writes it again unchanged. Such a write
      // is therefore reported again, like a real change.
      const bool is_news = previous_ && !change_.is_derived() &&
                           (!is_repetition() || change_.before->value() == plan_.version.value());
      return is_news ? change_.unsent_change(true) : ExportReport{Kind::unchanged};
    }
    return change_.unsent_rest();
  }

  // Returns whether an operation was created by another version of the mapping, so that its content
  // cannot be compared.
  bool has_older_mapping(const Mapped& mapped) const {
    return std::ranges::any_of(mapped.effects, [this](const MappedEffect& one) {
      const auto sent = change_.operation_of(one);
      return sent && sent->type == one.type && sent->mapping != plan_.mapping.label() &&
             sent->mapping.starts_with(plan_.mapping.name() + "@");
    });
  }

  // Handles an order that the filter excludes, but that the receiver may have got under an earlier
  // filter. The write that sends the order to its current receiver also withdraws it from this one.
  std::optional<ExportReport> withdraw_after_filter_change() const {
    if (!plan_.version.collection.ends_with("orders") || !previous_ ||
        previous_->mapping.is_selected() || change_.is_derived())
      return std::nullopt;
    // Several exports may share a mapping, each with a filter of its own.
    for (const ExportDefinition& other : change_.definition.exports)
      if (&other != &change_.exported && other.collection == plan_.version.collection &&
          other.mapping->name() == plan_.mapping.name() &&
          (draft_of(*change_.before, other).mapping.is_selected() ||
           draft_of(plan_.version, other).mapping.is_selected()))
        return std::nullopt;
    ExportDefinition unfiltered = change_.exported;
    unfiltered.where.clear();
    unfiltered.except.clear();
    Draft held = draft_of(*change_.before, unfiltered);
    if (!held.is_active() || held.status() == "closed" || !has_operations(held.mapped))
      return std::nullopt;
    const Draft now = draft_of(plan_.version, unfiltered);
    const bool is_cancelled =
        plan_.version.record.tombstone || now.mapping.due() == Due::withdrawal;
    const bool is_unclear = has_older_mapping(held.mapped);
    const auto receiver_holds = [&](const RecordVersion& version) {
      held = draft_of(version, unfiltered);
      return change_.receiver_holds(held.mapped);
    };
    if (!change_.last_version(receiver_holds, true)) {
      if (is_cancelled && is_unclear) return change_.unsent_withdrawal();
      return std::nullopt;
    }
    if (is_cancelled) return withdraw(held);
    // Look for a version that the receiver has and that the current filter accepts. If there is
    // one, the order has changed rather than the filter. The order was then already handled when it
    // stopped matching.
    const auto was_selected = [this](const RecordVersion& version) {
      return change_.receiver_holds(draft_of(version).mapped);
    };
    if (change_.last_version(was_selected, true)) return std::nullopt;
    if (now.mapping.due() == Due::start && !has_begun()) return withdraw(held);
    if (!now.is_active() || change_.receiver_holds(now.mapped)) return std::nullopt;
    return change_.unsent_withdrawal();
  }

  // Handles a version that is deleted or that the export's filter excludes.
  ExportReport handle_unselected() const {
    if (!is_delivery_ && is_cleanup(plan_.view, plan_.version)) return {Kind::unchanged};
    if (auto report = withdraw_earlier()) return *std::move(report);
    if (was_held_back() && change_.was_reported()) return change_.unsent_change(false);
    if (auto report = withdraw_after_filter_change()) return *std::move(report);
    if (now_.mapping.skips_own_order() && change_.definition.capabilities.is_trading_partner &&
        due_of(plan_.version.collection, plan_.version.value()) == Due::start)
      return change_.dead_letter(
          "{} was not sent, although its order came from this partner. Add the order's customer to "
          "'where' in the export, and replay the dead letter");
    // No supplier would ever get such an order. Other documents may rightly have no party.
    if (now_.mapping.lacks_party() && plan_.version.collection == "purchase_orders" &&
        (!change_.has_open_letter() || change_.is_waiting()) &&
        due_of(plan_.version.collection, plan_.version.value()) == Due::start)
      return change_.waiting_for("it names no supplier");
    return {Kind::unchanged};
  }

  // Handles a version for which a withdrawal is due.
  ExportReport stop() const {
    if (previous_ && previous_->mapping.due() == Due::withdrawal &&
        previous_->status() == now_.status())
      return {Kind::unchanged};
    // A cancellation may come without its lines, and then maps to no operation that was sent. In
    // that case `own` is empty, and the operations of an earlier version are withdrawn instead.
    const auto own = is_moved(now_) ? withdraw_moved() : withdraw(now_);
    if (!own)
      return withdraw_earlier().value_or(was_held_back() ? change_.unsent_change(false)
                                                         : ExportReport{Kind::unchanged});
    const bool was_shared =
        previous_ && items_at(previous_->mapping.document(), "orders").size() > 1;
    return was_shared ? withdraw_earlier(now_.mapped).value_or(*own) : *own;
  }

  bool has_operations(const Mapped& mapped) const { return change_.has_operations(mapped); }

  bool has_same_lines() const {
    return previous_ && items_at(previous_->mapping.document(), "lines") ==
                            items_at(now_.mapping.document(), "lines");
  }

  // Returns whether the previous version produced the same operations. The status "delivered"
  // changes a shipment's times, but does not count as a change for a receiver that only needs its
  // departure.
  bool is_repetition() const {
    if (!previous_ || !previous_->is_active() || change_.is_waiting() ||
        now_.mapped.effects.empty() || previous_->obstacle != now_.obstacle ||
        previous_->mapped.effects.size() != now_.mapped.effects.size())
      return false;
    const bool has_arrived = now_.status() == "delivered" && has_same_lines();
    return std::ranges::all_of(now_.mapped.effects, [&](const MappedEffect& one) {
      return plan_.has_effect_like(previous_->mapped, one) ||
             (has_arrived && !one.revisions && has_effect_key(previous_->mapped, one.key));
    });
  }

  static std::string first_order_of(const RecordVersion& version) {
    const json::Value value = version.value();
    const json::Array& lines = items_at(value, "lines");
    return value.find("order") != nullptr || lines.empty() ? text_of(value, "order")
                                                           : order_of_line(value, lines.front());
  }

  // Returns whether the operation keys have shifted, which could post an order twice. In a shipment
  // with several orders, only the first order's key has no suffix. If another order becomes the
  // first, an order that was already posted gets a different key.
  bool has_shifted_keys() const {
    bool has_new_key = false, has_other_trace = false;
    for (const MappedEffect& effect : now_.mapped.effects) {
      if (effect.revisions) continue;
      const auto sent = change_.operation_of(effect);
      has_new_key = has_new_key || !sent;
      has_other_trace = has_other_trace || (sent && sent->trace != now_.mapped.trace);
    }
    const auto was_posted_otherwise = [this](const RecordVersion& version) {
      if (first_order_of(version) == first_order_of(plan_.version)) return false;
      const Draft draft = draft_of(version);
      return draft.is_active() && has_operations(draft.mapped);
    };
    return has_new_key && (has_other_trace || change_.last_version(was_posted_otherwise, true));
  }

  // Returns whether the row shows which fields were written. A shrunk row may have only the hash of
  // the whole document, which also covers fields that the receiver never saw.
  bool is_comparable(const EffectRow& sent) const {
    return !sent.document.is(json::Type::null) || !sent.written.empty() ||
           change_.definition.capabilities.operation(sent.type).is_whole();
  }

  // Handles a version that produces the same operations as before. A revision is sent again only if
  // it was discarded or lost, or if a corrected conversion factor or order has changed the
  // delivery's meaning.
  ExportReport handle_repetition() const {
    const ExportPlan plan = plan_.with(now_.mapping);
    Mapped again = now_.mapped;
    // `again` keeps only the operations to resend, for which the lambda returns false. `refused`
    // means discarded by an operator. `other_content` means that the receiver has different content
    // under that revision number. An empty source order means that the operation stands for no
    // current record version, for example because a restore has undone it.
    std::erase_if(again.effects, [&](const MappedEffect& one) {
      const auto sent = change_.operation_of(one);
      if (!sent || !one.revisions) return true;
      if (sent->state == EffectState::refused || sent->content == other_content) return false;
      const bool is_undone = sent->source_order() == SourceOrder{};
      if (is_undone && !change_.is_derived()) return false;
      if (is_delivery_ && sent->mapping == plan_.mapping.label() && is_comparable(*sent))
        return false;
      return !may_be_outdated(plan_, one.key, *sent);
    });
    if (!now_.obstacle.empty()) return {Kind::unchanged};
    if (!change_.books_again(plan, again))
      change_.send(plan, again);
    else if (!change_.was_reported())
      return change_.unsent_booking(again);
    return {Kind::unchanged};
  }

  // Returns a report if an edit would send an earlier booking under a key that is still unused.
  std::optional<ExportReport> check_first_booking() const {
    if (now_.mapped.effects.empty()) return std::nullopt;
    if (change_.is_renumbered_booking()) return change_.unsent_booking(now_.mapped);
    if (!previous_ || change_.is_waiting()) return std::nullopt;
    const bool was_due = previous_->is_active() && !previous_->mapped.effects.empty();
    if (was_due && !has_operations(previous_->mapped))
      if (auto report = change_.check_skipped_booking()) return report;
    // A changed inbound mapping can add data that an old shipment or receipt lacked, such as its
    // order.
    if (!is_delivery_ || !change_.is_remapped() ||
        text_of(change_.before->value(), "status") != now_.status())
      return std::nullopt;
    return was_due && !has_operations(previous_->mapped) ? ExportReport{Kind::unchanged}
                                                         : change_.unsent_old_booking();
  }

  // Sends an active record, unless it is unchanged, is held back, has an obstacle, or could post a
  // delivery twice or out of order. For a delivery, it then withdraws the earlier operations that
  // the changed lines no longer produce. `is_known` means that an operation already exists.
  ExportReport deliver() const {
    const bool is_known = has_operations(now_.mapped);
    if (is_repetition() && (is_known || now_.status() == "delivered")) return handle_repetition();
    if (auto report = is_known ? std::nullopt : check_first_booking()) return *std::move(report);
    if (!is_known && must_hold_back()) return hold_back();
    const std::string obstacle =
        now_.obstacle.empty() ? change_.number_clash(now_.mapped) : now_.obstacle;
    if (!obstacle.empty()) return change_.waiting_for(obstacle);
    if (is_delivery_ && has_shifted_keys())
      return change_.dead_letter(
          "{} names another first order since it was sent, so the change was not sent. Compare it "
          "with the external system");
    if (is_delivery_ && change_.has_late_step(now_.mapped))
      return change_.dead_letter(
          "{} has new lines since it was sent. Correct it in the external system");
    const ExportPlan plan = plan_.with(now_.mapping);
    if (change_.books_again(plan, now_.mapped)) return change_.unsent_booking(now_.mapped);
    Mapped operations = now_.mapped;
    if (is_moved(now_)) {
      const std::vector<MappedEffect> withdrawals = withdrawals_from_old_topic();
      if ((withdrawals.empty() || ignores_output()) && !change_.is_approved())
        return change_.unsent_move();
      operations.effects.insert(operations.effects.begin(), withdrawals.begin(), withdrawals.end());
    }
    change_.send(plan, operations);
    const auto earlier = [this] {
      if (change_.is_waiting() || !change_.before) return Mapped{};
      if (!previous_) return now_.mapped;
      return previous_->is_active() ? previous_->mapped : Mapped{};
    };
    report_reused_keys(plan, now_.mapped, earlier, change_.may_be_known);
    if (!is_delivery_ || now_.mapped.effects.empty()) return {};
    const auto withdrawn = has_same_lines() ? std::nullopt : withdraw_earlier(now_.mapped);
    return withdrawn.value_or(ExportReport{});
  }

  const ExportChange& change_;
  const ExportPlan& plan_;
  const bool is_delivery_;
  const json::Value delivered_part_;
  const Draft now_;
  std::optional<Draft> previous_;
};

}  // namespace

ExportReport export_instruction(const ExportChange& change) {
  if (auto report = start_begun_order(change)) return *std::move(report);
  return InstructionExport{change}.run();
}

}  // namespace mainstay::integration
