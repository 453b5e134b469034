#include "actors/adapters/http/further.hpp"

#include <array>

#include "runtime/base/json_members.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;

// The object in which one API style wraps a page of a list.
struct Wrapper {
  const char* items;  // The field with the page's items.
  // The field that announces the next page, and a JSON pointer to the announcement within it. That
  // is the page's link, or true.
  const char* marker;
  const char* pointer = "";
};
constexpr std::array wrappers{
    Wrapper{"results", "__next"},                  // OData 2
    Wrapper{"value", "odata.nextLink"},            // OData 3
    Wrapper{"value", "@odata.nextLink"},           // OData 4
    Wrapper{"value", "@nextLink"},                 // OData 4.01
    Wrapper{"nodes", "pageInfo", "/hasNextPage"},  // GraphQL
    Wrapper{"edges", "pageInfo", "/hasNextPage"},  // GraphQL
    Wrapper{"items", "hasMore"},                   // NetSuite and other Oracle APIs
    Wrapper{"records", "nextRecordsUrl"},          // Salesforce
    Wrapper{"data", "has_more"},                   // Stripe
};

// Returns the link in NetSuite's {"links": [{"rel": "next", "href": "…"}]}.
std::string next_relation(const Value& object) {
  for (const Value& link : json::items_at(object, "links"))
    if (text_of(link, "rel") == "next") return text_of(link, "href");
  return {};
}

// Returns the list in a wrapper if it has more pages.
std::optional<NestedList> unfinished_wrapper(const Value& object) {
  for (const auto& [items, marker, pointer] : wrappers) {
    const Value* field = object.find(marker);
    const Value* next = field == nullptr ? nullptr : json::find(*field, pointer);
    if (next == nullptr || json::find(object, items, Type::array) == nullptr) continue;
    if (next->is(Type::string) && !next->text().empty())
      return NestedList{items, marker, next->text()};
    if (*next == Value::boolean(true)) return NestedList{items, marker, next_relation(object)};
  }
  return std::nullopt;
}

}  // namespace

std::vector<NestedList> unfinished_lists(const Value& object, bool is_item) {
  std::vector<NestedList> lists;
  // OData annotates the list "Lines" with a sibling field "Lines@odata.nextLink".
  for (const auto& [name, value] : object.members()) {
    const std::size_t at = name.find('@');
    if (at == 0 || at == std::string::npos || text_of(object, name).empty()) continue;
    if (name.ends_with("@odata.nextLink") || name.ends_with("@nextLink"))
      lists.push_back({name.substr(0, at), name, value.text()});
  }
  if (auto wrapper = is_item ? std::nullopt : unfinished_wrapper(object))
    lists.push_back(*std::move(wrapper));
  return lists;
}

std::optional<NestedPage> nested_page(const Value& response, const NestedList& list) {
  const Value* inner = response.find("d");  // OData 2 wraps its responses in "d".
  const Value& page = inner != nullptr ? *inner : response;
  if (page.is(Type::array)) return NestedPage{&page.items(), ""};
  // OData 4 continues an annotated list in a response of its own, whose items are in "value".
  const Value* items =
      page.find(json::find(page, "value", Type::array) != nullptr ? "value" : list.items);
  if (items == nullptr || !items->is(Type::array)) return std::nullopt;
  const std::vector<NestedList> rest = unfinished_lists(page, false);
  if (!rest.empty() && rest.front().link.empty()) return std::nullopt;
  return NestedPage{&items->items(), rest.empty() ? "" : rest.front().link};
}

}  // namespace mainstay::adapters
