// The JSON forms (runtime/base/json_fields.hpp) that manifests, catalogue files and restore plans
// share. Private to runtime/operations/backup.
#pragma once

#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/operations/backup/format/file_entry.hpp"

namespace mainstay::backup {

// Represents a hash, or the words of a cluster ID, as 32 hexadecimal digits.
inline constexpr json::Form<Hash128> as_hex_words{
    [](const Hash128& words) { return json::Value::string(hex_of(words)); },
    [](const json::Value& value, Hash128& words) {
      if (!value.is(json::Type::string)) return false;
      const auto parsed = words_of_hex(value.text());
      if (parsed) words = *parsed;
      return parsed.has_value();
    },
    "32 hexadecimal digits"};

inline void file_entry_fields(json::Fields& f, FileEntry& file) {
  f.required("bytes", file.bytes);
  f.required("xxh3_128", file.hash, as_hex_words);
}

}  // namespace mainstay::backup
