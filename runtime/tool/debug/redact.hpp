// Removes tokens, token hashes and private keys from text that leaves the host. It does no I/O.
#pragma once

#include <string>

namespace mainstay::tool {

// A token such as "mst_abcdefgh_…" keeps only its ID, here "mst_abcdefgh". The digits after
// "sha256:" are removed. A PEM private key keeps only its BEGIN and END lines.
std::string redacted(const std::string& text);

}  // namespace mainstay::tool
