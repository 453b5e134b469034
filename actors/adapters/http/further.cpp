#include "actors/adapters/http/further.hpp"

#include <algorithm>
#include <array>

#include "actors/adapters/http/links.hpp"
#include "runtime/base/json.hpp"
#include "runtime/config/values.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;
using HasMore = Further::HasMore;

// The part of a body outside the array of items is examined only up to this size.
constexpr std::size_t around_bytes_max = 64U << 10;
// The depth to which nested objects are searched.
constexpr int levels_max = 3;

// The normalized names of fields that hold the next page, a "more" flag, and the total count.
constexpr std::array next_words{"next",          "nextlink",   "nextpage",          "nextpageurl",
                                "nexturl",       "nexthref",   "nextcursor",        "nextpagetoken",
                                "nexttoken",     "nextoffset", "continuationtoken", "odatanextlink",
                                "nextrecordsurl"};
constexpr std::array more_words{"more", "hasmore", "hasnext", "hasnextpage", "morerecords"};
constexpr std::array total_words{"totalcount",    "totalresults", "totalitems",
                                 "totalelements", "totalrecords", "totalrows",
                                 "totalsize",     "recordstotal", "odatacount"};
// The normalized names of fields that describe paging. Next to one of these, a field named "total"
// is a number of items. Elsewhere it may be a sum of money.
constexpr std::array page_words{"page",       "pages",    "pagenum", "pageno",
                                "pagenumber", "pagesize", "perpage", "limit",
                                "offset",     "size",     "start",   "currentpage"};

// Normalizes a field name, so that "has_more", "hasMore" and "has-more" are equal.
std::string word_of(std::string_view name) {
  std::string word = lower(name);
  std::erase_if(word, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); });
  return word;
}

template <class Words>
bool is_in(const Words& words, std::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

bool has_page_words(const Value& object) {
  return std::any_of(object.members().begin(), object.members().end(),
                     [](const auto& member) { return is_in(page_words, word_of(member.first)); });
}

HasMore of_total(std::string_view text, std::size_t items) {
  const auto total = total_in(text);
  if (!total) return HasMore::nothing;
  return *total > items ? HasMore::yes : HasMore::no;
}

// Returns true if a "next" field actually points to a page. Null, false, "" and 0 do not.
bool names_something(const Value& value) {
  if (value.is(Type::object))  // For example, {"href": "…"}.
    return std::any_of(value.members().begin(), value.members().end(),
                       [](const auto& member) { return names_something(member.second); });
  if (value.is(Type::boolean)) return value.as_boolean();
  return (value.is(Type::string) || value.is(Type::number)) && !value.text().empty() &&
         value.text() != "0";
}

// Returns whether one field of a response indicates more items. `word` is the field's normalized
// name, `object` contains the field, and `items` is the number of items read so far.
HasMore of_member(const Value& object, const std::string& word, const Value& value,
                  std::size_t items) {
  const bool is_text = value.is(Type::string) || value.is(Type::number);
  if (is_in(next_words, word)) return names_something(value) ? HasMore::yes : HasMore::no;
  if (is_in(more_words, word) && value.is(Type::boolean))
    return value.as_boolean() ? HasMore::yes : HasMore::no;
  if (is_text && (is_in(total_words, word) || (word == "total" && has_page_words(object))))
    return of_total(value.text(), items);
  return HasMore::nothing;
}

// Returns the first field that indicates more items. If there is none, the result is `no` if any
// field indicates the end of the list.
Further search_object(const Value& object, const std::string& pointer, std::size_t items,
                      int levels) {
  Further found;
  for (const auto& [name, value] : object.members()) {
    Further here{of_member(object, word_of(name), value, items),
                 std::string{pointer}.append("/").append(name)};
    if (here.has_more == HasMore::nothing && value.is(Type::object) && levels > 1)
      here = search_object(value, here.where, items, levels - 1);
    if (here.has_more == HasMore::yes) return here;
    if (here.has_more == HasMore::no) found.has_more = HasMore::no;
  }
  return found;
}

bool is_link(const Value& value) {
  if (!value.is(Type::string)) return false;
  const std::string& text = value.text();
  return text.starts_with("http://") || text.starts_with("https://") || text.starts_with('/') ||
         text.starts_with('?');
}

// Returns true for a field such as "has_more": true, or GraphQL's pageInfo.hasNextPage.
bool indicates_more(std::string_view name, const Value& value) {
  if (const Value* more = name == "pageInfo" ? value.find("hasNextPage") : nullptr)
    return indicates_more("hasNextPage", *more);
  return value.is(Type::boolean) && value.as_boolean() && is_in(more_words, word_of(name));
}

// Returns the name of the array in a wrapper such as {"data": [...], "has_more": true}, or "".
std::string wrapped_list(const Value& object) {
  for (const char* name :
       {"results", "value", "items", "data", "nodes", "edges", "records", "rows", "list"})
    if (const Value* list = object.find(name); list != nullptr && list->is(Type::array))
      return name;
  return {};
}

// Returns the link in NetSuite's {"links": [{"rel": "next", "href": "…"}]}.
std::string next_relation(const Value& object) {
  const Value* links = object.find("links");
  if (links != nullptr && links->is(Type::array))
    for (const Value& link : links->items())
      if (text_of(link, "rel") == "next") return text_of(link, "href");
  return {};
}

// Returns the list in a wrapper such as {"data": [...], "next": "…"} if it has more pages. A field
// with a link is preferred to a field that only indicates more pages.
std::optional<NestedList> unfinished_wrapper(const Value& object) {
  const std::string items = wrapped_list(object);
  if (items.empty()) return std::nullopt;
  std::optional<NestedList> without_link;
  for (const auto& [name, value] : object.members()) {
    const bool is_odata = name == "__next" || name == "@odata.nextLink" || name == "@nextLink" ||
                          name == "odata.nextLink";
    const bool is_next = is_odata || is_in(next_words, word_of(name));
    if (is_next && (is_odata ? !text_of(object, name).empty() : is_link(value)))
      return NestedList{items, name, value.text()};
    if (indicates_more(name, value) ||
        (is_next && word_of(name) != "next" && names_something(value)))
      without_link = NestedList{items, name, next_relation(object)};
  }
  return without_link;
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
  const std::string name = wrapped_list(page);
  const Value* items = page.find(name.empty() ? list.items : name);
  if (items == nullptr || !items->is(Type::array)) return std::nullopt;
  const std::vector<NestedList> rest = unfinished_lists(page, false);
  if (!rest.empty() && rest.front().link.empty()) return std::nullopt;
  return NestedPage{&items->items(), rest.empty() ? "" : rest.front().link};
}

std::optional<std::uint64_t> total_in(std::string_view text) {
  const std::size_t slash = text.rfind('/');
  const auto total =
      config::parse_integer(slash == std::string_view::npos ? text : text.substr(slash + 1));
  return total ? std::optional{*total} : std::nullopt;
}

Further further_items(const http::Reply& reply, std::size_t from, std::size_t size,
                      std::size_t items) {
  for (const char* name : {"X-Total-Count", "X-Total", "X-WP-Total", "Content-Range"})
    if (const auto total = reply.headers.find(name)) {
      const HasMore has_more = of_total(*total, items);
      if (has_more != HasMore::nothing) return {has_more, name};
    }
  if (reply.body.size() - size > around_bytes_max) return {};
  // Replaces the array of items with null, so that only the rest of the body is parsed.
  std::string text = reply.body.substr(0, from);
  if (size > 0) text += "null";
  const auto around = json::parse(text + reply.body.substr(from + size));
  if (!around || !around->is(Type::object)) return {};
  return search_object(*around, "", items, levels_max);
}

}  // namespace mainstay::adapters
