// validate() runs the same parser with the same limits as parse(). Only its handler differs.
#include "runtime/base/json_validate.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>

#include <boost/container/small_vector.hpp>

#include "runtime/base/json_reading.hpp"

namespace mainstay::json {

namespace {

// Checks the one rule that the parser does not know: no object has a field name twice. It keeps the
// names of the unfinished objects, with their escapes decoded.
class UniqueNames : public Listener {
 public:
  bool on_key_part(Text part, std::size_t, Code&) {
    letters_.append(part.data(), part.size());
    return true;
  }
  // `size` is the size of the whole name.
  bool on_key(Text part, std::size_t size, Code& code) {
    on_key_part(part, size, code);
    names_.push_back({letters_.size() - size, size});
    return true;
  }
  bool on_object_end(std::size_t members, Code& code) {
    if (members == 0) return true;
    const std::span<Name> names{names_.data() + (names_.size() - members), members};
    const std::size_t letters_before = names.front().begin;
    if (has_duplicate(names)) {
      code = boost::json::error::incomplete;  // Any error code stops the parser.
      return false;
    }
    names_.resize(names_.size() - members);
    letters_.resize(letters_before);
    return true;
  }

  static bool on_object_begin(Code&) { return true; }
  static bool on_array_begin(Code&) { return true; }
  static bool on_array_end(std::size_t, Code&) { return true; }
  static bool on_string_part(Text, std::size_t, Code&) { return true; }
  static bool on_string(Text, std::size_t, Code&) { return true; }
  static bool on_number_part(Text, Code&) { return true; }
  static bool on_int64(std::int64_t, Text, Code&) { return true; }
  static bool on_uint64(std::uint64_t, Text, Code&) { return true; }
  static bool on_double(double, Text, Code&) { return true; }
  static bool on_bool(bool, Code&) { return true; }
  static bool on_null(Code&) { return true; }

 private:
  struct Name {
    std::size_t begin = 0, size = 0;  // The name's place in `letters_`.
  };

  // Reorders `names`. Comparing the sizes first spares most comparisons of letters.
  bool has_duplicate(std::span<Name> names) const {
    const auto less = [letters = letters_.data()](const Name& a, const Name& b) {
      if (a.size != b.size) return a.size < b.size;
      return std::string_view{letters + a.begin, a.size} <
             std::string_view{letters + b.begin, b.size};
    };
    std::sort(names.begin(), names.end(), less);
    return std::adjacent_find(names.begin(), names.end(), std::not_fn(less)) != names.end();
  }

  std::string letters_;
  boost::container::small_vector<Name, 32> names_;
};

}  // namespace

Result<void> validate(std::string_view text) {
  if (Reading<UniqueNames>{text}.succeeded()) return {};
  // Invalid texts are rare, so parse() finds the words for the error.
  TRY(parse(text));
  return {};
}

}  // namespace mainstay::json
