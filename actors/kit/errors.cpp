#include "actors/kit/errors.hpp"

#include <exception>
#include <utility>

#include <caf/all.hpp>
#include <pthread.h>

#include "runtime/base/log.hpp"

namespace mainstay::kit {

namespace {

constexpr std::size_t thread_name_max = 15;  // The limit of pthread_setname_np(3).

// Calls `last_words` and logs any exception from it. The callback may well throw, because its actor
// has already failed.
void run_last_words(const std::function<void()>& last_words, const std::string& who) {
  if (!last_words) return;
  try {
    last_words();
  } catch (const std::exception& error) {
    log_error("actor", "cannot save diagnostic data for {}: {}", who, error.what());
  }
}

}  // namespace

void route_errors(caf::scheduled_actor& self, std::string who, std::function<void()> last_words) {
  // A detached actor has its own thread.
  if (self.getf(caf::abstract_actor::is_detached_flag))
    ::pthread_setname_np(::pthread_self(), who.substr(0, thread_name_max).c_str());
  self.set_exception_handler([who, last_words = std::move(last_words)](caf::scheduled_actor*,
                                                                       std::exception_ptr& thrown) {
    run_last_words(last_words, who);
    try {
      std::rethrow_exception(thrown);
    } catch (const std::exception& error) {
      log_error("actor", "the internal component {} stopped because of an exception: {}", who,
                error.what());
      return failure(error.what());
    } catch (...) {
      log_error("actor",
                "the internal component {} stopped because of an exception of unknown type", who);
      return failure("exception of unknown type");
    }
  });
  self.set_default_handler(
      [who](caf::scheduled_actor*, caf::message_view& view) -> caf::result<caf::message> {
        log_error("actor", "the internal component {} dropped a message of unknown type: {}", who,
                  caf::to_string(view.content()));
        return caf::sec::unexpected_message;
      });
}

std::string text_of(const caf::error& reason) {
  if (!reason) return "normal";
  if (is_restart_request(reason)) return reason.context().get_as<std::string>(0);
  if (reason.category() == caf::atom("system") && !reason.context().empty()) {
    if (reason.context().match_elements<std::string>())
      return reason.context().get_as<std::string>(0);
    return caf::to_string(reason.context());
  }
  if (reason.category() == caf::atom("exit"))
    return caf::to_string(static_cast<caf::exit_reason>(reason.code()));
  if (reason.category() == caf::atom("system"))
    return caf::to_string(static_cast<caf::sec>(reason.code()));
  return caf::to_string(reason);
}

caf::error failure(std::string text) {
  return caf::make_error(caf::sec::runtime_error, std::move(text));
}

caf::error restart_request(std::string text) {
  return caf::error{1, caf::atom("restart"), caf::make_message(std::move(text))};
}

bool is_restart_request(const caf::error& reason) {
  return reason && reason.category() == caf::atom("restart");
}

bool is_normal(const caf::error& reason) {
  return !reason || reason == caf::exit_reason::normal || reason == caf::exit_reason::user_shutdown;
}

}  // namespace mainstay::kit
