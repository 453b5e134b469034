// States the capabilities of the `mqtt` adapter.
#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/mqtt/mqtt_adapter.hpp"

namespace mainstay::adapters {

namespace {

void state_dispatch(integration::OperationCapabilities& operation, const json::Value& dispatch) {
  operation.address_fields.append_range(placeholder_pointers(text_of(dispatch, "topic")));
  if (text_of(dispatch, "form") != "command") return;
  operation.repetition = integration::Repetition::adds;
  // A Sparkplug command has one metric for each scalar field.
  operation.written_part = [dispatch](const json::Value& document) {
    json::Value written = placeholder_fields(dispatch, {"topic"}, document);
    if (document.is(json::Type::object))
      for (const auto& [name, field] : document.members())
        if (!has_inner_values(field)) set_written(written, name, &field);
    return written;
  };
}

}  // namespace

integration::Capabilities describe_mqtt_adapter(const json::Value& settings) {
  using integration::Reading;
  integration::Capabilities stated = built_in_capabilities({"host", "port"});
  stated.secrets->emplace("username", integration::Secrecy::whole);
  stated.other_messages.reading = Reading::streams;
  for (const json::Value& rule : items_at(settings, "counters"))
    stated.messages[text_of(rule, "type")] = {.reading = Reading::streams,
                                              .is_session_total = true};
  for (const json::Value& dispatch : items_at(settings, "dispatch"))
    state_dispatch(stated.operations[text_of(dispatch, "type")], dispatch);
  stated.event_settings = [settings](const integration::AdapterUse&) {
    std::vector<integration::EventSetting> found;
    for (const json::Value& rule : items_at(settings, "counters"))
      add_event_setting(found, rule, "settings.counters.falls", "a counter falls within an order",
                        text_of(rule, "kind") == "running" && rule.find("session") == nullptr);
    return found;
  };
  if (settings.find("ca_file") == nullptr &&
      (settings.find("username") != nullptr || settings.find("certificate_file") != nullptr))
    stated.notes.emplace_back(
        "the broker's login requires TLS, which release 0.9 did not use. If the broker has no TLS, "
        "add ca_file = \"\" before an upgrade");
  return stated;
}

}  // namespace mainstay::adapters
