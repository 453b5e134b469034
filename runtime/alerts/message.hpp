// The words of an alert message, in English or Chinese. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/doctor/diagnosis.hpp"

namespace mainstay::alerts {

// One item of a message.
struct Notice {
  enum class Status : std::uint8_t { firing, reminder, resolved };
  Status status = Status::firing;
  std::string id;           // It is the same on all nodes, from the first notice to the last.
  std::string summary;      // The result of summary_of().
  doctor::Problem problem;  // If it is resolved, only its code, severity and subject are set.
};

struct Message {
  std::string cluster;
  NodeId node;
  std::string console_url;  // It is empty if there is no console to link to.
  bool chinese = false;
  WallTime time;
  std::vector<Notice> notices;  // The most urgent is first. A test message has none.
};

// Makes any bytes one line of valid UTF-8. A longer text ends with an ellipsis.
std::string one_line(std::string_view text, std::size_t bytes_max);

std::string summary_of(const doctor::Problem& problem, bool chinese);
std::string runbook_link(const Message& message, const doctor::Problem& problem);
std::string title_of(const Message& message);

// To fit the limit, the text omits the details of the last notices, and then only counts them.
std::string mail_text(const Message& message, std::size_t bytes_max);
// The same, but without the markup for mentions and links that chat services find in plain text.
std::string chat_text(const Message& message, std::size_t bytes_max);

// The texts are templates with parameters such as {node}. They come from the web console.
struct ChineseFinding {
  std::string_view code, found, risk, fix;
};
std::span<const ChineseFinding> chinese_findings();

}  // namespace mainstay::alerts
