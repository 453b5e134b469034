#include "runtime/tool/actor/turn_relay.hpp"

#include "runtime/actor/worker.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis relay_pause{100};

}  // namespace

TurnRelay::TurnRelay(sys::LineSocket program, sys::LineSocket::GoesOn is_running)
    : program_{std::move(program)}, is_running_{std::move(is_running)} {}

Result<void> TurnRelay::listen(const std::vector<sys::Path>& paths, std::set<std::uint32_t> users) {
  users_ = std::move(users);
  for (const sys::Path& path : paths) {
    TRY_ASSIGN(sys::LineListener listener, sys::LineListener::open(path));
    listeners_.push_back(std::move(listener));
  }
  return {};
}

// The shards connect again, and so learn the methods of a restarted program. They also repeat a
// turn that the previous run did not finish.
void TurnRelay::serve(const json::Value& hello) {
  hello_ = json::to_text(hello);
  is_in_turn_ = false;
  shards_.clear();
}

void TurnRelay::pause() {
  hello_.clear();
  is_in_turn_ = false;
}

// A failure is ignored, because step() notices the end of the program.
void TurnRelay::send_to_program(std::string line) {
  static_cast<void>(program_.send(std::move(line), is_running_));
}

Result<json::Value> TurnRelay::step() {
  if (!hello_.empty()) accept_shards();
  auto line = program_.receive(actor::worker_line_bytes_max, {});
  if (!line && line.error().code != Errc::deadline_exceeded) return Failure{line.error()};
  if (!line) {
    if (hello_.empty() || is_in_turn_ || !begin_turn()) wait_for_work();
    return json::Value{};
  }
  // A killed run of the program may have left half a line, which is not valid JSON.
  json::Value message = json::parse(*line).value_or(json::Value{});
  const bool is_end = message.find("end") != nullptr;
  if (!is_in_turn_ || (!is_end && message.find("read") == nullptr)) return message;
  continue_turn(*std::move(line), is_end);
  return json::Value{};
}

void TurnRelay::accept_shards() {
  for (sys::LineListener& listener : listeners_)
    while (auto shard = listener.accept()) {
      const auto user = shard->peer_user();
      if (user && users_.contains(*user) && shard->send(hello_, is_running_))
        shards_.push_front(*std::move(shard));
    }
}

bool TurnRelay::begin_turn() {
  for (auto shard = shards_.begin(); shard != shards_.end();) {
    auto turn = shard->receive(actor::worker_line_bytes_max, {});
    if (turn) {
      shards_.splice(shards_.end(), shards_, shard);
      send_to_program(*std::move(turn));
      is_in_turn_ = true;
      return true;
    }
    shard = turn.error().code == Errc::deadline_exceeded ? std::next(shard) : shards_.erase(shard);
  }
  return false;
}

// If the shard has moved or stopped meanwhile, the program's reads fail, and its result is dropped.
void TurnRelay::continue_turn(std::string line, bool is_end) {
  sys::LineSocket& shard = shards_.back();
  static_cast<void>(shard.send(std::move(line), is_running_));
  is_in_turn_ = !is_end;
  if (is_end) return;
  send_to_program(shard.receive(actor::worker_line_bytes_max, is_running_)
                      .value_or(R"({"error":"the node has given up this turn"})"));
}

void TurnRelay::wait_for_work() const {
  std::vector<int> sockets{program_.descriptor()};
  if (!hello_.empty())
    for (const sys::LineListener& listener : listeners_) sockets.push_back(listener.descriptor());
  if (!hello_.empty() && !is_in_turn_)
    for (const sys::LineSocket& shard : shards_) sockets.push_back(shard.descriptor());
  sys::wait_for_sockets(sockets, relay_pause);
}

}  // namespace mainstay::tool
