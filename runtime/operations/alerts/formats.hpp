// Builds the e-mail or HTTP request for each kind of alert channel, and interprets the HTTP
// response. These functions do no I/O.
#pragma once

#include <string>
#include <vector>

#include "runtime/operations/alerts/definition.hpp"
#include "runtime/operations/alerts/message.hpp"

namespace mainstay::alerts {

// Returns the headers and the body of an e-mail (RFC 5322), in ASCII.
std::string mail_of(const Channel& channel, const Message& message);

struct WebRequest {
  std::string url;
  std::vector<std::string> headers;
  std::string body;  // If it is empty, the method is GET instead of POST.
};
WebRequest request_of(const Channel& channel, const Message& message);

// Returns the reason why the response does not confirm the delivery, or "" if it does. The body is
// checked too, because the chat services report errors with HTTP status 200.
std::string rejection_in(const Channel& channel, long status, const std::string& body);

}  // namespace mainstay::alerts
