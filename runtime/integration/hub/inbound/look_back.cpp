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

#include <algorithm>
#include <ranges>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/canonical/related_order.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/updated_record.hpp"
#include "runtime/integration/hub/inbound/vanished.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr Millis look_back_default{24 * 3'600'000};
constexpr Millis look_back_retry{3'600'000};
constexpr std::size_t unseen_records_max = 100'000;   // Any others are left to the next look-back.
constexpr std::size_t vanished_searched_max = 2'000;  // The maximum records scanned per step.

constexpr const char* skipped_text =
    "the look-back found this item, which may precede a read position that was set in an earlier "
    "release. To import it, replay the dead letter. If it would count twice, discard it";
constexpr const char* older_text =
    "the external system has an older version than the record, as after a restore. Enter the lost "
    "change there again. To return the record to this version instead, replay the dead letter";
constexpr const char* returned_text =
    "the external system lists this item again, after it had vanished and its record was ended. To "
    "reopen the record, replay the dead letter";
constexpr const char* remade_text =
    "the external system still lists this record's item, but the item no longer produces the "
    "record. "
    "To treat the record as vanished, replay the dead letter. To keep it, discard the dead letter";
constexpr const char* narrowed_text =
    "the poll no longer lists this record, but its settings have changed. To treat the record as "
    "vanished, replay the dead letter. To keep it, discard the dead letter";

std::string hash_of_polls(const AdapterDefinition& definition) {
  const Value& polls = definition.capabilities.poll_settings;
  return hex_of(xxh3_128(polls.is(json::Type::null) ? "" : json::canonical_text(polls)));
}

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

// The items of two types may have the same ID. No collection's name begins with a slash.
std::uint64_t item_hash(const std::string& type, std::string_view id) {
  return seen_hash("/" + type, id);
}

// Returns whether applying `mapped` would change the record. `stored` is null if there is no
// record.
bool would_change(const record::StateReader& view, const MappedRecord& mapped,
                  const Value& stored) {
  using Operation = MappedRecord::Operation;
  if (stored.is(json::Type::null))
    return mapped.operation != Operation::remove &&
           !purge_mark(view, mapped.collection, mapped.key);
  if (mapped.operation == Operation::remove) return true;
  return !has_same_data(mapped.collection, updated_record(view, mapped, stored), stored);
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
  if (compare_versions(source_version(message.version), version) < 0) return true;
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
  for (const auto& [type, mapping] : definition.source->types) {
    const Reading reading = definition.capabilities.message(type).reading;
    if (reading == Reading::lists || (reading == Reading::scans && definition.source->look_back))
      all.push_back({type, "", ""});
  }
  return all;
}

record::Action LookBack::put_time(bool has_failed) const {
  const std::string polls =
      has_failed ? text_of(run_.last, "polls") : hash_of_polls(parts_.definition);
  return put_action(hub::states, look_back_key(parts_.epoch.adapter),
                    Value::object({{"ended", Value::string(time_text(parts_.port.wall()))},
                                   {"failed", Value::boolean(has_failed)},
                                   {"polls", Value::string(polls)}}));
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
  if (!ended || is_recovering(view, adapter)) return {};
  const Millis wait =
      json::flag_at(*row, "failed") ? std::min(interval(), look_back_retry) : interval();
  // The absolute value keeps a wrong timestamp in the future from postponing the look-back forever.
  if (std::chrono::abs(parts_.port.wall() - *ended) < wait) return {};
  run_.last = *row;
  run_.began = view.counters().revision;
  run_.systems = {adapter};
  std::deque<Range> all = ranges();
  // The look-back is postponed until the hub has listed the rows that it was never meant to import,
  // such as rows from before the adapter's first start.
  for (const Range& range : all)
    if (lacks_old_rows(view, parts_.definition, range.type)) return {};
  for (const Range& range : all) {
    if (!parts_.definition.capabilities.tracks_items(range.type)) continue;
    const Mapping& mapping = *parts_.definition.source->types.at(range.type);
    for (const std::string& collection : mapping.collections()) run_.collections.insert(collection);
  }
  return all;
}

Result<std::vector<MappedRecord>> LookBack::map(const RawMessage& message) {
  TRY_ASSIGN(auto records, parts_.intake.records_in(message, time_text(parts_.port.wall())));
  for (const MappedRecord& one : records) {
    run_.seen.insert(seen_hash(one.collection, one.key));
    if (std::string system = text_of(origin_in(one.value), "system"); !system.empty())
      run_.systems.insert(std::move(system));
  }
  return records;
}

// Compares one item with its records. If the item's current version is the last one that the hub
// has read, a differing record stays, because a client or a changed mapping caused that difference.
std::optional<Incoming> LookBack::compare(const record::StateReader& view,
                                          const RawMessage& message) {
  const auto records = map(message);
  run_.listed.insert(item_hash(message.type, message.id));
  if (!records || records->empty()) run_.seen.insert(item_hash(message.type, message.id));
  const InboxRow identity = identity_of(parts_.epoch.adapter, message);
  const Remembered known = remembered_ever(view, parts_.definition, message);
  // Ignore the item if a poll has stored another state during this run, or if it predates the
  // adapter's first start.
  if (known.state_revision > run_.began ||
      (!known.is_same && precedes_beginning(view, identity.adapter, message)))
    return std::nullopt;
  // The record's own ordering key lets any current update resolve the dead letter.
  const auto step_back = [&](const MappedRecord& mapped,
                             const char* reason) -> std::optional<Incoming> {
    if (has_unresolved_letter(view, identity)) return std::nullopt;
    Incoming item{.message = message, .doubt = reason, .goes_back = true};
    item.message.subject = ordering_key_of(mapped);
    return item;
  };
  bool is_missed = !records;
  for (const MappedRecord& mapped : records.value_or(std::vector<MappedRecord>{})) {
    const Value stored = find_value(view, mapped.collection, mapped.key).value_or(Value{});
    // `is_older` means that the source has gone back to an earlier version of the item that wrote
    // the record. `is_late` means only that the record has a higher sequence, possibly from another
    // item. An item that is older or has returned is always compared with its record. Any other
    // item is skipped if it is late or has been received before.
    const bool is_older = has_later_version(view, identity, mapped, stored, known.is_same);
    const bool is_late = compare_sequences(mapped.sequence, sequence_of(stored)) < 0;
    const bool has_returned =
        known.is_same && !is_late && text_of(origin_in(stored), "version") == vanished_version;
    if (!is_older && !has_returned && (known.is_same || is_late)) continue;
    if (!would_change(view, mapped, stored)) continue;
    if (has_news_since(view, mapped, run_.began)) return std::nullopt;
    if (has_returned || is_older)
      return step_back(mapped, has_returned ? returned_text : older_text);
    is_missed = true;
  }
  if (!is_missed || known.is_same) return std::nullopt;
  Incoming item{.message = message, .asked_for = true};
  if (began_in_earlier_release(view, identity.adapter) &&
      was_never_read(view, parts_.definition, message))
    item.doubt = skipped_text;
  return item;
}

bool LookBack::holds(const record::StateReader& view, const RawMessage& message) {
  return compare(view, message).has_value();
}

Result<Step> LookBack::settle(std::vector<RawMessage> held) {
  std::vector<Incoming> items;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    const bool has_gaps = memory_of(*view, parts_.epoch.adapter).has_gaps;
    for (const RawMessage& message : held)
      if (auto item = compare(*view, message)) {
        item->may_be_forgotten = has_gaps;
        items.push_back(*std::move(item));
      }
  }
  return parts_.intake.take(std::move(items), {});
}

// The ID of an item may begin with its type. A record that a client has imported names no
// mapping, and no poll has listed it.
std::string LookBack::type_listing(const std::string& collection, const Value& origin) const {
  const std::string id = text_of(origin, "id");
  std::string found;
  for (const Range& range : ranges()) {
    const MessageCapabilities& poll = parts_.definition.capabilities.message(range.type);
    const Mapping& mapping = *parts_.definition.source->types.at(range.type);
    if (poll.reading != Reading::lists || !std::ranges::contains(mapping.collections(), collection))
      continue;
    if (!is_from_mapping(origin, mapping)) continue;
    if (id.starts_with(range.type + "/")) return range.type;
    if (found.empty() && !poll.selects_by_status) found = range.type;
  }
  return found;
}

void LookBack::check_record(const record::StateReader& view, const std::string& collection,
                            const std::string& key, const record::Record& stored) {
  if (stored.tombstone || stored.created_revision > run_.began ||
      run_.seen.contains(seen_hash(collection, key)))
    return;
  // A ledger entry, which never vanishes, has no `origin` at this level.
  const Value value = json::parse(stored.value.view()).value_or(Value{});
  const Value origin = origin_in(value);
  const std::string id = text_of(origin, "id");
  if (!run_.systems.contains(text_of(origin, "system"))) return;
  const std::string type = type_listing(collection, origin);
  if (type.empty() || run_.seen.contains(item_hash(type, id)) ||
      !minds_vanishing(*parts_.definition.source, type, collection, value) ||
      (collection == "shipments" && is_shipped_request(view, stored)))
    return;
  RawMessage report = vanished_message(type, collection, key, value);
  bool is_reported = false;
  scan_by(view, hub::letters, "subject", report.subject, parts_.epoch.adapter + "/",
          [&](std::string_view letter_key, const Value& letter, const record::Record&) {
            if (text_of(letter, "body") != report.body ||
                letter_state_of(letter) == LetterState::resolved)
              return true;
            run_.current_letters.emplace(letter_key);
            is_reported = true;
            return false;
          });
  if (!is_reported && ++run_.unseen_count <= unseen_records_max)
    run_.unseen[type].emplace(id, std::move(report));
}

void LookBack::find_unseen(const record::StateReader& view) {
  const std::string collection = *run_.collections.begin();
  std::size_t searched = 0;
  view.scan_records(collection, "", std::exchange(run_.searched_to, {}),
                    [&](std::string_view key, const record::Record& stored) {
                      check_record(view, collection, std::string{key}, stored);
                      if (++searched == vanished_searched_max) run_.searched_to = key;
                      return run_.searched_to.empty();
                    });
  if (run_.searched_to.empty()) run_.collections.erase(collection);
}

// The declared meaning applies only if the item itself has gone, under the same poll settings.
std::vector<Incoming> LookBack::take_vanished() {
  const std::string polls = text_of(run_.last, "polls");
  const bool has_other_polls = !polls.empty() && polls != hash_of_polls(parts_.definition);
  std::vector<Incoming> vanished;
  for (auto& [type, reports] : std::exchange(run_.unseen, {})) {
    Result<std::set<std::string>> deleted = std::views::keys(reports) | std::ranges::to<std::set>();
    if (parts_.definition.capabilities.message(type).selects_by_status)
      deleted = parts_.adapter.deleted_among(type, *std::move(deleted));
    if (!deleted) run_.failures.insert_or_assign(type, deleted.error());
    for (auto& [id, report] : reports) {
      if (!deleted || !deleted->contains(id)) continue;
      Incoming& one = vanished.emplace_back(std::move(report));
      if (run_.listed.contains(item_hash(type, id)))
        one.doubt = remade_text;
      else if (has_other_polls && parts_.definition.source->contract_of(type).vanished !=
                                      Contract::Vanished::undeclared)
        one.doubt = narrowed_text;
    }
  }
  return vanished;
}

ActionGroups LookBack::closing_writes(const record::StateReader& view) const {
  const std::string& adapter = parts_.epoch.adapter;
  std::vector<Notice> failed;
  failed.reserve(run_.failures.size());
  for (const auto& [type, error] : run_.failures)
    failed.push_back(
        {"look_back_failed", type, "the look-back could not read all items: " + error.message});
  ActionGroups rows;
  // A single failure may be an outage, so it is only retried.
  if (!failed.empty() && !json::flag_at(run_.last, "failed")) return rows;
  for (record::Action& action : notice_changes(view, adapter, failed, "look_back_failed"))
    rows.push_back({std::move(action)});
  if (!failed.empty()) return rows;
  const Value resolved = letter_patch(LetterState::resolved, time_text(parts_.port.wall()));
  scan_open(view, hub::letters, adapter,
            [&](std::string_view key, const Value& letter, const record::Record&) {
              if (text_of(letter, "content_type") == vanished_content &&
                  !run_.current_letters.contains(std::string{key}))
                rows.push_back({patch_action(hub::letters, std::string{key}, resolved)});
              return true;
            });
  return rows;
}

Result<Step> LookBack::finish(const std::map<std::string, Error>& failures) {
  run_.failures.insert(failures.begin(), failures.end());
  if (run_.failures.empty() && !run_.collections.empty()) {
    TRY_ASSIGN(const auto view, parts_.port.view());
    find_unseen(*view);
    return Step::worked;
  }
  const std::set<std::string> suspected = std::exchange(suspected_, {});
  std::vector<Incoming> confirmed;
  for (Incoming& one : take_vanished()) {
    RawMessage& report = one.message;
    if (suspected.empty()) suspected_.insert(report.body);
    // The version keeps the report from being a duplicate if the item has vanished before.
    report.version = std::to_string(run_.began);
    if (suspected.contains(report.body)) confirmed.push_back(std::move(one));
  }
  ActionGroups rows;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    rows = closing_writes(*view);
  }
  record::Action ended = put_time(!run_.failures.empty());
  run_ = {};
  TRY_ASSIGN(Step step, commit_groups(parts_.port, parts_.epoch, std::move(rows)));
  if (step != Step::ended && !confirmed.empty()) {
    TRY_ASSIGN(step, parts_.intake.take(std::move(confirmed), {}));
  }
  // Without a new time, the second run is due at once.
  if (step != Step::ended && suspected_.empty()) {
    TRY_ASSIGN(step, commit_actions(parts_.port, parts_.epoch, {std::move(ended)}));
  }
  return step == Step::ended ? step : Step::idle;
}

}  // namespace mainstay::integration
