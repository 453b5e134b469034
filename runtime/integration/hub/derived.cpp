// An update has two phases. add_followers() collects the records that a change may affect.
// write_followers() then recomputes each of them from all its facts, and writes it if it differs.
// For example, a shipment of 4 for order 17 makes that order a follower. The order's line of 10
// then gets shipped = 4 and open = 6.
//
// The arithmetic is in other files: fill_lines() for orders, fill_made() for production orders, and
// settle_lot_status() for lots. ItemUnits converts units for them. scan_by() looks records up by an
// indexed field. The adapter's epoch is checked in each commit, and ends if the adapter moves.
//
// In this file, a "subject" is the order or lot number that links a record to its facts.
// "Uncounted" holds the messages about facts that could not be counted. A "copy" is the record that
// another system creates for an order or shipment that the hub has sent to it. original_of() and
// copy_of_order() follow that link. A record's `origin` names the message that last wrote it.
#include "runtime/integration/hub/derived.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;
using record::Action;

// The field that marks a record whose values the hub has derived, rather than received.
constexpr const char* marker = "derived";

// Describes how one collection is derived. `fill` computes the fields and returns whether it
// derived any. `forget` removes them.
struct Derivation {
  std::string_view collection;
  std::string_view facts;
  const char* by;      // The field that links a record to its facts.
  const char* listed;  // The pointer to further links in a fact's lines, which no index covers.
  // True if `by` is an order number, which several systems may use for different records. False for
  // lots.
  bool has_number = false;
  bool (*fill)(Value& record, const Facts& facts, ItemUnits& units, Uncounted& uncounted) = nullptr;
  void (*forget)(Value& record) = nullptr;
};
constexpr Derivation derivations[] = {
    {"orders", "shipments", "order", "/lines/*/order", true, fill_lines, forget_lines},
    {"production_orders", "production_reports", "order", nullptr, true, fill_made, forget_made},
    {"lot_status", "quality_results", "lot", nullptr, false, fill_lot, forget_lot},
};

std::string reference_key(std::string_view collection, const std::string& subject,
                          std::string_view key) {
  return std::string{collection} + "/" + key_part(subject) + "/" + key_part(key);
}

// Returns the facts for an order or lot number. They are found through the index on `by`, and
// through `hub-references` if only their lines name the number. Copies of shipments are left out,
// so that no shipment counts twice.
Facts facts_about(const record::StateReader& view, const Derivation& derivation,
                  const std::string& subject) {
  Facts facts;
  const auto take = [&](std::string_view key, const Value& value, const record::Record& stored) {
    if (derivation.facts != "shipments" || !original_of(view, derivation.facts, key, value))
      facts.push_back({std::string{key}, value, fact_time(value, stored), stored.created_revision});
    return true;
  };
  scan_by(view, derivation.facts, derivation.by, subject, "", take);
  if (derivation.listed == nullptr) return facts;
  scan_rows(view, hub::references, reference_key(derivation.facts, subject, ""),
            [&](std::string_view, const Value& row) {
              const std::string key = text_of(row, "key");
              const auto stored = view.find_record(derivation.facts, key);
              if (!stored || stored->tombstone) return true;
              const auto value = json::parse(stored->value.view());
              // Skip a fact that is unreadable, or that the index scan above has already found.
              return !value || text_of(*value, derivation.by) == subject ||
                     take(key, *value, *stored);
            });
  return facts;
}

// If other orders have the same number, keeps only the facts that certainly belong to this order.
// An order that the ERP has copied gets no facts, because the warehouse ships the copy.
void keep_unambiguous_facts(const record::StateReader& view, std::string_view collection,
                            std::string_view key, const Value& order, Facts& facts,
                            Uncounted& uncounted) {
  const auto has_been_copied = [&](std::string_view at, const Value& value) {
    return collection == "orders" && copy_of_order(view, at, value).has_value();
  };
  Facts rivals;
  record::Revision created = UINT64_MAX;
  scan_by(view, collection, "order", text_of(order, "order"), "",
          [&](std::string_view at, const Value& value, const record::Record& stored) {
            if (at == key)
              created = stored.created_revision;
            else
              rivals.push_back({std::string{at}, value, {}, stored.created_revision});
            return true;
          });
  if (rivals.empty()) return;
  if (has_been_copied(key, order)) return facts.clear();
  std::erase_if(rivals, [&](const Fact& rival) { return has_been_copied(rival.key, rival.value); });
  if (keep_own_facts({std::string{key}, order, {}, created}, rivals, facts)) return;
  facts.clear();
  uncounted.push_back("the record " + rivals.front().key +
                      " has the same number, so their facts cannot be told apart");
}

// Strips `origin` and `extension`. Reading a message again can change these fields, but nothing is
// derived from them.
Value without_remarks(Value record) {
  if (!record.is(Type::object)) return record;
  for (const char* name : {"origin", "extension"}) record.erase(name);
  if (Value* lines = record.find("lines"); lines != nullptr && lines->is(Type::array))
    for (Value& line : lines->items())
      if (line.is(Type::object)) line.erase("extension");
  return record;
}

// Returns whether `version` equals the previous version, apart from `origin` and `extension`.
bool is_only_reread(const record::StateReader& view, std::string_view collection,
                    std::string_view key, const record::Record& version) {
  const auto content = [](const record::Record& one) {
    return without_remarks(json::parse(one.value.view()).value_or(Value{}));
  };
  bool is_same = false;
  view.scan_history(collection, key, version.revision - 1, [&](const record::Record& before) {
    is_same = !before.tombstone && !version.tombstone && content(before) == content(version);
    return false;
  });
  return is_same;
}

// Returns whether this version of a shipment comes from the same message as the previous one,
// through another mapping, and has the same status and quantities.
bool is_only_remapped(const record::StateReader& view, std::string_view key,
                      const record::Record& shipment) {
  bool is_remapped = false;
  view.scan_history("shipments", key, shipment.revision - 1, [&](const record::Record& before) {
    const Value old = json::parse(before.value.view()).value_or(Value{});
    const Value now = json::parse(shipment.value.view()).value_or(Value{});
    const auto is_same = [&](const char* at) { return texts_at(old, at) == texts_at(now, at); };
    is_remapped = !is_same("/origin/mapping") && is_same("/origin/id") &&
                  is_same("/origin/sequence") && is_same("/status") && is_same("/lines/*/shipped");
    return false;
  });
  return is_remapped;
}

// Copies the derived fields from `stored`. Both records must have the same number of lines.
void keep_derived(const Value& stored, Value& record) {
  const auto keep = [](const Value& from, Value& to, std::initializer_list<const char*> names) {
    for (const char* name : names)
      if (const Value* field = from.find(name)) to.set(name, *field);
  };
  keep(stored, record, {"good", "scrap", "rework", "finished", marker});
  const json::Array& lines = json::items_at(stored, "lines");
  for (std::size_t i = 0; i < lines.size(); ++i)
    keep(lines[i], record.find("lines")->items()[i], {"status", "shipped", "open"});
}

void keep_shipped_at(const record::StateReader& view, std::string_view key, Value& shipment) {
  if (text_of(shipment, "status") != "delivered" || shipment.find("shipped_at") != nullptr) return;
  if (const auto stored = find_value(view, "shipments", key))
    set_if_any(shipment, "shipped_at", text_of(*stored, "shipped_at"));
}

// Why a record is recomputed. The values correspond to `records`, `untouched` and `remapped` in
// Followers.
enum class FillCause : std::uint8_t { fresh_change, catch_up, new_mapping };

// Returns whether the record is exempt from recomputation. A fresh change always recomputes it. The
// other causes skip a closed record, and a catch-up also skips a record that already has derived
// fields.
bool is_left_alone(const record::Record& record, FillCause cause) {
  if (cause == FillCause::fresh_change) return false;
  const Value value = json::parse(record.value.view()).value_or(Value{});
  return (cause == FillCause::catch_up && value.find(marker) != nullptr) ||
         text_of(value, "status") == "closed";
}

// Returns the records that have an open dead letter about uncountable facts.
Result<Followers::Records> with_open_letters(cluster::Port& port, const AdapterEpoch& epoch) {
  Followers::Records records;
  TRY_ASSIGN(const auto view, port.view());
  scan_open(*view, hub::letters, epoch.adapter,
            [&records](std::string_view, const Value& row, const record::Record&) {
              if (const auto letter = letter_row(row); letter && letter->is_about_facts())
                records.emplace(std::pair{letter->type, letter->subject}, Value{});
              return true;
            });
  return records;
}

// Returns the order or lot numbers that this version has in its field `by`, or in the list at the
// JSON pointer `listed`. A number maps to true if it occurs only in that list.
std::map<std::string, bool> subjects_in(const record::Record& version, const char* by,
                                        const char* listed) {
  std::map<std::string, bool> subjects;
  if (version.tombstone) return subjects;
  const auto value = json::parse(version.value.view());
  if (!value) return subjects;
  if (std::string subject = text_of(*value, by); !subject.empty())
    subjects.emplace(std::move(subject), false);
  if (listed != nullptr)
    for (std::string& subject : texts_at(*value, listed))
      subjects.emplace(std::move(subject), true);
  return subjects;
}

// Returns the order or lot numbers that the record refers to. Those of its previous version are
// included, because the records with these numbers also need an update.
//
// Each number maps to true if it needs a row in `hub-references`. That flag is taken from the
// record's current version instead of `record`. Otherwise an exporter that processes an old change
// late would bring back an obsolete row.
std::map<std::string, bool> subjects_of(const record::StateReader& view,
                                        std::string_view collection, std::string_view key,
                                        const record::Record& record, const char* by,
                                        const char* listed) {
  std::map<std::string, bool> subjects;
  const auto add = [&](const record::Record& version, bool is_now) {
    for (const auto& [subject, is_listed] : subjects_in(version, by, listed))
      subjects[subject] = is_now && is_listed;
  };
  view.scan_history(collection, key, record.revision - 1, [&](const record::Record& before) {
    add(before, false);
    return false;
  });
  add(record, false);
  if (listed != nullptr)
    if (const auto now = view.find_record(collection, key)) add(*now, true);
  return subjects;
}

void add_stored_lots(const record::StateReader& view, const std::string& lot,
                     Followers::Records& records) {
  for (const std::string& key : keys_of_lot(view, lot))
    records.emplace(std::pair{std::string{"lot_status"}, key}, Value{});
}

// Maintains the row in `hub-references` that leads from a lot number to a blocking `lot_status`
// record. The row is needed only if the record's key is not the lot number, because no index could
// find such a record.
void refer_to_block(const record::StateReader& view, const std::string& lot, std::string_view key,
                    Followers::Records& references) {
  if (key == lot || key == key_part(lot)) return;
  const Value now = find_value(view, "lot_status", key).value_or(Value{});
  references.insert_or_assign({hub::references, reference_key("lot_status", lot, key)},
                              blocks_lot(now) && text_of(now, "lot") == lot
                                  ? Value::object({{"key", Value::string(std::string{key})}})
                                  : Value{});
}

// Adds to `records` the records that are derived from the facts about `subject`, which is an order
// or lot number. Orders must already exist, whereas a missing lot status is created.
void add_records_of(const record::StateReader& view, const Derivation& derivation,
                    const std::string& subject, record::Revision revision,
                    Followers::Records& records) {
  const std::string collection{derivation.collection};
  if (derivation.has_number)
    return scan_by(view, collection, derivation.by, subject, "",
                   [&](std::string_view at, const Value&, const record::Record&) {
                     records.emplace(std::pair{collection, std::string{at}}, Value{});
                     return true;
                   });
  add_stored_lots(view, subject, records);
  // An interrupted purge can leave some of a lot's results, which must not recreate its status.
  if (!is_purged_at(view, collection, key_part(subject), revision))
    records.insert_or_assign({collection, key_part(subject)},
                             Value::object({{derivation.by, Value::string(subject)}}));
}

void forget(const Derivation& derivation, Value& record) {
  if (record.find(marker) == nullptr) return;
  derivation.forget(record);
  record.erase(marker);
}

Value without_derivable(const Derivation& derivation, Value record) {
  if (is_marked_manual(record)) return record;
  derivation.forget(record);
  record.erase(marker);
  return record;
}

constexpr std::size_t uncounted_bytes_max = 4 * limits::kib;

// Returns the write that creates, updates or resolves the dead letter about a record's uncountable
// facts. This dead letter blocks nothing. If an operator discards it, it reappears only when the
// reason changes.
std::optional<Action> letter_about(const record::StateReader& view, const AdapterEpoch& epoch,
                                   const std::string& collection, const std::string& key,
                                   const Uncounted& uncounted, const std::string& now) {
  const std::string id = collection + "/" + key;
  const std::string name = letter_key(epoch.adapter, "export", id + "/facts");
  const auto known = find_letter(view, name);
  if (uncounted.empty()) {
    if (!known || !is_open(known->state)) return std::nullopt;
    return patch_action(hub::letters, name, letter_patch(LetterState::resolved, now));
  }
  LetterRow letter;
  for (const std::string& one : uncounted)
    letter.reason += (&one == &uncounted[0] ? "" : "; ") + one;
  letter.reason = beginning_of(letter.reason, uncounted_bytes_max);
  const bool is_reported =
      known && (known->state == LetterState::parked || known->state == LetterState::discarded);
  if (is_reported && known->reason == letter.reason) return std::nullopt;
  letter.adapter = epoch.adapter;
  letter.direction = "export";
  letter.id = id;
  letter.type = collection;
  letter.subject = key;
  letter.kind = to_string(LetterClass::refused);
  letter.attempts = known ? known->attempts + 1 : 1;
  letter.first = known && is_open(known->state) ? known->first : now;
  letter.last = now;
  return put_action(hub::letters, name, to_value(letter));
}

// Returns the write that brings a record's derived fields or a row of `hub-references` up to date.
// Returns nothing if it is up to date or cannot be updated. `follower` holds its collection and
// key, and the content to start from if nothing is stored. `record` is the stored version, or null.
std::optional<Action> correction(const record::StateReader& view, const AdapterEpoch& epoch,
                                 const Followers::Records::value_type& follower,
                                 const record::Record* record, Uncounted& uncounted) {
  const auto& [name, fresh] = follower;
  const auto& [collection, key] = name;
  if (collection == hub::references) {
    // Nothing is to do if the row exists and is wanted, or is absent and unwanted.
    if ((record != nullptr) != fresh.is(Type::null)) return std::nullopt;
    if (record == nullptr) return put_action(collection, key, fresh);
    return Action{record::ActionKind::remove, collection, key, {}};
  }
  if (record == nullptr && fresh.is(Type::null)) return std::nullopt;
  const auto before = record != nullptr ? json::parse(record->value.view()) : Result<Value>{fresh};
  if (!before) return std::nullopt;
  Value value = *before;
  uncounted = fill_derived(view, collection, key, value);
  if (value == *before) return std::nullopt;
  Action action = put_action(collection, key, value);
  if (action.value.size() <= limits::record_value_bytes_max) return action;
  log_warn("adapter",
           "{}: cannot update the derived fields of {}/{} because the record would be too large",
           epoch.adapter, collection, key);
  return std::nullopt;
}

record::RecordCheck unchanged_check(const record::StateReader& view, const Action& action) {
  record::RecordCheck check{action.collection, action.key, {}};
  const auto record = view.find_record(action.collection, action.key);
  if (record && !record->tombstone)
    check.condition.version_is = record->version;
  else
    check.condition.must_be_absent = true;
  return check;
}

// Builds one commit that updates the outdated records from `next` on, and advances `next`.
Result<record::Command> next_writes(cluster::Port& port, const AdapterEpoch& epoch,
                                    const Followers::Records& followers, FillCause cause,
                                    Followers::Records::const_iterator& next) {
  record::Command command;
  // Any exporter may write these updates, so the author is a service instead of an adapter.
  command.author = record::encode_author({record::AuthorKind::service, derivation_author});
  command.checks.push_back(check_of(epoch));
  std::size_t bytes = 0;
  TRY_ASSIGN(const auto view, port.view());
  const std::string now = time_text(port.wall());
  for (; next != followers.end() && command.actions.size() < commit_actions_max; ++next) {
    const auto& [collection, key] = next->first;
    const auto record = view->find_record(collection, key);
    const bool live = record && !record->tombstone;
    if (live && is_left_alone(*record, cause)) continue;
    Uncounted uncounted;
    std::vector<Action> writes;
    if (auto action = correction(*view, epoch, *next, live ? &*record : nullptr, uncounted))
      writes.push_back(*std::move(action));
    if (collection != hub::references && cause == FillCause::fresh_change)
      if (auto letter = letter_about(*view, epoch, collection, key, uncounted, now))
        writes.push_back(*std::move(letter));
    for (const Action& action : writes) bytes += bytes_of(action);
    if (!command.actions.empty() && bytes > commit_bytes_max) break;
    for (Action& action : writes) {
      command.checks.push_back(unchanged_check(*view, action));
      command.actions.push_back(std::move(action));
    }
  }
  return command;
}

// Commits the command, dropping each action that its collection rejects. Returns Step::idle when
// done, or Step::worked if a concurrent write made a check fail.
Result<Step> write_what_fits(cluster::Port& port, const AdapterEpoch& epoch,
                             record::Command command) {
  while (!command.actions.empty()) {
    TRY_ASSIGN(const record::Outcome outcome, port.commit(command));
    if (!outcome.refused) break;
    if (is_over(outcome, command)) return Step::ended;
    TRY(check_not_deposed(port, command, outcome));
    if (outcome.part != record::Part::action) return Step::worked;
    // A customized schema may reject the derived fields. That must not block the other updates.
    const auto at = static_cast<std::ptrdiff_t>(outcome.position);
    log_warn("adapter", "{}: cannot update the derived fields of {}/{}: {}", epoch.adapter,
             command.actions[outcome.position].collection, command.actions[outcome.position].key,
             outcome.detail);
    command.actions.erase(command.actions.begin() + at);
    // The first check is the epoch check. The other checks correspond to the actions.
    command.checks.erase(command.checks.begin() + 1 + at);
  }
  return Step::idle;
}

}  // namespace

// Each exporter lists its collections in the field `exports` of its row <adapter>/feed. Earlier
// releases store no such list, so their exporters are assumed to export everything.
bool is_exported(const record::StateReader& view, std::string_view collection) {
  bool found = false;
  scan_rows(view, hub::positions, "", [&](std::string_view key, const Value& row) {
    const Value* exports = row.find("exports");
    const auto is_it = [&](const Value& one) { return one.text() == collection; };
    found = key.ends_with("/feed") &&
            (exports == nullptr ||
             std::any_of(exports->items().begin(), exports->items().end(), is_it));
    return !found;
  });
  return found;
}

Value without_derived(std::string_view collection, Value record) {
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    if (collection == "lot_status" && !json::flag_at(record, marker) &&
        !text_of(record, "status").empty())
      continue;
    record = without_derivable(derivation, std::move(record));
  }
  return record;
}

bool only_derives(std::string_view collection, Value before, Value after) {
  if (before.find(marker) == nullptr && after.find(marker) == nullptr) return false;
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !after.is(Type::object)) continue;
    // The record was created. The hub creates only lot statuses, and never orders.
    if (!before.is(Type::object)) return !derivation.has_number;
    return without_derivable(derivation, std::move(before)) ==
           without_derivable(derivation, std::move(after));
  }
  return false;
}

std::string_view facts_of(std::string_view collection) {
  for (const Derivation& derivation : derivations)
    if (derivation.collection == collection) return derivation.facts;
  return {};
}

Uncounted fill_derived(const record::StateReader& view, std::string_view collection,
                       std::string_view key, Value& record) {
  Uncounted uncounted;
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    const std::string subject = text_of(record, derivation.by);
    if (subject.empty()) continue;
    Facts facts = facts_about(view, derivation, subject);
    if (collection == "lot_status") return settle_lot_status(view, key, facts, record);
    if (derivation.has_number && !facts.empty())
      keep_unambiguous_facts(view, collection, key, record, facts, uncounted);
    ItemUnits units{view, key};
    if (derivation.fill(record, facts, units, uncounted))
      record.set(marker, Value::boolean(true));
    else
      forget(derivation, record);
  }
  return uncounted;
}

void fill_if_kept(const record::StateReader& view, std::string_view collection,
                  std::string_view key, Value& record) {
  if (collection == "shipments") keep_shipped_at(view, key, record);
  if (collection == "quality_results") keep_disposition(view, key, record);
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    if (!is_exported(view, collection)) {
      // Nothing is derived, so earlier derived fields are removed. A lot status that the hub has
      // not calculated loses only its marker, and forget() then leaves it unchanged.
      if (collection == "lot_status" && record.find(marker) != nullptr &&
          !is_calculated_status(view, key, facts_about(view, derivation, text_of(record, "lot")),
                                record))
        record.erase(marker);
      return forget(derivation, record);
    }
    // An order that is read again unchanged keeps its stored derived fields.
    const auto stored = derivation.has_number ? find_value(view, collection, key) : std::nullopt;
    // The exporter of the collection reports uncountable facts, so the result is ignored here.
    if (!stored || without_remarks(without_derived(collection, *stored)) !=
                       without_remarks(without_derived(collection, record)))
      static_cast<void>(fill_derived(view, collection, key, record));
    else if (stored->find(marker) != nullptr)
      keep_derived(*stored, record);
  }
}

// If a fact changes, such as a shipment, this adds the records with the order or lot numbers that
// it names. If an order or a lot status changes, this adds that record and all others with the same
// number, because the same facts could belong to any of them.
void add_followers(const record::StateReader& view, std::string_view collection,
                   std::string_view key, const record::Record& record,
                   const std::function<bool(std::string_view)>& wanted, Followers& followers,
                   bool is_old) {
  const bool is_remapped = collection == "shipments" && is_only_remapped(view, key, record);
  // A changed item or a corrected mapping may make facts countable.
  if ((collection == "items" || is_remapped) && !is_old) followers.retries_letters = true;
  for (const Derivation& derivation : derivations) {
    if (collection != derivation.collection && collection != derivation.facts) continue;
    if (!wanted(derivation.collection)) continue;
    // Choose the list by the cause of the change: `untouched` for an old change that affects
    // orders, `remapped` for a shipment that was only converted with another mapping, and `records`
    // otherwise.
    Followers::Records& records = derivation.has_number && is_old ? followers.untouched
                                  : is_remapped                   ? followers.remapped
                                                                  : followers.records;
    // The changed record is not a fact, but has derived fields itself. It is an order or a
    // production order if `has_number` is set, and a lot status otherwise.
    if (collection == derivation.collection) {
      if (derivation.has_number && !is_old && is_only_reread(view, collection, key, record))
        continue;
      records.emplace(std::pair{std::string{collection}, std::string{key}}, Value{});
      // Deleting a lot's status must not recreate it, so only existing records are added.
      if (!derivation.has_number) {
        for (const auto& lot : subjects_of(view, collection, key, record, derivation.by, nullptr)) {
          add_stored_lots(view, lot.first, records);
          refer_to_block(view, lot.first, key, followers.references);
        }
        continue;
      }
    }
    const char* listed = collection == derivation.facts ? derivation.listed : nullptr;
    auto subjects = subjects_of(view, collection, key, record, derivation.by, listed);
    // A newly created copy changes which facts belong to the original order, so the original is
    // recomputed too.
    if (collection == "orders" && record.revision == record.created_revision)
      if (const auto original = original_of(view, collection, key,
                                            json::parse(record.value.view()).value_or(Value{})))
        subjects.emplace(text_of(original->value, "order"), false);
    for (const auto& [subject, is_listed] : subjects) {
      if (listed != nullptr)
        followers.references.insert_or_assign(
            {hub::references, reference_key(collection, subject, key)},
            is_listed ? Value::object({{"key", Value::string(std::string{key})}}) : Value{});
      add_records_of(view, derivation, subject, record.revision, records);
    }
  }
}

Result<Step> write_followers(cluster::Port& port, const AdapterEpoch& epoch,
                             const Followers& followers) {
  Followers::Records retried;
  if (followers.retries_letters) {
    TRY_ASSIGN(retried, with_open_letters(port, epoch));
  }
  // The references are written first, because the facts of the other records are found through
  // them.
  for (const Followers::Records* records :
       {&followers.references, &followers.records, &std::as_const(retried), &followers.untouched,
        &followers.remapped}) {
    const FillCause cause = records == &followers.untouched  ? FillCause::catch_up
                            : records == &followers.remapped ? FillCause::new_mapping
                                                             : FillCause::fresh_change;
    for (auto next = records->begin(); next != records->end();) {
      TRY_ASSIGN(record::Command command, next_writes(port, epoch, *records, cause, next));
      TRY_ASSIGN(const Step step, write_what_fits(port, epoch, std::move(command)));
      if (step != Step::idle) return step;
    }
  }
  return Step::idle;
}

}  // namespace mainstay::integration
