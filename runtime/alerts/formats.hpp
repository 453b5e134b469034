// What each kind of channel receives, and how it confirms a message. Pure.
#pragma once

#include <string>
#include <vector>

#include "runtime/alerts/definition.hpp"
#include "runtime/alerts/message.hpp"

namespace mainstay::alerts {

// The headers and the body of an e-mail (RFC 5322), in ASCII.
std::string mail_of(const Channel& channel, const Message& message);

struct WebRequest {
  std::string url;
  std::vector<std::string> headers;
  std::string body;  // If it is empty, the method is GET instead of POST.
};
WebRequest request_of(const Channel& channel, const Message& message);

// Why the response is no confirmation, or "". The chat services report errors with status 200.
std::string rejection_in(const Channel& channel, long status, const std::string& body);

}  // namespace mainstay::alerts
