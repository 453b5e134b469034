// Streaming compression (Packer) and decompression (Unpacker) with zstd. Private to
// runtime/operations/backup. Only one thread at a time may use an object.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

struct ZSTD_CCtx_s;
struct ZSTD_DCtx_s;

namespace mainstay::backup {

struct ZstdFreer {
  void operator()(ZSTD_CCtx_s* context) const;
  void operator()(ZSTD_DCtx_s* context) const;
};

class Packer {
 public:
  explicit Packer(int level);

  // Both functions append the compressed bytes that are ready to `out`.
  void pack(std::string_view bytes, std::string& out);
  void finish(std::string& out);

 private:
  void put(std::string_view bytes, bool end, std::string& out);

  std::unique_ptr<ZSTD_CCtx_s, ZstdFreer> context_;
  std::string room_;  // An output buffer that is reused to avoid allocations.
};

class Unpacker {
 public:
  Unpacker();

  // Decompresses the next piece of input, and appends the result to `out`. Errors: corrupt, with
  // zstd's message, or too_large if `out` would exceed `bytes_max`.
  Result<void> unpack(std::string_view packed, std::string& out, std::size_t bytes_max);
  // Returns true if the input so far ends with a complete frame, so it is not truncated.
  bool is_whole() const { return wanted_ == 0; }

 private:
  std::unique_ptr<ZSTD_DCtx_s, ZstdFreer> context_;
  std::string room_;        // An output buffer that is reused to avoid allocations.
  std::size_t wanted_ = 1;  // The number of further input bytes that zstd expects.
};

}  // namespace mainstay::backup
