// Reads and validates an adapter's settings, one setting at a time. The getters never fail. They
// record the first error, with the setting's full name and the expected value, and done() returns
// it. A setting that was never read is also an error. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters {

class Settings {
 public:
  // `table` must outlive this object and all nested Settings obtained from it.
  explicit Settings(const json::Value& table);

  bool has(std::string_view name) const;

  // In all getters, `otherwise` is the default for a setting that is not present.
  std::string text(std::string_view name, std::string_view otherwise);
  std::string required_text(std::string_view name);
  bool boolean(std::string_view name, bool otherwise);
  std::uint64_t integer(std::string_view name, std::uint64_t otherwise, std::uint64_t min,
                        std::uint64_t max);
  // Parses a size such as "64MiB" into bytes.
  std::uint64_t size(std::string_view name, std::string_view otherwise);
  // Parses a duration such as "1500ms".
  Millis duration(std::string_view name, std::string_view otherwise);
  // Reads a string that must be one of `words`. If `otherwise` is "", the setting is required.
  std::string choice(std::string_view name, std::string_view otherwise,
                     const std::vector<std::string_view>& words);
  // Reads an array of strings. The default is an empty array.
  std::vector<std::string> texts(std::string_view name);
  std::optional<Settings> table(std::string_view name);  // Reads the table [settings.name].
  // Reads the array of tables [[settings.name]].
  std::vector<Settings> tables(std::string_view name);
  // Returns the raw value, or nullptr if it is not set.
  const json::Value* value(std::string_view name);
  // Records an error that the caller found.
  void wrong(std::string_view name, const std::string& reason);

  // Call this after reading all settings. Errors: invalid_argument for the first invalid or unknown
  // setting.
  Result<void> done() const;

 private:
  struct Node;
  struct State;
  Settings(const json::Value& table, std::string where, std::shared_ptr<State> state);
  // Marks the setting as read and returns its value. Returns nullptr if it is not set or has
  // another type. A wrong type is recorded as an error that quotes `expected`.
  const json::Value* take(std::string_view name, std::string_view expected, json::Type type);

  std::shared_ptr<State> state_;
  std::shared_ptr<Node> node_;
};

// Returns the entry of `tables` whose `type` field equals `type`, or nullptr if there is none.
// Adapters use it to find the [[settings.out]] table for an outbound operation.
template <class Table>
const Table* table_of(const std::vector<Table>& tables, std::string_view type) {
  for (const Table& table : tables)
    if (table.type == type) return &table;
  return nullptr;
}

// Returns the names and string values in the table [settings.name], in the order of the file.
std::vector<std::pair<std::string, std::string>> take_texts(Settings& from, std::string_view name);

}  // namespace mainstay::adapters
