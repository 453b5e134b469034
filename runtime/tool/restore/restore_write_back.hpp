// Writes the earlier values of a collection's records back to a running cluster, for `mainstay
// restore collection`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// A record to restore, because its value at the restore point differs from its current value.
struct RecordToRestore {
  std::string key;
  std::uint64_t version = 0;  // The current version, or 0 if the record does not exist.
  std::string now, then;      // The current value and the value at the restore point, as JSON text.
};

// Writes earlier values back in transactions. Each write is conditional on the record's version, so
// that it cannot overwrite a concurrent change.
class WriteBack {
 public:
  // `run` and `collection` must outlive this object.
  WriteBack(Run& run, const std::string& collection) : run_{run}, collection_{collection} {}

  // Adds the record to the current batch. If the batch is full, it is sent first. A record that the
  // collection rejects as invalid or too large is skipped with a notice. Other errors are returned,
  // and the earlier batches stay written.
  Result<void> add(RecordToRestore record);
  // Sends the last batch. Fails like add(), or with `invalid_argument` if any record was skipped.
  Result<void> finish();

 private:
  Result<void> send();
  Result<void> write(std::span<const RecordToRestore> records);

  Run& run_;
  const std::string& collection_;
  std::vector<RecordToRestore> records_;
  std::size_t bytes_ = 0;
  std::uint64_t written_ = 0, rejected_ = 0;
};

}  // namespace mainstay::tool
