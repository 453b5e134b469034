// Parses and validates the settings of the `http` adapter, and defines make_http_adapter() from
// http_adapter.hpp. docs/integration/adapters/http.md describes the settings. They are read into
// these structs:
//
//   HttpEndpoint    the external system's URL, credentials and login
//   HttpPoll        a list to read, or a "detail" request that completes each item of a list
//   HttpOut         the request for one type of outbound operation, and its "lookup", which
//                   checks whether the operation was applied
//   Answers         rules that classify a response body, for example as success or busy
//   WebhookOptions  the listener for messages that the external system pushes
//
// The getters of Settings take a name and a default, and never fail. Settings::wrong() records an
// error, and Settings::done() returns the first one.
#include <filesystem>
#include <set>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/http/http_adapter.hpp"
#include "actors/adapters/http/login.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/mapping/date_pattern.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::adapters {

namespace {

// Each take_...() function reads one group of settings. Errors are recorded in the Settings object,
// and read() returns the first one.
class Reader {
 public:
  Reader(const integration::AdapterContext& context) : context_{context} {}

  Result<HttpAdapterOptions> read() {
    Settings settings{context_.settings};
    HttpAdapterOptions options;
    options.name = context_.name;
    if (settings.has("url")) options.endpoint = take_endpoint(settings);
    if (options.endpoint) answers_ = options.endpoint->answers;
    for (Settings& table : settings.tables("poll")) options.polls.push_back(take_poll(table, true));
    for (Settings& table : settings.tables("observe"))
      options.observes.push_back(take_poll(table, false));
    options.idempotent = settings.boolean("idempotent", false);
    for (Settings& table : settings.tables("out"))
      options.out.push_back(take_out(table, options.idempotent));
    if (auto table = settings.table("webhook")) options.webhook = take_webhook(*table);
    check(settings, options);
    TRY(settings.done());
    TRY(missing_.check());
    return options;
  }

 private:
  std::string file(Settings& settings, std::string_view name) const {
    return take_file(settings, context_.directory, name);
  }

  HttpEndpoint take_endpoint(Settings& settings) const {
    HttpEndpoint endpoint;
    endpoint.url = settings.required_text("url");
    const auto url = parse_url(endpoint.url);
    if (!url) settings.wrong("url", url.error().message);
    endpoint.transport = take_transport(settings, context_.directory, "authority");
    endpoint.headers = take_headers(settings);
    endpoint.header_files = take_headers(settings, "header_files");
    for (auto& [name, path] : endpoint.header_files)
      path = (std::filesystem::path{context_.directory} / path).string();
    endpoint.token_file = file(settings, "token_file");
    const std::string own_header = settings.text("token_header", "");
    if (!own_header.empty()) endpoint.token_header = own_header;
    endpoint.token_prefix = settings.text("token_prefix", own_header.empty() ? "Bearer " : "");
    endpoint.user = settings.text("user", "");
    endpoint.password_file = file(settings, "password_file");
    if (endpoint.user.empty() != endpoint.password_file.empty())
      settings.wrong("user", "'user' and 'password_file' must be set together");
    if (!endpoint.user.empty() && !endpoint.token_file.empty())
      settings.wrong("user", "set either 'user' or 'token_file', not both");
    if (auto table = settings.table("answers")) endpoint.answers = take_answers(*table, {});
    take_session(settings, endpoint);
    endpoint.probe = optional_path(settings, "probe");
    endpoint.csrf_path = optional_path(settings, "csrf_path");
    endpoint.call_timeout = context_.call_timeout;
    return endpoint;
  }

  // Reads [settings.login] or [settings.oauth], and rejects conflicting kinds of credentials.
  void take_session(Settings& settings, HttpEndpoint& endpoint) const {
    if (auto table = settings.table("login")) {
      endpoint.login = take_login(*table, context_.directory);
      if (auto rules = table->table("answers")) endpoint.login->answers = take_answers(*rules, {});
    }
    const bool has_other = endpoint.login || !(endpoint.user + endpoint.token_file).empty();
    if (endpoint.login && !(endpoint.user + endpoint.token_file).empty())
      settings.wrong("login", "set only one of 'login', 'user' and 'token_file'");
    if (auto table = settings.table("oauth")) {
      if (has_other)
        settings.wrong("oauth", "set only one of 'oauth', 'login', 'user' and 'token_file'");
      endpoint.login = take_oauth(*table, context_.directory);
    }
    endpoint.token_parameter = settings.text("token_parameter", "");
    const bool has_token =
        !endpoint.token_file.empty() || (endpoint.login && !endpoint.login->token.empty());
    if (!endpoint.token_parameter.empty() && !has_token)
      settings.wrong("token_parameter", "needs a token from 'token_file', 'oauth' or 'login'");
  }

  static std::string optional_path(Settings& settings, std::string_view name) {
    std::string path = settings.text(name, "");
    if (!path.empty() && !path.starts_with('/'))
      settings.wrong(name, "expected a path that starts with '/'");
    return path;
  }

  static std::string pointer(Settings& settings, std::string_view name,
                             std::string_view otherwise) {
    std::string text = settings.text(name, otherwise);
    if (!json::check_pointer(text)) settings.wrong(name, "expected a JSON pointer, such as /id");
    return text;
  }

  // Reads a setting that holds either a JSON pointer into a response body or a header name.
  static std::string pointer_or_header(Settings& settings, std::string_view name,
                                       std::string_view otherwise) {
    std::string text = settings.text(name, otherwise);
    const bool is_field = text.find_first_not_of(
                              "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") ==
                          std::string::npos;
    if (!is_field && !json::check_pointer(text))
      settings.wrong(name, "expected a JSON pointer, such as /next, or the name of a header");
    return text;
  }

  // Reads a response rule such as {"/code" = [0, 200]}, or an array of alternative rules.
  static std::vector<BodyPattern> take_body_patterns(Settings& settings, std::string_view name) {
    const json::Value* given = settings.value(name);
    if (given == nullptr) return {};
    std::vector<BodyPattern> any;
    const json::Array tables = given->is(json::Type::array) ? given->items() : json::Array{*given};
    for (const json::Value& table : tables) {
      BodyPattern pattern;
      if (table.is(json::Type::object))
        for (const auto& [pointer, value] : table.members()) {
          if (!json::check_pointer(pointer) || pointer.empty())
            settings.wrong(name, "expected a JSON pointer, not " + pointer);
          pattern.emplace_back(pointer,
                               value.is(json::Type::array) ? value.items() : json::Array{value});
        }
      if (pattern.empty())
        settings.wrong(name,
                       "expected a table such as {\"/code\" = 0}. Each key is a JSON pointer to a "
                       "response field, and each value is the value to match");
      any.push_back(std::move(pattern));
    }
    return any;
  }

  // Returns `answers`, the inherited response rules, after replacing each category that this table
  // defines.
  static Answers take_answers(Settings settings, Answers answers) {
    for (const auto& [name, patterns] : {std::pair{"success", &answers.success},
                                         {"refused", &answers.refused},
                                         {"exists", &answers.exists},
                                         {"missing", &answers.missing},
                                         {"busy", &answers.busy},
                                         {"session_lost", &answers.session_lost}})
      if (settings.value(name) != nullptr) *patterns = take_body_patterns(settings, name);
    if (settings.value("message") != nullptr) answers.message = settings.texts("message");
    return answers;
  }

  // Returns the default response rules, overridden by this table's own `answers` table.
  Answers own_answers(Settings& settings) const {
    auto table = settings.table("answers");
    return table ? take_answers(*table, answers_) : answers_;
  }

  static json::Value take_body(Settings& settings, std::string_view name) {
    const json::Value* body = settings.value(name);
    if (body == nullptr) return {};
    if (!body->is(json::Type::object) && !body->is(json::Type::array))
      settings.wrong(name, "expected a table or an array");
    return *body;
  }

  // Returns true if the poll's path or body contains the given placeholder, such as {since}.
  static bool has_placeholder(const HttpPoll& poll, std::string_view placeholder) {
    const std::string name = "{" + std::string{placeholder} + "}";
    return (poll.path + json::to_text(poll.body)).find(name) != std::string::npos;
  }

  // Reads how the next page of a list is requested. The two OData methods follow links, and supply
  // defaults for the locations of the items and of the link.
  static void take_paging(Settings& settings, HttpPoll& poll) {
    using Paging = HttpPoll::Paging;
    const std::string paging = settings.choice(
        "paging", "none", {"none", "odata", "odata2", "link", "page", "offset", "cursor"});
    const bool odata = paging == "odata", odata2 = paging == "odata2";
    poll.paging = paging == "page"     ? Paging::page
                  : paging == "offset" ? Paging::offset
                  : paging == "cursor" ? Paging::cursor
                                       : Paging::link;
    poll.items = pointer(settings, "items", odata ? "/value" : odata2 ? "/d/results" : "");
    poll.next = pointer_or_header(settings, "next",
                                  odata    ? "/@odata.nextLink"
                                  : odata2 ? "/d/__next"
                                           : "");
    poll.more = pointer_or_header(settings, "more", "");
    poll.total = pointer_or_header(settings, "total", "");
    poll.only_first = paging == "none";
    // Paging by page, offset or cursor needs a query parameter. It is named after the paging method
    // by default, and is not needed if the path or body has a placeholder instead.
    const bool counts = poll.paging != Paging::link;
    if (counts)
      poll.parameter = settings.text("parameter", has_placeholder(poll, paging) ? "" : paging);
    if (poll.paging == Paging::page)
      poll.first_page = settings.integer("first_page", 1, 0, 1'000'000);
    if (poll.paging == Paging::offset && !settings.has("group_by"))
      poll.page_size = settings.integer("page_size", 0, 1, 1'000'000);
  }

  // The query is left out of the list's name, because it may contain a secret.
  void require_paging(const Settings& settings, const HttpPoll& list) {
    if (settings.has("paging")) return;
    missing_.add("the table with the path '" + list.path.substr(0, list.path.find('?')) + "'",
                 R"(Say how the API gives the next page: "link", "odata", "odata2", "page", )"
                 R"("offset" or "cursor". Use "none" if one response has the whole list.)",
                 R"(paging = "link")");
  }

  // Reads the settings that polls, reconciliation reads and detail requests have in common.
  HttpPoll take_list(Settings& settings) {
    HttpPoll poll;
    poll.path = settings.required_text("path");
    if (!poll.path.starts_with('/')) settings.wrong("path", "expected a path that starts with '/'");
    poll.body = take_body(settings, "body");
    poll.headers = take_headers(settings);
    poll.answers = own_answers(settings);
    take_paging(settings, poll);
    poll.columns = settings.texts("columns");
    poll.group_by = settings.texts("group_by");
    poll.id = pointer(settings, "id", "/id");
    poll.follows_nested = settings.choice("nested", "follow", {"follow", "ignore"}) == "follow";
    for (Settings& table : settings.tables("detail")) poll.details.push_back(take_detail(table));
    return poll;
  }

  // Reads a [[settings.poll.detail]] table, which describes an extra request for each item.
  HttpPoll take_detail(Settings& settings) {
    HttpPoll detail = take_list(settings);
    detail.is_list = settings.has("items") || settings.has("paging");
    if (detail.is_list) require_paging(settings, detail);
    detail.into = pointer(settings, "into", "");
    if (!detail.is_list) detail.object = pointer(settings, "object", "");
    if (detail.is_list && detail.into.empty())
      settings.wrong("into", "is required for a list. Set it to a JSON pointer, such as /lines");
    return detail;
  }

  // Reads the pointer to an item's version. The version is "partial" if the item can change while
  // its version stays the same. That is assumed for an ETag, and for items with data from detail
  // requests or $expand, which the version of the main object does not cover.
  static void take_version(Settings& settings, HttpPoll& poll) {
    const std::string paging = settings.text("paging", "");
    poll.version = pointer(settings, "version",
                           paging == "odata"    ? "/@odata.etag"
                           : paging == "odata2" ? "/__metadata/etag"
                                                : "");
    poll.version_is_partial = lower(poll.version).ends_with("etag") || !poll.details.empty() ||
                              lower(poll.path).find("expand") != std::string::npos;
  }

  // Reads whether the items' modification times are really counters, and their UTC offset.
  static void take_since_clock(Settings& settings, HttpPoll& poll) {
    poll.since_is_counter = settings.boolean("since_is_counter", false);
    const std::string text = settings.text("since_offset", "");
    if (text.empty()) return;
    if (const auto offset = offset_of(text))
      poll.since_offset = *offset;
    else
      settings.wrong("since_offset", offset.error().message);
  }

  // Reads a [[settings.poll]] table if `source` is true, and a [[settings.observe]] table
  // otherwise.
  HttpPoll take_poll(Settings settings, bool source) {
    std::string type = settings.required_text(source ? "type" : "kind");
    HttpPoll poll = take_list(settings);
    require_paging(settings, poll);
    poll.type = std::move(type);
    poll.is_source = source;
    poll.false_is_null = settings.boolean("false_is_null", false);
    poll.booleans = settings.texts("booleans");
    if (!source) return poll;
    take_version(settings, poll);
    take_since_clock(settings, poll);
    poll.subject = pointer(settings, "subject", "");
    poll.since = settings.text("since", "");
    poll.until = settings.text("until", "");
    poll.since_field = pointer(settings, "since_field", "");
    poll.since_first = settings.text("since_first", "");
    poll.ascending = settings.boolean("ascending", false);
    poll.overlap = settings.duration("overlap", "1m");
    if ((poll.since.empty() && !has_placeholder(poll, "since")) != poll.since_field.empty())
      settings.wrong("since", "'since' and 'since_field' must be set together");
    return poll;
  }

  // Reads [settings.out.read], the request that fetches an object before an operation changes it.
  // With `if_match` and no such table, the operation's own path is fetched.
  static void take_read(Settings& settings, HttpOut& out) {
    out.if_match = settings.boolean("if_match", false);
    if (auto table = settings.table("read")) {
      HttpRead& read = out.read.emplace();
      read.path = table->required_text("path");
      if (const auto checked = check_path_template(read.path); !checked)
        table->wrong("path", checked.error().message);
      read.body = take_body(*table, "body");
      if (table->has("items")) read.items = pointer(*table, "items", "");
    } else if ((out.path + json::to_text(out.body)).find("{read/") != std::string::npos) {
      settings.wrong("read", "is required, because 'path' or 'body' contains {read/…}");
    } else if (out.if_match) {
      out.read.emplace().path = out.path;
    }
  }

  // Reads the settings that decide whether a lookup's response proves that an operation was
  // applied.
  static void take_proof(Settings& settings, HttpOut& out) {
    out.lookup_match = take_texts(settings, "lookup_match");
    for (const auto& [field, value] : out.lookup_match)
      if (field.empty() || !json::check_pointer(field))
        settings.wrong("lookup_match", "expected a JSON pointer, not " + field);
    out.lookup_done = take_body_patterns(settings, "lookup_done");
  }

  // Reads one [[settings.out]] table.
  HttpOut take_out(Settings settings, bool idempotent) const {
    HttpOut out;
    out.type = settings.required_text("type");
    out.path = settings.required_text("path");
    out.answers = own_answers(settings);
    out.headers = take_headers(settings);
    if (const json::Value* body = settings.value("body")) out.body = *body;
    take_read(settings, out);
    take_proof(settings, out);
    out.lookup = settings.text("lookup", "");
    out.lookup_body = take_body(settings, "lookup_body");
    out.lookup_items = pointer(settings, "lookup_items", "");
    for (const auto& [name, text] : {std::pair{"path", out.path}, {"lookup", out.lookup}}) {
      if (text.empty()) continue;
      if (const auto checked = check_path_template(text); !checked)
        settings.wrong(name, checked.error().message);
    }
    if (out.lookup.empty() && !idempotent)
      settings.wrong(
          "lookup",
          "is required unless the external system is idempotent (it ignores repeated calls). The "
          "adapter needs this setting to check whether a call succeeded when its response is lost");
    const std::string method = settings.choice("method", "POST", {"POST", "PUT", "PATCH"});
    out.method = method == "PUT"     ? http::Method::put
                 : method == "PATCH" ? http::Method::patch
                                     : http::Method::post;
    const std::string form =
        settings.choice("form", "structured", {"structured", "binary", "plain", "empty"});
    out.form = form == "structured" ? HttpOut::Form::structured
               : form == "binary"   ? HttpOut::Form::binary
               : form == "empty"    ? HttpOut::Form::empty
                                    : HttpOut::Form::plain;
    out.event_type = settings.text("event_type", out.type);
    out.event_source = settings.text("event_source", "mainstay/" + context_.name);
    if (settings.has("receipt")) {
      out.receipt = take_texts(settings, "receipt");
      for (const auto& [name, field] : *out.receipt)
        if (const auto checked = json::check_pointer(field); !checked)
          settings.wrong("receipt", name + ": " + checked.error().message);
    }
    return out;
  }

  // Returns the defaults for a well-known webhook sender. They cover its signature scheme, the
  // location of the event type, and its response timeout.
  static WebhookOptions sender(const std::string& name) {
    WebhookOptions hook;
    SignatureRules& signature = hook.signature;
    if (name == "shopify") {
      signature.header = "X-Shopify-Hmac-SHA256";
      hook.type_header = "X-Shopify-Topic";
      hook.delivery_header = "X-Shopify-Webhook-Id";
      hook.answer_within = Millis{4'000};
    } else if (name == "woocommerce") {
      signature.header = "X-WC-Webhook-Signature";
      hook.type_header = "X-WC-Webhook-Topic";
      hook.delivery_header = "X-WC-Webhook-Delivery-ID";
      hook.answer_within = Millis{50'000};
    } else if (name == "github") {
      signature.header = "X-Hub-Signature-256";
      hook.type_header = "X-GitHub-Event";
      hook.delivery_header = "X-GitHub-Delivery";
      hook.answer_within = Millis{8'000};
    } else if (name == "stripe") {
      signature.header = signature.timestamp_header = "Stripe-Signature";
      signature.prefix = "v1=";
      hook.type = "/type";
    } else if (name == "standard") {
      signature.header = "webhook-signature";
      signature.prefix = "v1,";
      signature.timestamp_header = "webhook-timestamp";
      signature.text = "{webhook-id}.{timestamp}.{body}";
      hook.type = "/type";
      hook.delivery_header = "webhook-id";
    }
    const bool shop = name == "shopify" || name == "woocommerce";
    if (shop || name == "stripe") hook.id = "/id";
    if (shop) signature.prefix.clear();
    if (shop || name == "github" || name == "stripe") hook.success = 200;
    hook.permits_origins = name == "cloudevents";
    return hook;
  }

  // Reads a webhook's secrets and signature settings. `rules` arrives with the sender's defaults.
  void take_signature(Settings& settings, SignatureRules& rules) const {
    const json::Value* given = settings.value("secret_file");
    const bool several = given != nullptr && given->is(json::Type::array);
    const std::vector<std::string> files =
        several ? settings.texts("secret_file")
                : std::vector<std::string>{settings.text("secret_file", "")};
    const bool open = settings.boolean("unsigned", false);
    if ((files.empty() || files.front().empty()) != open)
      settings.wrong("secret_file",
                     open ? "cannot be used together with unsigned = true"
                          : "is required to verify the signatures of webhook requests. If you "
                            "trust all senders, set unsigned = true instead");
    for (const std::string& name : files) {
      if (name.empty()) continue;
      const auto text = sys::read_file((std::filesystem::path{context_.directory} / name).string(),
                                       secret_bytes_max);
      if (!text) settings.wrong("secret_file", text.error().message);
      const auto keys = keys_in(text.value_or(""));
      if (keys.empty()) settings.wrong("secret_file", "the file does not contain a secret");
      rules.keys.insert(rules.keys.end(), keys.begin(), keys.end());
    }
    rules.header = settings.text("signature_header", rules.header);
    rules.prefix = settings.text("signature_prefix", rules.prefix);
    rules.timestamp_header = settings.text("timestamp_header", rules.timestamp_header);
    rules.text = settings.text("signed_text", rules.text);
    if (!rules.text.empty() && rules.text.find("{body}") == std::string::npos)
      settings.wrong("signed_text", "must contain the placeholder {body}");
    rules.window = settings.duration("window", "5m");
  }

  WebhookOptions take_webhook(Settings settings) const {
    WebhookOptions hook = sender(settings.choice(
        "sender", "plain",
        {"plain", "shopify", "woocommerce", "github", "stripe", "standard", "cloudevents"}));
    const auto listen = config::parse_endpoint(settings.required_text("listen"));
    if (listen)
      hook.listen = *listen;
    else
      settings.wrong("listen", listen.error().message);
    hook.path = settings.text("path", "/");
    hook.type = settings.text("type", hook.type);
    hook.type_header = settings.text("type_header", hook.type_header);
    hook.id = pointer(settings, "id", hook.id);
    hook.id_header = settings.text("id_header", "");
    hook.delivery_header = settings.text("delivery_header", hook.delivery_header);
    hook.subject = pointer(settings, "subject", "");
    take_signature(settings, hook.signature);
    hook.answer_within =
        settings.duration("answer_within", std::to_string(hook.answer_within.count()) + "ms");
    hook.waiting_max = settings.integer("waiting_max", 1'000, 1, 100'000);
    hook.body_bytes_max = static_cast<std::size_t>(settings.size("body_bytes_max", "1MiB"));
    hook.tls_certificate = file(settings, "tls_certificate");
    hook.tls_key = file(settings, "tls_key");
    return hook;
  }

  // Checks the conditions that span several tables.
  static void check(Settings& settings, const HttpAdapterOptions& options) {
    if (options.polls.empty() && options.observes.empty() && options.out.empty() &&
        !options.webhook)
      settings.wrong("poll",
                     "expected at least one of the tables 'poll', 'webhook', 'out' and 'observe'");
    const bool calls = !options.polls.empty() || !options.observes.empty() || !options.out.empty();
    if (calls && !options.endpoint)
      settings.wrong("url", "is required and must start with http:// or https://");
    std::set<std::string> types;
    for (const HttpPoll& poll : options.polls)
      if (!types.insert(poll.type).second)
        settings.wrong("poll", "the type '" + poll.type + "' is defined in more than one table");
  }

  const integration::AdapterContext& context_;
  integration::MissingDeclarations missing_;
  Answers answers_;  // The response rules that apply to all requests by default.
};

}  // namespace

Result<std::unique_ptr<integration::Adapter>> make_http_adapter(
    const integration::AdapterContext& context) {
  TRY_ASSIGN(HttpAdapterOptions options, Reader{context}.read());
  return std::unique_ptr<integration::Adapter>{
      std::make_unique<HttpAdapter>(std::move(options), sys::system_clock())};
}

}  // namespace mainstay::adapters
