// The `file` adapter reads and writes CSV, JSON, NDJSON and XML files in a directory. It also reads
// Excel workbooks. See docs/integration/adapters/file.md.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/file/formats.hpp"
#include "actors/adapters/folder/folder_adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

// One [[settings.in]] table, which describes the inbound files for one message type.
struct FileIn {
  std::string type;
  std::string pattern;
  // A JSON pointer to the ordering key in the document. If it is "", the message's ID is used.
  std::string subject;
  FileForm form;
  // Whether the sender ends the last line of a CSV file, so that a file without that line break is
  // a broken upload.
  bool final_line_break = true;
};
// One [[settings.out]] table, which describes how outbound operations of one type are written.
struct FileOut {
  std::string type;
  std::string name;  // The template for the file name.
  FolderSink sink;
  FileForm form;
};
// One [[settings.observe]] table. It describes files in which the external system exports its
// current data, such as stock levels. A reconciliation reads them with observe() and compares them
// with the records.
struct FileObserve {
  std::string kind;
  std::string directory;
  std::string pattern;
  // A JSON pointer to the object's ID. If it is "", the file name and row number are used.
  std::string id;
  // Reads only the latest matching file instead of all of them.
  bool last = true;
  FileForm form;
};

struct FileAdapterOptions {
  FolderSourceOptions source;
  std::vector<FileIn> in;
  std::vector<FileOut> out;
  std::vector<FileObserve> observe;
};

class FileAdapter final : public FolderAdapter {
 public:
  // `clock` must outlive this.
  FileAdapter(std::unique_ptr<Folder> folder, const sys::Clock& clock, FileAdapterOptions options);

  void take_mappings(const integration::MappingsByType& mappings) override { mappings_ = mappings; }
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override;
  Result<std::vector<json::Value>> decode_leniently(
      const integration::RawMessage& message) override;
  std::optional<integration::MissingFact> missing_for(
      const integration::RawMessage& message) const override;
  integration::EffectResult apply(const integration::Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override;
  Result<integration::ObservedPage> observe(const std::string& kind,
                                            const std::string& after) override;
  std::optional<WallTime> observed_at() const override { return observed_at_; }

 private:
  // Returns the [[settings.in]] table whose pattern matches the file name, or nullptr. A match with
  // the exact case is preferred.
  const FileIn* in_of_name(std::string_view name) const;
  // Returns the [[settings.in]] table that produced the message, or nullptr.
  const FileIn* in_of_message(const integration::RawMessage& message) const;
  Result<std::vector<json::Value>> read_message(const integration::RawMessage& message,
                                                bool checks_cells) const;
  // Splits the content of an inbound file into messages. The base class calls it for each file.
  Result<FileMessages> split(const std::string& name, std::string content,
                             const std::string& version);
  void warn_of_missing_columns(const std::string& name, const std::vector<std::string>& columns);
  // Adds one object to `page` for each part (row or group of rows) of the file. It skips the first
  // `given` parts, which earlier pages have returned. Sets `page.next` if the page is full.
  Result<void> observe_file(const FileObserve& what, const FolderEntry& file, std::uint64_t given,
                            integration::ObservedPage& page);

  const FileAdapterOptions options_;
  // Sorts the export files by their write times, so that observe() can pick the latest file.
  ArrivalOrder export_order_;
  // The time at which the export file of the current reconciliation was written.
  std::optional<WallTime> observed_at_;
  // The mapping of each message type, which converts a document to records. decode() uses it to
  // check the values that the mapping reads.
  integration::MappingsByType mappings_;

  // The missing columns that were last logged, to avoid repeating the warning.
  std::string missing_;

  // The parser's state, which is cached so that the next page of observe() need not read the file
  // again. `stamp` is the file's fingerprint, `given` counts the parts already returned, and
  // `ahead` is the next part.
  struct BeingObserved {
    std::string file, stamp;
    std::uint64_t given = 0;
    FileParts parts;
    std::optional<FilePart> ahead;
  };
  std::optional<BeingObserved> observed_;  // The state at the end of the last page.
};

Result<std::unique_ptr<integration::Adapter>> make_file_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_file_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
