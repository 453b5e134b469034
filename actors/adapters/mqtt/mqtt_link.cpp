#include "actors/adapters/mqtt/mqtt_link.hpp"

#include <algorithm>
#include <condition_variable>
#include <future>
#include <mutex>
#include <set>
#include <stop_token>
#include <thread>

#include <mosquitto.h>
#include <poll.h>

#include "actors/adapters/mqtt/sparkplug_payload.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters::mqtt {

namespace {

// The longest wait for the socket, so that `stop` and the deadline are checked regularly.
constexpr Millis loop_wait_max{20};
// The interval at which the background thread services an idle connection. It is far below the
// minimum keepalive of 5 s.
constexpr Millis keepalive_interval{200};
// The background thread stops reading when this many messages are waiting.
constexpr std::size_t untaken_max = 10'000;

// The library takes a client certificate only together with a place for CAs.
constexpr const char* system_cas = "/etc/ssl/certs";

struct Destroy {
  void operator()(mosquitto* client) const { mosquitto_destroy(client); }
};

using Client = std::unique_ptr<mosquitto, Destroy>;

// The result of opening a client's socket and sending CONNECT.
struct Dialed {
  Client client;
  std::string failure;

  // If nobody has taken the client, it leaves in order, so that the broker discards its will.
  ~Dialed() {
    if (client && failure.empty()) mosquitto_disconnect(client.get());
  }
};

// Tries each address of the broker in turn. The library can do that only in a blocking call, so it
// runs on a thread of its own, which may outlive the link.
std::future<std::unique_ptr<Dialed>> dial(Client client, const LinkOptions& options) {
  std::packaged_task<std::unique_ptr<Dialed>()> task{
      [client = std::move(client), options]() mutable {
        auto dialed = std::make_unique<Dialed>();
        const int code = mosquitto_connect(client.get(), options.host.c_str(), options.port,
                                           options.keepalive_seconds);
        if (code != MOSQ_ERR_SUCCESS) dialed->failure = mosquitto_strerror(code);
        dialed->client = std::move(client);
        return dialed;
      }};
  auto result = task.get_future();
  std::thread{std::move(task)}.detach();
  return result;
}

// Waits at most `wait` for the socket, and then receives and sends. Returns false if the connection
// has broken. mosquitto_loop() would do the same, but rejects descriptors from 1,024 on.
bool exchange_packets(mosquitto* client, Millis wait) {
  pollfd socket{mosquitto_socket(client), POLLIN, 0};
  if (socket.fd < 0) return false;
  if (mosquitto_want_write(client)) socket.events |= POLLOUT;
  // Reading also advances the TLS handshake, which may have been waiting to write.
  if (::poll(&socket, 1, static_cast<int>(wait.count())) > 0 &&
      mosquitto_loop_read(client, 1) != MOSQ_ERR_SUCCESS)
    return false;
  if (mosquitto_want_write(client) && mosquitto_loop_write(client, 1) != MOSQ_ERR_SUCCESS)
    return false;
  return mosquitto_loop_misc(client) == MOSQ_ERR_SUCCESS;
}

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
  Client client;
  // An attempt to connect that has not ended. A silent address can take longer than one connect(),
  // so the next call continues to wait for it.
  std::future<std::unique_ptr<Dialed>> dialing;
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

  Result<Client> make();
  void take(Client dialed);
  Result<void> subscribe(MonotonicTime deadline);
  bool run(MonotonicTime deadline, const std::function<bool()>& stop);
  void keep(const std::stop_token& ended);
};

// Creates and configures a libmosquitto client, without connecting it.
Result<Client> MqttLink::Impl::make() {
  start_library();
  Client made{mosquitto_new(options.client_id.c_str(), options.clean_session, this)};
  if (!made)
    return fail(Errc::invalid_argument,
                "'" + options.client_id + "' is not a valid MQTT client ID");
  if (!options.username.empty())
    mosquitto_username_pw_set(made.get(), options.username.c_str(), or_null(options.password));
  if (options.tls) {
    const bool trusts_system = options.ca_file.empty();
    if (trusts_system) mosquitto_int_option(made.get(), MOSQ_OPT_TLS_USE_OS_CERTS, 1);
    const int code = mosquitto_tls_set(
        made.get(), or_null(options.ca_file), trusts_system ? system_cas : nullptr,
        or_null(options.certificate_file), or_null(options.key_file), nullptr);
    if (code != MOSQ_ERR_SUCCESS)
      return fail(Errc::invalid_argument, std::string{"cannot load the TLS files that 'ca_file', "
                                                      "'certificate_file' and 'key_file' name: "} +
                                              mosquitto_strerror(code));
  }
  if (options.will)
    mosquitto_will_set(made.get(), options.will->topic.c_str(),
                       static_cast<int>(options.will->payload.size()), options.will->payload.data(),
                       1, true);
  return made;
}

// Makes `dialed` the link's client. It gets its callbacks only here, because they refer to the
// link.
void MqttLink::Impl::take(Client dialed) {
  client = std::move(dialed);
  connack = -1;
  subscribed.clear();
  delivered.clear();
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
}

bool MqttLink::Impl::run(MonotonicTime deadline, const std::function<bool()>& stop) {
  while (true) {
    if (stop()) return true;
    if (!client) return false;
    const auto left = std::chrono::floor<Millis>(deadline - sys::monotonic_now());
    const auto wait = std::clamp(left, Millis{0}, loop_wait_max);
    const bool good = exchange_packets(client.get(), wait);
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
    up = exchange_packets(client.get(), Millis{0}) && up;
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
  exchange_packets(impl_->client.get(), Millis{0});
}

bool MqttLink::connected() const {
  const std::lock_guard lock{impl_->driving};
  return impl_->client && impl_->up;
}

Result<bool> MqttLink::connect() {
  const std::lock_guard lock{impl_->driving};
  if (connected()) return false;
  const LinkOptions& options = impl_->options;
  impl_->up = false;
  impl_->client.reset();
  if (!impl_->dialing.valid()) {
    TRY_ASSIGN(Client made, impl_->make());
    impl_->dialing = dial(std::move(made), options);
  }
  const MonotonicTime deadline = sys::monotonic_now() + options.connect_timeout;
  const std::string where = options.host + ":" + std::to_string(options.port);
  const auto unreachable = [&](const std::string& why) {
    if (!options.tls || !options.ca_file.empty())
      return fail(Errc::unavailable, where + ": " + why);
    return fail(Errc::unavailable,
                where + ": " + why +
                    ". The login requires TLS with a certificate that the system trusts. For "
                    "another CA, set 'ca_file'. For a broker without TLS, set ca_file = \"\"");
  };
  if (impl_->dialing.wait_for(options.connect_timeout) != std::future_status::ready)
    return unreachable("no connection to the broker");
  const std::unique_ptr<Dialed> dialed = impl_->dialing.get();
  if (!dialed->failure.empty()) return unreachable(dialed->failure);
  impl_->take(std::move(dialed->client));
  impl_->run(deadline, [this] { return impl_->connack >= 0; });
  if (!impl_->up) {
    const int refusal = impl_->connack;
    impl_->client.reset();
    // The CONNACK codes 4 and 5 mean "bad user name or password" and "not authorized".
    if (refusal == 4 || refusal == 5)
      return fail(Errc::unauthorized, where + ": " + mosquitto_connack_string(refusal));
    return unreachable("no connection to the broker");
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
