// Passes the turns of all shards of a kind to one program, one turn at a time. Each shard connects
// through an actor::AttachedWorker, and first gets the program's handshake.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/sys/line_socket.hpp"

namespace mainstay::tool {

class TurnRelay {
 public:
  // `program` is the connection to the program. `is_running` tells whether its command still runs.
  TurnRelay(sys::LineSocket program, sys::LineSocket::GoesOn is_running);

  // Accepts connections of processes that run as one of the `users` at each of the paths. Errors:
  // those of LineListener::open().
  Result<void> listen(const std::vector<sys::Path>& paths, std::set<std::uint32_t> users);
  // Starts passing turns to the program, whose handshake is `hello`.
  void serve(const json::Value& hello);
  // Stops passing turns until the next serve(), because the program has been restarted.
  void pause();
  void send_to_program(std::string line);
  std::size_t connected_shards() const { return shards_.size(); }

  // Does the work that is waiting, or waits a moment for some. Returns a message of the program
  // that belongs to no turn, or null. Fails with `unavailable` once the program has closed its
  // connection, and with `too_large` if it sends too much.
  Result<json::Value> step();

 private:
  void accept_shards();
  // Sends the next waiting turn to the program. Returns false if there is none.
  bool begin_turn();
  // Passes a read or the end of the current turn to its shard.
  void continue_turn(std::string line, bool is_end);
  void wait_for_work() const;

  sys::LineSocket program_;
  const sys::LineSocket::GoesOn is_running_;
  std::set<std::uint32_t> users_;
  std::string hello_;  // It is empty while no turns are passed.
  // During a turn, its shard is the last one.
  std::list<sys::LineSocket> shards_;
  bool is_in_turn_ = false;
  // These are destroyed before the connections, so that no shard connects again.
  std::vector<sys::LineListener> listeners_;
};

}  // namespace mainstay::tool
