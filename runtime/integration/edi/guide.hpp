// A guide describes the segments of one EDI transaction set, which is a document type such as the
// X12 purchase order 850. It is used to convert a document to JSON with named fields, and back.
// Guides are written as text:
//
//   set x12 850 PO /header/number
//   BEG! header purpose! type! number! -
//   PO1+ lines line quantity unit ids[qualifier,value]
//     PID* descriptions type - - - text
//   DTM* dates (qualifier,value,format)
//
// With this guide, the segment BEG*00*SA*4711 becomes
//
//   "header": {"purpose": "00", "type": "SA", "number": "4711"}
//
// The `set` line gives the standard, the transaction set, the functional group and a JSON pointer
// to the document number. An optional last word names a list at which a large report may be split,
// as in `set x12 846 IB /header/number lines`.
//
// Each other line gives a segment tag with its cardinality, the segment's JSON field name, and its
// elements. The cardinality is `!` (once), `?` (at most once), `*` (any number) or `+` (at least
// once). Indented lines form a loop within the segment above them. A line whose last word is a
// backslash continues on the next line. Elements have these forms:
//
//   name       a simple element
//   name!      a required element
//   name#      a number; a decimal comma, if the interchange declares it, is read as a point
//   -          an unused element
//   name(a,b)  a composite, which becomes an object; a part may also end in `#`
//   (a,b)      an inlined composite, whose parts become fields of the segment
//   ids[a,b]   all remaining elements, as an array of groups {a, b}
//   ids[a,b]2  at most two groups, after which other elements may follow
//
// All JSON values are strings. Data that the guide does not describe is kept: elements as
// "element_<n>", and segments in "unexpected". The functions are pure, and guides are immutable.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/edi/segments.hpp"

namespace mainstay::edi {

struct ElementRule {
  enum class Kind : std::uint8_t { simple, unused, composite, inlined, groups };
  Kind kind = Kind::simple;
  std::string name;
  bool required = false;
  std::vector<std::string> parts;
  // The names of the numeric parts, or the element's own name if it is numeric.
  std::vector<std::string> numbers;
  std::size_t groups_max = 0;  // The most groups for Kind::groups. 0 means no limit.
};

struct SegmentRule {
  std::string tag;
  std::string name;
  bool required = false;
  bool many = false;
  std::vector<ElementRule> elements;
  // The segments of the loop that this segment starts.
  std::vector<SegmentRule> inner;
};

struct Guide {
  Standard standard = Standard::x12;
  std::string set;
  std::string group;   // The functional identifier (GS01). It is empty in EDIFACT.
  std::string number;  // The JSON pointer to the document number.
  // The tag of the repeating segment at which a report may be split. It is empty if the document
  // cannot be split.
  std::string list;
  std::vector<SegmentRule> segments;
};

// Parses guides in the format above. Errors: invalid_argument, naming the line.
Result<std::vector<Guide>> parse_guides(std::string_view text);

// The guides that come with Mainstay: X12 846 850 855 856 860 940 944 945 997, EDIFACT ORDERS
// ORDCHG ORDRSP DESADV RECADV INVRPT CONTRL.
const std::vector<Guide>& usual_guides();
std::string_view usual_x12_guides();
std::string_view usual_edifact_guides();

// Converts a transaction's segments to JSON. `decimal` is the decimal mark of its numbers. Errors:
// invalid_argument, with the segment's position, if a segment is missing, occurs too often or lacks
// a required element.
Result<json::Value> read_document(const Guide& guide, const std::vector<Segment>& segments,
                                  char decimal = '.');

// Converts a JSON document to segments, without the envelope. The document's field "envelope" is
// ignored. Errors: invalid_argument, with a JSON pointer, if a field is missing, has the wrong type
// or is not in the guide.
Result<std::vector<Segment>> write_document(const Guide& guide, const json::Value& document);

}  // namespace mainstay::edi
