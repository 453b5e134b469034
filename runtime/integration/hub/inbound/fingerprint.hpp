// A Fingerprint describes the structure of a source's documents of one type: their fields, the JSON
// types of these fields, and which fields are always present. Each document is compared with it, so
// that a format change is detected at the first message, before it corrupts business data.
// Fingerprints are plain values, and are stored in `hub-fingerprints`.
//
// A field is named by a JSON pointer with "*" for array items, such as "/lines/*/quantity". A null
// value counts as present, but does not determine the type.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::integration {

class Fingerprint {
 public:
  struct Field {
    std::uint8_t types = 0;  // A bit mask of 1 << json::Type.
    bool always = true;      // Whether every parent object so far had the field.
    bool operator==(const Field&) const = default;
  };

  // Parses the output of to_json(). Errors: invalid_argument.
  static Result<Fingerprint> parse(const json::Value& value);
  json::Value to_json() const;
  std::string hash() const;  // Returns a hash of the fields, for display.

  const std::map<std::string, Field, std::less<>>& fields() const { return fields_; }
  // Returns the number of documents seen, up to limits::fingerprint_documents.
  std::uint64_t documents() const { return documents_; }
  bool operator==(const Fingerprint&) const = default;

 private:
  friend class FingerprintUpdate;
  std::map<std::string, Field, std::less<>> fields_;
  std::uint64_t documents_ = 0;
};

enum class Drift : std::uint8_t {
  unchanged,
  grew,      // A field was added, or has its first non-null value. It is accepted and reported.
  breaking,  // A field has changed its type, or an always present field is missing.
};
std::string_view to_string(Drift drift);

struct Compared {
  Drift drift = Drift::unchanged;
  // Descriptions for the operator, at most limits::fingerprint_changes_max.
  std::vector<std::string> changes;
  // The fingerprint including this document. After a breaking change, it takes effect only once an
  // operator accepts the change.
  Fingerprint next;
  // The pointers of the affected fields.
  std::vector<std::string> added = {}, retyped = {}, missing = {};
};
// Compares a document with the known structure. A missing field is a breaking change only after
// limits::fingerprint_documents documents have all had it. Before that, the field just becomes
// optional. The very first document never counts as a change.
Compared compare(const Fingerprint& known, const json::Value& document);
// Returns whether compare() would find no drift and leave the fingerprint unchanged. This is true
// for nearly every document, and avoids copying the fingerprint.
bool teaches_nothing(const Fingerprint& known, const json::Value& document);

}  // namespace mainstay::integration
