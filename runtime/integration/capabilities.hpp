// Lets a kind of adapter state how its external system behaves. The hub acts only on these
// statements. It never looks at the name of a kind, and does not interpret its [settings].
//
// A kind derives its Capabilities from the settings of one definition, in the function that it
// gives to AdapterKinds::add(). Every statement is optional, and its default promises nothing.
// Functions in these structs must own their data, have no side effects and be thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::integration {

// How the adapter gets the messages of a type, and what remains of them in the external system.
enum class Reading : std::uint8_t {
  unstated,
  // A poll reads the current state of items, and a backfill without bounds lists them all. The hub
  // compares that list with the records from time to time, to find missed and vanished items.
  lists,
  // A poll reads the current state of items, and the adapter finds missed and vanished items by
  // itself. The hub compares them only if the definition sets `look_back`.
  scans,
  marks,     // A poll reads the pending items, and marks them as done.
  keeps,     // The messages come from a log, in which they stay.
  consumes,  // A message is gone from the external system once the hub has stored it.
  streams,   // The messages are live readings, which were never stored there.
};

// The lines that a user must add to a definition, as for MissingDeclarations::add().
struct SettingAdvice {
  std::string place;
  std::string advice;
  std::string lines;
};

// The statements about one type of inbound message.
struct MessageCapabilities {
  Reading reading = Reading::unstated;
  // A backfill can list the items that an operator has skipped by setting the read position. A
  // later resync then leaves them out.
  bool lists_skipped = false;
  // The type is polled, but the external system also pushes it. A polled message must then have a
  // state_version().
  bool is_also_pushed = false;
  // The poll selects items by their status, so an item that it no longer lists may still exist. The
  // hub asks ExtendedAdapter::deleted_among(). IDs must begin with "<type>/".
  bool selects_by_status = false;
  // The poll misses a change that affects only a document's lines. The hub rereads open documents
  // with ExtendedAdapter::read_items(). IDs must begin with "<type>/".
  bool can_miss_lines = false;
  // A message is the running total of a machine's counter. Its subject is the machine, and its ID
  // names the counting session. After a region's take-over, the hub looks for pieces that were
  // counted twice, and reports them as dead letters of the type "counter_doubt".
  bool is_session_total = false;
  // The setting without which two deliveries of the same content look like one, such as
  // "'id' in [[settings.poll]]". A contract cannot say newer = "arrival" while this is not empty.
  std::string missing_delivery_identity = {};
  // Is set if two equal events would look like one. A contract of events then needs these lines.
  std::optional<SettingAdvice> missing_event_identity = {};
  // `mainstay adapter check` may try the mapping on the first page of a backfill without bounds.
  bool can_be_sampled = false;
  // The adapter tells the sender about dead letters (ExtendedAdapter::take_rejections()). If a
  // fetch returns a rejected message's ID again, the sender has resubmitted it. The hub then tries
  // it even if it is unchanged, and its success resolves the dead letter. It needs a
  // state_version().
  bool takes_rejections = false;
};

// What a second write of the same document does in the external system.
enum class Repetition : std::uint8_t {
  unknown,   // The settings do not show it, as with a call of a procedure.
  adds,      // It adds rows or a file.
  replaces,  // It overwrites the earlier version, as an upsert does.
};

// The statements about one type of outbound operation.
struct OperationCapabilities {
  // Set this if the adapter writes only some fields of a document. It returns that part in any form
  // that can be compared and shown. The hub does not send a change that the receiver cannot see.
  std::function<json::Value(const json::Value& document)> written_part = {};
  // Returns whether nothing at all would be written of a document, as in a file without rows.
  std::function<bool(const json::Value& document)> writes_nothing = {};
  Repetition repetition = Repetition::unknown;
  // A write also deletes the lines of the earlier version.
  bool replaces_lines = false;
  // The JSON pointers of the fields that choose one of several receivers, such as a production
  // line. If they change, the hub makes sure that the job does not stay with the old receiver.
  std::vector<std::string> address_fields = {};
  // Is set if lookup() does not search by the operation's key, but by the fields at these JSON
  // pointers. Unless one of them holds the revision number, it may find an earlier revision.
  std::optional<std::vector<std::string>> lookup_fields = {};
  // The operation is a file, which lookup() no longer finds once the receiver has collected it.
  bool vanishes_when_collected = false;
  // The operation would start a production order that is only planned. The hub holds it back if the
  // order's release has been revoked.
  bool starts_planned_order = false;

  bool is_whole() const { return !written_part; }
  // Two documents look the same to the receiver if these values are equal.
  json::Value written(const json::Value& document) const {
    return written_part ? written_part(document) : document;
  }
};

// How a setting is shown to operators, if its name alone would mislead.
enum class Secrecy : std::uint8_t {
  none,        // It is harmless.
  url,         // It is a URL or a path, of which parts may be secret.
  connection,  // It is a list of name=value pairs with semicolons, of which some may be secret.
  whole,       // Everything in it may be secret.
};

// A setting that the previous release rejects, and without which some event is held.
struct EventSetting {
  std::string path;  // As in MissingFact::setting.
  std::string event;
  bool is_declared = false;
};

// What the rest of a definition does with the adapter.
struct AdapterUse {
  bool has_source = false;
  bool has_exports = false;
  bool keeps_results = false;  // An export has the setting `results`.
  std::set<std::string> operation_types = {};
};

// The tables [[settings.<name>]], of which each configures one type of message or operation.
struct TypeTables {
  std::string name;
  std::vector<std::string> types;
};

// A part of the settings for one type of operation that cannot be checked without running it.
struct UncheckedPart {
  std::string type;
  std::string name;  // For example, "procedure".
};

// For each field that the settings read, whether some document has it.
using FoundFields = std::map<std::string, bool>;

// The test of one sample file, which lies in the subdirectory "in" of a temporary `directory`.
struct FileTrial {
  std::string directory = {};
  // The kind of data for a reconciliation that the file holds, or "" if it holds messages.
  std::string observed = {};
  // The file must be read whatever its name is. Its messages then have one of `types`, if given.
  bool ignores_name = false;
  std::vector<std::string> types = {};
};

struct Capabilities {
  // --- Inbound ---

  // The statements for each message type, and for the types without an entry.
  std::map<std::string, MessageCapabilities> messages = {};
  MessageCapabilities other_messages = {};
  // The adapter can poll. Unless it marks what it reads, an old position is then enough to read all
  // changes since that position again.
  bool polls = false;
  // Besides what the adapter polls, the external system pushes messages, which may be hours late.
  bool receives_pushes = false;
  // The settings that decide which items the polls list. After they have changed, the hub does not
  // conclude by itself that a missing item has vanished.
  json::Value poll_settings = {};
  // Each message type has its own table, so the order of reading says nothing across types. The
  // rows that a full resync finds show whether such a table has been cleared.
  bool reads_types_apart = false;
  // A backfill accepts message IDs as its bounds, or a file name and an ID if `exchanges_files`.
  bool backfills_by_id = false;

  // --- Outbound ---

  // The statements for each type of operation, and for the types without an entry.
  std::map<std::string, OperationCapabilities> operations = {};
  OperationCapabilities other_operations = {};
  // The adapter detects that the external system has an operation with the same key but different
  // content, and says so with known_otherwise().
  bool compares_content = false;
  // A rejected operation has changed nothing, so a corrected mapping may produce it again.
  bool rejects_whole = false;
  // The error outcome_unknown from lookup() is final. An operator then decides about the operation.
  bool has_undecidable_lookups = false;
  // A receipt has the response in its field "body". The hub stores a long one only in the result.
  bool returns_responses = false;

  // --- Both directions ---

  // Messages and operations are files. A message's ID is then only a file name, a row number or a
  // control number, which senders reuse.
  bool exchanges_files = false;
  // The external system belongs to one trading partner. The hub reports values that no mapping
  // reads, doubts documents that would undo later changes, and reports a document of the partner's
  // own order that an export leaves out.
  bool is_trading_partner = false;
  // Every node may create the adapter just to call ExtendedAdapter::test_access(), so creating it
  // must not open a session.
  bool tests_access = false;

  // --- The settings ---

  // The settings that identify the external system, by which the hub recognizes a renamed adapter.
  // If a definition has none of them, all its settings count.
  std::vector<std::string> address_settings = {};
  // The adapter's name under which it marks what it writes, if that is not its current name.
  std::string marker_name = {};
  // The directory of the exchanged files, which should be the same share on all nodes.
  std::string directory = {};
  // The files that the settings name, and whose content must be the same on all nodes.
  std::vector<std::string> named_files = {};
  // Without a value, operators see none of the settings. With one, they see all but the secrets.
  // The hub recognizes most of these, and the map has the exceptions by name, at any depth.
  std::optional<std::map<std::string, Secrecy>> secrets = {};
  // Returns the event settings that the definition has, or may come to need.
  std::function<std::vector<EventSetting>(const AdapterUse& use)> event_settings = {};
  // Describes the other settings of the definition that the previous release rejects.
  std::vector<std::string> new_settings = {};

  // --- Checks and tests of a definition, which the user starts ---

  // With these, a check reports messages without a mapping, and operations without a destination.
  std::optional<TypeTables> message_tables = {};
  std::optional<TypeTables> operation_tables = {};
  // What ExtendedAdapter::check_destinations() leaves out.
  std::vector<UncheckedPart> unchecked_parts = {};
  // Adds the fields that the settings read from an operation of this type to `found`.
  std::function<void(const std::string& type, const json::Value& document, FoundFields& found)>
      find_fields = {};
  // Advice about these settings, which `mainstayd --check-config` prints.
  std::vector<std::string> notes = {};
  // Set this if the adapter splits files into messages. It returns the settings with which the
  // adapter reads the sample file at once, and accesses nothing outside the trial's directory.
  std::function<json::Value(json::Value settings, const FileTrial& trial)> trial_settings = {};
  // The kinds of data that observe() reads from files.
  std::set<std::string> observed_files = {};

  const MessageCapabilities& message(const std::string& type) const {
    const auto found = messages.find(type);
    return found == messages.end() ? other_messages : found->second;
  }
  const OperationCapabilities& operation(const std::string& type) const {
    const auto found = operations.find(type);
    return found == operations.end() ? other_operations : found->second;
  }
  // Whether a poll reads this type, and the hub keeps track of its items.
  bool tracks_items(const std::string& type) const;
  // Whether the adapter polls, and reading changes nothing in the external system.
  bool only_polls() const;
};

}  // namespace mainstay::integration
