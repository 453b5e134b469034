#include "runtime/integration/edi/segments.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"

namespace mainstay::edi {

namespace {

constexpr std::size_t isa_bytes = 106;  // The fixed size, including the terminator.
constexpr std::size_t una_bytes = 9;
constexpr std::size_t segments_max = 2'000'000;
constexpr std::size_t segment_values_max = 10'000;  // Each component of each element counts.

// Returns whether `c` is ignored between segments. This includes the bytes with which old systems
// pad the last record.
bool is_space(char c) {
  return c == '\n' || c == '\r' || c == ' ' || c == '\t' || c == '\x1a' || c == '\0';
}

Failure wrong(std::size_t byte, const std::string& what) {
  return fail(Errc::invalid_argument, what + " at byte " + std::to_string(byte));
}

std::size_t skip_space(std::string_view text, std::size_t at) {
  while (at < text.size() && is_space(text[at])) ++at;
  return at;
}

// Returns whether the delimiters differ from each other, and none is a letter or a digit.
bool are_distinct(const Delimiters& d) {
  std::string all{d.element, d.component, d.segment};
  if (d.repetition != '\0') all += d.repetition;
  if (d.release != '\0') all += d.release;
  std::sort(all.begin(), all.end());
  return std::adjacent_find(all.begin(), all.end()) == all.end() &&
         std::none_of(all.begin(), all.end(), is_alphanumeric);
}

Result<Delimiters> delimiters_of_isa(std::string_view text, std::size_t at) {
  if (text.size() - at < isa_bytes)
    return wrong(at, "the input is truncated. It contains only a part of the " +
                         std::to_string(isa_bytes) + "-byte ISA segment that starts");
  // The X12 header ISA has a fixed layout, so its delimiters are at these byte offsets:
  //
  //     3  element separator
  //    82  repetition separator (element 11, or ISA11)
  //   104  component separator
  //   105  segment terminator
  Delimiters d{text[at + 3], text[at + 104], text[at + 82], '\0', text[at + 105]};
  // Before version 00402, ISA11 holds the standards identifier 'U' instead of a repetition
  // separator.
  if (is_alphanumeric(d.repetition) || d.repetition == ' ') d.repetition = '\0';
  if (!are_distinct(d))
    return wrong(at, "the ISA segment declares invalid or duplicate delimiters");
  if (std::count(text.begin() + static_cast<std::ptrdiff_t>(at),
                 text.begin() + static_cast<std::ptrdiff_t>(at + isa_bytes), d.element) != 16)
    return wrong(at, "the ISA segment does not have 16 fixed-width elements");
  return d;
}

Result<Delimiters> delimiters_of_una(std::string_view text, std::size_t at) {
  if (text.size() - at < una_bytes) return wrong(at, "the UNA segment is truncated");
  // "UNA" is followed by the component separator, the element separator, the decimal mark, the
  // escape character, the repetition separator and the segment terminator. A space means that the
  // character is not used.
  Delimiters d{text[at + 4], text[at + 3], text[at + 7], text[at + 6], text[at + 8]};
  if (text[at + 5] == ',') d.decimal = ',';
  if (d.release == ' ') d.release = '\0';
  if (d.repetition == ' ') d.repetition = '\0';
  if (!are_distinct(d))
    return wrong(at, "the UNA segment declares invalid or duplicate delimiters");
  return d;
}

// Splits one segment into elements, repetitions and components. In read(), `current` collects the
// characters of a component. A delimiter ends its own level and all lower levels, so an element
// separator also ends the repetition and the component.
class Reader {
 public:
  Reader(std::string_view text, const Delimiters& delimiters) : text_{text}, d_{delimiters} {}

  // Parses the segment that begins at the byte offset `at`.
  Result<Segment> read(std::size_t at, std::size_t number) {
    Segment segment;
    segment.number = number;
    segment.begin = at;
    std::string current;
    Components components;
    Element element;
    // `tag` is true until the first element, which is the segment's tag, has ended.
    bool tag = true;
    std::size_t values = 0;
    const auto end_component = [&] {
      ++values;
      components.push_back(std::move(current));
      current.clear();
    };
    const auto end_repeat = [&] {
      end_component();
      while (components.size() > 1 && components.back().empty()) components.pop_back();
      element.repeats.push_back(std::move(components));
      components.clear();
    };
    const auto end_element = [&] {
      end_repeat();
      if (tag)
        segment.tag = element.text();
      else
        segment.elements.push_back(std::move(element));
      element = {};
      tag = false;
    };
    for (; at < text_.size(); ++at) {
      if (values > segment_values_max)
        return wrong(segment.begin, "more than " + std::to_string(segment_values_max) +
                                        " values in the segment that starts");
      const char c = text_[at];
      if (c == d_.segment) {
        end_element();
        while (!segment.elements.empty() && segment.elements.back().is_empty())
          segment.elements.pop_back();
        segment.end = at + 1;
        return checked(std::move(segment));
      }
      if (d_.release != '\0' && c == d_.release) {
        if (++at == text_.size()) break;
        current += text_[at];
      } else if (c == d_.element) {
        end_element();
      } else if (segment.tag == "ISA") {
        // ISA elements are not split, because ISA11 and ISA16 contain the delimiters themselves.
        current += c;
      } else if (c == d_.component) {
        end_component();
      } else if (d_.repetition != '\0' && c == d_.repetition) {
        end_repeat();
      } else if (c != '\n' && c != '\r') {
        current += c;
      }
    }
    return wrong(segment.begin,
                 "the input is truncated. No segment terminator ends the segment that starts");
  }

 private:
  static Result<Segment> checked(Segment segment) {
    if (segment.tag.size() < 2 || segment.tag.size() > 3 ||
        !std::all_of(segment.tag.begin(), segment.tag.end(), is_alphanumeric))
      return wrong(segment.begin, "expected a segment tag");
    return segment;
  }

  const std::string_view text_;
  const Delimiters d_;
};

// Appends `text` to `out`, and escapes delimiters with the release character. X12 has no such
// character, so a delimiter in the text is an error there.
Result<void> append(std::string& out, std::string_view text, const Delimiters& d) {
  for (const char c : text) {
    const bool special = c == d.element || c == d.component || c == d.segment ||
                         (d.repetition != '\0' && c == d.repetition) ||
                         (d.release != '\0' && c == d.release);
    if (static_cast<unsigned char>(c) < 0x20 || (special && d.release == '\0'))
      return fail(
          Errc::invalid_argument,
          "'" + std::string{text} +
              "' contains a delimiter or a control character, which cannot be sent in EDI data");
    if (special) out += d.release;
    out += c;
  }
  return {};
}

}  // namespace

Delimiters usual_delimiters(Standard standard) {
  return standard == Standard::x12 ? Delimiters{'*', '>', '^', '\0', '~'}
                                   : Delimiters{'+', ':', '\0', '?', '\''};
}

std::string una_of(const Delimiters& d) {
  const auto or_space = [](char c) { return c == '\0' ? ' ' : c; };
  return std::string{"UNA"} + d.component + d.element + d.decimal + or_space(d.release) +
         or_space(d.repetition) + d.segment;
}

bool Element::is_empty() const {
  return std::all_of(repeats.begin(), repeats.end(), [](const Components& components) {
    return std::all_of(components.begin(), components.end(),
                       [](const std::string& each) { return each.empty(); });
  });
}

std::string Element::text() const {
  return repeats.empty() || repeats[0].empty() ? std::string{} : repeats[0][0];
}

const Element* Segment::at(std::size_t position) const {
  return position >= 1 && position <= elements.size() ? &elements[position - 1] : nullptr;
}

std::string Segment::text(std::size_t position) const {
  const Element* element = at(position);
  return element == nullptr ? std::string{} : element->text();
}

std::string location_of(const Segment& segment) {
  return "segment " + std::to_string(segment.number) + " (" + segment.tag + ") at byte " +
         std::to_string(segment.begin);
}

Failure wrong(const Segment& segment, const std::string& what) {
  return fail(Errc::invalid_argument, location_of(segment) + ": " + what);
}

Result<std::vector<Segments>> read_segments(std::string_view text) {
  std::vector<Segments> all;
  std::size_t number = 0;
  std::size_t at = skip_space(text, 0);
  while (at < text.size()) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with("ISA")) {
      TRY_ASSIGN(const Delimiters d, delimiters_of_isa(text, at));
      all.push_back({Standard::x12, d, {}});
    } else if (rest.starts_with("UNA")) {
      TRY_ASSIGN(const Delimiters d, delimiters_of_una(text, at));
      all.push_back({Standard::edifact, d, {}});
      at = skip_space(text, at + una_bytes);
      if (!text.substr(at).starts_with("UNB")) return wrong(at, "expected a UNB segment after UNA");
    } else if (rest.starts_with("UNB")) {
      all.push_back({Standard::edifact, usual_delimiters(Standard::edifact), {}});
    } else if (all.empty()) {
      return wrong(at, "the input is not an EDI interchange: expected ISA, UNA or UNB");
    }
    Segments& current = all.back();
    TRY_ASSIGN(Segment segment, Reader(text, current.delimiters).read(at, ++number));
    if (number > segments_max)
      return wrong(at, "more than " + std::to_string(segments_max) + " segments");
    at = skip_space(text, segment.end);
    current.all.push_back(std::move(segment));
  }
  if (all.empty())
    return fail(Errc::invalid_argument, "the interchange is empty. Expected an ISA or UNB segment");
  return all;
}

Result<std::string> write_segment(const Segment& segment, const Delimiters& delimiters) {
  std::string out = segment.tag;
  std::size_t size = segment.elements.size();
  while (size > 0 && segment.elements[size - 1].is_empty()) --size;
  for (std::size_t i = 0; i < size; ++i) {
    out += delimiters.element;
    const auto& repeats = segment.elements[i].repeats;
    for (std::size_t r = 0; r < repeats.size(); ++r) {
      if (r > 0 && delimiters.repetition == '\0')
        return fail(Errc::invalid_argument,
                    segment.tag +
                        ": cannot write an element with several values, because the interchange "
                        "defines no repetition separator");
      if (r > 0) out += delimiters.repetition;
      std::size_t parts = repeats[r].size();
      while (parts > 0 && repeats[r][parts - 1].empty()) --parts;
      for (std::size_t p = 0; p < parts; ++p) {
        if (p > 0) out += delimiters.component;
        TRY(append(out, repeats[r][p], delimiters));
      }
    }
  }
  return out + delimiters.segment;
}

}  // namespace mainstay::edi
