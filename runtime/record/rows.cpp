#include "runtime/record/rows.hpp"

#include <iterator>

#include "runtime/base/utf8.hpp"

namespace mainstay::record {

using json::Value;

void set_if_any(Value& row, const char* name, const std::string& text) {
  if (!text.empty()) row.set(name, Value::string(text));
}
void set_if_any(Value& row, const char* name, const Value& value) {
  if (!value.is(json::Type::null)) row.set(name, value);
}

std::optional<Value> find_value(const StateReader& view, std::string_view collection,
                                std::string_view key) {
  const auto record = view.find_record(collection, key);
  if (!record || record->tombstone) return std::nullopt;
  auto value = json::parse(record->value.view());
  if (!value) return std::nullopt;
  return *std::move(value);
}

void scan_rows(const StateReader& view, std::string_view collection, const std::string& prefix,
               const std::function<bool(std::string_view key, const Value& value)>& visit) {
  view.scan_records(collection, prefix, "", [&visit](std::string_view key, const Record& record) {
    if (record.tombstone) return true;
    const auto value = json::parse(record.value.view());
    // A value that is not JSON is skipped, and the scan continues.
    return !value || visit(key, *value);
  });
}

Command declare_rows(const std::string& collection, const std::string& declaration) {
  Action action;
  action.kind = ActionKind::declare;
  action.collection = system_collection::collections;
  action.key = collection;
  action.value = Bytes{declaration};
  return single(std::move(action));
}

Action put_action(std::string_view collection, std::string key, const Value& value) {
  Action action;
  action.kind = ActionKind::put;
  action.collection = collection;
  action.key = std::move(key);
  action.value = Bytes{well_formed(json::to_text(value))};
  return action;
}

Action patch_action(std::string_view collection, std::string key, const Value& patch) {
  Action action = put_action(collection, std::move(key), patch);
  action.kind = ActionKind::patch;
  return action;
}

Action remove_action(std::string_view collection, std::string key) {
  return {ActionKind::remove, std::string{collection}, std::move(key), {}};
}

Action post_action(std::string_view ledger, std::string id, const Value& entry) {
  Action action = put_action(ledger, std::move(id), entry);
  action.kind = ActionKind::post;
  return action;
}

Command guarded_remove(const StateReader& view, std::string_view collection,
                       const std::string& key) {
  // guarded_put() is called only for its condition, and its action is discarded.
  Command command = guarded_put(view, collection, key, Value{});
  command.actions.clear();
  if (!command.checks.front().condition.must_be_absent)
    command.actions.push_back(remove_action(collection, key));
  return command;
}

Command guarded_put(const StateReader& view, std::string_view collection, const std::string& key,
                    const Value& value) {
  const auto before = view.find_record(collection, key);
  Condition condition;
  if (before && !before->tombstone)
    condition.version_is = before->version;
  else
    condition.must_be_absent = true;
  return single(put_action(collection, key, value), std::move(condition));
}

void add_patch(Command& command, std::string_view collection, const std::string& key,
               const Value& patch, std::string_view state) {
  RecordCheck check{std::string{collection}, key, {}};
  check.condition.must_exist = true;
  if (!state.empty())
    check.condition.fields.push_back(
        {"/state", Bytes{json::to_text(Value::string(std::string{state}))}});
  command.checks.push_back(std::move(check));
  command.actions.push_back(patch_action(collection, key, patch));
}

void add_put(Command& command, std::string_view collection, const std::string& key,
             const Value& value) {
  RecordCheck check{std::string{collection}, key, {}};
  check.condition.must_be_absent = true;
  command.checks.push_back(std::move(check));
  command.actions.push_back(put_action(collection, key, value));
}

void append(Command& command, Command more) {
  const auto move_to = [](auto& to, auto& from) {
    to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
  };
  move_to(command.checks, more.checks);
  move_to(command.balances, more.balances);
  move_to(command.ranges, more.ranges);
  move_to(command.actions, more.actions);
}

}  // namespace mainstay::record
