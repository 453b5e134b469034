// Determines which files make up a durable actor's program, and hashes and copies them. The node
// keeps a copy of the last version that started successfully, and runs that copy while the
// installed files are broken. The installed files are in `directory`, next to the kind's definition
// file.
//
// Workers may write into that directory, and there is no record of who wrote a file. A file
// therefore counts as part of the program only if the command runs it, if its name marks it as
// code, or if the node's user cannot have written it.
//
// None of this applies to a program from `mainstay actor deploy` (deployed_program.hpp). Its
// definition names its files and their hash, and its previous version stays installed.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::actor {

struct ProgramFile {
  sys::Path path;
  std::string stamp;  // Changes whenever the file changes.
  // True for a file in the command's arguments that is not code. A change to it restarts the
  // program, but the file is neither hashed nor copied, because a worker may have written it.
  bool is_only_watched = false;

  bool operator==(const ProgramFile&) const = default;
};
// The key is the path relative to the definition's directory. The key of a file outside that
// directory begins with '/'.
using ProgramFiles = std::map<std::string, ProgramFile>;

// Returns no files for a deployed program.
ProgramFiles list_program(const sys::Path& directory, const std::vector<std::string>& command);
// Returns the names of the files that were added, changed or removed.
std::set<std::string> changed_files(const ProgramFiles& before, const ProgramFiles& after);
// Returns a hash of the files' names and contents. It ignores files that the node cannot read, and
// the line endings of Python files.
std::string hash_program(const ProgramFiles& files);

// Copies the files that are inside the definition's directory to `copy`. Errors: io_error.
Result<void> copy_program(const ProgramFiles& files, const sys::Path& copy);
// Returns the command that runs the copy. A program may expect data files next to its code, so the
// copy gets symbolic links to everything in `directory` that is not among the `installed` files. If
// installed data files have changed, the copy also becomes the working directory.
std::vector<std::string> prepare_copy(const sys::Path& directory, const ProgramFiles& installed,
                                      const sys::Path& copy, std::vector<std::string> command);

// Wraps `command` so that a Python program reports every file that it reads at startup, regardless
// of the order of its imports. This needs a helper module, which the function writes to
// `directory`. Unlike elsewhere, that is a directory of the node and not the definition's
// directory. Python also searches `modules`, unless that is empty.
std::vector<std::string> noting_start_data(const sys::Path& directory,
                                           std::vector<std::string> command,
                                           const sys::Path& modules = {});
// Returns the directories in which the node must observe what `command` reads at startup. There are
// none for a Python program next to its definition, because that reports its reads itself.
std::vector<sys::Path> observed_directories(const sys::Path& directory,
                                            const std::vector<std::string>& command);
// Returns a text that changes whenever the file at `path` changes. For a directory, it also changes
// with the names of the entries. It is used to watch the files that a program reads at startup.
std::string start_data_stamp(const sys::Path& path);
// Makes a "frozen" copy of the program, which can still start if the installed data files break.
// The copy holds the program and the files in `data`, except for credentials and large files. It
// has symbolic links to the rest of `directory`. Does nothing if there is no data file to copy.
// Errors: io_error.
Result<void> freeze_program(const sys::Path& directory, ProgramFiles files,
                            const std::vector<std::string>& data, const sys::Path& copy);
// Returns the command that runs a copy made by freeze_program(), with the copy as its working
// directory.
std::vector<std::string> frozen_command(const sys::Path& directory, const sys::Path& copy,
                                        std::vector<std::string> command);

}  // namespace mainstay::actor
