#include "tests/fuzz/parsers.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "runtime/base/ascii.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::fuzz {

std::pair<std::string, std::string> split_input(const std::string& input) {
  const std::size_t at = input.find(divider);
  return {input.substr(0, at), at == input.npos ? "" : input.substr(at + divider.size())};
}

std::string with_odd_value(std::string text, Random& random) {
  static const Samples numbers{"0",
                               "-1",
                               "99",
                               "9999",
                               "65536",
                               "2147483647",
                               "4294967296",
                               "99999999999999",
                               "9223372036854775807",
                               "-9223372036854775808",
                               "18446744073709551615",
                               "1e308",
                               "1e-999",
                               "1e2147483647",
                               "0.5"};
  static const Samples values{"",       "\"\"", "\" \"", "\"/\"", "\"{\"", "[]",   "[[]]", "[1]",
                              "[\"\"]", "[{}]", "{}",    "null",  "true",  "\r\n", "\xFF", "螺"};
  if (text.empty()) return text;
  const auto one_of = [&random](const Samples& all) {
    return all[random.between(0, all.size() - 1)];
  };
  const auto kind = random.between(0, 7);
  std::size_t begin = random.between(0, text.size() - 1);
  if (kind < 2) {
    begin = text.rfind('\n', begin) + 1;
    const std::string line = text.substr(begin, text.find('\n', begin) - begin) + "\n";
    return kind == 0 ? text.insert(begin, line) : text.erase(begin, line.size());
  }
  if (kind < 7) {
    const std::size_t found = text.find_first_of(kind < 4 ? "0123456789" : "\"[{", begin);
    if (found != text.npos) begin = found;
  }
  const char first = text[begin];
  std::size_t end = begin + 1;
  if (const std::size_t bracket = std::string_view{"\"[{"}.find(first); bracket != text.npos) {
    end = std::min(text.find("\"]}"[bracket], end), text.size() - 1) + 1;
  } else {
    const auto belongs = is_digit(first) ? is_digit : is_alphanumeric;
    while (begin > 0 && belongs(text[begin - 1])) --begin;
    while (end < text.size() && belongs(text[end])) ++end;
  }
  return text.replace(begin, end - begin, one_of(kind < 5 ? numbers : values));
}

Samples files_below(const std::string& folder, std::string_view extension) {
  Samples contents;
  for (const auto& file :
       std::filesystem::recursive_directory_iterator{MAINSTAY_SOURCE "/" + folder})
    if (file.path().extension() == extension)
      contents.push_back(sys::read_file(file.path(), limits::mib).value());
  ASSERT_MSG(!contents.empty(), folder.c_str());
  std::sort(contents.begin(), contents.end());
  return contents;
}

const std::filesystem::path& scratch() {
  static const struct Directory {
    Directory() {
      std::string name = std::filesystem::temp_directory_path() / "mainstay-fuzz-XXXXXX";
      ASSERT(::mkdtemp(name.data()) != nullptr);
      path = name;
    }
    ~Directory() {
      std::error_code ignored;
      std::filesystem::remove_all(path, ignored);
    }
    std::filesystem::path path;
  } directory;
  return directory.path;
}

std::filesystem::path save(const std::string& name, const std::string& content) {
  // Remove the file first, because some file systems flush a file that is overwritten.
  std::filesystem::remove(scratch() / name);
  std::ofstream{scratch() / name, std::ios::binary} << content;
  return scratch() / name;
}

}  // namespace mainstay::fuzz
