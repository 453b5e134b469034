// States the capabilities of the `http` adapter.
#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/http/http_adapter.hpp"

namespace mainstay::adapters {

namespace {

// Names the settings that a webhook lacks to tell equal requests apart.
void state_webhook_identity(integration::MessageCapabilities& message, const json::Value& webhook) {
  // Each sender other than "plain" has a delivery ID or an event ID of its own.
  const std::string sender = text_of(webhook, "sender");
  if ((!sender.empty() && sender != "plain") || !text_of(webhook, "delivery_header").empty())
    return;
  message.missing_delivery_identity = "'delivery_header' in [settings.webhook]";
  if (text_of(webhook, "id").empty() && text_of(webhook, "id_header").empty())
    message.missing_event_identity = integration::SettingAdvice{
        "[settings.webhook]",
        "Set 'id' to a field or 'delivery_header' to a header that differs for each event. For "
        "CloudEvents, set sender = \"cloudevents\".",
        R"(id = "/id")"};
}

void state_http_messages(integration::Capabilities& stated, const json::Value& settings) {
  const json::Value* webhook = settings.find("webhook");
  stated.receives_pushes = webhook != nullptr;
  // A webhook that takes the type from each request is assumed to bring the types without a poll.
  stated.other_messages.reading = integration::Reading::consumes;
  if (webhook != nullptr) state_webhook_identity(stated.other_messages, *webhook);
  if (const json::Value* polls = settings.find("poll")) stated.poll_settings = *polls;
  for (const json::Value& poll : items_at(settings, "poll")) {
    const std::string type = text_of(poll, "type");
    integration::MessageCapabilities message{
        .reading = integration::Reading::lists, .lists_skipped = true, .can_be_sampled = true};
    if (webhook != nullptr && text_of(*webhook, "type") == type) {
      message.is_also_pushed = true;
      state_webhook_identity(message, *webhook);
    }
    if (poll.find("id") != nullptr && text_of(poll, "id").empty())
      message.missing_delivery_identity = "'id' in [[settings.poll]]";
    stated.messages.emplace(type, std::move(message));
  }
}

integration::Repetition http_repetition(const json::Value& table) {
  using integration::Repetition;
  // Each revision has its own key, so a path with the key names another object each time.
  if (text_of(table, "path").find("{key}") != std::string::npos) return Repetition::adds;
  const std::string method = text_of(table, "method");
  return method == "PUT" || method == "PATCH" ? Repetition::replaces : Repetition::unknown;
}

void state_http_operation(integration::OperationCapabilities& operation, const json::Value& out) {
  std::string asked;
  for (const char* name : {"lookup", "lookup_body", "lookup_match"})
    if (const json::Value* part = out.find(name)) json::append_text(asked, *part);
  if (!asked.empty() && !asked.contains("{key}") && out.find("lookup_done") == nullptr)
    operation.lookup_fields = placeholder_pointers(asked);

  const bool has_body = text_of(out, "form") != "empty";
  if (has_body && out.find("body") == nullptr) return;  // The body is the whole document.
  operation.repetition = http_repetition(out);
  operation.written_part = [out, has_body](const json::Value& document) {
    return has_body ? placeholder_fields(out, {"path", "headers", "read", "body"}, document)
                    : placeholder_fields(out, {"path", "headers", "read"}, document);
  };
}

void state_http_secrets(std::map<std::string, integration::Secrecy>& secrets) {
  using integration::Secrecy;
  // These only say where a secret is, such as in which header.
  for (const char* name : {"token", "token_header", "token_parameter"})
    secrets[name] = Secrecy::none;
  for (const char* name : {"path", "lookup", "probe", "csrf_path"}) secrets[name] = Secrecy::url;
  // These hold free-form content for the server. Some APIs take their key as the user name.
  for (const char* name :
       {"body", "lookup_body", "parameters", "claims", "signed_text", "prefix", "user"})
    secrets[name] = Secrecy::whole;
}

}  // namespace

integration::Capabilities describe_http_adapter(const json::Value& settings) {
  integration::Capabilities stated = built_in_capabilities({"url"});
  stated.polls = stated.rejects_whole = true;
  stated.has_undecidable_lookups = stated.returns_responses = true;
  state_http_secrets(*stated.secrets);
  state_http_messages(stated, settings);
  for (const json::Value& out : items_at(settings, "out"))
    state_http_operation(stated.operations[text_of(out, "type")], out);
  stated.event_settings = [settings](const integration::AdapterUse& use) {
    std::vector<integration::EventSetting> found;
    for (const json::Value& out : items_at(settings, "out"))
      add_event_setting(found, out, "settings.out.receipt",
                        "a response is too large for its result, or is not text",
                        use.keeps_results);
    return found;
  };
  return stated;
}

}  // namespace mainstay::adapters
