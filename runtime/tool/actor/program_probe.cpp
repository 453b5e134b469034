#include "runtime/tool/actor/program_probe.hpp"

#include <deque>
#include <limits>

#include <fmt/format.h>

#include "runtime/actor/program_files.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/programs.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis probe_within{30'000}, probe_exit_within{500};
constexpr std::size_t probe_output_lines_max = 20;

Result<ProbedProgram> converse_with(sys::ChildProcess& program) {
  const MonotonicTime deadline = sys::monotonic_now() + probe_within;
  const json::Value no_values = json::Value::object();
  ProbedProgram probed;
  // A failure to send is ignored, because reading the response reports its cause.
  static_cast<void>(program.send(start_message("", no_values, false), deadline));
  for (;;) {
    TRY_ASSIGN(const std::string line, program.receive(actor::worker_line_bytes_max, deadline));
    const json::Value message = json::parse(line).value_or(json::Value::object());
    if (message.find("kinds") != nullptr) {
      probed.kinds = strings_at(message, "kinds");
      TRY(program.send(start_message("", no_values, true), deadline));
    } else if (message.find("protocol") != nullptr) {
      probed.files = strings_at(message, "files");
      for (const std::string& file : strings_at(message, "data")) probed.files.push_back(file);
      return probed;
    }
  }
}

}  // namespace

std::string start_message(const std::string& kind, const json::Value& values, bool is_answer) {
  json::Value message = json::Value::object();
  if (is_answer) message.set("tool", json::Value::boolean(true));
  message.set("kind", text(kind));
  message.set("settings", text(json::to_text(values)));
  return json::to_text(message);
}

std::vector<std::string> strings_at(const json::Value& message, std::string_view field) {
  std::vector<std::string> strings;
  for (const json::Value& item : items_at(message, field)) strings.push_back(cell_of(&item));
  return strings;
}

Result<sys::Path> python_library_directory() {
  TRY_ASSIGN(const sys::Path tool, this_program());
  sys::Path directory;
  for (const char* data : {"share", MAINSTAY_DATADIR}) {
    directory = tool.parent_path().parent_path() / data / "mainstay/actor/python";
    if (std::error_code ignored; std::filesystem::exists(directory, ignored)) return directory;
  }
  return fail(Errc::not_found, directory.string() + " is missing. Install the package mainstay");
}

std::string with_included_python(const std::string& path) {
  const sys::Path prefix = this_program().value_or("").parent_path().parent_path();
  return (path.empty() ? "/usr/bin:/bin" : path) + ":" +
         (prefix / "lib/mainstay/python/bin").string();
}

Result<ProbedProgram> probe_program(const sys::Path& directory, std::vector<std::string> command,
                                    const std::string& path) {
  TRY_ASSIGN(const sys::Path library, python_library_directory());
  const std::string name = fmt::format("`{}`", fmt::join(command, " "));
  TRY_ASSIGN(const sys::Path helper, make_own_directory(""));
  const Scratch scratch{helper};
  command = actor::noting_start_data(helper, std::move(command), library);
  command.insert(command.begin(), {"env", tool_variable, "PATH=" + with_included_python(path),
                                   "PYTHONPATH=" + library.string()});
  std::deque<std::string> output;
  const auto keep_line = [&output](std::string_view line) {
    output.push_back("\n  " + well_formed(line));
    if (output.size() > probe_output_lines_max) output.pop_front();
  };
  TRY_ASSIGN(const auto program,
             sys::ChildProcess::start({std::move(command), directory.string(),
                                       std::numeric_limits<std::uint64_t>::max(), keep_line}));
  auto probed = converse_with(*program);
  if (probed) return probed;
  const std::string end = program->stop(probe_exit_within);
  const bool is_late = probed.error().code == Errc::deadline_exceeded;
  return fail(Errc::conflict,
              fmt::format("nothing was deployed, because {} {}{}{}", name,
                          is_late ? "did not call serve() within 30 s" : end + " before serve()",
                          output.empty() ? "" : ":", fmt::join(output, "")));
}

}  // namespace mainstay::tool
