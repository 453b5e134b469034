#include "runtime/integration/canonical/lots.hpp"

#include <algorithm>
#include <cstdint>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::integration {

namespace {

constexpr std::string_view after_all_values = "\xff";

// A balance is the stock of one combination of dimensions (item, lot and so on). Its key consists
// of these values, separated by zero bytes. This function finds the first balance after `prefix +
// after`, and returns its dimension that follows `prefix`. With an empty prefix, that is the next
// item. With an item and a zero byte, it is that item's next lot. Returns `after_all_values` if
// there is no such balance.
//
// Callers append the byte 1 to a value in order to skip all balances that have this value.
std::string next_in_balances(const record::StateReader& view, const std::string& prefix,
                             const std::string& after) {
  std::string value{after_all_values};
  if (prefix.size() + after.size() > limits::record_key_bytes_max) return value;
  view.scan_balances("stock_moves", prefix, prefix + after,
                     [&](std::string_view position, const record::Balance&) {
                       position.remove_prefix(prefix.size());
                       value = position.substr(0, position.find('\0'));
                       return false;
                     });
  return value;
}

// Every `step`th code point from `first` to `last` is a capital letter. Adding `shift` gives its
// lower-case letter.
struct Capitals {
  std::uint32_t first, last, step;
  std::int32_t shift;
};
constexpr Capitals capital_ranges[] = {
    {0xC0, 0xD6, 1, 32},    {0xD8, 0xDE, 1, 32},   {0x100, 0x12E, 2, 1},    {0x132, 0x136, 2, 1},
    {0x139, 0x147, 2, 1},   {0x14A, 0x176, 2, 1},  {0x178, 0x178, 1, -121}, {0x179, 0x17D, 2, 1},
    {0x18F, 0x18F, 1, 202}, {0x1A0, 0x1A4, 2, 1},  {0x1AF, 0x1AF, 1, 1},    {0x1CD, 0x1DB, 2, 1},
    {0x1DE, 0x1EE, 2, 1},   {0x1F8, 0x21E, 2, 1},  {0x386, 0x386, 1, 38},   {0x388, 0x38A, 1, 37},
    {0x38C, 0x38C, 1, 64},  {0x38E, 0x38F, 1, 63}, {0x391, 0x3AB, 1, 32},   {0x3C2, 0x3C2, 1, 1},
    {0x400, 0x40F, 1, 80},  {0x410, 0x42F, 1, 32}, {0x460, 0x480, 2, 1},    {0x48A, 0x4BE, 2, 1},
    {0x4C1, 0x4CD, 2, 1},   {0x4D0, 0x52E, 2, 1},  {0x1E00, 0x1E94, 2, 1},  {0x1EA0, 0x1EFE, 2, 1}};

void append_folded(std::string& text, std::uint32_t code) {
  if (code == U'İ' || code == U'ı') return text.push_back('i');
  if (code == U'ß' || code == U'ẞ') {
    text += "ss";
    return;
  }
  for (const Capitals& range : capital_ranges)
    if (code >= range.first && code <= range.last && (code - range.first) % range.step == 0)
      return append_utf8(text, code + static_cast<std::uint32_t>(range.shift));
  append_utf8(text, code);
}

}  // namespace

std::string folded_case(std::string_view text) {
  std::string folded;
  folded.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const bool is_ascii = static_cast<unsigned char>(text[at]) < 0x80;
    // code_point_at() gives a length of 0 for invalid UTF-8. Such bytes and ASCII are copied, and
    // lower() folds the ASCII letters at the end.
    const CodePoint point = is_ascii ? CodePoint{} : code_point_at(text, at);
    if (point.bytes == 0)
      folded += text[at];
    else
      append_folded(folded, point.value);
    at += std::max<std::size_t>(point.bytes, 1);
  }
  return lower(folded);
}

std::string in_ascii_capitals(std::string_view text) {
  std::string capitals;
  for (; !text.empty(); text.remove_prefix(1)) {
    char c = text.front();
    if (text.size() >= 3 && text.substr(0, 3) >= "\uFF01" && text.substr(0, 3) <= "\uFF5E") {
      // The last two UTF-8 bytes give the offset from U+FF00, which is also the ASCII character's
      // offset from the space.
      c = static_cast<char>(' ' + (text[1] & 1) * 64 + (text[2] & 63));
      text.remove_prefix(2);
    } else if (text.starts_with("\u3000")) {
      // U+3000 is the full-width space.
      c = ' ';
      text.remove_prefix(2);
    }
    capitals += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return capitals;
}

std::string plain_spelling(const std::string& lot) {
  std::string plain = in_ascii_capitals(lot);
  for (const std::string_view space : {" ", "\t", "\r", "\n", "\u00A0"})
    for (auto at = plain.find(space); at != plain.npos; at = plain.find(space, at))
      plain.erase(at, space.size());
  if (!plain.empty()) plain.erase(0, std::min(plain.find_first_not_of('0'), plain.size() - 1));
  return plain;
}

std::string similar_lot(const record::StateReader& view, const std::string& item,
                        const std::string& lot) {
  const std::string prefix = item + '\0', plain = plain_spelling(lot);
  for (std::string other = next_in_balances(view, prefix, ""); other != after_all_values;
       other = next_in_balances(view, prefix, other.append(1, '\1')))
    if (other != lot && plain_spelling(other) == plain) return other;
  return {};
}

std::set<std::string> LedgerLots::items_of(const std::string& lot) {
  if (!cursors_) {
    cursors_.emplace();
    for (std::string item = next_in_balances(view_, "", ""); item != after_all_values;
         item = next_in_balances(view_, "", item.append(1, '\1')))
      cursors_->push_back({item});
  }
  std::set<std::string> items;
  for (Cursor& cursor : *cursors_) {
    if (lot.empty() || cursor.item.size() + lot.size() >= limits::record_key_bytes_max) continue;
    if (lot < cursor.from || lot > cursor.next) {
      cursor.from = lot;
      cursor.next = next_in_balances(view_, cursor.item + '\0', lot);
    }
    if (cursor.next == lot) items.insert(cursor.item);
  }
  return items;
}

}  // namespace mainstay::integration
