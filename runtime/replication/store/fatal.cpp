#include "runtime/replication/store/fatal.hpp"

#include <cstdlib>
#include <fstream>
#include <utility>

#include "runtime/base/log.hpp"
#include "runtime/sys/map_fault.hpp"

namespace mainstay::store {

FatalHandler stop_process(std::filesystem::path data_directory) {
  // A read error in one of LMDB's memory maps raises a signal instead of returning an error, so the
  // signal handler must write the note in that case.
  if (!data_directory.empty()) sys::note_map_faults(data_directory / damage_note_name);
  return [directory = std::move(data_directory)](const Error& error) {
    if (error.code == Errc::wrong_version) {
      log_error("store", "{}", to_string(error));
      std::_Exit(later_release_needed);
    }
    log_error("store",
              "the node is stopping immediately because a storage error left the data on disk in "
              "an unknown state: {}",
              to_string(error));
    if (error.code == Errc::corrupt && !directory.empty())
      std::ofstream{directory / damage_note_name} << error.message << '\n';
    std::_Exit(sys::input_output_error);
  };
}

}  // namespace mainstay::store
