#include "actors/adapters/mqtt/mqtt_link.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <set>
#include <stop_token>
#include <thread>

#include <mosquitto.h>

#include "actors/adapters/mqtt/sparkplug_payload.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters::mqtt {

namespace {

// The longest wait inside the library, so that `stop` and the deadline are checked regularly.
constexpr Millis loop_wait_max{20};
// The interval at which the background thread services an idle connection. It is far below the
// minimum keepalive of 5 s.
constexpr Millis keepalive_interval{200};
// The background thread stops reading when this many messages are waiting.
constexpr std::size_t untaken_max = 10'000;

struct Destroy {
  void operator()(mosquitto* client) const { mosquitto_destroy(client); }
};

void start_library() {
  static const int started = mosquitto_lib_init();
  static_cast<void>(started);
}

const char* or_null(const std::string& text) {
  return text.empty() ? nullptr : text.c_str();
}

}  // namespace

struct MqttLink::Impl {
  LinkOptions options;
  std::unique_ptr<mosquitto, Destroy> client;
  bool up = false;   // A successful CONNACK has arrived, and the connection has not broken since.
  int connack = -1;  // The CONNACK's return code, or -1 before it arrives.
  // The IDs of the subscription requests that the broker has responded to.
  std::set<int> subscribed;
  std::set<int> delivered;
  bool refused = false;              // The broker rejected a subscription.
  std::deque<MqttMessage> arrived;   // Messages that have not been handed to the caller yet.
  std::deque<MqttMessage> received;  // Messages that belong to the caller.
  // Guards all members above except `received`. It is recursive, because the `stop` callback of
  // run() calls other functions of the link.
  std::recursive_mutex driving;
  // The background thread that keeps an idle connection alive.
  std::jthread keeper;

  Result<void> make();
  Result<void> subscribe(MonotonicTime deadline);
  bool run(MonotonicTime deadline, const std::function<bool()>& stop);
  void keep(const std::stop_token& ended);
};

// Creates and configures a libmosquitto client, without connecting it.
Result<void> MqttLink::Impl::make() {
  start_library();
  up = false;
  connack = -1;
  subscribed.clear();
  delivered.clear();
  client.reset(mosquitto_new(options.client_id.c_str(), options.clean_session, this));
  if (!client)
    return fail(Errc::invalid_argument,
                "'" + options.client_id + "' is not a valid MQTT client ID");
  if (!options.username.empty())
    mosquitto_username_pw_set(client.get(), options.username.c_str(), or_null(options.password));
  if (!options.ca_file.empty()) {
    const int code =
        mosquitto_tls_set(client.get(), options.ca_file.c_str(), nullptr,
                          or_null(options.certificate_file), or_null(options.key_file), nullptr);
    if (code != MOSQ_ERR_SUCCESS)
      return fail(Errc::invalid_argument, std::string{"cannot load the TLS files that 'ca_file', "
                                                      "'certificate_file' and 'key_file' name: "} +
                                              mosquitto_strerror(code));
  }
  if (options.will)
    mosquitto_will_set(client.get(), options.will->topic.c_str(),
                       static_cast<int>(options.will->payload.size()), options.will->payload.data(),
                       1, true);
  mosquitto_connect_callback_set(client.get(), [](mosquitto*, void* self, int code) {
    static_cast<Impl*>(self)->connack = code;
    static_cast<Impl*>(self)->up = code == 0;
  });
  mosquitto_disconnect_callback_set(
      client.get(), [](mosquitto*, void* self, int) { static_cast<Impl*>(self)->up = false; });
  mosquitto_subscribe_callback_set(
      client.get(), [](mosquitto*, void* self, int message, int count, const int* granted) {
        Impl& impl = *static_cast<Impl*>(self);
        impl.subscribed.insert(message);
        // A granted QoS of 0x80 or more means that the subscription was rejected.
        impl.refused = impl.refused ||
                       std::any_of(granted, granted + count, [](int qos) { return qos >= 0x80; });
      });
  mosquitto_publish_callback_set(client.get(), [](mosquitto*, void* self, int message) {
    static_cast<Impl*>(self)->delivered.insert(message);
  });
  mosquitto_message_callback_set(
      client.get(), [](mosquitto*, void* self, const mosquitto_message* message) {
        const auto size = static_cast<std::size_t>(message->payloadlen);
        static_cast<Impl*>(self)->arrived.push_back(
            {message->topic, std::string{static_cast<const char*>(message->payload), size}});
      });
  return {};
}

bool MqttLink::Impl::run(MonotonicTime deadline, const std::function<bool()>& stop) {
  while (true) {
    if (stop()) return true;
    if (!client) return false;
    const auto left = std::chrono::floor<Millis>(deadline - sys::monotonic_now());
    const auto wait = std::clamp(left, Millis{0}, loop_wait_max);
    const bool good =
        mosquitto_loop(client.get(), static_cast<int>(wait.count()), 1) == MOSQ_ERR_SUCCESS;
    up = up && good;
    if (!good || left <= Millis{0}) return stop();
  }
}

// The background thread's loop. It services the connection whenever no other thread holds the lock.
void MqttLink::Impl::keep(const std::stop_token& ended) {
  // The mutex and the condition variable only provide a sleep that a stop request interrupts.
  std::mutex alone;
  std::condition_variable_any woken;
  std::unique_lock lock{alone};
  while (!ended.stop_requested()) {
    woken.wait_for(lock, ended, keepalive_interval, [] { return false; });
    const std::unique_lock mine{driving, std::try_to_lock};
    if (!mine || !client || !up || arrived.size() >= untaken_max) continue;
    up = mosquitto_loop(client.get(), 0, 1) == MOSQ_ERR_SUCCESS && up;
  }
}

Result<void> MqttLink::Impl::subscribe(MonotonicTime deadline) {
  refused = false;
  std::vector<int> requests;
  for (const std::string& filter : options.subscriptions) {
    int message = 0;
    if (mosquitto_subscribe(client.get(), &message, filter.c_str(), 1) != MOSQ_ERR_SUCCESS)
      return fail(Errc::invalid_argument, "cannot subscribe to '" + filter + "'");
    requests.push_back(message);
  }
  const bool all = run(deadline, [this, &requests] {
    return std::all_of(requests.begin(), requests.end(),
                       [this](int message) { return subscribed.contains(message); });
  });
  if (!all)
    return fail(Errc::unavailable, "the broker did not respond to the subscription request");
  if (refused) return fail(Errc::unauthorized, "the broker rejected a subscription");
  return {};
}

MqttLink::MqttLink(LinkOptions options) : impl_{std::make_unique<Impl>()} {
  impl_->options = std::move(options);
}

MqttLink::~MqttLink() {
  impl_->keeper = std::jthread{};
  if (!connected()) return;
  mosquitto_disconnect(impl_->client.get());
  mosquitto_loop(impl_->client.get(), 0, 1);
}

bool MqttLink::connected() const {
  const std::lock_guard lock{impl_->driving};
  return impl_->client && impl_->up;
}

Result<bool> MqttLink::connect() {
  const std::lock_guard lock{impl_->driving};
  if (connected()) return false;
  const LinkOptions& options = impl_->options;
  TRY(impl_->make());
  const MonotonicTime deadline = sys::monotonic_now() + options.connect_timeout;
  const std::string where = options.host + ":" + std::to_string(options.port);
  const int code = mosquitto_connect_async(impl_->client.get(), options.host.c_str(), options.port,
                                           options.keepalive_seconds);
  if (code != MOSQ_ERR_SUCCESS)
    return fail(Errc::unavailable, where + ": " + mosquitto_strerror(code));
  impl_->run(deadline, [this] { return impl_->connack >= 0; });
  if (!impl_->up) {
    const int refusal = impl_->connack;
    impl_->client.reset();
    // The CONNACK codes 4 and 5 mean "bad user name or password" and "not authorized".
    if (refusal == 4 || refusal == 5)
      return fail(Errc::unauthorized, where + ": " + mosquitto_connack_string(refusal));
    return fail(Errc::unavailable, where + ": no connection to the broker");
  }
  if (const auto done = impl_->subscribe(deadline); !done) {
    impl_->client.reset();
    return Failure{done.error()};
  }
  if (!impl_->keeper.joinable())
    impl_->keeper =
        std::jthread{[&impl = *impl_](const std::stop_token& ended) { impl.keep(ended); }};
  return true;
}

bool MqttLink::run(MonotonicTime deadline, const std::function<bool()>& stop) {
  const std::lock_guard lock{impl_->driving};
  return impl_->run(deadline, [this, &stop] { return stop() || !impl_->up; }) && stop();
}

bool MqttLink::receive_more() {
  const std::lock_guard lock{impl_->driving};
  const std::size_t before = impl_->arrived.size();
  run(sys::monotonic_now(), [] { return false; });
  return impl_->arrived.size() > before;
}

Result<int> MqttLink::publish(const std::string& topic, const std::string& payload, bool retain) {
  const std::lock_guard lock{impl_->driving};
  if (!connected()) return fail(Errc::unavailable, "not connected to the broker");
  int message = 0;
  const int code = mosquitto_publish(impl_->client.get(), &message, topic.c_str(),
                                     static_cast<int>(payload.size()), payload.data(),
                                     quality_of_service(topic), retain);
  if (code == MOSQ_ERR_SUCCESS) return message;
  impl_->up = impl_->up && code != MOSQ_ERR_NO_CONN && code != MOSQ_ERR_CONN_LOST;
  return fail(Errc::unavailable, topic + ": " + mosquitto_strerror(code));
}

bool MqttLink::delivered(int message) const {
  const std::lock_guard lock{impl_->driving};
  return impl_->delivered.contains(message);
}

std::deque<MqttMessage>& MqttLink::received() {
  const std::lock_guard lock{impl_->driving};
  if (impl_->received.empty()) impl_->received.swap(impl_->arrived);
  return impl_->received;
}

}  // namespace mainstay::adapters::mqtt
