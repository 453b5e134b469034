// Everything that an adapter can do beyond the basics in adapter.hpp. The built-in adapters use
// this interface too, and no other.
//
// Derive from ExtendedAdapter instead of Adapter, and override what you need. What the hub must
// know without creating an adapter is in capabilities.hpp. The rules about threads and durable
// state in adapter.hpp apply here too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/capabilities.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// --- Facts that only the user knows ---

// Collects the required settings that a definition lacks, so that the user learns all of them at
// once. A factory returns the error of check() after it has read all its settings. The node adds
// what the rest of the definition lacks, and does not run the adapter while any line is missing.
class MissingDeclarations {
 public:
  // The code of check()'s error, which distinguishes it from the error about an invalid setting.
  static constexpr Errc code = Errc::precondition_failed;

  // `place` is the table that lacks the setting, such as "[settings]". `advice` is a sentence that
  // explains the choice. `lines` is TOML text to start from, such as `arrival = "rename"`.
  void add(std::string_view place, std::string_view advice, std::string_view lines);
  // Adds the declarations that another object's check() has reported.
  void adopt(const Error& error);
  // Fails with `code` if a declaration is missing. The message is valid TOML with comments.
  Result<void> check() const;

 private:
  void append(const std::string& block);

  std::string text_;
};

// A setting that is needed only for some messages or operations, such as the time zone of a column.
// The hub holds that work as a dead letter, and later work with the same ordering key waits behind
// it. When the definition changes, the hub tries again. Unlike an operator's replay, that approves
// nothing.
struct MissingFact {
  // The setting's path in the definition, such as "effects.settle" or
  // "source.types.order.vanished". `mainstay doctor` reports one finding for each path.
  std::string setting;
  std::string reason;  // What has happened, and the line to add.
};

// Returns the result with which apply() holds an operation that has had no effect.
EffectResult held_for(MissingFact fact);
// Returns the setting that held_for() has named, or "".
std::string missing_setting_of(const EffectResult& result);

// --- Messages and positions ---

// Returns the version of a message whose source has a tag of its own, such as an ETag, that may
// stay the same when the content changes. `hash` covers the content, and must not contain '='.
std::string tagged_version(std::string_view hash, std::string_view tag);
// Returns the source's own version: the tag of a tagged version, or any other version unchanged.
std::string source_version(const std::string& version);

// The content type of the placeholder message for a file that cannot be read at all. Its ID is the
// file's name, and its body is the reason. Decoding it fails with that reason, so it becomes a dead
// letter. The file's real messages, "<name>" or "<name>#<n>", resolve that if they arrive later.
inline constexpr std::string_view unreadable_content = "application/x-unreadable";

// A dead letter stores a body completely only if it is UTF-8 and, as a JSON string, within this
// limit. The external system must keep any other message.
inline constexpr std::size_t letter_body_bytes_max = 750'000;
bool fits_in_letter(const std::string& body);

// The messages whose open dead letters have a truncated body.
struct TruncatedMessages {
  std::set<std::string> names;        // In the form "<id>@<version>".
  std::set<std::string> body_hashes;  // The hexadecimal xxh3_128() of each complete body.

  bool contains(const std::string& id, const std::string& version) const {
    return !names.empty() && names.contains(id + "@" + version);
  }
};

// Records the table in which the adapter leaves such a message, so that the dead letter can name
// it. The name is appended to the content type as a parameter.
void set_kept_in(RawMessage& message, std::string_view table);
// Returns the table that set_kept_in() has recorded, or "".
std::string kept_in(std::string_view content_type);

// A read position may have an extension, such as the identity of the source's history. Operators
// and older releases see the position without it. A position that an operator sets has none.
struct PositionParts {
  std::string position;
  std::string extension;
};
PositionParts split_position(std::string_view text);
std::string join_position(const PositionParts& parts);

// --- Fields of a receipt that the hub understands ---

// Explains why the operation may have had no effect. The hub still treats it as delivered, but
// creates a dead letter for an operator to review, which does not block later operations.
inline constexpr std::string_view receipt_warning = "mainstay_warning";

// Is set if the response does not prove that the operation was applied, so that the adapter has
// looked the operation up. That lookup counts towards the rate limit.
//
//   false  The lookup found the operation immediately.
//   true   The lookup has not found it yet, and the result's `detail` quotes the response. The hub
//          repeats the lookup for as long as the call can take effect. Then the operation becomes
//          a dead letter, and is not sent again.
inline constexpr const char* unconfirmed_operation = "unconfirmed_operation";

// The size of a response that the adapter could not keep.
inline constexpr const char* dropped_response_member = "body_bytes";

// --- What the hub offers to an adapter ---

// Allocates sequential numbers, such as the control numbers of EDI interchanges. A series is one
// named counter. The counters are replicated, so they continue on whichever node runs the adapter.
class Numbers {
 public:
  virtual ~Numbers() = default;

  // Starts counting a series. The call is optional, because number_of() also starts it.
  virtual Result<void> begin(const std::string& series) = 0;

  // Returns the number for `name`, which is the key of an outbound operation or the name of another
  // document. The first call allocates the series' next number, and later calls return the same
  // one. Returns nothing if the document may have been sent by a release without counters, and must
  // keep the number that it had then. Fails if the store cannot be read or written.
  virtual Result<std::optional<std::uint64_t>> number_of(const std::string& series,
                                                         const std::string& name) = 0;

  // Whether begin() or number_of() was ever called for the series, on any node.
  virtual Result<bool> has_begun(const std::string&) { return false; }
};

// A warning about a document that does not justify a dead letter, because it is old or only
// possibly wrong. `mainstay doctor` shows one finding for all notices of an adapter.
struct Notice {
  std::string kind;      // A stable code, such as "quarantined".
  std::string document;  // A record's key, or the name of a file or a table.
  // The problem and the advice for the operator. An empty text withdraws the notice. A dismissed
  // notice reappears when this text changes. It must not contain personal data, because erasure
  // does not clear notices.
  std::string detail = {};

  bool operator==(const Notice&) const = default;
};

// An adapter's access to its notices. It must not be used in decode(), and only one worker may
// report a given kind and document. A default object stores nothing.
struct NoticeBoard {
  std::function<Result<void>(const std::vector<Notice>&, std::string_view whole_kind)> sink = {};
  std::function<Result<std::vector<std::string>>(std::string_view kind)> reader = {};

  // Stores or withdraws notices. If `whole_kind` is given, all other notices of that kind are
  // withdrawn. Fails with `unavailable` if they cannot be committed.
  Result<void> report(const std::vector<Notice>& notices, std::string_view whole_kind = {}) const;
  // Returns the documents of this kind's notices that are not dismissed.
  Result<std::vector<std::string>> reported(std::string_view kind) const;
};

using MappingsByType = std::map<std::string, std::shared_ptr<const Mapping>>;

// Returns another operation of the same type that the hub has acknowledged, if it finds one.
using FindApplied = std::function<Result<std::optional<Effect>>(const Effect&)>;

// The dead letter of an inbound message.
struct Rejection {
  std::string reason;
  bool is_resolved = false;  // A retry has succeeded, or a later message has replaced this one.
};
// Returns the dead letter of the message with this type, ID and version, if it has one. Fails if
// the store cannot be read.
using FindRejection = std::function<Result<std::optional<Rejection>>(const RawMessage&)>;

// --- What an adapter tells the hub ---

struct SetupCheck {
  std::string subject;       // The object that was checked, such as a table.
  std::string problem = {};  // Empty if the check passed.
};

// The files that remain in an exchange directory.
struct LeftFiles {
  static constexpr std::size_t names_max = 10;

  std::uint64_t count = 0;
  std::uint64_t overdue = 0;  // How many of them should already have been collected.
  // A sample of the paths: the overdue ones first, and then the oldest.
  std::vector<std::string> names;
  std::string since;  // When the first of these was written.

  bool operator==(const LeftFiles&) const = default;
};

// The questions that the hub asks about the directory of an adapter that exchanges files. The
// archive is the directory to which the adapter moves the files that it has read.
class ExchangeFiles {
 public:
  virtual ~ExchangeFiles() = default;

  // Returns the inbound files that the adapter does not read, because their names match no pattern
  // or mark an unfinished upload.
  virtual Result<LeftFiles> unread() = 0;
  // Returns the outbound files that the external system has not collected.
  virtual Result<LeftFiles> uncollected() = 0;
  // Returns the file names in the archive. If `age` is given, only files at least that old are
  // listed.
  virtual Result<std::vector<std::string>> archived(std::optional<Millis> age) = 0;
  // Returns the messages of the unreadable files that no later delivery has replaced.
  virtual Result<std::vector<RawMessage>> quarantined() = 0;
  // Returns the archive file name, current or future, of each message of the last fetched page.
  virtual const std::vector<std::string>& files_of_page() const = 0;
  // Returns the number of complete inbound files that are listed but not read yet. Unlike the files
  // of unread(), they are only waiting for a later fetch.
  virtual std::uint64_t waiting() const { return 0; }
  // Is called before an undecodable message is replayed, so that the adapter can notify its sender.
  virtual Result<void> before_replay(const RawMessage&) { return {}; }
};

// An adapter with optional functions. The hub treats a plain Adapter like one that overrides none.
class ExtendedAdapter : public Adapter {
 public:
  // --- The hub calls these before the adapter's work begins. By default, they do nothing. ---

  // `numbers` outlives the adapter.
  virtual void take_numbers(Numbers& numbers);
  virtual void take_notices(const NoticeBoard& board);
  // Passes the source's mappings.
  virtual void take_mappings(const MappingsByType& mappings);
  // With `find`, an adapter can check that its lookups work, on an operation that is known to have
  // been applied. It may call `find` only during apply() and lookup().
  virtual void take_applied(const FindApplied& find);

  // --- Inbound ---

  // Returns why the last fetch() has skipped a part of the source, or "".
  virtual std::string unreadable() const;
  // Returns the fact that the settings lack for this message, if any. The hub calls it before
  // decode(), also for a dead letter, so it must depend only on the message and the settings.
  virtual std::optional<MissingFact> missing_for(const RawMessage& message) const;
  // Works like decode(), which is the default, but may skip checks. The hub uses it only to find
  // out which records a failed message refers to.
  virtual Result<std::vector<json::Value>> decode_leniently(const RawMessage& message);
  // Names the messages that acknowledge() must not let the external system delete. The hub calls it
  // before each fetch() and acknowledge().
  virtual void keep_truncated(const TruncatedMessages& messages);
  // Lets an adapter that `takes_rejections` pass dead letters on to their sender. It may call
  // `find` only during fetch() and acknowledge(). The hub calls this before the first of these, and
  // again whenever an earlier answer of `find` may have become outdated.
  virtual void take_rejections(const FindRejection& find);
  // Returns the position to save when an operator replaces `saved` with `asked`, which is the
  // default. An adapter that stores running totals in its position can carry them over.
  virtual std::string with_totals_of(const std::string& saved, const std::string& asked) const;
  // Returns the current state of those items that the poll still selects, if it `can_miss_lines`.
  // The errors are those of backfill().
  virtual Result<std::vector<RawMessage>> read_items(const std::string& type,
                                                     const std::set<std::string>& ids);
  // Returns the IDs whose items no longer exist in any status, if the poll `selects_by_status`. The
  // errors are those of backfill().
  virtual Result<std::set<std::string>> deleted_among(const std::string& type,
                                                      std::set<std::string> ids);

  // --- Outbound ---

  // Whether the external system has an operation of this type and key, with any content. By
  // default, lookup() answers that.
  virtual Result<bool> has_key(const Effect& effect);
  // Whether apply() waits for any earlier call with the same key, and then checks its outcome. Such
  // an adapter does not need the setting `settle`.
  virtual bool locks_keys() const;

  // --- Reconciliation and health ---

  // Returns the time of the state that observe() last returned, for example from a periodic export
  // file. Returns nothing if that state is current.
  virtual std::optional<WallTime> observed_at() const;
  // Returns an object that the adapter owns, or null if it exchanges no files.
  virtual ExchangeFiles* exchange_files();

  // These two inspect the external system without changing it, about once a minute. They fail if it
  // is unreachable, and with `unsupported` by default. A problem makes the adapter "misconfigured".
  //
  // Checks for conditions under which fetch() would silently miss messages.
  virtual Result<std::vector<SetupCheck>> check_source();
  // Returns one check for each type of operation. A problem makes all such operations fail.
  virtual Result<std::vector<SetupCheck>> check_destinations();

  // Tests whether this node could run the adapter while it runs elsewhere, if the kind
  // `tests_access`. It tests what differs between hosts: mounts, credential files, drivers and the
  // network. It must change nothing. Unlike probe(), it must not log in unless the user has allowed
  // that, because a login can take a session, and failed logins can lock the account.
  //
  // Errors: unsupported if there is nothing to test. Any other error means that the test has
  // failed.
  virtual Result<void> test_access();
};

// Returns the adapter itself if it is an ExtendedAdapter, and otherwise a wrapper that owns it.
std::unique_ptr<ExtendedAdapter> extended(std::unique_ptr<Adapter> adapter);

}  // namespace mainstay::integration
