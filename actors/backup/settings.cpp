#include "actors/backup/settings.hpp"

#include "runtime/base/definition_table.hpp"
#include "runtime/operations/backup/archive/retention.hpp"

namespace mainstay::services {

namespace {

// Stores a parsed value in `into`, or records its error as a problem of the setting `name`.
template <class T>
void take(DefinitionTable& in, const char* name, T& into, Result<T> read) {
  if (read)
    into = *std::move(read);
  else
    in.problem(name, read.error().message);
}

backup::StorageOptions storage_options_of(DefinitionTable& in) {
  backup::StorageOptions options;
  options.url = in.text("repository", "", true);
  options.key_file = in.text("sftp_key", "");
  options.known_hosts = in.text("sftp_known_hosts", "");
  options.endpoint = in.text("s3_endpoint", "");
  options.region = in.text("s3_region", "");
  options.ca_file = in.text("s3_ca", "");
  options.credentials_file = in.text("s3_credentials", "");
  options.profile = in.text("s3_profile", "");
  options.addressing = in.text("s3_addressing", "");
  options.proxy = in.text("s3_proxy", "");
  // Retries are kept short, because the service reports a failure promptly and has its own retries.
  options.retry_for = Millis{5'000};
  if (const auto storage = backup::open_storage(options); !storage)
    in.problem("repository", storage.error().message);
  return options;
}

ZonePtr zone_of(DefinitionTable& in) {
  ZonePtr zone;
  // The default "Z" is UTC.
  take(in, "time_zone", zone, find_zone(in.text("time_zone", "Z")));
  return zone;
}

void take_schedule(DefinitionTable& in, const char* name, const char* otherwise,
                   const ZonePtr& zone, Schedule& into) {
  take(in, name, into, Schedule::parse(in.text(name, otherwise), zone));
}

// Returns which name the definition uses for the setting "differential". Earlier releases called it
// "increment", and that name must keep working.
const char* differential_name(DefinitionTable& in) {
  const bool has_standard = in.find("differential") != nullptr;
  const bool has_released = in.find("increment") != nullptr;
  if (has_standard && has_released)
    in.problem(
        "differential",
        "'differential' and 'increment' are two names for the same setting. Remove 'increment'");
  return has_released ? "increment" : "differential";
}

}  // namespace

std::string name_of(const backup::StorageOptions& storage) {
  return storage.endpoint.empty() ? storage.url : storage.url + " at " + storage.endpoint;
}

Result<BackupSettings> BackupSettings::parse(const json::Value& settings) {
  DefinitionTable in{"settings", settings};
  BackupSettings out;
  out.storage = storage_options_of(in);
  for (const std::string& one : in.texts("recipients"))
    take(in, "recipients", out.recipients.emplace_back(), backup::Recipient::parse(one));
  if (out.recipients.empty())
    in.problem("recipients",
               "expected the public key of at least one recovery key. Run `mainstay backup keygen` "
               "to create a key");
  const ZonePtr zone = zone_of(in);
  take_schedule(in, "full", "Monday 02:00", zone, out.full);
  take_schedule(in, differential_name(in), "02:00", zone, out.increment);
  out.log_every = in.duration("log_every", Millis{1'000}, Millis{100}, Millis{600'000});
  if (in.find("keep") != nullptr)
    take(in, "keep", out.keep.emplace(), backup::parse_retention(in.text("keep", "")));
  TRY(in.finish());
  return out;
}

Result<DrillSettings> DrillSettings::parse(const json::Value& settings) {
  DefinitionTable in{"settings", settings};
  DrillSettings out;
  out.storage = storage_options_of(in);
  const std::string identity = in.text("identity", "", true);
  if (!identity.empty()) take(in, "identity", out.keys, backup::read_key_file(identity));
  take_schedule(in, "at", "04:00", zone_of(in), out.at);
  TRY(in.finish());
  return out;
}

}  // namespace mainstay::services
