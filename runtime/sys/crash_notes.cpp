#include "runtime/sys/crash_notes.hpp"

#include <filesystem>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/exceptions.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::sys {

namespace {

constexpr std::size_t crash_note_bytes_max = 4096;

std::string head_of(const CrashNote& note) {
  return fmt::format("{} {} {}\n", note.while_loading ? "loading" : "running", note.releases,
                     note.is_reported ? "reported" : "new");
}

CrashNote parse_crash_note(const std::string& text) {
  std::istringstream in{text};
  CrashNote note;
  std::string phase, state;
  // A note without a readable release count gets the maximum. A low count would suggest that an
  // operator has released the culprit from quarantine since the crash.
  if (!(in >> phase >> note.releases >> state)) note.releases = UINT64_MAX;
  note.while_loading = phase == "loading";
  note.is_reported = state == "reported";
  std::getline(in >> std::ws, note.cause);
  note.cause = note.cause.empty() ? "an unknown cause" : well_formed(note.cause);
  return note;
}

}  // namespace

CrashNotes::CrashNotes(const Path& data_directory, std::string type)
    : folder_{std::filesystem::absolute(data_directory / "crashes")}, type_{std::move(type)} {
  std::error_code error;
  for (std::filesystem::directory_iterator at{folder_, error}, end; !error && at != end;
       at.increment(error)) {
    const Path& file = at->path();
    if (file.stem() != type_ || !file.has_extension()) continue;
    notes_[file.extension().string().substr(1)] =
        parse_crash_note(read_file(file, crash_note_bytes_max).value_or(""));
  }
}

Result<void> CrashNotes::mark_reported(const std::string& name) {
  CrashNote& note = notes_.at(name);
  note.is_reported = true;
  return write_file_durably(path_of(name), head_of(note) + note.cause);
}

Result<void> CrashNotes::remove(const std::string& name) {
  const Path file = path_of(name);
  notes_.erase(name);
  return remove_durably(file);
}

SuspectPtr CrashNotes::running(const std::string& name, std::uint64_t releases) const {
  const auto library = libraries_.find(name);
  return suspect(name, {false, releases, false, ""},
                 library == libraries_.end() ? CodeRange{} : library->second);
}

SuspectPtr CrashNotes::loading(const std::string& name) const {
  // A note about a crash during loading gets the maximum count of releases from quarantine. A lower
  // count would suggest that an operator has released the culprit since the crash.
  return suspect(name, {true, UINT64_MAX, false, ""}, {});
}

SuspectPtr CrashNotes::suspect(const std::string& name, const CrashNote& note,
                               CodeRange library) const {
  return std::make_shared<const Suspect>(type_ + " '" + name + "'", path_of(name), head_of(note),
                                         library);
}

Result<void> load_contained(const CrashNotes* notes, const std::string& name,
                            const std::function<Result<void>()>& load) {
  if (notes != nullptr)
    if (const auto note = notes->all().find(name);
        note != notes->all().end() && note->second.while_loading)
      return fail(
          Errc::conflict,
          "loading this definition, or a thread that the loading started, crashed the node with " +
              note->second.cause + ". It is not loaded again while it is quarantined");
  const RunningAs running{notes != nullptr ? notes->loading(name) : nullptr};
  return catching(load, [](const std::string& what) {
    return fail(Errc::invalid_argument, "loading the definition threw an exception: " + what);
  });
}

}  // namespace mainstay::sys
