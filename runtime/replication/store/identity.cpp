#include "runtime/replication/store/identity.hpp"

#include <algorithm>
#include <iterator>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {
namespace {

// The two copies of the identity file, in the order in which they are written.
constexpr const char* file_names[] = {"identity.json", "identity-copy.json"};
constexpr std::string_view phase_names[] = {"initialising", "ready", "starting over"};

Failure corrupted_identity(std::string_view why) {
  return fail(Errc::corrupt, fmt::format("identity.json is corrupted: {}", why));
}

// Returns the checksum of the identity file's fields, joined by newlines. The joined text is
// unambiguous, because only the last field can contain a newline.
std::string check_of(std::uint32_t format, const IdentityFile& file) {
  const std::string all =
      fmt::format("{}\n{}\n{}\n{:016x}\n{}\n{}", format, to_string(file.identity.cluster),
                  file.identity.node.value, file.identity.incarnation.value,
                  phase_names[static_cast<std::size_t>(file.phase)], file.reason);
  return fmt::format("{:08x}", crc32c(all));
}

const boost::json::string* text_at(const boost::json::object& object, std::string_view key) {
  const auto* value = object.if_contains(key);
  return value != nullptr ? value->if_string() : nullptr;
}

std::optional<std::uint64_t> number_at(const boost::json::object& object, std::string_view key) {
  const auto* value = object.if_contains(key);
  if (value == nullptr || !value->is_int64() || value->get_int64() < 0) return std::nullopt;
  return static_cast<std::uint64_t>(value->get_int64());
}

std::optional<Phase> phase_of(std::string_view name) {
  for (std::size_t i = 0; i < std::size(phase_names); ++i)
    if (phase_names[i] == name) return static_cast<Phase>(i);
  return std::nullopt;
}

Result<IdentityFile> parse_fields(const boost::json::object& object) {
  const auto node = number_at(object, "node");
  const auto* cluster = text_at(object, "cluster");
  const auto* incarnation = text_at(object, "incarnation");
  const auto* phase_name = text_at(object, "phase");
  const auto* reason = text_at(object, "reason");
  if (!node || cluster == nullptr || incarnation == nullptr || phase_name == nullptr ||
      reason == nullptr)
    return corrupted_identity("a required field is missing");
  const auto phase = phase_of({phase_name->data(), phase_name->size()});
  if (!phase) return corrupted_identity("the field 'phase' has an unknown value");
  IdentityFile file;
  TRY_ASSIGN(file.identity.cluster.words, words_of_hex({cluster->data(), cluster->size()}));
  // words_of_hex() parses 128 bits, so the 64-bit incarnation is padded with zeros.
  TRY_ASSIGN(
      const auto incarnation_words,
      words_of_hex("0000000000000000" + std::string{incarnation->data(), incarnation->size()}));
  file.identity.incarnation.value = incarnation_words[1];
  file.identity.node.value = *node;
  file.phase = *phase;
  file.reason = std::string{reason->data(), reason->size()};
  return file;
}

}  // namespace

std::string format_identity(const IdentityFile& file) {
  return fmt::format(
      "{{\n"
      "  \"format\": {},\n"
      "  \"cluster\": \"{}\",\n"
      "  \"node\": {},\n"
      "  \"incarnation\": \"{:016x}\",\n"
      "  \"phase\": \"{}\",\n"
      "  \"reason\": {},\n"
      "  \"check\": \"{}\"\n"
      "}}\n",
      directory_format, to_string(file.identity.cluster), file.identity.node.value,
      file.identity.incarnation.value, phase_names[static_cast<std::size_t>(file.phase)],
      boost::json::serialize(boost::json::value(file.reason)), check_of(directory_format, file));
}

Result<IdentityFile> parse_identity(const std::string& text) {
  boost::json::error_code error;
  const boost::json::value value = boost::json::parse(text, error);
  if (error || !value.is_object())
    return corrupted_identity("the file does not contain a JSON object");
  const auto format = number_at(value.get_object(), "format");
  if (!format) return corrupted_identity("the field 'format' is missing or invalid");
  if (*format != directory_format)
    return fail(
        Errc::wrong_version,
        fmt::format("the data directory has format version {}, but this program supports version "
                    "{}. Run the release that wrote the directory, or a newer release",
                    *format, directory_format));
  auto file = parse_fields(value.get_object());
  if (!file) return corrupted_identity(file.error().message);
  const auto* check = text_at(value.get_object(), "check");
  if (check == nullptr ||
      check_of(directory_format, *file) != std::string_view{check->data(), check->size()})
    return corrupted_identity("the checksum does not match");
  return file;
}

Result<std::optional<IdentityFile>> read_identity(const std::filesystem::path& directory,
                                                  NodeId node) {
  std::optional<IdentityFile> found;
  std::optional<Error> damage;
  for (const char* name : file_names) {
    const auto text = sys::read_file(directory / name, limits::identity_bytes_max);
    if (!text && text.error().code == Errc::not_found) continue;
    auto file = text ? parse_identity(*text) : Result<IdentityFile>{Failure{text.error()}};
    if (!file && file.error().code == Errc::wrong_version) return Failure{file.error()};
    if (!file)
      damage = file.error();
    else if (!found || (found->identity.node != node && file->identity.node == node))
      // The first intact file is used, unless only the second belongs to `node`.
      found = *std::move(file);
  }
  if (damage && !found) return Failure{*damage};
  return found;
}

Result<void> write_identity(const std::filesystem::path& directory, const IdentityFile& file) {
  for (const char* name : file_names)
    TRY(sys::write_file_durably(directory / name, format_identity(file)));
  return {};
}

Incarnation draw_incarnation(Random& random) {
  Incarnation drawn;
  while (!drawn) drawn.value = random.next();
  return drawn;
}

bool is_written(const std::filesystem::path& directory, const IdentityFile& file) {
  return std::all_of(std::begin(file_names), std::end(file_names), [&](const char* name) {
    const auto text = sys::read_file(directory / name, limits::identity_bytes_max);
    return text && *text == format_identity(file);
  });
}

}  // namespace mainstay::store
