// The central function is list_program(), which finds the program's files. Two kinds of copy are
// made from that list. An ordinary copy (copy_program) holds only the program. A frozen copy
// (freeze_program) also holds the data files that the program read at startup. Both get symbolic
// links to the remaining installed files, and command_in_copy() rewrites the command to run them.
//
// For example, `python3 order.py` becomes:
//
//   env PYTHONPATH=COPY/.python python3 COPY/order.py
//
// PYTHONPATH names a directory with a generated sitecustomize.py, a module that Python runs at
// every start. The Python snippets below are the parts of that module.
#include "runtime/actor/program_files.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <system_error>
#include <utility>

#include "runtime/actor/deployed_program.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/file_stamp.hpp"

namespace mainstay::actor {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t program_directories_max = 10'000;
constexpr std::uintmax_t program_data_bytes_max = 16 * limits::mib;

// Python runs this code at startup as part of a sitecustomize module. It redirects imports from the
// installed directory to the node's copy of the program.
constexpr std::string_view import_redirection = R"(import os, sys
installed, copy, hooks = os.getcwd(), os.path.dirname(os.path.dirname(__file__)), sys.path_hooks[:]
def find_in_copy(path):
    name = os.path.relpath(path or ".", installed)
    for hook in [] if name.startswith("..") else hooks:
        try:
            return hook(os.path.normpath(os.path.join(copy, name)))
        except ImportError:
            pass
    raise ImportError
sys.path_hooks.insert(0, find_in_copy)
)";

// Python code that records the files that a program uses before it imports the client library
// mainstay_actor. That library then takes over the list.
constexpr std::string_view early_file_notes = R"(import sys, time
events = sys._mainstay_events = []
sys._mainstay_began = time.time()
noted = ("open", "os.rename", "os.listdir", "os.scandir", "sqlite3.connect", "mainstay.missing")
def note(event, arguments):
    if event in noted and len(events) < 10000:
        caller = sys._getframe().f_back
        if caller and "importlib" not in caller.f_code.co_filename:
            events.append((event, arguments))
sys.addaudithook(note)
)";
// Python code that also records attempts to stat a missing file, because Python has no audit event
// for a test such as os.path.exists. It is used only when the node starts a changed program as a
// trial.
constexpr std::string_view missing_file_notes = R"(import functools, os
def note_missing(stat, path, **options):
    try:
        return stat(path, **options)
    except FileNotFoundError:
        sys.audit("mainstay.missing", path)
        raise
os.stat = functools.partial(note_missing, os.stat)
for functions in os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks:
    functions.add(os.stat)
)";
// Python code that runs the host's own sitecustomize module, which the generated module would
// otherwise hide. The trial start must behave exactly like the start of a worker.
constexpr std::string_view host_customization = R"(import os
helper, _, modules = os.environ.pop("PYTHONPATH").partition(":")
sys.path.remove(os.path.abspath(helper))
if modules:
    os.environ["PYTHONPATH"] = modules
own = sys.modules.pop("sitecustomize")
try:
    import sitecustomize
except ImportError:
    sys.modules["sitecustomize"] = own
)";

bool runs_python(const std::vector<std::string>& command) {
  return std::ranges::any_of(command, [](const sys::Path& word) {
    return word.filename().string().starts_with("python") || word.extension() == ".py";
  });
}

std::vector<fs::directory_entry> entries_of(const sys::Path& directory) {
  std::vector<fs::directory_entry> entries;
  std::error_code error;
  for (fs::directory_iterator at{directory, error}, end; !error && at != end; at.increment(error))
    entries.push_back(*at);
  std::ranges::sort(entries);
  return entries;
}

// Returns `path` relative to `directory`, or "" if it lies outside.
std::string name_within(const sys::Path& directory, const sys::Path& path) {
  const sys::Path name =
      (directory / path).lexically_normal().lexically_relative(directory.lexically_normal());
  return name.empty() || *name.begin() == ".." ? "" : name.string();
}

bool is_code_file(const std::string& name) {
  constexpr std::array endings{".py", ".pyc", ".pyz", ".whl", ".egg", ".so", ".sh"};
  return std::ranges::any_of(endings, [&name](const char* end) { return name.ends_with(end); }) ||
         name.find(".so.") != std::string::npos;
}

// Returns whether a data file belongs to the program. Definition files do not, because each kind
// hashes its own. Credentials and editor backups do not either, because they may differ between
// hosts.
bool is_plain_data(const fs::directory_entry& entry, bool is_at_top) {
  const std::string name = lower(entry.path().filename().string());
  if (is_at_top && name.ends_with(".toml")) return false;
  for (const char* end : {".new", ".bak", "~", ".env", ".key", ".pem", ".crt", "token"})
    if (name.ends_with(end)) return false;
  for (const char* part : {"token.", "secret", "password", "credential"})
    if (name.find(part) != std::string::npos) return false;
  std::error_code error;
  return entry.file_size(error) <= program_data_bytes_max;
}

// An interpreter is not part of the program, because its installed version may differ between
// nodes.
bool is_interpreter(const sys::Path& program) {
  return program.filename().string().starts_with("python") || program.filename() == "sh" ||
         program.filename() == "bash" || program.filename() == "env";
}

void add_program_file(ProgramFiles& files, const std::string& name, const sys::Path& path,
                      bool is_only_watched = false) {
  if (std::string stamp = sys::file_stamp(path); !stamp.empty())
    files.emplace(name, ProgramFile{path, std::move(stamp), is_only_watched});
}

bool is_hidden_or_cache(const sys::Path& path) {
  return path.filename().string().starts_with('.') || path.filename() == "__pycache__";
}

// Returns `root` and the directories below it, without deployed programs and Python's virtual
// environments, which the file pyvenv.cfg marks.
std::vector<sys::Path> directories_below(const sys::Path& root) {
  std::vector<sys::Path> found;
  std::set<sys::Path> visited;
  for (std::deque<sys::Path> open{root}; !open.empty() && found.size() < program_directories_max;
       open.pop_front()) {
    std::error_code error;
    if (!visited.insert(fs::canonical(open.front(), error)).second) continue;
    found.push_back(open.front());
    for (const fs::directory_entry& entry : entries_of(open.front())) {
      const bool is_deployed = found.size() == 1 && entry.path().extension() == versions_extension;
      if (entry.is_directory(error) && !is_deployed && !is_hidden_or_cache(entry.path()) &&
          !fs::exists(entry.path() / "pyvenv.cfg", error))
        open.push_back(entry.path());
    }
  }
  return found;
}

// Adds the program's files below `root`. For a tree outside the definition's directory, `prefix` is
// "/" and only code files are added.
void add_program_tree(ProgramFiles& files, const sys::Path& root, const std::string& prefix) {
  for (const sys::Path& directory : directories_below(root)) {
    // Data files count only if they are protected, which means that another user owns them and this
    // process cannot write to them. A worker thus cannot have written them.
    const bool takes_data = prefix.empty() && sys::is_protected(directory);
    for (const fs::directory_entry& entry : entries_of(directory)) {
      const sys::Path& path = entry.path();
      if (is_hidden_or_cache(path)) continue;
      if (is_code_file(path.filename().string()) ||
          (takes_data && is_plain_data(entry, directory == root) && sys::is_protected(path)))
        add_program_file(files, prefix + path.lexically_relative(root).string(), path);
    }
  }
}

Result<Hash128> hash_program_file(const sys::Path& path) {
  TRY_ASSIGN(const sys::File file, sys::File::open(path, sys::File::Mode::read));
  Hash128Stream hash;
  for (std::uint64_t at = 0;;) {
    TRY_ASSIGN(std::string piece, file.read_at(at, 64 * limits::kib));
    if (piece.empty()) return hash.digest();
    at += piece.size();
    if (path.extension() == ".py") std::erase(piece, '\r');
    hash.update(piece);
  }
}

// Creates a symbolic link in `copy` for each entry of `directory` that is not part of the program.
// `below` is the relative path of the subdirectory to process.
void link_other_files(const sys::Path& directory, const ProgramFiles& installed,
                      const sys::Path& copy, const sys::Path& below) {
  for (const fs::directory_entry& entry : entries_of(directory / below)) {
    const sys::Path name = below / entry.path().filename();
    const auto inner = installed.lower_bound(name.string() + "/");
    const bool is_program =
        (installed.contains(name.string()) && !installed.at(name.string()).is_only_watched) ||
        (inner != installed.end() && inner->first.starts_with(name.string() + "/"));
    std::error_code ignored;
    if (fs::is_directory(fs::symlink_status(copy / name, ignored)))
      link_other_files(directory, installed, copy, name);
    else if (!is_program && name.filename() != "__pycache__")
      fs::create_symlink(entry.path(), copy / name, ignored);
  }
}

// Returns whether the copy must be the working directory, because a data file in the copy differs
// from the installed file or is no longer installed.
//
// Files that a worker creates in the copy would be lost. If workers can write to `directory`, the
// function is therefore stricter and counts only changed files at the top level.
bool needs_own_data(const sys::Path& directory, const sys::Path& copy,
                    const std::vector<std::string>& command) {
  std::error_code error;
  for (fs::recursive_directory_iterator at{copy, error}, end; !error && at != end;
       at.increment(error)) {
    const std::string name = at->path().lexically_relative(copy).string();
    if (!fs::is_regular_file(at->symlink_status(error)) || is_code_file(name) ||
        std::ranges::count(command, at->path().string()) != 0 ||
        (at.depth() != 0 && !sys::is_protected(directory)))
      continue;
    const auto installed = hash_program_file(directory / name),
               kept = hash_program_file(at->path());
    if (installed && kept && *installed != *kept) return true;
    if (!installed && sys::is_protected(directory)) return true;
  }
  return false;
}

}  // namespace

ProgramFiles list_program(const sys::Path& directory, const std::vector<std::string>& command) {
  ProgramFiles files;
  if (!deployed_version(command).empty()) return files;
  add_program_tree(files, directory, "");
  // True after the word that names the program, which is "-m" or the first existing file. Later
  // words are the program's arguments.
  bool has_program = false;
  for (const std::string& word : command) {
    // Skip the interpreter, which can only be the first word of the command.
    if (&word == command.data() && command.size() > 1 && is_interpreter(word)) continue;
    const sys::Path path = directory / word;
    const std::string name = name_within(directory, word);
    add_program_file(files, name.empty() ? "/" + path.filename().string() : name, path,
                     has_program && !is_code_file(word));
    has_program = has_program || word == "-m" || !sys::file_stamp(path).empty();
    // Python imports from the script's real directory, after symbolic links have been resolved.
    std::error_code error;
    const sys::Path real = fs::canonical(path, error);
    if (real.extension() == ".py" && name_within(fs::canonical(directory, error), real).empty())
      add_program_tree(files, real.parent_path(), "/");
  }
  return files;
}

std::set<std::string> changed_files(const ProgramFiles& before, const ProgramFiles& after) {
  std::set<std::string> names;
  for (const auto& [name, file] : before)
    if (!after.contains(name) || after.at(name) != file) names.insert(name);
  for (const auto& [name, file] : after)
    if (!before.contains(name)) names.insert(name);
  return names;
}

std::string hash_program(const ProgramFiles& files) {
  Hash128Stream all;
  for (const auto& [name, file] : files)
    if (!file.is_only_watched)
      if (const auto hash = hash_program_file(file.path)) all.update(name + '\0' + hex_of(*hash));
  return hex_of(all.digest());
}

Result<void> copy_program(const ProgramFiles& files, const sys::Path& copy) {
  TRY(sys::make_directory(copy));
  std::set<sys::Path> directories;
  for (const auto& [name, file] : files) {
    if (file.is_only_watched || name.starts_with('/') ||
        !sys::File::open(file.path, sys::File::Mode::read))
      continue;
    const sys::Path target = copy / name;
    if (directories.insert(target.parent_path()).second)
      TRY(sys::make_directory(target.parent_path()));
    if (std::error_code error; !fs::copy_file(file.path, target, error))
      return Failure{sys::system_error("write", target, error.value())};
    TRY_ASSIGN(sys::File written, sys::File::open(target, sys::File::Mode::read));
    TRY(written.sync());
  }
  for (const sys::Path& directory : directories) TRY(sys::sync_directory(directory));
  return {};
}

namespace {

// Rewrites `command` to run the copy. Words that name a copied file are replaced with its path in
// the copy, except for the module name after "-m". Python's imports are redirected to the copy too.
std::vector<std::string> command_in_copy(const sys::Path& directory, const sys::Path& copy,
                                         std::vector<std::string> command, bool is_frozen) {
  bool is_module = false;
  for (std::string& word : command) {
    if (std::exchange(is_module, word == "-m")) continue;
    const std::string name = name_within(directory, word);
    std::error_code ignored;
    if (!name.empty() && (fs::is_regular_file(fs::symlink_status(copy / name, ignored)) ||
                          fs::exists(copy / name / "__main__.py", ignored)))
      word = (copy / name).string();
  }
  const bool is_python = runs_python(command);
  const bool changes_directory = is_frozen || needs_own_data(directory, copy, command);
  for (std::string& word : command)
    if (changes_directory && word.starts_with("../")) word = (directory / word).string();
  const sys::Path hook = copy / ".python/sitecustomize.py";
  std::error_code ignored;
  if (is_python) fs::create_directory(hook.parent_path(), ignored);
  if (is_python &&
      (fs::exists(hook, ignored) ||
       sys::write_file_durably(hook, std::string{early_file_notes}.append(import_redirection))))
    command.insert(command.begin(), {"env", "PYTHONPATH=" + hook.parent_path().string()});
  if (changes_directory) command.insert(command.begin(), {"env", "-C", copy.string()});
  return command;
}

}  // namespace

std::vector<std::string> prepare_copy(const sys::Path& directory, const ProgramFiles& installed,
                                      const sys::Path& copy, std::vector<std::string> command) {
  link_other_files(directory, installed, copy, {});
  return command_in_copy(directory, copy, std::move(command), false);
}

std::vector<std::string> noting_start_data(const sys::Path& directory,
                                           std::vector<std::string> command,
                                           const sys::Path& modules) {
  std::error_code ignored;
  std::string search = fs::absolute(directory, ignored).string();
  if (!modules.empty()) search += ":" + modules.string();
  if (deployed_version(command).empty() && runs_python(command) && sys::make_directory(directory) &&
      sys::write_file_durably(
          directory / "sitecustomize.py",
          std::string{early_file_notes}.append(missing_file_notes).append(host_customization)))
    command.insert(command.begin(), {"env", "PYTHONPATH=" + search});
  return command;
}

std::vector<sys::Path> observed_directories(const sys::Path& directory,
                                            const std::vector<std::string>& command) {
  const sys::Path version = deployed_version(command);
  if (!version.empty()) return directories_below(directory / version);
  return runs_python(command) ? std::vector<sys::Path>{} : directories_below(directory);
}

std::string start_data_stamp(const sys::Path& path) {
  std::string stamp = sys::file_stamp(path);
  for (const fs::directory_entry& entry : entries_of(path))
    if (!is_hidden_or_cache(entry.path()) && entry.path().extension() != versions_extension)
      stamp.append(entry.path().filename().string()).append("/");
  return stamp;
}

Result<void> freeze_program(const sys::Path& directory, ProgramFiles files,
                            const std::vector<std::string>& data, const sys::Path& copy) {
  bool has_data = false;
  for (const std::string& path : data) {
    std::error_code error;
    const std::string name = name_within(fs::canonical(directory, error), path);
    // Skip files that are outside the directory, hidden, already part of the program, or unsuitable
    // for copying.
    if (name.empty() || ("/" + name).find("/.") != std::string::npos ||
        (files.contains(name) && !files.at(name).is_only_watched) ||
        !is_plain_data(fs::directory_entry{directory / name, error}, false))
      continue;
    files[name] = {directory / name, ""};
    has_data = true;
  }
  if (!has_data) return {};
  const sys::Path staged = copy.string() + ".new";
  TRY(copy_program(files, staged));
  link_other_files(directory, files, staged, {});
  return sys::rename_durably(staged, copy);
}

std::vector<std::string> frozen_command(const sys::Path& directory, const sys::Path& copy,
                                        std::vector<std::string> command) {
  return command_in_copy(directory, copy, std::move(command), true);
}

}  // namespace mainstay::actor
