// A remap applies an adapter's corrected mappings to the data that exists already. The source
// worker corrects the records (source_remap.hpp), and the exporter then corrects what the external
// system has received (export_scan.cpp). RemapRun holds the state that both store, so that a remap
// resumes on another node:
//
//   hub-commands/<adapter>/<id>               the arguments, the position and the counts
//   hub-states/%remap/<adapter>/<id>/<part>   the findings, which name single records
//
// schemas/openapi.yaml describes their fields. A RemapRun does no I/O. A worker changes a copy, and
// keeps it only if the writes from save() have been committed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// The command's name shows which worker runs it. An adapter without a source runs both in its
// exporter.
inline constexpr const char* remap_command = "remap";
inline constexpr const char* remap_exports_command = "remap-exports";

// What a remap has found about one record.
struct RemapFinding {
  std::string outcome;  // The name of the count that it raises, such as "changed".
  std::string collection;
  std::string key;
  std::string reason = {};
  json::Value before = {};  // The old and the corrected content. Samples show their differences.
  json::Value after = {};
  json::Array entries = {};  // The ledger entries that correct the record, as lines of an import.
};

class RemapRun {
 public:
  explicit RemapRun(CommandRow command);

  bool is_dry() const;
  std::string argument(std::string_view name) const { return text_of(command_.arguments, name); }
  // Returns whether the run must still wait for the node to load a mapping file that was saved just
  // before the request.
  bool is_early(WallTime now) const;
  // Marks the run as running. Fails it, and returns false, if it began with another definition.
  bool resume(const AdapterDefinition& definition);
  bool has_ended() const { return command_.state == "done" || command_.state == "failed"; }

  // The fields of the progress.
  std::string text(std::string_view name) const { return text_of(command_.progress, name); }
  std::uint64_t number(std::string_view name) const;
  void set(const char* name, std::string value);
  void set(const char* name, std::uint64_t value);
  // Begins a phase at its first item.
  void enter(const char* phase);

  // `side` is "in" or "out".
  void count(const char* side, const std::string& name, std::uint64_t more = 1);
  void add(const char* side, RemapFinding finding);
  void add_mapping(const Mapping& mapping);
  // Records why the messages of a type cannot be mapped again.
  void refuse(const std::string& type, const std::string& reason);
  // Returns the refused types with their reasons, or "".
  std::string refusals() const;

  void pass_to_exporter();
  void finish() { command_.state = "done"; }
  void fail(std::string reason);

  // Returns the writes of the new findings, followed by the write of the command. The findings may
  // be committed earlier than the command.
  std::vector<record::Action> save();

 private:
  json::Value& group(const char* name);

  CommandRow command_;
  json::Array findings_;  // Those that are not saved yet.
};

// Returns the key of one row of findings. The parts are numbered from 0.
std::string remap_findings_key(std::string_view adapter, std::string_view id, std::uint64_t part);
// Returns a limited batch of deletions for the findings whose command has expired.
std::vector<record::Action> expired_remap_findings(const record::StateReader& view,
                                                   const std::string& adapter);

}  // namespace mainstay::integration
