// identified_in() selects the objects in a response that belong to the operation. It uses the first
// of these methods that applies:
//
// 1. The setting `lookup_match` names the fields to compare.
// 2. The lookup's path addresses one object, as in /orders/{key}.
// 3. An object must contain the values that the lookup searched for.
//
// The "filter" is the template of the lookup's query and body. Some servers echo the filter next to
// the results, as in {"query": "HUB-17", "data": []}. An echo contains the operation's values but
// proves nothing, so much of this file separates results from echoes. For a search for HUB-17,
// query_results_in() finds these candidates:
//
//   [{"ref": "HUB-17"}]                          each element of the array
//   {"ref": "HUB-17", "data": [{"ref": "X"}]}    only the elements of "data"
//   {"ref": "HUB-17", "items": [{"sku": "A"}]}   the outer object too, as "items" may be lines
//   {"d": {"results": [{"ref": "HUB-17"}]}}      the elements of the nested list
//
// HttpOut holds the lookup's settings. fill_text() replaces placeholders such as {key} with the
// operation's values, which fillings_of() supplies.
#include "actors/adapters/http/proof.hpp"

#include <algorithm>
#include <functional>

#include "actors/adapters/http/links.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::adapters {

namespace {

using integration::Effect;
using json::Type;
using json::Value;

// A value from the operation that the lookup request searches for.
struct Sought {
  std::string value;
  std::string whole;  // The value with its adjacent text, such as "HUB-17" for HUB-{key}.
  std::string field;  // The word before the value, such as "reference" for reference={key}.

  bool is(const Value& found) const {
    return (found.is(Type::string) || found.is(Type::number)) &&
           (found.text() == value || found.text() == whole);
  }
};

// Returns the last word of the text. OData's "eq" and "guid" are skipped, so "reference eq '" gives
// "reference".
std::string word_before(std::string_view text) {
  const auto in_word = [](char c) { return is_alphanumeric(c) || c == '_'; };
  const auto last = std::find_if(text.rbegin(), text.rend(), in_word);
  const auto first = std::find_if_not(last, text.rend(), in_word);
  std::string word{first.base(), last.base()};
  if (word != "eq" && word != "guid") return word;
  return word_before(text.substr(0, static_cast<std::size_t>(text.rend() - first)));
}

// Returns the values that the placeholders in a lookup's filter search for. If the operation's key
// is one of them, only the key is returned, because it identifies the operation.
Result<std::vector<Sought>> sought_in(std::string_view text, const Effect& effect) {
  constexpr std::string_view separators = "=&?'\"\\()[],; +";
  const Substitutions fillings = fillings_of(effect);
  std::vector<Sought> all;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view name = placeholder_at(text, at);
    if (name.empty() || name == "type") continue;
    const std::size_t after = at + name.size() + 2;
    const std::size_t begin = text.find_last_of(separators, at) + 1;
    const std::size_t end = std::min(text.find_first_of(separators, after), text.size());
    TRY_ASSIGN(std::string value, fill_text(text.substr(at, after - at), fillings));
    TRY_ASSIGN(std::string whole, fill_text(text.substr(begin, end - begin), fillings));
    Sought sought{std::move(value), std::move(whole), word_before(text.substr(0, begin))};
    if (name == "key") return std::vector{std::move(sought)};
    all.push_back(std::move(sought));
  }
  return all;
}

// Returns true if the item contains the value. If the item has a field with the name that the
// request used, only that field is checked, because a short value such as 1 may occur elsewhere by
// chance.
bool mentions(const Value& item, const Sought& sought) {
  const auto inside = [&sought](const Value& part) { return mentions(part, sought); };
  if (item.is(Type::array)) return std::ranges::any_of(item.items(), inside);
  if (!item.is(Type::object)) return sought.is(item);
  for (const auto& [name, member] : item.members())
    if (same_name(name, sought.field)) return inside(member);
  return std::ranges::any_of(item.members(), inside, &json::Member::second);
}

// Returns the name of the field that holds the results in a response such as {"value": [...]}, or
// "" if there is none.
std::string list_field_of(const Value& body) {
  if (!body.is(Type::object) || body.find("id") != nullptr) return {};
  for (const char* name : {"value", "items", "data", "results", "result", "rows", "records", "list",
                           "content", "entries", "hits"}) {
    const Value* list = body.find(name);
    if (list != nullptr && (list->is(Type::null) || list->is(Type::array))) return name;
  }
  return {};
}

bool is_empty_list(const Value& value) {
  return value.is(Type::null) || (value.is(Type::array) && value.items().empty());
}

// Returns true if `found` may be one object with its line items, such as {"ref": "HUB-17", "items":
// [...]}. Search results that echo the query can look the same. The result is false if the list is
// not named "items", "rows" or "entries", or if its elements repeat the identifying field ("ref").
// `identifies` returns true for a field that holds one of the operation's values.
bool may_be_one_object(const Value& found,
                       const std::function<bool(const json::Member&)>& identifies) {
  const std::string list = list_field_of(found);
  if (list != "items" && list != "rows" && list != "entries") return false;
  for (const json::Member& field : found.members()) {
    if (!identifies(field)) continue;
    for (const Value& item : found.find(list)->items()) {
      if (!item.is(Type::object)) continue;
      for (const json::Member& member : item.members())
        if (same_name(member.first, field.first)) return false;
    }
  }
  return true;
}

// Returns true for the names of lists that never hold search results, such as an object's lines or
// a response's links.
bool is_part_of_object(const std::string& name) {
  const std::string word = lower(name);
  for (const char* end : {"lines", "lineitems", "line_items", "positions"})
    if (word.ends_with(end)) return true;
  return word == "links" || word == "errors" || word == "warnings" || word == "tags";
}

// Appends the elements of every list in the response that may hold search results, at any depth.
// Returns true if there is such a list. An object with its own ID is a result itself, so it is not
// searched.
bool collect_lists(const Value& part, const std::function<bool(const json::Member&)>& identifies,
                   json::Array& elements) {
  if (!part.is(Type::object)) return false;
  const auto is_id = [](const json::Member& field) { return same_name(field.first, "id"); };
  if (part.find("jsonrpc") == nullptr && std::ranges::any_of(part.members(), is_id)) return false;
  const std::string lines = may_be_one_object(part, identifies) ? list_field_of(part) : "";
  bool has_list = false;
  for (const auto& [name, member] : part.members()) {
    if (collect_lists(member, identifies, elements)) has_list = true;
    if (!member.is(Type::array) || is_part_of_object(name)) continue;
    if (name == lines && !member.items().empty()) continue;
    elements.insert(elements.end(), member.items().begin(), member.items().end());
    has_list = true;
  }
  return has_list;
}

// Returns the candidate objects in a response. With `with_outer`, the scalar fields next to the
// list form one more candidate. Nested fields are excluded from it, because some servers echo the
// query there.
json::Array results_in(const Value& found, bool with_outer) {
  if (found.is(Type::array)) return found.items();
  const std::string list = list_field_of(found);
  if (list.empty()) return {found};
  json::Array results = found.find(list)->items();
  if (!with_outer) return results;
  Value around = found;
  std::erase_if(around.members(), [](const json::Member& member) {
    return member.second.is(Type::array) || member.second.is(Type::object);
  });
  results.push_back(std::move(around));
  return results;
}

// Returns the candidate objects in the response to a search. Fields next to a list of results are
// ignored, because they may only echo the query.
json::Array query_results_in(const Value& found,
                             const std::function<bool(const json::Member&)>& identifies) {
  json::Array elements;
  if (list_field_of(found).empty() && collect_lists(found, identifies, elements)) return elements;
  return results_in(found, may_be_one_object(found, identifies));
}

// Returns true if a server that only echoes the request could satisfy every entry of
// `lookup_match`, the setting that pairs response fields with expected values. That is the case if
// each expected value occurs in `filter` (the lookup's query and body), and no pointer leads into a
// list.
bool may_match_an_echo(const HttpOut& out, std::string_view filter) {
  return std::ranges::all_of(out.lookup_match, [filter](const auto& match) {
    const bool is_in_list = match.first.find("/0/") != std::string::npos;
    return !is_in_list && filter.find(match.second) != std::string_view::npos;
  });
}

// Returns true if the path addresses a single object, so that any response except 404 describes
// that object.
bool addresses_one(std::string_view path, std::string_view filter, bool got_list) {
  const auto has = [](std::string_view text, std::string_view part) {
    return text.find(part) != std::string_view::npos;
  };
  const auto has_value = [&has](std::string_view text) {
    return has(text, "{/") || has(text, "{subject}");
  };
  if (has(path, "{key}")) return true;
  if (has(filter, "{key}") || !has_value(path)) return false;
  if (!got_list) return true;
  // The response is a list. It describes a single object only if the path ends with its
  // placeholder, and the query and body (`filter`) use no values of the operation.
  // /orders/{subject}/shipments does not end with the placeholder, and lists several objects.
  const std::string_view rest = path.substr(path.rfind('}'));
  return !has_value(filter) && rest.find('/') >= rest.size() - 1;
}

// Returns the objects in the response that satisfy every entry of `lookup_match`.
Result<json::Array> matching_results(const HttpOut& out, const Effect& effect, const Value& found,
                                     std::string_view filter) {
  const auto is_matched = [&out](const json::Member& field) {
    return std::ranges::any_of(
        out.lookup_match, [&field](const auto& match) { return match.first == "/" + field.first; });
  };
  json::Array results = may_match_an_echo(out, filter)
                            ? query_results_in(found, is_matched)
                            : results_in(found, may_be_one_object(found, is_matched));
  bool has_value = false;
  for (const auto& [pointer, pattern] : out.lookup_match) {
    TRY_ASSIGN(const std::string wanted, fill_text(pattern, fillings_of(effect)));
    has_value = has_value || !wanted.empty();
    std::erase_if(results, [&, &at = pointer](const Value& item) {
      return json::find(item, at) == nullptr || text_at(item, at) != wanted;
    });
  }
  if (has_value) return results;
  return fail(Errc::unavailable,
              "every value of 'lookup_match' is empty for the operation " + effect.key +
                  ", so its outcome stays unknown. Match a field that always has a value");
}

// Returns the objects in the response that belong to the operation.
Result<json::Array> identified_in(const HttpOut& out, const Effect& effect, const Value& found) {
  const std::size_t mark = std::min(out.lookup.find('?'), out.lookup.size());
  const std::string query = out.lookup.substr(mark);
  const std::string filter =
      http::percent_decode(query).value_or(query) + " " + json::to_text(out.lookup_body);
  if (!out.lookup_match.empty()) return matching_results(out, effect, found, filter);
  const bool got_list = found.is(Type::array) || !list_field_of(found).empty();
  if (addresses_one(std::string_view{out.lookup}.substr(0, mark), filter, got_list))
    return results_in(found, true);
  TRY_ASSIGN(const std::vector<Sought> sought, sought_in(filter, effect));
  const auto is_sought = [&sought](const json::Member& field) {
    return std::ranges::any_of(sought,
                               [&field](const Sought& one) { return one.is(field.second); });
  };
  json::Array results = query_results_in(found, is_sought);
  std::erase_if(results, [&sought](const Value& item) {
    return sought.empty() ||
           !std::ranges::all_of(sought, [&item](const Sought& one) { return mentions(item, one); });
  });
  return results;
}

// Returns true if a result matches a `lookup_done` rule, or if there are no such rules. For an
// operation that changes an object's state, such as confirming an order, finding the object is not
// enough.
Result<bool> is_done(const HttpOut& out, const json::Array& results) {
  if (out.lookup_done.empty()) return true;
  for (const Value& result : results)
    for (const BodyPattern& rule : out.lookup_done)
      if (fits(json::to_text(result), rule)) return true;
  for (const BodyPattern& rule : out.lookup_done)
    for (const auto& [pointer, values] : rule)
      if (json::find(results.front(), pointer) == nullptr)
        return fail(Errc::unavailable,
                    "the response has no field " + pointer + ", which 'lookup_done' names");
  return false;
}

}  // namespace

Result<bool> was_applied(const HttpOut& out, const Effect& effect, std::string_view response) {
  // A response that is not JSON counts as one value.
  const Value body = json::parse(response).value_or(Value::string(std::string{response}));
  const Value* found = json::find(body, out.lookup_items);
  if (found == nullptr || (!out.lookup_items.empty() && !found->is(Type::array)))
    return fail(Errc::unavailable,
                "expected an array in the response at the JSON pointer " + out.lookup_items);
  if (is_empty_list(*found)) return false;
  if (const std::string list = list_field_of(*found);
      !list.empty() && is_empty_list(*found->find(list)))
    return fail(Errc::unavailable,
                "cannot tell whether the lookup found anything, because the response has an empty "
                "list at /" +
                    list +
                    ". Set 'lookup_items' to the JSON pointer of the list of lookup results");
  TRY_ASSIGN(const json::Array results, identified_in(out, effect, *found));
  if (!results.empty()) return is_done(out, results);
  return fail(Errc::unavailable,
              "the response does not identify the operation " + effect.key +
                  ", so its outcome stays unknown. Check that the server applies the filter in "
                  "'lookup', and set 'lookup_match' to the response fields that identify the "
                  "operation. If the response has a list of results, set 'lookup_items'");
}

}  // namespace mainstay::adapters
