// Keeps derived fields up to date, in two phases. add_followers() collects the records that a
// change may affect. write_followers() then recomputes each of them from all its facts, and writes
// it if it differs. For example, a shipment of 4 for order 17 makes that order a follower. The
// order's line of 10 then gets shipped = 4 and open = 6.
//
// "Uncounted" holds the messages about facts that could not be counted. A record's `origin` names
// the message that last wrote it. The adapter's epoch is checked in each commit, and ends if the
// adapter moves.
#include <optional>
#include <utility>

#include <fmt/ranges.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/derivations.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/shared_lots.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;
using record::Action;

namespace {

// Returns whether `version` equals the previous version, apart from `origin` and `extension`.
bool is_only_reread(const record::StateReader& view, const RecordVersion& version) {
  const auto before = version_before(view, version);
  return before && !before->record.tombstone && !version.record.tombstone &&
         without_remarks(before->value()) == without_remarks(version.value());
}

// Returns whether this version of a shipment comes from the same message as the previous one,
// through another mapping, and has the same status and quantities.
bool is_only_remapped(const record::StateReader& view, const RecordVersion& shipment) {
  const auto before = version_before(view, shipment);
  if (!before) return false;
  const Value old = before->value(), now = shipment.value();
  const auto is_same = [&](const char* at) { return texts_at(old, at) == texts_at(now, at); };
  return !is_same("/origin/mapping") && is_same("/origin/id") && is_same("/origin/sequence") &&
         is_same("/status") && is_same("/lines/*/shipped");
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
  return (cause == FillCause::catch_up && value.find(derived_marker) != nullptr) ||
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

// Returns the order or lot numbers that this version of a record or fact names, and the order keys
// that it states. A subject maps to true if the index on `by` does not find it.
std::map<std::string, bool> subjects_in(const record::Record& version,
                                        const Derivation& derivation) {
  std::map<std::string, bool> subjects;
  if (version.tombstone) return subjects;
  const auto value = json::parse(version.value.view());
  if (!value) return subjects;
  if (std::string subject = text_of(*value, derivation.by); !subject.empty())
    subjects.emplace(std::move(subject), false);
  if (derivation.listed != nullptr)
    for (std::string& subject : texts_at(*value, derivation.listed))
      subjects.emplace(std::move(subject), true);
  if (derivation.has_number)
    for (std::string& key : order_keys_of(*value))
      if (key.size() <= limits::record_key_bytes_max) subjects.emplace(std::move(key), true);
  return subjects;
}

// Returns whether the records of `collection` may need rows in `hub-references`.
bool has_references(const Derivation& derivation, std::string_view collection) {
  return derivation.has_number && collection == derivation.facts;
}

// Returns the order or lot numbers that the record refers to. Those of its previous version are
// included, because the records with these numbers also need an update.
//
// Each number maps to true if it needs a row in `hub-references`. That flag is taken from the
// record's current version instead of `changed`. Otherwise an exporter that processes an old change
// late would bring back an obsolete row.
std::map<std::string, bool> subjects_of(const record::StateReader& view,
                                        const RecordVersion& changed,
                                        const Derivation& derivation) {
  std::map<std::string, bool> subjects;
  const auto add = [&](const record::Record& version, bool is_now) {
    for (const auto& [subject, is_listed] : subjects_in(version, derivation))
      subjects[subject] = is_now && is_listed;
  };
  if (const auto before = version_before(view, changed)) add(before->record, false);
  add(changed.record, false);
  if (has_references(derivation, changed.collection))
    if (const auto now = view.find_record(changed.collection, changed.key)) add(*now, true);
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
  const bool is_calculated_item =
      has_lot_mark(now, item_mark) && json::flag_at(now, derived_marker);
  references.insert_or_assign({hub::references, reference_key("lot_status", lot, key)},
                              blocks_lot(now) && !is_calculated_item && text_of(now, "lot") == lot
                                  ? Value::object({{"key", Value::string(std::string{key})}})
                                  : Value{});
}

// Adds to `records` the records that are derived from the facts about `subject`, which is an order
// key, an order number or a lot number. Orders must already exist, whereas a missing lot status is
// created.
void add_records_of(const record::StateReader& view, const Derivation& derivation,
                    const std::string& subject, record::Revision revision,
                    Followers::Records& records) {
  const std::string collection{derivation.collection};
  if (derivation.has_number) {
    if (subject.size() <= limits::record_key_bytes_max && view.find_record(collection, subject))
      records.emplace(std::pair{collection, subject}, Value{});
    return scan_by(view, collection, derivation.by, subject, "",
                   [&](std::string_view at, const Value&, const record::Record&) {
                     records.emplace(std::pair{collection, std::string{at}}, Value{});
                     return true;
                   });
  }
  add_stored_lots(view, subject, records);
  // An interrupted purge can leave some of a lot's results, which must not recreate its status.
  if (!is_purged_at(view, collection, key_part(subject), revision))
    records.insert_or_assign({collection, key_part(subject)},
                             Value::object({{derivation.by, Value::string(subject)}}));
}

// Returns whether an export has already reported this problem in a dead letter for the shipment.
// The message begins with the shipment's key.
bool is_reported_by_export(const record::StateReader& view, const std::string& message) {
  const std::string shipment = "shipments/" + message.substr(0, message.find(' '));
  bool is_reported = false;
  scan_rows(view, hub::positions, "", [&](std::string_view position, const Value&) {
    if (!position.ends_with("/feed")) return true;
    const std::string_view adapter = position.substr(0, position.find('/'));
    scan_rows(view, hub::letters, letter_key(adapter, "export", shipment),
              [&](std::string_view, const Value& row) {
                is_reported = letter_state_of(row) != LetterState::resolved &&
                              text_of(row, "reason").find(message) != std::string::npos;
                return !is_reported;
              });
    return !is_reported;
  });
  return is_reported;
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
  letter.reason = beginning_of(fmt::to_string(fmt::join(uncounted, "; ")), uncounted_bytes_max);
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
  std::erase_if(uncounted, [&view](const auto& one) { return is_reported_by_export(view, one); });
  if (value == *before) return std::nullopt;
  Action action = put_action(collection, key, value);
  if (action.value.size() <= limits::record_value_bytes_max) return action;
  log_warn("adapter",
           "{}: cannot update the derived fields of {}/{} because the record would be too large",
           epoch.adapter, collection, key);
  return std::nullopt;
}

// Builds one commit that updates the outdated records from `next` on, and advances `next`.
Result<record::Command> next_writes(cluster::Port& port, const AdapterEpoch& epoch,
                                    const Followers::Records& followers, FillCause cause,
                                    Followers::Records::const_iterator& next) {
  record::Command command;
  // Any exporter may write these updates, so the author is a service instead of an adapter.
  command.author = record::encode_author({record::AuthorKind::service, derivation_author});
  const bool has_adapter = !epoch.adapter.empty();
  if (has_adapter) command.checks.push_back(check_of(epoch));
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
    if (has_adapter && collection != hub::references && cause == FillCause::fresh_change)
      if (auto letter = letter_about(*view, epoch, collection, key, uncounted, now))
        writes.push_back(*std::move(letter));
    if (!has_adapter)
      for (const std::string& message : uncounted)
        log_warn("adapter", "{}/{}: {}", collection, key, message);
    for (const Action& action : writes) bytes += bytes_of(action);
    if (!command.actions.empty() && bytes > commit_bytes_max) break;
    for (Action& action : writes) {
      command.checks.push_back(unchanged_check(*view, action.collection, action.key));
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
    // The last checks correspond to the actions.
    command.checks.erase(command.checks.end() - std::ssize(command.actions) + at);
    command.actions.erase(command.actions.begin() + at);
  }
  return Step::idle;
}

}  // namespace

// If a fact changes, such as a shipment, this adds the records with the order or lot numbers that
// it names. If an order or a lot status changes, this adds that record and all others with the same
// number, because the same facts could belong to any of them.
void add_followers(const record::StateReader& view, std::string_view collection,
                   std::string_view key, const record::Record& record,
                   const std::function<bool(std::string_view)>& wanted, Followers& followers,
                   bool is_old) {
  const RecordVersion version{std::string{collection}, std::string{key}, record};
  // A purge does not change derived fields. Only the record's rows in `hub-references` are removed.
  Followers of_purge;
  Followers& found = is_purged_at(view, collection, key, record.revision) ? of_purge : followers;
  const bool is_remapped = collection == "shipments" && is_only_remapped(view, version);
  // A changed item or a corrected mapping may make facts countable.
  if ((collection == "items" || is_remapped) && !is_old) found.retries_letters = true;
  for (const Derivation& derivation : derivations) {
    if (collection != derivation.collection && collection != derivation.facts) continue;
    if (!wanted(derivation.collection)) continue;
    // Choose the list by the cause of the change: `untouched` for an old change that affects
    // orders, `remapped` for a shipment that was only converted with another mapping, and `records`
    // otherwise.
    Followers::Records& records = derivation.has_number && is_old ? found.untouched
                                  : is_remapped                   ? found.remapped
                                                                  : found.records;
    // The changed record is not a fact, but has derived fields itself. It is an order or a
    // production order if `has_number` is set, and a lot status otherwise.
    if (collection == derivation.collection) {
      if (derivation.has_number && !is_old && is_only_reread(view, version)) continue;
      records.emplace(std::pair{std::string{collection}, std::string{key}}, Value{});
      // Deleting a lot's status must not recreate it, so only existing records are added.
      if (!derivation.has_number) {
        for (const auto& lot : subjects_of(view, version, derivation)) {
          // The status of a single item needs a summary.
          if (has_lot_mark(version.value(), item_mark))
            add_records_of(view, derivation, lot.first, record.revision, records);
          else
            add_stored_lots(view, lot.first, records);
          refer_to_block(view, lot.first, key, found.references);
        }
        continue;
      }
    }
    auto subjects = subjects_of(view, version, derivation);
    // A newly created copy changes which facts belong to the original order, so the original is
    // recomputed too.
    if (collection == "orders" && record.revision == record.created_revision)
      if (const auto original = original_of(view, collection, key, version.value()))
        subjects.emplace(text_of(original->value, "order"), false);
    for (const auto& [subject, is_listed] : subjects) {
      if (has_references(derivation, collection))
        found.references.insert_or_assign(
            {hub::references, reference_key(collection, subject, key)},
            is_listed ? Value::object({{"key", Value::string(std::string{key})}}) : Value{});
      add_records_of(view, derivation, subject, record.revision, records);
    }
  }
  followers.references.merge(of_purge.references);
}

bool is_shipment_letter(const record::Change& change) {
  return change.collection == hub::letters &&
         change.key.find(letter_key("", "export", "shipments/")) != std::string::npos;
}

Result<Step> write_followers(cluster::Port& port, const AdapterEpoch& epoch,
                             const Followers& followers) {
  Followers::Records retried;
  if (followers.retries_letters) {
    TRY_ASSIGN(retried, with_open_letters(port, epoch));
  }
  Followers::Records fresh = followers.records;
  if (!fresh.empty()) {
    TRY_ASSIGN(const auto view, port.view());
    add_item_statuses(*view, fresh);
  }
  // The references are written first, because the facts of the other records are found through
  // them.
  for (const Followers::Records* records :
       {&followers.references, &std::as_const(fresh), &std::as_const(retried), &followers.untouched,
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
