// Helpers that read rows and build commands to write them. A row is a record whose value is a JSON
// object, typically in a collection that Mainstay itself writes. The helpers have no side effects,
// so the caller must submit the commands.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// Sets a field unless the text is empty, which keeps rows short.
void set_if_any(json::Value& row, const char* name, const std::string& text);
// Sets a field unless the value is null.
void set_if_any(json::Value& row, const char* name, const json::Value& value);

// Returns the parsed value of a record. Returns nullopt if the record is missing or deleted, or if
// its value is not JSON.
std::optional<json::Value> find_value(const StateReader& view, std::string_view collection,
                                      std::string_view key);
// Visits the records whose keys start with `prefix`, in key order, until `visit` returns false.
// Deleted records and values that are not JSON are skipped.
void scan_rows(const StateReader& view, std::string_view collection, const std::string& prefix,
               const std::function<bool(std::string_view key, const json::Value& value)>& visit);

// Returns a command that declares a collection. It changes nothing if the collection already has
// this declaration.
Command declare_rows(const std::string& collection, const std::string& declaration);

// Writes a record's complete value. Invalid UTF-8 is replaced with U+FFFD, because text from
// external systems may contain any bytes.
Action put_action(std::string_view collection, std::string key, const json::Value& value);
// Applies a JSON merge patch to an existing record.
Action patch_action(std::string_view collection, std::string key, const json::Value& patch);
// Deletes a record. The command is rejected with not_found if the record does not exist.
Action remove_action(std::string_view collection, std::string key);
// Posts an entry to a ledger. Posting the same entry again under the same ID changes nothing.
Action post_action(std::string_view ledger, std::string id, const json::Value& entry);
// Returns a command that deletes the record if it has not changed since `view`. If `view` has no
// such record, the command has only the condition that it is still absent, and no action. Append it
// to another command in that case.
Command guarded_remove(const StateReader& view, std::string_view collection,
                       const std::string& key);
// Returns a command that writes the row if its record has not changed since `view`.
Command guarded_put(const StateReader& view, std::string_view collection, const std::string& key,
                    const json::Value& value);
// Adds a merge patch to `command`, with the condition that the row exists. If `state` is not empty,
// the row's field "state" must also have that value.
void add_patch(Command& command, std::string_view collection, const std::string& key,
               const json::Value& patch, std::string_view state = {});
// Adds a write to `command`, with the condition that the row does not exist yet.
void add_put(Command& command, std::string_view collection, const std::string& key,
             const json::Value& value);
// Appends the conditions and actions of `more` to those of `command`.
void append(Command& command, Command more);

}  // namespace mainstay::record
