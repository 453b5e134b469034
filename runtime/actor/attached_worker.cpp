#include "runtime/actor/attached_worker.hpp"

#include <utility>

#include "runtime/actor/worker.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

AttachedWorker::AttachedWorker(Program& installed, sys::Path socket, GoesOn goes_on)
    : installed_{installed}, socket_{std::move(socket)}, goes_on_{std::move(goes_on)} {}

// `actor run` also closes its connections when a debugger restarts the program. Connecting again at
// once keeps the installed program from taking turns meanwhile.
void AttachedWorker::reconnect() {
  connection_.reset();
  hello_ = {};
  if (auto opened = sys::LineSocket::connect(socket_)) connection_ = *std::move(opened);
}

bool AttachedWorker::tend() {
  if (!connection_) reconnect();
  if (!connection_) return false;
  const auto line = connection_->receive(worker_line_bytes_max, {});
  if (line && hello_.is(json::Type::null)) {
    hello_ = json::parse(*line).value_or(json::Value::object());
    methods_.clear();
    for (const json::Value& method : items_at(hello_, "methods"))
      if (method.is(json::Type::string)) methods_.insert(method.text());
  } else if (line || line.error().code != Errc::deadline_exceeded) {
    reconnect();
  }
  return connection_.has_value();
}

bool AttachedWorker::is_ready() const {
  return connection_ ? !hello_.is(json::Type::null) : installed_.is_ready();
}

const std::set<std::string>& AttachedWorker::methods() const {
  return connection_ ? methods_ : installed_.methods();
}

std::string AttachedWorker::code_hash() const {
  return connection_ ? text_of(hello_, "code") : installed_.code_hash();
}

Result<json::Value> AttachedWorker::run(const json::Value& turn, const Reader& read) {
  if (!connection_) return installed_.run(turn, read);
  if (auto last = exchange(turn, read)) return last;
  // Ending a debugger is no failure of the turn, so the next worker runs it.
  reconnect();
  return fail(Errc::unavailable, "`mainstay actor run` did not finish the turn");
}

Result<json::Value> AttachedWorker::exchange(const json::Value& turn, const Reader& read) {
  const auto goes_on = [this, began = sys::monotonic_now()] {
    return goes_on_(std::chrono::ceil<Millis>(sys::monotonic_now() - began));
  };
  TRY(connection_->send(json::to_text(turn), goes_on));
  for (;;) {
    TRY_ASSIGN(const std::string line, connection_->receive(worker_line_bytes_max, goes_on));
    TRY_ASSIGN(json::Value message, json::parse(line));
    if (message.find("end") != nullptr) return message;
    TRY(connection_->send(json::to_text(read(message)), goes_on));
  }
}

bool AttachedWorker::can_group(const std::string& method) const {
  return !connection_ && installed_.can_group(method);
}

json::Array AttachedWorker::run_group(json::Array&& turns) {
  return installed_.run_group(std::move(turns));
}

}  // namespace mainstay::actor
