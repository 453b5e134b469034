// Holds and parses the definition of one adapter. It comes from the file
// <adapters.directory>/<name>.toml, which is the same on every node that may run the adapter. See
// also docs/integration/hub.md. A mapping is a file of rules that converts messages to records, or
// records to outbound operations.
//
//   kind = "file"                    The kind of adapter. `library` can name a plug-in for it.
//   heartbeat = "10s"                How often the adapter's workers show that they are not stuck.
//   [settings]                       Settings that are specific to the kind.
//   [units]                          The external system's symbols for units.
//   [source]                         Inbound messages: polling, batch size and ordering.
//   [source.types.order]             The mapping or column table, and the contract, of a type.
//   [effects]                        Outbound operations: workers, rate, retries and timeouts.
//   [[export]]                       The record changes that become outbound operations.
//   [[reconcile]]                    A periodic comparison with the external system.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/contract.hpp"
#include "runtime/integration/mapping/column_table.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// How a message is handled if an earlier message with the same ordering key (its "subject") is a
// dead letter.
enum class SubjectOrder : std::uint8_t {
  latest,  // The message holds the complete state, so it replaces the dead letter.
  strict,  // The message waits until the dead letter is resolved.
};

struct SourceDefinition {
  Millis poll{1'000};
  std::size_t messages_max = 500;  // The maximum number of messages per fetch.
  SubjectOrder order = SubjectOrder::latest;
  Millis inbox_kept{14LL * 24 * 3600 * 1000};  // How long inbox rows are kept to detect duplicates.
  std::map<std::string, std::shared_ptr<const Mapping>> types;
  // The interval at which the hub rereads all items of a polled source to find changes that polling
  // has missed. If it is set, the hub applies such changes. Otherwise it only reports them.
  std::optional<Millis> look_back = {};
  std::map<std::string, Contract> contracts = {};  // The contract of each entry of `types`.

  // A dead letter can have a type that the definition lacks. Its contract is that of events, which
  // never change a record.
  const Contract& contract_of(const std::string& type) const {
    static const Contract events;
    const auto found = contracts.find(type);
    return found == contracts.end() ? events : found->second;
  }
};

// The settings for delivering outbound operations ("effects").
struct EffectsDefinition {
  std::size_t lanes = 2;  // The number of delivery workers. Ordering keys are spread over them.
  // The maximum number of calls per second over all delivery workers. 0 means no limit.
  std::uint32_t rate_per_second = 0;
  // The number of consecutive failures after which an operation becomes a dead letter. With 0, an
  // operation that certainly was not applied is retried indefinitely.
  std::uint32_t attempts_max = 0;
  Millis backoff_min{200};
  Millis backoff_max{30'000};
  std::uint32_t breaker_failures = 5;  // The consecutive failures that open the circuit breaker.
  Millis breaker_pause{5'000};  // The wait before an open circuit breaker allows one trial call.
  Millis call_timeout{10'000};
  // How long after its timeout a call with an unknown outcome may still take effect. Only the
  // user knows that, so without it such a call is never repeated.
  std::optional<Millis> settle;
};

// What an export does if a booking, such as a shipment, changes after it was sent.
enum class ChangedBookings : std::uint8_t {
  undeclared,  // The way in which the adapter writes decides (capabilities.hpp).
  send,        // The receiver replaces the earlier booking.
  hold,        // The receiver would book it again, so the change becomes a dead letter.
};

// What an export does with an order that is partly delivered before it was sent.
enum class BegunOrders : std::uint8_t {
  undeclared,  // The order is held until the user declares one of the others.
  known,       // The receiver has the order, and gets only its later changes.
  rest,        // The receiver gets what is still open.
};

struct ExportDefinition {
  std::string collection;
  std::shared_ptr<const Mapping> mapping;
  // Versions that were written earlier are not exported. Without it, a new export does not start
  // if it would send earlier bookings.
  std::optional<WallTime> since = {};
  // Whether the mapping's input is an instruction instead of the plain record. An instruction is
  // the record as prepared for one receiver, with an action and net quantities.
  bool takes_instruction = false;
  // Filters, as pairs of a JSON pointer and a value. A record is exported only if it matches
  // `where` at each pointer, and matches no pair of `except`.
  std::vector<std::pair<std::string, std::string>> where = {}, except = {};
  std::string results = {};  // The collection for the results of its operations, or "".
  ChangedBookings changed_bookings = ChangedBookings::undeclared;
  BegunOrders begun_orders = BegunOrders::undeclared;
};

struct ReconcileDefinition {
  std::string name;
  std::string kind;  // Passed to Adapter::observe().
  // Turns the observed documents into records for the comparison.
  std::shared_ptr<const Mapping> mapping;
  std::string collection;
  bool balances = false;  // Whether the collection is a ledger whose balances are compared.
  // The JSON pointers to compare. If empty, all fields that the mapping produces are compared.
  std::vector<std::string> fields;
  // Filters, as pairs of a JSON pointer (or a dimension, for balances) and a value. A record is
  // compared only if it matches `where` at each pointer, and matches no pair of `except`. Several
  // values for the same pointer are alternatives.
  std::vector<std::pair<std::string, std::string>> where, except;
  Millis every{60'000};
  Millis settle{5'000};  // Records that changed within this period are not compared yet.
  bool repair = false;   // Whether repairable discrepancies are repaired automatically.
};

// A column table of a definition, and the mapping to which it has been compiled.
struct DefinedTable {
  std::string name;  // The name of the mapping.
  ColumnTable table;
  TableMapping compiled;
};

struct AdapterDefinition {
  std::string name;
  std::string kind;
  std::string library;  // The path of the plug-in, or "" for a built-in kind.
  std::string directory;
  json::Value settings;
  // The interval of the heartbeats with which the source, the exporter and the delivery workers
  // show that they are not stuck.
  Millis heartbeat{10'000};
  std::optional<SourceDefinition> source;
  EffectsDefinition effects;
  std::vector<ExportDefinition> exports;
  std::vector<ReconcileDefinition> reconciles;
  // A hash of the definition and its mappings, with which operators can check that the nodes agree.
  std::string hash;
  std::string zone = {};   // The zone in which the adapter should preferably run, or "".
  json::Value units = {};  // Maps the external system's unit symbols to unit codes. May be null.
  // Like `hash`, but it leaves out secrets and site addresses. The code that loads the files sets
  // it.
  std::string content_hash = {};
  // The required settings outside [settings] that the file lacks. The adapter must not run while
  // one is missing.
  MissingDeclarations missing = {};
  // What the kind states for these settings. The hub asks this, and never `kind` or `settings`.
  Capabilities capabilities = {};
  std::vector<DefinedTable> tables = {};
};

// The adapters that a node can run, according to the files in its adapter directory.
struct Definitions {
  // Sorted by name. An adapter whose files are invalid keeps its last valid definition.
  std::vector<std::shared_ptr<const AdapterDefinition>> usable;
  std::map<std::string, std::string> mistakes;  // The configuration error of each invalid adapter.
  std::shared_ptr<const AdapterKinds> kinds;
};
using DefinitionsPtr = std::shared_ptr<const Definitions>;
// Returns the current definitions, and never null. Unchanged definitions keep the same pointers.
// Only one thread may call it.
using DefinitionsProvider = std::function<DefinitionsPtr()>;

// Returns the text of a mapping file that a definition names.
using ReadFile = std::function<Result<std::string>(const std::string& name)>;
// Parses a definition. `text` is the TOML file converted to JSON. Errors: invalid_argument, naming
// the file, the field and the expected value. A missing declaration is no error, but is listed in
// the result's `missing`. The result's `capabilities` come from `kinds`.
Result<AdapterDefinition> parse_definition(const std::string& name, const json::Value& text,
                                           const ReadFile& read, const AdapterKinds& kinds);

}  // namespace mainstay::integration
