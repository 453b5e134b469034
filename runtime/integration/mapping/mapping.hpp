// A mapping converts an external system's documents to records, or records to outbound operations.
// It is defined in a versioned JSON file, not in code. Mappings are pure and exact: the same
// document always gives the same result, and numbers keep their digits. The language is described
// in docs/integration/mapping.md.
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

namespace mainstay::integration {

// The values outside the document that a mapping can refer to.
struct MapContext {
  std::string adapter;     // The name of the adapter instance, such as "erp".
  std::string message_id;  // The ID of the raw message or of the record change.
  std::string version;
  std::string time;  // The time of the message, in RFC 3339 and UTC.
  // For an outbound operation that is sent again whenever its content changes, the number of this
  // revision (1, 2 and so on). Empty if it is not known yet.
  std::string revision = {};
  // The topic on which the message arrived. Empty if the adapter reports no topic.
  std::string topic = {};
};

// One record write that a mapping produces from a document.
struct MappedRecord {
  enum class Operation : std::uint8_t {
    put,    // Replaces the record, unless `sequence` is lower than the stored sequence.
    merge,  // Applies a JSON merge patch, and creates the record if it does not exist.
    remove,
    // Writes an immutable record, such as a ledger entry. Posting the same key and content again
    // has no effect.
    post,
  };
  Operation operation = Operation::put;
  std::string collection;
  std::string key;
  json::Value value;
  // Orders the versions of one record, regardless of their order of arrival. Two sequences are
  // compared as numbers if both are numeric, and otherwise as text. If the sequence is empty, the
  // last write wins.
  std::string sequence;
  // For a merge, the lists that are merged item by item instead of being replaced. Each pair names
  // a list and the field that identifies its items, such as {"lines", "line"}.
  std::vector<std::pair<std::string, std::string>> lists = {};
  // For a merge, the fields that are set only if the merge creates the record.
  json::Value initial = {};
};

// One outbound operation (an effect) that a mapping produces from a record change. `key` identifies
// it permanently, and `subject` is its ordering key.
struct MappedEffect {
  std::string type;
  std::string key;
  std::string subject;
  json::Value document;
  // If true, the document is the current state of the object that `key` identifies. Each changed
  // document then becomes a separate outbound operation, with the keys "<key>/1", "<key>/2" and so
  // on.
  bool revisions = false;
};

struct Mapped {
  std::vector<MappedRecord> records;  // The output of an inbound mapping.
  std::vector<MappedEffect> effects;  // The output of an outbound mapping.
  // The trace ID by which people look up the document, such as the order number.
  std::string trace;
  // JSON pointers to the document's scalar values that no rule read and that the mapping does not
  // drop explicitly. These values remain in the raw message and are reported.
  std::vector<std::string> unmapped;
  // The results of converting local times that a clock change has repeated or skipped.
  std::vector<std::string> guesses = {};
};

// A compiled mapping. It is immutable and thread-safe.
class Mapping {
 public:
  // Compiles a mapping. Errors: invalid_argument, with the location in the mapping and the expected
  // input.
  static Result<std::shared_ptr<const Mapping>> parse(const json::Value& text);
  virtual ~Mapping() = default;

  virtual const std::string& name() const = 0;
  virtual std::uint64_t version() const = 0;
  std::string label() const { return name() + "@" + std::to_string(version()); }

  // Maps one document. The result is empty if the document does not satisfy the mapping's `when`
  // condition. Errors: invalid_argument, with a JSON pointer into the document and the failing
  // rule. The message then becomes a dead letter.
  virtual Result<Mapped> apply(const json::Value& document, const MapContext& context) const = 0;

  // Return the sorted names of the collections that the mapping can write to, and of the types of
  // outbound operations that it can produce.
  virtual std::vector<std::string> collections() const { return {}; }
  virtual std::vector<std::string> effect_types() const { return {}; }
};

}  // namespace mainstay::integration
