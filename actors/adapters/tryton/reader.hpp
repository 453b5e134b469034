// The inbound half of the Tryton adapter. It polls for changes, reads past rows for a backfill, and
// lists current rows for reconciliation. A model is a Tryton record type, such as a sales order,
// and a ReadModel says which of its fields and child rows to read.
//
// Tryton has no change feed, so the reader polls by modification time. The watermark is the time up
// to which rows have been read. A row's `write_date` is the start time of its transaction, so the
// row may become visible only after the watermark has passed it. Each poll therefore starts earlier
// than the watermark by an overlap, which must be longer than any transaction.
//
// Rows that were already delivered are recognized by their version. It combines Tryton's
// `_timestamp` of the row and of its child rows, such as the lines of an order. The sweep, a slow
// periodic scan of all IDs and versions, finds deletions and any changes that polling missed.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/adapters/tryton/json_rpc.hpp"
#include "actors/adapters/tryton/models.hpp"
#include "actors/adapters/tryton/position.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::tryton {

struct ReaderOptions {
  std::string adapter;  // The adapter's name, for log and error messages.
  std::vector<ReadModel> models;
  Millis overlap{60'000};
  Millis sweep{600'000};  // The pause between two sweeps. Zero disables sweeps.
  std::size_t page_rows = 200;
  // At most this many rows may vanish at once from one block of consecutive IDs in a sweep. More
  // are treated as a loss of access rights instead of as deletions. Zero disables this check.
  std::size_t deletions_max = 20;
  // The read position remembers at most this many row versions for each model.
  std::size_t seen_max = 1'000;
  // The location types that observe("stock") covers.
  std::vector<std::string> stock_types = {"storage"};
  bool related = false;  // Whether messages get the field "related", with data from linked rows.
};

class Reader {
 public:
  // `rpc` and `clock` must outlive this.
  Reader(JsonRpc& rpc, const sys::Clock& clock, ReaderOptions options);

  // Returns the next page of changed rows, one message per row. `position` is the read position
  // (position.hpp) of the previous page, or "" at the start.
  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max);
  // Returns one page of the existing rows in `range`. Here, `position` is the last ID read.
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max);
  // Returns one page of the current rows of a model, or of the stock levels if `kind` is "stock".
  // `after` is the previous page's `next`, or "" at the start.
  Result<integration::ObservedPage> observe(const std::string& kind, const std::string& after);

 private:
  struct Stamp {  // A row's ID, version and modification time, without its content.
    Id id = 0;
    std::string version;
    std::string modified;
  };
  // A complete row with its child rows.
  struct Document {
    Stamp stamp;
    json::Value value;
  };

  const ReadModel* model_of_kind(std::string_view kind) const;

  // Adds one page of the model's changed rows to `page`, and advances `at`. Here and below, `room`
  // is the number of messages that still fit in the page.
  Result<void> read_changes(const ReadModel& model, ModelPosition& at, std::size_t room,
                            integration::Page& page);
  // Fails if the rows show that the ERP's database was restored to an older state.
  Result<void> check_history(const ReadModel& model, ModelPosition& at,
                             const std::vector<Stamp>& rows, bool complete);
  // Clears the watermark (the time up to which rows have been read) if it lies in the future, so
  // that all rows are read again.
  void rewind_if_future(const ReadModel& model, ModelPosition& at, const std::string& now) const;
  // Returns the latest modification time of any row of the model.
  Result<std::string> newest(const ReadModel& model);
  // stamps() finds the rows that match the search filter `domain`, without their content.
  // documents() reads complete rows, and children() reads their child rows.
  Result<std::vector<Stamp>> stamps(const ReadModel& model, json::Value domain, std::size_t limit);
  Result<std::vector<Document>> documents(const ReadModel& model, const Ids& which);
  Result<std::map<Id, json::Value>> children(const ChildModel& child, const Ids& which);
  // Returns the entries of `fields` that the model has in this installation.
  Result<std::vector<std::string>> supported_fields(const std::string& model,
                                                    const std::vector<std::string>& fields);

  // Adds data from linked rows to `rows` (related.cpp).
  Result<void> add_related(const std::string& model, json::Array& rows);

  // The sweep (sweep.cpp). Each call of sweep() scans at most one block of consecutive IDs with
  // sweep_block(), and then moves on with next_block().
  Result<void> sweep(Position& position, std::size_t room, integration::Page& page);
  Result<bool> sweep_block(const ReadModel& model, Position& position, std::size_t room,
                           integration::Page& page);
  // These two handle rows that are missing from a block. still_there() finds the rows that have
  // only changed state. check_loss() fails if the rest seem hidden by access rights instead of
  // deleted.
  Result<Ids> still_there(const ReadModel& model, const Ids& known, const Ids& present);
  Result<void> check_loss(const ReadModel& model, const std::string& rights, std::size_t gone,
                          std::size_t known);
  Result<void> next_block(const ReadModel& model, Position& position);

  Result<integration::ObservedPage> observe_stock(const std::string& after);

  JsonRpc& rpc_;
  const sys::Clock& clock_;
  const ReaderOptions options_;
  // A cache of the field names that the ERP reports for each model.
  std::map<std::string, std::set<std::string>> fields_;
};

}  // namespace mainstay::adapters::tryton
