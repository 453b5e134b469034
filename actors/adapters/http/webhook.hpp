// The HTTP listener for webhooks. It holds each request open until its message is committed, and
// only then responds with success. If that takes too long, it responds with 503 so that the sender
// retries. A crash therefore loses no acknowledged message.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "actors/adapters/http/signature.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

struct WebhookOptions {
  config::Endpoint listen;
  std::string path;
  // The message type, or a JSON pointer to it. If it is "", the type comes from `type_header` or
  // from the CloudEvent.
  std::string type;
  std::string type_header;
  // A JSON pointer to the ID. If it is "", the ID comes from `id_header`, the CloudEvent or the
  // body's hash, in that order.
  std::string id;
  std::string id_header;
  // A header whose value is unique to a delivery and stays the same in its retries.
  std::string delivery_header;
  std::string subject;  // A JSON pointer to the ordering key.
  SignatureRules signature;
  Millis answer_within{10'000};
  int success = 202;  // The status of a successful response.
  // Accepts the validation request with which a CloudEvents sender asks for permission to deliver.
  bool permits_origins = false;
  // The maximum number of requests that may wait for their commit. Further requests get 503.
  std::size_t waiting_max = 1'000;
  std::size_t body_bytes_max = 1U << 20;
  std::string tls_certificate;
  std::string tls_key;
};

// The class is thread-safe.
class Webhook {
 public:
  // `clock` must outlive the webhook. Errors: those of http::Server::start.
  static Result<std::unique_ptr<Webhook>> start(const WebhookOptions& options,
                                                const sys::Clock& clock);
  ~Webhook();

  config::Endpoint endpoint() const { return server_->endpoint(); }

  // A received message with its sequence number.
  struct Taken {
    std::uint64_t number = 0;
    integration::RawMessage message;
  };
  // Returns the waiting messages with sequence numbers greater than `number`, in arrival order.
  std::vector<Taken> take(std::uint64_t number, std::size_t messages_max);
  // Waits at most `longest` for a message that take() has not returned yet. Returns false on
  // timeout.
  bool wait(Millis longest);
  // Responds with success to all requests up to `number`, whose messages have been committed.
  void acknowledge(std::uint64_t number);

 private:
  struct Waiting {
    Taken taken;
    // This is empty after the request has timed out with 503.
    std::optional<http::Responder> responder;
    MonotonicTime until;
  };

  Webhook(const WebhookOptions& options, const sys::Clock& clock)
      : options_{options}, clock_{clock} {}
  void handle(http::Request request, const http::Responder& responder);
  // Returns an immediate response for an invalid request, a ping or a validation request. Returns
  // nullopt for a request that carries a message.
  std::optional<http::Response> check(const http::Request& request) const;
  // Runs in `expirer_`, and responds with 503 to requests that have waited longer than
  // `answer_within`.
  void expire();

  const WebhookOptions options_;
  const sys::Clock& clock_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Waiting> waiting_;  // `mutex_` guards this member and the next three.
  std::uint64_t last_ = 0;       // The last sequence number that was assigned.
  std::uint64_t given_ = 0;      // The highest sequence number that take() has returned.
  bool stopping_ = false;
  std::thread expirer_;
  std::unique_ptr<http::Server> server_;
};

}  // namespace mainstay::adapters
