// The read position of the Tryton adapter, which is stored as JSON text.
//
// For each model (a Tryton record type), it holds a watermark, which is the modification time, by
// the ERP's clock, up to which rows have been read. Each poll starts somewhat before the watermark,
// so the position also holds the versions of the rows that were delivered in that overlap. Finally,
// it holds the progress of the sweep, a periodic scan of all rows that finds missed changes and
// deletions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/tryton/values.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters::tryton {

// The version of a row that was already delivered.
struct Seen {
  std::string version;
  std::string modified;  // The modification time, in RFC 3339 format.
};

// A summary of the rows in one block of consecutive IDs, as of the last sweep.
struct SweptBlock {
  std::string hash;    // A hash of the rows' IDs and versions.
  std::string ranges;  // The rows' IDs, for example "1-17,19".
};

struct ModelPosition {
  std::string watermark;  // The modification time read up to. Empty if nothing has been read yet.
  // A poll of one model may span several pages, which are sorted by ID. This is the last ID read,
  // or 0 if no such poll is in progress.
  Id after = 0;
  std::string high;  // The watermark to adopt when that poll ends.
  // The delivered rows that are recent enough for the next poll to return them again, by ID.
  std::map<Id, Seen> seen;
  std::map<Id, SweptBlock> swept;  // The key is the block number.
};

struct SweepPosition {
  std::string model;     // The model being scanned. Empty if no sweep is running.
  Id block = 0;          // The next block to scan.
  std::size_t skip = 0;  // The number of that block's rows that were already delivered.
  // The block's hash at the time when the `skip` rows were delivered. If the hash changes, the
  // block is read again from its first row.
  std::string hash;
  std::uint64_t due_ms = 0;  // The start of the next sweep, in milliseconds since the Unix epoch.
  std::string rights;        // The ERP user's access rights at the start of this sweep.
};

struct Position {
  std::size_t turn = 0;  // The index of the model to read next.
  std::map<std::string, ModelPosition> models;
  SweepPosition sweep;
  // The ERP user's access rights at the start of the last completed sweep. If they have changed,
  // missing rows may be hidden instead of deleted. Empty if no sweep has completed.
  std::string rights;
};

// Parses the JSON text of a read position. An empty text means the initial position. Errors:
// invalid_argument.
Result<Position> parse_position(const std::string& text);
std::string to_text(const Position& position);

// Convert between a list of IDs and a text such as "1-3,7". REQUIRES: `sorted` is in ascending
// order.
std::string to_ranges(const Ids& sorted);
Ids from_ranges(std::string_view ranges);

}  // namespace mainstay::adapters::tryton
