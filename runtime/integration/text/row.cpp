#include "runtime/integration/text/row.hpp"

#include <algorithm>

namespace mainstay::text {

namespace {

constexpr std::size_t nowhere = std::string_view::npos;
constexpr std::size_t row_fields_max = 250'000;

std::uint64_t lines_in(std::string_view text) {
  std::uint64_t lines = 0;
  for (std::size_t i = 0; i < text.size(); ++i)
    lines += text[i] == '\n' || (text[i] == '\r' && !text.substr(i + 1).starts_with('\n'));
  return lines;
}

class RowScanner {
 public:
  RowScanner(std::string_view text, bool ended, const RowForm& form)
      : text_{text}, ended_{ended}, form_{form} {}

  std::optional<ScannedRow> row() {
    while (true) {
      const std::size_t begin = after_spaces(at_);
      const bool quoted =
          form_.quote != '\0' && begin < text_.size() && text_[begin] == form_.quote;
      if (quoted) at_ = begin + 1;
      if (!(quoted ? take_quoted() : take_plain(begin))) return std::nullopt;
      // Most programs that write tabs never quote a field, so a field such as `"Big" bolt` is text.
      if (!row_.fault.empty() && form_.separator == '\t' && is_closed_) {
        row_.fault.clear();
        row_.fields.pop_back();
        at_ = begin;
        if (!take_plain(begin)) return std::nullopt;
      }
      if (!row_.fault.empty()) return broken();
      // The rest of an overlong row is still scanned, so that it cannot become a row of its own.
      if (row_.fields.size() > row_fields_max) {
        row_.fields.pop_back();
        is_too_wide_ = true;
      }
      if (at_ == text_.size()) return ended_ ? std::optional{finish()} : std::nullopt;
      if (text_[at_++] != form_.separator) break;
    }
    if (text_[at_ - 1] == '\r') {
      if (at_ == text_.size() && !ended_) return std::nullopt;  // LF may follow
      if (text_.substr(at_).starts_with('\n')) ++at_;
    }
    return finish();
  }

 private:
  std::size_t after_spaces(std::size_t at) const {
    return std::min(text_.find_first_not_of(blanks_, at), text_.size());
  }

  // take_plain() and take_quoted() each consume one field. They return false if more text is needed
  // to find its end.
  bool take_plain(std::size_t begin) {
    const char ends[] = {form_.separator, '\r', '\n'};
    const std::size_t end = text_.find_first_of(std::string_view{ends, 3}, at_);
    if (end == nowhere && !ended_) return false;
    at_ = std::min(end, text_.size());
    std::string_view field = text_.substr(std::min(begin, at_), at_ - std::min(begin, at_));
    field = field.substr(0, field.find_last_not_of(blanks_) + 1);
    // Exports write ="007" so that a spreadsheet shows the text 007.
    if (form_.quote == '"' && field.starts_with("=\"") && field.find('"', 2) == field.size() - 1)
      field = field.substr(2, field.size() - 3);
    row_.fields.emplace_back(field);
    return true;
  }

  bool take_quoted() {
    std::string field;
    is_closed_ = false;
    while (true) {
      const std::size_t close = text_.find(form_.quote, at_);
      if (close == nowhere || (close + 1 == text_.size() && !ended_)) {
        if (ended_) row_.fault = "starts a quoted field that has no closing quote";
        return ended_;
      }
      field += text_.substr(at_, close - at_);
      at_ = close + 1;
      // Two consecutive quotes stand for one quote in the value.
      if (!text_.substr(at_).starts_with(form_.quote)) break;
      field += form_.quote;
      ++at_;
    }
    is_closed_ = true;
    at_ = after_spaces(at_);
    if (at_ < text_.size() && text_[at_] != form_.separator && text_[at_] != '\r' &&
        text_[at_] != '\n')
      row_.fault =
          "has text after the closing quote of a field. Inside a quoted field, write each quote "
          "twice";
    row_.fields.push_back(std::move(field));
    return true;
  }

  // Ends a row that has invalid quoting. An unclosed quote may have swallowed later rows, so only
  // the first line is discarded.
  ScannedRow broken() {
    row_.fields.clear();
    at_ = std::min(text_.find_first_of("\r\n"), text_.size());
    if (text_.substr(at_).starts_with("\r\n")) ++at_;
    if (at_ < text_.size()) ++at_;
    return finish();
  }

  ScannedRow finish() {
    if (is_too_wide_) row_.fault = "has more than " + std::to_string(row_fields_max) + " fields";
    row_.end = at_;
    row_.lines = lines_in(text_.substr(0, at_));
    return std::move(row_);
  }

  const std::string_view text_;
  const bool ended_;
  const RowForm& form_;
  // The characters that are dropped around a field. Exports add a tab to keep a number as text.
  const std::string_view blanks_ = form_.keep_spaces ? "" : form_.separator == '\t' ? " " : " \t";
  std::size_t at_ = 0;
  bool is_closed_ = false;  // True if the last quoted field has its closing quote.
  bool is_too_wide_ = false;
  ScannedRow row_;
};

}  // namespace

std::optional<ScannedRow> scan_row(std::string_view text, bool ended, const RowForm& form) {
  return RowScanner{text, ended, form}.row();
}

bool is_empty(const std::vector<std::string>& fields) {
  return std::all_of(fields.begin(), fields.end(), [](const std::string& f) { return f.empty(); });
}

}  // namespace mainstay::text
