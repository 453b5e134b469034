// Sends one message over SMTP or HTTP.
#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "runtime/alerts/definition.hpp"
#include "runtime/alerts/message.hpp"

namespace mainstay::alerts {

inline constexpr Millis delivery_time_max{20'000};
// A server may check a mail for this long before it confirms it (RFC 5321, 4.5.3.2.6). A sender
// that gives up earlier sends copies.
inline constexpr Millis mail_time_max{600'000};
inline constexpr Millis test_mail_time_max{60'000};

// If a mail server rejects only some recipients, the message is delivered and there is a problem.
struct Delivery {
  bool delivered = false;
  std::string problem;                     // It contains no credential.
  std::vector<std::string> deferred = {};  // The rejected recipients that may accept it later.
};

// The name for EHLO. Strict servers need a domain, so a host without one takes the sender's.
std::string greeting_name(std::string host, const std::string& sender);

// Blocks for at most the times above, or for about a second after a stop request. Any thread.
Delivery deliver(const Channel& channel, const Message& message, const std::stop_token& stop);

}  // namespace mainstay::alerts
