#include "runtime/base/config/options.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace mainstay::config {

namespace {

// Checks `value` against a range of the form "low..high". Either bound may be omitted.
template <class Parse, class T>
Result<void> check_range(std::string_view range, Parse parse, const T& value) {
  if (range.empty()) return {};
  const auto dots = range.find("..");
  ASSERT_MSG(dots != std::string_view::npos, "a range in options.def needs '..'");
  const std::string_view low = range.substr(0, dots);
  const std::string_view high = range.substr(dots + 2);
  const bool below = !low.empty() && value < parse(low).value();
  const bool above = !high.empty() && value > parse(high).value();
  if (below || above)
    return fail(Errc::invalid_argument, "the value is outside the range " + std::string{range});
  return {};
}

Result<void> check_choice(std::string_view range, std::string_view text) {
  std::string_view rest = range;
  while (!rest.empty()) {
    const auto bar = rest.find('|');
    if (rest.substr(0, bar) == text) return {};
    rest = bar == std::string_view::npos ? std::string_view{} : rest.substr(bar + 1);
  }
  return fail(Errc::invalid_argument,
              "'" + std::string{text} + "' is not one of " + std::string{range});
}

template <Kind kind>
Result<typename ValueOf<kind>::Type> parse_value(std::string_view text, std::string_view range) {
  if constexpr (kind == Kind::integer) {
    TRY_ASSIGN(const auto value, parse_integer(text));
    TRY(check_range(range, parse_integer, value));
    return value;
  } else if constexpr (kind == Kind::size) {
    TRY_ASSIGN(const auto value, parse_size(text));
    TRY(check_range(range, parse_size, value));
    return value;
  } else if constexpr (kind == Kind::duration) {
    TRY_ASSIGN(const auto value, parse_duration(text));
    TRY(check_range(range, parse_duration, value));
    return value;
  } else if constexpr (kind == Kind::boolean) {
    return parse_boolean(text);
  } else if constexpr (kind == Kind::peers) {
    return parse_peers(text);
  } else if constexpr (kind == Kind::address) {
    if (text.empty()) return std::string{};
    TRY_ASSIGN(const Endpoint endpoint, parse_endpoint(text));
    return to_string(endpoint);
  } else if constexpr (kind == Kind::choice) {
    TRY(check_choice(range, text));
    return std::string{text};
  } else {
    return std::string{text};
  }
}

constexpr std::array table{
#define X(field, name, kind, default_text, range, restart, sentence)       \
  Option{name,                                                             \
         Kind::kind,                                                       \
         default_text,                                                     \
         range,                                                            \
         restart,                                                          \
         sentence,                                                         \
         [](Config& config, std::string_view text) -> Result<void> {       \
           TRY_ASSIGN(config.field, parse_value<Kind::kind>(text, range)); \
           return {};                                                      \
         }},
#include "runtime/base/config/options.def"
#undef X
};

bool quoted_in_toml(Kind kind) {
  return kind != Kind::integer && kind != Kind::boolean;
}

std::string_view section_of(std::string_view name) {
  return name.substr(0, name.find('.'));
}

std::string_view key_of(std::string_view name) {
  return name.substr(name.find('.') + 1);
}

constexpr const char* example_head =
    R"(# Example configuration for mainstayd. Options that are commented out show their default.
# You can also set an option with an environment variable or a flag. For api.listen, these are
# MAINSTAY_API_LISTEN and --api-listen. A flag overrides the variable, which overrides this file.
#
# This example enables TLS and tokens for the API. To create the certificate and the first token:
#   mainstay certs init-ca
#   mainstay certs api api --host 127.0.0.1
#   cp certs/api.pem certs/api.key /etc/mainstay/  # readable by the user that runs the node
#   mainstay token bootstrap
# The last command prints the token and a bootstrap_token_hash line. Add that line to the [auth]
# section below. Then start the node and test it:
#   curl --cacert certs/ca.pem -H 'Authorization: Bearer TOKEN' https://127.0.0.1:7400/v1/cluster
)";

// The options that the example file sets explicitly instead of showing their defaults. A node needs
// an ID, and a user who copies the file should start with TLS and tokens enabled.
constexpr std::array<std::pair<std::string_view, std::string_view>, 4> example_settings{{
    {"node.id", "1"},
    {"api.tls_certificate", "/etc/mainstay/api.pem"},
    {"api.tls_key", "/etc/mainstay/api.key"},
    {"auth.enabled", "true"},
}};

std::string example_entry(const Option& option) {
  std::string text = "# " + std::string{option.sentence} + "\n";
  if (!option.range.empty()) text += "# Range: " + std::string{option.range} + "\n";
  if (option.kind == Kind::peers) {
    for (const char* node : {"1", "2", "3"})
      text += std::string{"# [[cluster.peers]]\n# id = "} + node + "\n# peer = \"10.0.0." + node +
              ":7401\"\n# api = \"10.0.0." + node + ":7400\"\n";
    return text;
  }
  const auto setting = std::find_if(example_settings.begin(), example_settings.end(),
                                    [&](const auto& each) { return each.first == option.name; });
  const bool is_set = setting != example_settings.end();
  const std::string value{is_set ? setting->second : option.default_text};
  const char* quote = quoted_in_toml(option.kind) ? "\"" : "";
  return text + (is_set ? "" : "# ") + std::string{key_of(option.name)} + " = " + quote + value +
         quote + "\n";
}

std::string upper_with_underscores(std::string_view name) {
  std::string text{name};
  for (char& c : text) c = c == '.' ? '_' : static_cast<char>(std::toupper(c));
  return text;
}

}  // namespace

std::span<const Option> options() {
  return table;
}

const Option* find_option(std::string_view name) {
  auto at = std::find_if(table.begin(), table.end(),
                         [&](const Option& option) { return option.name == name; });
  return at == table.end() ? nullptr : &*at;
}

std::string_view nearest_option(std::string_view name) {
  std::string_view nearest;
  // A suggestion may differ by at most three edits, or by a third of the name's length if that is
  // more.
  std::size_t best = std::max<std::size_t>(3, name.size() / 3) + 1;
  for (const Option& option : table) {
    // A key that is written without its section also counts as similar.
    const std::size_t distance =
        std::min(edit_distance(name, option.name), edit_distance(name, key_of(option.name)) + 1);
    if (distance < best) {
      best = distance;
      nearest = option.name;
    }
  }
  return nearest;
}

std::string environment_name(std::string_view option) {
  return "MAINSTAY_" + upper_with_underscores(option);
}

std::string flag_name(std::string_view option) {
  std::string text = "--" + std::string{option};
  for (char& c : text)
    if (c == '.' || c == '_') c = '-';
  return text;
}

std::string example_file() {
  std::string text = example_head;
  std::string_view section;
  std::string peers;  // [[cluster.peers]] opens a new table, so it must come last in its section.
  for (const Option& option : table) {
    if (section_of(option.name) != section) {
      text += std::exchange(peers, "");
      section = section_of(option.name);
      text += "\n[" + std::string{section} + "]\n";
    }
    (option.kind == Kind::peers ? peers : text) += example_entry(option);
  }
  return text + peers;
}

std::string options_document() {
  std::string text =
      "# Configuration reference\n\n`mainstayd` reads its configuration from one TOML file. This "
      "example checks a file without starting the node:\n\n```sh\nmainstayd --config "
      "/etc/mainstay/mainstayd.toml --check-config\n```\n\nIf an option is unknown or has an "
      "invalid value, the node does not start. The error shows the file, the line and the expected "
      "value.\nTo print an example file with all options, run `mainstayd --example-config`.\n\n## "
      "Set an option\n\nYou can set each option in three ways. A flag overrides an environment "
      "variable, and an environment variable overrides the file.\n\n| Source | Example for "
      "`api.listen` |\n|---|---|\n| Flag | `--api-listen 0.0.0.0:7400` |\n| Environment variable | "
      "`MAINSTAY_API_LISTEN=0.0.0.0:7400` |\n| File | `listen = \"0.0.0.0:7400\"` in the section "
      "`[api]` |\n\nWrite sizes with `B`, `KiB`, `MiB`, `GiB` or `TiB`. Write durations with `ms`, "
      "`s`, `m` or `h`.\n\nAfter you change an option, restart the node. The node reloads "
      "certificate and key files automatically when their content changes.\n\n## Options\n\n| "
      "Option | Type | Default | Range | Environment variable | Description "
      "|\n|---|---|---|---|---|---|\n";
  for (const Option& option : table) {
    auto code = [](std::string_view value) {
      if (value.empty()) return std::string{};
      std::string escaped;  // An unescaped '|' would end the table cell.
      for (const char c : value) escaped += c == '|' ? std::string{"\\|"} : std::string{c};
      return "`" + escaped + "`";
    };
    text += "| `" + std::string{option.name} + "` | " + std::string{to_string(option.kind)} +
            " | " + code(option.default_text) + " | " + code(option.range) + " | `" +
            environment_name(option.name) + "` | " + std::string{option.sentence} + " |\n";
  }
  text +=
      "\n## List the nodes of the cluster\n\nIn the file, add one `[[cluster.peers]]` table for "
      "each node:\n\n```toml\n[[cluster.peers]]\nid = 1\npeer = \"10.0.0.1:7401\"\napi = "
      "\"10.0.0.1:7400\"\n```\n\nIn an environment variable or a flag, separate the nodes with "
      "commas: `1@10.0.0.1:7401/api=10.0.0.1:7400,2@…`.\n";
  return text;
}

}  // namespace mainstay::config
