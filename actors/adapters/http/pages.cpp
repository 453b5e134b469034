// read() returns the items of the open page in pieces. When that page is finished, open() fetches
// the next one. The header describes the private functions and the fields of a Mark.
#include "actors/adapters/http/pages.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/adapters/folder/names.hpp"
#include "actors/adapters/http/details.hpp"
#include "actors/adapters/http/gateways.hpp"
#include "actors/adapters/http/links.hpp"
#include "actors/adapters/http/reply_fields.hpp"
#include "actors/adapters/http/rows.hpp"
#include "actors/adapters/http/signature.hpp"
#include "actors/adapters/http/since.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/http_date.hpp"
#include "runtime/base/json_items.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;

constexpr std::size_t piece_bytes_max = 4 * limits::mib;
// The time limit for reading one batch of items (a Piece) that need slow detail requests.
constexpr Millis piece_time_max{2'000};
// The maximum number of consecutive rereads of one page because its items have shifted.
constexpr std::uint64_t shifts_max = 3;
// A time that is less than this far in the future is attributed to clock skew.
constexpr Millis future_margin{300'000};

std::string with_parameter(const std::string& path, const std::string& name,
                           const std::string& value) {
  if (name.empty() || value.empty()) return path;
  return path + (path.find('?') == std::string::npos ? "?" : "&") + http::percent_encode(name) +
         "=" + http::percent_encode(value);
}

// Returns the declared total, such as "523", or takes it from a Content-Range such as
// "items 0-24/523".
std::optional<std::uint64_t> total_of(const HttpPoll& poll, const http::Reply& reply) {
  const std::string text = reply_text(reply, poll.total);
  const auto total = config::parse_integer(std::string_view{text}.substr(text.rfind('/') + 1));
  return total ? std::optional{*total} : std::nullopt;
}

std::size_t count_of(std::string_view array) {
  std::size_t count = 0;
  for (json::Items items{array}; items.next();) ++count;
  return count;
}

// Returns true if later polls will reach the remaining items through `since` alone, without paging.
// This requires the oldest changes to come first, and the last item to advance `since`.
bool goes_on_by_time(const HttpPoll& poll, const std::string& asked, std::string_view array,
                     WallTime now) {
  std::string last;
  HighWater reached{now, poll.since_offset, asked};
  for (json::Items items{array}; const auto item = items.next();) {
    const auto row = document_of(poll, *item);
    const std::string since =
        row ? sortable_since(text_at(*row, poll.since_field), poll.since_first) : "";
    if (since.empty() || is_later(last, since)) return false;
    last = since;
    reached.add(since);
  }
  if (!poll.since_is_counter) last = reached.value();
  return !last.empty() && is_later(earlier(last, poll.overlap), asked);
}

Failure order_changed(const std::string& request) {
  return fail(Errc::invalid_argument,
              request +
                  ": the order of the items changed between two page requests, so the adapter "
                  "starts again at the first page. If this persists, sort the list by ID");
}

// The maximum number of consecutive empty pages.
constexpr std::uint64_t empty_pages_max = 1'000;

}  // namespace

// The parsed form of a mark, which is the text that identifies a page in the read position. `link`
// is the page's path, if any, and `state` holds JSON fields such as the page number or offset.
struct HttpPages::Mark {
  explicit Mark(const std::string& text) : link{text.starts_with('{') ? "" : text} {
    if (link.empty() && !text.empty()) state = json::parse(text).value_or(Value{});
    if (!state.is(Type::object)) state = Value::object();
    if (link.empty()) link = text_of(state, "link");
  }
  // Returns the page size for offset paging without overlap, and 0 for all other paging.
  std::uint64_t page_size(const HttpPoll& poll) const {
    return is_first() ? poll.page_size : number("size", 0);
  }
  // Returns the mark's text without the fields about the previous page, which step_back() uses.
  std::string plain() const {
    if ((!link.empty() && state.find("count") == nullptr) || is_first()) return link;
    Value rest = state;
    for (const char* name : {"before", "last", "shifts"}) rest.erase(name);
    return json::to_text(rest);
  }
  bool is_first() const { return link.empty() && state.members().empty(); }
  std::string text(const std::string& member) const { return text_at(state, "/" + member); }
  std::uint64_t number(const std::string& member, std::uint64_t otherwise) const {
    return config::parse_integer(text(member)).value_or(otherwise);
  }

  std::string link;
  Value state;
};

HttpPages::HttpPages(HttpCalls& calls) : calls_{calls}, boot_{random_id()} {}

Result<HttpPages::Request> HttpPages::request(const HttpPoll& poll, const Query& question,
                                              const Mark& mark) {
  using Paging = HttpPoll::Paging;
  const std::string page = std::to_string(mark.number("page", poll.first_page));
  const std::string offset = std::to_string(mark.number("offset", 0));
  const std::string cursor = mark.text("cursor");
  const Substitutions fillings = [&](std::string_view name) -> Result<std::optional<Substitution>> {
    if (name == "since") return Substitution{question.since};
    if (name == "until") return Substitution{question.until};
    if (name == "page") return Substitution{page, true};
    if (name == "offset") return Substitution{offset, true};
    if (name == "cursor") return Substitution{cursor, cursor.empty()};
    if (name == "columns") return Substitution{fmt::to_string(fmt::join(poll.columns, ","))};
    if (question.item != nullptr) return field_filling(*question.item, name);
    return std::nullopt;
  };
  Request request;
  http::Call& call = request.call;
  TRY_ASSIGN(call, query_call(poll.path, poll.body, fillings, poll.headers));
  if (!mark.link.empty()) {
    call.target = mark.link;
  } else {
    call.target = with_parameter(call.target, poll.since, question.since);
    call.target = with_parameter(call.target, poll.until, question.until);
    const std::string& number = poll.paging == Paging::page     ? page
                                : poll.paging == Paging::offset ? offset
                                                                : cursor;
    call.target = with_parameter(call.target, poll.parameter, number);
  }
  if (mark.is_first() && !question.etag.empty()) add_header(call, "If-None-Match", question.etag);
  request.name = name_of(call);
  request.may_be_past_end = poll.paging == Paging::page && !mark.is_first();
  request.is_announced = mark.number("announced", 0) != 0;
  return request;
}

Result<HttpPages::Answer> HttpPages::ask(const HttpPoll& poll, const Request& request) {
  Answer answer;
  TRY_ASSIGN(answer.reply, calls_.call(request.call));
  // The page number may be past the end of the list. A 404 ends the list only if a second request
  // also gets it, and if step_back() then still finds the previous page.
  if (answer.reply.status == 404 && request.may_be_past_end) {
    TRY_ASSIGN(answer.reply, calls_.call(request.call));
  }
  if (may_be_no_route(answer.reply) && request.is_announced)
    return fail(Errc::invalid_argument, request.name + ": " + status_text(answer.reply));
  if (answer.reply.status == 304 || answer.reply.status == 204) {
    answer.reply.body.clear();  // Such a response has no list, so its body is not validated.
    return answer;
  }
  if (answer.reply.status == 404 && request.may_be_past_end) return Answer{};
  const auto good = check_answer(answer.reply, poll.answers, request.name);
  if (!good && good.error().code == Errc::not_found) return Answer{};
  if (!good) return Failure{good.error()};
  const std::string_view body = answer.reply.body;
  if (const auto checked = json::check(body); !checked)
    return fail(Errc::invalid_argument,
                request.name + ": the response is " + checked.error().message);
  TRY_ASSIGN(const auto items, json::part(body, poll.items));
  if (!items || (items->front() != '[' && *items != "null"))
    return fail(Errc::invalid_argument,
                request.name + ": the response has no array at '" + poll.items + "'");
  if (*items != "null") {  // Some servers send null for an empty list.
    answer.from = static_cast<std::size_t>(items->data() - body.data());
    answer.size = items->size();
  }
  if (!answer.has_items() && has_error_field(body, poll.answers))
    return fail(Errc::invalid_argument, request.name + ": " + quoted(body, poll.answers));
  return answer;
}

Failure HttpPages::looped(std::string message) {
  looped_ = open_before_;
  trouble_ = std::move(message);
  return fail(Errc::invalid_argument, trouble_);
}

WallTime HttpPages::time_of(const http::Reply& reply) const {
  return parse_http_date(reply.headers.find("Date").value_or("")).value_or(calls_.clock().wall());
}

Result<HttpPages::Answer> HttpPages::ask_page(const HttpPoll& poll, const Query& question,
                                              Mark& mark, Request& asked) {
  auto answer = ask(poll, asked);
  const std::uint64_t size = mark.number("most", 0);
  // With offset paging, the second page starts at the first page's last row (offset `size` - 1). If
  // the server has rejected exactly that request, it is repeated with the offset `size`.
  if (answer || answer.error().code != Errc::invalid_argument || !poll.group_by.empty() ||
      size != mark.number("offset", 0) + 1)
    return answer;
  Value state = Value::object({{"offset", Value::number(0)}, {"size", Value::number(size)}});
  state.set("before", Value::string(json::to_text(state)));
  if (question.checks_shifts && mark.number("by_id", 0) != 0)
    state.set("last", Value::string(mark.text("anchor")));
  state.set("offset", Value::number(size));
  state.set("read", Value::number(size));
  state.set("page", Value::number(poll.first_page + 1));
  const Mark aligned{json::to_text(state)};
  TRY_ASSIGN(Request second, request(poll, question, aligned));
  auto other = ask(poll, second);
  if (!other) return answer;
  mark = aligned;
  asked = std::move(second);
  return other;
}

std::string HttpPages::with_anchor(const HttpPoll& poll, const Mark& mark, const Open& open,
                                   std::uint64_t shifts) {
  Mark next{open.next};
  const bool by_number = next.state.find("read") != nullptr || counts_rows(next.link) ||
                         counts_rows("?" + poll.parameter + "=" + next.text("cursor"));
  const std::string last = by_number ? last_id_in(poll, open.answer.array()) : "";
  if (last.empty()) return open.next;
  if (!next.link.empty()) next.state.set("link", Value::string(next.link));
  next.state.set("before", Value::string(mark.plain()));
  next.state.set("last", Value::string(last));
  if (shifts > 0) next.state.set("shifts", Value::number(shifts));
  return json::to_text(next.state);
}

Result<bool> HttpPages::step_back(const HttpPoll& poll, const Query& question, Mark& mark,
                                  Request& asked, Open& open) {
  const std::string last = mark.text("last");
  if (last.empty()) return false;
  const Mark before{mark.text("before")};
  Query unconditional = question;
  unconditional.etag.clear();
  TRY_ASSIGN(Request again, request(poll, unconditional, before));
  TRY_ASSIGN(Answer previous, ask(poll, again));
  const auto has_more = [](const Answer& page, std::size_t at) {
    return json::Items{page.array(), at}.next().has_value();
  };
  const auto end = end_of_item(poll, previous.array(), last);
  if (end && !has_more(previous, *end)) return false;
  if (end && mark.number("shifts", 0) < shifts_max) {
    open.answer = std::move(previous);
    open.begin = *end;
    mark = before;
    asked = std::move(again);
    return true;
  }
  // `last` is the ID of the last item that was read. If it has moved from the previous page to this
  // one, an insertion has pushed it here, and reading continues after it.
  const auto pushed = end ? std::nullopt : end_of_item(poll, open.answer.array(), last);
  if (!pushed || !has_more(open.answer, *pushed)) return order_changed(asked.name);
  open.begin = *pushed;
  return false;
}

Result<void> HttpPages::open(const HttpPoll& poll, const Query& question, const std::string& page) {
  Mark mark{page};
  if (const std::string unread = mark.text("unread"); !unread.empty()) return looped(unread);
  TRY_ASSIGN(Request asked, request(poll, question, mark));
  // Requesting the open page again is a retry after its items were not committed, not a loop.
  const bool again = open_ && open_->page == page && open_->next != page;
  const std::string address = asked.name + "\n" + std::string{asked.call.body.view()};
  if (!mark.is_first() && !again && address == milestone_)
    return looped(asked.name +
                  ": the link to the next page points to a page that was already read");
  open_.reset();
  ++number_;
  Open opened{.page = page};
  TRY_ASSIGN(opened.answer, ask_page(poll, question, mark, asked));
  const std::uint64_t shifts = mark.number("shifts", 0);
  TRY_ASSIGN(const bool shifted, step_back(poll, question, mark, asked, opened));
  opened.end = opened.answer.size;
  opened.request = asked;
  opened.now = time_of(opened.answer.reply);
  opened.since.emplace(opened.now, poll.since_offset, question.since);
  TRY_ASSIGN(opened.next, next_page(poll, mark, asked, opened.answer));
  const bool overlaps = poll.paging == HttpPoll::Paging::offset && mark.page_size(poll) == 0;
  if (overlaps || !poll.group_by.empty()) TRY(cut_rows(poll, question, mark, opened));
  opened.next = with_count(poll, question, mark, asked, opened);
  const std::string content = content_hash(opened.answer.reply.body) + opened.next;
  if (content == looped_) return fail(Errc::invalid_argument, trouble_);
  if (poll.is_source) opened.ambiguous = ambiguous_ids(poll, opened.answer.array());
  if (question.checks_shifts)
    opened.next = with_anchor(poll, mark, opened, shifted ? shifts + 1 : 0);
  // The ETag does not cover detail requests, so it is kept only if the poll makes none.
  if (mark.is_first() && opened.next.empty() && poll.details.empty())
    opened.etag = opened.answer.reply.headers.find("ETag").value_or("");
  open_ = std::move(opened);
  open_before_ = content;
  if (shifted) return {};
  // Remembers one earlier request in `milestone_`, to detect links that form a loop. This is
  // Brent's algorithm (1980), which finds a cycle of any length. `steps_` counts the pages so far.
  if (!again) steps_ = mark.is_first() ? 1 : steps_ + 1;
  // The remembered request is replaced whenever the page count is a power of two.
  if (!again && (steps_ & (steps_ - 1)) == 0) milestone_ = address;
  return {};
}

Result<std::string> HttpPages::next_page(const HttpPoll& poll, const Mark& mark,
                                         const Request& asked, const Answer& answer) {
  const http::Reply& reply = answer.reply;
  if (reply.status == 304 || reply.body.empty() || poll.only_first) return std::string{};
  if (reply_says(reply, poll.more, false)) return std::string{};
  std::string next;
  if (mark.page_size(poll) > 0) return next_number(poll, mark, asked, answer);
  if (poll.paging == HttpPoll::Paging::offset) return next;  // cut_rows() computes the next offset.
  if (poll.paging == HttpPoll::Paging::page) return next_number(poll, mark, asked, answer);
  if (poll.paging == HttpPoll::Paging::cursor) {
    TRY_ASSIGN(next, next_cursor(poll, mark, asked, answer));
  } else if (std::string link = reply_link(reply, poll.next); !link.empty()) {
    next = path_from_url(link, asked.call.target);
    if (!next.empty()) link = parse_url(calls_.endpoint().url).value().path + next;
    TRY_ASSIGN(next, calls_.path_of_link(link, asked.call.target));
  } else if (link = next_link(reply.headers); !link.empty()) {
    TRY_ASSIGN(next, calls_.path_of_link(link, asked.call.target));
  }
  return next;
}

std::string HttpPages::with_count(const HttpPoll& poll, const Query& question, const Mark& mark,
                                  const Request& asked, const Open& open) {
  const http::Reply& reply = open.answer.reply;
  if ((poll.total.empty() && poll.more.empty()) || reply.status == 304) return open.next;
  const std::uint64_t read = count_of(open.answer.array()) +
                             mark.number("read", mark.number("offset", mark.number("count", 0)));
  if (!open.next.empty()) {
    using Paging = HttpPoll::Paging;
    if (poll.total.empty() || poll.paging == Paging::page || poll.paging == Paging::offset)
      return open.next;
    Mark next{open.next};
    if (!next.link.empty()) next.state.set("link", Value::string(next.link));
    next.state.set("count", Value::number(read));
    return json::to_text(next.state);
  }
  const auto total = total_of(poll, reply);
  const bool is_short = total && read < *total;
  if ((!is_short && !reply_says(reply, poll.more, true)) ||
      goes_on_by_time(poll, question.since, open.answer.array(), open.now))
    return {};
  // The items of this page are still delivered. The returned mark makes the next read fail.
  return json::to_text(Value::object(
      {{"unread", Value::string(fmt::format(
                      "{}: the response announces more items (see {}) than the {} that the adapter "
                      "could read. Check that 'paging' and 'next' fit the server's paging method",
                      asked.name, is_short ? poll.total : poll.more, read))}}));
}

Result<std::string> HttpPages::next_cursor(const HttpPoll& poll, const Mark& mark,
                                           const Request& asked, const Answer& answer) {
  const std::uint64_t empty = answer.has_items() ? 0 : mark.number("empty", 0) + 1;
  std::string cursor = reply_text(answer.reply, poll.next);
  if (poll.next.empty() && empty == 0) {
    std::string_view last;
    for (json::Items items{answer.array()}; const auto item = items.next();) last = *item;
    TRY_ASSIGN(const Value row, document_of(poll, last));
    cursor = text_at(row, poll.id);
    if (cursor.empty())
      return fail(Errc::invalid_argument,
                  asked.name +
                      ": cannot request the next page, because the last item has no ID to use as "
                      "the cursor. Set 'next' to the location of the cursor in the response");
  }
  // The list ends if the cursor is "0", which would restart it, or if an empty page repeats the
  // current cursor.
  const bool ends = cursor == "0" || (empty > 0 && cursor == mark.text("cursor"));
  if (cursor.empty() || ends) return std::string{};
  if (empty > empty_pages_max)
    return looped(asked.name + ": the server returned too many consecutive empty pages");
  return json::to_text(Value::object(
      {{"cursor", Value::string(std::move(cursor))}, {"empty", Value::number(empty)}}));
}

Result<std::string> HttpPages::next_number(const HttpPoll& poll, const Mark& mark,
                                           const Request& asked, const Answer& answer) {
  const std::size_t items = count_of(answer.array());
  const std::uint64_t read = mark.number("read", 0) + items;
  const std::uint64_t page = mark.number("page", poll.first_page);
  const std::uint64_t empty = items > 0 ? 0 : mark.number("empty", 0) + 1;
  const bool more = reply_says(answer.reply, poll.more, true);
  const auto total = total_of(poll, answer.reply);
  if (empty > empty_pages_max || (empty > 0 && total && read < *total))
    return looped(asked.name +
                  ": the server returned an empty page although more items were expected. Items "
                  "read so far: " +
                  std::to_string(read));
  const std::uint64_t size = mark.page_size(poll);
  if (size > 0 && items > 0 && (items > size || mark.number("short", 0) != 0))
    return looped(asked.name + ": the pages do not have " + std::to_string(size) +
                  " items each. Set 'page_size' to the number of items that the server returns");
  if (!more && (empty > 0 || (total && read >= *total))) return std::string{};
  const std::string hash = content_hash(answer.array());
  if (empty == 0 && hash == mark.text("hash")) {
    // Some servers return the last page again for every higher page number. If the first page
    // repeats, the server may also have ignored the number.
    if (page > poll.first_page + 1 && !more && !total) return std::string{};
    return looped(asked.name +
                  ": the server returned the same page twice. If it repeats its last page, set "
                  "'total' or 'more'. Otherwise, check the page number parameter");
  }
  Value next = Value::object({{"page", Value::number(page + 1)},
                              {"read", Value::number(read)},
                              {"empty", Value::number(empty)},
                              {"hash", Value::string(hash)}});
  if (more || total) next.set("announced", Value::number(1));
  if (size > 0) {
    next.set("offset", Value::number(mark.number("offset", 0) + size));
    next.set("size", Value::number(size));
    if (items < size) next.set("short", Value::number(1));
  }
  return json::to_text(next);
}

Result<bool> HttpPages::has_more_rows(const HttpPoll& poll, const Query& question,
                                      std::uint64_t offset) {
  const Mark behind{json::to_text(Value::object({{"offset", Value::number(offset)}}))};
  TRY_ASSIGN(const Request asked, request(poll, question, behind));
  TRY_ASSIGN(const Answer answer, ask(poll, asked));
  return answer.has_items();
}

Result<void> HttpPages::check_last_page(const HttpPoll& poll, const Query& question,
                                        const Mark& mark, const Answer& page) {
  const std::string last = question.checks_shifts ? last_id_in(poll, page.array()) : "";
  if (last.empty()) return {};
  TRY_ASSIGN(const Request asked, request(poll, question, mark));
  TRY_ASSIGN(const Answer now, ask(poll, asked));
  if (now.reply.status == 304) return {};
  const auto end = end_of_item(poll, now.array(), last);
  if (!end) return order_changed(asked.name);
  std::size_t index = 0;
  json::Items items{now.array()};
  while (items.at() < *end && items.next()) ++index;
  if (index >= count_of(page.array()) || !items.next()) return {};
  return order_changed(asked.name);
}

Result<void> HttpPages::cut_rows(const HttpPoll& poll, const Query& question, const Mark& mark,
                                 Open& open) {
  if (open.answer.size == 0) return {};
  TRY_ASSIGN(const Cut cut, cut_of(poll, open.answer.array(), mark.text("anchor")));
  open.begin = cut.begin;
  if (poll.paging != HttpPoll::Paging::offset) {
    if (open.next.empty()) return {};
    return fail(Errc::invalid_argument,
                "the setting 'group_by' requires paging = \"offset\", because the rows of one "
                "group can span two pages");
  }
  const std::uint64_t offset = mark.number("offset", 0);
  const std::uint64_t most = mark.number("most", 0);
  const auto total = total_of(poll, open.answer.reply);
  if (cut.rows == 0 || reply_says(open.answer.reply, poll.more, false)) return {};
  // A page shorter than earlier ones may be the last, or the server may just have omitted rows.
  bool follows = total ? offset + cut.rows < *total : most > 0 && cut.rows >= most;
  follows =
      follows || (!total && cut.overlap > 0 && reply_says(open.answer.reply, poll.more, true));
  if (!follows && !total) {
    TRY_ASSIGN(follows, has_more_rows(poll, question, offset + cut.rows));
    if (!follows && cut.rows >= most) TRY(check_last_page(poll, question, mark, open.answer));
  }
  if (!follows) return {};
  if (cut.overlap == 0)
    return fail(Errc::invalid_argument, total && offset > 0
                                            ? "the server stopped returning rows before the end of "
                                              "the list. The total that it reported is " +
                                                  std::to_string(*total)
                                            : "the rows that have the same 'group_by' value do not "
                                              "fit on one page. Increase the page size");
  open.end = cut.end;
  const bool by_id = cut.anchor == last_id_in(poll, open.answer.array());
  open.next =
      json::to_text(Value::object({{"offset", Value::number(offset + cut.overlap)},
                                   {"most", Value::number(std::max<std::uint64_t>(most, cut.rows))},
                                   {"by_id", Value::number(by_id ? 1 : 0)},
                                   {"anchor", Value::string(cut.anchor)}}));
  return {};
}

bool HttpPages::is_page_finished(const json::Items& items) const {
  return items.at() >= open_->end || !json::Items{open_->answer.array(), items.at()}.next();
}

Result<void> HttpPages::complete(const HttpPoll& poll, Value& item) {
  Request& list = open_->request;
  TRY(complete_item(calls_, poll, list.call.target, item));
  if (item.find(incomplete_field) == nullptr || !calls_.met_gateway()) return {};
  list.may_be_past_end = false;
  if (const auto again = ask(poll, list); !again && calls_.met_gateway())
    return fail(Errc::unavailable, again.error().message);
  item.erase(incomplete_field);
  return complete_item(calls_, poll, list.call.target, item);
}

Result<void> HttpPages::take_items(const HttpPoll& poll, json::Items& items,
                                   std::size_t messages_max, Piece& piece) {
  const std::string_view array = open_->answer.array();
  const CompleteItem completion = [&](Value& item) -> Result<void> {
    if (!open_->ambiguous.contains(text_at(item, poll.id))) return complete(poll, item);
    item.set(std::string{incomplete_field},
             Value::string("one response has several different items with its ID. Correct 'id', or "
                           "set 'group_by' or 'version'"));
    return {};
  };
  const MonotonicTime until = calls_.clock().monotonic() + piece_time_max;
  std::size_t bytes = 0;
  while (!is_page_finished(items) && piece.messages.size() < messages_max &&
         bytes < piece_bytes_max) {
    const std::size_t before = items.at();
    auto read = next_message(poll, items, array, open_->end, completion);
    // If a rate limit interrupts the detail requests, the items completed so far are returned.
    if (!read && read.error().code != Errc::invalid_argument && !piece.messages.empty()) {
      items = json::Items{array, before};
      break;
    }
    if (!read) return Failure{std::move(read).error()};
    TRY(check_since(read->since));
    if (!poll.since_is_counter)
      open_->since->add(read->since);
    else if (is_later(read->since, open_->counter))
      open_->counter = read->since;
    // As states, such items would follow each other in every poll, and would never be duplicates.
    if (open_->ambiguous.contains(read->message.id))
      read->message.version = content_hash(read->message.version);
    bytes += read->message.body.size();
    piece.messages.push_back(std::move(read->message));
    if (!poll.details.empty() && calls_.clock().monotonic() >= until) break;
  }
  return {};
}

// Returns the next batch of items from the position `at`. At the start of a page, `at` is the
// page's mark (the text that identifies it). In the middle of a page, it is
// "@<boot_>/<number_>/<byte offset> <mark>". The first two parts identify this object and its open
// page. The offset is used only if they still match.
Result<HttpPages::Piece> HttpPages::read(const HttpPoll& poll, const Query& question,
                                         const std::string& at, std::size_t messages_max) {
  const bool within = at.starts_with('@');
  const std::size_t space = within ? std::min(at.find(' '), at.size() - 1) : 0;
  const std::string page = within ? at.substr(space + 1) : at;
  const auto here = [this] { return "@" + boot_ + "/" + std::to_string(number_) + "/"; };
  std::size_t position = 0;
  if (within && open_ && at.starts_with(here())) {
    TRY_ASSIGN(position, config::parse_integer(at.substr(here().size(), space - here().size())));
  } else {
    TRY(open(poll, question, page));
    position = open_->begin;
  }
  Piece piece;
  piece.unchanged = open_->answer.reply.status == 304;
  json::Items items{open_->answer.array(), position};
  TRY(take_items(poll, items, messages_max, piece));
  piece.since = poll.since_is_counter ? open_->counter : open_->since->value();
  piece.future = open_->since->future(future_margin);
  piece.now = open_->now;
  piece.etag = open_->etag;
  piece.next =
      is_page_finished(items) ? open_->next : here() + std::to_string(items.at()) + " " + page;
  return piece;
}

}  // namespace mainstay::adapters
