#include "runtime/daemon/alerting.hpp"

#include <filesystem>
#include <future>
#include <utility>

#include "runtime/api/doctor.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/tls/api_context.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/net/tls/stream.hpp"
#include "runtime/operations/alerts/loader.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

namespace {

// Replaces a file without fsync, because a stalled disk must not delay the checks that report the
// stall.
bool replace_without_flush(const sys::Path& path, const std::string& text) {
  const sys::Path next = path.string() + ".next";
  auto file = sys::File::open(next, sys::File::Mode::create);
  if (!file || !file->write_at(0, text)) return false;
  std::error_code error;
  std::filesystem::rename(next, path, error);
  return !error;
}

// Adds a recent repair to `faults`. In a repair, the node replaces its corrupted or diverged data
// with a copy from other nodes. The store moves the old data and a file reason.txt into a
// subdirectory of evidence/, and keeps them only for the last repair.
void add_recent_repair(const sys::Path& data, WallTime now, doctor::LocalFaults& faults) {
  constexpr std::size_t reason_bytes_max = 400;
  std::error_code error;
  for (std::filesystem::directory_iterator at{data / "evidence", error}, end; !error && at != end;
       at.increment(error)) {
    const sys::Path reason = at->path() / "reason.txt";
    const auto written = std::filesystem::last_write_time(reason, error);
    if (error) continue;
    const WallTime time = std::chrono::floor<Millis>(std::chrono::file_clock::to_sys(written));
    if (std::chrono::abs(now - time) >= alerts::past_faults_kept) continue;
    const std::string text =
        sys::read_file(reason, limits::mib).value_or("the reason is unreadable");
    faults.repair = alerts::one_line(trimmed(text, "\n"), reason_bytes_max);
    faults.repair_time_ms = sys::millis_of(time);
  }
}

Result<void> check_certificate_files(const config::Config& config) {
  if (!config.api_tls_certificate.empty())
    TRY(tls::ServerContext::load({config.api_tls_certificate, config.api_tls_key}));
  if (config.tls_certificate.empty()) return {};
  TRY_ASSIGN(const auto peer,
             tls::Context::load({config.tls_ca, config.tls_certificate, config.tls_key},
                                {config.cluster_name, NodeId{config.node_id}}));
  // ca_expires() has a value only if the issuer of the certificate was found in the files.
  if (peer->ca_expires() || tls::is_issued_by(config.tls_certificate, config.tls_ca)) return {};
  return fail(Errc::invalid_argument,
              "no CA in '" + config.tls_ca + "' has issued '" + config.tls_certificate + "'");
}

// Detects certificate files that have become unusable. A running node keeps its loaded certificates
// and open links, so only the next start would reveal the problem otherwise. The files are read
// each time, because a change of owner does not change the modification time.
class CertificateWatch {
 public:
  // Returns the error if the files have failed two checks in a row, and otherwise "".
  std::string problem(const config::Config& config) {
    std::string hashes;
    for (const std::string* path : {&config.tls_ca, &config.tls_certificate, &config.tls_key,
                                    &config.api_tls_certificate, &config.api_tls_key})
      if (!path->empty())
        hashes += tls::sha256_hex(sys::read_file(*path, limits::mib).value_or(""));
    if (hashes == hashes_ && !has_failed_) return {};
    hashes_ = std::move(hashes);
    const auto checked = check_certificate_files(config);
    // A renewal replaces one file after the other, so a single failure does not count.
    const bool had_failed = std::exchange(has_failed_, !checked);
    return had_failed && !checked ? checked.error().message : "";
  }

 private:
  std::string hashes_;
  bool has_failed_ = false;
};

}  // namespace

alerts::NotifierParts notifier_parts(const config::Config& config, api::Backend& backend,
                                     const sys::Clock& clock, const api::ApiOptions& options,
                                     metrics::Registry& registry, oidc::Client& sign_in) {
  alerts::NotifierParts parts;
  parts.node = NodeId{config.node_id};
  parts.cluster = config.cluster_name;
  if (config.console_enabled)
    parts.console_url =
        (config.api_tls_certificate.empty() ? "http://" : "https://") + config.api_address();
  parts.disk_reserve_bytes = config.storage_free_min;
  parts.clock = &clock;
  parts.registry = &registry;
  // The notifier keeps its state across restarts in this file.
  const sys::Path memory = sys::Path{config.data_directory} / "health.json";
  parts.saved = sys::read_file(memory, 16 * limits::mib).value_or("");
  parts.save = [memory](const std::string& text) { return replace_without_flush(memory, text); };
  parts.faults = [&config, &clock, &sign_in, certificates = CertificateWatch{}]() mutable {
    doctor::LocalFaults faults;
    add_recent_repair(config.data_directory, clock.wall(), faults);
    if (config.auth_enabled) faults.sign_in = sign_in.problem();
    faults.certificate = certificates.problem(config);
    return faults;
  };
  parts.load = alerts::definition_loader(config.services_directory);
  parts.diagnose = api::own_doctor(backend, clock, options);
  parts.survey = [&backend, &clock] {
    return doctor::survey_of(backend.cluster(), backend.readiness(), *backend.node_reports(),
                             clock.monotonic());
  };
  parts.is_current = [&backend] { return backend.check_current().has_value(); };
  // Each delivery has its own thread, so that an unresponsive receiver does not delay other
  // channels.
  parts.send = [](const auto&... arguments) {
    return std::async(std::launch::async, alerts::deliver, arguments...);
  };
  return parts;
}

}  // namespace mainstay::daemon
