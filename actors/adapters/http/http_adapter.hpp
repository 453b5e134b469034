// The adapter `http`: polls a JSON interface, takes webhooks, sends CloudEvents.
// docs/integration/adapters/http.md is for its users.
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
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

// [settings.out.read]: a request for the object that an operation is about, made just before it.
struct HttpRead {
  std::string path;
  json::Value body;                  // If not null, the request is a POST.
  std::optional<std::string> items;  // The pointer to an array that must hold exactly one object.
};

// [[settings.out]]
struct HttpOut {
  std::string type;
  http::Method method = http::Method::post;
  std::string path;     // template
  HttpHeaders headers;  // Their values are templates.
  json::Value body;     // A template. If null, the document is sent.
  std::optional<HttpRead> read;
  bool if_match = false;  // The ETag of what `read` returned is sent.
  Answers answers;
  std::string lookup;        // template of a GET; "": none
  json::Value lookup_body;   // of a POST instead; null: a GET
  std::string lookup_items;  // pointer to the array of results
  // Pointers into a result, each with the template of the value that identifies the operation.
  std::vector<std::pair<std::string, std::string>> lookup_match;
  std::vector<BodySays> lookup_done;  // If set, the identified result must also fit one of these.
  enum class Form : std::uint8_t { structured, binary, plain, empty } form = Form::structured;
  std::string event_type;
  std::string event_source;
};

struct HttpAdapterOptions {
  std::string name;
  std::optional<HttpPlace> place;
  std::vector<HttpPoll> polls;
  std::vector<HttpPoll> observes;
  std::vector<HttpOut> out;
  std::optional<WebhookOptions> webhook;
  bool idempotent = false;
};

class HttpAdapter final : public integration::Adapter,
                          public integration::TestsLookups,
                          public integration::ReportsNotices {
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
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max) override;
  Result<integration::ObservedPage> observe(const std::string& kind,
                                            const std::string& after) override;

  // Opens the listener of the webhook, if there is one; fetch does it too.
  Result<void> open();
  // Where the webhook listens; nothing before.
  std::optional<config::Endpoint> listens() const;

 private:
  Result<json::Value> parse_position(const std::string& text) const;
  bool rewinds(const HttpPoll& poll, json::Value& state, const HttpPages::Piece& piece);
  Result<void> poll_piece(json::Value& position, std::size_t messages_max, integration::Page& page);

  const HttpAdapterOptions options_;
  const sys::Clock& clock_;
  std::unique_ptr<HttpCalls> calls_;
  // They take turns, each in the middle of a page of its own.
  // A poll with detail requests has its own, by type, so that it can continue after a failure.
  std::map<std::string, HttpPages> news_;
  std::optional<HttpPages> past_;
  std::optional<HttpPages> observed_;
  std::map<std::string, LookupEvidence> evidence_;  // by type
  std::vector<integration::Notice> confirmed_;      // Notices that are still to be withdrawn.
  std::unique_ptr<Webhook> webhook_;
  const std::string boot_;  // of this adapter: numbers of webhooks are only worth something in it

  std::map<std::string, std::string> future_;  // By type, the future time that was last logged.
  std::string failing_;  // type of the poll that failed last, until it is through; "": none
  // After a fetch that failed, of which the kit keeps nothing: the position that was given, and
  // where the next fetch from there goes on.
  std::string failed_at_;
  std::string goes_on_at_;
};

Result<std::unique_ptr<integration::Adapter>> make_http_adapter(
    const integration::AdapterContext& context);

}  // namespace mainstay::adapters
