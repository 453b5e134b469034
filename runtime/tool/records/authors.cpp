#include "runtime/tool/records/authors.hpp"

namespace mainstay::tool {

void add_authors_flag(CLI::App* command, bool& is_wanted) {
  command->add_flag("--authors", is_wanted, "Also show who made each change, and their note.");
}

std::string author_cell(const json::Value& item) {
  const json::Value* author = item.find("author");
  if (author == nullptr) return "-";
  const std::string token = text_of(*author, "token"), via = text_of(*author, "via");
  return text_of(*author, "kind") + " " + text_of(*author, "name") +
         (token.empty() ? "" : " (" + token + ")") + (via.empty() ? "" : " via " + via);
}

// The note is quoted, so that its text cannot be mistaken for another column.
std::string note_cell(const json::Value& item) {
  const json::Value* note = json::find(item, "/author/note");
  return note == nullptr ? "-" : json::to_text(*note);
}

int print_authored_rows(const Run& run, json::Array items, std::vector<Column> columns,
                        bool is_wanted) {
  if (is_wanted && !run.json) {
    for (json::Value& item : items) {
      item.set("note", text(note_cell(item)));
      item.set("author", text(author_cell(item)));
    }
    columns.insert(columns.end() - 1, {Column{"AUTHOR", "author"}, Column{"NOTE", "note"}});
  }
  return print_rows(run, items, columns);
}

}  // namespace mainstay::tool
