// An export turns the changes of one collection into outbound operations (effects), through a
// mapping. ExportPlan builds the input of that mapping, and collects the rows that the export has
// planned but not yet committed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

struct AdapterDefinition;

// A dead letter's reason can quote a record's fields, which may be almost as large as a row.
inline constexpr std::size_t export_reason_bytes_max = 4'096;

// The reason why an export processes a record version.
enum class ExportCause : std::uint8_t {
  // The version was read from the change feed.
  feed,
  // The version was found by a scan of the collection.
  catch_up,
  // An operator has replayed its dead letter, or the definition that held it has changed.
  replay,
  retry,    // Its dead letter was waiting for an order or an item.
  preview,  // Nothing is committed.
  remap,    // An operator has asked to apply a corrected mapping.
};

// Returns the mapping's input: the record's value, with its metadata under /_record.
json::Value document_of(const RecordVersion& version);

// The key and the ordering key under which a record was sent before its mapping changed.
struct SentKey {
  std::string key;
  std::string subject;
  bool revisions = false;
};
// Finds them by the key that the mapping produces now (sent_keys.hpp).
using SentKeys = std::map<std::string, SentKey>;
void keep_sent_keys(const SentKeys& keys, std::vector<MappedEffect>& effects);

// The plan for one record version and one export.
struct ExportPlan {
  const record::StateReader& view;
  std::vector<record::Action>& actions;
  const std::string& adapter;
  const Mapping& mapping;
  const RecordVersion& version;
  WallTime now;
  const AdapterDefinition& definition;
  SentKeys sent_keys = {};  // map() puts them into the mapping's output.

  // These functions return the same plan for another mapping or another version.
  ExportPlan with(const Mapping& other) const {
    return {view, actions, adapter, other, version, now, definition, sent_keys};
  }
  ExportPlan with(const RecordVersion& other) const {
    return {view, actions, adapter, mapping, other, now, definition, sent_keys};
  }

  // Runs the mapping on a version. `revision` is the serial number of the operation among those for
  // the same object, which the mapping may include in its output.
  Result<Mapped> map(const RecordVersion& input, std::uint64_t revision = 0) const;
  // Returns the part of the operation's document that the adapter writes.
  json::Value written(const MappedEffect& effect) const;
  // Returns whether one of the operations in `mapped` looks like `effect` to the receiver.
  bool has_effect_like(const Mapped& mapped, const MappedEffect& effect) const;
  // Whether the version is a deletion, and the mapping treats it like any empty record.
  bool is_ignored_deletion() const;

  // These functions return the planned row if there is one, and otherwise the stored row.
  std::optional<json::Value> row(const char* collection, const std::string& key) const;
  std::optional<EffectRow> effect(const std::string& key) const;
  // Adds a write, replacing any planned write to the same row.
  void add(record::Action action) const;

  // Returns a dead letter for this version, without storing it.
  LetterRow letter(LetterClass kind, const std::string& reason) const;
  // Like letter(), but the dead letter waits for a declaration.
  LetterRow held_letter(MissingFact fact) const;
};

record::Action* find_action(std::vector<record::Action>& actions, std::string_view collection,
                            const std::string& key);

}  // namespace mainstay::integration
