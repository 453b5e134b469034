#include "runtime/integration/hub/inbound/open_documents.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/log.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/vanished.hpp"
#include "runtime/integration/hub/remap/edits.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr Millis open_documents_every{60'000};
// These bound the load on the database. The pause after a page is also at least four times as long
// as the page took.
constexpr std::size_t open_documents_per_page = 500;
constexpr Millis open_documents_pause{1'000};
constexpr std::size_t open_records_examined_max = 5'000;

// Returns the lists of a document, such as its lines, without their derived fields.
Value lists_of(const std::string& collection, const Value& document) {
  Value lists = without_derived(collection, document);
  if (lists.is(json::Type::object))
    std::erase_if(lists.members(),
                  [](const json::Member& field) { return !field.second.is(json::Type::array); });
  return lists;
}

// Returns whether the record was edited, and the mapped lines bring no news. That is so if the
// record has them, or had them before the edit.
bool would_only_undo_edit(const record::StateReader& view, const std::string& adapter,
                          const MappedRecord& mapped) {
  auto version = version_at(view, mapped.collection, mapped.key);
  if (!version || edits_of(view, adapter, *version) == Edits::none) return false;
  const Value lists = lists_of(mapped.collection, mapped.value);
  if (lists == lists_of(mapped.collection, version->value())) return true;
  while (version && edits_of(view, adapter, *version) != Edits::none)
    version = version_before(view, *version);
  return version && lists == lists_of(mapped.collection, version->value());
}

}  // namespace

OpenDocuments::OpenDocuments(const ReviewParts& parts)
    : parts_{parts}, next_round_{parts.port.monotonic() + open_documents_every} {}

void OpenDocuments::begin_round() {
  next_round_ = parts_.port.monotonic() + open_documents_every;
  for (const auto& [type, mapping] : parts_.definition.source->types) {
    if (!parts_.definition.capabilities.message(type).can_miss_lines) continue;
    for (const std::string& collection : mapping->collections())
      for (const std::string& status : open_statuses_of(collection))
        selections_.push_back({type, collection, status});
  }
}

std::set<std::string> OpenDocuments::next_ids(const record::StateReader& view) {
  Selection& selection = selections_.front();
  type_ = selection.type;
  const Mapping& mapping = *parts_.definition.source->types.at(type_);
  std::set<std::string> ids;
  std::size_t examined = 0;
  const auto visit = [&](std::string_view key, const Value& value, const record::Record&) {
    const Value origin = origin_in(value);
    const std::string id = text_of(origin, "id");
    if (id.starts_with(type_ + "/") && is_from_mapping(origin, mapping)) ids.insert(id);
    if (ids.size() < open_documents_per_page && ++examined < open_records_examined_max) return true;
    selection.after = key;
    return false;
  };
  const std::string after = std::exchange(selection.after, "");
  scan_by(view, selection.collection, "status", selection.status, "", visit, after);
  if (selection.after.empty()) selections_.pop_front();
  return ids;
}

// A row also looks changed if its table has gained a column. That must not cost a person's edit, so
// the row of an edited record counts only if its lines have changed.
bool OpenDocuments::is_missed_change(const record::StateReader& view, const RawMessage& message) {
  const std::string& adapter = parts_.epoch.adapter;
  if (remembered_ever(view, parts_.definition, message).is_same ||
      was_never_read(view, parts_.definition, message) ||
      precedes_beginning(view, adapter, message))
    return false;
  const auto records = parts_.intake.records_in(message, time_text(parts_.port.wall()));
  if (!records) return true;
  return std::ranges::none_of(*records, [&](const MappedRecord& mapped) {
    return would_only_undo_edit(view, adapter, mapped);
  });
}

Result<Step> OpenDocuments::step() {
  const MonotonicTime began = parts_.port.monotonic();
  if (began < next_page_) return Step::idle;
  const auto suspected = std::exchange(changed_, {});
  std::set<std::string> ids;
  for (const auto& [id, version] : suspected) ids.insert(id);
  if (ids.empty()) {
    if (selections_.empty() && began >= next_round_) begin_round();
    if (selections_.empty()) return Step::idle;
    TRY_ASSIGN(const auto view, parts_.port.view());
    if (is_recovering(*view, parts_.epoch.adapter))
      selections_.clear();
    else
      ids = next_ids(*view);
  }
  if (ids.empty()) return Step::worked;
  auto messages = parts_.adapter.read_items(type_, ids);
  const MonotonicTime now = parts_.port.monotonic();
  next_page_ = now + std::max(open_documents_pause, 4 * std::chrono::ceil<Millis>(now - began));
  if (!messages) {
    log_warn("adapter", "{}: cannot read the open documents of type '{}' again: {}",
             parts_.epoch.adapter, type_, to_string(messages.error()));
    std::erase_if(selections_, [this](const Selection& one) { return one.type == type_; });
    return Step::idle;
  }
  std::vector<Incoming> confirmed;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    for (RawMessage& message : *messages) {
      if (!is_missed_change(*view, message)) continue;
      if (suspected.empty())
        changed_.emplace(message.id, message.version);
      else if (const auto first = suspected.find(message.id);
               first != suspected.end() && first->second == message.version)
        confirmed.push_back({std::move(message)});
    }
  }
  return confirmed.empty() ? Step::worked : parts_.intake.take(std::move(confirmed), {});
}

}  // namespace mainstay::integration
