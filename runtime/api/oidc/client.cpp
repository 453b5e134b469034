#include "runtime/api/oidc/client.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "runtime/api/oidc/claims.hpp"
#include "runtime/api/oidc/code_flow.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::oidc {

namespace {

constexpr std::size_t running_steps_max = 32;
// Client::problem() reports a failing sign-in step only after this many failures in a row, because
// a single failure may be a transient network fault.
constexpr std::size_t failures_min = 2;
constexpr Millis grants_cached{1'000};

// Returns a generic message for an invalid sign-in settings file. The real error may quote the
// file, which not every caller may see.
std::string invalid_settings() {
  return std::string{settings_file} +
         " is not valid. Run `mainstayd --config FILE --check-config` on the node";
}

// Joins the settings that affect the connection to the provider, so that a change can be detected.
std::string connection_of(const Settings& of) {
  return of.issuer + '\n' + of.client_id + '\n' + of.client_secret + '\n' + of.ca_file + '\n' +
         of.proxy;
}

}  // namespace

template <class Step, class Done>
void Client::run(Step step, Done done) {
  std::unique_lock lock{mutex_};
  std::erase_if(steps_, [](const std::future<void>& one) {
    return one.wait_for(Millis{0}) == std::future_status::ready;
  });
  if (steps_.size() >= running_steps_max || stop_.stop_requested()) {
    lock.unlock();
    return done(fail(Errc::busy, "this node cannot take another sign-in now. Retry later"));
  }
  steps_.push_back(std::async(std::launch::async,
                              [this, step = std::move(step), done = std::move(done)]() mutable {
                                // `done` holds the user's request. It is moved to a local, because
                                // the future keeps this lambda after the step has ended.
                                const Done respond = std::exchange(done, nullptr);
                                const auto loaded = load_settings(directory_);
                                // Logs only the first failed load, until a load succeeds again.
                                if (!is_invalid_.exchange(!loaded) && !loaded)
                                  log_warn("sign-in", "{}", loaded.error().message);
                                if (const auto settings = loaded.value_or(std::nullopt))
                                  return respond(step(*settings));
                                respond(fail(Errc::unavailable, invalid_settings()));
                              }));
}

bool Client::is_configured() const {
  std::error_code error;
  return !directory_.empty() &&
         std::filesystem::exists(std::filesystem::path{directory_} / settings_file, error);
}

// Checks that the groups which gave a user's session its rights are still configured with these
// rights. If the settings file is missing or invalid, the last valid settings apply, so a broken
// file locks nobody out. A node that has never loaded settings accepts all sessions created by
// other nodes.
bool Client::still_grants(const std::vector<std::string>& grants) {
  const auto is_granted = [this](const std::string& one) {
    return !grants_ || grants_->contains(one);
  };
  const std::lock_guard lock{mutex_};
  // A grant is a digest of one group's name and rights, and `grants_` caches the configured grants.
  // If the cache has expired or lacks one of `grants`, the settings file is read again.
  if (clock_.monotonic() < grants_expiry_ && std::ranges::all_of(grants, is_granted)) return true;
  grants_expiry_ = clock_.monotonic() + grants_cached;
  if (const auto settings = load_settings(directory_).value_or(std::nullopt)) {
    grants_.emplace();
    for (const auto& [group, rights] : settings->groups) grants_->insert(grant_of(group, rights));
  }
  return std::ranges::all_of(grants, is_granted);
}

void Client::start(const Attempt& attempt, std::function<void(Result<std::string>)> done) {
  const auto step = [this, attempt](const Settings& settings) {
    auto url = authorization_url(settings, attempt, stop_.get_token());
    note_result(start_failures_, settings, url ? nullptr : &url.error());
    return url;
  };
  run(step, std::move(done));
}

void Client::finish(const Attempt& attempt, const Callback& callback,
                    std::function<void(Result<Person>)> done) {
  const auto step = [this, attempt, callback](const Settings& settings) {
    bool is_redeemed = false;
    auto person = redeem_code(settings, attempt, callback, clock_, stop_.get_token(), is_redeemed);
    // Counts only failures that point to the provider or the settings: the provider is unavailable,
    // or the step failed after the provider had accepted the code (`is_redeemed`). A user can
    // provoke any other failure with an invalid code. A success resets the count.
    if (person || is_redeemed || person.error().code == Errc::unavailable)
      note_result(finish_failures_, settings, person ? nullptr : &person.error());
    return person;
  };
  run(step, std::move(done));
}

void Client::note_result(Failures& failures, const Settings& settings, const Error* error) {
  const std::string connection = connection_of(settings);
  const std::lock_guard lock{mutex_};
  if (error == nullptr || connection != failures.connection) failures = {};
  if (error != nullptr) failures = {connection, error->message, failures.count + 1};
}

std::string Client::problem() {
  const auto loaded = load_settings(directory_);
  if (!loaded) return invalid_settings();
  const std::optional<Settings>& settings = *loaded;
  const std::lock_guard lock{mutex_};
  for (const Failures* step : {&start_failures_, &finish_failures_})
    if (settings && step->count >= failures_min && step->connection == connection_of(*settings))
      return step->reason;
  return {};
}

void Client::stop() {
  stop_.request_stop();
  // Declared before the lock, so that its destructor waits for the steps after the mutex is
  // released.
  std::vector<std::future<void>> running;
  const std::lock_guard lock{mutex_};
  running.swap(steps_);
}

}  // namespace mainstay::oidc
