// An alert goes through these stages:
//
//   1. observe() creates it when the doctor first reports the problem.
//   2. While the problem is present, `lasted` grows. A `firing` notice is due at the delay.
//   3. After that, a reminder is due at intervals, and another `firing` notice if the problem grows.
//   4. Once the problem has provably ended, `gone_for` grows. A `resolved` notice is due at the
//      definition's delay.
//   5. The alert is erased when it is absent, `lasted` is back at 0 and `sent` is empty.
//
// For example, with a delay of 60 s, a warning fires after it has been present for 60 s. It is
// reported as resolved 60 s after it has ended.
//
// Three functions from causes.hpp relate problems to each other. explains() says that one problem
// causes another. conceals() says that a problem may be hidden rather than solved. extent_of()
// measures a problem's size.
#include "runtime/operations/alerts/tracker.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/alerts/causes.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::alerts {

namespace {

// The maximum number of tracked alerts, which bounds the size of the status reports. Further
// warnings are not tracked until other alerts have ended. Critical findings are always tracked.
constexpr std::size_t alerts_max = 500;
constexpr std::chrono::hours resolved_kept{1};
constexpr std::chrono::hours growth_wait_max{1};

// The fields of Tracker::Sent, which is private and therefore cannot be named here.
constexpr auto sent_fields = [](json::Fields& f, auto& sent) {
  f("time_ms", sent.time_ms);
  f("resolved", sent.resolved);
  f("receiver", sent.receiver);
  f("updates", sent.updates);
  f.optional("extent", sent.extent);
};

bool is_critical(const doctor::Problem& problem) {
  return problem.severity == doctor::Severity::critical;
}

bool is_ignored(const std::string& code, const Definition& definition) {
  return std::ranges::count(definition.ignore, code) != 0;
}

// Returns the ID of the alert for a finding. It is a hash of the finding's code, its subject and
// the parameters that identify the affected object.
std::string id_of(const doctor::Problem& problem) {
  // All "not-seen" findings share one ID, because a node that cannot read one list of records can
  // usually read none.
  std::string identity = problem.code + "\n" + (problem.code == "not-seen" ? "" : problem.subject);
  const auto add = [&](const char* name) {
    if (const json::Value* value = problem.params.find(name)) identity += json::to_text(*value);
  };
  for (const char* name : {"actor", "certificate", "path", "reconciliation"}) add(name);
  // The set of down nodes is part of a warning's ID, so that the delay starts again for each node.
  // Otherwise, a rolling restart would raise an alert, because some node is always down.
  if (!is_critical(problem)) add("down");
  return tls::sha256_hex(identity).substr(0, 16);
}

// Returns how long the problem must last before its first notice is sent.
Millis delay_of(const doctor::Problem& problem, const Definition& definition) {
  const bool is_maintenance = problem.code == "version-mix" || problem.code == "forgotten-drain";
  if (is_maintenance) return definition.delay * 60;
  // A changed channel URL is copied to one node at a time, so a longer delay applies. Meanwhile,
  // the alerts go to the URL that most nodes have.
  if (problem.code == "alerts-differ" && problem.params.find("channel") != nullptr)
    return definition.delay * 10;
  return is_critical(problem) ? definition.delay / 2 : definition.delay;
}

Millis reminder_interval(const doctor::Problem& problem, const Definition& definition) {
  return is_critical(problem) ? definition.repeat
                              : std::max<Millis>(definition.repeat, std::chrono::days{1});
}

// Returns the wait before the next notice about a growing problem. It quadruples with each update,
// up to `growth_wait_max`.
Millis growth_wait(std::uint64_t updates, const Definition& definition) {
  return std::min<Millis>(definition.delay * (1 << (2 * std::min<std::uint64_t>(updates, 6))),
                          growth_wait_max);
}

// Sorts by status and severity. A warning about one node precedes a warning about the whole
// cluster, which is usually its consequence. The remaining order is that of the doctor's catalogue,
// which begins with the findings about nodes.
void sort_by_urgency(std::vector<Notice>& notices) {
  const auto order = doctor::catalogue();
  std::ranges::stable_sort(notices, {}, [&order](const Notice& notice) {
    const doctor::Problem& problem = notice.problem;
    return std::tuple{
        notice.status, problem.severity, problem.subject == "cluster" && !is_critical(problem),
        std::ranges::find(order, problem.code, &doctor::Condition::name), problem.subject};
  });
}

// Removes each `firing` notice whose problem is a consequence of another `firing` notice. If two
// problems explain each other, the first notice is kept.
std::vector<Notice> without_consequences(const std::vector<Notice>& notices) {
  std::vector<Notice> kept;
  for (const Notice& notice : notices) {
    const auto is_cause = [&notice](const Notice& other) {
      return other.status == Notice::Status::firing && explains(other.problem, notice.problem) &&
             (&other < &notice || !explains(notice.problem, other.problem));
    };
    if (notice.status != Notice::Status::firing || std::ranges::none_of(notices, is_cause))
      kept.push_back(notice);
  }
  return kept;
}

// Returns true if the absence of `problem` from the reading proves that it has ended. A finding
// also disappears if its evidence could not be read, or if another finding conceals it.
bool proves_end(const Reading& reading, const doctor::Problem& problem, NodeId node) {
  const bool needs_records =
      std::ranges::count(doctor::cluster_conditions(), problem.code, &doctor::Condition::name) +
          std::ranges::count(doctor::node_conditions(), problem.code, &doctor::Condition::name) ==
      0;
  // `hides` returns true if data that the doctor could not check may contain the problem. An
  // unchecked node hides the problems of that node. A pending backup hides the backup problems.
  // Other unchecked data hides all problems that are found in the records.
  const auto hides = [&](const doctor::Unchecked& gap) {
    if (gap.reason == "backup_pending") return problem.code.starts_with("backup-");
    return gap.node ? gap.node == node : needs_records;
  };
  return reading.is_current && std::ranges::none_of(reading.diagnosis.unchecked, hides) &&
         !conceals(reading.diagnosis, problem);
}

// Returns the absolute time difference, because the clock may have been set back since `time_ms`.
Millis age_of(std::uint64_t time_ms, WallTime now) {
  const std::uint64_t now_ms = sys::millis_of(now);
  return Millis{static_cast<Millis::rep>(std::max(time_ms, now_ms) - std::min(time_ms, now_ms))};
}

doctor::Problem bare_problem(std::string code, bool critical, std::string subject) {
  doctor::Problem problem;
  problem.code = std::move(code);
  problem.severity = critical ? doctor::Severity::critical : doctor::Severity::warning;
  problem.subject = std::move(subject);
  return problem;
}

// A notice is "owed" to a channel if it became due but has not been delivered. If the problem ends
// before the delivery, the channel still gets a `resolved` notice, and so learns of it.
//
// Alert::sent marks an owed notice with an extra entry, whose key is this prefix plus the channel's
// name. No real channel name has the prefix. The entry is dated just after the last delivery, so
// the next delivery supersedes it.
constexpr char owed_prefix = '\n';

bool is_owed(const auto& sent, const std::string& channel) {
  const auto note = sent.find(owed_prefix + channel), last = sent.find(channel);
  return note != sent.end() && (last == sent.end() || last->second.time_ms < note->second.time_ms);
}

void note_owed(auto& sent, const Definition& definition) {
  for (const Channel& channel : definition.channels) {
    const auto last = sent.find(channel.name);
    if (channel.kind != ChannelKind::heartbeat && (last == sent.end() || last->second.resolved))
      sent[owed_prefix + channel.name].time_ms = last == sent.end() ? 1 : last->second.time_ms + 1;
  }
}

// Nodes order the entries of Alert::sent by time, so an entry keeps its future date after the clock
// is set back. To measure the notice's age in that case, Alert::sent gets an extra entry with this
// node's own time. Its key is this prefix plus the channel's name. That entry is never shared with
// other nodes.
constexpr char own_time_prefix = '\r';

void note_own_time(auto& sent, const std::string& channel, WallTime now) {
  if (sent.at(channel).time_ms > sys::millis_of(now))
    sent[own_time_prefix + channel].time_ms = sys::millis_of(now);
  else
    sent.erase(own_time_prefix + channel);
}

Millis age_of_notice(const auto& sent, const std::string& channel, WallTime now) {
  const auto note = sent.find(own_time_prefix + channel);
  return age_of(note != sent.end() ? note->second.time_ms : sent.at(channel).time_ms, now);
}

}  // namespace

std::string receiver_of(const Channel& channel) {
  std::string addresses = channel.url;
  for (const std::string& to : channel.to) addresses.append("\n").append(to);
  return tls::sha256_hex(addresses).substr(0, 8);
}

bool Tracker::is_kept(const std::string& channel, const Sent& sent, const Definition& definition,
                      WallTime now) {
  const bool is_note = channel.starts_with(owed_prefix) || channel.starts_with(own_time_prefix);
  const std::string name = channel.substr(is_note ? 1 : 0);
  // A `resolved` entry with a future date is kept, because it must still reach the other nodes.
  return std::ranges::count(definition.channels, name, &Channel::name) != 0 &&
         (!sent.resolved || sent.time_ms > sys::millis_of(now) ||
          age_of(sent.time_ms, now) < resolved_kept);
}

// Updates all alerts with the findings of one run of the doctor.
//
// The time between two readings counts only if a finding is present in both or absent in both. An
// outage that is shorter than the delay therefore sends no alert, but a node that keeps crashing
// does.
void Tracker::observe(const Reading& reading, const Definition& definition) {
  const Millis step = std::clamp(std::chrono::ceil<Millis>(reading.time - observed_), Millis{0},
                                 2 * definition.check_interval());
  observed_ = reading.time;
  std::set<std::string> found;
  for (const doctor::Problem& problem : reading.diagnosis.problems) {
    if (problem.severity == doctor::Severity::note || is_ignored(problem.code, definition))
      continue;
    if (!reading.is_current && needs_current_records(problem.code)) continue;
    const std::string id = id_of(problem);
    const bool has_room =
        alerts_.size() < alerts_max || alerts_.contains(id) || is_critical(problem);
    if (!has_room || !found.insert(id).second) continue;
    Alert& alert = alerts_[id];
    alert.problem = problem;
    alert.summary = summary_of(problem, definition.chinese);
    alert.node = NodeId{number_at(problem.params, "node")};
  }
  for (auto& [id, alert] : alerts_) advance(alert, found.contains(id), step, reading, definition);
  std::erase_if(alerts_, [&](const auto& entry) {
    const Alert& alert = entry.second;
    return is_ignored(alert.problem.code, definition) ||
           (!alert.present && alert.lasted == Millis{0} && alert.sent.empty());
  });
}

void Tracker::advance(Alert& alert, bool present, Millis step, const Reading& reading,
                      const Definition& definition) {
  const Millis delay = delay_of(alert.problem, definition);
  const WallTime now = reading.diagnosis.time;
  // The step counts only if the problem was present in both readings, or absent in both.
  if (std::exchange(alert.present, present) == present)
    alert.lasted = std::clamp(alert.lasted + (present ? step : -step), Millis{0}, delay);
  if (present || !proves_end(reading, alert.problem, alert.node))
    alert.gone_for.reset();
  else
    alert.gone_for = alert.gone_for ? *alert.gone_for + step : Millis{0};
  if (present) alert.resize(extent_of(alert.problem));
  // An ended problem that counts items is reset to size 0, so that any later items count as growth.
  // Other problems keep their size, because an outage that returns has not grown.
  if (alert.gone_for && alert.problem.params.find("count") != nullptr) alert.resize(0);
  // Mark the notice as owed, which means due but not yet delivered. This happens only while fewer
  // than half of `alerts_max` alerts exist, so that the backlog of a failing channel leaves room
  // for further warnings.
  if (present && alert.lasted >= delay && alerts_.size() < alerts_max / 2)
    note_owed(alert.sent, definition);
  // Remove the bookkeeping entries and sent notices that are no longer needed.
  for (const Channel& channel : definition.channels)
    if (!is_owed(alert.sent, channel.name) || is_explained(alert, channel, definition, now))
      alert.sent.erase(owed_prefix + channel.name);
  std::erase_if(alert.sent, [&](const auto& entry) {
    return !is_kept(entry.first, entry.second, definition, now);
  });
  for (const Channel& channel : definition.channels)
    if (!alert.sent.contains(channel.name)) alert.sent.erase(own_time_prefix + channel.name);
}

// Sets the problem's size, and lowers the baseline of each sent notice if the problem has shrunk.
// For example, after some dead letters were resolved, an additional one counts as growth even if
// the total is below the number in the last notice.
void Tracker::Alert::resize(std::uint64_t to) {
  for (auto& [channel, last] : sent)
    if (!last.extent || (to < extent && to < *last.extent)) last.extent = to;
  extent = to;
}

// Returns true if the channel has received an open alert that is the cause of `alert`. A cause that
// is no longer present gets no reminders, so it counts only until its reminder interval has passed.
// After that, `alert` is sent instead.
bool Tracker::is_explained(const Alert& alert, const Channel& channel, const Definition& definition,
                           WallTime now) const {
  return std::ranges::any_of(alerts_, [&](const auto& entry) {
    const Alert& cause = entry.second;
    const auto sent = cause.sent.find(channel.name);
    return &cause != &alert && sent != cause.sent.end() && !sent->second.resolved &&
           explains(cause.problem, alert.problem) &&
           sent->second.receiver == receiver_of(channel) &&
           (cause.present || age_of_notice(cause.sent, channel.name, now) <
                                 reminder_interval(cause.problem, definition));
  });
}

std::optional<Tracker::Pending> Tracker::next_notice(const Alert& alert, const Channel& channel,
                                                     const Definition& definition,
                                                     WallTime now) const {
  using Status = Notice::Status;
  const auto at = alert.sent.find(channel.name);
  const bool is_open = at != alert.sent.end() && !at->second.resolved;
  if (alert.gone_for && (is_open || is_owed(alert.sent, channel.name)))
    return Pending{Status::resolved, *alert.gone_for, definition.delay};
  if (!alert.present) return std::nullopt;
  const Millis delay = delay_of(alert.problem, definition);
  // The channel has not been told of this alert, or its addresses have changed since.
  if (!is_open || at->second.receiver != receiver_of(channel)) {
    if (is_explained(alert, channel, definition, now)) return std::nullopt;
    return Pending{Status::firing, alert.lasted, delay};
  }
  if (alert.lasted < delay) return std::nullopt;
  const Sent& sent = at->second;
  const Millis age = age_of_notice(alert.sent, channel.name, now),
               interval = reminder_interval(alert.problem, definition);
  if (alert.extent > sent.extent.value_or(alert.extent))
    return Pending{Status::firing, age, std::min(interval, growth_wait(sent.updates, definition))};
  return Pending{Status::reminder, age, interval};
}

std::vector<Notice> Tracker::due(const Channel& channel, const Definition& definition,
                                 WallTime now) const {
  std::vector<Notice> notices;
  bool is_due = false;
  for (const auto& [id, alert] : alerts_) {
    const auto next = next_notice(alert, channel, definition, now);
    // A notice can be sent early, once a quarter of its waiting time has passed. That happens only
    // together with another notice that is due.
    if (!next || next->waited < next->wait / 4) continue;
    is_due = is_due || next->waited >= next->wait;
    const doctor::Problem& problem = alert.problem;
    notices.push_back({next->status, id, alert.summary,
                       alert.present
                           ? problem
                           : bare_problem(problem.code, is_critical(problem), problem.subject)});
  }
  if (!is_due) return {};
  sort_by_urgency(notices);
  return without_consequences(notices);
}

void Tracker::record_sent(const Channel& channel, const std::vector<Notice>& notices,
                          WallTime now) {
  for (const Notice& notice : notices) {
    const auto [at, is_new] = alerts_.try_emplace(notice.id);
    Alert& alert = at->second;
    if (is_new) {  // The alert ended and was removed during the delivery.
      alert.problem = notice.problem;
      alert.summary = notice.summary;
    }
    Sent& sent = alert.sent[channel.name];
    // `updates` counts the notices that were sent in quick succession, and lengthens growth_wait().
    // The new entry always gets a later time than the old one, because the nodes keep the later of
    // two entries when they merge them.
    const bool is_update =
        !sent.resolved && age_of_notice(alert.sent, channel.name, now) < 2 * growth_wait_max;
    sent = {std::max(sys::millis_of(now), sent.time_ms + 1),
            notice.status == Notice::Status::resolved, receiver_of(channel),
            extent_of(notice.problem), is_update ? sent.updates + 1 : 0};
    note_own_time(alert.sent, channel.name, now);
  }
}

json::Value Tracker::shared() const {
  json::Array items;
  for (const auto& [id, alert] : alerts_) {
    json::Array channels;
    for (const auto& [channel, sent] : alert.sent) {
      if (channel.starts_with(own_time_prefix)) continue;
      // The entry for an owed notice (one that was due but not delivered) is shared only after the
      // problem has ended. Otherwise, a node that does not observe the finding would report its end
      // too early.
      if (channel.starts_with(owed_prefix) &&
          !(alert.gone_for && is_owed(alert.sent, channel.substr(1))))
        continue;
      channels.push_back(to_json(doctor::Params{{"channel", channel}}));
      json::write_into(channels.back(), sent, sent_fields);
    }
    if (channels.empty()) continue;
    items.push_back(to_json(doctor::Params{{"id", id},
                                           {"code", alert.problem.code},
                                           {"critical", is_critical(alert.problem)},
                                           {"subject", alert.problem.subject},
                                           {"summary", alert.summary},
                                           {"node", alert.node},
                                           {"sent", json::Value::array(std::move(channels))}}));
  }
  return json::Value::object({{"alerts", json::Value::array(std::move(items))}});
}

std::set<std::string> Tracker::merge(const json::Value& theirs, const Definition& definition,
                                     WallTime now) {
  std::set<std::string> advanced;
  for (const json::Value& item : items_at(theirs, "alerts")) {
    if (is_ignored(text_of(item, "code"), definition)) continue;
    for (const json::Value& entry : items_at(item, "sent")) {
      const std::string channel = text_of(entry, "channel");
      auto sent = json::read<Sent>(entry, sent_fields);
      if (!is_kept(channel, sent, definition, now)) continue;
      const auto [at, is_new] = alerts_.try_emplace(text_of(item, "id"));
      Alert& alert = at->second;
      if (is_new) {
        alert.problem = bare_problem(text_of(item, "code"), flag_at(item, "critical"),
                                     text_of(item, "subject"));
        alert.summary = text_of(item, "summary");
        alert.node = NodeId{number_at(item, "node")};
      }
      if (sent.time_ms <= alert.sent[channel].time_ms) continue;
      // An entry without `extent` comes from release 0.7.0, which sent no reminders for warnings.
      // If such an entry is old, it gets the current time, so that the upgrade itself does not make
      // a reminder due.
      if (!sent.extent && !is_critical(alert.problem) && !channel.starts_with(owed_prefix) &&
          age_of(sent.time_ms, now) > resolved_kept)
        sent.time_ms = sys::millis_of(now);
      alert.sent[channel] = sent;
      if (channel.starts_with(owed_prefix)) continue;
      note_own_time(alert.sent, channel, now);
      advanced.insert(channel);
    }
  }
  return advanced;
}

}  // namespace mainstay::alerts
