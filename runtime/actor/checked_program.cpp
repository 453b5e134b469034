// A new version of the program goes through these steps:
//
//   1. refresh() notices changed files. It waits until they stop changing, and meanwhile lets
//      workers start from the copy of the last passed version.
//   2. check() starts the installed program once with try_out().
//   3. If the program starts, stage() and keep() copy it, and accept() publishes it.
//   4. Otherwise reject() publishes a fallback, and the check is repeated with backoff. The
//      fallback is the copy of the last passed version or, failing that, the frozen copy.
//
// A Worker runs one process of the program, and a Launch holds the command that starts it.
// ProgramFiles lists the program's files with stamps that change when a file changes. The functions
// that list, hash and copy these files are in program_files.hpp.
#include "runtime/actor/checked_program.hpp"

#include <algorithm>
#include <condition_variable>
#include <system_error>
#include <utility>

#include "runtime/actor/deployed_program.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file_stamp.hpp"
#include "runtime/sys/read_watch.hpp"

namespace mainstay::actor {

namespace {

// The pause between two scans of the program's files is 20 times the duration of a scan, within
// these bounds.
constexpr Millis refresh_pause_min{250}, refresh_pause_max{5'000};
// A failed check is repeated with backoff, because the cause may lie outside the files, such as a
// package that the host lacks.
constexpr Millis check_again_min{5'000}, check_again_max{60'000};
// A deployment creates the marker file while it installs files. A marker older than this is
// ignored, because a deployment that was killed leaves its marker behind.
constexpr Millis deployment_max{600'000};
constexpr const char* deployment_mark = ".deploying";
constexpr const char* frozen_copy = "frozen";

// The service that owns an idle worker notices within this time that it must stop the worker.
constexpr Millis worker_ends_within{500};

Settings settings_in(const json::Value& definition) {
  const json::Value* table = definition.find("settings");
  return table == nullptr ? Settings{} : parse_settings(*table).value_or(Settings{});
}

bool is_deployed(const json::Value& definition) {
  return !deployed_version(settings_in(definition).program).empty();
}

}  // namespace

void CheckedProgram::version_fields(json::Fields& f, Version& version) {
  f("hash", version.hash);
  f("files", version.files_hash);
  f("definition", version.definition);
}

CheckedProgram::CheckedProgram(Options options)
    : options_{std::move(options)},
      kind_{options_.file.stem().string()},
      directory_{options_.file.parent_path()} {
  const auto row =
      json::parse(sys::read_file(options_.kept / "passed", 4 * limits::mib).value_or(""));
  if (row && row->find("definition") != nullptr)
    passed_ = json::read<Version>(*row, version_fields);
}

std::shared_ptr<const CheckedProgram::Current> CheckedProgram::current() const {
  const std::lock_guard guard{mutex_};
  return current_;
}

void CheckedProgram::publish(Current next) {
  const std::lock_guard guard{mutex_};
  current_ = std::make_shared<const Current>(std::move(next));
}

ProgramFiles CheckedProgram::list() const {
  return list_program(directory_, settings_in(installed_.table).program);
}

bool CheckedProgram::is_being_deployed() const {
  std::error_code error;
  const auto since = std::filesystem::last_write_time(directory_ / deployment_mark, error);
  return !error && std::chrono::abs(std::chrono::file_clock::now() - since) < deployment_max;
}

// Returns whether the data files had changed and have stayed the same since the last call.
bool CheckedProgram::has_data_settled() {
  const bool was_changing = std::exchange(is_data_changing_, false);
  for (auto& [name, known] : data_) {
    const std::string stamp = start_data_stamp(directory_ / name);
    is_data_changing_ |= std::exchange(known, stamp) != stamp;
  }
  return was_changing && !is_data_changing_;
}

Millis CheckedProgram::refresh(const std::stop_token& stop) {
  const MonotonicTime began = sys::monotonic_now();
  const std::string stamp = sys::file_stamp(options_.file);
  const bool is_redefined = std::exchange(definition_stamp_, stamp) != stamp;
  if (is_redefined || installed_.hash.empty())
    installed_ = options_.read_definition().value_or(installed_);
  if (installed_.hash.empty()) return refresh_pause_min;
  ProgramFiles files = list();
  for (const std::string& name : generated_) files.erase(name);
  const bool has_changed = files != seen_;
  seen_ = std::move(files);
  if (has_data_settled()) {
    needs_check_ = has_new_data_ = true;
    retry_after_ = Millis{0};
  }
  const Millis pause = std::clamp(std::chrono::ceil<Millis>(20 * (sys::monotonic_now() - began)),
                                  refresh_pause_min, refresh_pause_max);
  const bool is_first = current()->definition.is(json::Type::null);
  // While files are being deployed or have just changed, the check is postponed until they are
  // stable. Workers start from the copy of the last passed version meanwhile.
  if (is_being_deployed() || (!is_first && (is_redefined || has_changed))) {
    needs_check_ = true;
    retry_after_ = Millis{0};
    if ((has_changed || is_first) && passed_) {
      // Before the first check, `current_` is still empty, so the definition and hash of the last
      // version that passed are used.
      Current next = is_first ? Current{passed_->definition, {{}, passed_->hash}, {passed_->hash}}
                              : *current();
      next.launch.command = command_of_copy();
      publish(std::move(next));
    }
  } else if (needs_check_ && began - checked_at_ >= retry_after_) {
    check(stop);
  }
  return pause;
}

Result<void> CheckedProgram::try_out(const json::Value& definition,
                                     std::vector<std::string> command, const std::stop_token& stop,
                                     bool* runs_alone) {
  if (command.empty()) return fail(Errc::invalid_argument, "the definition is invalid");
  Settings settings = settings_in(definition);
  const bool is_copy = command != settings.program;
  sys::ReadWatch reads{observed_directories(directory_, settings.program)};
  settings.program = noting_start_data(options_.kept / "python", std::move(command));
  TRY_ASSIGN(const auto reported, start_and_stop(settings, stop, runs_alone));
  // Remember the data files that the program has read, so that a change to them triggers a check.
  // A copy may read its own data instead, so the installed files stay watched then.
  if (!is_copy) data_.clear();
  std::error_code ignored;
  const std::string frozen =
      (std::filesystem::weakly_canonical(options_.kept, ignored) / frozen_copy / "").string();
  for (const std::string& path : reported) {
    const std::string name = path.substr(path.starts_with(frozen) ? frozen.size() : 0);
    data_[name] = start_data_stamp(directory_ / name);
  }
  if (const auto opened = reads.take_read_files())
    watch_opened_files(*opened);
  else
    log_warn(kind_, "changed data files will not reload the program: {}", opened.error().message);
  return {};
}

Result<std::vector<std::string>> CheckedProgram::start_and_stop(const Settings& settings,
                                                                const std::stop_token& stop,
                                                                bool* runs_alone) {
  // Only the first attempt logs the program's problems, so that rechecks do not repeat them.
  const auto log = [this](LogLevel level, std::string_view text) {
    if (level != LogLevel::info && retry_after_ == Millis{0}) log_at(level, kind_, "{}", text);
  };
  const MonotonicTime began = sys::monotonic_now();
  Worker first{kind_, settings, directory_.string(), log};
  TRY(first.try_out([&stop] { return !stop.stop_requested(); }));
  if (runs_alone == nullptr) return first.data_files();
  // A program that takes a lock may make the second process wait instead of fail. The second start
  // therefore gets a limit of about five times the first start's duration, plus 3 s.
  const MonotonicTime end = began + 5 * (sys::monotonic_now() - began) + Millis{3'000};
  Worker second{kind_, settings, directory_.string(), [](LogLevel, std::string_view) {}};
  *runs_alone =
      !second.try_out([&] { return !stop.stop_requested() && sys::monotonic_now() < end; });
  return first.data_files();
}

// The node itself reads definitions and programs at any time. A file that another process happens
// to read during the start costs one needless reload.
void CheckedProgram::watch_opened_files(const std::set<sys::Path>& opened) {
  const std::set<std::string> others = files_of_other_kinds();
  for (const sys::Path& file : opened) {
    const std::string name = file.lexically_relative(directory_).string();
    const bool is_definition = file.parent_path() == directory_ && file.extension() == ".toml";
    if (!is_definition && !seen_.contains(name) && !others.contains(name))
      data_[name] = start_data_stamp(file);
  }
}

std::set<std::string> CheckedProgram::files_of_other_kinds() const {
  const auto name_of = [this](const std::string& word) {
    return (directory_ / word).lexically_normal().lexically_relative(directory_.lexically_normal());
  };
  std::set<std::string> names;
  for (const std::string& word : options_.other_commands()) names.insert(name_of(word).string());
  const Settings own = settings_in(installed_.table);
  for (const std::string& word : own.program) names.erase(name_of(word).string());
  return names;
}

// Checks a program that cannot run twice by stopping the current worker first. The worker finishes
// the handler that it is running. Calls wait until the check has chosen the next version.
Result<void> CheckedProgram::try_instead_of_worker(const json::Value& definition,
                                                   const std::stop_token& stop, bool* runs_alone) {
  Current paused = *current();
  const Millis turn = settings_in(paused.definition).turn_within;
  // An empty command with a higher serial stops the worker without starting another.
  paused.launch = {{}, "", paused.launch.serial + 1};
  publish(std::move(paused));
  Result<void> started;
  // Try once after an idle worker has had time to stop, and again after the longest time that a
  // handler may run.
  for (const Millis pause : {worker_ends_within, turn}) {
    if (std::unique_lock lock{mutex_}; std::condition_variable_any{}.wait_for(
            lock, stop, pause, [&stop] { return stop.stop_requested(); }))
      break;
    started = try_out(definition, settings_in(definition).program, stop, runs_alone);
    if (started) break;
  }
  return started;
}

void CheckedProgram::check(const std::stop_token& stop) {
  const sys::Path alone = options_.kept / "alone";
  // An empty stamp means that the marker file does not exist.
  bool runs_alone = !sys::file_stamp(alone).empty();
  // A program that cannot run twice can be checked only after its running worker has stopped. The
  // published hash is empty if no version runs.
  const bool must_stop = runs_alone && !current()->content.hash.empty();
  if (must_stop && retry_after_ != Millis{0})
    return;  // A periodic recheck does not justify interrupting the worker.
  const ProgramFiles before = list();
  const std::string files_hash = hash_program(seen_);
  const Version version{installed_.table, files_hash,
                        hex_of(xxh3_128(installed_.hash + files_hash)).substr(0, 16)};
  // Whether two processes can run at once is tested only for a version that has not passed before.
  bool* const runs_alone_result = passed_ && passed_->hash == version.hash ? nullptr : &runs_alone;
  const auto started = must_stop
                           ? try_instead_of_worker(version.definition, stop, runs_alone_result)
                           : try_out(version.definition, settings_in(version.definition).program,
                                     stop, runs_alone_result);
  if (stop.stop_requested()) return;
  auto kept = started ? stage(version) : Result<void>{};
  if (is_being_deployed() || !has_stayed_unchanged(before)) return;
  if (started) {
    if (kept) kept = runs_alone ? sys::write_file_durably(alone, "") : sys::remove_durably(alone);
    if (kept) kept = keep(version);
    if (!kept) log_warn(kind_, "cannot keep a copy of the program: {}", kept.error().message);
    accept(version);
  } else {
    reject(version, started.error().message, stop);
  }
  checked_at_ = sys::monotonic_now();
  // A deployment script waits for this file, and fails if the file does not appear.
  if (sys::make_directory(options_.kept))
    static_cast<void>(
        sys::write_file_durably(options_.kept / "checked", current()->content.problem));
}

// Returns whether the files stayed the same during the check, apart from the files that the program
// generates. After the third disturbed check in a row it returns true anyway, so that a program
// that keeps writing differently named files can still start.
bool CheckedProgram::has_stayed_unchanged(const ProgramFiles& before) {
  const std::set<std::string> changed = changed_files(before, list());
  const bool is_expected = changed == generated_;
  // A file counts as generated if it changed during both this check and the previous one.
  generated_ = changed;
  std::erase_if(generated_, [this](const std::string& name) { return !disturbed_.contains(name); });
  disturbed_ = changed;
  if (!is_expected && ++disturbances_ < 3) return false;
  disturbances_ = 0;
  return true;
}

Result<void> CheckedProgram::stage(const Version& version) const {
  TRY(sys::make_directory(options_.kept));
  std::error_code ignored;
  // The definition may contain secrets.
  std::filesystem::permissions(options_.kept, std::filesystem::perms::owner_all, ignored);
  if (std::filesystem::exists(options_.kept / version.files_hash, ignored)) return {};
  TRY(sys::remove_durably(options_.kept / "new"));
  return copy_program(seen_, options_.kept / "new");
}

Result<void> CheckedProgram::keep(const Version& version) const {
  const sys::Path copy = options_.kept / version.files_hash;
  std::error_code error;
  if (!std::filesystem::exists(copy, error)) TRY(sys::rename_durably(options_.kept / "new", copy));
  TRY(sys::write_file_durably(options_.kept / "passed",
                              json::to_text(json::write(version, version_fields))));
  for (std::filesystem::directory_iterator at{options_.kept, error}, end; !error && at != end;
       at.increment(error))
    if (at->is_directory(error) && at->path() != copy) TRY(sys::remove_durably(at->path()));
  if (is_deployed(version.definition)) return {};
  std::vector<std::string> names;
  names.reserve(data_.size());
  for (const auto& [name, stamp] : data_) names.push_back(name);
  return freeze_program(directory_, seen_, names, options_.kept / frozen_copy);
}

std::vector<std::string> CheckedProgram::command_of_copy() const {
  if (is_deployed(passed_->definition)) return settings_in(passed_->definition).program;
  return prepare_copy(directory_, seen_, options_.kept / passed_->files_hash,
                      settings_in(passed_->definition).program);
}

void CheckedProgram::accept(const Version& version) {
  Launch launch{settings_in(version.definition).program, version.hash, current()->launch.serial};
  std::set<std::string> changed = changed_files(accepted_, seen_);
  // Only a worker knows whether it has imported the script of another kind.
  for (const sys::Path script : files_of_other_kinds()) {
    if (script.extension() != ".py" || is_deployed(version.definition)) continue;
    changed.erase(script.string());
    launch.other_scripts[script.stem().string()] += sys::file_stamp(directory_ / script);
  }
  if (std::exchange(has_new_data_, false) || !changed.empty()) ++launch.serial;
  publish({version.definition, std::move(launch), {version.hash, version.hash}});
  passed_ = version;
  accepted_ = seen_;
  needs_check_ = has_switched_to_copy_ = false;
  retry_after_ = Millis{0};
}

void CheckedProgram::reject(const Version& version, const std::string& problem,
                            const std::stop_token& stop) {
  const auto before = current();
  // Without an earlier version, nothing can start. The last field (`cannot_start`) says so.
  Current next{version.definition,
               {settings_in(version.definition).program, "", before->launch.serial},
               {"", version.hash, problem, true}};
  if (passed_) {
    next.definition = passed_->definition;
    next.launch.command = command_of_copy();
    next.launch.hash = passed_->hash;
    next.content.cannot_start = !try_out(next.definition, next.launch.command, stop);
  }
  // command_of_copy() wraps the command in `env -C COPY` if the installed data files differ from
  // those in the copy. The presence of "-C" therefore shows that the data has changed.
  const bool has_new_data =
      !is_deployed(next.definition) && std::ranges::count(next.launch.command, "-C") != 0;
  // The frozen copy also has the data files with which the previous version started. It is the last
  // resort, because files that a worker creates in it are lost when it is replaced.
  if (std::error_code ignored; passed_ && next.content.cannot_start &&
                               std::filesystem::exists(options_.kept / frozen_copy, ignored)) {
    auto command = frozen_command(directory_, options_.kept / frozen_copy,
                                  settings_in(next.definition).program);
    next.content.cannot_start = !try_out(next.definition, command, stop);
    if (!next.content.cannot_start) next.launch.command = std::move(command);
  }
  if (stop.stop_requested()) return;
  const bool has_copy = !next.content.cannot_start;
  if (has_copy) next.content.hash = next.launch.hash;
  // Decide whether the running worker must restart from the copy of the last passed version. If
  // only one file has changed, that file caused the failure. The worker has already loaded its old
  // version and can continue. If more files or the data have changed, the worker could later load a
  // changed file, so it is restarted once.
  if (has_copy && (has_new_data || changed_files(accepted_, seen_).size() > 1) &&
      !std::exchange(has_switched_to_copy_, true))
    ++next.launch.serial;
  if (next.content != before->content)
    log_error(kind_, "{}: {}",
              has_copy ? "the changed program cannot start, so the previous one keeps running"
                       : "the program cannot start on this node",
              problem);
  retry_after_ = std::clamp(2 * retry_after_, check_again_min, check_again_max);
  publish(std::move(next));
}

}  // namespace mainstay::actor
