// The saved progress of an import. It is stored next to the imported file as FILE.import-position.
// If that cannot be written, it is stored in the user's state directory.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/base/config/config.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::tool {

struct ImportPosition {
  // The amount of the file that has been processed. An item is one record or ledger entry.
  std::uint64_t lines = 0, items = 0;
  // `last` is a hash over all items so far. It detects a different file with the same name.
  std::string last = {};
  std::uint64_t refused = 0;  // The number of these items that were rejected.
  std::string cluster = {};   // The cluster's ID. A position is not valid for any other cluster.
  // The cluster's revisions when the import began and when it had written everything. `ended` is 0
  // until then.
  std::uint64_t began = 0, ended = 0;
  // True if the position has the old format. Its hash also covers the error message of each
  // rejected line, which depends on the release.
  bool has_old_hash = false;
  // A hash of the options that change the records but not `last`. An old position has none.
  std::string options = {};
};
std::string to_text(const ImportPosition& position, const std::string& collection);
// Fails with `corrupt` if the text is invalid, and with `conflict` if the position belongs to an
// import into another collection.
Result<ImportPosition> parse_position(const std::string& text, const std::string& collection);

class PositionFile {
 public:
  // No position is saved unless `file` is a regular file, so "" and "-" have none. Each `sheet` of
  // a workbook has its own position. Once the file has been imported into one collection, each
  // further `collection` has its own too, in FILE.COLLECTION.import-position.
  PositionFile(const std::string& file, const config::Settings& environment,
               const std::string& sheet = "", const std::string& collection = "");

  // Returns the start of the file if no position is saved. Fails if the position cannot be read or
  // parsed.
  Result<ImportPosition> read(const std::string& collection) const;
  // Fails with `io_error` if neither location can be written.
  Result<void> write(const ImportPosition& position, const std::string& collection);

 private:
  Result<std::string> saved_text() const;  // Fails with `not_found` if no position is saved.

  // The path next to the imported file. It is empty if no position is saved.
  std::string beside_;
  // The fallback path in the user's state directory. It is empty if there is no such directory.
  std::string fallback_;
};

}  // namespace mainstay::tool
