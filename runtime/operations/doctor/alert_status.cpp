#include "runtime/operations/doctor/alert_status.hpp"

#include "runtime/base/json_fields.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::doctor {

namespace {

void channel_status_fields(json::Fields& f, std::string& name, ChannelStatus& channel) {
  f("name", name);
  f("problem", channel.problem);
  f("failed_ms", channel.failed_ms);
  f("sending", channel.sending);
  f("receiver", channel.receiver);
}

void alert_status_fields(json::Fields& f, AlertStatus& status) {
  f("definition_hash", status.definition_hash);
  f("definition_error", status.definition_error);
  f("settled", status.settled);
  f("channels", status.channels, channel_status_fields);
  f("sent", status.sent);
  f("crashes", status.crashes);
  f("stopped", status.stopped_since_ms);
  f("repair", status.faults.repair);
  f("repair_time_ms", status.faults.repair_time_ms);
  f("sign_in", status.faults.sign_in);
  f("certificate", status.faults.certificate);
  f.optional("disk_seconds_left", status.disk_seconds_left);
}

}  // namespace

std::string encode(const AlertStatus& status) {
  return well_formed(json::to_text(json::write(status, alert_status_fields)));
}

std::optional<AlertStatus> decode_alert_status(std::string_view text) {
  const auto object = json::parse(text);
  if (!object) return std::nullopt;
  return json::read<AlertStatus>(*object, alert_status_fields);
}

}  // namespace mainstay::doctor
