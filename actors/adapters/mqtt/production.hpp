// Converts between the MQTT adapter's data and the hub's messages. Inbound, these are counter
// values, Sparkplug births and deaths (a device going online or offline), and JSON reports.
// Outbound, they are Sparkplug commands.
#pragma once

#include "actors/adapters/mqtt/mqtt_settings.hpp"
#include "actors/adapters/mqtt/sparkplug_host.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::mqtt {

// Returns the message for a birth or death.
integration::RawMessage equipment_of(const SparkplugEvent& event, const std::string& type);

// Returns the message for an event that has all values of the rule.
//
// A counter message is identified by its device, its session (the connection to the broker), its
// counter values and its job. A repeated state is therefore a duplicate, and the next state makes
// up for a lost one. The event's values are used unchanged, so Counters must first turn them into
// totals.
integration::RawMessage counters_of(const SparkplugEvent& event, const CounterRule& rule);

// Converts a JSON report into a message. A report without an ID is named after the hash of its
// bytes, and later becomes a dead letter.
integration::RawMessage report_of(const ReportRule& rule, std::string payload);
// Stores an undecodable payload so that an operator can inspect it. Plain text is kept, and
// anything else is written in hexadecimal.
void set_unreadable_body(integration::RawMessage& message, std::string_view bytes);
// Returns the JSON text that acknowledges a report, or "" if the report has no ID. It includes
// `topic` if that is given.
std::string acknowledgement_of(const ReportRule& rule, const std::string& payload,
                               const std::string& topic = "");

// Returns true if a topic matches a filter with the wildcards + and # (MQTT 3.1.1, section 4.7).
bool topic_matches(std::string_view filter, std::string_view topic);
// Converts an outbound operation into a Sparkplug command, with one metric for its key and one for
// each scalar field of its document.
Payload command_of(const integration::Effect& effect, std::uint64_t time_ms);
// Fills a pattern such as "jobs/{/line}" with values from the document. Errors: invalid_argument.
Result<std::string> filled_topic(std::string_view pattern, const json::Value& document);

}  // namespace mainstay::adapters::mqtt
