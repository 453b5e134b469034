#include "actors/adapters/odbc/connection.hpp"

#include <algorithm>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include <fmt/format.h>

#include "actors/adapters/odbc/attributes.hpp"
#include "actors/adapters/sql/sqlstate.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_blame.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/reachable.hpp"

namespace mainstay::adapters::odbc {

namespace {

// How long the adapter waits for the driver beyond the configured timeout. The server cancels a
// slow statement itself, so a longer silence means that the connection is dead.
constexpr Millis answer_grace{1000};
constexpr Millis disconnect_wait{1000};
constexpr std::size_t abandoned_max = 8;
constexpr std::size_t password_bytes_max = 4096;
constexpr std::string_view timeout_state = "HYT00";

// Runs `work` on its own thread and returns a future. The future is invalid if the work takes
// longer than `timeout`.
template <class Work>
auto finished_in(Millis timeout, Work work) {
  std::packaged_task<decltype(work())()> task{std::move(work)};
  auto result = task.get_future();
  // If a driver crashes the process, Mainstay blames the adapter that the crashing thread was
  // running for (its "suspect"). The extra thread therefore takes over the caller's suspect.
  std::thread thread{[task = std::move(task), suspect = sys::current_suspect()]() mutable {
    const sys::RunningAs running{suspect};
    auto owned = std::move(task);
    owned();
  }};
  if (result.wait_for(timeout) == std::future_status::ready) {
    thread.join();
    return result;
  }
  thread.detach();
  return decltype(result){};
}

// Returns the driver that the connection string or its data source names. If that is an installed
// driver, the result is its library. Errors: not_found for an unknown data source.
Result<std::string> driver_of(const std::string& connection) {
  const Registry installed = Driver{}.registry();
  std::string driver = value_in(connection, "driver");
  const std::string source = value_in(connection, "dsn");
  if (driver.empty() && !source.empty()) {
    const auto found = installed.data_sources.find(lower(source));
    if (found == installed.data_sources.end())
      return fail(Errc::not_found, "the ODBC data source '" + source + "' is not defined");
    driver = found->second;
  }
  return installed.drivers.contains(lower(driver)) ? library_of_driver(driver) : driver;
}

// Returns the connection string with the password from `password_file` appended.
Result<std::string> with_password(const ConnectionOptions& options) {
  if (options.password_file.empty()) return options.connection;
  auto password = sys::read_text_file(options.password_file, password_bytes_max);
  if (!password)
    return fail(Errc::unauthorized,
                "cannot read the file of the setting 'password_file': " + password.error().message);
  password->erase(password->find_last_not_of("\r\n") + 1);
  const std::string start = options.connection + (options.connection.ends_with(';') ? "" : ";");
  // ODBC quotes a value with special characters in braces, and doubles each "}" inside it.
  if (password->find_first_of(";{}=+% ") == std::string::npos) return start + "PWD=" + *password;
  // Oracle's driver takes the braces as a part of the password.
  if (options.dialect == "oracle" ||
      driver_of(options.connection).value_or("").contains("libsqora")) {
    if (!password->contains(';')) return start + "PWD=" + *password;
    return fail(
        Errc::unauthorized,
        "Oracle's ODBC driver cannot take a password with a semicolon. Change the password");
  }
  std::string escaped;
  for (const char c : *password) escaped.append(c == '}' ? 2 : 1, c);
  return start + "PWD={" + escaped + "}";
}

Result<void> check_driver(const std::string& connection) {
  TRY_ASSIGN(const std::string driver, driver_of(connection));
  if (driver.empty()) return {};
  // The name is that of a library. The driver manager searches for one that has no path.
  const bool is_searched = !driver.starts_with('/') && driver.find(".so") != driver.npos;
  if (std::error_code error; is_searched || std::filesystem::exists(driver, error)) return {};
  return fail(Errc::not_found, "the ODBC driver '" + driver + "' is not installed");
}

std::string text_of(const DriverFailure& failure) {
  return to_string(sql::SqlFailure{failure.sqlstate, failure.message});
}

// Converts a failure to connect. The code is never invalid_argument, because the caller would then
// reject the current outbound operation, which is not at fault.
Failure connect_failure(const DriverFailure& failure) {
  // The driver manager reports an unknown data source or driver with the SQLSTATE class IM, and a
  // library that cannot be loaded with 01000. Class 28 is a failed login.
  const bool lacks_driver = failure.sqlstate.starts_with("IM") || failure.sqlstate == "01000";
  return fail(failure.sqlstate.starts_with("28") ? Errc::unauthorized : Errc::unavailable,
              "cannot connect to the database: " + text_of(failure) +
                  (lacks_driver ? ". Check that the ODBC driver in the setting 'connection' is "
                                  "installed on this node. `odbcinst -q -d` lists the drivers"
                                : ""));
}

// Remembers rejected logins for all connections of this process, because a database locks an
// account after a number of failures, however far apart they are. The pause starts at five minutes
// and doubles up to a day, so the tenth attempt comes after almost two days. It is thread-safe.
class RejectedLogins {
 public:
  // Fails during the pause of this login. Afterwards, it admits only one caller.
  Result<void> admit(const std::string& login) {
    const std::scoped_lock lock{mutex_};
    const auto found = rejected_.find(login);
    if (found == rejected_.end()) return {};
    Rejection& last = found->second;
    const MonotonicTime now = sys::monotonic_now();
    if (now - last.at < last.pause)
      return fail(Errc::unauthorized,
                  fmt::format("{}. To avoid locking the account, the adapter tries again after {} "
                              "minutes, or when you save the password file",
                              last.message, last.pause.count()));
    last.at = now;
    last.pause = std::min<std::chrono::minutes>(2 * last.pause, std::chrono::days{1});
    return {};
  }
  void reject(const std::string& login, const std::string& message) {
    const std::scoped_lock lock{mutex_};
    rejected_.try_emplace(login, Rejection{message, sys::monotonic_now()});
  }
  void forget(const std::string& login) {
    const std::scoped_lock lock{mutex_};
    rejected_.erase(login);
  }

 private:
  struct Rejection {
    std::string message;
    MonotonicTime at;
    std::chrono::minutes pause{5};
  };
  std::mutex mutex_;
  std::map<std::string, Rejection> rejected_;
};

}  // namespace

Answer Connection::in_time(Call call, Millis timeout) {
  auto answer = finished_in(timeout + answer_grace,
                            [driver = driver_, call = std::move(call)] { return call(*driver); });
  if (answer.valid()) return answer.get();
  abandoned_.push_back(driver_);
  close();
  return std::unexpected(DriverFailure{std::string{timeout_state}, 0,
                                       "the database did not respond in time (see the settings "
                                       "'connect_timeout' and 'statement_timeout')"});
}

void Connection::close() {
  opened_with_.clear();
  if (!driver_) return;
  // Destroying the driver disconnects, which may block too.
  finished_in(disconnect_wait, [driver = std::move(driver_)]() mutable { driver.reset(); });
}

Result<void> Connection::test_without_login() const {
  TRY(with_password(options_));
  TRY(check_driver(options_.connection));
  const auto server = server_address_in(options_.connection);
  if (!server) return {};
  return sys::check_reachable(server->host, server->port, options_.timeouts.connect);
}

Result<const Dialect*> Connection::open() {
  if (driver_) return dialect_;
  auto connected = connect();
  if (connected) connected = prepare_session();
  if (connected) return dialect_;
  close();
  // A rejected session setup is not the fault of the caller's statement.
  if (connected.error().code == Errc::invalid_argument) connected.error().code = Errc::unavailable;
  return Failure{connected.error()};
}

Result<void> Connection::open_with(const std::string& statement) {
  if (statement != opened_with_ && !opened_with_.empty()) close();
  TRY(open());
  if (statement != opened_with_) TRY(run({statement}));
  opened_with_ = statement;
  return {};
}

Result<void> Connection::connect() {
  std::erase_if(abandoned_, [](const auto& driver) { return driver.expired(); });
  if (abandoned_.size() >= abandoned_max)
    return fail(Errc::unavailable,
                fmt::format("the ODBC driver has not returned from {} earlier calls. Check the "
                            "network and the database server",
                            abandoned_.size()));
  TRY_ASSIGN(std::string text, with_password(options_));
  static RejectedLogins rejected;
  std::error_code no_file;
  const auto saved = std::filesystem::last_write_time(options_.password_file, no_file);
  const std::string login = fmt::format("{} {}", saved.time_since_epoch().count(), text);
  TRY(rejected.admit(login));
  driver_ = std::make_shared<Driver>();
  const Millis timeout = options_.timeouts.connect;
  const Answer answer = in_time(
      [text = std::move(text), timeout](Driver& driver) { return driver.connect(text, timeout); },
      timeout);
  if (!answer && answer.error().sqlstate.starts_with("28"))
    rejected.reject(login, connect_failure(answer.error()).error().message);
  if (!answer) return connect_failure(answer.error());
  rejected.forget(login);
  const std::string product = answer->rows.at(0).at(0).value_or("");
  dialect_ = find_dialect(options_.dialect.empty() ? product : options_.dialect);
  if (dialect_ != nullptr) return {};
  return fail(Errc::unavailable,
              fmt::format("the adapter does not know the database product '{}'. If it is "
                          "compatible with mysql, oracle, postgresql or sqlserver, name that one "
                          "in the setting 'dialect'",
                          product));
}

Result<void> Connection::prepare_session() {
  const Millis timeout = options_.timeouts.statement;
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout).count();
  for (const std::string_view pattern : dialect_->session)
    TRY(run({fmt::format(fmt::runtime(pattern), fmt::arg("ms", timeout.count()),
                         fmt::arg("seconds", seconds))}));
  if (dialect_->name != "mysql") return {};
  // A MySQL connection in a smaller character set turns other characters into question marks. To
  // detect this, a 3-byte and a 4-byte UTF-8 character are sent and read back.
  const std::string sample = "\u4e2d\U00020000";
  const auto echo = run({"select ?", {{sample}}});
  if (!echo && echo.error().code != Errc::invalid_argument) return Failure{echo.error()};
  if (echo && echo->rows.at(0).at(0) == sample) return {};
  return fail(Errc::unavailable,
              "the connection cannot carry all Unicode characters. Use the Unicode driver, and add "
              "CHARSET=utf8mb4 to the setting 'connection'");
}

// Classifies a failure. The SQLSTATEs HYT00 and HYT01 are timeouts, and HY008 is a cancelled
// statement. Drivers report a lost connection with many different SQLSTATEs. Before a statement
// counts as rejected, a probe query therefore tests that the connection still works.
Error Connection::error_for(const DriverFailure& failure) {
  if (failure.sqlstate.starts_with("HYT")) return {Errc::deadline_exceeded, text_of(failure)};
  Error error = sql::error_of({failure.sqlstate, failure.message});
  if (error.code != Errc::invalid_argument) return error;
  const auto& transient = dialect_->transient_errors;
  const auto is_alive = [probe = std::string{dialect_->probe}](Driver& driver) {
    const Answer ended = driver.end(false);
    return ended ? driver.execute({probe}, Millis{0}) : ended;
  };
  if (failure.sqlstate == "HY008" ||
      std::find(transient.begin(), transient.end(), failure.native) != transient.end() ||
      !in_time(is_alive, options_.timeouts.connect))
    error.code = Errc::unavailable;
  return error;
}

Result<Rows> Connection::checked(Call call) {
  if (!driver_) return fail(Errc::unavailable, "the connection to the database was lost");
  Answer answer = in_time(std::move(call), options_.timeouts.statement);
  if (answer) return *std::move(answer);
  Error error = error_for(answer.error());
  close();
  return Failure{std::move(error)};
}

Result<Rows> Connection::run(const Statement& statement) {
  const Millis timeout = dialect_->limits_statements ? Millis{0} : options_.timeouts.statement;
  return checked(
      [statement, timeout](Driver& driver) { return driver.execute(statement, timeout); });
}

Result<void> Connection::begin() {
  TRY(checked(&Driver::begin));
  return {};
}

Result<void> Connection::commit() {
  TRY(checked([](Driver& driver) { return driver.end(true); }));
  return {};
}

}  // namespace mainstay::adapters::odbc
