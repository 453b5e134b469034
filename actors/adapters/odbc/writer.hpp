// Writes one outbound operation (Effect) to the database exactly once. In one transaction, the
// Writer locks the operation's idempotency key, checks for proof of an earlier attempt, writes, and
// verifies that the proof exists.
//
// The proof is a row with the operation's key, a result of the configured lookup query, or a
// marker. A marker is a row in a separate table that records the operation. A document may be
// written as one header row, such as an order, and its line items. Use a Writer from one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/odbc/odbc_settings.hpp"
#include "actors/adapters/odbc/relation.hpp"

namespace mainstay::adapters::odbc {

// The constructor's arguments must outlive the Writer. apply(), lookup() and has_key() implement
// the adapter's functions of the same names.
class Writer {
 public:
  Writer(const std::string& adapter, const Write& write, const integration::Effect& effect,
         Connection& connection);

  // Performs the operation. After `deadline`, the hub may already have started another attempt. A
  // late COMMIT is therefore sent only if a lock or a marker makes that attempt wait for it.
  integration::EffectResult apply(MonotonicTime deadline);
  Result<std::optional<json::Value>> lookup();
  Result<bool> has_key();
  // Checks that the tables and columns for this type of operation exist. It ignores `effect`.
  Result<void> check_tables();

 private:
  struct Proof {
    // `same` and `other_content` mean that the key was found, with this operation's content or with
    // different content. `unrelated` means that the lookup query returned only rows without the
    // searched values.
    enum class State : std::uint8_t { none, same, other_content, unrelated };
    State state = State::none;
    // The external system's reference for the written row, which goes into the receipt.
    std::string reference = {};
    // The name of a column in which the database rounded the written number, or "".
    std::string rounded = {};
    // The marker was written before a procedure call. Only a second marker proves that the call
    // finished.
    bool is_start = false;
  };
  // Values for one row. `cells[i]` belongs to `columns[i]`.
  struct Values {
    std::vector<Column> columns;
    Row cells;
  };

  // `source` is "$key", "$subject", "$document", "$id", a JSON pointer, or the name of a field of
  // the line item `item`. `item` is null for the header.
  json::Value value_of(const std::string& source, const json::Value* item) const;
  // Converts the value of each source for its column. Fails if the database would alter a value.
  Result<Values> values_of(const Relation& table, const Sources& sources,
                           const json::Value* item) const;
  // Returns the configured columns of the header row, with any key column first.
  Sources own_columns() const;
  Result<Relation> open_table() const;
  Result<Relation> open_lines(const LineTable& lines) const;
  // Connects, and selects the date format that the operation's parameters need.
  Result<void> open_session();
  json::Value receipt_of(const Proof& proof, bool repeated) const;
  std::string content_hash() const;
  // Returns the error message for Proof::State::unrelated.
  std::string unrelated_text() const;

  // Searches for the proof with one of the next three functions, as the settings demand.
  Result<Proof> find_proof();
  // Finds the row with the operation's key. `reference` names the column for Proof::reference.
  Result<Proof> find_row(const std::string& reference);
  Result<Proof> find_marker(const std::string& marker);
  Result<Proof> find_by_lookup();

  // Fails if the write needs a transaction and the table does not support transactions.
  Result<void> check_rollback(const std::string& table);
  // Runs one of the dialect's counter queries. An empty query gives no rows.
  Result<std::vector<Row>> read_counter(std::string_view query);
  // Appends the constants to `values`, and checks that the columns' character sets can store them.
  Result<void> complete(const Relation& table, Values& values, const json::Object& constants) const;
  // Inserts one row. Returns the generated value of `id_column`, if that is given.
  Result<Cell> insert(const Relation& table, Values values, const json::Object& constants,
                      const std::string& id_column = "");
  Result<void> insert_header();
  // Inserts or replaces the header row, and then inserts the line items.
  Result<void> insert_rows();
  // `marker` is the marker's ID. `prefix` is stored before the operation's key.
  Result<void> insert_marker(const std::string& marker, std::string_view prefix);
  // Runs the configured procedure or statement.
  Result<void> call();
  // Decides whether a statement that changed no row is a success, a warning or an error.
  Result<void> check_row_count(const Rows& result);
  // Returns true if the call may commit by itself. It then gets a marker before it and a marker
  // after it, so that an interrupted call can be detected.
  bool needs_two_markers() const;
  Result<void> call_with_start_marker();
  // Begins the transaction, locks the operation's key, and searches for an earlier attempt's proof.
  Result<Proof> lock_and_find();
  // Writes the rows and any marker, and then verifies that a retry would find proof of this write.
  Result<Proof> write();
  // These two functions end the transaction, with a rollback and with a commit.
  integration::EffectResult failed(const Error& error);
  integration::EffectResult commit(integration::EffectResult result);

  // The remaining functions implement the setting 'replace', with which a later revision of a
  // document overwrites the earlier revision (replacement.cpp).
  static Result<Filter> filter_for(const Relation& table, const Values& key);
  static Failure not_replaced(const Relation& table);
  Result<bool> replace_header();  // Returns false if there is no row to replace.
  Result<void> delete_lines(const LineTable& lines, bool has_header);
  // Records which document owns the header row, and fails if another document owns it.
  Result<void> claim_header(const Values& key, bool exists);
  // Restricts the filter to the rows that may still be replaced.
  Result<Filter> replaceable(const Relation& table, Filter filter) const;

  const Write& write_;
  const integration::Effect& effect_;
  Connection& connection_;
  // A hash of the adapter's name and the operation's key. Unlike raw keys, two hashes never compare
  // as equal under any collation.
  const std::string operation_id_;
  const std::string finished_id_;  // The ID of the marker that is written after a procedure call.
  const Dialect* dialect_ = nullptr;
  // The ID that the database generated for the header row, for the source "$id".
  json::Value header_id_;
  // The database reported that the write changed no row. The receipt then carries a warning.
  bool changed_no_row_ = false;
  // The query that counts written rows before and after each insert, or "".
  std::string_view write_counter_;
};

}  // namespace mainstay::adapters::odbc
