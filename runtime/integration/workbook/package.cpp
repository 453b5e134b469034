#include "runtime/integration/workbook/package.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <zip.h>

#include "runtime/base/ascii.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::workbook {

namespace {

constexpr std::size_t part_piece_bytes = 64U << 10;

// Gives a helpful error for a file that is not a ZIP archive. Users rename files, and some programs
// export other formats under the name .xlsx.
Result<void> check_signature(const Bytes& bytes) {
  TRY_ASSIGN(const std::string beginning, bytes.read_at(0, 4));
  if (beginning.starts_with("PK")) return {};
  if (beginning.empty()) return fail(Errc::invalid_argument, "the file is empty");
  // This is the signature of Microsoft's compound file format.
  if (beginning == "\xD0\xCF\x11\xE0")
    return fail(Errc::invalid_argument,
                "the file is a password-protected workbook or has the old .xls format. Save it as "
                ".xlsx without a password");
  return fail(Errc::invalid_argument,
              "the file is not an Excel workbook. It may contain CSV or HTML. Open it in a "
              "spreadsheet program and save it as .xlsx");
}

}  // namespace

// A libzip data source that reads from Bytes.
struct Package::Input {
  Bytes bytes;
  std::uint64_t offset = 0;
  std::optional<Error> failed = {};  // The original read error, which libzip cannot pass on.
  zip_error_t error = {};

  zip_int64_t read(void* data, zip_uint64_t size) {
    const auto piece = bytes.read_at(offset, size);
    if (!piece) {
      failed = piece.error();
      zip_error_set(&error, ZIP_ER_READ, 0);
      return -1;
    }
    std::copy(piece->begin(), piece->end(), static_cast<char*>(data));
    offset += piece->size();
    return static_cast<zip_int64_t>(piece->size());
  }

  zip_int64_t seek(void* data, zip_uint64_t size) {
    const zip_int64_t to = zip_source_seek_compute_offset(offset, bytes.size, data, size, &error);
    if (to < 0) return -1;
    offset = static_cast<std::uint64_t>(to);
    return 0;
  }

  zip_int64_t describe(zip_stat_t* status) const {
    zip_stat_init(status);
    status->size = bytes.size;
    status->valid = ZIP_STAT_SIZE;
    return sizeof(zip_stat_t);
  }

  // The callback through which libzip sends all commands to this source.
  static zip_int64_t call(void* self, void* data, zip_uint64_t size, zip_source_cmd_t command) {
    Input& input = *static_cast<Input*>(self);
    switch (command) {
      case ZIP_SOURCE_SUPPORTS:
        return ZIP_SOURCE_SUPPORTS_SEEKABLE;
      case ZIP_SOURCE_OPEN:
        input.offset = 0;
        return 0;
      case ZIP_SOURCE_READ:
        return input.read(data, size);
      case ZIP_SOURCE_SEEK:
        return input.seek(data, size);
      case ZIP_SOURCE_TELL:
        return static_cast<zip_int64_t>(input.offset);
      case ZIP_SOURCE_STAT:
        return input.describe(static_cast<zip_stat_t*>(data));
      case ZIP_SOURCE_ERROR:
        return zip_error_to_data(&input.error, data, size);
      default:
        return 0;
    }
  }
};

Failure damaged(const std::string& cause) {
  return fail(Errc::invalid_argument, "the workbook is damaged or incomplete (" + cause +
                                          "). Save or transfer the file again");
}

Failure exceeds_unpacked_limit(const std::string& what, std::uint64_t limit) {
  return fail(Errc::too_large,
              fmt::format("{} exceeds the limit of {} bytes. If you trust the file, raise the "
                          "limit with --unpacked-max for `mainstay import` or with "
                          "'unpacked_bytes_max' in an adapter definition",
                          what, limit));
}

Bytes Bytes::of(std::string content) {
  const auto all = std::make_shared<const std::string>(std::move(content));
  return {all->size(), [all](std::uint64_t offset, std::size_t bytes) -> Result<std::string> {
            return all->substr(std::min<std::uint64_t>(offset, all->size()), bytes);
          }};
}

Result<Bytes> Bytes::of_file(const std::string& path) {
  TRY_ASSIGN(sys::File opened, sys::File::open(path, sys::File::Mode::read));
  const auto file = std::make_shared<sys::File>(std::move(opened));
  TRY_ASSIGN(const std::uint64_t size, file->size());
  return Bytes{size, [file](std::uint64_t offset, std::size_t bytes) {
                 return file->read_at(offset, bytes);
               }};
}

Package::Package(Bytes bytes) : input_{std::make_unique<Input>(Input{std::move(bytes)})} {}

Package::~Package() {
  if (archive_ != nullptr) zip_discard(archive_);
}

Failure Package::failure(const std::string& cause) const {
  return input_->failed ? Failure{*input_->failed} : damaged(cause);
}

Result<std::shared_ptr<Package>> Package::open(Bytes bytes, std::uint64_t unpacked_bytes_max) {
  TRY(check_signature(bytes));
  auto package = std::make_shared<Package>(std::move(bytes));
  zip_error_t error;
  zip_error_init(&error);
  zip_source_t* source = zip_source_function_create(&Input::call, package->input_.get(), &error);
  if (source != nullptr) package->archive_ = zip_open_from_source(source, ZIP_RDONLY, &error);
  const std::string cause = zip_error_strerror(&error);
  zip_error_fini(&error);
  if (package->archive_ == nullptr) {
    zip_source_free(source);
    return package->failure(cause);
  }
  TRY(package->check_size(unpacked_bytes_max));
  return package;
}

Result<void> Package::check_size(std::uint64_t unpacked_bytes_max) const {
  std::uint64_t left = unpacked_bytes_max;
  const auto parts = static_cast<zip_uint64_t>(zip_get_num_entries(archive_, 0));
  for (zip_uint64_t i = 0; i < parts; ++i) {
    zip_stat_t status;
    if (zip_stat_index(archive_, i, 0, &status) != 0) return failure(zip_strerror(archive_));
    if (status.size > left)
      return exceeds_unpacked_limit("the unpacked size of the workbook", unpacked_bytes_max);
    left -= status.size;
  }
  return {};
}

std::int64_t Package::index_of(const std::string& part) const {
  if (const auto exact = zip_name_locate(archive_, part.c_str(), 0); exact >= 0) return exact;
  const auto is_same = [](char stored, char wanted) {
    return (stored == '\\' ? '/' : lower(stored)) == lower(wanted);
  };
  for (zip_int64_t i = 0; i < zip_get_num_entries(archive_, 0); ++i) {
    const char* stored = zip_get_name(archive_, static_cast<zip_uint64_t>(i), 0);
    const std::string_view name = trimmed(stored == nullptr ? "" : stored, "/\\");
    if (!name.empty() && std::equal(name.begin(), name.end(), part.begin(), part.end(), is_same))
      return i;
  }
  return -1;
}

bool Package::has(const std::string& part) const {
  return index_of(part) >= 0;
}

Result<PartReader> Package::read(const std::string& part) {
  zip_stat_t status;
  const std::int64_t index = index_of(part);
  if (index < 0 || zip_stat_index(archive_, static_cast<zip_uint64_t>(index), 0, &status) != 0)
    return failure("the part " + part + " is missing");
  zip_file_t* opened = zip_fopen_index(archive_, status.index, 0);
  if (opened == nullptr) return failure(part + ": " + zip_strerror(archive_));
  // The deleter holds a reference to the package, so the archive stays open while the reader
  // exists.
  const std::shared_ptr<zip_file_t> file{
      opened, [package = shared_from_this()](zip_file_t* each) { zip_fclose(each); }};
  return PartReader{[this, file, part, left = status.size]() mutable -> Result<std::string> {
    std::string piece(part_piece_bytes, '\0');
    const zip_int64_t bytes = zip_fread(file.get(), piece.data(), piece.size());
    if (bytes < 0) return failure(part + ": " + zip_file_strerror(file.get()));
    piece.resize(static_cast<std::size_t>(bytes));
    if (piece.size() > left) return failure(part + " is larger than the archive states");
    left -= piece.size();
    return piece;
  }};
}

}  // namespace mainstay::workbook
