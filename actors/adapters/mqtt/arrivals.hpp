// The queue of received MQTT messages that the hub has not acknowledged yet, and the adapter's read
// position in it. The code does no network I/O and is not thread-safe.
//
// In Sparkplug, an edge node is a gateway that reports for machines, and a session is one of its
// connections to the broker. A series is the saved state from which the adapter computes the totals
// of one machine's production counters.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/mqtt/sparkplug_host.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::mqtt {

// The serialized state of each CounterSeries (counter_series.hpp), by name.
using SeriesStates = std::map<std::string, json::Value>;
// The size limit for the counter states that the read position stores. The position must fit into
// one record. Beyond this size, only the states that changed most recently are kept.
inline constexpr std::size_t series_bytes_max = 400 * 1024;

// The state of a counter series after one message. It is committed together with the message.
struct SeriesChange {
  std::string name;   // This is "" if the message belongs to no series.
  json::Value state;  // A JSON object that includes the field "time".
  // The message is the first one since the series was created or the machine restarted.
  bool begins = false;
};

// The MQTT adapter's read position, for example:
//
//   {"life":"5f…","n":12,"nodes":{"plant1/edge1":[3,1764321000000,false]}}
//
// A broker stores no position for us. `life` is the random ID of one adapter instance, and `number`
// ("n") counts the messages of that instance. The number is meaningless to the next instance.
//
// `sessions` and `series` remain valid across instances. "nodes" holds each edge node's session as
// [bdSeq, birth time, ended]. This distinguishes a rebirth (a node that resends its state) from a
// new connection. The series are stored in an extension that is appended to this JSON text, and
// that release 0.5 ignores.
struct ArrivalPosition {
  std::string life;
  std::uint64_t number = 0;
  Sessions sessions;
  SeriesStates series = {};
};
// The text "" is the initial position.
Result<ArrivalPosition> parse_arrival_position(const std::string& text);
std::string to_string(const ArrivalPosition& position);
// Returns how long to collect messages after this page, so that a large position is rewritten less
// often.
Millis collect_time_after(const integration::Page& page);

// An MQTT message that is published after an inbound message has been committed.
struct Acknowledgement {
  std::string topic;
  std::string payload;
};

class Arrivals {
 public:
  explicit Arrivals(std::string life) : life_{std::move(life)} {}

  void add(integration::RawMessage message, Acknowledgement acknowledgement = {},
           SeriesChange change = {});
  std::size_t size() const { return waiting_.size(); }

  // Returns the messages after the position, or all messages if the position is from another
  // adapter instance. `unsaved` receives the names of the series that did not fit into the page's
  // position.
  integration::Page page_after(const ArrivalPosition& position, const Sessions& sessions,
                               std::size_t messages_max,
                               std::vector<std::string>* unsaved = nullptr) const;
  bool any_after(const ArrivalPosition& position) const;
  // Removes all messages up to the position, and returns the acknowledgements to publish for them.
  // `truncated` lists the messages that became dead letters with a shortened body. Such a message
  // is not acknowledged, so that its sender keeps the complete text.
  std::vector<Acknowledgement> acknowledge(const ArrivalPosition& position,
                                           const integration::TruncatedMessages& truncated = {});

 private:
  struct Entry {
    std::uint64_t number = 0;
    integration::RawMessage message;
    Acknowledgement acknowledgement;  // The topic is "" if there is no acknowledgement.
    SeriesChange change;
  };

  // Returns the number of the last message that the position covers.
  std::uint64_t taken(const ArrivalPosition& position) const {
    return position.life == life_ ? position.number : 0;
  }

  std::string life_;
  std::uint64_t last_number_ = 0;
  std::deque<Entry> waiting_;
};

}  // namespace mainstay::adapters::mqtt
