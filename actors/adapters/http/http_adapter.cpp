// A poll repeatedly asks one list of the API for the items that have changed since a saved time. A
// pass is one such query, read to its last page. The polls take turns, one pass each, and every
// fetch() returns one batch of items (a piece).
//
// The read position holds a JSON object (`state`) with up to seven fields for each poll. Two of
// them are the items' modification times, in the server's format:
//
//   since   All items up to this time have been read. It advances only when a pass ends.
//   seen    The latest time read so far, even in mid-pass. It becomes `since` after the pass.
//
// Two fields exist only during a pass:
//
//   next    The page, or the place within a page, at which the pass continues.
//   began   The time at which the pass started, in milliseconds on this node's clock.
//
// Three fields carry facts from one pass to the following one:
//
//   span    The duration of the pass in milliseconds, if it took more than one piece.
//   etag    The ETag of the last response, if that held the whole list.
//   passed  A modification time after the hour that repeats at the end of daylight saving time.
//           It stops repeats_hour() from returning to that hour again.
//
// A query starts at `since` minus `span` and minus the configured `overlap`. For example, with
// `since` at 10:00:00, a span of 20 seconds and an overlap of one minute, it starts at 09:58:40.
// The hub drops the duplicates that result.
//
// Other files do the remaining work:
//
//   HttpCalls         sends requests, and handles credentials and login
//   HttpPages         follows the pages of a list, and returns its items in pieces
//   Webhook           queues pushed messages, and responds to their senders after the commit
//   HighWater         tracks the greatest modification time, and sets future times aside
//   send_operation()  sends an outbound operation, and look_up_operation() checks its outcome
//
// is_later() compares times in the server's own format, and earlier() subtracts a duration from
// such a time.
#include "actors/adapters/http/http_adapter.hpp"

#include <algorithm>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/http/details.hpp"
#include "actors/adapters/http/operations.hpp"
#include "actors/adapters/http/since.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::adapters {

namespace {

using integration::Effect;
using integration::EffectResult;
using integration::Page;
using integration::RawMessage;
using integration::Verdict;
using json::Type;
using json::Value;

constexpr std::size_t observed_max = 1'000;  // The most objects in one page of observe().

// Returns the number of the last webhook message that the position includes. Returns 0 if another
// object has written the position.
Result<std::uint64_t> last_received(const Value& position, const std::string& boot) {
  if (text_at(position, "/hook/boot") != boot) return 0;
  return config::parse_integer(text_at(position, "/hook/number"));
}

std::uint64_t number_of(const Value& state, std::string_view member) {
  return config::parse_integer(text_at(state, "/" + std::string{member})).value_or(0);
}

// Builds the query for a poll's current pass from its saved state.
HttpPages::Query query_of_state(const HttpPoll& poll, const Value& state) {
  const std::string since = text_of(state, "since");
  const Millis span{number_of(state, "span")};
  return {.since = since.empty() ? poll.since_first : earlier(since, poll.overlap + span),
          .until = "",
          .etag = poll.details.empty() ? text_of(state, "etag") : "",
          .checks_shifts = !poll.since_field.empty()};
}

// Returns true if the poll can start a new query with a later `since` instead of requesting the
// next page. That is safer for a list sorted by modification time, because concurrent changes shift
// rows between numbered pages. It is possible only if the new query starts later than the current
// one, even after subtracting the overlap.
bool can_skip(const HttpPoll& poll, const HttpPages::Query& question, const HttpPages::Piece& piece,
              const std::string& seen) {
  // A `next` that starts with '@' points into the middle of the current page.
  const bool is_page = !piece.next.empty() && !piece.next.starts_with('@');
  return poll.ascending && is_page && is_later(earlier(seen, poll.overlap), question.since);
}

// May change `state`: moves `since` and `seen` back, for servers that report local times without
// a zone. At the end of daylight saving time, an hour repeats, so a change at the second 02:10
// sorts before a position at the first 02:50.
//
// During that hour, the position returns to the start of the hour whenever the poll has caught up.
// It returns one last time when an item with a later time shows that the hour is over, and that
// time is saved as `passed`. Returns true if the position was moved back.
//
// A longer overlap would be simpler. However, a list without paging could then return the same old
// items forever.
bool repeats_hour(const HttpPoll& poll, Value& state, bool is_last_page) {
  const std::string since = text_of(state, "since"), seen = text_of(state, "seen");
  // `period` holds the start and the end of the period around a daylight saving change that must be
  // read again.
  const auto period = poll.since_is_counter ? std::nullopt : period_to_repeat(since, poll.overlap);
  if (!period || !is_later(since, period->first) ||
      !is_later(period->second, text_of(state, "passed")))
    return false;
  if (!is_later(period->second, seen))
    state.set("passed", Value::string(seen));
  else if (!is_last_page || is_later(seen, since))
    return false;
  for (const char* name : {"since", "seen"}) state.set(name, Value::string(period->first));
  state.erase("etag");
  return true;
}

// Updates a poll's state after its last page. The pass has read all items that existed when it
// requested the first page. Items that changed during the pass may be on pages that were already
// read, so the next query goes back by the duration of the pass (`span`).
void finish_pass(const HttpPoll& poll, Value& state, const HttpPages::Piece& last,
                 std::uint64_t now) {
  const bool one_answer = text_of(state, "next").empty();
  const std::uint64_t began = number_of(state, "began");
  state.erase("span");
  if (!one_answer && began > 0 && now > began) state.set("span", Value::number(now - began));
  if (last.etag.empty())
    state.erase("etag");
  else
    state.set("etag", Value::string(last.etag));
  const std::string seen = text_of(state, "seen");
  // `since` advances to `seen`, unless repeats_hour() has just moved both times back in `state`.
  if (repeats_hour(poll, state, last.next.empty()) || !is_later(seen, text_of(state, "since")))
    return;
  state.set("since", Value::string(seen));
  // The ETag belongs to a query with the old `since`.
  if (!poll.since_field.empty()) state.erase("etag");
}

}  // namespace

HttpAdapter::HttpAdapter(HttpAdapterOptions options, const sys::Clock& clock)
    : options_{std::move(options)}, clock_{clock}, boot_{random_id()} {
  if (!options_.endpoint) return;
  calls_ = std::make_unique<HttpCalls>(*options_.endpoint, clock_);
  for (auto* pages : {&backfill_reader_, &observed_}) pages->emplace(*calls_);
}

integration::AdapterTraits HttpAdapter::traits() const {
  return {.has_source = !options_.polls.empty() || options_.webhook.has_value(),
          .has_effects = !options_.out.empty(),
          .idempotent = options_.idempotent};
}

std::optional<config::Endpoint> HttpAdapter::listens() const {
  return webhook_ ? std::optional{webhook_->endpoint()} : std::nullopt;
}

// Parses and validates the saved read position. A position is valid only for the server that it
// came from. If the URL has changed, all items are read again. That is safe whether the server was
// replaced or only renamed.
Result<Value> HttpAdapter::parse_position(const std::string& text) const {
  Value at = text.empty() ? Value::object() : json::parse(text).value_or(Value{});
  const Value* polls = at.find("polls");
  const auto is_state = [](const json::Member& poll) { return poll.second.is(Type::object); };
  if (!at.is(Type::object) ||
      (polls != nullptr &&
       (!polls->is(Type::object) || !std::ranges::all_of(polls->members(), is_state))))
    return fail(Errc::invalid_argument,
                "cannot resume reading, because the saved read position is damaged or was written "
                "by a different kind of adapter. Run `mainstay flow position " +
                    options_.name + " --reset` to read from the beginning");
  if (options_.polls.empty()) return at;
  const std::string& url = options_.endpoint->url;
  if (const std::string before = text_of(at, "url"); !before.empty() && before != url) {
    log_warn("adapter",
             "{}: the saved read position belongs to {}, but 'url' is now {}. The adapter reads "
             "all items again from the beginning",
             options_.name, before, url);
    at.erase("polls");
  }
  at.set("url", Value::string(url));
  return at;
}

// Clears `state` and returns true if the saved position lies in the future, for example because the
// server's clock was set back. An unknown number of changes was then missed, so the poll must read
// all items again. The function also logs items whose timestamps lie in the future.
bool HttpAdapter::rewinds(const HttpPoll& poll, Value& state, const HttpPages::Piece& piece) {
  if (std::string& logged = future_[poll.type]; is_later(piece.future, logged)) {
    logged = piece.future;
    log_warn("adapter",
             "{}: an item of type '{}' has the modification time {}, which is in the future. The "
             "item is read, but its time does not move the read position. Correct the time in the "
             "external system. If 'since_field' is not a time, set since_is_counter = true",
             options_.name, poll.type, piece.future);
  }
  HighWater saved{std::max(piece.now, clock_.wall()), poll.since_offset,
                  piece.since.empty() ? poll.since_first : piece.since};
  saved.add(text_of(state, "since"));
  saved.add(text_of(state, "seen"));
  const std::string future = saved.future(poll.overlap + Millis{2'000});
  if (future.empty() || poll.since_is_counter) return false;
  log_warn("adapter",
           "{}: the read position of type '{}' is {}, which is in the future, so changes may have "
           "been missed. The adapter reads all items of this type again",
           options_.name, poll.type, future);
  state = Value::object();
  return true;
}

// Reads the next batch of items from the poll whose turn it is. The position has this form:
//
//   {"url", "turn": "<type>", "hook": {"boot", "number"},
//    "polls": {"<type>": {"since", "seen", "etag", "next", "began", "span", "passed"}}}
//
// "hook" identifies the last webhook message that was returned. `turn` moves to the next poll after
// a poll's last page, and also when a poll fails.
Result<void> HttpAdapter::poll_piece(Value& position, std::size_t messages_max, Page& page) {
  const std::string turn = text_of(position, "turn");
  auto at = std::ranges::find(options_.polls, turn, &HttpPoll::type);
  if (at == options_.polls.end()) at = options_.polls.begin();
  const HttpPoll& poll = *at;
  const bool last = at + 1 == options_.polls.end();
  const Value following = Value::string(last ? options_.polls.front().type : (at + 1)->type);
  if (position.find("polls") == nullptr) position.set("polls", Value::object());
  Value& polls = *position.find("polls");
  if (polls.find(poll.type) == nullptr) polls.set(poll.type, Value::object());
  Value& state = *polls.find(poll.type);

  const std::string next = text_of(state, "next");
  if (next.empty()) state.set("began", Value::number(sys::millis_of(clock_.wall())));
  const HttpPages::Query question = query_of_state(poll, state);
  HttpPages& pages =
      poll_readers_.try_emplace(poll.details.empty() ? "" : poll.type, *calls_).first->second;
  auto piece = pages.read(poll, question, next, messages_max);
  if (!piece) {
    // A link to the next page can expire, for example when the external system restarts. The poll
    // then starts again from `since`.
    if (piece.error().code == Errc::invalid_argument) state.erase("next");
    position.set("turn", following);
    failing_ = poll.type;
    return Failure{std::move(piece).error()};
  }
  page.messages = std::move(piece->messages);
  // rewinds() clears `state` if the saved time lies in the future. The poll then starts again.
  page.more = rewinds(poll, state, *piece);
  if (page.more) return {};
  if (is_later(piece->since, text_of(state, "seen")))
    state.set("seen", Value::string(piece->since));
  // If the list has more items, the next fetch normally continues at `piece->next`. If `skips` is
  // true, the remaining pages are not requested. The same poll starts another query with a later
  // `since` instead, which returns those items.
  const bool skips = can_skip(poll, question, *piece, text_of(state, "seen"));
  if (!piece->next.empty() && !skips) {
    state.set("next", Value::string(piece->next));
    state.erase("etag");  // The first page's ETag does not cover the later pages.
    page.more = true;
    return {};
  }
  if (!piece->unchanged) finish_pass(poll, state, *piece, sys::millis_of(clock_.wall()));
  state.erase("next");
  state.erase("began");
  page.more = skips || !last;
  if (skips) return {};
  position.set("turn", following);
  if (failing_ == poll.type) failing_.clear();
  return {};
}

Result<void> HttpAdapter::open() {
  if (!options_.webhook || webhook_) return {};
  TRY_ASSIGN(webhook_, Webhook::start(*options_.webhook, clock_));
  return {};
}

// Returns the next piece of a poll, followed by queued webhook messages. These names track errors:
//
//   failed       The error of a poll in this call.
//   fails        True if this call returns that error, because it has no messages to return.
//   failing_     The type of the poll that failed last, until that poll completes a pass.
//   failed_at_   The position that the previous call received, if that call returned an error.
//   resume_at_   The position to use instead of `failed_at_`. In it, the next poll has its turn,
//                so that a failing poll does not starve the others.
Result<Page> HttpAdapter::fetch(const std::string& position, std::size_t messages_max) {
  TRY(open());
  TRY_ASSIGN(Value at, parse_position(position == failed_at_ ? resume_at_ : position));
  Page page;
  // A failed poll must not block messages from the webhook.
  std::optional<Error> failed;
  for (std::size_t i = 0; i < options_.polls.size(); ++i) {
    if (const auto polled = poll_piece(at, messages_max, page); !polled) failed = polled.error();
    // If another poll failed in an earlier fetch, an empty result from this poll would make the
    // source appear healthy. In that case, the loop continues with the next poll.
    if (failed || failing_.empty() || !page.messages.empty()) break;
  }
  page.more = page.more || !failing_.empty();
  if (webhook_ && page.messages.size() < messages_max) {
    TRY_ASSIGN(std::uint64_t number, last_received(at, boot_));
    for (Webhook::Taken& taken : webhook_->take(number, messages_max - page.messages.size())) {
      number = taken.number;
      page.messages.push_back(std::move(taken.message));
    }
    Value mark = Value::object();
    mark.set("boot", Value::string(boot_));
    mark.set("number", Value::string(std::to_string(number)));
    if (number > 0) at.set("hook", std::move(mark));
  }
  const bool fails = failed && page.messages.empty();
  failed_at_ = fails ? position : "";
  resume_at_ = fails ? json::to_text(at) : "";
  if (fails) return Failure{*failed};
  page.position = json::to_text(at);
  return page;
}

Result<bool> HttpAdapter::wait_for_news(Millis longest) {
  return webhook_ ? webhook_->wait(longest) : Adapter::wait_for_news(longest);
}

Result<std::vector<Value>> HttpAdapter::decode(const RawMessage& message) {
  TRY_ASSIGN(Value document,
             item_for_mapping(table_of(options_.polls, message.type), message.body));
  std::vector<Value> documents;
  documents.push_back(std::move(document));
  return documents;
}

Result<void> HttpAdapter::acknowledge(const std::string& position) {
  if (!webhook_ || position.empty()) return {};
  TRY_ASSIGN(const Value at, json::parse(position));
  TRY_ASSIGN(const std::uint64_t number, last_received(at, boot_));
  webhook_->acknowledge(number);
  return {};
}

EffectResult HttpAdapter::apply(const Effect& effect) {
  const HttpOut* out = table_of(options_.out, effect.type);
  if (out == nullptr)
    return EffectResult::failed(
        Verdict::refused,
        "the adapter definition has no [[settings.out]] table for the type '" + effect.type + "'");
  return send_operation(*calls_, *out, effect, evidence_[effect.type]);
}

void HttpAdapter::take_applied(const integration::FindApplied& find) {
  // An idempotent system can safely receive an operation twice, so it needs no extra evidence.
  if (options_.idempotent) return;
  for (const HttpOut& out : options_.out) evidence_[out.type].find_applied = find;
}

Result<std::optional<Value>> HttpAdapter::lookup(const Effect& effect) {
  const HttpOut* out = table_of(options_.out, effect.type);
  if (out == nullptr) return std::optional<Value>{};
  LookupEvidence& evidence = evidence_[effect.type];
  // Picks a list that needs no body or placeholders, to test whether the API is reachable.
  for (const auto* lists : {&options_.polls, &options_.observes})
    for (const HttpPoll& list : *lists)
      if (evidence.list_path.empty() && list.body.is(Type::null) &&
          list.path.find('{') == std::string::npos)
        evidence.list_path = list.path;
  return look_up_operation(*calls_, *out, effect, evidence);
}

// Checks that the external system is reachable. A rejected request counts as success, because the
// system has responded.
Result<void> HttpAdapter::probe() {
  if (!options_.endpoint || options_.endpoint->probe.empty()) return Adapter::probe();
  const auto reply = calls_->call({.target = options_.endpoint->probe});
  // An HTML page is acceptable, for example at "/".
  if (reply && reply->status < 300 && is_page(reply->body)) return {};
  const EffectResult answer = judge(reply, false, options_.endpoint->answers, clock_.wall());
  if (answer.verdict != Verdict::transient && answer.verdict != Verdict::unknown) return {};
  return fail(Errc::unavailable, "GET " + options_.endpoint->probe + ": " + answer.detail);
}

Result<void> HttpAdapter::test_access() {
  if (!options_.endpoint) return fail(Errc::unsupported, "the adapter only receives webhooks");
  return calls_->test_access();
}

Result<Page> HttpAdapter::backfill(const integration::Range& range, const std::string& position,
                                   std::size_t messages_max) {
  if (range.type.empty() && options_.polls.size() > 1)
    return fail(Errc::invalid_argument, "the adapter polls several types. Name one with --type");
  const auto at = std::ranges::find_if(options_.polls, [&range](const HttpPoll& poll) {
    return range.type.empty() || poll.type == range.type;
  });
  if (at == options_.polls.end())
    return fail(
        Errc::invalid_argument,
        "the adapter definition has no [[settings.poll]] table for the type '" + range.type + "'");
  TRY_ASSIGN(HttpPages::Piece piece,
             backfill_reader_->read(*at,
                                    {.since = range.from.empty() ? at->since_first : range.from,
                                     .until = range.to,
                                     .checks_shifts = true},
                                    position, messages_max));
  return Page{
      .messages = std::move(piece.messages), .position = piece.next, .more = !piece.next.empty()};
}

Result<integration::ObservedPage> HttpAdapter::observe(const std::string& kind,
                                                       const std::string& after) {
  const auto at = table_of(options_.observes, kind);
  if (at == nullptr)
    return fail(
        Errc::invalid_argument,
        "the adapter definition has no [[settings.observe]] table for the kind '" + kind + "'");
  TRY_ASSIGN(HttpPages::Piece piece,
             observed_->read(*at, {.checks_shifts = true}, after, observed_max));
  integration::ObservedPage page;
  for (RawMessage& message : piece.messages) {
    TRY_ASSIGN(Value document, item_for_mapping(at, message.body));
    page.items.push_back({std::move(message.id), std::move(document)});
  }
  page.next = std::move(piece.next);
  return page;
}

}  // namespace mainstay::adapters
