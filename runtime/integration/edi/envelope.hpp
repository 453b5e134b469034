// Reads and writes EDI envelopes, which carry the sender, the receiver and the control (serial)
// numbers. All functions are pure. Envelopes nest on three levels, each with a header and a trailer
// segment:
//
//   level                          X12        EDIFACT
//   interchange (a transmission)   ISA, IEA   UNB, UNZ
//   group (documents of one type)  GS, GE     UNG, UNE (optional)
//   transaction (one document)     ST, SE     UNH, UNT
//
// A name such as ST02 means the second element of the segment ST.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/integration/edi/segments.hpp"

namespace mainstay::edi {

struct Party {
  // The type of `id`, such as "ZZ" for a mutually agreed ID in X12.
  std::string qualifier;
  std::string id;

  bool operator==(const Party&) const = default;
};

// An error that affects only one transaction of an interchange. `code` is the error code that the
// X12 acknowledgement (997) reports to the sender in its element AK502.
struct Fault {
  std::string code;
  std::string message;  // Empty if there is no error.
};

struct Transaction {
  std::string set;                // The transaction set, such as "850" or "ORDERS".
  std::string control;            // The control number (ST02, or UNH element 0062).
  std::string version;            // The version from UNH, such as "D:96A:UN", or the optional ST03.
  std::vector<Segment> segments;  // The segments between the header and the trailer.
  std::size_t begin = 0;          // The byte range in the file, including header and trailer.
  std::size_t end = 0;
  Fault fault;
};

struct Group {
  std::string id;  // The functional identifier, such as "PO". It is empty for EDIFACT without UNG.
  std::string sender;
  std::string receiver;
  std::string control;
  std::string version;  // For example, "004010".
  // The byte range of the header segment. It is empty if there is no header.
  std::size_t begin = 0;
  std::size_t end = 0;
  std::vector<Transaction> transactions;
};

// An X12 TA1 segment, in which the partner acknowledges an interchange that the hub sent.
struct InterchangeAnswer {
  std::string control;  // The control number of the acknowledged interchange.
  std::string code;     // A (accepted), E (accepted with errors) or R (rejected).
  std::string note;     // The code of the reason.
};

struct Interchange {
  Standard standard = Standard::x12;
  Delimiters delimiters;
  Party sender;
  Party receiver;
  std::string charset;  // The EDIFACT syntax identifier, such as "UNOC".
  std::string date;
  std::string time;
  std::string control;
  bool test = false;  // Whether the sender marked it as test data.
  // Whether the sender requests an acknowledgement message (CONTRL). It is set only for EDIFACT.
  bool wants_acknowledgement = false;
  std::size_t begin = 0;  // The byte range of the header segments.
  std::size_t end = 0;
  std::vector<InterchangeAnswer> answers;
  std::vector<Group> groups;
};

// Parses all interchanges of a file, and verifies the counts and control numbers in their trailers.
// A wrong transaction trailer sets Transaction::fault, and any other wrong trailer fails the call.
// Errors: invalid_argument, naming the segment.
Result<std::vector<Interchange>> read_interchanges(std::string_view text);

// Returns an interchange that contains only one transaction, inside its original envelope, so that
// it can be parsed on its own. `text` is the whole file. `transaction` is the text of the
// transaction, including its header and trailer.
std::string alone(std::string_view text, const Interchange& interchange, const Group& group,
                  std::string_view transaction);
inline std::string alone(std::string_view text, const Interchange& interchange, const Group& group,
                         const Transaction& transaction) {
  return alone(text, interchange, group,
               text.substr(transaction.begin, transaction.end - transaction.begin));
}

// The envelope of an outgoing transaction.
struct Envelope {
  Standard standard = Standard::x12;
  Delimiters delimiters;
  bool line_breaks = true;  // Whether a newline follows each segment.
  Party sender;
  Party receiver;
  // The IDs for the X12 GS segment. They default to `sender.id` and `receiver.id`.
  std::string group_sender;
  std::string group_receiver;
  std::string version = "004010";  // GS08, or an EDIFACT version such as "D:96A:UN".
  std::string charset = "UNOC";    // Used only for EDIFACT.
  std::string date;                // In the form CCYYMMDD.
  std::string time;                // In the form HHMM.
  std::string control;             // The control number, of one to nine digits.
  bool test = false;
  bool wants_acknowledgement = false;
};

// Writes an interchange that contains one transaction. `set` is the document type, such as "850".
// `group_id` is the X12 functional identifier, such as "PO". Errors: invalid_argument, if a value
// cannot be represented or a party's ID is too long.
Result<std::string> write_interchange(const Envelope& envelope, const std::string& set,
                                      const std::string& group_id,
                                      const std::vector<Segment>& segments);

}  // namespace mainstay::edi
