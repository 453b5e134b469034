// Implements Exporter::remap(). An ordinary export compares a record version with the previous one,
// so it never notices a corrected mapping. A remap compares the version with the operations that
// were sent. It only corrects what the receiver has, and never sends a record for the first time.
#include "runtime/integration/hub/outbound/export_remap.hpp"

#include <algorithm>

#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/lot_export.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/outbound/sent_keys.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/regions.hpp"

namespace mainstay::integration {

namespace {

// Compares one record with the operations of one export.
class RecordRemap {
 public:
  RecordRemap(const ExportChange& change, std::vector<ExportDifference>& differences)
      : change_{change}, version_{change.plan.version}, differences_{differences} {}

  ExportRemapOutcome run() {
    const ExportDefinition& exported = change_.exported;
    if (!exported.takes_instruction) {
      if (!takes_part(version_.value(), exported.where, exported.except)) return Outcome::skipped;
      return has_open_rest_as_record() ? Outcome::open_rest : correct(change_.plan, "");
    }
    const Instructed now{change_.plan.view, change_.definition, exported, version_};
    if (!now.is_selected()) return Outcome::skipped;
    if (has_open_rest(now)) return Outcome::open_rest;
    if (now.due() == Due::start || now.due() == Due::change)
      return correct(change_.plan.with(now), now.obstacle());
    const bool is_known = was_sent(change_.plan.with(now).map(version_).value_or(Mapped{}));
    if (!is_known || !is_finished()) return Outcome::skipped;
    return has_last_state(now) ? Outcome::unchanged : Outcome::finished;
  }

  const std::string& reason() const { return reason_; }

 private:
  using Outcome = ExportRemapOutcome;

  bool is_finished() const { return is_finished_document(change_.plan.view, version_); }

  bool was_sent(const Mapped& mapped) const {
    return std::ranges::any_of(mapped.effects,
                               [this](const MappedEffect& one) { return change_.was_sent(one); });
  }

  Outcome hold(std::string reason) {
    reason_ = std::move(reason);
    return Outcome::held;
  }

  // Returns whether the operation is known to be a withdrawal, or to stem from the closed order.
  bool is_ending(const EffectRow& sent) const {
    const auto source =
        version_at(change_.plan.view, version_.collection, version_.key, sent.source_revision);
    return text_of(sent.document, "action") == "withdraw" ||
           (source && text_of(source->value(), "status") == "closed");
  }

  bool is_closed_short() const {
    const json::Value order = version_.value();
    return with_rest_cancelled(change_.plan.view, version_.collection, version_.key, order) !=
           order;
  }

  // Returns whether the order was closed short, but its last operation still asks for the rest.
  bool has_open_rest(const Instructed& now) const {
    if (!is_closed_short()) return false;
    const ExportPlan& plan = change_.plan;
    const Instructed ending = now.due() == Due::withdrawal ? now.with_action("withdraw") : now;
    const Mapped ended = plan.with(ending).map(version_).value_or(Mapped{});
    const bool is_told = std::ranges::any_of(ended.effects, [&](const MappedEffect& one) {
      const auto sent = change_.operation_of(one);
      if (!sent) return false;
      if (covers(plan.view, *sent, version_.record) || is_ending(*sent)) return true;
      return one.revisions && looks_as_sent(plan.with(ending), *sent, one);
    });
    return !is_told && was_sent(plan.with(now).map(version_).value_or(Mapped{}));
  }

  // The same for a mapping of plain records. Its receiver has been told only if the closed order
  // maps to something else than an open one.
  bool has_open_rest_as_record() const {
    if (!is_closed_short()) return false;
    const ExportPlan& plan = change_.plan;
    json::Value order = version_.value();
    order.set("status", json::Value::string("confirmed"));
    RecordVersion reopened = version_;
    reopened.record.value = Bytes{json::to_text(order)};
    const Mapped open = plan.map(reopened).value_or(Mapped{});
    const Mapped closed = plan.map(version_).value_or(Mapped{});
    return was_sent(open) && std::ranges::none_of(closed.effects, [&](const MappedEffect& one) {
             return change_.was_sent(one) && !plan.has_effect_like(open, one);
           });
  }

  static bool is_current(const ExportPlan& plan, const EffectRow& sent, const MappedEffect& now) {
    if (!now.revisions) return has_same_content(plan, now, sent);
    // Only the hash shows that the settings now select other fields of the same document.
    if (!sent.written.empty() && sent.content != other_content)
      return sent.written == written_hash(plan, now);
    return looks_as_sent(plan, sent, now);
  }

  bool is_as_sent(const Instructed& mapping) const {
    const ExportPlan plan = change_.plan.with(mapping);
    const Mapped mapped = plan.map(version_).value_or(Mapped{});
    return was_sent(mapped) && std::ranges::all_of(mapped.effects, [&](const MappedEffect& one) {
             const auto sent = change_.operation_of(one);
             return sent && is_current(plan, *sent, one);
           });
  }

  // Returns whether the receiver has what the mapping now makes of a finished document.
  bool has_last_state(const Instructed& now) const {
    if (now.due() != Due::withdrawal) return is_as_sent(now);
    const Instructed ending = now.with_action("withdraw");
    // A mapping may have no withdrawal.
    const bool may_stay =
        change_.plan.with(ending).map(version_).value_or(Mapped{}).effects.empty();
    return is_as_sent(ending) || (may_stay && is_as_sent(now));
  }

  void add_difference(const ExportPlan& plan, const std::optional<EffectRow>& sent,
                      const MappedEffect& effect) {
    // The sent revision's number keeps that number from appearing as a difference.
    const MappedEffect now =
        sent && effect.revisions ? numbered(plan, revision_number(*sent), effect) : effect;
    ExportDifference difference{effect.key, {}, plan.written(now)};
    if (sent && !sent->document.is(json::Type::null))
      difference.sent = plan.definition.capabilities.operation(sent->type).written(sent->document);
    if (difference.sent == difference.now) difference.sent = {};
    differences_.push_back(std::move(difference));
  }

  // Returns why the receiver cannot take these operations as a correction, or "".
  std::string objection(const ExportPlan& plan, const Mapped& outdated) const {
    if (change_.has_open_letter()) return "the record has an open dead letter";
    if (!std::ranges::all_of(outdated.effects, &MappedEffect::revisions) ||
        change_.books_again(plan, outdated))
      return "the external system would book it a second time. Correct it there";
    const AdapterDefinition& definition = change_.definition;
    for (const MappedEffect& one : outdated.effects)
      if (const auto sent = change_.operation_of(one);
          sent && version_.collection == "production_orders" &&
          receiver_address(definition, sent->type, sent->document) !=
              receiver_address(definition, one.type, one.document))
        return "it would move to another topic, while the old line keeps it";
    return change_.exported.takes_instruction ? change_.number_clash(outdated)
                                              : misread_lines(plan);
  }

  // Sends the operations whose written fields differ from those that were sent.
  Outcome correct(const ExportPlan& plan, const std::string& obstacle) {
    const auto mapped = plan.map(version_);
    if (!mapped) return is_finished() ? Outcome::skipped : hold(mapped.error().message);
    if (!was_sent(*mapped)) return Outcome::skipped;
    Mapped outdated = *mapped;
    std::erase_if(outdated.effects, [&](const MappedEffect& one) {
      const auto sent = change_.operation_of(one);
      if (sent && is_current(plan, *sent, one)) return true;
      if (obstacle.empty()) add_difference(plan, sent, one);
      return false;
    });
    if (outdated.effects.empty()) return Outcome::unchanged;
    if (is_finished()) return Outcome::finished;
    if (!obstacle.empty()) return hold(obstacle);
    if (std::string reason = objection(plan, outdated); !reason.empty())
      return hold(std::move(reason));
    const std::size_t planned = plan.actions.size();
    change_.send(plan, outdated);
    return plan.actions.size() > planned ? Outcome::changed : Outcome::unchanged;
  }

  const ExportChange& change_;
  const RecordVersion& version_;
  std::vector<ExportDifference>& differences_;
  std::string reason_;
};

}  // namespace

ExportRemap Exporter::remap(const record::StateReader& view, const RecordVersion& version,
                            std::vector<record::Action>& actions) {
  ExportRemap result;
  if (version.record.tombstone) return result;
  const ExporterCounts counts = counts_;
  const std::optional<RecordVersion> before = version;
  const auto send = [this](const ExportPlan& plan, const Mapped& mapped) {
    plan_effects(plan, mapped, false, true);
  };
  for (const ExportDefinition& exported : definition_.exports) {
    if (exported.collection != version.collection) continue;
    ExportPlan plan = plan_of(view, actions, exported, version);
    plan.sent_keys = sent_keys_of(plan, exported);
    if (lot_export_of(plan) == LotExport::skipped) continue;
    const ExportChange change{plan, definition_, exported, before, ExportCause::remap, false, send};
    RecordRemap one{change, result.differences};
    result.outcome = std::max(result.outcome, one.run());
    if (result.reason.empty()) result.reason = one.reason();
  }
  // The caller may only be counting, and then drops the planned writes.
  counts_ = counts;
  return result;
}

}  // namespace mainstay::integration
