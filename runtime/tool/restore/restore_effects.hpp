// Warns about the side effects of restoring records to earlier values in a running cluster. Such a
// restore changes only the records themselves, and not the related state of the integration hub or
// of durable actors. In this file, `revision` is always the cluster's revision at the restore
// point.
#pragma once

#include <map>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Collects the warnings and groups the affected keys by cause, because one bad import can change
// thousands of records.
class RestoreEffects {
 public:
  RestoreEffects(Run& run, std::string collection)
      : run_{run}, collection_{std::move(collection)} {}

  // Returns true if a purge, which removes a record permanently, has removed this record after
  // `revision`. It then adds a warning that the record is not restored.
  Result<bool> was_purged(const std::string& key, std::uint64_t revision);
  // Adds the warnings for replacing the current value `now` with the old value `then`. For a
  // deleted record, `now` is its last value. There are two cases:
  //
  //   - An inbound message wrote `now`. The hub will not apply that message a second time.
  //   - The restore replaces a unit conversion factor of an item. The inventory moves that were
  //     made with that factor keep using it.
  void add(const std::string& key, const json::Value& now, const json::Value& then);
  // Adds a warning about a record that was both created and deleted after `revision`.
  Result<void> add_vanished(const std::string& key, std::uint64_t revision);
  // Adds a warning that these records were created after the restore point, and are kept.
  void add_created(const std::vector<std::string>& keys);
  // Adds a warning that these records are not restored, because they changed again after the
  // period.
  void add_changed_again(const std::vector<std::string>& keys);
  // Warns if durable actors follow this collection, because they receive each restored record as a
  // change.
  void warn_of_followers() const;
  // Returns true if the two values differ only in fields that the hub derives from other records.
  // It then adds a warning that the record is not restored.
  bool is_calculated(const std::string& key, const json::Value& now, const json::Value& then);
  // Warns if the audit log shows that personal data was erased after `revision`, because the
  // restored records may contain that data.
  void warn_of_erasure(std::uint64_t revision) const;
  // Prints the collected warnings.
  void print_notices() const;

 private:
  Run& run_;
  const std::string collection_;
  // The affected keys, by the text of their warning.
  std::map<std::string, std::vector<std::string>> keys_;
};

}  // namespace mainstay::tool
