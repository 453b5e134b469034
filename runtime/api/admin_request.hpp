// Converts an AdminCommand of the HTTP API to the wire request that nodes send to each other.
#pragma once

#include <utility>

#include "runtime/api/backend.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::api {

inline wire::AdminRequest::Kind request_kind_of(AdminCommand::Kind kind) {
  switch (kind) {
    case AdminCommand::Kind::add_member:
      return wire::AdminRequest::Kind::add_member;
    case AdminCommand::Kind::remove_member:
      return wire::AdminRequest::Kind::remove_member;
    case AdminCommand::Kind::promote_member:
      return wire::AdminRequest::Kind::promote_member;
    case AdminCommand::Kind::transfer:
      return wire::AdminRequest::Kind::transfer;
    case AdminCommand::Kind::drain:
      return wire::AdminRequest::Kind::drain;
    case AdminCommand::Kind::end_drain:
      return wire::AdminRequest::Kind::end_drain;
    case AdminCommand::Kind::set_version:
      return wire::AdminRequest::Kind::set_version;
  }
  UNREACHABLE();
}

inline wire::AdminRequest admin_request_of(AdminCommand command) {
  wire::AdminRequest request;
  request.kind = request_kind_of(command.kind);
  request.member.id = command.node;
  request.member.incarnation = command.incarnation;
  request.member.peer_address = std::move(command.peer_address);
  request.member.api_address = std::move(command.api_address);
  request.version = command.version;
  return request;
}

}  // namespace mainstay::api
