#include "runtime/integration/hub/status/traffic.hpp"

#include <algorithm>
#include <set>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

constexpr std::size_t counted_rows_max = 50'000;  // The limit for each collection.

// Returns the inbox keys of the messages whose dead letter is open or discarded, and counts the
// discarded ones in `in`. The inbox has a row for every received message, including these, but they
// must not count as accepted.
std::set<std::string> unaccepted_messages(const record::StateReader& view,
                                          const std::string& adapter, Traffic& in) {
  std::set<std::string> messages;
  scan_rows(view, hub::letters, adapter + "/in/", [&](std::string_view key, const Value& row) {
    const auto state = letter_state_of(row);
    if (state == LetterState::resolved) return true;
    in.refused += state == LetterState::discarded ? 1 : 0;
    const InboxRow message =
        identity_of(adapter, {text_of(row, "id"), text_of(row, "version"), text_of(row, "type"), "",
                              text_of(row, "content_type"), ""});
    // A dead letter with neither of these two keys is about a known message ID with a different
    // body. The inbox row then stands for the earlier message, which may have been accepted.
    if (key == plain_letter_key(message) || key == distinct_letter_key(message))
      messages.insert(inbox_key_of(view, message));
    return messages.size() < counted_rows_max;
  });
  return messages;
}

}  // namespace

AdapterTraffic open_traffic(const record::StateReader& view, const std::string& adapter,
                            LetterCounter& letters) {
  AdapterTraffic traffic;
  scan_open(view, hub::effects, adapter,
            [&out = traffic.out](std::string_view, const Value& row, const record::Record&) {
              ++out.pending;
              const std::string since = text_of(row, "created");
              if (!since.empty() && (out.oldest_pending.empty() || since < out.oldest_pending))
                out.oldest_pending = since;
              return true;
            });
  const LetterCounter::Open open = letters.count(view, adapter);
  traffic.in.parked = open.in;
  traffic.in.pending = open.to_be_tried;
  traffic.in.oldest_pending = open.oldest_to_be_tried;
  traffic.out.parked = open.out;
  traffic.missing = open.missing;
  return traffic;
}

bool count_finished(const record::StateReader& view, const std::string& adapter,
                    AdapterTraffic& traffic) {
  std::size_t rows = 0;
  const std::set<std::string> parked = unaccepted_messages(view, adapter, traffic.in);
  scan_rows(view, hub::inbox, adapter + "/", [&](std::string_view key, const Value& row) {
    if (++rows > counted_rows_max) return false;
    if (parked.contains(std::string{key})) return true;
    ++traffic.in.acknowledged;
    traffic.in.last_success = std::max(traffic.in.last_success, text_of(row, "at"));
    return true;
  });
  const bool complete = rows <= counted_rows_max && parked.size() < counted_rows_max;
  rows = 0;
  scan_rows(view, hub::effects, adapter + "/", [&](std::string_view, const Value& row) {
    if (++rows > counted_rows_max) return false;
    const auto state = effect_state_of(text_of(row, "state"));
    traffic.out.refused += state == EffectState::refused ? 1 : 0;
    if (state != EffectState::acknowledged) return true;
    ++traffic.out.acknowledged;
    traffic.out.last_success = std::max(traffic.out.last_success, text_of(row, "finished"));
    return true;
  });
  return complete && rows <= counted_rows_max;
}

}  // namespace mainstay::integration
