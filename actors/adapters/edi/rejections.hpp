// Converts an EDI partner's rejections of our documents into messages that become dead letters. The
// ID of such a message has this form, from which the hub finds the rejected operation:
//
//   <partner>/<message type>/<our control number>/<partner's control number>
//
// The functions have no side effects.
#pragma once

#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/edi/envelope.hpp"

namespace mainstay::adapters {

// Returns the message for a TA1 (an X12 interchange acknowledgement) that reports errors.
integration::RawMessage rejection(const edi::Interchange& interchange,
                                  const edi::InterchangeAnswer& answer);
// Returns one message for each 997, 999 or CONTRL acknowledgement that contains a rejection.
std::vector<integration::RawMessage> functional_rejections(const edi::Interchange& interchange);

}  // namespace mainstay::adapters
