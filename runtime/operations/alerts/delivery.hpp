// Sends one alert message to one channel, over SMTP or HTTP.
#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "runtime/operations/alerts/definition.hpp"
#include "runtime/operations/alerts/message.hpp"

namespace mainstay::alerts {

inline constexpr Millis delivery_time_max{20'000};
// A mail server may check a mail for this long before it confirms receipt (RFC 5321, 4.5.3.2.6). A
// sender that times out earlier and retries would deliver duplicates.
inline constexpr Millis mail_time_max{600'000};
inline constexpr Millis test_mail_time_max{60'000};

// The result of one attempt to send a message. If a mail server rejects only some recipients,
// `delivered` is true and `problem` describes the rejection.
struct Delivery {
  bool delivered = false;
  std::string problem;  // The error text, or "". It contains no credentials.
  // The recipients that the mail server rejected with a temporary error (4xx).
  std::vector<std::string> deferred = {};
};

// Returns the host name for the SMTP command EHLO. Strict servers require a domain, so the domain
// of the `sender` address is appended if `host` has none.
std::string greeting_name(std::string host, const std::string& sender);

// Sends the message and waits for the result. The call blocks for at most the timeouts above, or
// for about a second after a stop request. Any thread may call it.
Delivery deliver(const Channel& channel, const Message& message, const std::stop_token& stop);

}  // namespace mainstay::alerts
