// Feeds arbitrary bytes to the wire decoders. A decoder must always return. If it accepts the
// bytes, the value must survive another encoding and decoding unchanged. A violation aborts the
// process.
#pragma once

#include <string>
#include <string_view>

#include "runtime/replication/wire/seal.hpp"

namespace mainstay::fuzz {

// Feeds the unchanged bytes to the decoder for `kind`. Returns whether it accepted them.
bool feed(wire::SealKind kind, std::string_view bytes);

// Like feed(), but first corrects the checksummed header (the seal) and the segment table. The
// bytes then pass these checks and reach the Cap'n Proto parser.
bool feed_resealed(wire::SealKind kind, std::string_view bytes);

// Feeds the bytes to every decoder, both unchanged and with a corrected header. Returns the number
// of times that they were accepted.
int feed_all(std::string_view bytes);

}  // namespace mainstay::fuzz
