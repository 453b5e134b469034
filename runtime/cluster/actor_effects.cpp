#include "runtime/cluster/actor_effects.hpp"

#include <fmt/format.h>

#include "runtime/cluster/mail.hpp"
#include "runtime/record/internal_collections.hpp"

namespace mainstay::cluster {

namespace {

constexpr std::size_t effect_prefix_digits = 12;
// An ID consists of 32 digits and a suffix of one or three numbers, so its length varies. A message
// is stored under "m/LENGTH/ID/KEY", where LENGTH is the length of the ID. A search by ID prefix
// must therefore scan once for each possible length.
constexpr std::size_t effect_id_bytes_min = 34, effect_id_bytes_max = 72;

// Returns the message as it was first stored, because handling it deletes its record. This is the
// oldest retained version that is not a tombstone, or `newest` if there is none.
record::Record message_as_sent(const record::StateReader& view, const std::string& collection,
                               std::string_view name, record::Record newest) {
  view.scan_history(collection, name, newest.revision, [&newest](const record::Record& older) {
    if (!older.tombstone) newest = older;
    return true;
  });
  return newest;
}

}  // namespace

std::string effect_prefix(std::string_view kind, std::string_view key) {
  return hex_of(xxh3_128(fmt::format("{}/{}", kind, key))).substr(0, effect_prefix_digits);
}

std::vector<ActorEffect> effects_of_actor(const record::StateReader& view, std::string_view kind,
                                          std::string_view key, std::size_t most) {
  std::vector<ActorEffect> found;
  if (!view.find_collection(mail::collection_of(kind))) return found;
  const std::string prefix = effect_prefix(kind, key);
  // Every user collection is searched, because any of them may be a ledger.
  view.scan_collections([&](std::string_view ledger, const record::Collection&) {
    if (record::is_internal(ledger)) return true;
    view.scan_records(ledger, prefix, "", [&](std::string_view id, const record::Record& entry) {
      if (found.size() == most) return false;
      found.push_back({std::string{ledger}, std::string{id}, "", entry});
      return true;
    });
    return true;
  });
  for (const std::string& receiver : mail::stored_kinds(view)) {
    const std::string collection = mail::collection_of(receiver);
    const auto on_message = [&](std::string_view name, const record::Record& newest) {
      if (found.size() == most) return false;
      if (const auto sent = message_as_sent(view, collection, name, newest); !sent.tombstone)
        found.push_back({receiver, std::string{mail::address_of(name).key},
                         mail::row_of(std::string{name}, sent.value.view()).method, sent});
      return true;
    };
    for (std::size_t bytes = effect_id_bytes_min; bytes <= effect_id_bytes_max; ++bytes)
      view.scan_records(collection, fmt::format("m/{}/{}", bytes, prefix), "", on_message);
  }
  return found;
}

}  // namespace mainstay::cluster
