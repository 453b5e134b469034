// All calls use libpq's non-blocking interface with poll(), so that each has a deadline even if the
// server or network is silent. If a host does not respond, connect() removes it from the host list
// and starts again with the remaining hosts.
#include "actors/adapters/postgres/connection.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <string_view>

#include <fmt/format.h>
#include <libpq-fe.h>
#include <poll.h>

#include "actors/adapters/postgres/hosts.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::adapters::postgres {

namespace {

// The extra wait beyond the statement timeout. The server cancels a slow statement itself, so a
// longer silence means that the connection is dead.
constexpr Millis grace{1000};
// The lower limit for idle_in_transaction_session_timeout, after which the server ends an idle
// transaction and releases its locks.
constexpr Millis idle_transaction_min{10'000};

template <auto release>
struct ReleaseWith {
  void operator()(auto* object) const { release(object); }
};
using ConnectionHandle = std::unique_ptr<PGconn, ReleaseWith<PQfinish>>;
using ResultHandle = std::unique_ptr<PGresult, ReleaseWith<PQclear>>;

// The outcome of connecting. `silent` means that a host did not respond in time.
enum class Attempt { connected, refused, silent };

// Returns true if the socket became ready before the deadline.
bool wait_for(PGconn* connection, short events, MonotonicTime deadline) {
  pollfd watched{PQsocket(connection), events, 0};
  while (true) {
    const auto left = std::chrono::ceil<Millis>(deadline - sys::monotonic_now()).count();
    if (left <= 0 || watched.fd < 0) return false;
    const int ready = ::poll(&watched, 1, static_cast<int>(std::min<std::int64_t>(left, 60'000)));
    if (ready > 0) return true;
    if (ready < 0 && errno != EINTR) return false;
  }
}

std::string field(const PGresult* result, int code) {
  const char* text = PQresultErrorField(result, code);
  return text == nullptr ? "" : text;
}

SqlFailure failure_of(const PGresult* result) {
  SqlFailure failure{field(result, PG_DIAG_SQLSTATE), field(result, PG_DIAG_MESSAGE_PRIMARY),
                     false};
  if (failure.message.empty()) failure.message = PQresultErrorMessage(result);
  if (const std::string more = field(result, PG_DIAG_MESSAGE_DETAIL); !more.empty())
    failure.message += ": " + more;
  return failure;
}

// Returns the host, address and port that libpq is currently trying.
std::string server_address_of(const PGconn* connection) {
  return fmt::format("{} {} {}", PQhost(connection), PQhostaddr(connection), PQport(connection));
}

// Frees a list of libpq's options, and returns the values that are set, by keyword.
std::map<std::string, std::string> take_options(PQconninfoOption* list) {
  const std::unique_ptr<PQconninfoOption, ReleaseWith<PQconninfoFree>> owner{list};
  std::map<std::string, std::string> values;
  for (; list != nullptr && list->keyword != nullptr; ++list)
    if (list->val != nullptr) values.emplace(list->keyword, list->val);
  return values;
}

// Returns the hosts from the connection string, its service file and the environment.
Hosts hosts_of(PGconn* connection) {
  auto options = take_options(PQconninfo(connection));
  return {options["host"], options["hostaddr"], options["port"]};
}

bool is_open_to_others(const sys::Path& file) {
  using std::filesystem::perms;
  std::error_code error;
  const perms granted = std::filesystem::status(file, error).permissions();
  return (granted & (perms::group_all | perms::others_all)) != perms::none;
}

// Checks that the password file and the TLS files which the connection string names can be read.
Result<void> check_named_files(const std::string& conninfo) {
  constexpr std::size_t named_file_bytes_max = 16U << 20;
  for (const auto& [keyword, path] : take_options(PQconninfoParse(conninfo.c_str(), nullptr))) {
    constexpr std::array keywords{"passfile", "sslcert", "sslkey", "sslrootcert"};
    if (!path.starts_with('/') || !std::ranges::contains(keywords, keyword)) continue;
    TRY(sys::read_file(path, named_file_bytes_max));
    if (keyword == "passfile" && is_open_to_others(path))
      return fail(Errc::unauthorized,
                  fmt::format("libpq ignores the password file '{}', because other users have "
                              "access to it. Set its mode to 600",
                              path));
  }
  return {};
}

SqlFailure silence(const std::string& what) {
  return {
      "",
      what +
          " did not respond in time (see the settings 'connect_timeout' and 'statement_timeout')",
      true};
}

Table result_table(PGresult* result) {
  Table table;
  table.command = PQcmdStatus(result);
  const std::string_view affected = PQcmdTuples(result);
  std::from_chars(affected.data(), affected.data() + affected.size(), table.affected);
  for (int row = 0; row < PQntuples(result); ++row) {
    Table::Row& cells = table.rows.emplace_back(static_cast<std::size_t>(PQnfields(result)));
    // The values are texts, which cannot contain a NUL character.
    for (int column = 0; auto& cell : cells) {
      if (PQgetisnull(result, row, column) == 0) cell = PQgetvalue(result, row, column);
      ++column;
    }
  }
  return table;
}

}  // namespace

struct Connection::Impl {
  ConnectionOptions options;
  ConnectionHandle handle;
  // If set, connecting ends before the first byte is sent, and the connection is unusable.
  bool stops_before_login = false;

  std::optional<SqlFailure> connect();
  void start(const Hosts& hosts);
  Attempt finish_connecting();
  std::optional<SqlFailure> prepare_session();
  Answer exchange();
  SqlFailure broken(bool timed_out = false);
};

// Closes a connection that has become unusable, and returns the reason.
SqlFailure Connection::Impl::broken(bool timed_out) {
  SqlFailure failure{"", PQerrorMessage(handle.get()), timed_out};
  if (timed_out) failure = silence("the database");
  if (failure.message.empty()) failure.message = "the connection to the database was lost";
  handle.reset();
  return failure;
}

// Connects and prepares the session. Returns the failure, or nullopt on success.
std::optional<SqlFailure> Connection::Impl::connect() {
  // The hosts that have not timed out. While this is empty, the connection string's hosts are used.
  Hosts hosts;
  while (true) {
    start(hosts);
    if (!handle || PQstatus(handle.get()) == CONNECTION_BAD) return broken();
    const Attempt attempt = finish_connecting();
    if (attempt == Attempt::connected) break;
    if (attempt == Attempt::refused) return broken();
    if (hosts.empty()) hosts = hosts_of(handle.get());
    if (!hosts.leave_out(PQhost(handle.get()), PQport(handle.get()))) return broken(true);
  }
  if (stops_before_login) return std::nullopt;
  PQsetnonblocking(handle.get(), 1);
  return prepare_session();
}

// Starts connecting without waiting for the result.
void Connection::Impl::start(const Hosts& hosts) {
  const std::string user_timeout = std::to_string((options.statement_timeout + grace).count());
  const std::string names_left = hosts.names();
  const std::string addresses_left = hosts.addresses();
  const std::string ports_left = hosts.ports();
  // The user's connection string is passed as "dbname", and libpq expands it in place. It thus
  // overrides the defaults before it. The host lists after it override the string in turn, unless
  // they are empty. The defaults send a TCP keepalive after 10 idle seconds, repeat it every 5
  // seconds, and give up after 3. `values` has the same order as `names`.
  const std::array names{"keepalives",
                         "keepalives_idle",
                         "keepalives_interval",
                         "keepalives_count",
                         "tcp_user_timeout",
                         "application_name",
                         "client_encoding",
                         "dbname",
                         "host",
                         "hostaddr",
                         "port",
                         static_cast<const char*>(nullptr)};
  const std::array values{"1",
                          "10",
                          "5",
                          "3",
                          user_timeout.c_str(),
                          options.application.c_str(),
                          "UTF8",
                          options.conninfo.c_str(),
                          names_left.c_str(),
                          addresses_left.c_str(),
                          ports_left.c_str(),
                          static_cast<const char*>(nullptr)};
  handle.reset(PQconnectStartParams(names.data(), values.data(), 1));
  // Discards the server's notices, which libpq would print to stderr.
  if (handle)
    PQsetNoticeProcessor(
        handle.get(), [](void*, const char*) {}, nullptr);
}

// Waits until the started connection succeeds, is rejected or times out. Each address gets the full
// timeout, as with libpq's own connect_timeout.
Attempt Connection::Impl::finish_connecting() {
  short events = POLLOUT;
  std::string address;
  MonotonicTime deadline;
  while (true) {
    if (stops_before_login && PQstatus(handle.get()) == CONNECTION_MADE) return Attempt::connected;
    if (std::string tried = server_address_of(handle.get()); tried != address) {
      address = std::move(tried);
      deadline = sys::monotonic_now() + options.connect_timeout;
    }
    if (!wait_for(handle.get(), events, deadline)) return Attempt::silent;
    const PostgresPollingStatusType status = PQconnectPoll(handle.get());
    if (status == PGRES_POLLING_OK) return Attempt::connected;
    if (status != PGRES_POLLING_READING && status != PGRES_POLLING_WRITING) return Attempt::refused;
    events = status == PGRES_POLLING_READING ? POLLIN : POLLOUT;
  }
}

// Sets the session's timeouts and formats, and starts to LISTEN. Returns nullopt on success.
std::optional<SqlFailure> Connection::Impl::prepare_session() {
  const auto timeout = options.statement_timeout.count();
  const auto idle = std::max(idle_transaction_min, 2 * options.statement_timeout).count();
  std::string sql = fmt::format(
      "set statement_timeout = {}; set lock_timeout = {}; set "
      "idle_in_transaction_session_timeout = {}; set timezone = 'UTC'; set datestyle = 'ISO'; set "
      "standard_conforming_strings = on",
      timeout, timeout, idle);
  if (!options.listen.empty()) sql += "; listen " + quoted_name(options.listen);
  if (PQsendQuery(handle.get(), sql.c_str()) == 0) return broken();
  const Answer answer = exchange();
  if (answer) return std::nullopt;
  handle.reset();
  return answer.error();
}

// Sends the buffered request and reads all results. Returns the first failure, or else the last
// result.
Answer Connection::Impl::exchange() {
  const MonotonicTime deadline = sys::monotonic_now() + options.statement_timeout + grace;
  while (const int left = PQflush(handle.get())) {
    if (left < 0) return std::unexpected(broken());
    if (!wait_for(handle.get(), POLLIN | POLLOUT, deadline)) return std::unexpected(broken(true));
    if (PQconsumeInput(handle.get()) == 0) return std::unexpected(broken());
  }
  Answer answer{Table{}};
  while (true) {
    while (PQisBusy(handle.get()) != 0) {
      if (!wait_for(handle.get(), POLLIN, deadline)) return std::unexpected(broken(true));
      // A result that the server sent before it disconnected must still be read.
      if (PQconsumeInput(handle.get()) == 0 && PQisBusy(handle.get()) != 0)
        return std::unexpected(broken());
    }
    const ResultHandle result{PQgetResult(handle.get())};
    if (!result) break;
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
      if (answer) answer = result_table(result.get());
    } else if (answer) {
      answer = std::unexpected(failure_of(result.get()));
    }
  }
  if (PQstatus(handle.get()) == CONNECTION_BAD) handle.reset();
  return answer;
}

Connection::Connection(ConnectionOptions options) : impl_{std::make_unique<Impl>()} {
  impl_->options = std::move(options);
}

Connection::~Connection() = default;

Answer Connection::run(const Statement& statement) {
  if (!impl_->handle) {
    if (auto failure = impl_->connect()) return std::unexpected(std::move(*failure));
  }
  std::vector<const char*> values;
  values.reserve(statement.values.size());
  for (const auto& value : statement.values) values.push_back(value ? value->c_str() : nullptr);
  if (PQsendQueryParams(impl_->handle.get(), statement.sql.c_str(), static_cast<int>(values.size()),
                        nullptr, values.data(), nullptr, nullptr, 0) == 0)
    return std::unexpected(impl_->broken());
  return impl_->exchange();
}

Result<Table> Connection::query(const Statement& statement) {
  Answer answer = run(statement);
  if (!answer) return Failure{error_of(answer.error())};
  return *std::move(answer);
}

Result<bool> Connection::wait_for_notification(Millis longest) {
  const MonotonicTime deadline = sys::monotonic_now() + longest;
  PGconn* connection = impl_->handle.get();
  if (connection == nullptr) return fail(Errc::unavailable, "not connected to the database");
  while (true) {
    bool notified = false;
    while (PGnotify* notification = PQnotifies(connection)) {
      PQfreemem(notification);
      notified = true;
    }
    if (notified || !wait_for(connection, POLLIN, deadline)) return notified;
    if (PQconsumeInput(connection) == 0) {
      close();
      return fail(Errc::unavailable, "the connection to the database was lost");
    }
  }
}

Result<void> Connection::test_without_login() const {
  TRY(check_named_files(impl_->options.conninfo));
  Impl trial{impl_->options, nullptr, true};
  if (const auto failure = trial.connect()) return fail(Errc::unavailable, to_string(*failure));
  return {};
}

bool Connection::in_transaction() const {
  return impl_->handle && PQtransactionStatus(impl_->handle.get()) != PQTRANS_IDLE;
}

void Connection::close() {
  impl_->handle.reset();
}

}  // namespace mainstay::adapters::postgres
