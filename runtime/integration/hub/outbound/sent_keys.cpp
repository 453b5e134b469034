// The current mapping is run on the record version from which an operation was made. If it gives
// another key for the operation's type, or for the type that has replaced it, that key stands for
// the operation from then on. A key that only a later version produces, such as one that contains
// the status, still is a new operation.
#include "runtime/integration/hub/outbound/sent_keys.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/usable_index.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/record/index_key.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t paired_versions_max = 100;

class KeyPairing {
 public:
  KeyPairing(const ExportPlan& plan, const ExportDefinition& exported, bool is_added)
      : plan_{plan}, exported_{exported}, is_added_{is_added} {}

  SentKeys run() && {
    if (!read_history()) return {};
    const std::vector<EffectRow> sent = first_operations();
    for (const EffectRow& row : sent) sent_types_.insert(row.type);
    const auto have_same_source = [](const EffectRow& first, const EffectRow& second) {
      return first.source_order() == second.source_order() && first.type == second.type;
    };
    for (const auto group : sent | std::views::chunk_by(have_same_source))
      if (const Output* source = source_of(group.front()))
        pair_keys(*source, {group.begin(), group.end()});
    return std::move(keys_);
  }

 private:
  // What the current mapping makes of one version of the record.
  struct Output {
    RecordVersion version;
    std::vector<MappedEffect> effects;
  };

  static bool has_revisions(const EffectRow& row) { return !row.content.empty(); }

  std::vector<MappedEffect> map(const ExportDefinition& exported,
                                const RecordVersion& version) const {
    if (!exported.takes_instruction)
      return plan_.with(*exported.mapping).map(version).value_or(Mapped{}).effects;
    const Instructed instructed{plan_.view, plan_.definition, exported, version};
    return plan_.with(instructed).map(version).value_or(Mapped{}).effects;
  }

  bool is_used(const MappedEffect& effect) const {
    return (effect.revisions ? newest_operation(plan_, effect.key) : plan_.effect(effect.key))
        .has_value();
  }

  // Maps the record's versions, newest first. Returns false if one of them was sent under the
  // mapping's own keys, which is the usual case.
  bool read_history() {
    std::optional<RecordVersion> version = plan_.version;
    for (std::size_t i = 0; version && i < paired_versions_max;
         ++i, version = version_before(plan_.view, *version)) {
      if (version->record.tombstone) continue;
      std::vector<MappedEffect> effects = map(exported_, *version);
      if (effects.empty()) {
        skipped_.push_back(order_of(placement::region_role(plan_.view), version->record));
        continue;
      }
      if (std::ranges::all_of(effects, std::bind_front(&KeyPairing::is_used, this))) return false;
      history_.push_back({*version, std::move(effects)});
    }
    return !history_.empty();
  }

  bool is_of_other_export(const EffectRow& row) const {
    const auto has_made_it = [&row](const ExportDefinition& one) {
      return one.collection == row.source_collection &&
             row.mapping.starts_with(one.mapping->name() + "@");
    };
    return !has_made_it(exported_) && std::ranges::any_of(plan_.definition.exports, has_made_it);
  }

  // Returns the oldest operation under each key, in the order of their sources. A discarded
  // operation does not count, because the receiver lacks it.
  std::vector<EffectRow> first_operations() const {
    std::vector<EffectRow> sent;
    scan_operations_of(plan_.view, plan_.adapter, plan_.version, [&](EffectRow row) {
      row.document = {};
      if (row.state != EffectState::refused && !is_of_other_export(row))
        sent.push_back(std::move(row));
      return true;
    });
    std::ranges::sort(sent, {}, [](const EffectRow& row) {
      return std::tuple{row.source_order(), row.type, row.position};
    });
    std::set<std::string> seen;
    std::erase_if(
        sent, [&seen](const EffectRow& row) { return !seen.insert(unnumbered_key(row)).second; });
    return sent;
  }

  // Returns the output for the version from which the operation was made. If the history has lost
  // that version, the oldest later one stands in for it.
  const Output* source_of(const EffectRow& row) const {
    const placement::RegionRole role = placement::region_role(plan_.view);
    for (const Output& output : history_ | std::views::reverse) {
      const record::Record& record = output.version.record;
      if (order_of(role, record) < row.source_order()) continue;
      if (order_of(role, record) == row.source_order()) return &output;
      // The operation belongs to a deleted record with the same key.
      if (row.source_region == 0 && row.source_revision < record.created_revision) break;
      // The version that is being exported may rightly have a new key, unless it states the same
      // object or booking through another mapping.
      const bool is_remade = row.mapping != plan_.mapping.label() &&
                             (has_revisions(row) || is_booking(output.version));
      if (is_remade || record.revision != plan_.version.record.revision) return &output;
    }
    return nullptr;
  }

  // Returns whether this export's mapping has taken the place of the one that made `row`. An export
  // that was added, that began later, or that sends only a later state has another purpose.
  bool replaces_mapping(const Output& source, const EffectRow& row) const {
    const SourceOrder paired = order_of(placement::region_role(plan_.view), source.version.record);
    const auto is_between = [&](const SourceOrder& one) {
      return one >= row.source_order() && one < paired;
    };
    return !is_added_ && time_of(row.created).value_or(plan_.now) >= exported_.since &&
           std::ranges::none_of(skipped_, is_between);
  }

  // Returns whether the export that made `row` has given up its type, and has added that of
  // `effect` instead.
  bool replaces_type(const Output& source, const MappedEffect& effect, const EffectRow& row) const {
    const auto keeps_type = [&row](const ExportDefinition& one) {
      return one.collection == row.source_collection &&
             std::ranges::contains(one.mapping->effect_types(), row.type);
    };
    if (sent_types_.contains(effect.type)) return false;
    if (row.mapping.starts_with(exported_.mapping->name() + "@")) return !keeps_type(exported_);
    return std::ranges::none_of(plan_.definition.exports, keeps_type) &&
           replaces_mapping(source, row);
  }

  // Pairs the operations of one type that one version has caused with that version's unused keys.
  void pair_keys(const Output& source, std::vector<EffectRow> sent) {
    const std::string type = sent.front().type;
    for (const ExportDefinition& one : plan_.definition.exports)
      if (one.collection == exported_.collection)
        for (const MappedEffect& effect : map(one, source.version))
          std::erase_if(sent, [&effect](const EffectRow& row) {
            return unnumbered_key(row) == effect.key && has_revisions(row) == effect.revisions;
          });
    if (sent.empty()) return;
    std::vector<MappedEffect> unused = source.effects;
    std::erase_if(unused, [&](const MappedEffect& one) {
      return (one.type != type && !replaces_type(source, one, sent.front())) || is_used(one);
    });
    for (std::size_t i = 0; i < unused.size() && !sent.empty(); ++i) {
      const EffectRow& row = sent[std::min(i, sent.size() - 1)];
      // The dead letter about a used key advises to enable revisions, which then begin with 1.
      if (unused[i].revisions && !has_revisions(row) && has_unsent_change(plan_)) continue;
      // If the forms do not correspond, the operation counts as sent once. A change then becomes a
      // dead letter.
      const bool continues =
          unused[i].revisions && has_revisions(row) && unused.size() == sent.size();
      keys_.try_emplace(unused[i].key,
                        SentKey{continues ? unnumbered_key(row) : row.key, row.subject, continues});
    }
  }

  const ExportPlan& plan_;
  const ExportDefinition& exported_;
  const bool is_added_;
  std::vector<Output> history_;
  std::vector<SourceOrder> skipped_;  // The versions of which the mapping makes no operation.
  std::set<std::string> sent_types_;
  SentKeys keys_;
};

}  // namespace

void scan_operations_of(const record::StateReader& view, const std::string& adapter,
                        const RecordVersion& record, const std::function<bool(EffectRow)>& visit) {
  const std::string prefix = adapter + "/";
  const json::Value source_key = json::Value::string(record.key);
  const std::string spelled = json::to_text(source_key);
  const auto examine = [&](std::string_view, const record::Record& stored) {
    if (!stored.value.view().contains(spelled)) return true;
    auto row = effect_row(json::parse(stored.value.view()).value_or(json::Value{}));
    return !row || row->source_collection != record.collection || row->source_key != record.key ||
           visit(*std::move(row));
  };
  const auto collection = view.find_collection(hub::effects);
  if (!collection) return;
  // The index is missing only while it is being built after an upgrade.
  const record::IndexState* index = usable_index(view, hub::effects, *collection, "source", "");
  const auto wanted = record::index_key(source_key);
  if (index == nullptr || !wanted) return view.scan_records(hub::effects, prefix, "", examine);
  view.scan_index(collection->id, index->id, *wanted, prefix,
                  [&](std::string_view value, std::string_view key) {
                    if (value != *wanted || !key.starts_with(prefix)) return false;
                    const auto stored = view.find_record(hub::effects, key);
                    return !stored || examine(key, *stored);
                  });
}

SentKeys sent_keys_of(const ExportPlan& plan, const ExportDefinition& exported, bool is_added) {
  bool is_unsent = true;
  scan_operations_of(plan.view, plan.adapter, plan.version,
                     [&is_unsent](const EffectRow&) { return is_unsent = false; });
  return is_unsent ? SentKeys{} : KeyPairing{plan, exported, is_added}.run();
}

}  // namespace mainstay::integration
