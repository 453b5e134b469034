// Builds and opens the files of a backup in memory. A "sealed" file is compressed with zstd and
// then encrypted in the age format (age_file.hpp), so `age -d -i KEY FILE | zstd -d` opens it
// without Mainstay. Only one thread at a time may use an object.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/backup/format/age_file.hpp"
#include "runtime/operations/backup/format/packing.hpp"

namespace mainstay::backup {

// Compresses and encrypts data incrementally, and keeps only the output in memory.
class Sealer {
 public:
  // Errors: invalid_argument, if there are no recipients or too many.
  static Result<Sealer> begin(const std::vector<Recipient>& recipients);

  void write(std::string_view bytes);
  // Returns the complete file. It must be the last call.
  std::string finish();

 private:
  explicit Sealer(AgeWriter file);

  AgeWriter file_;
  Packer packer_;
  std::string packed_;  // A buffer that is reused to avoid allocations.
};

// Decrypts, authenticates and decompresses a file. `name` is the file's name for error messages.
// Errors: those of open_age(), corrupt if the content is not valid zstd data, and too_large if it
// exceeds `bytes_max`.
Result<std::string> open_sealed(std::string sealed, const std::vector<SecretKey>& keys,
                                std::size_t bytes_max, const std::string& name);
// Like open_sealed(), but reuses the memory of `content` for the result. Allocating fresh memory
// for each of many large files takes several times as long as decompressing them.
Result<void> open_sealed_into(std::string& content, std::string sealed,
                              const std::vector<SecretKey>& keys, std::size_t bytes_max,
                              const std::string& name);

}  // namespace mainstay::backup
