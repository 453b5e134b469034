#include "runtime/operations/alerts/message.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/utf8.hpp"
#include "runtime/operations/doctor/runbooks.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::alerts {

namespace {

constexpr std::size_t summary_bytes_max = 240;
constexpr std::size_t detail_bytes_max = 500;

std::string chinese_duration(double seconds) {
  if (seconds >= 2 * 86'400) return fmt::format("{:.0f} 天", seconds / 86'400);
  if (seconds >= 2 * 3'600) return fmt::format("{:.0f} 小时", seconds / 3'600);
  if (seconds >= 120) return fmt::format("{:.0f} 分钟", seconds / 60);
  return seconds >= 2 ? fmt::format("{:.0f} 秒", seconds)
                      : fmt::format("{:.0f} 毫秒", seconds * 1'000);
}

// Formats a finding's parameter in Chinese. The suffix of `name` gives the unit of a number.
std::string chinese_parameter(std::string_view name, const json::Value* value) {
  if (value == nullptr || value->is(json::Type::null)) return "（未知）";
  if (value->is(json::Type::string)) return value->text();
  if (value->is(json::Type::array)) {
    std::string list;
    for (const json::Value& item : value->items())
      list += (list.empty() ? "" : "、") + chinese_parameter(name, &item);
    return list;
  }
  std::string text = json::to_text(*value);
  const double amount = std::abs(std::strtod(text.c_str(), nullptr));
  if (name.ends_with("_bytes")) return doctor::size_text(static_cast<std::uint64_t>(amount));
  if (name.ends_with("_ms")) return chinese_duration(amount / 1'000);
  if (name.ends_with("seconds")) return chinese_duration(amount);
  return text;
}

// Replaces each {name} in the template `rest` with the value of that parameter.
std::string fill(std::string_view rest, const json::Value& params) {
  std::string text;
  for (;;) {
    const std::size_t open = rest.find('{'), close = rest.find('}', open);
    if (close == std::string_view::npos) return text.append(rest);
    const std::string_view name = rest.substr(open + 1, close - open - 1);
    text.append(rest.substr(0, open)).append(chinese_parameter(name, params.find(name)));
    rest.remove_prefix(close + 1);
  }
}

const ChineseFinding* translation_of(const doctor::Problem& problem, bool chinese) {
  const auto all = chinese_findings();
  const auto at = std::ranges::find(all, problem.code, &ChineseFinding::code);
  return chinese && at != all.end() ? &*at : nullptr;
}

std::string headline_of(const Notice& notice, bool chinese) {
  const char* label = chinese ? "警告：" : "WARNING: ";
  const bool critical = notice.problem.severity == doctor::Severity::critical;
  if (critical) label = chinese ? "严重：" : "CRITICAL: ";
  if (notice.status == Notice::Status::reminder)
    label = chinese ? "仍未解决：" : critical ? "STILL CRITICAL: " : "STILL OPEN: ";
  if (notice.status == Notice::Status::resolved) label = chinese ? "已解决：" : "RESOLVED: ";
  return label + notice.summary;
}

std::string details_of(const Message& message, const doctor::Problem& problem) {
  const auto line = [](const char* label, const std::string& text) {
    return label + one_line(text, detail_bytes_max) + "\n";
  };
  const std::string link = runbook_link(message, problem);
  if (const ChineseFinding* chinese = translation_of(problem, message.chinese))
    return line("风险：", fill(chinese->risk, problem.params)) +
           line("处理：", fill(chinese->fix, problem.params)) +
           line("英文详情：", problem.evidence) + line("处置手册：", link);
  return line("Evidence: ", problem.evidence) + line("Risk: ", problem.risk) +
         line("Fix: ", problem.fix) + line("Runbook: ", link);
}

std::string tag_of(const Message& message) {
  return "[Mainstay " + one_line(message.cluster, summary_bytes_max) + "]";
}

// Returns the message text with headlines for the first `listed` notices, and details for the first
// `detailed` notices.
std::string compose(const Message& message, std::size_t listed, std::size_t detailed) {
  const bool chinese = message.chinese;
  std::string text = tag_of(message) + "\n\n";
  if (message.notices.empty())
    text += chinese ? "这是一条测试消息。告警可以送达此渠道，你无需处理。\n\n"
                    : "This is a test. Alerts reach this channel, and no action is needed.\n\n";
  for (std::size_t i = 0; i < listed; ++i) {
    const Notice& notice = message.notices[i];
    text += fmt::format("{} ({})\n", headline_of(notice, chinese), notice.problem.code);
    if (i < detailed && notice.status != Notice::Status::resolved)
      text += details_of(message, notice.problem);
    text += '\n';
  }
  if (const std::size_t more = message.notices.size() - listed; more != 0)
    text += chinese ? fmt::format("另有 {} 项。请运行 mainstay doctor 查看。\n\n", more)
                    : fmt::format("Not shown: {} more. Run `mainstay doctor`.\n\n", more);
  const std::string time = doctor::time_text(message.time);
  return text + (chinese ? fmt::format("由节点 {} 于 {} 发送。", message.node.value, time)
                         : fmt::format("Sent by node {} at {}.", message.node.value, time));
}

// Replaces markup characters with their full-width forms. These look the same to a reader, but do
// not start <at>, <@user>, <a>, @all or [link](target).
std::string without_markup(std::string_view text) {
  std::string plain;
  char before = ' ';
  for (const char c : text) {
    if (c == '<')
      plain += "＜";
    else if (c == '@')
      plain += "＠";
    else if (c == '(' && before == ']')
      plain += "（";
    else
      plain += c;
    before = c;
  }
  return plain;
}

// Shortens the text step by step until it fits `bytes_max`. The details of the first notice are
// dropped last, because they contain the instructions for the most urgent problem.
std::string fitted_text(const Message& message, std::size_t bytes_max, bool is_chat) {
  constexpr std::size_t detailed_max = 20;
  std::size_t listed = message.notices.size(), detailed = std::min(listed, detailed_max);
  for (;;) {
    std::string text = compose(message, listed, detailed);
    if (is_chat) text = without_markup(text);
    if (text.size() <= bytes_max || detailed == 0) return beginning_of(text, bytes_max);
    // Drop the details of one notice. If only the first notice still has details, drop a headline
    // instead, as long as there are others.
    --(detailed == 1 && listed > 1 ? listed : detailed);
  }
}

}  // namespace

std::string one_line(std::string_view text, std::size_t bytes_max) {
  const std::string valid = well_formed(text);
  std::string line;
  for (std::size_t at = 0; at < valid.size() && line.size() <= bytes_max;) {
    const CodePoint point = code_point_at(valid, at);
    // U+2028 and U+2029 are the Unicode line and paragraph separators.
    const bool breaks = point.is_control() || point.value == 0x2028 || point.value == 0x2029;
    append_utf8(line, breaks ? 0x20 : point.value);
    at += point.bytes;
  }
  return line.size() <= bytes_max ? line : beginning_of(line, bytes_max - 3) + "...";
}

std::string summary_of(const doctor::Problem& problem, bool chinese) {
  const ChineseFinding* translation = translation_of(problem, chinese);
  return one_line(translation != nullptr ? fill(translation->found, problem.params)
                                         : problem.subject + ": " + problem.meaning,
                  summary_bytes_max);
}

std::string runbook_link(const Message& message, const doctor::Problem& problem) {
  std::string runbook = doctor::runbook_of(problem.code, problem.params);
  if (message.console_url.empty())
    return message.chinese ? doctor::chinese_runbook_of(problem.code, problem.params) : runbook;
  // For example, "docs/page.md#section" becomes "CONSOLE/#/manual/page/section". The console shows
  // that section in the reader's language.
  const std::size_t hash = runbook.find('#');
  return message.console_url + "/#/manual/" + sys::Path{runbook.substr(0, hash)}.stem().string() +
         (hash == std::string::npos ? "" : "/" + runbook.substr(hash + 1));
}

std::string title_of(const Message& message) {
  const std::string tag = tag_of(message) + " ";
  if (message.notices.empty()) return tag + (message.chinese ? "测试消息" : "Test message");
  const std::size_t more = message.notices.size() - 1;
  return tag + headline_of(message.notices.front(), message.chinese) +
         (more == 0 ? "" : fmt::format(" (+{})", more));
}

std::string mail_text(const Message& message, std::size_t bytes_max) {
  return fitted_text(message, bytes_max, false);
}

std::string chat_text(const Message& message, std::size_t bytes_max) {
  return fitted_text(message, bytes_max, true);
}

}  // namespace mainstay::alerts
