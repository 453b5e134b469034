#include "runtime/operations/alerts/definition.hpp"

#include <algorithm>
#include <initializer_list>
#include <mutex>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/definition_table.hpp"
#include "runtime/base/definition_text.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/alerts/loader.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::alerts {

namespace {

constexpr std::size_t definition_bytes_max = 65'536;
constexpr std::size_t credential_bytes_max = 8'192;
constexpr std::size_t channels_max = 16;
constexpr std::size_t recipients_max = 100;
constexpr std::size_t name_bytes_max = 100;
constexpr std::size_t console_url_bytes_max = 200;

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

// Returns whether `text` is not empty and has only letters, digits and characters of `punctuation`.
bool consists_of(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::ranges::all_of(text, [punctuation](char c) {
    return is_alphanumeric(c) || punctuation.find(c) != std::string_view::npos;
  });
}

// Reads a setting that must be one of `words`, and returns the word's index. If the default
// `otherwise` is empty, the setting is required.
std::size_t read_choice(DefinitionTable& table, const std::string& name,
                        const std::string& otherwise,
                        std::initializer_list<std::string_view> words) {
  const std::string given = lower(table.text(name, otherwise, otherwise.empty()));
  const auto* const at = std::ranges::find(words, given);
  if (at != words.end()) return static_cast<std::size_t>(at - words.begin());
  table.problem(name, fmt::format("expected one of: {}", fmt::join(words, ", ")));
  return 0;
}

// Reads a credential from the file that the setting names. It ignores the line endings and byte
// order marks that editors add.
std::string read_credential(DefinitionTable& table, const std::string& name,
                            const sys::Path& directory) {
  const std::string file = table.text(name, "");
  if (file.empty()) return {};
  const auto content = sys::read_text_file(directory / file, credential_bytes_max);
  if (!content) {
    table.problem(name, content.error().message);
    return {};
  }
  const std::string_view text = trimmed(*content, " \t\r\n");
  if (text.empty() || has_control(text))
    table.problem(name, "the file '" + file + "' must contain one line of UTF-8 text");
  return std::string{text};
}

void check_url(DefinitionTable& table, const std::string& name, const std::string& url) {
  const std::string lowercase_url = lower(url);
  if ((!lowercase_url.starts_with("http://") && !lowercase_url.starts_with("https://")) ||
      has_control(url) || url.find_first_of(" #") != std::string::npos)
    table.problem(name,
                  "expected a URL that starts with https:// or http://, without spaces or '#'");
}

void check_address(DefinitionTable& table, const std::string& name, std::string_view address) {
  constexpr std::size_t address_bytes_max = 254;
  const std::size_t at = address.find('@');
  if (at == std::string_view::npos || address.size() > address_bytes_max ||
      !consists_of(address.substr(0, at), ".!#$%&'*+-/=?^_`{|}~") ||
      !consists_of(address.substr(at + 1), ".-_"))
    table.problem(name, "expected one plain address in each string, such as \"ops@example.org\"");
}

void read_email(DefinitionTable& table, const sys::Path& directory, Channel& channel) {
  const auto server = config::parse_endpoint(table.text("server", "", true));
  if (!server || !consists_of(server->host, ".-_:"))
    table.problem("server", "expected a host and a port, such as \"mail.example.org:587\"");
  enum class Tls : std::uint8_t { starttls, implicit, none };
  const auto mode = static_cast<Tls>(
      // The words are in the order of `Tls`. Port 465 is the standard port for implicit TLS.
      read_choice(table, "tls", server && server->port == 465 ? "implicit" : "starttls",
                  {"starttls", "implicit", "none"}));
  channel.requires_tls = mode != Tls::none;
  if (server) channel.url = (mode == Tls::implicit ? "smtps://" : "smtp://") + to_string(*server);
  channel.user = table.text("user", "");
  channel.secret = read_credential(table, "password_file", directory);
  if (channel.user.empty() != channel.secret.empty())
    table.problem("", "set both 'user' and 'password_file', or neither");
  if (!channel.requires_tls && !channel.secret.empty())
    table.problem("tls", "a password needs TLS. Use \"starttls\" or \"implicit\"");
  channel.from = table.text("from", "", true);
  check_address(table, "from", channel.from);
  const json::Value* to = table.find("to");
  channel.to =
      to != nullptr && to->is(json::Type::string) ? std::vector{to->text()} : table.texts("to");
  if (channel.to.empty() || channel.to.size() > recipients_max)
    table.problem("to", fmt::format("expected 1 to {} addresses", recipients_max));
  for (const std::string& address : channel.to) check_address(table, "to", address);
}

void read_web(DefinitionTable& table, const sys::Path& directory, Channel& channel) {
  const std::string given = table.text("url", "");
  const std::string stored = read_credential(table, "url_file", directory);
  if (given.empty() == stored.empty()) table.problem("", "set either 'url' or 'url_file'");
  channel.url = given.empty() ? stored : given;
  check_url(table, given.empty() ? "url_file" : "url", channel.url);
  if (channel.kind == ChannelKind::dingtalk || channel.kind == ChannelKind::feishu)
    channel.secret = read_credential(table, "secret_file", directory);
  else if (channel.kind != ChannelKind::wecom)
    channel.secret = read_credential(table, "token_file", directory);
  channel.proxy = table.text("proxy", "");
}

Result<Channel> read_channel(const std::string& file, const json::Member& member) {
  const sys::Path directory = sys::Path{file}.parent_path();
  DefinitionTable table{file + ": channels." + member.first, member.second};
  Channel channel;
  channel.name = member.first;
  if (channel.name.empty() || channel.name.size() > name_bytes_max || has_control(channel.name))
    table.problem("", fmt::format("the name must be one line of 1 to {} bytes", name_bytes_max));
  // The words are in the order of `ChannelKind`.
  channel.kind = static_cast<ChannelKind>(read_choice(
      table, "kind", "", {"email", "webhook", "dingtalk", "wecom", "feishu", "heartbeat"}));
  (channel.kind == ChannelKind::email ? read_email : read_web)(table, directory, channel);
  if (const std::string ca = table.text("ca_file", ""); !ca.empty()) {
    channel.ca_file = directory / ca;
    if (const auto read = sys::read_file(channel.ca_file, limits::mib); !read)
      table.problem("ca_file", read.error().message);
  }
  TRY(table.finish());
  return channel;
}

Result<DefinitionPtr> read_definition(const std::string& file, const json::Value& content,
                                      bool skips_broken_channels = false) {
  DefinitionTable table{file + ": ", content};
  Definition made;
  made.hash = tls::sha256_hex(hashed_definition_text(content));
  made.name = table.text("name", "");
  if (made.name.size() > name_bytes_max)
    table.problem("name", fmt::format("expected at most {} bytes", name_bytes_max));
  made.chinese = read_choice(table, "language", "en", {"en", "zh", "zh-cn"}) != 0;
  made.console_url = trimmed(table.text("console_url", ""), "/");
  if (!made.console_url.empty()) check_url(table, "console_url", made.console_url);
  if (made.console_url.size() > console_url_bytes_max)
    table.problem("console_url", fmt::format("expected at most {} bytes", console_url_bytes_max));
  made.delay = table.duration("delay", made.delay, Millis{1'000}, std::chrono::hours{1});
  made.repeat = table.duration("repeat", made.repeat, Millis{60'000}, std::chrono::days{365});
  made.ignore = table.texts("ignore");
  for (const std::string& code : made.ignore)
    if (std::ranges::count(doctor::catalogue(), code, &doctor::Condition::name) == 0)
      table.problem("ignore",
                    fmt::format("a node reports no condition '{}'. See docs/doctor.md", code));
  const json::Value* channels = table.find("channels");
  TRY(table.finish());
  if (channels == nullptr || !channels->is(json::Type::object) || channels->members().empty() ||
      channels->members().size() > channels_max)
    return fail(Errc::invalid_argument,
                fmt::format("{}: expected 1 to {} tables [channels.NAME]", file, channels_max));
  for (const json::Member& member : channels->members()) {
    auto channel = read_channel(file, member);
    if (channel)
      made.channels.push_back(*std::move(channel));
    else if (!skips_broken_channels)
      return Failure{channel.error()};
  }
  return std::make_shared<const Definition>(std::move(made));
}

Result<json::Value> read_toml_file(const std::string& file) {
  TRY_ASSIGN(const std::string text, sys::read_file(file, definition_bytes_max));
  return config::read_table(file, text);
}

// Returns the definition without its invalid channels, or null if no channel for alerts remains. A
// heartbeat channel alone would wrongly suggest that alerts work.
DefinitionPtr read_valid_channels(const std::string& file) {
  const auto content = read_toml_file(file);
  if (!content) return nullptr;
  const auto valid_part = read_definition(file, *content, true);
  const auto takes_messages = [](const Channel& one) { return one.kind != ChannelKind::heartbeat; };
  return valid_part && std::ranges::any_of((*valid_part)->channels, takes_messages) ? *valid_part
                                                                                    : nullptr;
}

}  // namespace

Millis Definition::check_interval() const {
  return std::clamp(delay / 6, Millis{500}, Millis{10'000});
}

Result<DefinitionPtr> load_definition(const std::string& services_directory) {
  if (services_directory.empty()) return DefinitionPtr{};
  const std::string file = sys::Path{services_directory} / definition_file;
  const auto content = read_toml_file(file);
  if (content) return read_definition(file, *content);
  if (content.error().code != Errc::not_found) return Failure{content.error()};
  const std::string misnamed = sys::Path{file}.replace_extension(".toml");
  if (const auto other = read_toml_file(misnamed); other && other->find("channels") != nullptr)
    return fail(Errc::invalid_argument, misnamed + ": rename this file to " + definition_file +
                                            ", because each *.toml file defines a service");
  return DefinitionPtr{};
}

// Returns a function that reloads the definition. If the file is invalid, the function returns the
// error, so that the caller keeps its previous definition.
//
// If no valid definition has been loaded, however, the caller would have no channels at all. The
// function then returns the valid channels of the file as a partial definition. It does so once for
// each distinct partial definition, and returns the error on later calls.
std::function<Result<DefinitionPtr>()> definition_loader(std::string services_directory) {
  struct Known {
    std::mutex mutex;
    // True if the last successful load returned a definition.
    bool is_complete = false;
    DefinitionPtr partial;
  };
  return [directory = std::move(services_directory),
          known = std::make_shared<Known>()]() -> Result<DefinitionPtr> {
    const std::lock_guard lock{known->mutex};
    auto loaded = load_definition(directory);
    if (loaded) {
      known->is_complete = *loaded != nullptr;
      known->partial = nullptr;
    }
    if (loaded || known->is_complete) return loaded;
    const DefinitionPtr valid_part = read_valid_channels(sys::Path{directory} / definition_file);
    if (!valid_part || (known->partial && *valid_part == *known->partial)) return loaded;
    return known->partial = valid_part;
  };
}

}  // namespace mainstay::alerts
