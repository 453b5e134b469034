#include "runtime/integration/hub/derived.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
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

// A member that tells what the hub has filled in from what a counterpart said there.
constexpr const char* marker = "derived";

struct Derivation {
  std::string_view collection;
  std::string_view facts;
  const char* by;           // the member by which they know each other
  const char* listed;       // where a fact names more of them in a list, which no index holds
  bool has_number = false;  // of a system: another one may have the same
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

Facts facts_about(const record::StateReader& view, const Derivation& derivation,
                  const std::string& subject) {
  Facts facts;
  scan_by(view, derivation.facts, derivation.by, subject, "",
          [&facts](std::string_view key, const Value& value, const record::Record&) {
            facts.push_back({std::string{key}, value});
            return true;
          });
  if (derivation.listed == nullptr) return facts;
  scan_rows(view, hub::references, reference_key(derivation.facts, subject, ""),
            [&](std::string_view, const Value& row) {
              std::string key = text_of(row, "key");
              auto value = find_value(view, derivation.facts, key);
              if (value && text_of(*value, derivation.by) != subject)
                facts.push_back({std::move(key), *std::move(value)});
              return true;
            });
  return facts;
}

// By subject: whether this version names it in a list only.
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

// Also what it named before the change: what followed from it there follows no longer. A change may
// be read late, and by several: whether a subject is listed tells the record as it is now.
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

void forget(const Derivation& derivation, Value& record) {
  if (record.find(marker) == nullptr) return;
  derivation.forget(record);
  record.erase(marker);
}

constexpr std::size_t uncounted_bytes_max = 4 * limits::kib;

// A letter names the facts that cannot be counted for as long as there are some. It holds nothing
// up; one that people discard comes back when the reason is another.
std::optional<Action> letter_about(const record::StateReader& view, const Tenure& tenure,
                                   const std::string& collection, const std::string& key,
                                   const Uncounted& uncounted, const std::string& now) {
  const std::string id = collection + "/" + key;
  const std::string name = letter_key(tenure.adapter, "export", id + "/facts");
  const auto known = find_letter(view, name);
  if (uncounted.empty()) {
    if (!known || !is_open(known->state)) return std::nullopt;
    return patch_action(hub::letters, name, letter_patch(LetterState::resolved, now));
  }
  LetterRow letter;
  for (const std::string& one : uncounted)
    letter.reason += (&one == &uncounted[0] ? "" : "; ") + one;
  letter.reason = beginning_of(letter.reason, uncounted_bytes_max);
  const bool is_told =
      known && (known->state == LetterState::parked || known->state == LetterState::discarded);
  if (is_told && known->reason == letter.reason) return std::nullopt;
  letter.adapter = tenure.adapter;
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

// What makes a record as it should be; nothing: it is so, or cannot be.
std::optional<Action> correction(const record::StateReader& view, const Tenure& tenure,
                                 const Followers::Records::value_type& follower,
                                 const record::Record* record, Uncounted& uncounted) {
  const auto& [name, fresh] = follower;
  const auto& [collection, key] = name;
  if (collection == hub::references) {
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
           tenure.adapter, collection, key);
  return std::nullopt;
}

record::RecordCheck as_it_is(const record::StateReader& view, const Action& action) {
  record::RecordCheck check{action.collection, action.key, {}};
  const auto record = view.find_record(action.collection, action.key);
  if (record && !record->tombstone)
    check.condition.version_is = record->version;
  else
    check.condition.must_be_absent = true;
  return check;
}

// Of the followers from `next` on, those that are not as the facts say: as many as one commit
// takes.
Result<record::Command> next_writes(cluster::Port& port, const Tenure& tenure,
                                    const Followers::Records& followers,
                                    Followers::Records::const_iterator& next) {
  record::Command command;
  // Whichever exporter comes first writes these, so its name would mislead.
  command.author = record::encode_author({record::AuthorKind::service, "derived fields"});
  command.checks.push_back(check_of(tenure));
  std::size_t bytes = 0;
  TRY_ASSIGN(const auto view, port.view());
  const std::string now = time_text(port.wall());
  for (; next != followers.end() && command.actions.size() < commit_actions_max; ++next) {
    const auto& [collection, key] = next->first;
    const auto record = view->find_record(collection, key);
    const bool live = record && !record->tombstone;
    Uncounted uncounted;
    std::vector<Action> writes;
    if (auto action = correction(*view, tenure, *next, live ? &*record : nullptr, uncounted))
      writes.push_back(*std::move(action));
    if (collection != hub::references)
      if (auto letter = letter_about(*view, tenure, collection, key, uncounted, now))
        writes.push_back(*std::move(letter));
    for (const Action& action : writes) bytes += bytes_of(action);
    if (!command.actions.empty() && bytes > commit_bytes_max) break;
    for (Action& action : writes) {
      command.checks.push_back(as_it_is(*view, action));
      command.actions.push_back(std::move(action));
    }
  }
  return command;
}

// Idle: it is written, but for what its collection refuses. Worked: somebody else wrote meanwhile.
Result<Step> write_what_fits(cluster::Port& port, const Tenure& tenure, record::Command command) {
  while (!command.actions.empty()) {
    TRY_ASSIGN(const record::Outcome outcome, port.commit(command));
    if (!outcome.refused) break;
    if (is_over(outcome, command)) return Step::ended;
    TRY(check_not_deposed(port, command, outcome));
    if (outcome.part != record::Part::action) return Step::worked;
    // A collection of one's own may have another schema: that holds nothing up.
    const auto at = static_cast<std::ptrdiff_t>(outcome.position);
    log_warn("adapter", "{}: cannot update the derived fields of {}/{}: {}", tenure.adapter,
             command.actions[outcome.position].collection, command.actions[outcome.position].key,
             outcome.detail);
    command.actions.erase(command.actions.begin() + at);
    command.checks.erase(command.checks.begin() + 1 + at);
  }
  return Step::idle;
}

}  // namespace

// Workers of earlier releases do not say what they do.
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
    derivation.forget(record);
    record.erase(marker);
  }
  return record;
}

bool only_derives(std::string_view collection, Value before, Value after) {
  if (before.find(marker) == nullptr && after.find(marker) == nullptr) return false;
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !after.is(Type::object)) continue;
    if (!before.is(Type::object)) return !derivation.has_number;
    return without_derived(collection, std::move(before)) ==
           without_derived(collection, std::move(after));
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
    bool is_only_one = true;
    if (derivation.has_number && !facts.empty())
      scan_by(view, collection, derivation.by, subject, "",
              [&](std::string_view at, const Value&, const record::Record&) {
                return is_only_one = at == key;
              });
    // Whose facts they are cannot be told.
    if (!is_only_one) facts.clear();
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
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    // What cannot be counted is told by who exports it.
    if (is_exported(view, collection))
      static_cast<void>(fill_derived(view, collection, key, record));
    else
      forget(derivation, record);
  }
}

void add_followers(const record::StateReader& view, std::string_view collection,
                   std::string_view key, const record::Record& record,
                   const std::function<bool(std::string_view)>& wanted, Followers& followers) {
  for (const Derivation& derivation : derivations) {
    if (collection != derivation.collection && collection != derivation.facts) continue;
    if (!wanted(derivation.collection)) continue;
    if (collection == derivation.collection)
      followers.records.emplace(std::pair{std::string{collection}, std::string{key}}, Value{});
    // A lot's status that somebody deletes does not come back for that.
    if (collection != derivation.facts && !derivation.has_number) continue;
    const char* listed = collection == derivation.facts ? derivation.listed : nullptr;
    for (const auto& [subject, is_listed] :
         subjects_of(view, collection, key, record, derivation.by, listed)) {
      if (listed != nullptr)
        followers.references.insert_or_assign(
            {hub::references, reference_key(collection, subject, key)},
            is_listed ? Value::object({{"key", Value::string(std::string{key})}}) : Value{});
      if (!derivation.has_number) {
        // An interrupted purge can leave some of a lot's results.
        if (is_purged_at(view, derivation.collection, key_part(subject), record.revision)) continue;
        followers.records.insert_or_assign(
            {std::string{derivation.collection}, key_part(subject)},
            Value::object({{derivation.by, Value::string(subject)}}));
        continue;
      }
      scan_by(view, derivation.collection, derivation.by, subject, "",
              [&](std::string_view at, const Value&, const record::Record&) {
                followers.records.emplace(
                    std::pair{std::string{derivation.collection}, std::string{at}}, Value{});
                return true;
              });
    }
  }
}

Result<Step> write_followers(cluster::Port& port, const Tenure& tenure,
                             const Followers& followers) {
  // By the references the facts of the others are found.
  for (const Followers::Records* records : {&followers.references, &followers.records}) {
    for (auto next = records->begin(); next != records->end();) {
      TRY_ASSIGN(record::Command command, next_writes(port, tenure, *records, next));
      TRY_ASSIGN(const Step step, write_what_fits(port, tenure, std::move(command)));
      if (step != Step::idle) return step;
    }
  }
  return Step::idle;
}

}  // namespace mainstay::integration
