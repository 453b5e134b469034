// Sample values for the compatibility tests, covering every type that is stored or sent. Where
// possible, every field differs from its default.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::compat {

struct Sample {
  // The name of the corpus file without its suffix. Never reuse a name for another value.
  std::string name;
  std::string bytes;  // The value as this release encodes it.
  // Decodes the given bytes as this sample's type, and encodes the result again. Equal bytes imply
  // equal values, because the encoding is deterministic and covers every field (see
  // tests/unit/replication/wire).
  std::function<Result<std::string>(const Bytes&)> read_and_write;
};

// Returns the samples in a fixed order. Never remove a sample, because the samples of older
// releases must stay readable.
std::vector<Sample> all_samples();
// Returns the samples for the files and rows of the data directory, which have their own formats.
std::vector<Sample> stored_samples();

}  // namespace mainstay::compat
