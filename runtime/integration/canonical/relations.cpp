#include "runtime/integration/canonical/relations.hpp"

#include <algorithm>
#include <map>

#include "runtime/base/assert.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::integration {

namespace {

// Returns the name of the collection's standard index on the field `pointer`, or "".
std::string index_at(const std::string& collection, const std::string& pointer) {
  static const auto all = [] {
    std::map<std::string, std::vector<record::IndexDeclaration>> indexes;
    for (const DeclaredCollection& one : canonical_collections())
      if (auto declaration = record::parse_declaration(one.declaration))
        indexes.emplace(one.name, std::move(declaration->indexes));
    return indexes;
  }();
  const auto at = all.find(collection);
  ASSERT_MSG(at != all.end(), "relations lead to canonical collections");
  for (const record::IndexDeclaration& index : at->second)
    if (index.pointer == pointer) return index.name;
  return "";
}

NameField name_field_at(std::string collection, std::string pointer) {
  std::string index = index_at(collection, pointer);
  return {std::move(collection), std::move(pointer), std::move(index)};
}

// Appends the distinct strings at `pointer`. For "/lines/*/lot", it finds "/lines" and then
// recurses into each item with "/lot".
void add_texts(const json::Value& value, std::string_view pointer, std::vector<std::string>& out) {
  const std::size_t star = pointer.find("/*");
  const json::Value* found = json::find(value, pointer.substr(0, star));
  if (found == nullptr) return;
  if (star != std::string_view::npos) {
    if (!found->is(json::Type::array)) return;
    for (const json::Value& item : found->items()) add_texts(item, pointer.substr(star + 2), out);
  } else if (found->is(json::Type::string) && !found->text().empty()) {
    if (std::find(out.begin(), out.end(), found->text()) == out.end()) out.push_back(found->text());
  }
}

}  // namespace

const std::vector<Relation>& canonical_relations() {
  static const std::vector<Relation> relations = [] {
    std::vector<Relation> all;
    for (const DeclaredCollection& one : canonical_collections()) {
      const auto declared = json::parse(one.relations);
      ASSERT_MSG(declared.has_value(), "the build writes them as JSON");
      // The declaration maps each kind of relation to an object of the form {pointer: target}.
      for (const auto& [kind, members] : declared->members())
        for (const auto& [pointer, to] : members.members()) {
          // "orders/order" means the field /order of the collection `orders`.
          const std::size_t slash = to.text().find('/');
          ASSERT_MSG(slash != std::string::npos, "a relation leads to a collection's member");
          all.push_back({name_field_at(one.name, pointer),
                         name_field_at(to.text().substr(0, slash), to.text().substr(slash)),
                         kind == "uses"});
        }
    }
    return all;
  }();
  return relations;
}

std::vector<std::string> texts_at(const json::Value& root, std::string_view pointer) {
  std::vector<std::string> texts;
  add_texts(root, pointer, texts);
  return texts;
}

}  // namespace mainstay::integration
