// The CAF type IDs of all actor messages, and the macros that declare messages.
//
// Each actor directory declares its messages at the end of its *_api.hpp file, sorted by name. It
// uses the block of IDs that is reserved for it below:
//
//   MAINSTAY_BEGIN_MESSAGES(gateway)
//   MAINSTAY_MESSAGE(gateway, mainstay::gateway::CancelRequest)
//   MAINSTAY_MESSAGE(gateway, mainstay::gateway::SubmitCommand)
//   MAINSTAY_END_MESSAGES(gateway)
//
// These messages are local. They are plain structs that may hold anything copyable and
// default-constructible, including shared pointers and functions. They need no inspect function and
// cannot be serialized, so they never leave the process. Only WireFrame is sent to other nodes.
//
// CAF 0.17 matches local messages by C++ type. The IDs exist for later versions of CAF, which
// require an ID for every message.
#pragma once

#include <string>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/meta/type_name.hpp>
#include <caf/type_id.hpp>

namespace mainstay::kit::first_id {

// Each block has 50 IDs. Give an added actor the next free block, and never move a block.
inline constexpr caf::type_id_t block_size = 50;
inline constexpr caf::type_id_t kit = 200;
inline constexpr caf::type_id_t peer_link = 250;
inline constexpr caf::type_id_t storage = 300;
inline constexpr caf::type_id_t replica = 350;
inline constexpr caf::type_id_t gateway = 400;
inline constexpr caf::type_id_t metrics = 450;
inline constexpr caf::type_id_t admin = 500;
inline constexpr caf::type_id_t node = 550;
inline constexpr caf::type_id_t adapters = 600;
inline constexpr caf::type_id_t backup = 650;
inline constexpr caf::type_id_t region = 700;
inline constexpr caf::type_id_t upgrade = 750;
inline constexpr caf::type_id_t services = 800;
inline constexpr caf::type_id_t service = 850;
inline constexpr caf::type_id_t tests = 10'000;  // The block for messages that only tests use.

static_assert(kit >= caf::first_custom_type_id);

}  // namespace mainstay::kit::first_id

#define MAINSTAY_BEGIN_MESSAGES(actor) \
  CAF_BEGIN_TYPE_ID_BLOCK(mainstay_##actor, ::mainstay::kit::first_id::actor)
#define MAINSTAY_MESSAGE(actor, type)       \
  CAF_ADD_TYPE_ID(mainstay_##actor, (type)) \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(type)
#define MAINSTAY_END_MESSAGES(actor)                                                          \
  CAF_END_TYPE_ID_BLOCK(mainstay_##actor)                                                     \
  static_assert(::caf::id_block::mainstay_##actor::end <=                                     \
                    ::mainstay::kit::first_id::actor + ::mainstay::kit::first_id::block_size, \
                "the block of actor " #actor " in actors/kit/type_ids.hpp is full");

// Declares a message that an actor sends only to itself, such as a timer or a result from one of
// its threads. Such a message is declared in the actor's own header and has no type ID.
#define MAINSTAY_OWN_MESSAGE(type) CAF_ALLOW_UNSAFE_MESSAGE_TYPE(type)

namespace mainstay::kit {

// The only message type that travels between nodes. Only actors/peer_link sends and receives it.
// Mainstay defines the encoding of `blob` (docs/design.md), so two releases never have to
// agree on CAF's type layout.
struct WireFrame {
  std::string blob;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, WireFrame& x) {
  return f(caf::meta::type_name("frame"), x.blob);
}

}  // namespace mainstay::kit

// WireFrame has a separate block, after all the actors' blocks. Its type ID must never change.
CAF_BEGIN_TYPE_ID_BLOCK(mainstay_wire, 20'000)
CAF_ADD_TYPE_ID(mainstay_wire, (mainstay::kit::WireFrame))
CAF_END_TYPE_ID_BLOCK(mainstay_wire)
