#include "runtime/base/local_date.hpp"

#include <string>

namespace mainstay {

namespace {

// Removes the digits at the start of the text, and returns them.
std::string_view take_date_part(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_date_mark(std::string_view& text, std::string_view mark) {
  if (!text.starts_with(mark)) return false;
  text.remove_prefix(mark.size());
  return true;
}

}  // namespace

// Parses the text as <first><mark><middle><mark><last>, optionally followed by a time. The mark is
// '/', '.', '-' or a space. A Chinese date has 年 and 月 instead. The middle part is a number or a
// month name of three letters.
bool is_local_date(std::string_view text) {
  const std::string_view first = take_date_part(text);
  if (first.empty() || text.empty()) return false;
  const bool is_chinese = take_date_mark(text, "年");
  const std::string mark = is_chinese ? "月" : std::string(1, text.front());
  if (!is_chinese && (mark.find_first_of("/.- ") != 0 || !take_date_mark(text, mark))) return false;
  const std::string_view middle = take_date_part(text);
  const bool has_month_name = middle.empty() && text.find(mark) == 3;
  if (has_month_name) text.remove_prefix(3);
  if (!take_date_mark(text, mark) || (mark == " " && !has_month_name)) return false;
  const std::string_view last = take_date_part(text);
  take_date_mark(text, "日");
  if (!text.empty() && (text.find_first_of(" T") != 0 || text.find(':') == text.npos)) return false;
  const auto is_year = [](std::string_view part) {
    return part.size() == 4 && (part.starts_with("19") || part.starts_with("20"));
  };
  const auto is_day = [](std::string_view part) {
    return part.size() == 1 || (part.size() == 2 && part <= "31");
  };
  if (!has_month_name && !is_day(middle)) return false;
  if (is_day(first) && is_year(last)) return true;
  // A date that starts with its year is fine only in the exact ISO form. A colon at index 2 means
  // an hour of one digit, as in "2026-09-05 9:30", which does not sort correctly either.
  const bool is_iso = mark == "-" && middle.size() == 2 && last.size() == 2 && text.find(':') != 2;
  return is_year(first) && is_day(last) && !has_month_name && !is_iso;
}

}  // namespace mainstay
