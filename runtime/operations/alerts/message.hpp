// Composes the text of an alert message, in English or Chinese. These functions do no I/O.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/doctor/diagnosis.hpp"

namespace mainstay::alerts {

// One item of a message. It reports that a problem has begun, continues or has ended.
struct Notice {
  enum class Status : std::uint8_t { firing, reminder, resolved };
  Status status = Status::firing;
  // Identifies the alert. It is the same on all nodes and in all notices about the alert.
  std::string id;
  std::string summary;      // A one-line description of the problem, in the message's language.
  doctor::Problem problem;  // In a `resolved` notice, only the code, severity and subject are set.
};

struct Message {
  std::string cluster;
  NodeId node;
  std::string console_url;  // It is empty if there is no console to link to.
  bool chinese = false;
  WallTime time;
  std::vector<Notice> notices;  // The most urgent notice is first. A test message has no notices.
};

// Converts arbitrary bytes to one line of valid UTF-8. A text longer than `bytes_max` is cut and
// ends with an ellipsis.
std::string one_line(std::string_view text, std::size_t bytes_max);

std::string summary_of(const doctor::Problem& problem, bool chinese);
// Returns the link to the problem's runbook page in the web console. Without a console, it returns
// the page's path in the documentation.
std::string runbook_link(const Message& message, const doctor::Problem& problem);
std::string title_of(const Message& message);

// Returns the body of an e-mail. If the text exceeds `bytes_max`, the details of the last notices
// are omitted first. If that is not enough, the last notices are replaced by their count.
std::string mail_text(const Message& message, std::size_t bytes_max);
// Like mail_text(), but disables the markup for mentions and links, which chat services interpret
// even in plain text.
std::string chat_text(const Message& message, std::size_t bytes_max);

// The Chinese translation of one kind of finding, taken from the web console. The texts are
// templates with parameters such as {node}.
struct ChineseFinding {
  std::string_view code, found, risk, fix;
};
std::span<const ChineseFinding> chinese_findings();

}  // namespace mainstay::alerts
