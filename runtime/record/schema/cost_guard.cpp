#include "runtime/record/schema/cost_guard.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/record/declaration_change.hpp"
#include "runtime/record/schema/schema_cost.hpp"

namespace mainstay::record {

namespace {

constexpr std::size_t expensive_steps = 100'000;  // About one millisecond.

bool is_live_record(const std::optional<Record>& record) {
  return record && !record->tombstone;
}

// Returns the value that the schema will be checked against. Returns nullopt for an invalid action,
// which the apply step will reject anyway.
std::optional<json::Value> checked_value(const Action& action,
                                         const std::optional<Record>& before) {
  auto given = json::parse(action.value.view());
  if (!given) return std::nullopt;
  if (action.kind == ActionKind::put) return *std::move(given);
  if (action.kind == ActionKind::post) {
    const json::Value* data = given->is(json::Type::object) ? given->find("data") : nullptr;
    return data == nullptr ? json::Value{} : *data;
  }
  if (!is_live_record(before)) return std::nullopt;
  auto value = json::parse(before->value.view());
  if (!value) return std::nullopt;
  json::merge(*value, *given);
  return *std::move(value);
}

bool has_value(const Action& action) {
  return action.kind == ActionKind::put || action.kind == ActionKind::patch ||
         action.kind == ActionKind::post;
}

// Returns `applied` with a `look_up` that reads each declaration only once, because the many
// actions of a command usually name few collections. The arguments must outlive the result.
Applied remembering_declarations(const Applied& applied, std::map<std::string, Lookup>& known) {
  const auto look_up = [&applied, &known](const std::string& collection,
                                          const std::string& key) -> Result<Lookup> {
    if (collection != system_collection::collections) return applied.look_up(collection, key);
    if (const auto at = known.find(key); at != known.end()) return at->second;
    TRY_ASSIGN(Lookup found, applied.look_up(collection, key));
    return known[key] = std::move(found);
  };
  return {look_up, applied.is_known};
}

Outcome refused_at(std::size_t position, Error error) {
  Outcome outcome;
  outcome.refused = error.code;
  outcome.detail = std::move(error.message);
  outcome.part = Part::action;
  outcome.position = static_cast<std::uint32_t>(position);
  return outcome;
}

}  // namespace

CostGuard::InForcePtr CostGuard::remembered(const std::string& collection, Revision revision) {
  const std::lock_guard guard{mutex_};
  const auto at = in_force_.find(collection);
  return at != in_force_.end() && at->second->revision == revision ? at->second : nullptr;
}

Result<CostGuard::InForcePtr> CostGuard::in_force(const std::string& collection,
                                                  const Applied& applied) {
  if (system_declaration(collection) != nullptr) return InForcePtr{};
  TRY_ASSIGN(const Lookup found, applied.look_up(system_collection::collections, collection));
  if (!is_live_record(found.record)) return InForcePtr{};
  const Revision revision = found.record->revision;
  if (InForcePtr known = remembered(collection, revision)) return known;
  TRY_ASSIGN(Declaration declaration, parse_declaration(found.record->value.view()));
  auto read = std::make_shared<InForce>();
  read->revision = revision;
  read->declaration = std::move(declaration);
  const std::lock_guard guard{mutex_};
  // Bound the cache, which also accumulates deleted collections.
  if (in_force_.size() >= 2 * limits::collections_max) in_force_.clear();
  in_force_[collection] = read;
  return read;
}

Result<std::size_t> CostGuard::steps_of_value(const std::string& operation, const Action& action,
                                              std::size_t most, const Applied& applied) {
  TRY_ASSIGN(const InForcePtr rules, in_force(action.collection, applied));
  if (rules == nullptr || rules->declaration.schema == nullptr) return 0;
  // The command may be a retry that was already applied, and then needs no check. When a client
  // retries a batch of commands, no time is thus spent on the commands that succeeded the first
  // time. is_known() is slow, so it is called only for a collection that has had an expensive
  // value.
  if (rules->is_expensive && applied.is_known(operation)) return 0;
  Lookup before;
  if (action.kind == ActionKind::patch) {
    TRY_ASSIGN(before, applied.look_up(action.collection, action.key));
  }
  const auto value = checked_value(action, before.record);
  if (!value) return 0;
  auto steps = steps_of(*rules->declaration.schema, *value, most);
  if (!steps || *steps > expensive_steps) rules->is_expensive = true;
  // invalid_argument means that the check has reached its own step limit. The apply step would
  // reject the value for the same reason, so the message gets the same "at POINTER" prefix as
  // there.
  if (!steps && steps.error().code == Errc::invalid_argument)
    return fail(
        Errc::invalid_argument,
        (action.kind == ActionKind::post ? "at '/data': " : "at '': ") + steps.error().message);
  return steps;
}

// Rejects a new schema with expensive patterns. An unchanged schema is always accepted. A program
// that declares its collections at every start thus keeps working, and the declaration's other
// fields can still change.
Result<std::size_t> CostGuard::steps_of_declaration(const Action& action, const Applied& applied) {
  Lookup stored;
  if (is_declaration_patch(action.value.view())) {
    TRY_ASSIGN(stored, applied.look_up(action.collection, action.key));
    if (!is_live_record(stored.record)) return 0;
  }
  TRY_ASSIGN(const Declaration declaration,
             changed_declaration(stored.record, action.value.view()));
  if (declaration.schema == nullptr) return 0;
  const auto checked = check_patterns(*declaration.schema);
  if (checked) return 0;
  TRY_ASSIGN(const InForcePtr before, in_force(action.key, applied));
  if (before != nullptr && before->declaration.schema != nullptr &&
      before->declaration.schema->source() == declaration.schema->source())
    return 0;
  return fail(checked.error().code, "schema: " + checked.error().message);
}

bool CostGuard::is_free(const Command& command, const Applied& applied) {
  return std::all_of(command.actions.begin(), command.actions.end(), [&](const Action& action) {
    // Deletions need no check, but a declaration always does.
    if (!has_value(action)) return action.kind != ActionKind::declare;
    const auto found = applied.look_up(system_collection::collections, action.collection);
    if (!found || !found->record) return false;
    const InForcePtr rules = remembered(action.collection, found->record->revision);
    return rules != nullptr && rules->declaration.schema == nullptr;
  });
}

Result<Forecast> CostGuard::forecast(const Command& command, const Applied& applied) {
  std::map<std::string, Lookup> declarations;
  const Applied state = remembering_declarations(applied, declarations);
  Forecast forecast;
  for (std::size_t i = 0; i < command.actions.size(); ++i) {
    const Action& action = command.actions[i];
    Result<std::size_t> steps = 0;
    if (action.kind == ActionKind::declare)
      steps = steps_of_declaration(action, state);
    else if (has_value(action))
      steps = steps_of_value(command.operation, action, schema_steps_max - forecast.steps, state);
    if (steps) {
      forecast.steps += *steps;
      continue;
    }
    // These two errors reject the command. Any other error is a failed lookup.
    const Errc code = steps.error().code;
    if (code != Errc::too_large && code != Errc::invalid_argument) return Failure{steps.error()};
    if (applied.is_known(command.operation)) return Forecast{};
    forecast.refused = refused_at(i, std::move(steps).error());
    return forecast;
  }
  return forecast;
}

}  // namespace mainstay::record
