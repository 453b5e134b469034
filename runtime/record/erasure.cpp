#include "runtime/record/erasure.hpp"

#include "runtime/record/author.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::record {

namespace {

// The placeholder that is stored instead of a name that is kept in hub-people.
constexpr std::string_view name_of_listed_person = "(not stored)";

Bytes renamed_author(const Bytes& encoded, std::string_view name) {
  auto author = decode_author(encoded.view());
  if (!author) return encoded;
  author->name = name;
  return encode_author(*author);
}

}  // namespace

Bytes without_name(const Bytes& author, const std::optional<Record>& person) {
  return person ? renamed_author(author, name_of_listed_person) : author;
}

std::string person_key(const Bytes& author) {
  const auto stored = decode_author(author.view());
  const bool is_listed =
      stored && stored->kind == AuthorKind::person && stored->name == name_of_listed_person;
  return std::string{is_listed ? stored->token : ""};
}

Record with_name(const StateReader& view, Record version) {
  if (const std::string key = person_key(version.author); !key.empty())
    if (const auto person = find_value(view, people_collection, key))
      version.author = renamed_author(version.author, text_of(*person, "name"));
  return version;
}

}  // namespace mainstay::record
