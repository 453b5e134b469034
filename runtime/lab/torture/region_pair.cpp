#include "runtime/lab/torture/region_pair.hpp"

#include <utility>

#include <fmt/format.h>
#include <poll.h>

#include "runtime/lab/torture/worker.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr std::string_view markers_collection = "torture-markers";
constexpr std::string_view probes_collection = "torture-home-probes";
constexpr Millis region_patience{3000};
constexpr Millis check_patience{30'000};
constexpr Millis marker_within{90'000};
constexpr int marker_poll_ms = 100;

Failure unanswered(std::uint32_t region, std::string_view what, const Answer& answer) {
  return fail(Errc::unavailable, fmt::format("cannot {} in {}: {} {:.200}", what,
                                             region_name(region), answer.status, answer.body));
}

}  // namespace

std::string region_record(std::string_view collection, std::string_view key) {
  return fmt::format("/v1/collections/{}/records/{}", collection, key);
}

bool is_home_refusal(const Answer& answer) {
  return text_of(object_in(answer.body), "type") == "/errors/wrong_region";
}

RegionPair::RegionPair(std::vector<config::Endpoint> north_nodes,
                       std::vector<config::Endpoint> south_nodes, Timeline& timeline,
                       Evidence& evidence)
    : couriers_{{{std::move(north_nodes), 0, timeline}, {std::move(south_nodes), 0, timeline}}},
      history_{evidence} {}

void RegionPair::set_down(std::uint32_t region, bool down) {
  if (is_down(region) != down) ++changes_.at(region);
}

Answer RegionPair::ask(std::uint32_t region, const Ask& request, bool counted) {
  const std::uint64_t before = changes_.at(region);
  Answer answer = courier(region).ask_quietly(request, region_patience);
  // `changes_` counts how often the region went down or came up. An even count that has not changed
  // means that the region was up during the whole request.
  if (counted && before % 2 == 0 && changes_.at(region) == before)
    courier(region).count(request, answer);
  return answer;
}

Result<void> RegionPair::declare_collections() {
  TRY(torture::declare_collections(courier(north)));
  const std::pair<std::string_view, std::string_view> rules[] = {
      {shared_collection, "keep_both"},
      {home_collection, "home_region"},
      {probes_collection, "home_region"},
      {markers_collection, "last_writer_wins"}};
  for (const auto& [name, rule] : rules) {
    const Answer answer = courier(north).ask_quietly(
        {http::Method::put, fmt::format("/v1/collections/{}", name),
         fmt::format(R"({{"conflict":"{}"}})", rule), fmt::format("declare-{}", name)},
        check_patience);
    if (!answer.good()) return unanswered(north, "declare a collection", answer);
  }
  return {};
}

bool RegionPair::writes_to_home(std::uint32_t region) {
  const Ask write{http::Method::put, region_record(probes_collection, "probe"), "1"};
  return courier(region).ask_quietly(write, region_patience).good();
}

Result<void> RegionPair::catch_up(const std::atomic<bool>& interrupted) {
  // A marker is a record with a unique value. Writes are replicated in order, so a region that has
  // received a marker also has all earlier writes of its peer. Merging those writes may create
  // conflict records, which must be replicated too. Three markers are therefore sent, each after
  // the previous one has arrived:
  //
  //   1. north to south, after north's writes
  //   2. south to north, after south's writes and the conflicts that south found in step 1
  //   3. north to south, after the conflicts that north found in step 2
  for (const std::uint32_t from : {north, south, north}) {
    const std::string marker = std::to_string(sys::monotonic_now().time_since_epoch().count());
    const Answer answer = courier(from).ask_quietly(
        {http::Method::put, region_record(markers_collection, region_name(from)), marker},
        check_patience);
    if (!answer.good()) return unanswered(from, "write a record", answer);
    TRY(await_marker(from, marker, interrupted));
  }
  return {};
}

Result<void> RegionPair::await_marker(std::uint32_t from, const std::string& marker,
                                      const std::atomic<bool>& interrupted) {
  Courier& peer = courier(peer_of(from));
  const Ask read{http::Method::get, region_record(markers_collection, region_name(from))};
  const MonotonicTime until = sys::monotonic_now() + marker_within;
  while (!interrupted && sys::monotonic_now() < until) {
    const Answer answer = peer.ask_quietly(read, region_patience);
    if (answer.good() && signed_in(answer.body) == signed_in(marker)) return {};
    ::poll(nullptr, 0, marker_poll_ms);
  }
  const json::Value status = object_in(peer.ask_quietly({http::Method::get, "/v1/region"}).body);
  const json::Value* link = status.find("link");
  return fail(
      Errc::unavailable,
      fmt::format("a write in {} did not reach {} within {} s (link: {})", region_name(from),
                  region_name(peer_of(from)), marker_within.count() / 1000,
                  link != nullptr ? json::to_text(*link) : "unknown"));
}

Result<void> RegionPair::list(std::uint32_t region, const std::string& target,
                              std::string_view member,
                              const std::function<void(const json::Value&)>& take) {
  Answer last;
  const auto ask_page = [&](const Ask& page) {
    return last = courier(region).ask_quietly(page, check_patience);
  };
  if (for_each_listed(ask_page, target, member, take)) return {};
  return unanswered(region, "read " + target, last);
}

Result<void> RegionPair::read_versions(std::uint32_t region, std::string_view collection,
                                       RegionContents& into) {
  // The test's clients store a unique version ID in each value that they write.
  const auto id_in = [](const json::Value* holder) {
    const json::Value* value = holder != nullptr ? holder->find("value") : nullptr;
    return value != nullptr ? std::string{text_of(*value, "id")} : std::string{};
  };
  TRY(list(region, fmt::format("/v1/collections/{}/records?prefix=", collection), "records",
           [&](const json::Value& row) {
             into.current[fmt::format("{}/{}", collection, text_of(row, "key"))] = id_in(&row);
           }));
  // The IDs of the conflicts. A deletion has no version ID, so conflicts that a deletion lost are
  // skipped. Each conflict is then read separately to get its losing value.
  std::vector<std::string> conflicts;
  TRY(list(region, fmt::format("/v1/conflicts?collection={}", collection), "conflicts",
           [&](const json::Value& row) {
             const json::Value* loser = row.find("loser");
             if (loser == nullptr || !flag_at(*loser, "deleted"))
               conflicts.push_back(text_of(row, "id"));
           }));
  for (const std::string& conflict : conflicts) {
    const Answer answer = courier(region).ask_quietly(
        {http::Method::get, "/v1/conflicts/" + conflict}, check_patience);
    if (!answer.good()) return unanswered(region, "read the conflict " + conflict, answer);
    const json::Value shown = object_in(answer.body);
    into.losers.push_back(id_in(shown.find("loser")));
  }
  return {};
}

Result<RegionContents> RegionPair::contents(std::uint32_t region) {
  RegionContents found;
  TRY(read_versions(region, shared_collection, found));
  TRY(read_versions(region, home_collection, found));
  for (const std::uint32_t origin : {north, south}) {
    TRY(list(
        region,
        fmt::format("/v1/collections/{}/records?prefix={}-", rows_collection, region_name(origin)),
        "records", [&](const json::Value& row) {
          found.rows.at(origin).push_back(
              {number_at(row, "value"), number_at(row, "version"), number_at(row, "revision")});
        }));
  }
  TRY(list(region, fmt::format("/v1/collections/{}/balances?by=account", ledger_collection),
           "balances", [&](const json::Value& row) {
             found.balances[text_of(row, "account")] += signed_in(text_of(row, "quantity"));
           }));
  return found;
}

}  // namespace mainstay::torture
