// Helpers for actor mail that carries a followed change. An actor kind can follow a collection, and
// then receives each change to a record as a message. The functions do no I/O.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/cluster/mail_order.hpp"

namespace mainstay::cluster::mail {

// Returns true if the row delivers a change to a record that the actor subscribes to. The row may
// be a waiting message or a dead letter.
inline bool is_change(const Row& row) {
  return !row.sender.empty() && !row.method.empty() && !is_sent(row.name);
}

// Returns the name of the receipt that records a discarded change. `sender` is the changed record,
// and `key` is the actor that missed the change.
inline std::string discard_name(std::string_view key, std::string_view sender) {
  return call_name(key, "discarded-" + hex_of(xxh3_128(sender)));
}

// Builds the command that discards a dead letter of an actor that continues to exist.
//
// If the letter is a change to a followed record and is not superseded by a later change, the
// command also stores a receipt, named by discard_name(). The actor has then missed that change. If
// the record is deleted later, the actor is told about the deletion of a record that it may never
// have handled. The receipt allows that case to be detected and reported.
inline record::Command discard_and_note(const record::StateReader& view, std::string_view kind,
                                        const Row& letter) {
  record::Command command = discard(view, kind, letter);
  if (!is_change(letter) || letter.is_superseded) return command;
  const Row receipt =
      receipt_of({.name = {}, .method = letter.method}, "null", view.counters().stamp.millis);
  command.actions.push_back({record::ActionKind::put, collection_of(kind),
                             discard_name(address_of(letter.name).key, letter.sender),
                             Bytes{to_text(receipt)}});
  return command;
}

}  // namespace mainstay::cluster::mail
