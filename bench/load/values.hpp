// Generates the values and idempotency keys that the load generator's clients send.
#pragma once

#include <cstddef>
#include <string>

#include "runtime/base/random.hpp"

namespace mainstay::bench {

// Makes `value` a string of `bytes` letters, and changes a few of them on each call. This is the
// cheapest kind of value to generate.
void vary_letters(std::string& value, std::size_t bytes, Random& random);

// Replaces `value` with a sales order that has random lines, as a JSON object of `bytes` bytes. The
// minimum size is about 130 bytes, which is an order without lines.
void write_order(std::string& value, std::size_t bytes, Random& random);

// Returns a random idempotency key. If `ordered` is set, the key starts with the current time, as
// the keys of Mainstay's own clients do.
std::string idempotency_key(bool ordered, Random& random);

}  // namespace mainstay::bench
