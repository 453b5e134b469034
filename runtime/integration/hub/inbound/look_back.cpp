// A run has two phases. The first maps every item of the source and compares the result with the
// stored records. The second scans the records for those that came from this source but that no
// item produced. Their items have "vanished".
//
// The base class Review drives the run. It calls begin(), reads the source page by page, and calls
// holds() for each item. After the next regular fetch, it passes the selected items to settle(),
// which compares them again. It finally calls finish(), which is the second phase, until that
// returns Step::idle. `parts_.intake` maps and imports messages. remembered_ever() determines
// whether the hub has received this content (`is_same`), or only other content under the same ID
// and version (`is_other`).
//
// A record's field `origin` names the system, message ID, version and mapping that last wrote it.
// Its "sequence" is the sender's counter or timestamp. A "poll by status" selects only the items
// that have certain statuses, so an item that it omits need not have been deleted.
#include "runtime/integration/hub/inbound/look_back.hpp"

#include "runtime/base/checksum.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/final_status.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/canonical/related_order.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/inbound/deleted_items.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/tagged_version.hpp"
#include "runtime/integration/hub/kind_facts.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/list_merge.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr Millis look_back_default{24 * 3'600'000};
constexpr std::size_t look_back_notices_max = 10'000;  // The limit for each kind and collection.
constexpr std::size_t vanished_searched_max = 2'000;   // The maximum records scanned per step.

constexpr const char* missed_text =
    "the external system has data that polling has missed. To apply it, run `mainstay flow sweep` "
    "or set look_back. Both also import items that you skipped by setting the read position in an "
    "earlier release";
constexpr const char* imported_text =
    "the look-back imported this item, which may precede a read position that you have set. Check "
    "that it does not count twice";
constexpr const char* unversioned_text =
    "the item has changed in the external system, but its version has not. Run `mainstay flow "
    "sweep`, and replay the resulting dead letter";
constexpr const char* older_text =
    "the external system has an older version than the record, as after a restore. Enter the lost "
    "change there again, or correct the record";
constexpr const char* vanished_text =
    "the external system no longer lists this item. If it was deleted or has a new key, cancel or "
    "correct the record";

std::string look_back_key(const std::string& adapter) {
  return "%look-back/" + adapter;
}

// Returns whether the source first ran under an earlier release, which did not list the items that
// an operator skipped by setting the position. That is the case if the position row is older than
// the look-back's row.
bool began_in_earlier_release(const record::StateReader& view, const std::string& adapter) {
  const auto position = view.find_record(hub::positions, adapter + "/source");
  const auto own = view.find_record(hub::states, look_back_key(adapter));
  return position && own && position->created_revision < own->created_revision;
}

std::uint64_t seen_hash(const std::string& collection, std::string_view key) {
  return xxh3_128(collection + "/" + std::string{key})[0];
}

// Returns the `origin` of a record. A ledger entry has it inside its field `data`.
Value origin_or_that_of_data(const Value& value) {
  const Value* data = value.find("data");
  return origin_in(data != nullptr && value.find(origin_member) == nullptr ? *data : value);
}

// Returns whether applying `mapped` would change the record. `stored` is null if there is no
// record.
bool would_change(const record::StateReader& view, MappedRecord mapped, const Value& stored) {
  using Operation = MappedRecord::Operation;
  if (stored.is(json::Type::null))
    return mapped.operation != Operation::remove &&
           !purge_mark(view, mapped.collection, mapped.key);
  if (mapped.operation == Operation::remove) return true;
  Value result = mapped.value;
  if (mapped.operation == Operation::merge) {
    result = stored;
    merge_lists(result, mapped);
    json::merge(result, mapped.value);
  }
  fill_if_kept(view, mapped.collection, mapped.key, result);
  return without_origin(without_derived(mapped.collection, std::move(result))) !=
         without_origin(without_derived(mapped.collection, stored));
}

// Returns whether the record was made from a later version of the same item. `is_known` states
// whether the hub has received `message` before. The sequence values decide first, then the
// versions if they are numbers or times, and then the order in which the hub received the two
// versions.
bool has_later_version(const record::StateReader& view, const InboxRow& message,
                       const MappedRecord& mapped, const Value& stored, bool is_known) {
  const Value origin = origin_in(stored);
  const std::string version = text_of(origin, "version");
  if (text_of(origin, "id") != message.id) return false;
  if (const auto order = compare_sequences(mapped.sequence, sequence_of(stored)); order != 0)
    return order < 0;
  if (is_lower_version(source_version(message.version), version)) return true;
  const auto own = view.find_record(hub::inbox, inbox_key_of(view, message));
  const bool has_row = own && !own->tombstone;
  // The version is a content hash. The source has returned to an earlier state if the hub has
  // received this content before, but not as the item's last state.
  if (is_state_version(message.version)) return has_row && !is_known;
  const auto other = view.find_record(hub::inbox, inbox_key(message.adapter, message.id, version));
  if (other && !other->tombstone) return is_known && (!has_row || own->revision < other->revision);
  // Neither version has an inbox row any more, so they are compared as text.
  return is_known && !has_row && message.version < version;
}

// Returns whether a message has written the record since `revision`. The page that the look-back
// read may then be outdated.
bool has_news_since(const record::StateReader& view, const MappedRecord& mapped,
                    record::Revision revision) {
  const auto now = version_at(view, mapped.collection, mapped.key);
  if (!now || now->record.revision <= revision) return false;
  const auto then = version_at(view, mapped.collection, mapped.key, revision);
  return !then || origin_in(then->value()) != origin_in(now->value());
}

// Returns whether the record is a shipping request that has been shipped. Its disappearance is
// normal, because an ERP lists a delivery only until the shipment is posted.
bool is_shipped_request(const record::StateReader& view, const record::Record& stored) {
  const Value request = json::parse(stored.value.view()).value_or(Value{});
  if (text_of(request, "status") != "requested") return false;
  std::set<std::string> orders{text_of(request, "order")};
  for (const Value& line : items_at(request, "lines")) orders.insert(order_of_line(request, line));
  bool is_shipped = false;
  for (const std::string& order : orders)
    scan_by(view, "shipments", "order", order, "",
            [&](std::string_view, const Value& other, const record::Record&) {
              if (has_left(other) &&
                  is_same_line_number(delivery_number(other), delivery_number(request)))
                is_shipped = true;
              return !is_shipped;
            });
  return is_shipped;
}

}  // namespace

Millis LookBack::interval() const {
  return parts_.definition.source->look_back.value_or(look_back_default);
}

// Returns the pause between two pages of the look-back. It is at least four times as long as the
// last page took, which leaves four fifths of the time for regular polling.
Millis LookBack::pause_after(Millis page_took) const {
  return std::max(4 * page_took, std::min(interval() / 100, Millis{1'000}));
}

std::deque<Range> LookBack::ranges() const {
  const AdapterDefinition& definition = parts_.definition;
  std::deque<Range> all;
  // The Tryton adapter has its own periodic scan, and gets a look-back only on request.
  for (const auto& [type, mapping] : definition.source->types)
    if (definition.kind == "tryton"
            ? definition.source->look_back.has_value()
            : poll_of(definition, type) != nullptr && !marks_rows(definition, type))
      all.push_back({type, "", ""});
  return all;
}

record::Action LookBack::put_time() const {
  return put_action(hub::states, look_back_key(parts_.epoch.adapter),
                    Value::object({{"ended", Value::string(time_text(parts_.port.wall()))}}));
}

std::vector<record::Action> LookBack::schedule(const record::StateReader& view) const {
  if (ranges().empty() || find_value(view, hub::states, look_back_key(parts_.epoch.adapter)))
    return {};
  return {put_time()};
}

std::deque<Range> LookBack::begin(const record::StateReader& view) {
  const std::string& adapter = parts_.epoch.adapter;
  const auto row = find_value(view, hub::states, look_back_key(adapter));
  const auto ended = row ? time_of(text_of(*row, "ended")) : std::nullopt;
  // The absolute value keeps a wrong timestamp in the future from postponing the look-back forever.
  if (!ended || std::chrono::abs(parts_.port.wall() - *ended) < interval() ||
      is_recovering(view, adapter))
    return {};
  run_.began = view.counters().revision;
  run_.systems = {adapter};
  std::deque<Range> all = ranges();
  // The look-back is postponed until the hub has listed the rows that it was never meant to import,
  // such as rows from before the adapter's first start.
  for (const Range& range : all)
    if (lacks_old_rows(view, parts_.definition, range.type)) return {};
  for (const Range& range : all) {
    const Value* poll = poll_of(parts_.definition, range.type);
    if (poll == nullptr) continue;
    const Mapping& mapping = *parts_.definition.source->types.at(range.type);
    for (const std::string& collection : mapping.collections()) run_.collections.insert(collection);
    if (poll->find("status_column") != nullptr) {
      run_.selections.emplace(range.type, mapping.name());
      continue;
    }
    run_.mappings.insert(mapping.name());
    for (const std::string& collection : mapping.collections()) run_.listed.insert(collection);
  }
  return all;
}

Result<std::vector<MappedRecord>> LookBack::map(const RawMessage& message) {
  TRY_ASSIGN(auto records, parts_.intake.records_in(message, time_text(parts_.port.wall())));
  for (const MappedRecord& one : records) {
    run_.seen.insert(seen_hash(one.collection, one.key));
    if (std::string system = text_of(origin_or_that_of_data(one.value), "system"); !system.empty())
      run_.systems.insert(std::move(system));
  }
  return records;
}

// Compares one item with its records. If the item's current version is the last one that the hub
// has read, a differing record is not reported, because a client or a changed mapping caused that
// difference.
std::optional<LookBack::Difference> LookBack::compare(const record::StateReader& view,
                                                      const RawMessage& message) {
  const auto records = map(message);
  if (!records || records->empty()) run_.seen.insert(seen_hash("", message.id));
  const InboxRow identity = identity_of(parts_.epoch.adapter, message);
  const Remembered known = remembered_ever(view, parts_.definition, message);
  // Ignore the item if a poll has stored another state during this run, or if it predates the
  // adapter's first start.
  if (known.state_revision > run_.began ||
      (!known.is_same && precedes_beginning(view, identity.adapter, message)))
    return std::nullopt;
  // `known.is_other` means that the content has changed although the version has not. The hub
  // cannot apply such a change by itself.
  const auto missed = [&known](const std::string& name) -> std::optional<Difference> {
    if (known.is_same) return std::nullopt;
    return Difference{{"missed_change", name, known.is_other ? unversioned_text : missed_text},
                      !known.is_other};
  };
  if (!records) return missed(message.id);
  std::optional<Difference> found;
  for (const MappedRecord& mapped : *records) {
    const Value stored = find_value(view, mapped.collection, mapped.key).value_or(Value{});
    // `is_older` means that the source has gone back to an earlier version of the item that wrote
    // the record. `is_late` means only that the record has a higher sequence, possibly from another
    // item. An older item is always compared with its record. Any other item is skipped if it is
    // late or has been received before.
    const bool is_older = has_later_version(view, identity, mapped, stored, known.is_same);
    const bool is_late = compare_sequences(mapped.sequence, sequence_of(stored)) < 0;
    if ((!is_older && (known.is_same || is_late)) || !would_change(view, mapped, stored)) continue;
    if (has_news_since(view, mapped, run_.began)) return std::nullopt;
    const std::string name = mapped.collection + "/" + mapped.key;
    if (is_older) return Difference{{"older_version", name, older_text}};
    if (!found) found = missed(name);
  }
  return found;
}

bool LookBack::holds(const record::StateReader& view, const RawMessage& message) {
  return compare(view, message).has_value();
}

// Adds a notice. The limit applies per collection, so that many archived stock moves cannot crowd
// out a deleted order.
void LookBack::note(Notice notice, const std::string& collection) {
  const std::size_t before = run_.noted[notice.kind + collection]++;
  if (before == look_back_notices_max)
    notice = {notice.kind, collection + "*",
              "the look-back found more such items than it can list"};
  if (before <= look_back_notices_max) run_.notices[notice.kind].push_back(std::move(notice));
}

Result<Step> LookBack::settle(std::vector<RawMessage> held) {
  std::vector<Incoming> newer;
  std::vector<Notice> imported;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    const bool has_gaps = memory_of(*view, parts_.epoch.adapter).has_gaps;
    for (RawMessage& message : held) {
      auto difference = compare(*view, message);
      if (!difference) continue;
      const bool applies = difference->is_newer && parts_.definition.source->look_back;
      if (applies && began_in_earlier_release(*view, parts_.epoch.adapter) &&
          was_never_read(*view, parts_.definition, message))
        imported.push_back({"recovered_row", difference->notice.document, imported_text});
      if (applies)
        newer.push_back(
            {.message = std::move(message), .asked_for = true, .may_be_forgotten = has_gaps});
      else
        note(std::move(difference->notice));
    }
  }
  TRY(report_notices(parts_.port, parts_.epoch, imported));
  return parts_.intake.take(std::move(newer), {});
}

// Returns the record's origin if it is unfinished, came from this source, and was not produced by
// any item in this run. Otherwise returns null.
Value LookBack::origin_of_unseen(const std::string& collection, std::string_view key,
                                 const record::Record& stored) const {
  if (stored.tombstone || stored.created_revision > run_.began ||
      run_.seen.contains(seen_hash(collection, key)))
    return {};
  const Value value = json::parse(stored.value.view()).value_or(Value{});
  Value origin = origin_or_that_of_data(value);
  // A finished order is not reported as vanished, because external systems archive such orders.
  if (!run_.systems.contains(text_of(origin, "system")) || has_final_status(value) ||
      run_.seen.contains(seen_hash("", text_of(origin, "id"))))
    return {};
  return origin;
}

void LookBack::find_vanished(const record::StateReader& view) {
  const std::string collection = *run_.collections.begin();
  const auto check_record = [&](std::string_view key, const record::Record& stored) {
    const Value origin = origin_of_unseen(collection, key, stored);
    if (origin.is(json::Type::null) ||
        (collection == "shipments" && is_shipped_request(view, stored)))
      return;
    const std::string name = collection + "/" + std::string{key}, id = text_of(origin, "id");
    // The label has the form "<mapping>@<version>". It is empty for a ledger entry, whose origin
    // names no mapping.
    const std::string label = text_of(origin, "mapping"),
                      mapping = label.substr(0, label.rfind('@'));
    for (const auto& [type, own] : run_.selections)
      if (id.starts_with(type + "/") && (mapping.empty() || mapping == own)) {
        run_.unselected[type].emplace(id, name);
        return;
      }
    if (run_.listed.contains(collection) && (mapping.empty() || run_.mappings.contains(mapping)))
      note({"vanished", name, vanished_text}, collection);
  };
  std::size_t searched = 0;
  view.scan_records(collection, "", std::exchange(run_.searched_to, {}),
                    [&](std::string_view key, const record::Record& stored) {
                      check_record(key, stored);
                      if (++searched == vanished_searched_max) run_.searched_to = key;
                      return run_.searched_to.empty();
                    });
  if (run_.searched_to.empty()) run_.collections.erase(collection);
}

// Asks the adapter which unlisted items were really deleted. A poll by status also omits items that
// merely changed their status.
void LookBack::find_deleted() {
  auto* finder = dynamic_cast<FindsDeleted*>(&parts_.adapter);
  for (const auto& [type, names] : std::exchange(run_.unselected, {})) {
    if (finder == nullptr) continue;
    std::set<std::string> ids;
    for (const auto& [id, name] : names) ids.insert(id);
    const auto deleted = finder->deleted_among(type, std::move(ids));
    if (!deleted) run_.failures.insert_or_assign(type, deleted.error());
    for (const auto& [id, name] : names)
      if (deleted && deleted->contains(id))
        note({"vanished", name, vanished_text}, name.substr(0, name.find('/')));
  }
}

Result<Step> LookBack::finish(const std::map<std::string, Error>& failures) {
  run_.failures.insert(failures.begin(), failures.end());
  find_deleted();
  ActionGroups rows;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    if (run_.failures.empty() && !run_.collections.empty()) {
      find_vanished(*view);
      return Step::worked;
    }
    for (const auto& [type, error] : run_.failures)
      note({"look_back_failed", type, "the look-back could not read all items: " + error.message});
    for (const std::string kind :
         {"missed_change", "older_version", "vanished", "look_back_failed"}) {
      // Earlier notices are withdrawn only after a complete look-back.
      const bool is_whole = run_.failures.empty() || kind == "look_back_failed";
      for (record::Action& action :
           notice_changes(*view, parts_.epoch.adapter, run_.notices[kind], is_whole ? kind : ""))
        rows.push_back({std::move(action)});
    }
  }
  run_ = {};
  rows.push_back({put_time()});
  TRY_ASSIGN(const Step saved, commit_groups(parts_.port, parts_.epoch, std::move(rows)));
  return saved == Step::ended ? saved : Step::idle;
}

}  // namespace mainstay::integration
