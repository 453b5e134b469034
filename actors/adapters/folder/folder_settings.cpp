#include "actors/adapters/folder/folder_settings.hpp"

#include "actors/adapters/folder/local_folder.hpp"
#include "actors/adapters/folder/sftp_folder.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

namespace {

std::string take_directory(Settings& settings, std::string_view name, std::string_view otherwise) {
  std::string directory = settings.text(name, otherwise);
  while (directory.ends_with('/')) directory.pop_back();
  if (directory.empty() || directory.starts_with('/') || directory.find("..") != std::string::npos)
    settings.wrong(name, "expected a relative path inside the adapter's folder, such as " +
                             std::string{otherwise});
  return directory;
}

}  // namespace

std::unique_ptr<Folder> take_folder(Settings& settings,
                                    const integration::AdapterContext& context) {
  const auto file = [&settings, &context](std::string_view name) {
    return (std::filesystem::path{context.directory} / settings.required_text(name)).string();
  };
  if (settings.has("url")) {
    remote::SftpOptions options{settings.required_text("url"), file("key_file"),
                                file("known_hosts"), context.call_timeout};
    if (settings.has("directory"))
      settings.wrong("directory", "set either 'directory' or 'url', not both");
    const auto checked = remote::check_sftp_url(options.url);
    if (checked) return std::make_unique<SftpFolder>(std::move(options));
    settings.wrong("url", checked.error().message);
  }
  const std::string directory = settings.required_text("directory");
  return std::make_unique<LocalFolder>(std::filesystem::path{context.directory} / directory);
}

FolderSourceOptions take_source(Settings& settings) {
  FolderSourceOptions options;
  options.directory = take_directory(settings, "in_directory", options.directory);
  options.archive = take_directory(settings, "archive_directory", options.archive);
  options.quarantine = take_directory(settings, "quarantine_directory", options.quarantine);
  if (options.archive == options.directory || options.quarantine == options.directory)
    settings.wrong("archive_directory",
                   "the archive and quarantine directories must be different from the input "
                   "directory ('in_directory')");
  options.by_rename = settings.choice("arrival", "settled", {"settled", "rename"}) == "rename";
  options.by_name = settings.choice("order", "time", {"time", "name"}) == "name";
  options.settle = settings.duration("settle", "2s");
  options.file_bytes_max = static_cast<std::size_t>(settings.size("file_bytes_max", "64MiB"));
  options.stamp_in_version =
      settings.choice("identity", "content", {"content", "content_and_time"}) != "content";
  return options;
}

Result<void> require_arrival(const Settings& settings) {
  integration::MissingDeclarations missing;
  if (!settings.has("arrival"))
    missing.add("[settings]",
                R"(Say how the sender completes a file. Use "rename" if it renames or moves each )"
                R"(file into place. If it writes in place, use "settled", which takes an upload )"
                "that breaks off between two lines for a complete file.",
                R"(arrival = "rename")");
  return missing.check();
}

FolderSink take_collection(Settings& settings, FolderSink otherwise) {
  FolderSink sink = std::move(otherwise);
  sink.done = settings.text("done_directory", sink.done);
  if (!settings.has("collect_within")) return sink;
  sink.collect_within = settings.duration("collect_within", "");
  if (sink.collect_within <= Millis{0} || sink.collect_within > std::chrono::years{1})
    settings.wrong("collect_within", "expected a duration of up to a year, such as 26h");
  return sink;
}

}  // namespace mainstay::adapters
