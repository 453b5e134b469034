#include "runtime/record/regions/region_commands.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/regions/region_rules.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::record {

namespace {

using json::Value;

constexpr std::size_t region_name_bytes_max = 32;

// A region command is encoded as a put whose key is the name of the command (`verb`) and whose
// value holds the parameters (`given`). Any further actions follow it.
Command region_command(const char* verb, json::Object given = {}, std::vector<Action> with = {}) {
  Command command =
      single(put_action(system_collection::regions, verb, Value::object(std::move(given))));
  command.kind = CommandKind::region;
  for (Action& action : with) command.actions.push_back(std::move(action));
  return command;
}

}  // namespace

Result<void> check_region_name(std::string_view name) {
  const auto is_allowed = [](char c) { return is_small_alphanumeric(c) || c == '_' || c == '-'; };
  if (!name.empty() && name.size() <= region_name_bytes_max &&
      is_small_alphanumeric(name.front()) && std::ranges::all_of(name, is_allowed))
    return {};
  return fail(Errc::invalid_argument,
              "a region name must have 1 to 32 characters from a-z, 0-9, '_' and '-', and must "
              "start with a letter or digit");
}

Command pair_regions(const std::string& self_name, const std::string& peer_name,
                     const PairingTimes& times, bool are_default_times) {
  json::Object given{{"self", Value::string(self_name)},
                     {"peer", Value::string(peer_name)},
                     {"hold_ms", Value::number(times.hold_ms)},
                     {"lease_ms", Value::number(times.lease_ms)},
                     {"silence_ms", Value::number(times.silence_ms)}};
  if (are_default_times) given.emplace_back("default_times", Value::boolean(true));
  return region_command(region_verb::pair, std::move(given));
}

Command set_times(const WantedTimes& times) {
  return region_command(region_verb::set_times,
                        {{"lease_ms", Value::number(times.lease_ms)},
                         {"silence_ms", Value::number(times.silence_ms)},
                         {"default_times", Value::boolean(times.are_defaults)}});
}

Command join_region(const std::string& name, Revision copied_until,
                    const std::string& peer_cluster) {
  return region_command(region_verb::join, {{"name", Value::string(name)},
                                            {"copied_until", Value::number(copied_until)},
                                            {"peer_cluster", Value::string(peer_cluster)}});
}

Command remove_region() {
  return region_command(region_verb::remove);
}

Command unpair_copy() {
  return region_command(region_verb::unpair_copy);
}

// Builds the command that merges a page (a batch of the other region's commits). The encoded page
// follows the first action. It is split over several actions, because the size of an action's value
// is limited.
Command merge_page(const Page& page) {
  Command command =
      region_command(page.commits.empty() ? region_verb::merge_nothing : region_verb::merge);
  const Bytes bytes{encode_page(page)};
  for (std::size_t at = 0; at < bytes.size(); at += limits::record_value_bytes_max)
    command.actions.push_back({ActionKind::put, system_collection::regions,
                               "page-" + std::to_string(command.actions.size()),
                               bytes.slice(at, limits::record_value_bytes_max)});
  return command;
}

Result<Page> page_of(const Command& command) {
  if (!carries_page(command)) return fail(Errc::invalid_argument, "the command is not a merge");
  if (command.actions.size() == 2) return decode_page(command.actions[1].value);
  std::string whole;
  for (std::size_t i = 1; i < command.actions.size(); ++i) whole += command.actions[i].value.view();
  return decode_page(Bytes{std::move(whole)});
}

Command region_heartbeat(const std::string& arbiter) {
  return region_command(region_verb::heartbeat, {{"arbiter", Value::string(arbiter)}});
}

Command renew_lease(const std::string& arbiter, Revision asked_at) {
  return region_command(region_verb::heartbeat, {{"arbiter", Value::string(arbiter)},
                                                 {"asked_at", Value::number(asked_at)}});
}

Command resume_lease(std::vector<Action> with) {
  return region_command(region_verb::resume, {}, std::move(with));
}

Command move_home(const std::string& collection, const std::string& region_name) {
  return region_command(region_verb::move_home, {{"collection", Value::string(collection)},
                                                 {"region", Value::string(region_name)}});
}

Command hand_over(bool back) {
  return region_command(region_verb::hand_over, {{"back", Value::boolean(back)}});
}

Command take_over(std::vector<Action> with) {
  return region_command(region_verb::take_over, {}, std::move(with));
}

Command pause_link(std::uint64_t duration_ms) {
  return region_command(region_verb::pause, {{"duration_ms", Value::number(duration_ms)}});
}

Result<void> check_region_command(const StateReader& view, const Command& command,
                                  std::uint64_t now_millis) {
  if (carries_page(command)) return {};
  const Counters counters = view.counters();
  // The dry run assumes that the nodes' clocks confirm the time (`true`).
  const RegionMoment now{now_millis, true, next_stamp(counters.stamp, now_millis),
                         counters.revision + 1};
  TRY(after_command(view, {read_pairing(view), read_homes(view)}, command, now));
  return {};
}

}  // namespace mainstay::record
