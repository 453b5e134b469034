// Recognizes the statuses that end a business document, such as an order. The function is pure.
#pragma once

#include "runtime/base/json.hpp"

namespace mainstay::integration {

// Returns whether the document has a final status. An external system may archive such a document.
inline bool has_final_status(const json::Value& document) {
  const std::string status = text_of(document, "status");
  return status == "closed" || status == "cancelled" || status == "completed" ||
         status == "aborted";
}

}  // namespace mainstay::integration
