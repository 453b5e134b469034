#include "runtime/tool/commands.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <istream>
#include <ostream>
#include <system_error>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/client/operation_id.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

Result<client::Session*> Run::session() {
  if (opened == nullptr) {
    TRY_ASSIGN(Context context, find_context(flags, world.environment));
    if (!context.warning.empty()) print_notice(*this, "warning: " + context.warning);
    TRY(open(std::move(context), "--ca or MAINSTAY_CA"));
  }
  return opened.get();
}

Result<void> Run::open(Context context, const char* ca_option) {
  TRY_ASSIGN(deadline, config::parse_duration(deadline_text));
  if (deadline <= Millis{0})
    return fail(Errc::invalid_argument, "--deadline must be greater than 0");
  has_token = !context.token.empty();
  client::Options options{std::move(context.endpoints), std::move(context.token)};
  options.leader_writes = true;
  options.guards_token = !context.declares_plain;
  options.prefixes = std::move(context.prefixes);
  options.token_file = std::move(context.token_file);
  if (context.tls) {
    TRY_ASSIGN(options.tls, tls::ClientContext::load(context.ca, ca_option));
  }
  auto made = std::make_unique<client::Session>(std::move(options), world.clock, world.pause);
  for (const config::Endpoint& endpoint : made->endpoints()) TRY(made->check_endpoint(endpoint));
  opened = std::move(made);
  return {};
}

Millis Run::status_wait() const {
  return has_deadline ? deadline : status_wait_max;
}

Result<http::Reply> Run::ask(const http::Call& call, client::Repeat repeat, Millis attempt_max) {
  TRY_ASSIGN(client::Session * chosen, session());
  if (note.empty()) return chosen->ask(call, {deadline, attempt_max, repeat});
  http::Call noted = call;
  noted.headers.emplace_back("Mainstay-Note", http::percent_encode(note));
  return chosen->ask(noted, {deadline, attempt_max, repeat});
}

Result<json::Value> Run::get(const std::string& target) {
  TRY_ASSIGN(const http::Reply reply, ask(http::Call{http::Method::get, target}));
  return object_of(reply);
}

int run_and_report(const Run& run, const std::function<Result<int>()>& work) {
  try {
    // A failed write throws, so that the command stops sending requests and printing at once.
    run.world.out.exceptions(std::ios::badbit);
    const Result<int> done = work();
    if (!done) print_problem(run, done.error());
    run.world.out.flush();
    return done ? *done : exit_code_of(done.error().code);
  } catch (const std::ios_base::failure&) {
    const int why = errno;
    run.world.out.exceptions(std::ios::goodbit);
    // A closed pipe, as in `mainstay list … | head`, gives the exit code without a message.
    if (why != EPIPE)
      print_problem(run, {Errc::io_error,
                          "cannot write the output: " + std::generic_category().message(why)});
    return exit_code_of(Errc::io_error);
  }
}

void on(Run& run, CLI::App* command, std::function<Result<int>()> action) {
  command->callback([&run, action = std::move(action)] { run.action = action; });
}

CLI::App* add_group(CLI::App& app, const char* name, const char* text) {
  CLI::App* group = app.add_subcommand(name, text);
  group->require_subcommand(1);
  group->fallthrough();
  return group;
}

void add_plan(Run& run, CLI::App* command) {
  command->add_flag("--dry-run,--plan", run.plan,
                    "Show what would happen, without changing anything.");
}

void add_operation(Run& run, CLI::App* command, std::string& operation) {
  command->add_option("--operation", operation,
                      "Idempotency key that identifies the change. If you repeat the command with "
                      "the same key, the change is applied only once.");
  add_plan(run, command);
}

int print_plan(const Run& run, const std::string& what) {
  return print(run, json::Value::object({{"plan", text(what)}}), "would " + what);
}

void print_problem(const Run& run, const Error& error) {
  if (run.json)
    run.world.err << json::to_text(json::Value::object({{"error", text(to_string(error.code))},
                                                        {"message", text(error.message)}}))
                  << "\n";
  else
    run.world.err << "mainstay: " << error.message << " (" << to_string(error.code) << ")\n";
}

void print_notice(const Run& run, const std::string& what) {
  run.world.err << (run.json ? json::to_text(json::Value::object({{"notice", text(what)}})) : what)
                << "\n";
}

int print(const Run& run, const json::Value& document, const std::string& text) {
  run.world.out << (run.json ? json::to_text(document) : text) << "\n";
  return 0;
}

int print_rows(const Run& run, const json::Array& documents, const std::vector<Column>& columns) {
  if (run.json) {
    for (const json::Value& document : documents) run.world.out << json::to_text(document) << "\n";
    return 0;
  }
  std::vector<Row> rows(1);
  for (const Column& column : columns) rows[0].push_back(column.title);
  for (const json::Value& document : documents) {
    Row row;
    for (const Column& column : columns) row.push_back(cell_of(document.find(column.member)));
    rows.push_back(std::move(row));
  }
  run.world.out << table_text(rows);
  return 0;
}

std::string new_operation_id(const Run& run) {
  return client::new_operation_id("tool-", run.world.clock.wall(), run.world.random);
}

Result<http::Reply> send_write(Run& run, Write write) {
  if (write.operation.empty()) write.operation = new_operation_id(run);
  http::Call call{write.method, std::move(write.target), std::move(write.headers)};
  call.headers.emplace_back("Idempotency-Key", write.operation);
  if (!write.content_type.empty()) call.headers.emplace_back("Content-Type", write.content_type);
  if (!write.body.empty()) call.body = Bytes{std::move(write.body)};
  // If this request creates an API token, only the first response contains the token's secret. That
  // attempt must not time out early, so only the overall deadline limits it.
  auto reply = call.target == "/v1/tokens" ? run.ask(call, client::Repeat::always, Millis::max())
                                           : run.ask(call);
  if (!reply && reply.error().code == Errc::outcome_unknown)
    return fail(Errc::outcome_unknown,
                reply.error().message +
                    ". The write may or may not have been applied. Run `mainstay op status " +
                    write.operation + "` to find out, or repeat the command with --operation " +
                    write.operation);
  return reply;
}

Result<bool> each_item(Run& run, const std::string& target, const std::string& member,
                       const std::string& after,
                       const std::function<bool(const json::Value&)>& take) {
  const char first = target.find('?') == std::string::npos ? '?' : '&';
  std::string cursor = after;
  while (true) {
    TRY_ASSIGN(const http::Reply reply,
               run.ask({http::Method::get, cursor.empty() ? target
                                                          : target + first + "after=" +
                                                                http::percent_encode(cursor)}));
    TRY_ASSIGN(const json::Value page, object_of(reply));
    const json::Array& items = items_at(page, member);
    cursor = text_of(page, "next");
    for (const json::Value& item : items)
      // If `take` stops the iteration, items remain unless this is the last item of the last page.
      if (!take(item)) return &item != &items.back() || !cursor.empty();
    if (cursor.empty()) return false;
  }
}

Result<cluster::ClusterView> cluster_view(Run& run) {
  TRY_ASSIGN(const json::Value answer, run.get("/v1/cluster"));
  return cluster::view_of(answer);
}

Result<std::uint64_t> held_from(Run& run) {
  // The request asks for the feed from its very start. If the oldest changes have been deleted, the
  // error `compacted` names the revision up to which they are gone (`floor`).
  TRY_ASSIGN(client::Session * session, run.session());
  TRY_ASSIGN(const client::Answer answer,
             session->seek({http::Method::get, "/v1/changes?wait=0&limit=1&after=0"},
                           {.deadline = run.deadline}));
  if (answer.reply.status < 400) return std::uint64_t{0};
  const Error problem = client::problem_of(answer.reply);
  if (problem.code != Errc::compacted) return Failure{problem};
  TRY_ASSIGN(const json::Value details, json::parse(answer.reply.body));
  return number_at(details, "floor");
}

Result<std::uint64_t> newest_revision(Run& run) {
  TRY_ASSIGN(const json::Value page, run.get("/v1/changes?after=now&wait=0"));
  return number_at(page, "next");
}

namespace {

Result<std::string> read_all(std::istream& in, const std::string& name) {
  std::string content;
  std::array<char, 1 << 16> piece;
  while (in.read(piece.data(), piece.size()) || in.gcount() > 0)
    content.append(piece.data(), static_cast<std::size_t>(in.gcount()));
  if (in.bad())
    return fail(Errc::io_error,
                "cannot read " + name + ": " + std::generic_category().message(errno));
  return content;
}

}  // namespace

Result<std::string> value_of(const Run& run, const std::string& value, const std::string& file) {
  if (!file.empty() && !value.empty())
    return fail(Errc::invalid_argument,
                "give the value either as an argument or with --file, not both");
  if (!file.empty()) {
    auto stream = sys::open_stream(file);
    if (stream) return read_all(*stream, file);
    if (stream.error().code == Errc::forbidden) return Failure{stream.error()};
    return fail(Errc::invalid_argument, stream.error().message);
  }
  if (value == "-") return read_all(run.world.in, "standard input");
  if (value.empty())
    return fail(Errc::invalid_argument,
                "a value is required. Give it as an argument, use `-` to read it from standard "
                "input, or use --file to read it from a file");
  return value;
}

Result<std::string> json_text_of(const Run& run, const std::string& value,
                                 const std::string& file) {
  TRY_ASSIGN(std::string bytes, value_of(run, value, file));
  return editor_text(std::move(bytes));
}

std::string header_of(const http::Reply& reply, std::string_view name) {
  return std::string{reply.headers.find(name).value_or("")};
}

std::string collection_target(const std::string& collection) {
  return "/v1/collections/" + http::percent_encode(collection);
}

std::string record_target(const std::string& collection, const std::string& key) {
  return collection_target(collection) + "/records/" + http::percent_encode(key);
}

}  // namespace mainstay::tool
