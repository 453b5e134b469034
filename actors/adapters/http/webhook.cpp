#include "actors/adapters/http/webhook.hpp"

#include <algorithm>

#include "actors/adapters/http/webhook_message.hpp"

namespace mainstay::adapters {

namespace {

using json::Value;

constexpr Millis expire_interval{100};

http::Response refusal(int status, const std::string& detail) {
  Value body = Value::object();
  body.set("title", Value::string(std::string{http::reason_of(status)}));
  body.set("detail", Value::string(detail));
  http::Response response = http::json_response(status, json::to_text(body));
  response.content_type = "application/problem+json";
  if (status == 503) response.headers.emplace_back("Retry-After", "5");
  return response;
}

// Returns the response that permits a CloudEvents sender to deliver (HTTP 1.1 Web Hooks for Event
// Delivery 1.0, section 4).
http::Response permission(const std::string& origin) {
  http::Response response{.status = 200};
  response.headers = {
      {"Allow", "POST"}, {"WebHook-Allowed-Origin", origin}, {"WebHook-Allowed-Rate", "*"}};
  return response;
}

}  // namespace

Result<std::unique_ptr<Webhook>> Webhook::start(const WebhookOptions& options,
                                                const sys::Clock& clock) {
  std::unique_ptr<Webhook> made{new Webhook{options, clock}};
  http::ServerOptions server;
  server.listen = options.listen;
  server.threads = 1;
  server.body_bytes_max = options.body_bytes_max;
  server.tls_certificate = options.tls_certificate;
  server.tls_key = options.tls_key;
  Webhook* self = made.get();
  TRY_ASSIGN(made->server_,
             http::Server::start(server, clock,
                                 [self](http::Request request, const http::Responder& responder) {
                                   self->handle(std::move(request), responder);
                                 }));
  made->expirer_ = std::thread{[self] { self->expire(); }};
  return made;
}

Webhook::~Webhook() {
  {
    const std::lock_guard lock{mutex_};
    stopping_ = true;
    for (Waiting& each : waiting_)
      if (each.responder)
        each.responder->answer(
            refusal(503, "the adapter is stopping on this node. Retry the request"));
    waiting_.clear();
  }
  changed_.notify_all();
  if (expirer_.joinable()) expirer_.join();
  if (server_) server_->stop(Millis{1'000});
}

std::optional<http::Response> Webhook::check(const http::Request& request) const {
  if (request.path() != options_.path) return refusal(404, "there is no webhook at this path");
  const std::string origin = header_of(request, "WebHook-Request-Origin");
  if (options_.permits_origins && request.method == http::Method::options && !origin.empty())
    return permission(origin);
  if (auto answer = answer_to_ping(request)) return answer;
  if (request.method != http::Method::post)
    return refusal(405, "the webhook accepts only POST requests");
  if (options_.signature.keys.empty()) return std::nullopt;
  const auto wrong = wrong_signature(request, options_.signature, clock_.wall());
  return wrong ? std::optional{refusal(401, *wrong)} : std::nullopt;
}

void Webhook::handle(http::Request request, const http::Responder& responder) {
  if (auto refused = check(request)) {
    responder.answer(std::move(*refused));
    return;
  }
  auto message = message_of(request, options_);
  if (!message) {
    responder.answer(refusal(400, message.error().message));
    return;
  }
  {
    const std::lock_guard lock{mutex_};
    if (stopping_ || waiting_.size() >= options_.waiting_max) {
      responder.answer(refusal(
          503, "too many webhook requests are waiting to be processed. Retry the request later"));
      return;
    }
    waiting_.push_back(
        {{++last_, *std::move(message)}, responder, clock_.monotonic() + options_.answer_within});
  }
  changed_.notify_all();
}

void Webhook::expire() {
  std::unique_lock lock{mutex_};
  while (!stopping_) {
    changed_.wait_for(lock, expire_interval);
    const MonotonicTime now = clock_.monotonic();
    for (Waiting& each : waiting_) {
      if (!each.responder || each.until > now) continue;
      each.responder->answer(refusal(
          503, "the cluster has not yet confirmed that it stored the message. Retry the request"));
      each.responder.reset();
    }
    // Removes the messages whose requests have timed out, because their senders retry. A message
    // that take() has already passed to the hub is kept, because it may still be committed.
    std::erase_if(waiting_, [this](const Waiting& each) {
      return !each.responder && each.taken.number > given_;
    });
  }
}

bool Webhook::wait(Millis longest) {
  std::unique_lock lock{mutex_};
  return changed_.wait_for(
      lock, longest, [this] { return !waiting_.empty() && waiting_.back().taken.number > given_; });
}

std::vector<Webhook::Taken> Webhook::take(std::uint64_t number, std::size_t messages_max) {
  std::vector<Taken> taken;
  const std::lock_guard lock{mutex_};
  for (const Waiting& each : waiting_) {
    if (taken.size() == messages_max) break;
    if (each.taken.number <= number) continue;
    taken.push_back(each.taken);
    given_ = std::max(given_, each.taken.number);
  }
  return taken;
}

void Webhook::acknowledge(std::uint64_t number) {
  const std::lock_guard lock{mutex_};
  while (!waiting_.empty() && waiting_.front().taken.number <= number) {
    if (waiting_.front().responder)
      waiting_.front().responder->answer({.status = options_.success});
    waiting_.pop_front();
  }
}

}  // namespace mainstay::adapters
