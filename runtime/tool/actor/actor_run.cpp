// Implements `mainstay actor run`. The tool starts the command in this terminal, and stands between
// the program and the nodes:
//
//   1. The program names its kinds, and the tool sends it the chosen kind with its settings.
//   2. The program sends its handshake, and the tool starts to listen next to the kind's definition.
//   3. If the kind is not installed, the tool installs a placeholder, so that the nodes run it.
//   4. The kind's shards connect, and a TurnRelay passes their turns to the program.
//
// If a debugger restarts the program, the first two steps happen again.
#include <algorithm>
#include <atomic>
#include <csignal>

#include <fmt/format.h>
#include <sys/wait.h>

#include "runtime/actor/attached_worker.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/sys/spawn.hpp"
#include "runtime/tool/actor/actor_commands.hpp"
#include "runtime/tool/actor/kind_installation.hpp"
#include "runtime/tool/actor/local_cluster.hpp"
#include "runtime/tool/actor/program_probe.hpp"
#include "runtime/tool/actor/turn_relay.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr const char* placeholder_name = "placeholder-of-actor-run.sh";
// The placeholder has the program's methods, and makes every message wait.
constexpr const char* placeholder_script = R"(read -r start <&3
cat hello.json >&3
while read -r turn <&3; do
  echo '{"end":"later","reason":"the kind is not deployed. Use `mainstay actor deploy`"}' >&3
done
)";

struct ActorRunOptions {
  std::string kind;
  std::vector<std::string> command;
};

std::atomic<int> running_command{0};

// The terminal sends Ctrl-C to the command itself, and a debugger survives that. The tool therefore
// only passes signals on, and ends when the command does.
void pass_signal_on(int number, ::siginfo_t* origin, void*) {
  const bool is_typed = origin->si_code == SI_KERNEL && number != SIGHUP;
  if (const int command = running_command; command != 0 && !is_typed) ::kill(command, number);
}

Result<int> start_in_terminal(const Run& run, const std::vector<std::string>& command,
                              int channel) {
  TRY_ASSIGN(const fs::path library, python_library_directory());
  const std::string own = variable(run.world.environment, "PYTHONPATH");
  std::vector<std::string> variables{
      tool_variable, "PYTHONDONTWRITEBYTECODE=1",
      "PYTHONPATH=" + (own.empty() ? "" : own + ":") + library.string()};
  for (const auto& [name, value] : run.world.environment)
    if (name != "PYTHONPATH") variables.push_back(fmt::format("{}={}", name, value));
  TRY_ASSIGN(const int process, sys::spawn({.words = command,
                                            .environment = std::move(variables),
                                            .channel = channel,
                                            .is_user_program = true}));
  running_command = process;
  struct sigaction action {};
  action.sa_sigaction = pass_signal_on;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  for (const int number : {SIGHUP, SIGINT, SIGQUIT, SIGTERM}) ::sigaction(number, &action, nullptr);
  return process;
}

bool is_command_running() {
  ::siginfo_t end{};
  const auto process = static_cast<::id_t>(running_command.load());
  return ::waitid(P_PID, process, &end, WEXITED | WNOHANG | WNOWAIT) == 0 && end.si_pid == 0;
}

Failure attached_already(const std::string& kind) {
  return fail(Errc::conflict, "another `mainstay actor run` serves " + kind + ". End it first");
}

// The conversation with the program, outside its turns.
class Attachment {
 public:
  Attachment(Run& run, const LocalCluster& local, const ActorRunOptions& options)
      : run_{run}, local_{local}, options_{options} {}

  // Chooses the kind, and reads its definition.
  Result<void> choose(const std::string& kind) {
    TRY(cluster::mail::check_kind(kind));
    for (const fs::path& actors : local_.directories())
      if (sys::LineSocket::connect(actors / actor::attachment_name(kind)))
        return attached_already(kind);
    source_ = {kind, {}, {"sh", placeholder_name}, {}};
    TRY_ASSIGN(const json::Value installed, read_toml_file(first_directory() / (kind + ".toml")));
    // A killed command leaves its placeholder behind.
    const std::vector<std::string> command = command_in_definition(installed);
    is_installed_ = !command.empty() && command.back() != placeholder_name;
    for (const std::string& word : options_.command) {
      std::error_code ignored;
      if (is_installed_ || !fs::is_regular_file(word, ignored)) continue;
      TRY_ASSIGN(const json::Value beside, definition_beside(fs::canonical(word, ignored), kind));
      if (!beside.is(json::Type::null)) source_.definition = beside;
    }
    TRY_ASSIGN(chosen_, prepare_kind(source_, first_directory()));
    return {};
  }

  // Serves the nodes until the command ends or the program closes its connection.
  Result<void> serve(TurnRelay relay) {
    relay.send_to_program(start_message(chosen_.kind, chosen_.settings.values, false));
    while (is_command_running()) {
      const auto message = relay.step();
      if (!message && message.error().code == Errc::unavailable) break;
      if (!message) return fail(Errc::too_large, "the program sent more than 4 MiB at once");
      if (message->find("kinds") != nullptr) TRY(on_kinds(relay, strings_at(*message, "kinds")));
      if (message->find("protocol") != nullptr) TRY(on_hello(relay, *message));
      if (is_connecting_ && relay.connected_shards() >= chosen_.shards) {
        is_connecting_ = false;
        print_notice(run_, "the actors of " + chosen_.kind + " run in this terminal");
      }
    }
    return {};
  }

  // Removes the placeholder, unless the kind has been deployed meanwhile.
  Result<void> remove_placeholder() const {
    if (placeholder_.definition.empty()) return {};
    TRY_ASSIGN(const auto locks, lock_actors(local_.directories()));
    std::vector<fs::path> unused;
    for (const fs::path& actors : local_.directories()) {
      const fs::path file = actors / (placeholder_.kind + ".toml");
      if (read_optional_text(file).value_or("") != placeholder_.definition) continue;
      TRY(sys::remove_durably(file));
      unused.push_back(actors / placeholder_.version.parent_path());
    }
    if (unused.empty()) return {};
    // A node that still has the definition would report the missing files as a failure.
    if (const auto running = find_local_cluster(run_, ""))
      KindReports{run_, running->ids()}.wait_until_restored(placeholder_.kind);
    for (const fs::path& files : unused) TRY(sys::remove_durably(files));
    return {};
  }

 private:
  fs::path first_directory() const { return local_.nodes.front().actors; }

  Result<void> on_kinds(TurnRelay& relay, const std::vector<std::string>& kinds) {
    if (chosen_.kind.empty() && kinds.size() == 1) TRY(choose(kinds.front()));
    if (std::ranges::count(kinds, chosen_.kind) == 0)
      return fail(Errc::invalid_argument,
                  fmt::format("the program serves these kinds: {}. Choose one with --kind",
                              fmt::join(kinds, ", ")));
    relay.pause();
    relay.send_to_program(start_message(chosen_.kind, chosen_.settings.values, true));
    return {};
  }

  Result<void> on_hello(TurnRelay& relay, json::Value hello) {
    if (chosen_.kind.empty())
      return fail(Errc::invalid_argument, "the program does not name its kinds. Use --kind");
    if (items_at(hello, "methods").empty())
      return fail(Errc::not_found, "the program has no methods for the kind " + chosen_.kind);
    if (!std::exchange(is_listening_, true)) {
      TRY(listen(relay));
      if (!is_installed_) TRY(install_placeholder(*hello.find("methods")));
    }
    // A call that has failed runs again only if this identification of the code has changed.
    hello.set("code", text(new_operation_id(run_)));
    hello.set("process", number(running_command.load()));
    relay.serve(hello);
    is_connecting_ = true;
    return {};
  }

  Result<void> listen(TurnRelay& relay) const {
    std::vector<fs::path> sockets;
    for (const fs::path& actors : local_.directories())
      sockets.push_back(actors / actor::attachment_name(chosen_.kind));
    std::set<std::uint32_t> users;
    for (const LocalNode& node : local_.nodes) users.insert(node.user);
    auto listening = relay.listen(sockets, std::move(users));
    if (!listening && listening.error().code == Errc::already_exists)
      return attached_already(chosen_.kind);
    return listening;
  }

  Result<void> install_placeholder(const json::Value& methods) {
    const auto hello = json::Value::object({{"protocol", number(1)}, {"methods", methods}});
    const auto readable = fs::perms::owner_read | fs::perms::others_read;
    source_.files = {{placeholder_name, {placeholder_script, readable}},
                     {"hello.json", {json::to_text(hello) + "\n", readable}}};
    TRY_ASSIGN(const auto locks, lock_actors(local_.directories()));
    TRY_ASSIGN(const KindReports reports, KindReports::open(run_, local_.ids()));
    TRY_ASSIGN(placeholder_, prepare_kind(source_, first_directory()));
    Installation installation;
    for (const fs::path& actors : local_.directories()) TRY(installation.add(placeholder_, actors));
    return reports.wait_until_running(placeholder_);
  }

  Run& run_;
  const LocalCluster& local_;
  const ActorRunOptions& options_;
  KindSource source_;  // The source of the placeholder.
  // The chosen kind with its settings, and the installed placeholder. Both are empty at first.
  PreparedKind chosen_, placeholder_;
  bool is_installed_ = false, is_listening_ = false;
  bool is_connecting_ = false;  // True from a handshake until all shards have connected.
};

Result<int> run_attached_worker(Run& run, const ActorRunOptions& options) {
  TRY_ASSIGN(const LocalCluster local,
             find_local_cluster(run,
                                "A worker can attach only to a cluster on this host, such as "
                                "`mainstay demo`, and only as the nodes' user or as root"));
  Attachment attachment{run, local, options};
  if (!options.kind.empty()) TRY(attachment.choose(options.kind));
  TRY_ASSIGN(auto sockets, sys::LineSocket::pair());
  // The temporary closes this process's copy of the program's socket.
  TRY_ASSIGN(const int process,
             start_in_terminal(run, options.command,
                               sys::LineSocket{std::move(sockets.second)}.descriptor()));
  const auto served = attachment.serve({std::move(sockets.first), is_command_running});
  // A debugger outlives its program, so an error is printed before the command has ended.
  if (!served) print_problem(run, served.error());
  const auto removed = attachment.remove_placeholder();
  TRY_ASSIGN(const int code, sys::wait_for_exit(process));
  running_command = 0;
  if (!served) return exit_code_of(served.error().code);
  TRY(removed);
  return code >= 0 ? code : 128 - code;
}

}  // namespace

void add_actor_run_command(CLI::App& actor, Run& run) {
  const auto options = std::make_shared<ActorRunOptions>();
  CLI::App* command = actor.add_subcommand(
      "run",
      "Run the worker of a kind in this terminal, for example in a debugger. The worker has no "
      "limits of time or memory. The cluster must run on this host, and you must be allowed to "
      "write its `services.directory`. When the command ends, the installed code runs again. The "
      "exit code is that of the command.");
  command
      ->add_option("command", options->command,
                   "The command that starts the program. Write it last, after `--`.")
      ->required();
  command->add_option("--kind", options->kind,
                      "The kind to serve. It is needed only if the program has several kinds.");
  on(run, command, [&run, options] { return run_attached_worker(run, *options); });
}

}  // namespace mainstay::tool
