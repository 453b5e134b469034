#include "runtime/integration/edi/envelope.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"

namespace mainstay::edi {

namespace {

std::string without_padding(std::string_view text) {
  return std::string{trimmed(text)};
}

// Compares two numbers, ignoring leading zeros.
bool same_number(std::string_view a, std::string_view b) {
  const auto bare = [](std::string_view text) {
    while (text.size() > 1 && text.front() == '0') text.remove_prefix(1);
    return text;
  };
  return bare(a) == bare(b);
}

bool is_count(const std::string& text, std::size_t count) {
  return same_number(text, std::to_string(count));
}

// Returns one component of an element, or "". Elements count from 1, and components from 0.
std::string part(const Segment& segment, std::size_t element, std::size_t component) {
  const Element* found = segment.at(element);
  if (found == nullptr || found->repeats.empty() || found->repeats[0].size() <= component)
    return {};
  return found->repeats[0][component];
}

// The tags of the envelope segments in one standard.
struct EnvelopeTags {
  std::string_view interchange, interchange_end, group, group_end, transaction, transaction_end;
};
constexpr EnvelopeTags x12_tags{"ISA", "IEA", "GS", "GE", "ST", "SE"};
constexpr EnvelopeTags edifact_tags{"UNB", "UNZ", "UNG", "UNE", "UNH", "UNT"};

// Parses one interchange by recursive descent. header(), group(), transaction() and trailer() each
// consume their segments, starting at the index `at_`. Every trailer has a count as its first
// element, and repeats the control number of its header as its second. The numeric arguments of
// text() and part() are the element positions that the standards define.
class InterchangeReader {
 public:
  explicit InterchangeReader(const Segments& segments)
      : tags_{segments.standard == Standard::x12 ? x12_tags : edifact_tags},
        x12_{segments.standard == Standard::x12},
        all_{segments.all} {
    out_.standard = segments.standard;
    out_.delimiters = segments.delimiters;
  }

  Result<Interchange> read() {
    TRY(header());
    while (at_ < all_.size() && all_[at_].tag != tags_.interchange_end) {
      if (all_[at_].tag == tags_.group) {
        TRY(group());
      } else if (x12_ && all_[at_].tag == "TA1") {
        // TA1 acknowledges an earlier interchange. Its elements 1, 4 and 5 are the control number,
        // the result and the reason.
        const Segment& s = all_[at_++];
        out_.answers.push_back({s.text(1), s.text(4), s.text(5)});
      } else if (!x12_ && all_[at_].tag == tags_.transaction) {
        // EDIFACT messages outside any group are collected in a Group that has no header, which
        // means that its byte range is empty.
        if (out_.groups.empty() || out_.groups.back().end != out_.groups.back().begin)
          out_.groups.emplace_back();
        TRY(transaction(out_.groups.back()));
      } else {
        return wrong(all_[at_], "expected " + std::string{x12_ ? tags_.group : tags_.transaction});
      }
    }
    if (at_ == all_.size())
      return wrong(all_.back(),
                   std::string{tags_.interchange_end} + " is missing after this segment");
    TRY(trailer());
    if (at_ != all_.size())
      return wrong(all_[at_],
                   "this segment is not allowed after the trailer that ends the interchange");
    return std::move(out_);
  }

 private:
  // Reads the interchange header. Examples, with the ISA padding left out:
  //
  //   ISA*00**00**ZZ*SENDER*ZZ*RECEIVER*260131*1200*U*00401*000000042*0*P*>~
  //   UNB+UNOC:3+SENDER:14+RECEIVER:14+260131:1200+42'
  //
  // In both, the control number is 42. A party's qualifier (ZZ, 14) precedes its ID in ISA, and
  // follows it in UNB.
  Result<void> header() {
    const Segment& s = all_[at_++];
    if (s.tag != tags_.interchange) return wrong(s, "expected " + std::string{tags_.interchange});
    out_.begin = s.begin;
    out_.end = s.end;
    if (x12_) {
      out_.sender = {without_padding(s.text(5)), without_padding(s.text(6))};
      out_.receiver = {without_padding(s.text(7)), without_padding(s.text(8))};
      out_.date = s.text(9);
      out_.time = s.text(10);
      out_.control = s.text(13);
      // T means test data, and I means information only.
      out_.test = s.text(15) == "T" || s.text(15) == "I";
    } else {
      out_.charset = part(s, 1, 0);
      out_.sender = {part(s, 2, 1), part(s, 2, 0)};
      out_.receiver = {part(s, 3, 1), part(s, 3, 0)};
      out_.date = part(s, 4, 0);
      out_.time = part(s, 4, 1);
      out_.control = s.text(5);
      out_.wants_acknowledgement = s.text(9) == "1";
      out_.test = !s.text(11).empty() && s.text(11) != "0";
    }
    if (out_.control.empty()) return wrong(s, "the control number is missing");
    return {};
  }

  Result<void> trailer() {
    const Segment& s = all_[at_++];
    std::size_t messages = 0;
    bool grouped = false;
    for (const Group& each : out_.groups) {
      messages += each.transactions.size();
      grouped = grouped || each.end != each.begin;
    }
    // The trailer counts the groups, or the messages if an EDIFACT interchange has no groups.
    const std::size_t expected = x12_ || grouped ? out_.groups.size() : messages;
    if (!is_count(s.text(1), expected))
      return wrong(s, "declares a count of " + s.text(1) + ", but the number of " +
                          (x12_ || grouped ? "groups" : "messages") + " in the interchange is " +
                          std::to_string(expected));
    if (!same_number(s.text(2), out_.control))
      return wrong(s,
                   "has the control number " + s.text(2) + ", but the header has " + out_.control);
    return {};
  }

  // Reads a group with its transactions and its trailer. In X12, the header
  // GS*PO*SENDER*RECEIVER*20260131*1200*42*X*004010~ has the functional identifier PO, the control
  // number 42 and the version 004010.
  Result<void> group() {
    const Segment& s = all_[at_++];
    Group& made = out_.groups.emplace_back();
    made.begin = s.begin;
    made.end = s.end;
    made.id = s.text(1);
    made.sender = s.text(2);
    made.receiver = s.text(3);
    made.control = s.text(x12_ ? 6 : 5);
    made.version = x12_ ? s.text(8) : "";
    while (at_ < all_.size() && all_[at_].tag == tags_.transaction) TRY(transaction(made));
    if (at_ == all_.size())
      return wrong(all_.back(), std::string{tags_.group_end} + " is missing after this segment");
    const Segment& end = all_[at_];
    if (end.tag != tags_.group_end) return wrong(end, "expected " + std::string{tags_.group_end});
    ++at_;
    if (!is_count(end.text(1), made.transactions.size()))
      return wrong(end, "declares a count of " + end.text(1) +
                            ", but the number of transactions in the group is " +
                            std::to_string(made.transactions.size()));
    if (!same_number(end.text(2), made.control))
      return wrong(
          end, "has the control number " + end.text(2) + ", but the header has " + made.control);
    return {};
  }

  // Reads a transaction up to its trailer. The header is, for example, ST*850*0001~ in X12 or
  // UNH+1+ORDERS:D:96A:UN' in EDIFACT, with the control numbers 0001 and 1.
  Result<void> transaction(Group& into) {
    const Segment& s = all_[at_++];
    Transaction& made = into.transactions.emplace_back();
    made.begin = s.begin;
    if (x12_) {
      made.set = s.text(1);
      made.control = s.text(2);
      made.version = s.text(3);
    } else {
      made.control = s.text(1);
      made.set = part(s, 2, 0);
      // Element 2 of UNH is, for example, ORDERS:D:96A:UN. Its first component is the message type
      // (`set`), and the remaining components, D:96A:UN, form the version.
      for (std::size_t i = 1; i < 4 && !part(s, 2, i).empty(); ++i)
        made.version += (i > 1 ? ":" : "") + part(s, 2, i);
    }
    while (at_ < all_.size() && all_[at_].tag != tags_.transaction_end) {
      const Segment& each = all_[at_];
      if (each.tag == tags_.interchange_end || each.tag == tags_.group_end ||
          each.tag == tags_.transaction)
        return wrong(each,
                     "expected " + std::string{tags_.transaction_end} + " before this segment");
      made.segments.push_back(each);
      ++at_;
    }
    if (at_ == all_.size())
      return wrong(all_.back(),
                   std::string{tags_.transaction_end} + " is missing after this segment");
    const Segment& end = all_[at_++];
    made.end = end.end;
    check_transaction(made, s, end);
    return {};
  }

  // Validates a transaction's header `s` and trailer `end`. An error is stored in `made.fault`,
  // with the code that the X12 acknowledgement (997) uses for it.
  static void check_transaction(Transaction& made, const Segment& s, const Segment& end) {
    // The count includes the header and the trailer.
    const std::size_t count = made.segments.size() + 2;
    if (made.set.empty())
      made.fault = {"6", location_of(s) + ": the transaction set identifier is missing"};
    else if (made.control.empty())
      made.fault = {"7", location_of(s) + ": the control number is missing"};
    else if (!same_number(end.text(2), made.control))
      made.fault = {"3", location_of(end) + ": has the control number " + end.text(2) +
                             ", but the header has " + made.control};
    else if (!is_count(end.text(1), count))
      made.fault = {"4", location_of(end) + ": declares a count of " + end.text(1) +
                             ", but the number of segments in the transaction is " +
                             std::to_string(count)};
  }

  const EnvelopeTags tags_;
  const bool x12_;
  const std::vector<Segment>& all_;
  std::size_t at_ = 0;
  Interchange out_;
};

// --- Writing ---

Segment segment_of(std::string tag, const std::vector<std::string>& texts) {
  Segment segment;
  segment.tag = std::move(tag);
  for (const std::string& text : texts) segment.elements.emplace_back(text);
  return segment;
}

Element composite(Components components) {
  Element element;
  element.repeats.push_back(std::move(components));
  return element;
}

Result<std::string> padded(const std::string& text, std::size_t size, const char* what) {
  if (text.size() > size)
    return fail(Errc::invalid_argument, std::string{what} + " '" + text + "' has more than " +
                                            std::to_string(size) + " characters");
  return text + std::string(size - text.size(), ' ');
}

// Collects the text of an interchange, one segment at a time.
class Lines {
 public:
  explicit Lines(const Envelope& envelope) : envelope_{envelope} {}
  Result<void> add(const Segment& segment) {
    TRY_ASSIGN(const std::string line, write_segment(segment, envelope_.delimiters));
    raw(line);
    return {};
  }
  void raw(const std::string& line) {
    text_ += line;
    if (envelope_.line_breaks) text_ += '\n';
  }
  std::string take() { return std::move(text_); }

 private:
  const Envelope& envelope_;
  std::string text_;
};

// Formats the ISA segment. write_segment() cannot be used, because the elements have fixed widths
// and two of them are delimiter characters.
Result<std::string> isa(const Envelope& e) {
  const char x = e.delimiters.element;
  TRY_ASSIGN(const std::string from_qualifier, padded(e.sender.qualifier, 2, "the qualifier"));
  TRY_ASSIGN(const std::string from, padded(e.sender.id, 15, "the sender"));
  TRY_ASSIGN(const std::string to_qualifier, padded(e.receiver.qualifier, 2, "the qualifier"));
  TRY_ASSIGN(const std::string to, padded(e.receiver.id, 15, "the receiver"));
  if (e.date.size() != 8 || e.time.size() != 4)
    return fail(Errc::invalid_argument,
                "cannot write the ISA segment: the date must have 8 digits (CCYYMMDD) and the time "
                "must have 4 digits (HHMM)");
  // From version 004020, element 11 holds the repetition separator. Before that, it holds 'U'.
  const bool repeats = e.delimiters.repetition != '\0' && e.version >= "004020";
  const std::string version = e.version >= "004010" ? e.version.substr(0, 5) : "00401";
  std::string out = "ISA";
  // The 16 elements are: authorization (two, unused), security (two, unused), sender (two),
  // receiver (two), date, time, repetition separator, version, control number, acknowledgement
  // request, test or production, and component separator.
  for (const std::string& each :
       {std::string{"00"}, std::string(10, ' '), std::string{"00"}, std::string(10, ' '),
        from_qualifier, from, to_qualifier, to, e.date.substr(2), e.time,
        std::string(1, repeats ? e.delimiters.repetition : 'U'), version,
        fmt::format("{:0>9}", e.control), std::string{e.wants_acknowledgement ? "1" : "0"},
        std::string{e.test ? "T" : "P"}, std::string(1, e.delimiters.component)})
    (out += x) += each;
  return out + e.delimiters.segment;
}

// Writes an X12 interchange with one transaction. For the set 850, the control number 42 and three
// segments, the result is:
//
//   ISA*...*000000042*0*P*>~
//   GS*PO*SENDER*RECEIVER*20260131*1200*42*X*004010~
//   ST*850*0001~
//   (the three segments)
//   SE*5*0001~
//   GE*1*42~
//   IEA*1*000000042~
Result<std::string> write_x12(const Envelope& e, const std::string& set,
                              const std::string& group_id, const std::vector<Segment>& segments) {
  Lines lines{e};
  TRY_ASSIGN(const std::string head, isa(e));
  lines.raw(head);
  // The group header GS reuses the control number of the interchange, without leading zeros.
  const std::string group = std::to_string(std::stoul(e.control));
  TRY(lines.add(segment_of("GS", {group_id, e.group_sender.empty() ? e.sender.id : e.group_sender,
                                  e.group_receiver.empty() ? e.receiver.id : e.group_receiver,
                                  e.date, e.time, group, "X", e.version})));
  TRY(lines.add(segment_of("ST", {set, "0001"})));
  for (const Segment& segment : segments) TRY(lines.add(segment));
  TRY(lines.add(segment_of("SE", {std::to_string(segments.size() + 2), "0001"})));
  TRY(lines.add(segment_of("GE", {"1", group})));
  TRY(lines.add(segment_of("IEA", {"1", fmt::format("{:0>9}", e.control)})));
  return lines.take();
}

// Writes an EDIFACT interchange with one message and no group. For the set ORDERS, the control
// number 42 and three segments, the result is:
//
//   UNA:+.? '
//   UNB+UNOC:3+SENDER:14+RECEIVER:14+260131:1200+42'
//   UNH+1+ORDERS:D:96A:UN'
//   (the three segments)
//   UNT+5+1'
//   UNZ+1+42'
Result<std::string> write_edifact(const Envelope& e, const std::string& set,
                                  const std::vector<Segment>& segments) {
  Lines lines{e};
  const Delimiters& d = e.delimiters;
  lines.raw(una_of(d));
  Segment unb;
  unb.tag = "UNB";
  // A repetition separator requires syntax version 4, whose dates include the century. Otherwise
  // version 3 is written, with dates in the form YYMMDD.
  unb.elements = {composite({e.charset, d.repetition == '\0' ? "3" : "4"}),
                  composite({e.sender.id, e.sender.qualifier}),
                  composite({e.receiver.id, e.receiver.qualifier}),
                  composite({d.repetition == '\0' ? e.date.substr(2) : e.date, e.time}),
                  Element{e.control}};
  // Element 9 of UNB (index 8) requests an acknowledgement, and element 11 marks test data.
  if (e.test || e.wants_acknowledgement) {
    unb.elements.resize(11);
    if (e.wants_acknowledgement) unb.elements[8] = Element{"1"};
    if (e.test) unb.elements[10] = Element{"1"};
  }
  TRY(lines.add(unb));
  Components type{set};
  for (std::string_view rest = e.version; !rest.empty();) {
    type.emplace_back(rest.substr(0, rest.find(':')));
    rest.remove_prefix(std::min(rest.size(), type.back().size() + 1));
  }
  Segment unh;
  unh.tag = "UNH";
  unh.elements = {Element{"1"}, composite(std::move(type))};
  TRY(lines.add(unh));
  for (const Segment& segment : segments) TRY(lines.add(segment));
  TRY(lines.add(segment_of("UNT", {std::to_string(segments.size() + 2), "1"})));
  TRY(lines.add(segment_of("UNZ", {"1", e.control})));
  return lines.take();
}

}  // namespace

Result<std::vector<Interchange>> read_interchanges(std::string_view text) {
  TRY_ASSIGN(const std::vector<Segments> parts, read_segments(text));
  std::vector<Interchange> all;
  for (const Segments& segments : parts) {
    TRY_ASSIGN(Interchange one, InterchangeReader(segments).read());
    all.push_back(std::move(one));
  }
  return all;
}

std::string alone(std::string_view text, const Interchange& interchange, const Group& group,
                  std::string_view transaction) {
  const Delimiters& d = interchange.delimiters;
  const bool x12 = interchange.standard == Standard::x12;
  std::string out = x12 ? "" : una_of(d) + '\n';
  const auto piece = [&](std::size_t begin, std::size_t end) {
    out.append(text.substr(begin, end - begin)) += '\n';
  };
  // Appends a trailer with the count 1. Delimiters in the control number are escaped.
  const auto trailer = [&](std::string_view tag, const std::string& control) {
    out.append(tag) += d.element;
    (out += '1') += d.element;
    for (const char c : control) {
      if (d.release != '\0' && (c == d.element || c == d.component || c == d.segment ||
                                c == d.release || c == d.repetition))
        out += d.release;
      out += c;
    }
    (out += d.segment) += '\n';
  };
  piece(interchange.begin, interchange.end);
  const bool grouped = group.end != group.begin;
  if (grouped) piece(group.begin, group.end);
  out.append(transaction) += '\n';
  if (grouped) trailer(x12 ? "GE" : "UNE", group.control);
  trailer(x12 ? "IEA" : "UNZ", interchange.control);
  return out;
}

Result<std::string> write_interchange(const Envelope& envelope, const std::string& set,
                                      const std::string& group_id,
                                      const std::vector<Segment>& segments) {
  const std::string& control = envelope.control;
  if (!is_whole_number(control) || control.size() > 9)
    return fail(Errc::invalid_argument,
                "the control number '" + control + "' must have 1 to 9 digits");
  return envelope.standard == Standard::x12 ? write_x12(envelope, set, group_id, segments)
                                            : write_edifact(envelope, set, segments);
}

}  // namespace mainstay::edi
