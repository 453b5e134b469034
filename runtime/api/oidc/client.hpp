// The OpenID Connect client. A sign-in has two steps. start() yields the URL of the identity
// provider, to which the browser is sent. When the browser comes back with an authorization code,
// finish() exchanges that code for the user's identity and rights (Person).
//
// Each step runs on a separate thread, so that a slow identity provider blocks no other work. Each
// step reloads the settings file, so a change needs no restart.
#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "runtime/api/oidc/provider.hpp"
#include "runtime/api/oidc/settings.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::oidc {

class Client final : public Provider {
 public:
  Client(std::string services_directory, const sys::Clock& clock)
      : directory_{std::move(services_directory)}, clock_{clock} {}

  bool is_configured() const override;
  // A grant is a digest of one group's name and rights. Returns whether the settings still contain
  // all of these grants, which a user's session received at sign-in.
  bool still_grants(const std::vector<std::string>& grants) override;
  void start(const Attempt& attempt, std::function<void(Result<std::string>)> done) override;
  void finish(const Attempt& attempt, const Callback& callback,
              std::function<void(Result<Person>)> done) override;

  // Returns the reason why users cannot sign in at this node, or an empty string. It reads the
  // settings file.
  std::string problem();

  // Aborts the running steps, waits for them, and rejects further steps.
  void stop();

 private:
  // The failures of one sign-in step since its last success. Failures that a user's request can
  // provoke are not counted.
  struct Failures {
    std::string connection;  // The connection settings under which the failures occurred.
    std::string reason;
    std::size_t count = 0;
  };

  // Counts a failure, or resets the count if `error` is null or the connection settings have
  // changed.
  void note_result(Failures& failures, const Settings& settings, const Error* error);
  // Loads the settings on a new thread, calls `step` with them and passes the result to `done`.
  template <class Step, class Done>
  void run(Step step, Done done);

  const std::string directory_;
  const sys::Clock& clock_;
  std::stop_source stop_;
  std::atomic<bool> is_invalid_ = false;  // Whether the last load of the settings failed.
  std::mutex mutex_;
  Failures start_failures_, finish_failures_;
  // One digest of each group's name and rights, from the last valid settings file.
  std::optional<std::set<std::string>> grants_;
  // The time until which `grants_` is used without reloading the settings.
  MonotonicTime grants_expiry_{};
  std::vector<std::future<void>> steps_;  // Destroying a future waits for its thread.
};

}  // namespace mainstay::oidc
