// Builds the acknowledgements that confirm an interchange (one EDI transmission) to a trading
// partner and report which of its transactions were accepted. These are the X12 functional
// acknowledgement (997) and the EDIFACT syntax and service report (CONTRL). All functions are pure.
//
// A guide describes the segments of one transaction set, which is a document type such as 850 or
// ORDERS.
#pragma once

#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/edi/envelope.hpp"
#include "runtime/integration/edi/guide.hpp"

namespace mainstay::edi {

// Returns the 997 for a group, as a JSON document that write_document() can convert to segments. A
// transaction whose set has no guide in `guides` is rejected as unsupported. A transaction that
// violates its guide is rejected as faulty.
json::Value acknowledgement_of(const Group& group, const std::vector<Guide>& guides);

// Returns the CONTRL for an interchange, as a JSON document that write_document() can convert to
// segments. It accepts the interchange and lists the rejected messages. A message is rejected if
// its set has no guide or if it violates its guide.
json::Value report_of(const Interchange& interchange, const std::vector<Guide>& guides);

// Returns whether to send a CONTRL, which is the case if the sender requested one or `always` is
// set. An interchange that contains only CONTRL messages never gets one.
bool wants_report(const Interchange& interchange, bool always);

// Returns the guide for a transaction set, or null. Later entries of `guides` override earlier
// ones.
const Guide* find_guide(const std::vector<Guide>& guides, Standard standard, std::string_view set);

}  // namespace mainstay::edi
