#include "runtime/actor/sanitized_program.hpp"

#include <cstring>

#include <elf.h>

#include "runtime/base/limits.hpp"

namespace mainstay::actor {

namespace {

constexpr std::uint64_t symbol_names_bytes_max = 16 * limits::mib;

// Returns zeros for the part of the structure that lies beyond the end of the file.
template <class Structure>
Structure read_structure(const sys::File& file, std::uint64_t offset) {
  const std::string bytes = file.read_at(offset, sizeof(Structure)).value_or("");
  Structure structure{};
  std::memcpy(&structure, bytes.data(), bytes.size());
  return structure;
}

std::string dynamic_symbol_names(const sys::File& file) {
  const auto header = read_structure<Elf64_Ehdr>(file, 0);
  if (std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) return {};
  const auto section = [&](std::uint64_t index) {
    return read_structure<Elf64_Shdr>(file, header.e_shoff + index * sizeof(Elf64_Shdr));
  };
  for (std::uint64_t index = 0; index < header.e_shnum; ++index) {
    if (section(index).sh_type != SHT_DYNSYM) continue;
    const Elf64_Shdr names = section(section(index).sh_link);
    return file.read_at(names.sh_offset, std::min(names.sh_size, symbol_names_bytes_max))
        .value_or("");
  }
  return {};
}

}  // namespace

bool is_sanitized_program(const sys::Path& file) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored)) return false;
  const auto opened = sys::File::open(file, sys::File::Mode::read);
  const std::string names = opened ? dynamic_symbol_names(*opened) : "";
  for (const char* start : {"__asan_init", "__tsan_init", "__msan_init"})
    if (names.find(start) != std::string::npos) return true;
  return false;
}

}  // namespace mainstay::actor
