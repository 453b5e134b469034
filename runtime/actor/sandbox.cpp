// The sandbox runs the node's real scheduler (Shard), one for each kind, on three substitutes.
// LocalProgram calls the handlers directly instead of in a worker process. MemoryRecords applies
// commands at once to records in memory. SteppedClock moves only when the sandbox sets it.
#include "runtime/actor/sandbox.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <type_traits>
#include <utility>

#include "runtime/actor/in_memory.hpp"
#include "runtime/actor/python_library.hpp"
#include "runtime/actor/shard.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/balances.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t rounds_max = 100'000;

// Returns the result's value, or throws its error as Sandbox::Refused.
template <class T>
T accepted(Result<T> result) {
  if (!result) throw Sandbox::Refused{result.error()};
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

// A temporary directory with mainstay_actor.py, which a deployment would add to the program.
class PythonLibrary {
 public:
  PythonLibrary() {
    if (::mkdtemp(directory_.data()) == nullptr)
      throw Sandbox::Refused{sys::system_error("create directory", directory_, errno)};
    accepted(sys::write_file_durably(directory_ + "/mainstay_actor.py", python_library_text()));
  }
  ~PythonLibrary() {
    std::error_code ignored;
    std::filesystem::remove_all(directory_, ignored);
  }
  PythonLibrary(const PythonLibrary&) = delete;
  PythonLibrary& operator=(const PythonLibrary&) = delete;

  // Lets the program search this process's PYTHONPATH, and then the directory.
  Settings offered_to(Settings settings) const {
    const char* own = std::getenv("PYTHONPATH");
    const std::string before = own == nullptr || *own == '\0' ? "" : own + std::string{":"};
    settings.program.insert(settings.program.begin(), {"env", "PYTHONPATH=" + before + directory_});
    return settings;
  }

 private:
  std::string directory_ = std::filesystem::temp_directory_path() / "mainstay-sandbox-XXXXXX";
};

// Runs a kind's program in a worker process, which starts again after a crash.
class SandboxWorker final : public Program {
 public:
  SandboxWorker(const std::string& kind, const Settings& settings)
      : worker_{kind, library_.offered_to(settings), ".", [](LogLevel, std::string_view text) {
                  std::fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data());
                }} {
    start();
  }

  bool is_ready() const override { return true; }
  const std::set<std::string>& methods() const override { return worker_.methods(); }
  Result<json::Value> run(const json::Value& turn, const Reader& read) override {
    if (!worker_.is_ready()) start();
    return worker_.run(turn, read);
  }

 private:
  void start() {
    accepted(worker_.try_out([] { return true; }));
  }

  PythonLibrary library_;
  Worker worker_;
};

Settings sandbox_settings(const std::string& kind, Json table,
                          const std::vector<std::string>& command) {
  accepted(mail::check_kind(kind));
  table.set("program", to_json(command));
  return accepted(parse_settings(table));
}

std::string problem_of(const Shard& shard) {
  const std::string stuck = shard.stuck();
  return stuck.empty() ? shard.deferred().reason : stuck;
}

}  // namespace

struct Sandbox::Impl {
  struct Running {
    Running(Impl& sandbox, const std::string& kind, const Settings& settings,
            std::unique_ptr<Program> handlers)
        : program{std::move(handlers)},
          shard{
              {.kind = kind, .follow = settings.follow}, sandbox.records, *program, sandbox.clock} {
    }
    std::unique_ptr<Program> program;
    Shard shard;
  };

  void start(const std::string& kind, const Settings& settings, std::unique_ptr<Program> program) {
    kinds.erase(kind);
    kinds.try_emplace(kind, *this, kind, settings, std::move(program));
    settle();
  }

  void commit(record::Command command) {
    command.author = author;
    const record::Outcome outcome = accepted(records.apply(std::move(command), clock.millis));
    if (outcome.refused) throw Refused{{*outcome.refused, outcome.detail}};
  }

  // Runs all work that is due. Returns the time at which the next timer or retry is due, in
  // milliseconds since 1970.
  std::uint64_t settle() {
    for (std::size_t round = 0; round < rounds_max; ++round) {
      bool has_worked = false;
      std::uint64_t next = never_millis;
      for (auto& [name, running] : kinds) {
        Shard& shard = running.shard;
        shard.scan(records.state(), clock.millis);
        for (; shard.has_work(); has_worked = true)
          if (auto made = shard.next())
            shard.finish(made->ticket, records.apply(std::move(made->command), clock.millis));
        shard.take_report();  // Nobody reads it, and it would keep growing.
        next = std::min(next, shard.next_timer_millis());
        if (const auto retry = shard.next_retry())
          next = std::min(next, sys::millis_of(WallTime{retry->time_since_epoch()}));
      }
      if (!has_worked) return std::max(next, clock.millis + 1);
    }
    throw std::runtime_error{"the actors never stop sending messages"};
  }

  // Passes a call to its shard, and advances the clock until the reply arrives or the call times
  // out. Returns the reply's JSON text.
  std::string request(wire::ActorCall call) {
    const auto running = kinds.find(call.kind);
    if (running == kinds.end())
      throw Refused{{Errc::not_found, "the kind '" + call.kind + "' was not started"}};
    accepted(mail::check_key(call.key));
    accepted(mail::check_json(call.body, "body", mail::body_bytes_max));
    if (call.operation.empty()) call.operation = "sandbox-" + std::to_string(++operations);
    call.caller = author.view();
    call.within_ms = limits::request_ms_max;
    const auto reply = std::make_shared<std::optional<wire::ActorReply>>();
    // Pending changes are delivered first. Otherwise the call would wait for them, which would
    // advance the clock.
    if (!call.is_async) settle();
    running->second.shard.call(call, [reply](wire::ActorReply one) { *reply = std::move(one); });
    const std::uint64_t deadline = clock.millis + call.within_ms;
    for (std::uint64_t next = settle(); !*reply && next < deadline; next = settle())
      clock.millis = next;
    const auto last =
        reply->value_or(wire::ActorReply{Errc::not_ready, problem_of(running->second.shard)});
    if (last.error) throw Refused{{*last.error, last.text}, last.has_failed};
    return last.text;
  }

  std::vector<mail::Row> letters(const std::string& kind) const {
    std::vector<mail::Row> rows;
    mail::scan(records.state(), kind, queue_prefix(mail::Lane::dead),
               [&](std::string_view, std::string_view name) {
                 if (auto row = mail::find(records.state(), kind, std::string{name}))
                   rows.push_back(*std::move(row));
                 return true;
               });
    return rows;
  }

  Bytes author;
  SteppedClock clock;
  MemoryRecords records;
  std::map<std::string, Running> kinds;
  std::uint64_t operations = 0;
};

Sandbox::Sandbox() : impl_{std::make_unique<Impl>()} {
  declare(follow_positions);
}

Sandbox::~Sandbox() = default;

void Sandbox::start(const Kind& kind, Json settings) {
  // The parser requires a program, although no process starts.
  const Settings parsed = sandbox_settings(kind.name(), std::move(settings), {"sandbox"});
  impl_->start(kind.name(), parsed, std::make_unique<LocalProgram>(kind, parsed.values));
}

void Sandbox::start_program(const std::string& kind, const std::vector<std::string>& command,
                            Json settings) {
  const Settings parsed = sandbox_settings(kind, std::move(settings), command);
  impl_->start(kind, parsed, std::make_unique<SandboxWorker>(kind, parsed));
}

Json Sandbox::call(const std::string& kind, const std::string& key, const std::string& method,
                   const Json& body, const std::string& id) {
  return Json::parse(impl_->request({kind, key, method, id, body.dump()}));
}

void Sandbox::send(const std::string& kind, const std::string& key, const std::string& method,
                   const Json& body, const std::string& id) {
  impl_->request({kind, key, method, id, body.dump(), true});
}

void Sandbox::act_as(const std::string& name, const std::string& note, const std::string& kind) {
  if (kind != "token" && kind != "person")
    throw std::invalid_argument{"a caller's kind must be 'token' or 'person'"};
  using record::AuthorKind;
  impl_->author = record::encode_author(
      {kind == "token" ? AuthorKind::token : AuthorKind::person, name, {}, note});
}

void Sandbox::run(Millis time) {
  const std::uint64_t end = sys::millis_of(now() + time);
  for (std::uint64_t next = impl_->settle(); impl_->clock.millis < end; next = impl_->settle())
    impl_->clock.millis = std::min(next, end);
}

WallTime Sandbox::now() const {
  return impl_->clock.wall();
}

void Sandbox::declare(const std::string& collection, const Json& declaration) {
  impl_->commit(record::declare_rows(collection, declaration.dump()));
}

void Sandbox::put(const std::string& collection, const std::string& key, const Json& value) {
  impl_->commit(record::single(record::put_action(collection, key, value)));
}

void Sandbox::remove(const std::string& collection, const std::string& key) {
  impl_->commit(record::single(record::remove_action(collection, key)));
}

void Sandbox::post(const std::string& ledger, const std::string& id, const Json& entry) {
  impl_->commit(record::single(record::post_action(ledger, id, entry)));
}

Json Sandbox::get(const std::string& collection, const std::string& key) const {
  return record::find_value(view(), collection, key).value_or(json::Value{});
}

Decimal Sandbox::balance(const std::string& ledger, const Position& at) const {
  return record::balance_of(view(), ledger, {at.begin(), at.end()});
}

const record::StateReader& Sandbox::view() const {
  return impl_->records.state();
}

std::vector<Json> Sandbox::dead_letters(const std::string& kind) const {
  std::vector<Json> letters;
  for (const mail::Row& row : impl_->letters(kind)) letters.emplace_back(letter_value(kind, row));
  return letters;
}

void Sandbox::retry_dead_letters(const std::string& kind) {
  for (const mail::Row& row : impl_->letters(kind)) impl_->commit(mail::retry(view(), kind, row));
}

std::string Sandbox::problem() const {
  for (const auto& [name, running] : impl_->kinds)
    if (std::string reason = problem_of(running.shard); !reason.empty()) return reason;
  return {};
}

}  // namespace mainstay::actor
