#include "actors/adapters/mqtt/mqtt_settings.hpp"

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/web/transport.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::mqtt {

namespace {

constexpr std::size_t client_id_bytes_max = 200;

// Reads an MQTT topic. With `filter`, it may contain wildcards.
std::string topic(Settings& from, std::string_view name, bool filter, bool required) {
  std::string text = required ? from.required_text(name) : from.text(name, "");
  if (!filter && text.find_first_of("+#") != std::string::npos)
    from.wrong(name, "expected a topic without the wildcards + and #");
  return text;
}

std::string pointer(Settings& from, std::string_view name, std::string_view otherwise) {
  std::string text = from.text(name, otherwise);
  if (const auto checked = json::check_pointer(text); !checked)
    from.wrong(name, checked.error().message);
  return text;
}

CounterRule read_counters(Settings& from, integration::MissingDeclarations& missing) {
  CounterRule rule;
  rule.type = from.required_text("type");
  rule.counters = take_texts(from, "counters");
  if (rule.counters.empty())
    from.wrong("counters",
               "is required. For each counter, give a field name and the Sparkplug metric to read, "
               "such as good = \"Counters/Good\"");
  rule.context = take_texts(from, "context");
  rule.session = from.text("session", "");
  const auto word = [&from](std::string_view name, const std::vector<std::string_view>& words) {
    return from.value(name) == nullptr ? "" : from.choice(name, "", words);
  };
  const std::string resets = word("resets", {"on_connect", "ignore"});
  if (resets == "on_connect") rule.resets = CounterResets::on_connect;
  if (resets == "ignore") rule.resets = CounterResets::ignore;
  const std::string kind = word("kind", {"running", "final"});
  if (kind == "final") rule.kind = CounterKind::final;
  const std::string falls = word("falls", {"reset", "correction"});
  if (falls == "reset") rule.falls = CounterFalls::reset;
  if (falls == "correction") rule.falls = CounterFalls::correction;
  if (!kind.empty() && (resets == "ignore" || (kind == "final" && !resets.empty())))
    from.wrong("kind", "cannot be used with resets = \"" + resets + "\"");
  if (!falls.empty() && (kind == "final" || resets == "ignore"))
    from.wrong("falls", "applies only to kind = \"running\"");
  if (kind.empty() && resets != "ignore")
    missing.add("[[settings.counters]] of type '" + rule.type + "'",
                R"(Say whether the counters rise piece by piece ("running"), or give each order's )"
                R"(whole count ("final").)",
                R"(kind = "running")");
  return rule;
}

ReportRule read_report(Settings& from) {
  ReportRule rule;
  rule.type = from.required_text("type");
  rule.topic = topic(from, "topic", true, true);
  rule.id = pointer(from, "id", "/id");
  rule.version = pointer(from, "version", "");
  rule.subject = pointer(from, "subject", "");
  rule.acknowledge_topic = topic(from, "acknowledge_topic", false, true);
  return rule;
}

DispatchRule read_dispatch(Settings& from) {
  DispatchRule rule;
  rule.type = from.required_text("type");
  rule.topic = topic(from, "topic", false, true);
  rule.command = from.choice("form", "json", {"json", "command"}) == "command";
  rule.answer_topic = topic(from, "answer_topic", false, true);
  rule.query_topic = topic(from, "query_topic", false, false);
  return rule;
}

ListRule read_list(Settings& from) {
  ListRule rule;
  rule.kind = from.required_text("kind");
  rule.request_topic = topic(from, "request_topic", false, true);
  rule.answer_topic = topic(from, "answer_topic", false, true);
  return rule;
}

}  // namespace

Result<MqttSettings> read_settings(const integration::AdapterContext& context) {
  Settings from{context.settings};
  MqttSettings settings;
  integration::MissingDeclarations missing;
  LinkOptions& link = settings.link;
  link.host = from.required_text("host");
  link.port = static_cast<int>(from.integer("port", 1883, 1, 65535));
  link.username = from.text("username", "");
  const std::string password_file = take_file(from, context.directory, "password_file");
  link.ca_file = take_file(from, context.directory, "ca_file");
  link.certificate_file = take_file(from, context.directory, "certificate_file");
  link.key_file = take_file(from, context.directory, "key_file");
  if (link.certificate_file.empty() != link.key_file.empty())
    from.wrong("key_file", "'key_file' and 'certificate_file' must be set together");
  const bool has_login = !(link.username + password_file + link.certificate_file).empty();
  link.tls = from.has("ca_file") ? !link.ca_file.empty() : has_login;
  if (!link.tls && !link.certificate_file.empty())
    from.wrong("certificate_file", "needs TLS, which ca_file = \"\" turns off");
  link.keepalive_seconds = static_cast<int>(from.integer("keepalive", 10, 5, 3600));
  link.connect_timeout = from.duration("connect_timeout", "5s");
  settings.client_id = from.text("client_id", "mainstay-" + context.name);
  if (settings.client_id.size() > client_id_bytes_max) from.wrong("client_id", "is too long");
  settings.groups = from.texts("groups");
  settings.host_id = from.text("host_id", "");
  settings.equipment = from.text("equipment", "");
  settings.rebirth_every = from.duration("rebirth_every", "2s");
  settings.answer_timeout =
      from.duration("answer_timeout", std::to_string(context.call_timeout.count()) + "ms");
  settings.unacknowledged_max =
      static_cast<std::size_t>(from.integer("unacknowledged_max", 10'000, 1, 1'000'000));
  for (Settings& table : from.tables("counters"))
    settings.counters.push_back(read_counters(table, missing));
  for (Settings& table : from.tables("reports")) settings.reports.push_back(read_report(table));
  for (Settings& table : from.tables("dispatch"))
    settings.dispatches.push_back(read_dispatch(table));
  for (Settings& table : from.tables("lists")) settings.lists.push_back(read_list(table));
  if (!settings.counters.empty() && settings.groups.empty())
    from.wrong("groups", "is required. List the Sparkplug groups whose counters the adapter reads");
  TRY(from.done());
  if (!password_file.empty()) {
    TRY_ASSIGN(link.password, read_secret(password_file));
  }
  TRY(missing.check());
  return settings;
}

}  // namespace mainstay::adapters::mqtt
