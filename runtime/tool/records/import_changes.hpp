// Finds the later changes to a collection's records, by reading the change feed. The import needs
// this because a node answers a repeated idempotency key with the stored outcome of the first
// write. That outcome does not show whether the record has changed since.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>

#include "runtime/base/checksum.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

class Changes {
 public:
  Changes(Run& run, std::string collection) : run_{run}, collection_{std::move(collection)} {}

  // Returns true if the record no longer has `value`, which it had at `revision`. Also returns true
  // if the feed no longer holds changes that old.
  Result<bool> undid(std::uint64_t revision, const std::string& key, const json::Value& value);
  // Reads the changes after `revision`, unless they were read before. Returns true if any change is
  // known, or if the changes have expired.
  Result<bool> any(std::uint64_t revision);
  // Returns true if the feed no longer holds the changes that were requested.
  bool unknown() const { return unknown_; }
  // Returns true if the record was written or deleted after `revision`.
  bool is_newer(const std::string& key, std::uint64_t revision) const;
  // Returns true once the feed has been read. From then on, the caller must report its own writes
  // with add().
  bool is_read() const { return from_ != UINT64_MAX; }
  void add(const std::string& key, std::uint64_t revision, const json::Value& value);

 private:
  // Reads the feed into `last_`, from the revision `after` until it reaches `until` or its end.
  Result<void> read(std::uint64_t after, std::uint64_t until);

  Run& run_;
  const std::string collection_;
  struct Change {
    std::uint64_t revision = 0;
    Hash128 value{};  // The hash of the value, or zero for a deletion.
  };
  std::unordered_map<std::string, Change> last_;  // The latest change of each key.
  std::uint64_t from_ = UINT64_MAX;               // The changes after this revision have been read.
  bool unknown_ = false;
};

}  // namespace mainstay::tool
