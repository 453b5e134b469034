// Reads and validates a table of a definition file. Definition files describe the adapters and
// services that a node runs. They are written in TOML and converted to JSON. The caller looks up
// every field that it supports. An invalid or unknown field produces one error message that
// includes its location.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay {

// The getters do not fail. They return the default `otherwise` and record the first problem, which
// finish() reports. `value` must outlive the table.
class DefinitionTable {
 public:
  // `where` names the table's location, and starts every error message.
  DefinitionTable(std::string where, const json::Value& value);

  const json::Value* find(const std::string& name);  // Returns null if the field is missing.
  // Reads a non-empty string. If `must` is true, a missing field is a problem.
  std::string text(const std::string& name, std::string otherwise, bool must = false);
  std::uint64_t number(const std::string& name, std::uint64_t otherwise, std::uint64_t low,
                       std::uint64_t high);
  bool boolean(const std::string& name, bool otherwise);
  // Reads a duration such as "200ms", "5s", "1m", "2h" or "14d".
  Millis duration(const std::string& name, Millis otherwise, Millis low, Millis high);
  std::vector<std::string> texts(const std::string& name);
  // Reads a table such as {"/status" = "open", "/site" = ["R1", "R2"]}. Returns one pair of JSON
  // pointer and text for each value.
  std::vector<std::pair<std::string, std::string>> filter(const std::string& name);

  // Records that the field `name` is invalid, unless an earlier problem is recorded.
  void problem(const std::string& name, const std::string& what);
  // Records an error from the caller's own checks, unless an earlier problem is recorded.
  void adopt(Error error);
  // Fails with `invalid_argument` if a problem was recorded, or if the table has a field that was
  // never looked up.
  Result<void> finish();
  const std::string& where() const { return where_; }

 private:
  std::string where_;
  const json::Value& value_;
  // The names that were looked up, which finish() treats as the valid fields.
  std::vector<std::string> known_;
  std::string problem_;
};

}  // namespace mainstay
