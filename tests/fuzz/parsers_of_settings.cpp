// Fuzz targets for the definition files that operators write, and for the small values inside
// definitions and messages.
#include <map>
#include <sstream>

#include "actors/adapters/folder/names.hpp"
#include "actors/adapters/http/http_calls.hpp"
#include "actors/adapters/http/since.hpp"
#include "actors/adapters/mqtt/arrivals.hpp"
#include "actors/adapters/mqtt/production.hpp"
#include "actors/adapters/odbc/column.hpp"
#include "actors/adapters/odbc/poll_position.hpp"
#include "actors/adapters/postgres/hosts.hpp"
#include "actors/adapters/postgres/outbox_history.hpp"
#include "actors/adapters/sql/column_fit.hpp"
#include "actors/adapters/tryton/json_rpc.hpp"
#include "actors/adapters/tryton/position.hpp"
#include "actors/adapters/tryton/tryton_adapter.hpp"
#include "actors/backup/schedule.hpp"
#include "actors/service_host/definition.hpp"
#include "actors/services/services.hpp"
#include "runtime/api/oidc/settings.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/http_date.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/sla_report.hpp"
#include "runtime/daemon/adapter_kinds.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/status/secrets.hpp"
#include "runtime/integration/mapping/dates.hpp"
#include "runtime/net/remote/sftp.hpp"
#include "runtime/net/remote/ssh_keys.hpp"
#include "runtime/net/tls/identity.hpp"
#include "runtime/operations/alerts/definition.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/storage/s3_address.hpp"
#include "runtime/operations/backup/storage/s3_storage.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/schema/schema.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/service_unit.hpp"
#include "tests/fuzz/parsers.hpp"

namespace mainstay::fuzz {

namespace {

// Returns the example definitions under `folder` as samples. Comments are removed, because most
// mutations would be wasted on them. Placeholders are replaced with valid keys.
Samples definitions_below(const std::string& folder, const std::string& first_line = "") {
  const backup::SecretKey key{std::string(32, 'k')};
  Samples definitions;
  for (const std::string& file : files_below(folder, ".toml")) {
    std::string& text = definitions.emplace_back(first_line);
    std::istringstream lines{file};
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with("recipients ="))
        line = "recipients = ['" + key.recipient().text() + "']";
      if (line.starts_with("identity = \"/"))
        line = "identity = '" + save("key", key.text()).string() + "'";
      if (const std::size_t at = line.find("_file = "); at != line.npos)
        line = line.substr(0, at) + "_file = \"secret\"";
      if (!line.empty() && line[0] != '#') text += line + "\n";
    }
  }
  return definitions;
}

// A contract must fit its mapping, so the definition gets the mappings of the first example folder
// with which it is valid.
std::optional<integration::AdapterDefinition> with_example_mappings(
    const json::Value& table, const integration::AdapterKinds& kinds) {
  static const auto folders = [] {
    std::map<std::string, std::map<std::string, std::string>> all;
    for (const auto& file :
         std::filesystem::recursive_directory_iterator{MAINSTAY_SOURCE "/config/examples/adapters"})
      if (file.path().extension() == ".json")
        all[file.path().parent_path()][file.path().filename()] =
            sys::read_file(file.path(), limits::mib).value();
    return all;
  }();
  for (const auto& folder : folders) {
    auto definition = integration::parse_definition(
        "a", table,
        [&folder](const std::string& name) -> Result<std::string> {
          const auto found = folder.second.find(name);
          if (found == folder.second.end()) return fail(Errc::not_found, name);
          return found->second;
        },
        kinds);
    if (definition) return *std::move(definition);
  }
  return std::nullopt;
}

// Like --check-config, this creates the adapter without starting it. It loads no library.
bool feed_adapter(const std::string& text) {
  const auto table = config::read_table("a.toml", text);
  if (!table) return false;
  integration::AdapterKinds kinds;
  daemon::add_built_in_kinds(kinds);
  kinds.add("tryton", adapters::make_tryton_adapter, adapters::describe_tryton_adapter);
  const json::Value* settings = table->find("settings");
  integration::definition_without_secrets(
      *table, kinds.capabilities_of(text_of(*table, "kind"),
                                    settings != nullptr ? *settings : json::Value::object()));
  const auto definition = with_example_mappings(*table, kinds);
  return definition && kinds.make(definition->kind, {"a", definition->settings,
                                                     definition->effects.call_timeout, scratch()});
}

bool feed_service(const std::string& text) {
  const auto table = config::read_table("s.toml", text);
  if (!table) return false;
  const auto definition = service_host::parse_definition("s", *table);
  if (!definition) return false;
  service::Kinds kinds;
  services::add_built_in_kinds(kinds);
  const auto kind = kinds.find(definition->kind);
  return kind && kind->check(definition->settings);
}

bool feed_alerts(const std::string& text) {
  save(alerts::definition_file, text);
  return alerts::load_definition(scratch()).has_value();
}

bool feed_sign_in(const std::string& text) {
  save(oidc::settings_file, text);
  return oidc::load_settings(scratch()).has_value();
}

bool feed_schema(const std::string& input) {
  const auto [text, document] = split_input(input);
  const auto schema = record::Schema::compile(json::parse(text).value_or(json::Value{}));
  return schema && !(*schema)->check(json::parse(document).value_or(json::Value{}));
}

bool feed_credentials(const std::string& text) {
  const auto file = save("credentials", text);
  return backup::read_s3_credentials(file) || backup::read_key_file(file) ||
         remote::private_key_problem(text).empty() ||
         !remote::host_keys_of(text, "host:2222").lines.empty();
}

const ZonePtr& berlin() {
  static const ZonePtr zone = find_zone("Europe/Berlin").value();
  return zone;
}

bool feed_date(const std::string& input) {
  const auto [text, date] = split_input(input);
  const auto pattern = integration::DatePattern::parse(text);
  if (!pattern) return false;
  bool is_date = false;
  for (const integration::DateForm& form : {integration::DateForm{*pattern, berlin(), {}, {}},
                                            {*pattern, {}, {}, {}},
                                            {{}, {}, *pattern, berlin()}})
    if (integration::check_form(form) && integration::date_text(date, form)) is_date = true;
  return is_date;
}

bool feed_time(const std::string& text) {
  const WallTime now{std::chrono::years{57}};
  adapters::HighWater water{now, {}, ""};
  water.add(text);
  water.future(Millis{1});
  adapters::is_later(text, water.value());
  std::ignore = adapters::check_since(text);
  adapters::earlier(text, Millis{60'000});
  adapters::period_to_repeat(text, Millis{60'000});
  const std::string sortable = adapters::sortable_since(text, "2026-01-02T03:04:05Z");
  adapters::tryton::earlier(text, Millis{60'000});
  const auto schedule = services::Schedule::parse(text, berlin());
  if (schedule) ASSERT(schedule->next(now) > now);
  const bool has_millis = adapters::millis_since_1970(sortable).has_value();
  return time_of(text) || parse_http_date(text) || offset_of(text) ||
         cluster::service_levels::month_of(text) || schedule || has_millis;
}

bool feed_address(const std::string& input) {
  const auto [url, other] = split_input(input);
  adapters::valid_target(url);
  adapters::postgres::Hosts{url, "", other}.leave_out("a", "1");
  integration::without_secrets(json::Value::string(url));
  std::ignore = adapters::tryton::parse_url(url);
  const auto bucket =
      url.starts_with("s3://")
          ? backup::S3Address::of({.url = url, .endpoint = other, .credentials_file = "file"})
          : fail(Errc::invalid_argument, "");
  if (bucket) bucket->redirected(other + "/bucket/plant/a", "a");
  return bucket || adapters::parse_url(url) || remote::check_sftp_url(url) ||
         tls::identity_of_uri(url);
}

bool feed_template(const std::string& text) {
  static const integration::Effect effect{"k", "t", "s",
                                          json::parse(R"({"a":"x/y","b":[1]})").value()};
  adapters::matches(text, "orders-2026.csv");
  adapters::name_of_archived(adapters::utf8_name(text));
  adapters::archive_name(text, adapters::content_hash(text));
  std::ignore = adapters::mqtt::filled_topic(text, effect.document);
  const auto fillings = adapters::fillings_of(effect);
  std::ignore = adapters::fill_body(json::Value::string(text), adapters::as_text(fillings));
  const bool is_path = adapters::check_path_template(text) && adapters::fill_path(text, fillings);
  return (adapters::check_template(text) && adapters::fill_template(text, effect)) || is_path;
}

bool feed_position(const std::string& input) {
  const auto [first, extension] = split_input(input);
  const std::string text = integration::join_position({first, extension});
  std::vector<adapters::odbc::Poll> polls(2);
  polls[0].type = "order";
  polls[1].type = "item";
  polls[1].mode = adapters::odbc::PollMode::timestamp;
  if (const auto position = adapters::tryton::parse_position(text)) {
    for (const auto& model : position->models)
      for (const auto& block : model.second.swept)
        adapters::tryton::from_ranges(block.second.ranges);
    return true;
  }
  return adapters::postgres::parse_read_position(text) ||
         adapters::mqtt::parse_arrival_position(text) ||
         adapters::odbc::parse_poll_position(text, polls);
}

bool feed_sql_value(const std::string& input) {
  const auto [type, value] = split_input(input);
  const adapters::odbc::Column column = adapters::odbc::column_of("c", type);
  const std::string stored = adapters::odbc::canonical(column, value);
  adapters::odbc::to_json(column, stored);
  adapters::odbc::parameter_of(column, value);
  adapters::odbc::holds_value(column, stored, value);
  return adapters::sql::exact_text(type, value).has_value();
}

bool feed_pattern(const std::string& text) {
  return record::Schema::compile(json::Value::object({{"pattern", json::Value::string(text)}}))
      .has_value();
}

bool feed_unit(const std::string& text) {
  return sys::parse_service_unit(text, save("node.toml", "")).has_value();
}

}  // namespace

Parsers definition_parsers() {
  save("secret", "0123456789abcdef\n");
  Samples service_files = definitions_below("config/examples/services");
  service_files.push_back(
      "kind = \"region\"\n[settings]\nendpoints = [\"127.0.0.1:1\"]\ntoken_file = '" +
      (scratch() / "secret").string() + "'\n");
  return {
      {"adapter", feed_adapter, definitions_below("config/examples/adapters")},
      {"service", feed_service, service_files},
      {"actor", feed_service,
       definitions_below("clients/actor/examples/machine", "kind = \"actor\"\n")},
      {"alerts", feed_alerts, {R"(language = "zh-CN"
delay = "1m"
[channels.mail]
kind = "email"
server = "localhost:465"
from = "a@example.org"
to = ["b@example.org"]
user = "u"
password_file = "secret"
[channels.hook]
kind = "webhook"
url = "https://localhost/hook"
)"}},
      {"sign-in", feed_sign_in, {R"(issuer = "https://localhost"
client_id = "mainstay"
client_secret_file = "secret"
scopes = ["profile"]
session = "8h"
[groups]
staff = {role = "writer", collections = ["wms-*"], read = ["orders"]}
)"}},
      {"collection",
       [](const std::string& text) { return record::parse_declaration(text).has_value(); },
       {R"({"schema":{"type":"object"},"indexes":[{"name":"n","pointer":"/n"}]})",
        R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":1,"never_below":"0","except":[{"at":"X"}]}})"}},
      {"schema",
       feed_schema,
       {R"({"$defs":{"n":{"type":"number","minimum":0,"multipleOf":0.5}},"required":["a"],
"properties":{"a":{"items":{"$ref":"#/$defs/n"},"maxItems":3,"uniqueItems":true},
"b":{"anyOf":[{"enum":[1]},{"format":"date-time","minLength":2}]}}})" +
        divider + R"({"a":[1,2.5],"b":"2026-01-02T03:04:05Z"})"}}};
}

Parsers value_parsers() {
  const std::string time = "2026-03-29T02:30:05.123+01:00";
  return {
      {"date",
       feed_date,
       {"%d.%m.%Y %H:%M:%S" + divider + "29.03.2026 02:30:00", "%y%m%d" + divider + "260102",
        "%Y-%m-%d" + divider + "/Date(1790000000000+0060)/", "%s" + divider + "1790000000",
        "%Q" + divider + "1790000000000", "%E" + divider + "46000.5",
        "%Y-%m-%d %H:%M:%S.%f%z" + divider + time}},
      {"time",
       feed_time,
       {time, "1790000000", "/Date(1790000000000+0060)/", "20260102030405",
        "Fri, 02 Jan 2026 03:04:05 GMT", "Monday 02:00", "6h", "+08:00", "2026-01"}},
      {"address",
       feed_address,
       {"https://[::1]:8443/a%20b", "sftp://user@localhost:2222/~/in",
        "s3://bucket/plant" + divider + "https://localhost:9000"}},
      {"template", feed_template, {"/orders('{/a}')?key={key}", "{type}-{key}-{/b/0}.csv"}},
      {"position",
       feed_position,
       {"7:8:9" + divider + "1 2 3 4:5:6 row=a read=b started=c stopped",
        R"({"life":"a","n":1,"nodes":{}})", R"({"order":1200,"item":"2026-01-02 03:04:05"})",
        "{}" + divider +
            R"({"pages":"1","tables":{"order":{"pass":{"after":["1"]}}},"read":[["1","a"]]})",
        R"({"version":1,"models":{"m":{"seen":{"1":["a","b"]},"swept":{"0":["h","1-3,7"]}}}})"}},
      {"SQL value",
       feed_sql_value,
       {"numeric(10,2)" + divider + "-1.5e1", "integer" + divider + "12.0",
        "real" + divider + "0.5", "varchar(3)" + divider + "abc", "date" + divider + "2026-01-02",
        "timestamp(3) with time zone" + divider + time, "datetimeoffset" + divider + time,
        "varbinary" + divider + "00ff"}},
      {"pattern", feed_pattern, {R"(^(?:[A-Z]{2,4}|ab|ac)-\d+(?i:\x41\.)?[^[:space:]]*$)"}},
      {"credentials",
       feed_credentials,
       {"[default]\naws_access_key_id = K\naws_secret_access_key = \"s\"\n",
        "Access key ID,Secret access key\r\nK,s\r\n",
        "# key\n" + backup::SecretKey{std::string(32, 'k')}.text(),
        "@revoked * ssh-rsa BBBB\n|1|AAAA|AAAA ssh-rsa CCCC\n[h?st]:2222,!b* ssh-ed25519 AAAA\n"}},
      {"UTF-16",
       [](const std::string& bytes) { return editor_text(bytes) != bytes; },
       {"\xFF\xFE\xBA\x87\x3D\xD8\x01\xDE"}},
      {"systemd unit",
       feed_unit,
       {"User=mainstay\nSupplementaryGroups=a b\nProtectSystem=strict\nReadWritePaths=-/a \"/b "
        "c\"\nStateDirectory=mainstay\nExecStart={ argv[]=mainstayd --config " +
        save("node.toml", "").string() + " ; }\n"}}};
}

}  // namespace mainstay::fuzz
