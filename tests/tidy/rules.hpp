// Checks the project's coding and documentation rules that a compiler cannot check. Each function
// returns the violations that it finds, with advice on how to fix them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/tidy/source.hpp"

namespace mainstay::tidy {

struct Finding {
  std::string path;
  std::size_t line = 0;  // Counts from 1. Line 0 means the whole file.
  std::string rule;
  std::string message;
};

std::string to_string(const Finding& finding);

// One "key : value" line of a table file. Lines that start with "#" are comments. A Table keeps the
// rows in file order.
struct Row {
  std::string key;
  std::string value;
};
using Table = std::vector<Row>;
Table parse_table(std::string_view text);

using Findings = std::vector<Finding>;
using Tree = std::vector<SourceFile>;

// --- includes (includes.cpp) ---

// Checks that every include of a project header is allowed by layers.txt and gives the path from
// the repository root.
Findings check_layers(const SourceFile& file, const Table& layers);
// Checks that no row of layers.txt permits a folder of a later layer.
Findings check_layer_order(const Table& layers);
// Checks that third-party headers are included only in the folders that doors.txt lists for them.
Findings check_doors(const SourceFile& file, const Table& doors, const Table& layers);
// Checks that the Tryton adapter includes only its own headers and the `supported` ones.
Findings check_example_adapter(const SourceFile& file, const std::vector<std::string>& supported);

// --- adapter kinds (kinds.cpp) ---

// Returns the names of the adapter kinds that the product registers.
std::set<std::string> adapter_kinds_of(const Tree& tree);
// Checks that no string literal of the hub names an adapter kind.
Findings check_kind_names(const Tree& tree);

// --- one file at a time (text.cpp) ---

// Checks the file's length, line lengths, tabs, final newline and #pragma once.
Findings check_shape(const SourceFile& file);
Findings check_words(const SourceFile& file);  // Checks for forbidden words and calls.
// Checks that no catch (...) swallows an exception.
Findings check_catches(const SourceFile& file);
// Checks that a source file has no unused using-declaration.
Findings check_usings(const SourceFile& file);

// --- Markdown documents (documents.cpp) ---

// Checks that every relative link points to an existing file or folder, and every anchor to a
// heading.
Findings check_links(const Tree& tree);
// Checks that prose uses no deprecated term. Code blocks and code spans are exempt, because they
// quote the released interface.
Findings check_terms(const SourceFile& file);
// Checks that the prose of the READMEs and the guides names no release that has a folder in
// tests/compat/released. Code is exempt, because an example of an upgrade needs real numbers.
Findings check_old_releases(const Tree& tree);

// --- the tree as a whole (tree.cpp) ---

Findings check_top_level(const Tree& tree);
// Checks that docs/architecture.md has one row for each folder, and names only existing folders and
// files.
Findings check_source_map(const Tree& tree);
// Checks that every .cpp file is built, meaning that a CMakeLists.txt in or above its folder names
// it.
Findings check_dead_files(const Tree& tree);
// Checks that a test runs the commands of every document, unless console.txt gives a reason not to.
Findings check_console_blocks(const Tree& tree, const Table& console);

// Checks that every `Suite.Test` that docs/testing.md names exists.
Findings check_evidence(const Tree& tree);

// Checks that the product names a cluster version up to record::version_floor only where stored
// logs are replayed. The floor itself may be named anywhere.
Findings check_old_versions(const Tree& tree);

// Runs all the checks above, and omits the findings that exceptions.txt lists. An unused exception
// is itself a finding.
Findings check_tree(const Tree& tree);

}  // namespace mainstay::tidy
