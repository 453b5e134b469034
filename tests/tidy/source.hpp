// Loads the source tree for the checks in rules.hpp. Each file has its text and lines. A C++ file
// also has a copy of its lines with comments and literals blanked out.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace mainstay::tidy {

struct SourceFile {
  std::string path;  // Relative to the repository root, with '/' as the separator.
  std::string text;
  std::vector<std::string> lines;
  std::vector<std::string>
      // For C++ files, the lines with comments and literals blanked out. Line and column numbers
      // are preserved.
      code;

  bool is_cpp() const;
  bool is_header() const;
};

SourceFile make_source(std::string path, std::string text);

struct Literal {
  std::size_t line = 0;  // Counts from 1.
  std::string text;      // As it is written between the quotes.
};

// Returns the string literals of a C++ file, including the quoted paths of its includes.
std::vector<Literal> literals_of(const SourceFile& file);

// Returns all files of the project, sorted by path. Build directories and version control data are
// skipped.
std::vector<SourceFile> load_tree(const std::filesystem::path& top);

// Returns whether `path` is `folder` or lies inside it. For example, "runtime/base/log.hpp" is in
// "runtime/base".
bool in_folder(std::string_view path, std::string_view folder);

}  // namespace mainstay::tidy
