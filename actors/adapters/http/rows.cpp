#include "actors/adapters/http/rows.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/adapters/folder/names.hpp"
#include "actors/adapters/http/details.hpp"
#include "actors/adapters/http/since.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

namespace {

using integration::RawMessage;
using json::Type;
using json::Value;

// Turns a content hash into a version for an item that has none. The prefix "=" tells the hub to
// compare it only with the item's previous version. An item that returns to an earlier state (A, B,
// A) is then not dropped as a duplicate.
std::string version_of(const std::string& hash) {
  return "=" + hash;
}

// Returns the canonical text of an incomplete item, which is an item whose detail requests have
// failed. The reason is cut off after the three-digit HTTP status. The server's error text often
// contains a time or a request ID, which must not change the item's version.
std::string text_without_error(Value document) {
  constexpr std::string_view status = ": status ";
  const std::string reason = text_of(document, incomplete_field);
  if (const std::size_t at = reason.find(status); at != std::string::npos)
    document.set(std::string{incomplete_field},
                 Value::string(reason.substr(0, at + status.size() + 3)));
  return json::canonical_text(document);
}

// Builds the message for an item. The content hash replaces a missing ID or version.
Read read_of(const HttpPoll& poll, const Value& document) {
  Read read;
  RawMessage& message = read.message;
  message.type = poll.type;
  message.body = json::to_text(document);
  message.id = text_at(document, poll.id);
  message.version = text_at(document, poll.version);
  message.subject = text_at(document, poll.subject);
  const bool is_incomplete = document.find(incomplete_field) != nullptr;
  if (is_incomplete) integration::set_version_covers_content(message);
  // If the item's own version does not cover all of its content, the content hash is added to that
  // version.
  const bool is_tag = poll.version_is_partial || is_incomplete;
  if (message.id.empty() || message.version.empty() || is_tag) {
    const std::string hash =
        content_hash(is_incomplete ? text_without_error(document) : json::canonical_text(document));
    if (message.id.empty()) message.id = hash;
    if (message.version.empty())
      message.version = version_of(hash);
    else if (is_tag)
      message.version = integration::tagged_version(hash, message.version);
  }
  read.since = sortable_since(text_at(document, poll.since_field), poll.since_first);
  return read;
}

// Creates a message from an item that is too large to parse. The text is passed on unchanged, so an
// operator can inspect it.
Read read_of_text(const HttpPoll& poll, std::string_view item) {
  const auto text = [item](const std::string& pointer) -> std::string {
    const auto found =
        pointer.empty() ? std::nullopt : json::part(item, pointer).value_or(std::nullopt);
    const auto value = found ? json::parse(*found) : Result<Value>{Value{}};
    return value ? text_at(Value::array({*value}), "/0") : "";
  };
  Read read{{text(poll.id), text(poll.version), poll.type, text(poll.subject), "application/json",
             std::string{item}},
            sortable_since(text(poll.since_field), poll.since_first)};
  const std::string hash = content_hash(item);
  if (read.message.id.empty()) read.message.id = hash;
  if (read.message.version.empty()) read.message.version = version_of(hash);
  return read;
}

std::string id_in(const HttpPoll& poll, std::string_view item) {
  const auto row = document_of(poll, item);
  return row ? text_at(*row, poll.id) : "";
}

}  // namespace

std::set<std::string> ambiguous_ids(const HttpPoll& poll, std::string_view array) {
  std::set<std::string> ambiguous;
  if (!poll.group_by.empty()) return ambiguous;
  std::map<std::string, std::string_view> first_items;
  for (json::Items items{array}; const auto item = items.next();) {
    const auto row = document_of(poll, *item);
    if (!row || !row->is(Type::object) || !text_at(*row, poll.version).empty()) continue;
    const std::string id = text_at(*row, poll.id);
    if (!id.empty() && first_items.try_emplace(id, *item).first->second != *item)
      ambiguous.insert(id);
  }
  return ambiguous;
}

std::string last_id_in(const HttpPoll& poll, std::string_view array) {
  std::string_view last;
  for (json::Items items{array}; const auto item = items.next();) last = *item;
  return last.empty() ? "" : id_in(poll, last);
}

std::optional<std::size_t> end_of_item(const HttpPoll& poll, std::string_view array,
                                       const std::string& id) {
  std::optional<std::size_t> end;
  for (json::Items items{array}; const auto item = items.next();)
    if (id_in(poll, *item) == id) end = items.at();
  return end;
}

Result<Value> document_of(const HttpPoll& poll, std::string_view item) {
  TRY(json::check(item, json::document_values_max));
  TRY_ASSIGN(Value row, json::parse(item));
  if (poll.columns.empty() || !row.is(Type::array)) return row;
  if (row.items().size() != poll.columns.size())
    return fail(Errc::invalid_argument, "a row has " + std::to_string(row.items().size()) +
                                            (row.items().size() == 1 ? " column" : " columns") +
                                            ", but the setting 'columns' lists " +
                                            std::to_string(poll.columns.size()));
  Value document = Value::object();
  for (std::size_t i = 0; i < poll.columns.size(); ++i)
    document.members().emplace_back(poll.columns[i], std::move(row.items()[i]));
  return document;
}

std::string group_of(const HttpPoll& poll, const Value& row) {
  if (poll.group_by.empty()) {
    const std::string id = text_at(row, poll.id);
    return id.empty() ? content_hash(json::canonical_text(row)) : id;
  }
  Value group = Value::array();
  for (const std::string& name : poll.group_by) {
    const Value* member = row.find(name);
    group.items().push_back(member == nullptr ? Value{} : *member);
  }
  return content_hash(json::canonical_text(group));
}

Result<Read> next_message(const HttpPoll& poll, json::Items& items, std::string_view array,
                          std::size_t end, const CompleteItem& complete) {
  const std::string_view first = items.next().value();
  auto row = document_of(poll, first);
  if (!row && row.error().code == Errc::too_large) return read_of_text(poll, first);
  if (!row) return Failure{row.error()};
  if (poll.group_by.empty()) {
    TRY(complete(*row));
    return read_of(poll, *row);
  }
  const std::string group = group_of(poll, *row);
  Value rows = Value::array({*std::move(row)});
  for (;;) {
    const std::size_t before = items.at();
    const auto next = before < end ? items.next() : std::nullopt;
    if (!next) break;
    TRY_ASSIGN(Value another, document_of(poll, *next));
    if (group_of(poll, another) != group) {
      items = json::Items{array, before};
      break;
    }
    rows.items().push_back(std::move(another));
  }
  Value document = Value::object({{"rows", std::move(rows)}});
  TRY(complete(document));
  return read_of(poll, document);
}

// The function reads each row once, and updates `cut` whenever a group starts. For example, a page
// has rows of the groups A B B C C, and `anchor` is A:
//
//   row 0  A  is the anchor and is skipped, so `begin` lies after it
//   row 1  B  starts a group, so `end` lies after row 0, `overlap` is 0, and the anchor is A
//   row 3  C  starts a group, so `end` lies after row 2, `overlap` is 2, and the anchor is B
//
// If more pages follow, only B is read from this page, and the next page starts at row 2.
Result<Cut> cut_of(const HttpPoll& poll, std::string_view array, const std::string& anchor) {
  const bool grouped = !poll.group_by.empty();
  Cut cut;
  json::Items items{array};
  cut.begin = cut.end = items.at();
  bool found = anchor.empty();
  bool past_anchor = false;   // A row after the anchor has been seen.
  std::string last = anchor;  // The group of the previous row.
  std::set<std::string> groups;
  for (std::size_t at = items.at();; at = items.at()) {
    const auto item = items.next();
    if (!item) break;
    TRY_ASSIGN(const Value row, document_of(poll, *item));
    const std::string group = group_of(poll, row);
    const std::size_t index = cut.rows++;
    // Skips the anchor, which is the last row that was read from the previous page. With
    // `group_by`, all rows of the anchor's group are skipped.
    if (!past_anchor && group == anchor && (grouped || !found)) {
      found = true;
      cut.begin = cut.end = items.at();
      continue;
    }
    // Skips the rows before the anchor (the last row read from the previous page), and all but the
    // first row of each group. A row that was just inserted before the anchor has a later
    // modification time, so the next poll finds it.
    if (!found || (grouped && past_anchor && group == last)) continue;
    if (grouped && !groups.insert(group).second)
      return fail(Errc::invalid_argument,
                  "rows with the same " + poll.group_by.front() +
                      " are not adjacent. Make the external system sort the rows by this field");
    // This row starts a group, which may continue on the next page. Only the groups before it are
    // known to be complete, so the previous row becomes the anchor. An ungrouped row is always
    // complete.
    cut.end = grouped ? at : items.at();
    cut.overlap = grouped ? std::max<std::size_t>(index, 1) - 1 : index;
    cut.anchor = grouped ? last : group;
    past_anchor = true;
    last = group;
  }
  if (!found)
    return fail(Errc::invalid_argument,
                "the order of the rows changed between two page requests, so the adapter starts "
                "again at the first page. Make sure that the external system supports paging by "
                "offset and sorts by a field that does not change");
  return cut;
}

}  // namespace mainstay::adapters
