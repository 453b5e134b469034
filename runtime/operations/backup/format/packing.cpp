#include "runtime/operations/backup/format/packing.hpp"

#include <zstd.h>

#include "runtime/base/assert.hpp"

namespace mainstay::backup {

void ZstdFreer::operator()(ZSTD_CCtx* context) const {
  ZSTD_freeCCtx(context);
}

void ZstdFreer::operator()(ZSTD_DCtx* context) const {
  ZSTD_freeDCtx(context);
}

Packer::Packer(int level) : context_{ZSTD_createCCtx()}, room_(ZSTD_CStreamOutSize(), '\0') {
  ASSERT(context_);
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, level);
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
}

void Packer::put(std::string_view bytes, bool end, std::string& out) {
  ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
  std::size_t left = 1;
  // To end the frame, the loop runs until zstd has no output left. Otherwise, it runs until all
  // input is consumed.
  while (end ? left != 0 : in.pos < in.size) {
    ZSTD_outBuffer to{room_.data(), room_.size(), 0};
    left = ZSTD_compressStream2(context_.get(), &to, &in, end ? ZSTD_e_end : ZSTD_e_continue);
    ASSERT_MSG(ZSTD_isError(left) == 0, ZSTD_getErrorName(left));
    out.append(room_, 0, to.pos);
  }
}

void Packer::pack(std::string_view bytes, std::string& out) {
  put(bytes, false, out);
}

void Packer::finish(std::string& out) {
  put({}, true, out);
}

Unpacker::Unpacker() : context_{ZSTD_createDCtx()}, room_(ZSTD_DStreamOutSize(), '\0') {
  ASSERT(context_);
}

Result<void> Unpacker::unpack(std::string_view packed, std::string& out, std::size_t bytes_max) {
  ZSTD_inBuffer in{packed.data(), packed.size(), 0};
  // The input may have several frames, as the zstd tool also allows. If the output buffer was
  // filled, zstd may hold more output, so the loop continues.
  for (bool is_full = false; in.pos < in.size || (is_full && wanted_ != 0);) {
    ZSTD_outBuffer to{room_.data(), room_.size(), 0};
    wanted_ = ZSTD_decompressStream(context_.get(), &to, &in);
    is_full = to.pos == to.size;
    if (ZSTD_isError(wanted_) != 0) return fail(Errc::corrupt, ZSTD_getErrorName(wanted_));
    out.append(room_, 0, to.pos);
    if (out.size() > bytes_max)
      return fail(Errc::too_large,
                  "the decompressed data exceeds " + std::to_string(bytes_max) + " bytes");
  }
  return {};
}

}  // namespace mainstay::backup
