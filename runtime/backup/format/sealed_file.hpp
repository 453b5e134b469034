// Files of a backup, in memory: packed with zstd, then sealed as age does (age_file.hpp), so that
// `age -d -i KEY FILE | zstd -d` opens them without Mainstay. One thread at a time.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/format/age_file.hpp"
#include "runtime/backup/format/packing.hpp"

namespace mainstay::backup {

// Packs and seals piece by piece: only what comes out is kept.
class Sealer {
 public:
  // Errors: invalid_argument: no recipient, or too many.
  static Result<Sealer> begin(const std::vector<Recipient>& recipients);

  void write(std::string_view bytes);
  // The whole file; the last call.
  std::string finish();

 private:
  explicit Sealer(AgeWriter file);

  AgeWriter file_;
  Packer packer_;
  std::string packed_;  // kept for its memory
};

// What was written; every byte of it is as it was sealed. `name`: of the file, for messages.
// Errors: as open_age(); corrupt: it was not packed with zstd; too_large.
Result<std::string> open_sealed(std::string sealed, const std::vector<SecretKey>& keys,
                                std::size_t bytes_max, const std::string& name);
// The same, in the place of what `content` held: fresh memory for each of many large files takes
// several times as long as unpacking them.
Result<void> open_sealed_into(std::string& content, std::string sealed,
                              const std::vector<SecretKey>& keys, std::size_t bytes_max,
                              const std::string& name);

}  // namespace mainstay::backup
