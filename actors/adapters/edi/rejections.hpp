// Turns a partner's rejections of our documents into messages that become dead letters. Their IDs
// have the form that runtime/integration/hub/inbound/rejections.hpp describes. Pure.
#pragma once

#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/edi/envelope.hpp"

namespace mainstay::adapters {

// For a TA1.
integration::RawMessage rejection(const edi::Interchange& interchange,
                                  const edi::InterchangeAnswer& answer);
// One message for each 997, 999 or CONTRL that rejects anything.
std::vector<integration::RawMessage> functional_rejections(const edi::Interchange& interchange);

}  // namespace mainstay::adapters
