// The additional interface through which the hub queries an adapter that exchanges files. It is
// called only on the adapter's thread. Two class names differ by one letter:
//
//   ExchangeFiles    "The exchange's files": the interface with the queries.
//   ExchangesFiles   "The adapter exchanges files": a base class of the adapter, which only hands
//                    out its ExchangeFiles object.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/status/left_files.hpp"

namespace mainstay::integration {

// A message content type that makes the file adapter decode a CSV table even if its rows contradict
// each other. The hub uses it only to find out which records a failed message refers to.
inline constexpr std::string_view keys_only_content = "text/csv; keys-only";

// The methods pass on the errors of the underlying folder. The archive is the directory to which
// the adapter moves the files that it has read.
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

// An additional base class for an adapter that exchanges files. The adapter owns the returned
// object.
class ExchangesFiles {
 public:
  virtual ~ExchangesFiles() = default;
  virtual ExchangeFiles* exchange_files() = 0;
};

// Returns null for an adapter without files.
inline ExchangeFiles* exchange_files_of(Adapter& adapter) {
  auto* exchanges = dynamic_cast<ExchangesFiles*>(&adapter);
  return exchanges == nullptr ? nullptr : exchanges->exchange_files();
}

}  // namespace mainstay::integration
