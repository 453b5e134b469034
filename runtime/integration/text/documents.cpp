#include "runtime/integration/text/documents.hpp"

#include <algorithm>

namespace mainstay::text {

namespace {

constexpr std::size_t first_line_bytes_max = 64 * 1024;

bool is_space(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

}  // namespace

void Documents::Depth::take(char c) {
  if (in_string) {
    in_string = escaped || c != '"';
    escaped = !escaped && c == '\\';
    return;
  }
  if (c == '"') in_string = true;
  if (c == '{' || c == '[') ++open;
  if ((c == '}' || c == ']') && open > 0) --open;
}

Result<Documents> Documents::open(Source source, std::size_t bytes_max) {
  Documents documents{std::move(source), bytes_max};
  TRY_ASSIGN(const bool any, documents.to_next());
  if (!any) return documents;
  if (documents.text_[documents.at_] == '[') {
    documents.form_ = Form::array;
    documents.pass('[');
    return documents;
  }
  // If the first object is not complete at the end of its first line, all values may span several
  // lines.
  while (documents.text_.size() - documents.at_ < first_line_bytes_max &&
         documents.text_.find_first_of("\r\n", documents.at_) == std::string::npos) {
    TRY_ASSIGN(const bool more, documents.source_.more(documents.text_));
    if (!more) break;
  }
  const std::string_view text =
      std::string_view{documents.text_}.substr(documents.at_, first_line_bytes_max);
  const std::size_t end = text.find_first_of("\r\n");
  Depth depth;
  for (const char c : text.substr(0, end)) depth.take(c);
  if (text.front() == '{' && end != std::string_view::npos && !depth.is_outside())
    documents.form_ = Form::values;
  return documents;
}

// Refills the buffer so that text_[at_] is valid. Returns false at the end of the input.
Result<bool> Documents::fill() {
  while (at_ == text_.size()) {
    text_.clear();
    at_ = 0;
    TRY_ASSIGN(const bool more, source_.more(text_));
    if (!more) return false;
  }
  return true;
}

void Documents::pass(char c) {
  line_ += c == '\r' || (c == '\n' && !after_return_);
  after_return_ = c == '\r';
  ++at_;
}

// Advances to the first character of the next value. Returns false if there is none.
Result<bool> Documents::to_next() {
  while (true) {
    TRY_ASSIGN(const bool any, fill());
    const bool array = form_ == Form::array;
    if (!any && array && !closed_)
      return fail(Errc::invalid_argument,
                  "line " + std::to_string(line_) +
                      ": the JSON array is not closed. The file may be truncated");
    if (!any) return false;
    const char c = text_[at_];
    if (array && !closed_ && c == ']')
      closed_ = true;
    else if (!is_space(c) && (c != ',' || !array || closed_))
      // This character is neither whitespace nor a comma inside the array, so it starts a value.
      break;
    pass(c);
  }
  if (closed_)
    return fail(Errc::invalid_argument,
                "line " + std::to_string(line_) +
                    ": there is unexpected data after the end of the JSON array");
  return true;
}

// Returns true if the current value ends between the characters `before` and `c`.
bool Documents::ends_at(const Depth& depth, char before, char c) const {
  if (form_ == Form::lines) return c == '\r' || c == '\n';
  if (!depth.is_outside()) return false;
  return before == '}' || before == ']' || is_space(c) || c == ',' || c == ']';
}

Result<Document> Documents::take_value() {
  Document document{line_, {}};
  Depth depth;
  char before = '\0';
  bool too_long = false;
  while (true) {
    TRY_ASSIGN(const bool any, fill());
    if (!any) break;
    const std::size_t begin = at_;
    bool ended = false;
    while (at_ < text_.size() && !ended) {
      const char c = text_[at_];
      ended = before != '\0' && ends_at(depth, before, c);
      if (ended) break;
      depth.take(c);
      before = c;
      pass(c);
    }
    too_long = too_long || document.text.size() + (at_ - begin) > bytes_max_;
    if (too_long)
      document.text.clear();
    else
      document.text.append(text_, begin, at_ - begin);
    if (ended) break;
  }
  const std::string location = "line " + std::to_string(document.line);
  if (form_ != Form::lines && !depth.is_outside())
    return fail(Errc::invalid_argument, location + " starts a JSON value that is not closed");
  if (too_long)
    document.fault = location + " contains a value larger than " +
                     std::to_string(bytes_max_ / 1024 / 1024) + " MiB";
  return document;
}

Result<std::optional<Document>> Documents::next() {
  TRY_ASSIGN(const bool any, to_next());
  if (!any) return std::optional<Document>{};
  TRY_ASSIGN(Document document, take_value());
  return std::optional<Document>{std::move(document)};
}

}  // namespace mainstay::text
