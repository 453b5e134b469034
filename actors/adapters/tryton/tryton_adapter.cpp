#include "actors/adapters/tryton/tryton_adapter.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/web/transport.hpp"

namespace mainstay::adapters {

using integration::AdapterContext;
using json::Value;
using tryton::ReadModel;

namespace {

constexpr std::size_t password_bytes_max = 1'024;

// Returns the first line of a file. Errors: not_found.
Result<std::string> read_password(const std::filesystem::path& path) {
  std::error_code ignored;
  if (const auto text = read_secret(path.string());
      text && !std::filesystem::is_empty(path, ignored)) {
    std::string line = text->substr(0, text->find_first_of("\r\n"));
    if (line.size() <= password_bytes_max) return line;
  }
  return fail(Errc::not_found, "cannot read a password from " + path.string());
}

void take_connection(Settings& settings, const AdapterContext& context, TrytonOptions& options) {
  const std::filesystem::path directory = context.directory;
  if (const auto url = tryton::parse_url(settings.required_text("url")); url) {
    options.rpc.endpoint = url->endpoint;
    options.rpc.database = url->database;
    options.rpc.tls = url->tls;
  } else {
    settings.wrong("url", url.error().message);
  }
  options.rpc.transport = take_transport(settings, context.directory, "authority_file");
  options.rpc.user = settings.required_text("user");
  options.rpc.password = settings.text("password", "");
  if (const std::string file = settings.text("password_file", ""); !file.empty()) {
    const auto password = read_password(directory / file);
    if (password)
      options.rpc.password = *password;
    else
      settings.wrong("password_file", password.error().message);
  }
  if (options.rpc.password.empty())
    settings.wrong("password_file",
                   "is required and must name a file whose first line is the password");
  options.rpc.language = settings.text("language", "en");
  options.rpc.timeout = context.call_timeout;
  options.rpc.acknowledge_warnings = settings.boolean("acknowledge_warnings", false);
}

ReadModel take_model(Settings settings) {
  const std::string name = settings.required_text("model");
  const ReadModel* known = tryton::known_model(name);
  ReadModel model = known == nullptr ? ReadModel{} : *known;
  if (known == nullptr) {
    // The adapter has no built-in description of this model, so only the configured fields are
    // read.
    model.model = name;
    model.kind = name;
  }
  model.type = settings.text("type", model.type.empty() ? name : model.type);
  const std::vector<std::string> more = settings.texts("fields");
  model.fields.insert(model.fields.end(), more.begin(), more.end());
  if (settings.has("states")) model.states = settings.texts("states");
  return model;
}

void take_reader(Settings& settings, TrytonOptions& options) {
  const auto names = settings.texts("models");
  for (const std::string& name : names) {
    const ReadModel* known = tryton::known_model(name);
    if (known == nullptr)
      settings.wrong("models", "'" + name +
                                   "' is not one of the Tryton models that the adapter knows. "
                                   "Define the model in a [[settings.in]] table");
    else
      options.reader.models.push_back(*known);
  }
  // A [[settings.in]] table replaces an entry of 'models' for the same model.
  for (Settings& table : settings.tables("in")) {
    ReadModel model = take_model(std::move(table));
    auto& all = options.reader.models;
    const auto at = std::ranges::find(all, model.model, &ReadModel::model);
    if (at == all.end())
      all.push_back(std::move(model));
    else
      *at = std::move(model);
  }
  options.reader.related = settings.boolean("related", false);
  options.reader.overlap = settings.duration("overlap", "60s");
  options.reader.sweep = settings.duration("sweep", "10m");
  options.reader.page_rows = settings.integer("page_rows", 200, 1, 1'000);
  options.reader.deletions_max = settings.integer("deletions_max", 20, 0, 200);
  if (settings.has("stock_locations"))
    options.reader.stock_types = settings.texts("stock_locations");
}

}  // namespace

TrytonAdapter::TrytonAdapter(const sys::Clock& clock, TrytonOptions options)
    : has_source_{!options.reader.models.empty()},
      unique_references_{options.unique_references},
      vanished_is_deleted_{options.vanished_is_deleted},
      rpc_{std::move(options.rpc), clock},
      reader_{rpc_, clock, std::move(options.reader)},
      effects_{rpc_, std::move(options.effects)} {}

integration::AdapterTraits TrytonAdapter::traits() const {
  return {.has_source = has_source_,
          .has_effects = true,
          .idempotent = unique_references_,
          .several_calls = true};
}

Result<integration::Page> TrytonAdapter::fetch(const std::string& position,
                                               std::size_t messages_max) {
  return reader_.fetch(position, messages_max);
}

Result<std::vector<Value>> TrytonAdapter::decode(const integration::RawMessage& message) {
  TRY_ASSIGN(Value document, json::parse(message.body));
  if (!document.is(json::Type::object))
    return fail(Errc::invalid_argument, "the message is not a JSON object");
  return std::vector<Value>{std::move(document)};
}

// Tryton's responses do not tell a deleted row from one that an access rule hides.
std::optional<integration::MissingFact> TrytonAdapter::missing_for(
    const integration::RawMessage& message) const {
  if (vanished_is_deleted_ || message.version != "deleted") return std::nullopt;
  return integration::MissingFact{
      "settings.vanished",
      "the ERP no longer returns this row. If no access rule hides rows from the adapter's user, "
      "add vanished = \"deleted\" to [settings]. Otherwise, restore that user's access and "
      "discard this dead letter"};
}

integration::EffectResult TrytonAdapter::apply(const integration::Effect& effect) {
  return effects_.apply(effect);
}

Result<std::optional<Value>> TrytonAdapter::lookup(const integration::Effect& effect) {
  return effects_.lookup(effect);
}

Result<void> TrytonAdapter::probe() {
  TRY(rpc_.search("res.user", Value::array(), 1));
  return {};
}

Result<integration::Page> TrytonAdapter::backfill(const integration::Range& range,
                                                  const std::string& position,
                                                  std::size_t messages_max) {
  return reader_.backfill(range, position, messages_max);
}

Result<integration::ObservedPage> TrytonAdapter::observe(const std::string& kind,
                                                         const std::string& after) {
  return reader_.observe(kind, after);
}

Result<std::unique_ptr<integration::Adapter>> make_tryton_adapter(const AdapterContext& context) {
  Settings settings{context.settings};
  TrytonOptions options;
  take_connection(settings, context, options);
  take_reader(settings, options);
  options.reader.adapter = context.name;
  options.effects.reference_prefix = settings.text("reference_prefix", "HUB:");
  options.effects.moves_max = settings.integer("moves_max", 20, 1, 1'000);
  options.unique_references = settings.boolean("unique_references", false);
  const auto declares = [&settings](std::string_view name, std::string_view word) {
    return settings.has(name) && settings.choice(name, "", {word}) == word;
  };
  options.vanished_is_deleted = declares("vanished", "deleted");
  options.effects.includes_foreign_output = declares("foreign_output", "included");
  TRY(settings.done());
  return std::make_unique<TrytonAdapter>(sys::system_clock(), std::move(options));
}

integration::Capabilities describe_tryton_adapter(const Value& settings) {
  integration::Capabilities can;
  can.polls = true;
  can.other_messages.reading = integration::Reading::scans;
  can.other_messages.can_be_sampled = true;
  // The adapter would start a draft, and cannot detect that its release was revoked.
  can.operations["production_report"].starts_planned_order = true;
  can.tests_access = true;
  can.address_settings = {"url"};
  can.secrets.emplace();
  can.event_settings = [settings](const integration::AdapterUse& use) {
    std::vector<integration::EventSetting> found;
    const auto add = [&](const std::string& name, const char* event, bool may_occur) {
      const bool is_declared = settings.find(name) != nullptr;
      if (is_declared || may_occur) found.push_back({"settings." + name, event, is_declared});
    };
    add("vanished", "the ERP stops returning a row", use.has_source);
    add("foreign_output", "another user has posted output of a reported order",
        use.operation_types.contains("production_report"));
    return found;
  };
  return can;
}

}  // namespace mainstay::adapters
