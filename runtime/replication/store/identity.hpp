// Reads and writes identity.json, which names the owner of a data directory and the phase of any
// change to the whole directory (docs/formats/data-directory.md). The file is replaced atomically
// (write, sync, rename), and is duplicated as identity-copy.json. A checksum over all fields
// reveals corruption. This header is private to runtime/replication/store.
#pragma once

#include <optional>
#include <string>

#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

inline constexpr std::uint32_t directory_format = 1;

// The phase of the directory. Each change of phase is one durable replacement of the file. After a
// crash, the work of the stored phase is repeated.
enum class Phase : std::uint8_t {
  initialising,   // log/ and records/ may be missing or incomplete, and hold no data yet.
  ready,          // log/ and records/ both exist.
  starting_over,  // Both are moved to evidence/, and then a new incarnation is initialised.
};

struct IdentityFile {
  Identity identity;
  Phase phase = Phase::initialising;
  std::string reason;  // The reason for the phase `starting_over`.
};

std::string format_identity(const IdentityFile& file);
// Errors: corrupt, wrong_version.
Result<IdentityFile> parse_identity(const std::string& text);

// Returns nullopt if neither file exists. If only one of the two files is intact, or only one
// belongs to `node`, that file is used.
Result<std::optional<IdentityFile>> read_identity(const std::filesystem::path& directory,
                                                  NodeId node = {});
Result<void> write_identity(const std::filesystem::path& directory, const IdentityFile& file);
// Returns a random, nonzero incarnation (the ID of a data directory) for a directory that is being
// initialised.
Incarnation draw_incarnation(Random& random);
// Returns whether both files contain exactly this identity.
bool is_written(const std::filesystem::path& directory, const IdentityFile& file);

}  // namespace mainstay::store
