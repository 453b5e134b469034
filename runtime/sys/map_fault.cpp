#include "runtime/sys/map_fault.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <climits>
#include <cstring>
#include <optional>

#include <fcntl.h>
#include <unistd.h>

#include "runtime/base/assert.hpp"
#include "runtime/sys/crash_dump.hpp"

namespace mainstay::sys {

namespace {

constexpr std::string_view before_byte = "cannot read byte ";
constexpr std::string_view before_file = " of ";

std::array<char, PATH_MAX> note_path{};
std::atomic<bool> armed = false;

// --- code that runs in the signal handler, and must not allocate or lock ---

// A text buffer of fixed capacity. Excess input is dropped.
template <std::size_t Size>
class Text {
 public:
  void append(std::string_view more) {
    const std::size_t taken = std::min(more.size(), Size - size_);
    std::memcpy(text_.data() + size_, more.data(), taken);
    size_ += taken;
  }
  void append(std::uint64_t number) {
    std::array<char, 20> digits{};
    const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
    append({digits.data(), static_cast<std::size_t>(end - digits.data())});
  }
  void clear() { size_ = 0; }
  std::string_view view() const { return {text_.data(), size_}; }

 private:
  std::array<char, Size> text_{};
  std::size_t size_ = 0;
};

using Line = Text<PATH_MAX + 256>;

// Parses a hexadecimal number, and removes it and the following character from `text`.
std::uint64_t take_hex(std::string_view& text) {
  std::uint64_t number = 0;
  const auto end = std::from_chars(text.data(), text.data() + text.size(), number, 16).ptr;
  text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(end - text.data()) + 1));
  return number;
}

// Returns the file offset that is mapped at `address`, if this line of /proc/self/maps covers it.
// An example line is "7f1c8000-7f1d8000 r--s 00002000 08:01 1835 /var/lib/mainstay/log/data.mdb".
// Private mappings ('p') are ignored. They hold programs and libraries, and a fault after one of
// them was replaced does not indicate corrupted data.
std::optional<std::uint64_t> file_offset_in(std::string_view line, std::uint64_t address) {
  const std::uint64_t begin = take_hex(line);
  const std::uint64_t end = take_hex(line);
  constexpr std::size_t shared_at = 3;
  const bool is_data =
      line.size() > shared_at && line[shared_at] == 's' && line.find('/') != std::string_view::npos;
  if (address < begin || address >= end || !is_data) return std::nullopt;
  line.remove_prefix(std::string_view{"r--s "}.size());
  return take_hex(line) + address - begin;
}

std::string_view file_of(std::string_view line) {
  return line.substr(std::min(line.find('/'), line.size()));
}

// Appends a message such as "cannot read byte 8192 of /var/lib/…" to `text`. Returns false if no
// data file is mapped at `address`.
bool describe(std::uint64_t address, Line& text) {
  const int maps = open("/proc/self/maps", O_RDONLY | O_CLOEXEC);
  std::array<char, 4096> piece{};
  Line line;
  bool found = false;
  for (ssize_t got = 0; !found && maps >= 0 && (got = read(maps, piece.data(), piece.size())) > 0;)
    for (ssize_t i = 0; !found && i < got; ++i) {
      if (piece.at(static_cast<std::size_t>(i)) != '\n') {
        line.append({&piece.at(static_cast<std::size_t>(i)), 1});
        continue;
      }
      if (const auto offset = file_offset_in(line.view(), address); offset) {
        found = true;
        text.append(before_byte);
        text.append(*offset);
        text.append(before_file);
        text.append(file_of(line.view()));
      }
      line.clear();
    }
  if (maps >= 0) close(maps);
  return found;
}

}  // namespace

void end_if_map_fault(const siginfo_t& info) {
  if (!armed || info.si_signo != SIGBUS || info.si_code != BUS_ADRERR) return;
  Line text;
  if (!describe(reinterpret_cast<std::uint64_t>(info.si_addr), text)) return;
  text.append("\n");
  write_when_dying(STDERR_FILENO, detail::fatal_line_prefix);
  write_when_dying(STDERR_FILENO, "the node is stopping immediately because the disk is damaged: ");
  write_when_dying(STDERR_FILENO, text.view());
  const int note = open(note_path.data(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (note >= 0) {
    write_when_dying(note, text.view());
    fsync(note);
  }
  _exit(input_output_error);
}

// --- code that runs outside the signal handler ---

void note_map_faults(const Path& note) {
  const std::string text = std::filesystem::absolute(note).string();
  if (text.size() >= note_path.size()) return;
  armed = false;
  std::copy_n(text.c_str(), text.size() + 1, note_path.begin());
  armed = true;
  handle_crashes();
}

// The note has the form "cannot read byte <offset> of <file>". The function reads that byte again,
// with ordinary file I/O.
Result<void> check_noted_fault(const Path& note) {
  const auto text = read_file(note, PATH_MAX + 256);
  if (!text || !text->starts_with(before_byte)) return {};
  const std::string_view line{text->data(), std::min(text->find('\n'), text->size())};
  std::uint64_t offset = 0;
  const char* end = line.data() + line.size();
  const char* behind = std::from_chars(line.data() + before_byte.size(), end, offset).ptr;
  const std::string_view rest{behind, static_cast<std::size_t>(end - behind)};
  if (!rest.starts_with(before_file)) return {};
  const auto file = File::open(Path{rest.substr(before_file.size())}, File::Mode::read);
  if (!file) return {};  // The file has been moved away meanwhile.
  const auto byte = file->read_at(offset, 1);
  if (byte && !byte->empty()) return {};
  return fail(Errc::corrupt,
              std::string{line} + ": " + (byte ? "the file is truncated" : byte.error().message));
}

}  // namespace mainstay::sys
