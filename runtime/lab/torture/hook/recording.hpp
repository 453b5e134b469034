// The format of a recording, which lists a process's operations on the files below a directory, in
// order. The library that is preloaded into a node (hook.cpp) writes it. crash_image.cpp reads it
// to simulate power failures.
//
// A write is recorded after it has completed. A sync is recorded both before it begins and after it
// ends. A write is therefore durable if a later `sync_begin` of its file has a matching `sync_end`.
//
//   recording := record*
//   record    := kind:u32 ∙ file:u32 ∙ offset:u64 ∙ bytes:u64 ∙ body (bytes)
//
// Integers are in the machine's byte order, because a recording is read where it was made.
#pragma once

#include <cstdint>

namespace mainstay::torture {

enum class RecordKind : std::uint32_t {
  name = 1,           // The first use of `file`. The body is its path, and `offset` is its size.
  write = 2,          // The body is the data.
  write_through = 3,  // A write through a descriptor with O_DSYNC, which is durable at once.
  resize = 4,         // `offset` is the new size.
  sync_begin = 5,     // `offset` is a number that identifies the sync.
  sync_end = 6,  // Has the number of its sync_begin. It is recorded only if the sync succeeded.
  sync_directory = 7,  // Recorded after the sync. The body is the directory's path.
  rename = 8,          // The body is the old path, '\0' and the new path.
  unlink = 9,          // The body is the path.
  make_directory = 10,
  remove_directory = 11,
};

struct RecordHeader {
  RecordKind kind;
  std::uint32_t file;  // The file's ID, starting at 1. A rename does not change it.
  std::uint64_t offset;
  std::uint64_t bytes;
};
static_assert(sizeof(RecordHeader) == 24);

inline constexpr std::uint64_t recording_bytes_max = 512ULL << 20;  // Recording stops at this size.

}  // namespace mainstay::torture
