#include "actors/adapters/mqtt/arrivals.hpp"

#include <algorithm>
#include <set>

#include "actors/adapters/mqtt/counter_series.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::mqtt {

namespace {

// The maximum number of messages in one transaction of the hub.
constexpr std::size_t one_commit_messages_max = 50;
// Every page rewrites the read position, which grows with the number of machines. If the position
// is larger than `small_position_bytes`, the adapter collects messages before the next page instead
// of committing each one. It waits 1 ms per `position_bytes_per_ms`, up to `collect_max`.
constexpr std::size_t small_position_bytes = 4096;
constexpr std::size_t position_bytes_per_ms = 16;
constexpr Millis collect_max{1000};

// A session is stored as [bdSeq, birth time, ended].
constexpr json::Form<Session> session_form{
    [](const Session& session) {
      return json::Value::array(
          {json::write(session.bd_seq), json::write(session.birth), json::write(session.ended)});
    },
    [](const json::Value& value, Session& session) {
      const auto items = json::read<json::Array>(value);
      if (items.size() != 3) return false;
      const auto bd_seq = json::read_strictly<std::uint64_t>(items[0], "bdSeq");
      const auto birth = json::read_strictly<std::uint64_t>(items[1], "birth");
      if (!bd_seq || !birth || !items[2].is(json::Type::boolean)) return false;
      session = {*bd_seq, *birth, items[2].as_boolean()};
      return true;
    }};

void arrival_position_fields(json::Fields& f, ArrivalPosition& position) {
  f.required("life", position.life);
  f.required("n", position.number);
  f.required("nodes", position.sessions, session_form);
}

// Drops the series that changed least recently, until the rest fits into `series_bytes_max`.
void forget_idle_series(SeriesStates& series, std::vector<std::string>* unsaved) {
  std::size_t bytes = 0;
  std::multimap<std::uint64_t, std::pair<std::string, std::size_t>> by_time;
  for (const auto& [name, state] : series) {
    const std::size_t size = name.size() + json::to_text(state).size();
    by_time.emplace(json::number_at(state, "time"), std::pair{name, size});
    bytes += size;
  }
  for (auto oldest = by_time.begin(); bytes > series_bytes_max; ++oldest) {
    if (unsaved != nullptr) unsaved->push_back(oldest->second.first);
    series.erase(oldest->second.first);
    bytes -= oldest->second.second;
  }
}

// Releases before 0.10.0 also stored some series as JSON in the name of a fake node, because
// release 0.5 dropped the position's extension but kept its nodes. A real node's name never
// contains '#'.
constexpr std::string_view rollback_node_prefix = "#counters:";

// Restores the counter series from `kept`, the JSON in the fake node's name. A series is skipped if
// its edge node has reconnected in the meantime, because release 0.5 has then started a new total.
SeriesStates series_after_rollback(std::string_view kept, const Sessions& sessions) {
  SeriesStates states;
  const auto value = json::parse(kept);
  if (!value || !value->is(json::Type::object)) return states;
  for (const auto& [name, state] : value->members()) {
    const auto series = CounterSeries::parse(state);
    for (const auto& [node, session] : sessions)
      if (series && session.birth == series->connection.birth &&
          session.bd_seq == series->connection.bd_seq &&
          // A series is named "<message type> <group>/<node>[/<device>]".
          (name + "/").find(" " + node + "/") != std::string::npos)
        states.emplace(name, state);
  }
  return states;
}

}  // namespace

Result<ArrivalPosition> parse_arrival_position(const std::string& text) {
  if (text.empty()) return ArrivalPosition{};
  const auto wrong = [&text] {
    return fail(Errc::invalid_argument,
                "'" + text + "' is not a valid read position for an MQTT adapter");
  };
  const integration::PositionParts parts = integration::split_position(text);
  const json::Value value = json::parse(parts.position).value_or(json::Value{});
  auto position = json::read_strictly<ArrivalPosition>(value, "position", arrival_position_fields);
  if (!position) return wrong();
  Sessions& sessions = position->sessions;
  std::string kept;
  const auto fake = sessions.lower_bound(std::string{rollback_node_prefix});
  if (fake != sessions.end() && fake->first.starts_with(rollback_node_prefix)) {
    kept = fake->first.substr(rollback_node_prefix.size());
    sessions.erase(fake);
  }
  if (parts.extension.empty()) {
    position->series = series_after_rollback(kept, sessions);
  } else {
    const auto series = json::parse(parts.extension);
    if (!series || !series->is(json::Type::object)) return wrong();
    position->series = {series->members().begin(), series->members().end()};
  }
  return position;
}

std::string to_string(const ArrivalPosition& position) {
  std::string text = json::to_text(json::write(position, arrival_position_fields));
  if (position.series.empty()) return text;
  return integration::join_position({text, json::to_text(json::write(position.series))});
}

Millis collect_time_after(const integration::Page& page) {
  if (page.more || page.position.size() <= small_position_bytes) return Millis{0};
  return std::min(collect_max, Millis{page.position.size() / position_bytes_per_ms});
}

void Arrivals::add(integration::RawMessage message, Acknowledgement acknowledgement,
                   SeriesChange change) {
  waiting_.push_back(
      {++last_number_, std::move(message), std::move(acknowledgement), std::move(change)});
}

bool Arrivals::any_after(const ArrivalPosition& position) const {
  return !waiting_.empty() && waiting_.back().number > taken(position);
}

integration::Page Arrivals::page_after(const ArrivalPosition& position, const Sessions& sessions,
                                       std::size_t messages_max,
                                       std::vector<std::string>* unsaved) const {
  integration::Page page;
  ArrivalPosition reached{life_, taken(position), sessions, position.series};
  auto entry = std::find_if(waiting_.begin(), waiting_.end(),
                            [&reached](const Entry& one) { return one.number > reached.number; });
  // The hub may commit a page in several transactions, and saves the position, which holds the
  // counter series, only with the last one. If a series began in an earlier transaction, a crash
  // could keep its counts but lose the series, and they would be counted again. Once a series has
  // begun, the page therefore ends before it needs a second transaction. It would need one at the
  // size limit, or for a second message with the same type and ordering key (`subject`).
  bool has_beginning = false;
  std::set<std::pair<std::string_view, std::string_view>> subjects;
  for (; entry != waiting_.end() && page.messages.size() < messages_max; ++entry) {
    const bool repeats = !subjects.emplace(entry->message.type, entry->message.subject).second;
    if (has_beginning && (repeats || page.messages.size() >= one_commit_messages_max)) break;
    has_beginning = has_beginning || entry->change.begins;
    if (!entry->change.name.empty())
      reached.series.insert_or_assign(entry->change.name, entry->change.state);
    page.messages.push_back(entry->message);
    reached.number = entry->number;
  }
  forget_idle_series(reached.series, unsaved);
  page.more = entry != waiting_.end();
  page.position = to_string(reached);
  return page;
}

std::vector<Acknowledgement> Arrivals::acknowledge(
    const ArrivalPosition& position, const integration::TruncatedMessages& truncated) {
  std::vector<Acknowledgement> all;
  while (!waiting_.empty() && waiting_.front().number <= taken(position)) {
    Entry entry = std::move(waiting_.front());
    waiting_.pop_front();
    // A message that was stored only in part gets no acknowledgement, so that its sender keeps it.
    // It is recognized by its body's hash, because reports with the same ID and version can differ.
    if (!entry.acknowledgement.topic.empty() &&
        !truncated.body_hashes.contains(hex_of(xxh3_128(entry.message.body))))
      all.push_back(std::move(entry.acknowledgement));
  }
  return all;
}

}  // namespace mainstay::adapters::mqtt
