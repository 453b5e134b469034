// The adapter has up to three connections (MqttLink) to the broker. `sparkplug_` receives Sparkplug
// messages, and `reports_` receives JSON production reports. `calls_` sends requests and waits for
// their responses, for outbound operations (Effects) and reconciliation. Inbound data passes
// through these classes:
//
//   SparkplugHost  Tracks each machine's state, and turns Sparkplug messages into events.
//   Counters       Turns the events into messages with production totals.
//   Arrivals       Queues the messages. fetch() returns them, and acknowledge() removes them
//                  after the hub has committed them.
//   HostState      Builds the messages that tell edge nodes whether the adapter is online.
//
// The read position (ArrivalPosition) holds a place in that queue, and the state of the counters.
//
// In Sparkplug, an edge node is the gateway of one or more machines. It sends its full state in a
// birth message, and then only changes. After a missed message, the adapter asks for a rebirth. A
// will is the message that the broker publishes when a connection breaks.
#include "actors/adapters/mqtt/mqtt_adapter.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/mqtt/arrivals.hpp"
#include "actors/adapters/mqtt/counters.hpp"
#include "actors/adapters/mqtt/host_state.hpp"
#include "actors/adapters/mqtt/mqtt_link.hpp"
#include "actors/adapters/mqtt/mqtt_settings.hpp"
#include "actors/adapters/mqtt/production.hpp"
#include "actors/adapters/mqtt/sparkplug_host.hpp"
#include "actors/adapters/mqtt/sparkplug_payload.hpp"
#include "actors/adapters/web/transport.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/log.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::adapters {

namespace mqtt {
namespace {

using namespace integration;

// The longest wait for the broker to confirm the offline message.
constexpr Millis offline_wait_max{500};
// The longest wait for the response to a status query, which apply() sends before a retry. If the
// receiver does not respond to queries, the job is sent again after this time.
constexpr Millis query_wait_max{1000};
// An identical warning is logged again only after this time, or after this many other warnings.
constexpr std::chrono::hours warning_pause{1};
constexpr std::size_t warnings_remembered_max = 10'000;

std::uint64_t wall_ms() {
  return sys::millis_of(sys::system_clock().wall());
}

std::string random_name() {
  Random& random = sys::system_random();
  return hex_of({random.next(), random.next()});
}

std::string rebirth_payload() {
  Metric metric;
  metric.name = "Node Control/Rebirth";
  metric.type = DataType::boolean;
  metric.raw = true;
  return encode_payload({wall_ms(), std::nullopt, {metric}});
}

class MqttAdapter final : public ExtendedAdapter {
 public:
  MqttAdapter(std::string name, MqttSettings settings)
      : name_{std::move(name)},
        settings_{std::move(settings)},
        arrivals_{random_name()},
        state_{settings_.host_id} {}

  ~MqttAdapter() override { announce_offline(); }

  AdapterTraits traits() const override {
    return {.has_source = !settings_.groups.empty() || !settings_.reports.empty(),
            .has_effects = !settings_.dispatches.empty(),
            .idempotent = true};
  }

  Result<Page> fetch(const std::string& position, std::size_t messages_max) override;
  Result<bool> wait_for_news(Millis longest) override;
  Result<std::vector<json::Value>> decode(const RawMessage& message) override;
  std::optional<MissingFact> missing_for(const RawMessage& message) const override {
    return missing_meaning(settings_.counters, message);
  }
  Result<void> acknowledge(const std::string& position) override;
  void keep_truncated(const TruncatedMessages& messages) override { truncated_ = messages; }
  void take_notices(const NoticeBoard& board) override { board_ = board; }
  void take_mappings(const MappingsByType& mappings) override { mappings_ = mappings; }
  // Returns the position to save when an operator asks to replace `saved` with `asked`. The saved
  // position is kept if it holds counter totals. A broker cannot replay messages, so a different
  // position would only lose these totals.
  std::string with_totals_of(const std::string& saved, const std::string& asked) const override {
    return !settings_.counters.empty() && !saved.empty() && parse_arrival_position(saved) ? saved
                                                                                          : asked;
  }
  EffectResult apply(const Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const Effect& effect) override;
  Result<void> probe() override { return open_calls(); }
  Result<void> test_access() override;
  Result<ObservedPage> observe(const std::string& kind, const std::string& after) override;

 private:
  // Makes the inbound connections that the settings need and that are not open.
  Result<void> listen(const ArrivalPosition& known);
  // This also reconnects if our online status must be replaced by a newer one.
  Result<void> listen_to_sparkplug();
  Result<void> listen_to_reports();
  bool is_listening() const;
  // Receives on the inbound connections until `stop` returns true, the deadline passes or a
  // connection breaks.
  void receive(MonotonicTime deadline, const std::function<bool()>& stop);
  void announce_online();
  void announce_offline();
  // Handles the messages that have been received, until `arrivals_` is full.
  void take_received();
  // Handles a message from `sparkplug_` by its topic, as a host state or a Sparkplug message.
  void take(const MqttMessage& message);
  void take_report(const MqttMessage& message);
  void take_sparkplug(const SparkplugTopic& topic, const std::string& payload);
  void ask_for_rebirths();
  void warn(const std::string& text);
  Result<void> publish_acknowledgements();

  // Connects `calls_` if necessary, and discards old responses.
  Result<void> open_calls();
  // Publishes `question` and waits for a response on `answer_topic` whose field `name` equals
  // `value`. Sets `published` once the request may have been delivered. `is_query` marks a status
  // query, which has a shorter timeout and may get the status "unknown".
  Result<json::Value> ask(const std::string& topic, const std::string& question,
                          const std::string& answer_topic, const std::string& name,
                          const std::string& value, bool& published, bool is_query = false);

  std::string name_;
  MqttSettings settings_;
  Arrivals arrivals_;
  // Reports whose dead letters hold only a part of their body. They are not acknowledged.
  TruncatedMessages truncated_;
  MappingsByType mappings_;
  ArrivalPosition fetched_;  // The position that was passed to the last fetch.
  // When the read position is large, the next fetch keeps collecting messages until this time, so
  // that the position is rewritten less often.
  MonotonicTime collect_until_{};
  // The acknowledgements of committed reports that the broker has not confirmed yet.
  std::vector<Acknowledgement> to_publish_;
  // The connections for inbound messages. Each is null if the settings do not need it.
  std::unique_ptr<MqttLink> sparkplug_, reports_;
  HostState state_;
  std::unique_ptr<SparkplugHost> host_;
  std::unique_ptr<Counters> counters_;
  std::uint64_t reported_gaps_ = 0;
  NoticeBoard board_;
  std::vector<Notice> notices_;  // Notices that the next fetch will store.
  // The warnings that were logged since `warned_since_`, which warn() does not repeat.
  std::set<std::string> warned_;
  MonotonicTime warned_since_{};
  // The connection for requests and their responses, which has a random client ID.
  std::unique_ptr<MqttLink> calls_;
};

// --- Inbound messages ---

// Connects without an MQTT login. Even with another client ID, a login could end the running
// adapter's session, because some brokers derive the ID from the user or the certificate.
Result<void> MqttAdapter::test_access() {
  const LinkOptions& link = settings_.link;
  const HttpTransport transport{{link.ca_file, "ca_file", link.certificate_file, link.key_file}};
  const config::Endpoint broker{link.host, static_cast<std::uint16_t>(link.port)};
  return transport.test_connection(link.tls, broker, link.connect_timeout);
}

void MqttAdapter::announce_online() {
  if (settings_.host_id.empty()) return;
  const MqttMessage online = state_.online();
  if (const auto sent = sparkplug_->publish(online.topic, online.payload, true); !sent)
    log_warn("mqtt", "adapter {}: cannot publish its online status: {}", name_,
             sent.error().message);
}

// Publishes that the adapter is going offline. The broker does this by itself (with the MQTT will)
// only after an unclean disconnect.
void MqttAdapter::announce_offline() {
  if (settings_.host_id.empty() || !sparkplug_ || !sparkplug_->connected()) return;
  const MqttMessage offline = state_.offline(wall_ms());
  if (const auto sent = sparkplug_->publish(offline.topic, offline.payload, true))
    sparkplug_->run(sys::monotonic_now() + offline_wait_max,
                    [this, &sent] { return sparkplug_->delivered(*sent); });
}

Result<void> MqttAdapter::listen(const ArrivalPosition& known) {
  if (!host_) {
    host_ = std::make_unique<SparkplugHost>(known.sessions, settings_.rebirth_every);
    counters_ = std::make_unique<Counters>(settings_.counters, known.series, mappings_);
  }
  TRY(listen_to_reports());
  return listen_to_sparkplug();
}

// The session is persistent, so the broker keeps the reports that arrive while no node runs the
// adapter. It always has the configured client ID, so adding Sparkplug settings does not orphan it.
Result<void> MqttAdapter::listen_to_reports() {
  if (settings_.reports.empty()) return {};
  if (!reports_) {
    LinkOptions options = settings_.link;
    options.client_id = settings_.client_id;
    options.clean_session = false;
    for (const ReportRule& rule : settings_.reports) options.subscriptions.push_back(rule.topic);
    reports_ = std::make_unique<MqttLink>(std::move(options));
  }
  TRY(reports_->connect());
  return {};
}

// A Sparkplug host starts with a clean session. It requests the full state of every node anyway, so
// any messages that the broker had kept for it would be outdated.
Result<void> MqttAdapter::listen_to_sparkplug() {
  if (settings_.groups.empty() && settings_.host_id.empty()) return {};
  if (sparkplug_ && sparkplug_->connected() && !state_.is_outdated()) return {};
  take_received();
  LinkOptions options = settings_.link;
  options.client_id = settings_.client_id + (reports_ ? "-sparkplug" : "");
  for (const std::string& group : settings_.groups)
    options.subscriptions.push_back("spBv1.0/" + group + "/#");
  if (!settings_.host_id.empty()) {
    options.will = state_.will(wall_ms());
    options.subscriptions.push_back(state_.topic());
  }
  sparkplug_ = std::make_unique<MqttLink>(std::move(options));
  TRY_ASSIGN(const bool is_new, sparkplug_->connect());
  if (is_new) host_->connected();
  // Reads the state message that the broker has retained, before ours replaces it.
  sparkplug_->receive_more();
  take_received();
  if (!state_.is_outdated()) announce_online();
  return {};
}

bool MqttAdapter::is_listening() const {
  return (sparkplug_ || reports_) && (!sparkplug_ || sparkplug_->connected()) &&
         (!reports_ || reports_->connected());
}

// Only one connection can wait for its socket. The other is read after each short wait.
void MqttAdapter::receive(MonotonicTime deadline, const std::function<bool()>& stop) {
  if (!sparkplug_ && !reports_) return;
  (sparkplug_ ? sparkplug_ : reports_)->run(deadline, [this, &stop] {
    if (sparkplug_ && reports_) reports_->receive_more();
    take_received();
    ask_for_rebirths();
    return stop() || !is_listening();
  });
}

void MqttAdapter::take_received() {
  const auto next_of = [this](MqttLink* link) -> std::optional<MqttMessage> {
    if (link == nullptr || arrivals_.size() >= settings_.unacknowledged_max) return std::nullopt;
    std::deque<MqttMessage>& received = link->received();
    if (received.empty()) return std::nullopt;
    MqttMessage message = std::move(received.front());
    received.pop_front();
    return message;
  };
  while (const auto message = next_of(reports_.get())) take_report(*message);
  while (const auto message = next_of(sparkplug_.get())) take(*message);
}

void MqttAdapter::take(const MqttMessage& message) {
  if (!settings_.host_id.empty() && message.topic == state_.topic()) {
    // The will of an earlier connection may arrive after our online message. Edge nodes would then
    // withhold their data, so the online message is repeated.
    if (state_.contradicted_by(message.payload) && !state_.is_outdated()) announce_online();
    return;
  }
  if (const auto topic = parse_topic(message.topic)) return take_sparkplug(*topic, message.payload);
  warn(
      fmt::format("ignoring messages on the topic '{}'. It is not a Sparkplug B topic of the form "
                  "spBv1.0/GROUP/TYPE/NODE[/DEVICE]",
                  message.topic));
}

void MqttAdapter::take_report(const MqttMessage& message) {
  if (parse_topic(message.topic)) return;  // A wide filter also matches Sparkplug messages.
  for (const ReportRule& rule : settings_.reports) {
    if (!topic_matches(rule.topic, message.topic)) continue;
    std::string answer = acknowledgement_of(rule, message.payload, message.topic);
    Acknowledgement acknowledgement;
    if (!answer.empty()) acknowledgement = {rule.acknowledge_topic, std::move(answer)};
    RawMessage report = report_of(rule, message.payload);
    set_topic(report, message.topic);
    arrivals_.add(std::move(report), std::move(acknowledgement));
    return;
  }
  warn(fmt::format("ignoring messages on the topic '{}'. No [[settings.reports]] table matches it",
                   message.topic));
}

void MqttAdapter::warn(const std::string& text) {
  const MonotonicTime now = sys::monotonic_now();
  if (now - warned_since_ > warning_pause || warned_.size() >= warnings_remembered_max) {
    warned_.clear();
    warned_since_ = now;
  }
  if (warned_.insert(text).second) log_warn("mqtt", "adapter {}: {}", name_, text);
}

void MqttAdapter::take_sparkplug(const SparkplugTopic& topic, const std::string& bytes) {
  if (topic.kind == SparkplugKind::other) return;  // Commands (NCMD and DCMD) are ignored.
  const auto payload = decode_payload(bytes);
  if (!payload) {
    warn(fmt::format("cannot read a message of {}: {}", topic.path(), payload.error().message));
    // This message's sequence number is lost, so the node's next message will show a gap.
    RawMessage message;
    message.id = topic.path() + "/" + hex_of(xxh3_128(bytes));
    message.type = "unreadable";
    message.subject = topic.path();
    set_unreadable_body(message, bytes);
    arrivals_.add(std::move(message));
    return;
  }
  for (const SparkplugEvent& event : host_->on_message(topic, *payload)) {
    if (event.kind != SparkplugEvent::Kind::data && !settings_.equipment.empty())
      arrivals_.add(equipment_of(event, settings_.equipment));
    Counted counted = counters_->on_event(event);
    for (auto& [message, change] : counted.messages)
      arrivals_.add(std::move(message), {}, std::move(change));
    for (RawMessage& doubt : counted.doubts) arrivals_.add(std::move(doubt));
    notices_.insert(notices_.end(), counted.notices.begin(), counted.notices.end());
    for (const std::string& warning : counted.warnings) warn(warning);
  }
  for (const std::string& warning : host_->take_warnings()) warn(warning);
  if (host_->gaps() != reported_gaps_) {
    reported_gaps_ = host_->gaps();
    log_warn("mqtt",
             "adapter {}: Sparkplug node {} skipped a sequence number. Asking it to resend its "
             "full state (rebirth)",
             name_, topic.node_path());
  }
}

void MqttAdapter::ask_for_rebirths() {
  for (const std::string& node : host_->rebirths_due(sys::monotonic_now())) {
    if (const auto sent = sparkplug_->publish(rebirth_topic(node), rebirth_payload()); !sent)
      log_warn("mqtt", "adapter {}: cannot request a rebirth from Sparkplug node {}: {}", name_,
               node, sent.error().message);
  }
  for (const std::string& warning : host_->take_warnings()) warn(warning);
}

Result<Page> MqttAdapter::fetch(const std::string& position, std::size_t messages_max) {
  TRY_ASSIGN(fetched_, parse_arrival_position(position));
  TRY(listen(fetched_));
  // The number of unacknowledged messages is limited. At the limit, the adapter stops reading.
  const std::size_t most = std::min(messages_max, settings_.unacknowledged_max);
  receive(std::max(sys::monotonic_now(), collect_until_),
          [this, most] { return arrivals_.size() >= most; });
  for (MqttLink* link : {reports_.get(), sparkplug_.get()})
    while (link != nullptr && arrivals_.size() < most && link->receive_more()) take_received();
  take_received();
  if (!notices_.empty()) TRY(board_.report(notices_));
  notices_.clear();
  if (!arrivals_.any_after(fetched_) && !is_listening())
    return fail(Errc::unavailable, "the connection to the broker was lost");
  if (!arrivals_.any_after(fetched_)) return Page{{}, position, false};
  std::vector<std::string> unsaved;
  Page page = arrivals_.page_after(fetched_, host_->sessions(), messages_max, &unsaved);
  for (const std::string& name : unsaved)
    arrivals_.add(doubt_message(
        name + "/unsaved",
        fmt::format("the read position has no room for the counters '{}', so their totals can be "
                    "wrong after a failover. Split the machines among several adapters",
                    name)));
  collect_until_ = sys::monotonic_now() + collect_time_after(page);
  return page;
}

Result<bool> MqttAdapter::wait_for_news(Millis longest) {
  const auto has_news = [this] { return arrivals_.any_after(fetched_) || state_.is_outdated(); };
  receive(sys::monotonic_now() + longest, has_news);
  if (has_news()) return true;
  if (!is_listening()) return fail(Errc::unavailable, "the connection to the broker was lost");
  return false;
}

Result<std::vector<json::Value>> MqttAdapter::decode(const RawMessage& message) {
  // A message of this type reports a total that may be wrong. Failing here makes it a dead letter.
  if (message.type == doubt_type) return fail(Errc::invalid_argument, message.body);
  if (message.type == "unreadable")
    return fail(Errc::invalid_argument, "the payload is not a valid Sparkplug B message");
  TRY_ASSIGN(json::Value document, json::parse(message.body));
  if (message.id.starts_with("unnamed/"))
    return fail(Errc::invalid_argument, "the production report has no ID");
  std::vector<json::Value> documents;
  documents.push_back(with_declared_meaning(settings_.counters, std::move(document)));
  return documents;
}

Result<void> MqttAdapter::acknowledge(const std::string& position) {
  TRY_ASSIGN(const ArrivalPosition upto, parse_arrival_position(position));
  // Drops the acknowledgements if too many could not be published. The senders will repeat their
  // reports.
  if (to_publish_.size() >= settings_.unacknowledged_max) to_publish_.clear();
  to_publish_.append_range(arrivals_.acknowledge(upto, truncated_));
  return publish_acknowledgements();
}

// Tells the senders of production reports that their reports are committed. A lost acknowledgement
// is harmless, because the sender repeats its report.
Result<void> MqttAdapter::publish_acknowledgements() {
  if (to_publish_.empty()) return {};
  if (!reports_ || !reports_->connected())
    return fail(Errc::unavailable,
                "the adapter is not connected to the broker. It will acknowledge the production "
                "reports after it reconnects");
  std::vector<int> sent;
  for (const Acknowledgement& one : to_publish_) {
    TRY_ASSIGN(const int message, reports_->publish(one.topic, one.payload));
    sent.push_back(message);
  }
  const bool all = reports_->run(sys::monotonic_now() + settings_.answer_timeout, [this, &sent] {
    return std::ranges::all_of(sent, [this](int message) { return reports_->delivered(message); });
  });
  if (!all)
    return fail(Errc::unavailable,
                "the broker did not confirm that it received the adapter's acknowledgements");
  to_publish_.clear();
  return {};
}

// --- Outbound operations ---

Result<void> MqttAdapter::open_calls() {
  if (!calls_) {
    LinkOptions options = settings_.link;
    options.client_id = settings_.client_id + "-" + random_name();
    for (const DispatchRule& rule : settings_.dispatches)
      options.subscriptions.push_back(rule.answer_topic);
    for (const ListRule& rule : settings_.lists) options.subscriptions.push_back(rule.answer_topic);
    calls_ = std::make_unique<MqttLink>(std::move(options));
  }
  TRY(calls_->connect());
  // Detects a connection that broke while it was idle, before a request depends on it.
  calls_->receive_more();
  if (!calls_->connected()) TRY(calls_->connect());
  while (!calls_->received().empty()) calls_->received().clear();
  return {};
}

Result<json::Value> MqttAdapter::ask(const std::string& topic, const std::string& question,
                                     const std::string& answer_topic, const std::string& name,
                                     const std::string& value, bool& published, bool is_query) {
  TRY(open_calls());
  TRY(calls_->publish(topic, question));
  published = true;
  std::optional<json::Value> answer;
  const Millis wait =
      is_query ? std::min(query_wait_max, settings_.answer_timeout) : settings_.answer_timeout;
  calls_->run(sys::monotonic_now() + wait, [this, &answer_topic, &name, &value, &answer, is_query] {
    for (auto& received = calls_->received(); !received.empty(); received.pop_front()) {
      auto candidate = json::parse(received.front().payload);
      // The status "unknown" is a response to a status query. While waiting for the response to the
      // operation itself, it can only be a late response to an earlier query, so it is skipped.
      if (!is_query && candidate && text_of(*candidate, "status") == "unknown") continue;
      if (received.front().topic == answer_topic && candidate && text_of(*candidate, name) == value)
        answer = std::move(*candidate);
    }
    return answer.has_value();
  });
  if (answer) return std::move(*answer);
  return fail(calls_->connected() ? Errc::deadline_exceeded : Errc::unavailable,
              "no response arrived on the topic " + answer_topic);
}

EffectResult MqttAdapter::apply(const Effect& effect) {
  const DispatchRule* rule = table_of(settings_.dispatches, effect.type);
  if (rule == nullptr)
    return EffectResult::failed(Verdict::refused,
                                "the adapter definition has no [[settings.dispatch]] table for "
                                "outbound operations of type '" +
                                    effect.type + "'");
  const auto topic = filled_topic(rule->topic, effect.document);
  if (!topic) return EffectResult::failed(Verdict::refused, topic.error().message);
  // Before a retry, asks whether an earlier attempt has arrived.
  if (effect.attempt > 1 && !rule->query_topic.empty())
    if (const auto receipt = lookup(effect).value_or(std::nullopt))
      return EffectResult::done(*receipt);
  json::Value question = json::Value::object();
  question.set("key", json::Value::string(effect.key));
  question.set("type", json::Value::string(effect.type));
  question.set("document", effect.document);
  bool published = false;
  const std::string text =
      rule->command ? encode_payload(command_of(effect, wall_ms())) : json::to_text(question);
  auto answer = ask(*topic, text, rule->answer_topic, "key", effect.key, published);
  if (!answer)
    return EffectResult::failed(published ? Verdict::unknown : Verdict::transient,
                                answer.error().message);
  const std::string status = text_of(*answer, "status");
  if (status == "accepted") return EffectResult::done(std::move(*answer));
  const std::string reason = text_of(*answer, "reason");
  if (status == "refused") return EffectResult::failed(Verdict::refused, reason);
  if (status == "conflict") return EffectResult::failed(Verdict::conflict, reason);
  if (status == "busy") return EffectResult::failed(Verdict::transient, reason);
  return EffectResult::failed(Verdict::unparsable,
                              "'" + status +
                                  "' is not a known status in the external system's response. "
                                  "Expected accepted, refused, conflict or busy");
}

// Asks the external system whether it has accepted the operation. The response "unknown" is
// reliable, because a broker delivers messages to a subscriber in order, so the query cannot
// overtake the operation.
Result<std::optional<json::Value>> MqttAdapter::lookup(const Effect& effect) {
  const DispatchRule* rule = table_of(settings_.dispatches, effect.type);
  if (rule == nullptr || rule->query_topic.empty())
    return fail(Errc::unsupported,
                "cannot ask the external system whether it received an operation of type '" +
                    effect.type +
                    "'. Set 'query_topic' in the [[settings.dispatch]] table for this type");
  json::Value question = json::Value::object();
  question.set("key", json::Value::string(effect.key));
  bool published = false;
  TRY_ASSIGN(json::Value answer, ask(rule->query_topic, json::to_text(question), rule->answer_topic,
                                     "key", effect.key, published, true));
  const std::string status = text_of(answer, "status");
  if (status == "unknown") return std::optional<json::Value>{};
  if (status == "accepted") return std::optional<json::Value>{std::move(answer)};
  return fail(Errc::unavailable, "the external system responded to the lookup with the status '" +
                                     status + "'. Expected 'accepted' or 'unknown'");
}

// --- Reconciliation ---

Result<ObservedPage> MqttAdapter::observe(const std::string& kind, const std::string& after) {
  const auto rule = std::ranges::find(settings_.lists, kind, &ListRule::kind);
  if (rule == settings_.lists.end())
    return fail(
        Errc::invalid_argument,
        "the adapter definition has no [[settings.lists]] table for the kind '" + kind + "'");
  const std::string request = random_name();
  json::Value question = json::Value::object();
  question.set("request", json::Value::string(request));
  question.set("after", json::Value::string(after));
  bool published = false;
  TRY_ASSIGN(const json::Value answer, ask(rule->request_topic, json::to_text(question),
                                           rule->answer_topic, "request", request, published));
  const json::Value* items = answer.find("items");
  if (items == nullptr || !items->is(json::Type::array))
    return fail(Errc::invalid_argument,
                "the response must have a field 'items' that contains an array");
  ObservedPage page;
  for (const json::Value& item : items->items()) {
    const json::Value* document = item.is(json::Type::object) ? item.find("document") : nullptr;
    if (document == nullptr || text_of(item, "id").empty())
      return fail(Errc::invalid_argument,
                  "every item in the response must have the fields 'id' and 'document'");
    page.items.push_back({text_of(item, "id"), *document});
  }
  page.next = text_of(answer, "next");
  return page;
}

}  // namespace
}  // namespace mqtt

Result<std::unique_ptr<integration::Adapter>> make_mqtt_adapter(
    const integration::AdapterContext& context) {
  TRY_ASSIGN(mqtt::MqttSettings settings, mqtt::read_settings(context));
  return std::unique_ptr<integration::Adapter>{
      std::make_unique<mqtt::MqttAdapter>(context.name, std::move(settings))};
}

}  // namespace mainstay::adapters
