// fetch() works in rounds. A round lists the input directory once, keeps the files that are
// complete and unread, and sorts them. Successive fetches then read these files one after another.
// A file is "settled" (complete) when it has been unchanged for the time `settle`.
//
// A "server" in this file is an SFTP server, as opposed to a local directory.
#include "actors/adapters/folder/folder_source.hpp"

#include <algorithm>

#include "actors/adapters/folder/folder_doubts.hpp"
#include "actors/adapters/folder/names.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters {

namespace {

using integration::Page;
using integration::RawMessage;

// A page ends when its message bodies reach this total size.
constexpr std::size_t page_bytes_max = 1U << 20;
// When the read position lists this many files that are not archived yet, the directory is listed
// again, so that files that no longer exist can be removed from the position.
constexpr std::size_t relist_done = 1'000;
// If the position lists more files than this, archiving must be failing, so reading pauses.
constexpr std::size_t done_max = 20'000;
// A message about an unreadable file quotes at most this many bytes of the file.
constexpr std::size_t quoted_bytes_max = 4U << 10;
// The version of the rules for counting a file's messages. It is stored in the position.
constexpr std::string_view counting_rules_version = "3";
// A backfill reads archived files in the order of their names or of their times. In the second
// case, its read position has this mark before the file name.
constexpr std::string_view by_time_mark = "/";
// One page fetches at most this many file timestamps from a server. Each needs a request.
constexpr std::size_t times_asked_max = 200;
// The position lists at most this many archived files, to check them for further writes.
constexpr std::size_t last_max = 50;
// A file that is still open for writing is read after this time, because some senders never close a
// complete file.
constexpr Millis open_file_wait_max{600'000};

Failure damaged_position() {
  return fail(Errc::invalid_argument,
              "cannot resume reading, because the saved read position is damaged or was written by "
              "a different kind of adapter");
}

// Returns the start of an unreadable file for its error message. A ZIP file, such as a workbook, is
// binary and is not quoted.
std::string quote_of(std::string_view content) {
  const bool is_zip = content.starts_with("PK\x03\x04");
  return is_zip ? "" : well_formed(beginning_of(content, quoted_bytes_max));
}

}  // namespace

struct FolderSource::Position {
  // The parsed read position. `done` lists the files that were read completely, and `last` the
  // latest ones that left `done`. The `part_` fields name the file in which the last page ended.
  std::vector<Done> done, last;
  std::string part_name, part_stamp, part_hash;
  std::size_t part_messages = 0;

  static void fields(json::Fields& f, Position& at);
};

FolderSource::FolderSource(Folder& folder, const sys::Clock& clock, FolderSourceOptions options,
                           TypeOf type_of, Split split, BeforeArchive before_archive)
    : folder_{folder},
      clock_{clock},
      options_{std::move(options)},
      type_of_{std::move(type_of)},
      split_{std::move(split)},
      before_archive_{std::move(before_archive)},
      archive_{folder_, clock_, options_},
      order_{folder_},
      archive_order_{folder_} {}

void FolderSource::report_to(const integration::NoticeBoard& notices) {
  doubts_ = std::make_shared<FolderDoubts>(folder_, clock_, *this, notices);
}

void FolderSource::Position::fields(json::Fields& f, Position& at) {
  using Words = std::vector<std::string>;
  const json::Form<Done> file_form{
      [](const Done& file) {
        Words words{file.name, file.stamp, file.hash};
        if (!file.reason.empty()) words.push_back(file.reason);
        return json::write(words);
      },
      [](const json::Value& value, Done& file) {
        const auto words = json::read<Words>(value);
        if (words.size() < 3) return false;
        file = {words[0], words[1], words[2], words.size() > 3 ? words[3] : ""};
        return true;
      }};
  const json::Form<Position> part_form{
      [](const Position& position) {
        return json::write(Words{position.part_name, position.part_stamp, position.part_hash,
                                 std::to_string(position.part_messages)});
      },
      [](const json::Value& value, Position& position) {
        const auto words = json::read<Words>(value);
        if (words.size() != 4) return false;
        const auto messages = config::parse_integer(words[3]);
        position.part_name = words[0];
        position.part_stamp = words[1];
        position.part_hash = words[2];
        position.part_messages = messages.value_or(0);
        return messages.has_value();
      }};
  const bool has_part = !at.part_name.empty();
  std::string rules{f.is_reading() ? "" : counting_rules_version};
  bool records_only = has_part;
  f.required("done", at.done, file_form);
  f.when(has_part, "part", at, part_form);
  f.when(has_part, "count", rules);
  f.optional("records_only", records_only);
  f.optional("last", at.last, file_form);
  // A position without "records_only" is from release 0.6, which also counted subtotal rows. Its
  // count could skip unread messages, so the file is read from its start.
  if (f.is_reading() && (rules != counting_rules_version || !records_only)) at.part_messages = 0;
}

Result<FolderSource::Position> FolderSource::parse(const std::string& text) {
  if (text.empty()) return Position{};
  TRY_ASSIGN(const json::Value value, json::parse(text));
  auto position = json::read_strictly<Position>(value, "position", Position::fields);
  if (!position) return damaged_position();
  return position;
}

std::string FolderSource::to_text(const Position& position) {
  return json::to_text(json::write(position, Position::fields));
}

// Returns true if the file has been unchanged for long enough to count as complete.
bool FolderSource::is_settled(const FolderEntry& entry) {
  if (options_.by_rename || options_.settle.count() == 0) return true;
  const MonotonicTime now = clock_.monotonic();
  const auto [at, first] = seen_.try_emplace(entry.name, Seen{entry.stamp, now});
  if (!first && at->second.stamp != entry.stamp) at->second = {entry.stamp, now};
  const Millis stall = watch_.is_being_written(entry.name) ? open_file_wait_max : Millis{0};
  const MonotonicTime settled = at->second.since + std::max(options_.settle, stall);
  if (settled > now) next_settled_ = std::min(next_settled_, settled);
  return settled <= now;
}

Result<bool> FolderSource::wait_for_news(Millis longest) {
  if (is_watched_ != true)
    return fail(Errc::unsupported, "this folder does not support notifications about new files");
  const auto is_ours = [this](std::string_view name) {
    return !is_unfinished(name) && type_of_(name);
  };
  const auto settled = std::chrono::ceil<Millis>(next_settled_ - clock_.monotonic());
  return watch_.wait(is_ours, std::clamp(settled, Millis{0}, longest)) || settled <= longest;
}

// Restores the original name of a file that an operator moved back from the quarantine. Such a file
// has the first digits of its content hash in its name.
void FolderSource::restore_original_name(FolderEntry& entry) {
  const auto name = name_of_archived(entry.name);
  if (!name) return;
  const std::string from = options_.directory + "/" + entry.name;
  const std::string to = options_.directory + "/" + *name;
  const auto content = folder_.read(from, options_.file_bytes_max);
  if (!content || !content_hash(*content).starts_with(digits_of_archived(entry.name))) return;
  const auto taken = folder_.exists(to);
  if (taken && !*taken && folder_.move(from, entry.stamp, to)) entry.name = *name;
}

// Renames a file whose name is not valid UTF-8, because message IDs and positions contain file
// names. Returns false if it cannot be renamed yet, in which case it must not be read.
bool FolderSource::give_utf8_name(FolderEntry& entry) {
  std::string name = utf8_name(entry.name);
  if (name == entry.name) return true;
  const std::string to = options_.directory + "/" + name;
  // An earlier file that is not archived yet may have this name.
  const auto taken = folder_.exists(to);
  if (!taken || *taken) return false;
  const auto moved = folder_.move(options_.directory + "/" + entry.name, entry.stamp, to);
  if (!moved)
    log_warn("adapter",
             "{}: the original file name is not valid UTF-8, and the file cannot be renamed: {}",
             to, moved.error().message);
  else
    entry.name = std::move(name);
  return moved.has_value();
}

// Removes the files for which `has_gone` is true from `at.done`. The latest ones stay in `at.last`,
// so that the adapter can still detect after a restart that such a file grew in the archive.
void FolderSource::forget_done(Position& at,
                               const std::function<bool(const Done& file)>& has_gone) const {
  const auto gone = std::stable_partition(at.done.begin(), at.done.end(),
                                          [&](const Done& file) { return !has_gone(file); });
  at.last.insert(at.last.end(), gone, at.done.end());
  at.done.erase(gone, at.done.end());
  const std::size_t kept = options_.by_rename ? 0 : std::min(last_max, at.last.size());
  at.last.erase(at.last.begin(), at.last.end() - static_cast<std::ptrdiff_t>(kept));
}

// Warns about files that match no pattern, because the sender may have misnamed them.
void FolderSource::warn_of_unmatched_files(const std::vector<FolderEntry>& all) {
  std::string first;
  std::size_t count = 0;
  passed_over_.clear();
  for (const FolderEntry& entry : all) {
    const bool is_temporary = is_unfinished(entry.name);
    if (entry.name.starts_with('.') || (!is_temporary && type_of_(entry.name))) continue;
    passed_over_.push_back(entry);
    if (!is_temporary && ++count == 1) first = utf8_name(entry.name);
  }
  if (count > unmatched_files_)
    log_warn("adapter", "{}: ignoring files that match no pattern ({} in total), for example '{}'",
             options_.directory, count, first);
  unmatched_files_ = count;
}

// Lists the input directory. Before that, it moves back archived files that have grown, and starts
// watching the directory for changes.
Result<std::vector<FolderEntry>> FolderSource::list_and_watch(const Position& at) {
  for (const auto* files : {&at.last, &at.done})
    for (const Done& file : *files)
      if (!watches_) archive_.watch(file.name, file.stamp, file.hash, file.reason);
  watches_ = true;
  archive_.return_what_grew();
  // The watch starts before the listing, so that no file can arrive unnoticed between the two.
  const auto path = folder_.local_path(options_.directory);
  const auto watched = path ? watch_.watch(*path) : Result<void>{};
  next_settled_ = MonotonicTime::max();
  TRY_ASSIGN(std::vector<FolderEntry> all, folder_.list(options_.directory));
  if (!watched && is_watched_ != false)
    log_warn("adapter",
             "{}. The adapter cannot watch the folder, so it checks for new files periodically",
             watched.error().message);
  is_watched_ = path && watched;
  for (FolderEntry& entry : all) restore_original_name(entry);
  if (doubts_) TRY(doubts_->review());
  return all;
}

Result<bool> FolderSource::list_anew(Position& at) {
  round_valid_ = false;
  TRY_ASSIGN(std::vector<FolderEntry> all, list_and_watch(at));
  round_.clear();
  cursor_ = 0;
  opened_.reset();
  std::set<std::pair<std::string, std::string>> present;
  for (const FolderEntry& entry : all) present.emplace(entry.name, entry.stamp);
  // A lookalike is a new file with the same name and stamp as an archived file that `at.done` still
  // lists. It is not read until a position without that entry is committed. Otherwise, reading it
  // might give the same position as the saved one, and it would never be archived.
  const bool has_lookalike = std::any_of(at.done.begin(), at.done.end(), [&](const Done& file) {
    return acknowledged_.contains(file.key()) && present.contains({file.name, file.stamp});
  });
  // Removes the archived files from `at.done`, and in a local directory also vanished files. On an
  // SFTP server, an entry stays until acknowledge() has verified that the right file was moved.
  const bool is_local = folder_.local_path(options_.directory).has_value();
  forget_done(at, [&](const Done& file) {
    return acknowledged_.contains(file.key()) ||
           (is_local && !present.contains({file.name, file.stamp}));
  });
  if (has_lookalike) return false;
  std::set<std::pair<std::string, std::string>> done;
  for (const Done& file : at.done) done.emplace(file.name, file.stamp);
  if (!at.part_name.empty() && !present.contains({at.part_name, at.part_stamp})) {
    log_warn("adapter",
             "{}: the file was replaced or removed while it was being read, so only its first "
             "messages were processed",
             at.part_name);
    at.part_name.clear();
  }
  std::erase_if(seen_, [&](const auto& seen) {
    return !present.contains({seen.first, seen.second.stamp});
  });
  warn_of_unmatched_files(all);
  std::erase_if(all, [&](const FolderEntry& entry) {
    return is_unfinished(entry.name) || done.contains({entry.name, entry.stamp}) ||
           !type_of_(entry.name) || !is_settled(entry);
  });
  if (!options_.by_name) {
    TRY_ASSIGN(const bool is_sorted,
               order_.sort(options_.directory, all, is_local ? all.size() : times_asked_max));
    if (!is_sorted) return false;
  }
  // A partly read file is finished first.
  std::stable_partition(all.begin(), all.end(),
                        [&](const FolderEntry& entry) { return entry.name == at.part_name; });
  for (FolderEntry& entry : all)
    if (give_utf8_name(entry)) round_.push_back(std::move(entry));
  return true;
}

// Returns the message that stands for an unreadable file. Its version depends on the reason, so the
// file causes no version conflict if it later becomes readable.
RawMessage FolderSource::unreadable_message(const std::string& name, const std::string& version,
                                            const std::string& reason,
                                            std::string_view quoted) const {
  const std::string type = type_of_(name).value_or("");
  RawMessage message{name, content_hash(version + reason),  type.empty() ? "unreadable" : type,
                     "",   std::string{unreadable_content}, name + ": " + reason};
  if (!quoted.empty()) message.body.append("\n").append(quoted);
  return message;
}

Result<std::vector<RawMessage>> FolderSource::quarantined() const {
  TRY_ASSIGN(const auto files, archive_.quarantined());
  std::vector<RawMessage> messages;
  for (const auto& [entry, name] : files) {
    if (!type_of_(name)) continue;
    const std::string path = options_.quarantine + "/" + entry.name;
    auto reason = folder_.read(path + ".reason", page_bytes_max);
    if (!reason && reason.error().code == Errc::not_found) continue;
    if (!reason && fails_the_folder(reason.error())) return Failure{reason.error()};
    if (!reason) reason = std::string{reason.error().message};
    if (reason->ends_with('\n')) reason->pop_back();
    const auto content = folder_.read(path, options_.file_bytes_max);
    if (!content && content.error().code == Errc::not_found) continue;
    if (!content && fails_the_folder(content.error())) return Failure{content.error()};
    // A file whose content could not be read has the hash of its stamp as its version.
    const std::string of_stamp = content_hash(entry.stamp);
    const bool was_read = content && !of_stamp.starts_with(digits_of_archived(entry.name));
    messages.push_back(unreadable_message(
        name, was_read ? archive_.version_of_archived(entry, *content) : of_stamp,
        well_formed(*reason), was_read ? quote_of(*content) : ""));
  }
  return messages;
}

Result<std::optional<FolderSource::Opened>> FolderSource::open(const std::string& path,
                                                               const std::string& name,
                                                               const std::string& stamp,
                                                               const VersionOf& version_of) {
  Opened opened;
  const auto unreadable = [&](const std::string& reason, std::string_view quoted) {
    opened.reason = well_formed(reason);
    opened.messages =
        FileMessages{std::vector{unreadable_message(name, opened.version, opened.reason, quoted)}};
    return std::optional<Opened>{std::move(opened)};
  };
  auto content = folder_.read(path, options_.file_bytes_max);
  if (!content) {
    if (content.error().code == Errc::not_found) return std::optional<Opened>{};
    if (fails_the_folder(content.error())) return Failure{content.error()};
    opened.version = content_hash(stamp);
    return unreadable(content.error().message, "");
  }
  TRY_ASSIGN(opened.version, version_of(*content));
  const std::string quoted = quote_of(*content);
  auto messages = split_(name, std::move(*content), opened.version);
  // These errors come from writing a temporary file or from storing a notice. The inbound file is
  // not at fault, so it is read again later instead of being quarantined.
  if (!messages &&
      (messages.error().code == Errc::io_error || messages.error().code == Errc::unavailable))
    return fail(Errc::unavailable, name + ": " + messages.error().message);
  if (!messages) return unreadable(messages.error().message, quoted);
  opened.messages = std::move(*messages);
  TRY(opened.messages.check(name));
  if (!opened.messages.has_more()) log_info("adapter", "{}: the file contains no messages", name);
  return std::optional<Opened>{std::move(opened)};
}

Result<void> FolderSource::prepare() {
  if (prepared_) return {};
  for (const std::string& directory : {options_.directory, options_.archive, options_.quarantine})
    TRY(folder_.make_directory(directory));
  prepared_ = true;
  return {};
}

Result<void> FolderSource::open_next() {
  const FolderEntry& entry = round_[cursor_];
  TRY_ASSIGN(opened_, open(options_.directory + "/" + entry.name, entry.name, entry.stamp,
                           [this, &entry](std::string_view content) {
                             return archive_.version_of(entry, content);
                           }));
  if (!opened_) ++cursor_;
  return {};
}

Result<Page> FolderSource::fetch(const std::string& position, std::size_t messages_max) {
  TRY(prepare());
  TRY_ASSIGN(Position at, parse(position));
  // Keeps in `acknowledged_` only the archived files that the position still lists as done.
  decltype(acknowledged_) still_listed;
  for (const Done& file : at.done)
    if (acknowledged_.contains(file.key())) still_listed.insert(file.key());
  acknowledged_ = std::move(still_listed);
  const bool continues_round = round_valid_ && position == expected_ && cursor_ < round_.size() &&
                               at.done.size() < relist_done + acknowledged_.size();
  bool has_round = true;
  if (continues_round) {
    forget_done(at, [&](const Done& file) { return acknowledged_.contains(file.key()); });
  } else {
    TRY_ASSIGN(has_round, list_anew(at));
  }
  round_valid_ = false;  // If this fetch fails, the next one must list the directory again.
  if (at.done.size() > done_max)
    return fail(Errc::unavailable,
                "reading is paused because the adapter could not move more than " +
                    std::to_string(done_max) + " processed files to the archive directory '" +
                    options_.archive + "'. See the node's log for the cause");
  Page page;
  files_of_page_.clear();
  std::size_t bytes = 0;
  while (cursor_ < round_.size() && page.messages.size() < messages_max && bytes < page_bytes_max) {
    if (!opened_) TRY(open_next());
    if (!opened_) continue;
    const FolderEntry& entry = round_[cursor_];
    FileMessages& messages = opened_->messages;
    const bool begun = at.part_name == entry.name && at.part_stamp == entry.stamp &&
                       at.part_hash == opened_->version;
    // Skips the messages that an earlier page has returned.
    while (begun && messages.taken() < at.part_messages && messages.has_more()) messages.take();
    while (messages.has_more() && page.messages.size() < messages_max && bytes < page_bytes_max) {
      page.messages.push_back(messages.take());
      bytes += page.messages.back().body.size();
    }
    files_of_page_.resize(page.messages.size(), archive_name(entry.name, opened_->version));
    TRY(messages.check(entry.name));
    if (messages.has_more()) {
      at.part_name = entry.name;
      at.part_stamp = entry.stamp;
      at.part_hash = opened_->version;
      at.part_messages = messages.taken();
      break;
    }
    at.done.push_back({entry.name, entry.stamp, opened_->version, opened_->reason});
    at.part_name.clear();
    opened_.reset();
    ++cursor_;
  }
  page.position = to_text(at);
  page.more = !has_round || cursor_ < round_.size();
  if (page.messages.empty() && position.empty() && at.done.empty()) page.position.clear();
  expected_ = page.position;
  round_valid_ = true;
  return page;
}

Result<void> FolderSource::archive_file(const Done& file) {
  std::string content;
  // `is_waiting` is false if the file was already archived, or its sender removed or replaced it.
  TRY_ASSIGN(const bool is_waiting, archive_.is_waiting(file.name, file.stamp, file.hash, content));
  if (is_waiting) {
    if (file.reason.empty() && before_archive_) TRY(before_archive_(file.name, std::move(content)));
    // An empty file has no documents to recover, so its dead letter is enough.
    if (!file.reason.empty() && doubts_ && !archive_.is_version(file.hash, file.stamp, ""))
      TRY(doubts_->quarantine(archive_name(file.name, file.hash)));
    auto moved = archive_.put(file.name, file.stamp, file.hash, file.reason);
    if (!moved && moved.error().code != Errc::not_found) return moved;
    // On an SFTP server, not_found may only mean that the file's time has changed since
    // is_waiting() read it. Returning the error makes the next acknowledge() try again.
    if (!moved && !folder_.local_path(options_.directory)) return moved;
    if (moved && !file.reason.empty())
      log_warn("adapter", "{}: moved the file to the quarantine directory {}: {}", file.name,
               options_.quarantine, file.reason);
  }
  if (!folder_.local_path(options_.directory))
    TRY(archive_.return_if_other(file.name, file.stamp, file.hash, file.reason));
  acknowledged_.insert(file.key());
  seen_.erase(file.name);
  order_.forget(file.name);
  return {};
}

Result<void> FolderSource::acknowledge(const std::string& position) {
  TRY(prepare());
  TRY_ASSIGN(const Position at, parse(position));
  Result<void> outcome;
  bool any = false;
  for (const Done& file : at.done) {
    if (acknowledged_.contains(file.key())) continue;
    any = true;
    if (auto done = archive_file(file); !done && outcome) outcome = std::move(done);
  }
  if (!any) return outcome;
  TRY(folder_.sync(options_.archive));
  TRY(folder_.sync(options_.directory));
  return outcome;
}

// Lists the archived files in the order in which they were read, starting with the file `begun`.
// Returns false if more requests to the server are needed, which the next call makes.
Result<bool> FolderSource::list_backfill(const integration::Range& range, const std::string& begun,
                                         std::vector<Archive::Archived>& files) {
  const std::string from =
      options_.by_name ? std::max(range.from, name_of_archived(begun).value_or("")) : range.from;
  TRY_ASSIGN(files, archive_.by_name([&](std::string_view name) {
    return type_of_(name) && name >= from && (range.to.empty() || name <= range.to);
  }));
  const std::size_t asked_max = folder_.local_path(options_.archive) ? SIZE_MAX : times_asked_max;
  auto is_sorted = archive_.sort_deliveries(files, asked_max);
  if (is_sorted.value_or(false) && !options_.by_name)
    is_sorted = archive_order_.sort_archived(options_.archive, files, asked_max);
  if (!is_sorted.value_or(false)) return is_sorted;
  const auto first = std::find_if(files.begin(), files.end(), [&](const Archive::Archived& file) {
    return file.entry.name == begun;
  });
  if (first != files.end()) files.erase(files.begin(), first);
  return true;
}

Result<Page> FolderSource::backfill(const integration::Range& range, const std::string& position,
                                    std::size_t messages_max) {
  TRY(prepare());
  // The position has the form "<number of messages already read>:<archived file name>".
  const std::size_t colon = position.find(':');
  std::uint64_t given = 0;
  std::string archived_before;
  if (!position.empty()) {
    TRY_ASSIGN(given, config::parse_integer(position.substr(0, colon)));
    if (colon == std::string::npos) return damaged_position();
    archived_before = position.substr(colon + 1);
  }
  // The saved position is ignored if the sort order (by name or by time) has changed.
  const std::string_view mark = options_.by_name ? "" : by_time_mark;
  const bool is_same_order = archived_before.starts_with(by_time_mark) == !options_.by_name;
  archived_before = is_same_order ? archived_before.substr(mark.size()) : "";
  std::vector<Archive::Archived> files;
  TRY_ASSIGN(const bool is_listed, list_backfill(range, archived_before, files));
  if (!is_listed) return Page{{}, position, true};
  Page page;
  files_of_page_.clear();
  page.position = position;
  std::size_t bytes = 0;
  auto interrupted = std::exchange(left_, std::nullopt);
  for (const auto& file : files) {
    const auto& entry = file.entry;
    const auto& name = file.name;
    const bool is_begun = entry.name == archived_before;
    std::optional<Opened> opened;
    if (is_begun && interrupted && interrupted->first == position)
      opened = std::move(interrupted->second);
    if (!opened) {
      TRY_ASSIGN(opened, open(options_.archive + "/" + entry.name, name, entry.stamp,
                              [this, &entry](std::string_view content) -> Result<std::string> {
                                return archive_.version_of_archived(entry, content);
                              }));
    }
    if (!opened) continue;
    FileMessages& messages = opened->messages;
    while (is_begun && messages.taken() < given && messages.has_more()) messages.take();
    while (messages.has_more()) {
      if (page.messages.size() >= messages_max || bytes >= page_bytes_max) {
        page.more = true;
        left_.emplace(page.position, *std::move(opened));
        return page;
      }
      RawMessage message = messages.take();
      page.position = std::to_string(messages.taken()).append(":").append(mark).append(entry.name);
      if (!range.type.empty() && message.type != range.type) continue;
      bytes += message.body.size();
      page.messages.push_back(std::move(message));
      files_of_page_.push_back(entry.name);
    }
    TRY(messages.check(name));
  }
  return page;
}

}  // namespace mainstay::adapters
