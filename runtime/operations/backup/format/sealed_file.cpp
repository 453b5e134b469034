#include "runtime/operations/backup/format/sealed_file.hpp"

#include <utility>

namespace mainstay::backup {

namespace {

// The zstd compression level. For 57 MB of orders in JSON, level 1 compresses by a factor of 5.2 at
// 235 MB/s. Level 3 reaches only a factor of 5.0 at 140 MB/s.
constexpr int packing_level = 1;

}  // namespace

Result<Sealer> Sealer::begin(const std::vector<Recipient>& recipients) {
  TRY_ASSIGN(AgeWriter file, AgeWriter::begin(recipients));
  return Sealer{std::move(file)};
}

Sealer::Sealer(AgeWriter file) : file_{std::move(file)}, packer_{packing_level} {}

void Sealer::write(std::string_view bytes) {
  packed_.clear();
  packer_.pack(bytes, packed_);
  file_.write(packed_);
}

std::string Sealer::finish() {
  packed_.clear();
  packer_.finish(packed_);
  file_.write(packed_);
  return file_.finish();
}

Result<void> open_sealed_into(std::string& content, std::string sealed,
                              const std::vector<SecretKey>& keys, std::size_t bytes_max,
                              const std::string& name) {
  content.clear();
  const auto packed = open_age(std::move(sealed), keys);
  if (!packed) return fail(packed.error().code, "'" + name + "' " + packed.error().message);
  Unpacker unpacker;
  const auto unpacked = unpacker.unpack(*packed, content, bytes_max);
  if (!unpacked)
    return fail(unpacked.error().code,
                "'" + name + "' cannot be decompressed: " + unpacked.error().message);
  if (unpacker.is_whole()) return {};
  return fail(Errc::corrupt, "'" + name + "' cannot be decompressed because it is truncated");
}

Result<std::string> open_sealed(std::string sealed, const std::vector<SecretKey>& keys,
                                std::size_t bytes_max, const std::string& name) {
  std::string content;
  TRY(open_sealed_into(content, std::move(sealed), keys, bytes_max, name));
  return content;
}

}  // namespace mainstay::backup
