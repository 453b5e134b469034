// What has arrived and is not acknowledged yet, in order, and the position that names how far it
// was taken. Passive. One thread.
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
#include "runtime/integration/hub/letters/letter_size.hpp"

namespace mainstay::adapters::mqtt {

// The state of each series of counters (counter_series.hpp), by its name.
using SeriesStates = std::map<std::string, json::Value>;
// The position is one record, so it keeps only so much of the series that changed last.
inline constexpr std::size_t series_bytes_max = 400 * 1024;

// What a message does to a series. It is committed together with the message.
struct SeriesChange {
  std::string name;     // "": the message belongs to no series
  json::Value state;    // an object with the member "time"
  bool begins = false;  // the message is the first of a counting session
};

// {"life":"5f…","n":12,"nodes":{"plant1/edge1":[3,1764321000000,false]}}. A broker keeps no place
// for us: the number counts what arrived within one life of the adapter, and means nothing in the
// next. The sessions do: with them a rebirth is told from a new session. So do the series, in the
// position's extension, which release 0.5 does not read.
struct ArrivalPosition {
  std::string life;
  std::uint64_t number = 0;
  Sessions sessions;
  SeriesStates series = {};
};
Result<ArrivalPosition> parse_arrival_position(const std::string& text);  // "" is the beginning
std::string to_string(const ArrivalPosition& position);

// Published when the message is committed.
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

  // What lies behind the position; if that is of another life, everything.
  // `unsaved` receives the names of the series for which the page's position has no room.
  integration::Page page_after(const ArrivalPosition& position, const Sessions& sessions,
                               std::size_t messages_max,
                               std::vector<std::string>* unsaved = nullptr) const;
  bool any_after(const ArrivalPosition& position) const;
  // Lets go of everything up to the position; what is to be published for it. A report in
  // `truncated` is not acknowledged, so that its sender keeps it.
  std::vector<Acknowledgement> acknowledge(const ArrivalPosition& position,
                                           const integration::TruncatedMessages& truncated = {});

 private:
  struct Entry {
    std::uint64_t number = 0;
    integration::RawMessage message;
    Acknowledgement acknowledgement;  // topic "": none
    SeriesChange change;
  };

  std::uint64_t taken(const ArrivalPosition& position) const {
    return position.life == life_ ? position.number : 0;
  }

  std::string life_;
  std::uint64_t last_number_ = 0;
  std::deque<Entry> waiting_;
};

}  // namespace mainstay::adapters::mqtt
