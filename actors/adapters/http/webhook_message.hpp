// Interprets a webhook request, which is either a ping or carries a message.
#pragma once

#include <optional>

#include "actors/adapters/http/webhook.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::adapters {

// Returns the response to a ping, which only tests the endpoint, or nullopt for any other request.
// It recognizes the pings of WooCommerce and GitHub. It also echoes the verification tokens of
// Microsoft (validationToken), WebSub (hub.challenge), and Slack and Feishu (url_verification).
std::optional<http::Response> answer_to_ping(const http::Request& request);

// Converts a request into a message. The body may be JSON, an HTML form or one CloudEvent in
// structured or binary mode (HTTP binding 1.0, section 3), and it may be compressed. Any other body
// is passed on unchanged and becomes a dead letter. Errors: invalid_argument if the request
// violates the CloudEvents HTTP binding.
Result<integration::RawMessage> message_of(const http::Request& request,
                                           const WebhookOptions& options);

}  // namespace mainstay::adapters
