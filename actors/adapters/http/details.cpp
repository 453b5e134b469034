#include "actors/adapters/http/details.hpp"

#include <algorithm>
#include <set>

#include "actors/adapters/http/further.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/json_pointer.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;

// The limits for completing one item.
constexpr std::size_t item_requests_max = 2'000;
constexpr std::size_t item_bytes_max = 16U << 20;

// Sets the value at a JSON pointer, creating any missing parent objects.
void set_at(Value& root, std::string_view pointer, Value value) {
  Value* at = &root;
  while (!pointer.empty()) {
    const std::string step = json::next_step(pointer);
    if (!at->is(Type::object)) *at = Value::object();
    if (at->find(step) == nullptr) at->set(step, Value{});
    at = at->find(step);
  }
  *at = std::move(value);
}

// Returns true if `link` has only a query, or repeats the last path segment of `target`. For
// example, "Lines?$skip=20" names the same list as "/Orders(1)/Lines". Such a link is resolved
// against the current page of the nested list. Any other link is resolved against the request that
// returned the item.
bool names_same_list(std::string_view link, std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  const std::string_view linked = link.substr(0, link.find('?'));
  return linked.empty() || linked == path.substr(path.rfind('/') + 1);
}

// Makes the requests that complete one item, and enforces the limits on their number and size.
// run() first makes each configured detail request, which returns one object (read_object()) or a
// paged list (read_list()). follow_nested() then searches the item for lists of which only the
// first page is present, and read_rest() fetches their other pages.
//
// An HttpPoll holds the settings of a poll or of one detail request. HttpPages reads a paged list,
// and unfinished_lists() recognizes the fields that announce more pages.
class Completion {
 public:
  Completion(HttpCalls& calls, const HttpPoll& poll, const std::string& target)
      : calls_{calls}, poll_{poll}, target_{target} {}

  Result<void> run(Value& item) {
    for (const HttpPoll& detail : poll_.details) {
      TRY_ASSIGN(Value part, detail.is_list ? read_list(detail, item) : read_object(detail, item));
      if (!detail.into.empty() || !item.is(Type::object))
        set_at(item, detail.into, std::move(part));
      else
        for (auto& [name, member] : part.members()) item.set(name, std::move(member));
    }
    return poll_.follows_nested ? follow_nested(item, 0) : Result<void>{};
  }

 private:
  // Counts one request of this size against the limits.
  Result<void> count(std::size_t bytes) {
    bytes_ += bytes;
    if (++requests_ <= item_requests_max && bytes_ <= item_bytes_max) return {};
    return fail(Errc::invalid_argument, "its parts exceed 16 MiB or 2,000 requests");
  }

  Result<Value> get(const http::Call& call, const Answers& answers) {
    TRY_ASSIGN(const http::Reply reply, calls_.call(call));
    TRY(check_answer(reply, answers, name_of(call)));
    TRY(count(reply.body.size()));
    auto body = json::parse(reply.body);
    if (!body || has_error_field(reply.body, answers))
      return fail(Errc::invalid_argument, name_of(call) + ": status 200 without the expected JSON");
    return body;
  }

  Result<Value> read_object(const HttpPoll& detail, const Value& item) {
    const Substitutions fillings = [&item](std::string_view name) {
      return field_filling(item, name);
    };
    TRY_ASSIGN(const http::Call call,
               query_call(detail.path, detail.body, fillings, detail.headers));
    TRY_ASSIGN(const Value body, get(call, detail.answers));
    const Value* object = json::find(body, detail.object);
    if (object == nullptr || !object->is(Type::object))
      return fail(Errc::invalid_argument, name_of(call) + ": the response has no object at '" +
                                              detail.object + "'. For a list, set 'items'");
    Value complete = *object;
    TRY(Completion(calls_, detail, call.target).run(complete));
    return complete;
  }

  Result<Value> read_list(const HttpPoll& detail, const Value& item) {
    HttpPages pages{calls_};
    Value all = Value::array();
    std::string at;
    do {
      TRY_ASSIGN(HttpPages::Piece piece,
                 pages.read(detail, {.checks_shifts = true, .item = &item}, at, SIZE_MAX));
      std::size_t bytes = 0;
      for (const integration::RawMessage& message : piece.messages) {
        TRY_ASSIGN(Value row, item_for_mapping(nullptr, message.body));
        all.items().push_back(std::move(row));
        bytes += message.body.size();
      }
      TRY(count(bytes));
      at = std::move(piece.next);
    } while (!at.empty());
    return all;
  }

  // Appends the remaining pages of a nested list to `items`.
  Result<void> read_rest(const NestedList& list, json::Array& items) {
    std::set<std::string> visited;
    std::string target = target_;
    for (std::string link = list.link; !link.empty();) {
      TRY_ASSIGN(target,
                 calls_.path_of_link(link, names_same_list(link, target) ? target : target_));
      if (!visited.insert(target).second)
        return fail(Errc::invalid_argument,
                    "the links of the list '" + list.items + "' form a loop");
      http::Call call{.target = target};
      // Sends only the headers that have no placeholders.
      for (const auto& [name, value] : poll_.headers)
        if (value.find('{') == std::string::npos) add_header(call, name, value);
      TRY_ASSIGN(const Value body, get(call, poll_.answers));
      const auto page = nested_page(body, list);
      if (!page)
        return fail(
            Errc::invalid_argument,
            name_of(call) + ": the response does not continue the list '" + list.items + "'");
      items.insert(items.end(), page->items->begin(), page->items->end());
      link = page->link;
    }
    return {};
  }

  // Completes the lists in this object's own fields, and removes their markers for more pages.
  Result<void> follow_lists_of(Value& object, bool is_item) {
    for (const NestedList& list : unfinished_lists(object, is_item)) {
      if (list.link.empty())
        return fail(Errc::invalid_argument,
                    "its list '" + list.items + "' has more pages (see '" + list.marker +
                        "'), but no link to them. Read the list with a [[settings.poll.detail]] "
                        "table, or set nested = \"ignore\" to accept its first page");
      const Value* first = object.find(list.items);
      json::Array items =
          first != nullptr && first->is(Type::array) ? first->items() : json::Array{};
      TRY(read_rest(list, items));
      object.set(list.items, Value::array(std::move(items)));
      object.erase(list.marker);
    }
    return {};
  }

  Result<void> follow_nested(Value& value, std::size_t depth) {
    if (depth > json::depth_max) return fail(Errc::invalid_argument, "it is nested too deeply");
    if (value.is(Type::array))
      for (Value& each : value.items()) TRY(follow_nested(each, depth + 1));
    if (!value.is(Type::object)) return {};
    TRY(follow_lists_of(value, depth == 0));
    for (auto& [name, member] : value.members()) TRY(follow_nested(member, depth + 1));
    return {};
  }

  HttpCalls& calls_;
  const HttpPoll& poll_;
  const std::string& target_;
  std::size_t requests_ = 0;
  std::size_t bytes_ = 0;
};

// Replaces each false with null, except in the fields named in `kept`. This serves APIs that send
// false for an empty field of any type.
void replace_false(Value& value, const std::vector<std::string>& kept) {
  if (value.is(Type::boolean) && !value.as_boolean()) value = Value{};
  if (value.is(Type::array))
    for (Value& each : value.items()) replace_false(each, kept);
  if (value.is(Type::object))
    for (auto& [name, member] : value.members())
      if (std::find(kept.begin(), kept.end(), name) == kept.end()) replace_false(member, kept);
}

}  // namespace

Result<void> complete_item(HttpCalls& calls, const HttpPoll& poll, const std::string& target,
                           Value& item) {
  auto done = Completion{calls, poll, target}.run(item);
  if (done) return {};
  const Errc code = done.error().code;
  const bool is_permanent =
      code == Errc::invalid_argument || code == Errc::not_found || code == Errc::too_large;
  if (!is_permanent) return done;
  if (!item.is(Type::object)) item = Value::object({{"item", item}});
  item.set(std::string{incomplete_field}, Value::string(done.error().message));
  return {};
}

Result<Value> item_for_mapping(const HttpPoll* poll, std::string_view text) {
  TRY(json::check(text, json::document_values_max));
  TRY_ASSIGN(Value item, json::parse(text));
  if (const std::string reason = text_of(item, incomplete_field); !reason.empty())
    return fail(Errc::invalid_argument, "the adapter could not read the whole item: " + reason +
                                            ". To read the item again, run a backfill");
  if (poll != nullptr && poll->false_is_null) replace_false(item, poll->booleans);
  return item;
}

}  // namespace mainstay::adapters
