#include "actors/adapters/edi/rejections.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

using integration::RawMessage;

namespace {

// Returns true if an acknowledgement segment reports a rejection. In X12, "A" and "E" mean
// accepted. In EDIFACT, "4" means rejected. Elements are read by position, because a custom guide
// may name them differently.
bool is_rejecting(const edi::Segment& segment) {
  const std::string& tag = segment.tag;
  if (tag == "AK5" || tag == "IK5" || tag == "AK9")
    return segment.text(1) != "A" && segment.text(1) != "E";
  if (tag == "UCM") return segment.text(3) == "4";
  return (tag == "UCI" || tag == "UCF") && segment.text(4) == "4";
}

// Builds the message for a rejection of our control number `control`. Its content type makes
// decoding fail with `reason`, so the message becomes a dead letter.
RawMessage rejection_of(const edi::Interchange& interchange, const std::string& type,
                        const std::string& control, std::string reason) {
  RawMessage message;
  message.id =
      fmt::format("{}/{}/{}/{}", interchange.sender.id, type, control, interchange.control);
  message.type = type;
  message.content_type = integration::unreadable_content;
  message.body = std::move(reason);
  return message;
}

}  // namespace

RawMessage rejection(const edi::Interchange& interchange, const edi::InterchangeAnswer& answer) {
  return rejection_of(interchange, "TA1", answer.control,
                      interchange.sender.id + " says of our interchange " + answer.control + ": " +
                          (answer.code == "R" ? "rejected" : "accepted with errors") +
                          " (TA1, note " + answer.note + ")");
}

std::vector<RawMessage> functional_rejections(const edi::Interchange& interchange) {
  const bool is_x12 = interchange.standard == edi::Standard::x12;
  std::vector<RawMessage> messages;
  for (const edi::Group& group : interchange.groups)
    for (const edi::Transaction& transaction : group.transactions) {
      const std::vector<edi::Segment>& segments = transaction.segments;
      // An acknowledgement starts with AK1 (X12) or UCI (EDIFACT). That segment holds the control
      // number of the group or interchange that we sent.
      if (segments.empty() || segments.front().tag != (is_x12 ? "AK1" : "UCI")) continue;
      const auto verdict = std::find_if(segments.begin(), segments.end(), is_rejecting);
      if (verdict == segments.end()) continue;
      const std::string control = segments.front().text(is_x12 ? 2 : 1);
      messages.push_back(rejection_of(
          interchange, is_x12 ? "AK9" : "UCI", control,
          fmt::format("{} has rejected our interchange {} in a {} ({}). Correct the document and "
                      "send it again, and then discard this dead letter",
                      interchange.sender.id, control, transaction.set,
                      edi::write_segment(*verdict, edi::usual_delimiters(interchange.standard))
                          .value_or(verdict->tag))));
    }
  return messages;
}

}  // namespace mainstay::adapters
