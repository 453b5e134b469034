// Collects the required settings that an adapter's definition lacks, so that the user learns all of
// them at once. Such a setting states a fact that only the user knows, and therefore has no
// default.
//
// The definition's parser fills AdapterDefinition::missing. An adapter's factory fills an object of
// its own, and returns the error of check() after it has read all its settings. The node joins both
// lists, and does not run the adapter while any line is missing.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::integration {

class MissingDeclarations {
 public:
  // The code of check()'s error, which distinguishes it from the error about an invalid setting.
  static constexpr Errc code = Errc::precondition_failed;

  // `place` is the table that lacks the setting, such as "[settings]". `advice` is a sentence that
  // explains the choice. `lines` is TOML text to start from, such as `arrival = "rename"`.
  void add(std::string_view place, std::string_view advice, std::string_view lines) {
    std::string block = "# In ";
    block.append(place).append(": ").append(advice).append("\n").append(lines);
    append(block);
  }
  // Adds the declarations that another object's check() has reported.
  void adopt(const Error& error) {
    ASSERT(error.code == code);
    append(error.message);
  }

  // Fails with `code` if a declaration is missing. The message is valid TOML with comments.
  Result<void> check() const {
    if (text_.empty()) return {};
    return fail(code, text_);
  }

 private:
  void append(const std::string& block) { text_.append(text_.empty() ? "" : "\n\n").append(block); }

  std::string text_;
};

}  // namespace mainstay::integration
