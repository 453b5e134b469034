// Lets `mainstay actor run` take the place of a shard's worker process. That command listens at a
// socket next to the kind's definition, so only a user who may write that directory can attach.
// While it listens, it gets the shard's turns, without any limit on their time. Otherwise the turns
// go to the installed program. The class is not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "runtime/actor/turn.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/sys/line_socket.hpp"

namespace mainstay::actor {

// Returns the file name of the socket.
inline std::string attachment_name(const std::string& kind) {
  return "." + kind + ".socket";
}

class AttachedWorker final : public Program {
 public:
  // Is called regularly while a turn waits for the attached process, with the turn's duration so
  // far. If it returns false, the turn is given up, and counts as not begun.
  using GoesOn = std::function<bool(Millis)>;

  // `installed` must outlive this object.
  AttachedWorker(Program& installed, sys::Path socket, GoesOn goes_on);

  // Notices a process that has attached or ended, without blocking. Returns whether one is
  // attached.
  bool tend();
  // Returns the ID of the attached process, or 0.
  int pid() const { return static_cast<int>(number_at(hello_, "process")); }

  bool is_ready() const override;
  const std::set<std::string>& methods() const override;
  std::string code_hash() const override;
  Result<json::Value> run(const json::Value& turn, const Reader& read) override;
  // A debugger should show each turn once, so an attached process gets no groups.
  bool has_groups() const override { return !connection_ && installed_.has_groups(); }
  bool can_group(const std::string& method) const override;
  json::Array run_group(json::Array&& turns) override;

 private:
  // Drops the connection, and opens another if a process listens.
  void reconnect();
  Result<json::Value> exchange(const json::Value& turn, const Reader& read);

  Program& installed_;
  const sys::Path socket_;
  const GoesOn goes_on_;
  std::optional<sys::LineSocket> connection_;
  json::Value hello_;  // The attached process's handshake. It is null until that has arrived.
  std::set<std::string> methods_;
};

}  // namespace mainstay::actor
