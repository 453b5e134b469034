// Implements validate() of state_machine.hpp. It runs the checks that need no stored state, so that
// a node can reject an invalid command before proposing it to the Raft log.
//
// A command has an idempotency key (`operation`), conditions (`checks` on records, `balances` of
// ledgers and `ranges`) and writes (`actions`). The error messages call the actions "operations",
// as the API does. A command is a transaction, a fence that cancels a pending write, or a region
// command that manages replication between two regions.
#include <algorithm>
#include <tuple>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_validate.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/record/declaration_change.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/ranges.hpp"
#include "runtime/record/regions/page.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

std::string size_text(std::size_t size, std::size_t most) {
  return std::to_string(size) + " bytes long, but the limit is " + std::to_string(most) + " bytes";
}

Result<void> check_operation(const std::string& operation) {
  if (operation.empty())
    return fail(Errc::invalid_argument,
                "the idempotency key is empty. It must have 1 to 128 characters");
  if (operation.size() > limits::operation_id_bytes_max)
    return fail(
        Errc::invalid_argument,
        "the idempotency key is " + size_text(operation.size(), limits::operation_id_bytes_max));
  for (const char c : operation)
    if (c < 0x20 || c > 0x7e)
      return fail(Errc::invalid_argument,
                  "the idempotency key must contain only printable ASCII characters");
  return {};
}

}  // namespace

Result<void> check_collection_name(std::string_view name) {
  if (system_declaration(name) != nullptr) return {};
  bool good = !name.empty() && name.size() <= limits::collection_name_bytes_max &&
              is_small_alphanumeric(name.front());
  for (const char c : name) good = good && (is_small_alphanumeric(c) || c == '_' || c == '-');
  if (!good)
    return fail(Errc::invalid_argument,
                "a collection name must have 1 to 64 characters from a-z, 0-9, '_' and '-', and "
                "must start with a letter or digit");
  return {};
}

Result<void> check_record_key(std::string_view key) {
  if (key.empty()) return fail(Errc::invalid_argument, "the key is empty");
  if (key.size() > limits::record_key_bytes_max)
    return fail(Errc::invalid_argument,
                "the key is " + size_text(key.size(), limits::record_key_bytes_max));
  if (std::ranges::all_of(key, [](char c) { return c >= ' ' && c <= '~'; })) return {};
  for (std::size_t at = 0; at < key.size();) {
    const CodePoint point = code_point_at(key, at);
    if (point.bytes == 0)
      return fail(Errc::invalid_argument,
                  "the key is not valid UTF-8 at byte " + std::to_string(at));
    if (point.is_control())
      return fail(Errc::invalid_argument,
                  "the key contains a control character at byte " + std::to_string(at));
    at += point.bytes;
  }
  return {};
}

namespace {

Failure wrong(std::string message) {
  return fail(Errc::invalid_argument, std::move(message));
}

Result<void> check_json(std::string_view text, std::string_view what) {
  if (const auto valid = json::validate(text); !valid)
    return wrong("the " + std::string{what} + " is " + valid.error().message);
  return {};
}

Result<void> check_size(const Action& action) {
  if (action.value.size() <= limits::record_value_bytes_max) return {};
  return fail(Errc::too_large,
              "the value is " + size_text(action.value.size(), limits::record_value_bytes_max));
}

// Checks an action that declares or deletes a collection. Its key is the collection's name.
Result<void> check_declared(const Action& action) {
  if (action.collection != system_collection::collections)
    return wrong(
        "to declare a collection, write the declaration to the system collection '_collections'");
  TRY(check_collection_name(action.key));
  if (action.key.starts_with('_'))
    return fail(Errc::forbidden,
                "collection names that start with '_' are reserved for the system");
  if (action.kind == ActionKind::undeclare) return {};
  if (action.value.size() > limits::declaration_bytes_max)
    return fail(Errc::too_large, "the declaration is " +
                                     size_text(action.value.size(), limits::declaration_bytes_max));
  // A patch of a declaration can be checked only against the stored declaration.
  if (is_declaration_patch(action.value.view())) return {};
  const auto declaration = changed_declaration(std::nullopt, action.value.view());
  if (!declaration) return Failure{declaration.error()};
  return {};
}

Result<void> check_action(const Action& action) {
  TRY(check_collection_name(action.collection));
  TRY(check_record_key(action.key));
  TRY(check_size(action));
  switch (action.kind) {
    case ActionKind::put:
      if (action.value.empty())
        return wrong("the value is empty. A record must contain a JSON value");
      return check_json(action.value.view(), "value");
    case ActionKind::patch:
      return check_json(action.value.view(), "patch");
    case ActionKind::post:
      return check_json(action.value.view(), "entry");
    case ActionKind::remove:
      if (!action.value.empty()) return wrong("a delete operation must not have a value");
      return {};
    case ActionKind::declare:
    case ActionKind::undeclare:
      return check_declared(action);
  }
  return wrong("the type of the operation is unknown");
}

Result<void> check_condition(const Condition& condition) {
  if (condition.version_is_not.size() > limits::condition_versions_max)
    return wrong("a condition can list at most " + std::to_string(limits::condition_versions_max) +
                 " versions");
  if (condition.fields.size() > limits::condition_fields_max)
    return wrong("a condition can compare at most " + std::to_string(limits::condition_fields_max) +
                 " fields");
  for (const Condition::Field& field : condition.fields) {
    if (field.pointer.size() > limits::pointer_bytes_max)
      return wrong("a JSON pointer is " +
                   size_text(field.pointer.size(), limits::pointer_bytes_max));
    TRY(json::check_pointer(field.pointer));
    TRY(check_json(
        field.equals.view(),
        "value to compare with in the write condition for the field '" + field.pointer + "'"));
  }
  return {};
}

// Checks a condition on a ledger balance, which is identified by dimensions such as item and
// location. It rejects only dimensions that are invalid for every ledger. The state machine later
// checks them against the ledger's declaration.
Result<void> check_balance(const BalanceCheck& check) {
  TRY(check_collection_name(check.collection));
  if (check.dimensions.size() > limits::ledger_dimensions_max)
    return wrong("a ledger balance can have at most " +
                 std::to_string(limits::ledger_dimensions_max) + " dimensions");
  for (const auto& [name, value] : check.dimensions)
    if (name.size() + value.size() > limits::balance_key_bytes_max)
      return wrong("a dimension is " +
                   size_text(name.size() + value.size(), limits::balance_key_bytes_max));
  return {};
}

// Checks the number of actions and conditions, and their total size. The actions of a region
// command have their own size limit, in check_region_actions().
Result<void> check_counts(const Command& command) {
  if (command.actions.empty()) return wrong("the transaction has no operations");
  if (command.actions.size() > limits::transaction_actions_max)
    return wrong("a transaction can have at most " +
                 std::to_string(limits::transaction_actions_max) + " operations");
  if (command.checks.size() + command.balances.size() > limits::transaction_checks_max)
    return wrong("a transaction can have at most " +
                 std::to_string(limits::transaction_checks_max) + " conditions");
  std::size_t bytes = 0;
  if (command.kind != CommandKind::region)
    for (const Action& action : command.actions)
      bytes += action.collection.size() + action.key.size() + action.value.size();
  for (const RecordCheck& check : command.checks)
    for (const Condition::Field& field : check.condition.fields)
      bytes += field.pointer.size() + field.equals.size();
  for (const BalanceCheck& check : command.balances)
    for (const auto& [name, value] : check.dimensions) bytes += name.size() + value.size();
  constexpr std::size_t most = limits::batch_bytes_max / 2 + limits::record_key_bytes_max +
                               limits::collection_name_bytes_max;
  if (bytes > most)
    return fail(Errc::too_large,
                "the transaction is too large: its operations and conditions together are " +
                    size_text(bytes, most));
  return {};
}

// Requires that each record appears in only one action, so that its version after the commit is
// unambiguous.
Result<void> check_named_once(std::span<const Action> actions) {
  if (actions.size() < 2) return {};
  std::vector<const Action*> sorted;
  for (const Action& action : actions) {
    if (action.kind == ActionKind::declare || action.kind == ActionKind::undeclare)
      return wrong(
          "a collection cannot be declared or deleted together with other operations. Use a "
          "separate request");
    sorted.push_back(&action);
  }
  const auto name = [](const Action* action) { return std::tie(action->collection, action->key); };
  std::sort(sorted.begin(), sorted.end(),
            [&](const Action* a, const Action* b) { return name(a) < name(b); });
  const auto again =
      std::adjacent_find(sorted.begin(), sorted.end(),
                         [&](const Action* a, const Action* b) { return name(a) == name(b); });
  if (again == sorted.end()) return {};
  return wrong(
      "record '" + (*again)->key + "' in '" + (*again)->collection +
      "' appears in more than one operation. A transaction can change each record only once");
}

// Checks only the names and sizes of a region command's actions. The state machine later checks
// their contents. The largest such command carries one page of the other region's commits.
Result<void> check_region_actions(const std::vector<Action>& actions) {
  std::size_t bytes = 0;
  for (const Action& action : actions) {
    if (action.collection != system_collection::regions)
      return wrong("a region command cannot write to other collections");
    TRY(check_record_key(action.key));
    TRY(check_size(action));
    bytes += action.value.size();
  }
  if (bytes > page_bytes_max + limits::kib)
    return fail(Errc::too_large, "the region command is " + size_text(bytes, page_bytes_max));
  return check_named_once(actions);
}

}  // namespace

Result<void> validate(const Command& command) {
  TRY(check_operation(command.operation));
  if (!has_valid_ranges_and_steps(command))
    return wrong("the command has invalid steps or range conditions");
  if (command.kind == CommandKind::fence) {
    // A fence's only conditions are the name patterns of the collections to which it is limited.
    const bool bare = command.actions.empty() && command.balances.empty() &&
                      std::ranges::all_of(command.checks, is_fence_pattern);
    if (!bare)
      return wrong(
          "a fence request (which cancels a pending write) must not contain conditions or "
          "operations");
    return {};
  }
  TRY(check_counts(command));
  for (const RecordCheck& check : command.checks) {
    TRY(check_collection_name(check.collection));
    TRY(check_record_key(check.key));
    TRY(check_condition(check.condition));
  }
  for (const BalanceCheck& check : command.balances) TRY(check_balance(check));
  if (command.kind == CommandKind::region) return check_region_actions(command.actions);
  for (const Action& action : command.actions) TRY(check_action(action));
  // A command can be split into steps that commit separately, and each step may change a record
  // once.
  for (std::size_t step = 0; step <= command.steps.size(); ++step)
    TRY(check_named_once(actions_of_step(command, step)));
  return {};
}

}  // namespace mainstay::record
