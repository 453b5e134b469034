// The declarations of the canonical collections, which the build embeds from
// schemas/records/*.json.
#pragma once

#include <string>
#include <vector>

namespace mainstay::integration {

struct DeclaredCollection {
  std::string name;
  std::string declaration;  // The JSON body for PUT /v1/collections.
  // The links of its records to other collections, as JSON (relations.hpp).
  std::string relations = "{}";
};

const std::vector<DeclaredCollection>& canonical_collections();

}  // namespace mainstay::integration
