#include "runtime/integration/edi/acknowledgement.hpp"

#include <algorithm>

namespace mainstay::edi {

using json::Value;

namespace {

json::Member text(std::string name, std::string value) {
  return {std::move(name), Value::string(std::move(value))};
}

// Returns the error code for the X12 element AK502, or "" if the transaction is accepted. EDIFACT
// messages get the same codes, which syntax_error_of() then translates.
//
//   1     the transaction set is not supported
//   3, 4  the trailer has a wrong control number (3) or segment count (4)
//   5     a segment violates the guide
//   6, 7  the header lacks the set identifier (6) or the control number (7)
std::string fault_code(const Transaction& transaction, const std::vector<Guide>& guides,
                       Standard standard) {
  if (!transaction.fault.message.empty()) return transaction.fault.code;
  const Guide* guide = find_guide(guides, standard, transaction.set);
  if (guide == nullptr) return "1";
  return read_document(*guide, transaction.segments) ? "" : "5";
}

// Translates an AK502 code to the error code of a CONTRL (data element 0085).
std::string syntax_error_of(const std::string& fault_code) {
  if (fault_code == "1") return "17";  // No agreement for this message type.
  if (fault_code == "3") return "28";  // The references do not match.
  if (fault_code == "4") return "29";  // The control count is wrong.
  return fault_code == "6" || fault_code == "7" ? "13" : "18";  // 13: missing. 18: unspecified.
}

// The action codes of data element 0083.
constexpr const char* rejected = "4";  // Rejects this level and all lower levels.
// Accepts this level, and all lower levels that are not explicitly rejected.
constexpr const char* acknowledged = "7";

Value party_of(const Party& party) {
  Value value = Value::object({text("id", party.id)});
  if (!party.qualifier.empty()) value.set("qualifier", Value::string(party.qualifier));
  return value;
}

// Returns the message type, with a version such as "D:96A:UN" split into its parts.
Value type_of(const Transaction& transaction) {
  Value value = Value::object({text("set", transaction.set)});
  std::string_view rest = transaction.version;
  for (const char* name : {"version", "release", "agency", "association"}) {
    const std::string_view part = rest.substr(0, rest.find(':'));
    if (!part.empty()) value.set(name, Value::string(std::string{part}));
    rest.remove_prefix(std::min(part.size() + 1, rest.size()));
  }
  return value;
}

// Returns a CONTRL entry for each rejected message of the group. A message without a control number
// is left out, because the entry could not refer to it.
json::Array rejected_of(const Group& group, const std::vector<Guide>& guides) {
  json::Array messages;
  for (const Transaction& transaction : group.transactions) {
    const std::string code = fault_code(transaction, guides, Standard::edifact);
    if (code.empty() || transaction.control.empty()) continue;
    messages.push_back(Value::object({text("control", transaction.control),
                                      {"type", type_of(transaction)},
                                      text("action", rejected),
                                      text("error", syntax_error_of(code))}));
  }
  return messages;
}

}  // namespace

const Guide* find_guide(const std::vector<Guide>& guides, Standard standard, std::string_view set) {
  const auto at = std::find_if(guides.rbegin(), guides.rend(), [&](const Guide& guide) {
    return guide.standard == standard && guide.set == set;
  });
  return at == guides.rend() ? nullptr : &*at;
}

Value acknowledgement_of(const Group& group, const std::vector<Guide>& guides) {
  json::Array transactions;
  std::size_t accepted = 0;
  for (const Transaction& transaction : group.transactions) {
    const std::string code = fault_code(transaction, guides, Standard::x12);
    accepted += code.empty() ? 1 : 0;
    // A means accepted, and R means rejected.
    Value status = Value::object({text("code", code.empty() ? "A" : "R")});
    if (!code.empty()) status.set("error", Value::string(code));
    const auto or_unknown = [](const std::string& value, const char* otherwise) {
      return value.empty() ? std::string{otherwise} : value;
    };
    transactions.push_back(Value::object({text("set", or_unknown(transaction.set, "000")),
                                          text("control", or_unknown(transaction.control, "0000")),
                                          {"status", status}}));
  }
  const std::size_t all = group.transactions.size();
  const std::string count = std::to_string(all);
  // P means that the group is partially accepted.
  const char* result = accepted == all ? "A" : accepted == 0 ? "R" : "P";
  return Value::object(
      {{"group", Value::object({text("id", group.id), text("control", group.control)})},
       {"transactions", Value::array(std::move(transactions))},
       {"result",
        Value::object({text("code", result), text("included", count), text("received", count),
                       text("accepted", std::to_string(accepted))})}});
}

bool wants_report(const Interchange& interchange, bool always) {
  const auto is_answer = [](const Transaction& each) { return each.set == "CONTRL"; };
  return (always || interchange.wants_acknowledgement) &&
         !std::all_of(
             interchange.groups.begin(), interchange.groups.end(), [&](const Group& group) {
               return std::all_of(group.transactions.begin(), group.transactions.end(), is_answer);
             });
}

Value report_of(const Interchange& interchange, const std::vector<Guide>& guides) {
  Value document = Value::object();
  document.set("interchange", Value::object({text("control", interchange.control),
                                             {"sender", party_of(interchange.sender)},
                                             {"receiver", party_of(interchange.receiver)},
                                             text("action", acknowledged)}));
  json::Array groups;
  for (const Group& group : interchange.groups) {
    json::Array messages = rejected_of(group, guides);
    // The group has no header (UNG), so its messages are listed at the top level.
    if (group.end == group.begin) {
      if (!messages.empty()) document.set("messages", Value::array(std::move(messages)));
      continue;
    }
    Value one = Value::object({text("control", group.control),
                               {"sender", Value::object({text("id", group.sender)})},
                               {"receiver", Value::object({text("id", group.receiver)})},
                               text("action", acknowledged)});
    if (!messages.empty()) one.set("messages", Value::array(std::move(messages)));
    groups.push_back(std::move(one));
  }
  if (!groups.empty()) document.set("groups", Value::array(std::move(groups)));
  return document;
}

}  // namespace mainstay::edi
