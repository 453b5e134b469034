// The `http` adapter polls a JSON API, receives webhooks, and sends outbound operations as
// CloudEvents or plain requests. See docs/integration/adapters/http.md.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/http/absence.hpp"
#include "actors/adapters/http/http_calls.hpp"
#include "actors/adapters/http/pages.hpp"
#include "actors/adapters/http/webhook.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

// The table [settings.out.read]. It describes a request that fetches the affected object just
// before an operation is sent.
struct HttpRead {
  std::string path;
  json::Value body;  // If not null, the request is a POST.
  // A JSON pointer to an array that must hold exactly one object.
  std::optional<std::string> items;
};

// One [[settings.out]] table, which describes how outbound operations of one type are sent. The
// lookup is a request that checks whether an operation was applied.
struct HttpOut {
  std::string type;
  http::Method method = http::Method::post;
  std::string path;     // The template for the request's path.
  HttpHeaders headers;  // The header values are templates.
  json::Value body;  // The template for the body. If it is null, the operation's document is sent.
  std::optional<HttpRead> read;
  bool if_match = false;  // Sends the ETag from the `read` request as If-Match.
  Answers answers;
  std::string lookup;        // The template for the lookup's path, or "" if there is no lookup.
  json::Value lookup_body;   // The lookup is a POST with this body, or a GET if this is null.
  std::string lookup_items;  // A JSON pointer to the array of results in the lookup's response.
  // Identifies the operation among the lookup's results. Each pair has a JSON pointer into a
  // result, and the template of the expected value.
  std::vector<std::pair<std::string, std::string>> lookup_match;
  // If this is not empty, the identified result must also match one of these rules. For example, a
  // rule can require the status "confirmed".
  std::vector<BodyPattern> lookup_done;
  // The form of the request's body. `structured` is a CloudEvent in JSON, and `binary` puts the
  // CloudEvent attributes into headers. `plain` sends only the data, and `empty` sends no body.
  enum class Form : std::uint8_t { structured, binary, plain, empty } form = Form::structured;
  std::string event_type;
  std::string event_source;
  // The fields of the response to keep, as pairs of a name and a JSON pointer. Without this
  // setting, the whole response is kept if it fits.
  std::optional<std::vector<std::pair<std::string, std::string>>> receipt;
};

struct HttpAdapterOptions {
  std::string name;
  std::optional<HttpEndpoint> endpoint;
  std::vector<HttpPoll> polls;
  std::vector<HttpPoll> observes;
  std::vector<HttpOut> out;
  std::optional<WebhookOptions> webhook;
  bool idempotent = false;
};

class HttpAdapter final : public integration::ExtendedAdapter {
 public:
  // `clock` must outlive this.
  HttpAdapter(HttpAdapterOptions options, const sys::Clock& clock);

  integration::AdapterTraits traits() const override;
  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max) override;
  Result<bool> wait_for_news(Millis longest) override;
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override;
  Result<void> acknowledge(const std::string& position) override;
  integration::EffectResult apply(const integration::Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override;
  void take_applied(const integration::FindApplied& find) override;
  Result<void> probe() override;
  Result<void> test_access() override;
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max) override;
  Result<integration::ObservedPage> observe(const std::string& kind,
                                            const std::string& after) override;

  // Starts the webhook's listener, if one is configured. fetch() also does this.
  Result<void> open();
  // Returns the webhook's address, or nullopt if it is not listening.
  std::optional<config::Endpoint> listens() const;

 private:
  // Parses the read position. The saved state of the polls is dropped if the URL has changed.
  Result<json::Value> parse_position(const std::string& text) const;
  // Clears the poll's `state` and returns true if its saved time lies in the future. The poll then
  // reads all items again.
  bool rewinds(const HttpPoll& poll, json::Value& state, const HttpPages::Piece& piece);
  // Reads the next batch of items from the poll whose turn it is, and advances `position`.
  Result<void> poll_piece(json::Value& position, std::size_t messages_max, integration::Page& page);

  const HttpAdapterOptions options_;
  const sys::Clock& clock_;
  std::unique_ptr<HttpCalls> calls_;
  // The objects that read paged lists. Polls, backfills and reconciliations have separate readers,
  // because each may be in the middle of a page.
  //
  // In `poll_readers_`, most polls share the reader with the key "". A poll that makes extra
  // requests per item has its own reader, keyed by its type, so that it can continue after a
  // failure.
  std::map<std::string, HttpPages> poll_readers_;
  std::optional<HttpPages> backfill_reader_;
  std::optional<HttpPages> observed_;
  // For each operation type, the facts that help to decide whether a lookup's "not found" is
  // reliable.
  std::map<std::string, LookupEvidence> evidence_;
  std::unique_ptr<Webhook> webhook_;
  // A random ID of this object. Received webhook messages are numbered in memory, and the read
  // position stores the last number together with this ID. A number from another object is ignored.
  const std::string boot_;

  // For each poll type, the last modification time in the future that was logged. It prevents
  // repeated warnings.
  std::map<std::string, std::string> future_;
  // The type of the poll that failed last, until that poll has read its whole list again. It is ""
  // otherwise.
  std::string failing_;
  // The hub stores no position after a failed fetch, so the next fetch would repeat the failing
  // poll and starve the others. If a fetch gets the position `failed_at_` again, it therefore
  // continues from `resume_at_`, in which it is the next poll's turn.
  std::string failed_at_;
  std::string resume_at_;
};

Result<std::unique_ptr<integration::Adapter>> make_http_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_http_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
