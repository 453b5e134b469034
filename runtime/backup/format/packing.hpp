// zstd, piece by piece. Private to runtime/backup. One thread at a time.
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

  // Both append what is ready to `out`.
  void pack(std::string_view bytes, std::string& out);
  void finish(std::string& out);

 private:
  void put(std::string_view bytes, bool end, std::string& out);

  std::unique_ptr<ZSTD_CCtx_s, ZstdFreer> context_;
  std::string room_;  // kept for its memory
};

class Unpacker {
 public:
  Unpacker();

  // Appends what the next piece gives to `out`. Errors: corrupt, with zstd's reason; too_large: it
  // would be more than `bytes_max` there.
  Result<void> unpack(std::string_view packed, std::string& out, std::size_t bytes_max);
  // Whether the pieces so far may be all: nothing was cut off.
  bool is_whole() const { return wanted_ == 0; }

 private:
  std::unique_ptr<ZSTD_DCtx_s, ZstdFreer> context_;
  std::string room_;        // kept for its memory
  std::size_t wanted_ = 1;  // bytes that zstd expects
};

}  // namespace mainstay::backup
