// Encodes and decodes the rows of the record store. The schema is schemas/record.capnp. Each row is
// "sealed", which means that it has a checksum header (see seal.hpp). A `words` value estimates the
// encoded size in Cap'n Proto words of 8 bytes.
//
// An Operation row is the stored outcome of a write, with which retries are answered. The schemas
// AuthoredRecord and NotedOperation extend Record and Operation by one field. They are written only
// if that field is needed, and the decoder reads the older schemas through them.
#include "runtime/base/limits.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/refusal_note.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/replication/wire/record_words.hpp"

namespace mainstay::wire {

namespace {

// A row holds either one value and a few short fields, or a transaction's list of changes.
constexpr std::size_t row_bytes_max = limits::record_value_bytes_max + 4 * limits::kib;
static_assert(limits::record_value_bytes_max + 2 * record::author_bytes_max < row_bytes_max);
constexpr std::size_t change_bytes_max =
    64 + limits::collection_name_bytes_max + limits::record_key_bytes_max;
static_assert(limits::transaction_actions_max * change_bytes_max < row_bytes_max);
// The limit for the number of index states in a collection's row. A dropped index keeps its state
// until its rows are deleted, so there can be more states than declared indexes.
constexpr std::size_t collection_indexes_max = 16 * limits::indexes_max;

// Decodes a row from a copy of its bytes. The copy is aligned, and outlives the database page.
template <class Schema, class Row, class Read>
Result<Row> decode_row(SealKind kind, std::string_view bytes, std::string_view key, Read read) {
  std::string copy{bytes};
  // tie() mixes a checksum of the key into the header, and a second call undoes that. The row's
  // checksum therefore matches only if `key` is the key that the row was encoded with.
  tie(copy, key);
  const Bytes message{std::move(copy)};
  return decode_sealed<Schema, Row>(
      kind, message.view(), row_bytes_max,
      [&message, &read](typename Schema::Reader in) { return read(in, message); });
}

template <class Schema, class Fill>
std::string encode_row(SealKind kind, std::size_t words, std::string_view key, Fill fill) {
  std::string sealed = encode_sealed<Schema>(kind, words, fill);
  tie(sealed, key);
  return sealed;
}

// --- Records ---

Result<record::Record> read_record(schema::AuthoredRecord::Reader in, const Bytes& message) {
  record::Record row;
  row.value = slice_of(message, in.getValue());
  if (row.value.size() > limits::record_value_bytes_max)
    return fail(Errc::corrupt, "cannot decode a stored record because its value is too large");
  row.version = in.getVersion();
  row.revision = in.getRevision();
  row.created_revision = in.getCreatedRevision();
  row.stamp = {in.getStampMillis(), in.getStampCounter()};
  row.origin_region = in.getOriginRegion();
  row.tombstone = in.getTombstone();
  row.author = slice_of(message, in.getAuthor());
  return row;
}

// Writes all fields except the author.
template <class Builder>
void write_stored_version(Builder out, const record::Record& row) {
  out.setVersion(row.version);
  out.setRevision(row.revision);
  out.setCreatedRevision(row.created_revision);
  out.setStampMillis(row.stamp.millis);
  out.setStampCounter(row.stamp.counter);
  out.setOriginRegion(row.origin_region);
  out.setTombstone(row.tombstone);
  if (!row.value.empty()) out.setValue(data_of(row.value.view()));
}

// --- Outcomes of operations ---

// Parses the stored error code of a rejected write. An empty name means that the write was not
// rejected. An unknown code is an error, because this release could not give a retry of the write
// its original response.
Result<std::optional<Errc>> read_refusal(capnp::Text::Reader name) {
  if (name.size() == 0) return std::optional<Errc>{};
  const std::optional<Errc> code = errc_of({name.begin(), name.size()});
  if (!code)
    return fail(Errc::wrong_version,
                "cannot decode the stored outcome of a write because this release does not support "
                "its error code");
  return code;
}

// Converts the field that says which part of a request caused its rejection.
Result<record::Part> read_part(schema::Part part) {
  if (part > schema::Part::ACTION)
    return fail(Errc::wrong_version,
                "cannot decode the stored outcome of a rejected write because this release does "
                "not recognize which part of the request was rejected");
  return static_cast<record::Part>(part);
}

static_assert(static_cast<int>(schema::Part::ACTION) == static_cast<int>(record::Part::action));

Result<record::ActionResult> read_result(schema::ActionResult::Reader in) {
  return record::ActionResult{in.getVersion(), in.getCreated(), in.getChanged()};
}

Result<record::Outcome> read_outcome(schema::NotedOperation::Reader in) {
  record::Outcome outcome;
  outcome.revision = in.getRevision();
  TRY_ASSIGN(outcome.results,
             read_list<record::ActionResult>(in.getResults(), limits::transaction_actions_max,
                                             "operation's results", read_result));
  TRY_ASSIGN(outcome.refused, read_refusal(in.getRefused()));
  TRY_ASSIGN(outcome.detail, read_text(in.getDetail(), limits::refusal_bytes_max, "detail"));
  TRY_ASSIGN(outcome.part, read_part(in.getPart()));
  outcome.position = in.getPosition();
  outcome.found_version = in.getFoundVersion();
  return outcome;
}

Result<record::Operation> read_operation(schema::NotedOperation::Reader in, const Bytes&) {
  record::Operation row;
  row.request_hash = read_hash(in.getRequestHash());
  row.recorded_millis = in.getRecordedMillis();
  TRY_ASSIGN(row.outcome, read_outcome(in));
  // From cluster version 4 on, the text of a rejection is stored in the field `note`, which the
  // state hash leaves out. Older rows store it in the field `detail`. In memory, both go into
  // `outcome.detail`, and make_detail_a_note() marks the row so that it is encoded with `note`
  // again.
  if (in.hasNote()) {
    TRY_ASSIGN(row.outcome.detail, read_text(in.getNote(), limits::refusal_bytes_max, "note"));
    record::make_detail_a_note(row);
  }
  return row;
}

// Writes all fields except the text of a rejection.
template <class Builder>
void write_operation(Builder out, const record::Operation& row) {
  const record::Outcome& outcome = row.outcome;
  write_hash(out.initRequestHash(), row.request_hash);
  out.setRecordedMillis(row.recorded_millis);
  out.setRevision(outcome.revision);
  if (!outcome.results.empty())
    write_list<schema::ActionResult>(
        out.initResults(static_cast<unsigned>(outcome.results.size())), outcome.results,
        [](schema::ActionResult::Builder result, const record::ActionResult& value) {
          result.setVersion(value.version);
          result.setCreated(value.created);
          result.setChanged(value.changed);
        });
  if (outcome.refused) out.setRefused(refusal_name(*outcome.refused));
  out.setPart(static_cast<schema::Part>(outcome.part));
  out.setPosition(outcome.position);
  out.setFoundVersion(outcome.found_version);
}

// --- Commits ---

Result<record::ChangeKind> read_kind(schema::ChangeKind kind) {
  if (kind > schema::ChangeKind::REMOVE)
    return fail(Errc::wrong_version,
                "cannot decode a stored transaction because it contains a type of change that this "
                "release does not support");
  return static_cast<record::ChangeKind>(kind);
}

static_assert(static_cast<int>(schema::ChangeKind::REMOVE) ==
              static_cast<int>(record::ChangeKind::remove));

Result<record::Change> read_change(schema::Change::Reader in) {
  record::Change change;
  TRY_ASSIGN(change.kind, read_kind(in.getKind()));
  TRY_ASSIGN(change.collection,
             read_text(in.getCollection(), limits::collection_name_bytes_max, "collection"));
  TRY_ASSIGN(change.key, read_text(in.getKey(), limits::record_key_bytes_max, "key"));
  change.version = in.getVersion();
  change.previous = in.getPrevious();
  return change;
}

void write_change(schema::Change::Builder out, const record::Change& change) {
  out.setKind(static_cast<schema::ChangeKind>(change.kind));
  out.setCollection(text_of(change.collection));
  out.setKey(text_of(change.key));
  out.setVersion(change.version);
  out.setPrevious(change.previous);
}

Result<record::Commit> read_commit(schema::Commit::Reader in, const Bytes&) {
  record::Commit row;
  row.revision = in.getRevision();
  row.stamp = {in.getStampMillis(), in.getStampCounter()};
  TRY_ASSIGN(row.operation,
             read_text(in.getOperation(), limits::operation_id_bytes_max, "idempotency key"));
  TRY_ASSIGN(row.changes,
             read_list<record::Change>(in.getChanges(), limits::transaction_actions_max,
                                       "commit's changes", read_change));
  return row;
}

// --- Collections, balances and counters ---

Result<record::IndexState> read_index(schema::IndexState::Reader in) {
  record::IndexState index;
  index.id = in.getId();
  TRY_ASSIGN(index.name, read_text(in.getName(), limits::record_key_bytes_max, "index"));
  index.ready = in.getReady();
  TRY_ASSIGN(index.built_to, read_text(in.getBuiltTo(), limits::record_key_bytes_max, "key"));
  return index;
}

void write_index(schema::IndexState::Builder out, const record::IndexState& index) {
  out.setId(index.id);
  out.setName(text_of(index.name));
  out.setReady(index.ready);
  if (!index.built_to.empty()) out.setBuiltTo(text_of(index.built_to));
}

Result<record::Collection> read_collection(schema::Collection::Reader in, const Bytes&) {
  record::Collection row;
  row.id = in.getId();
  row.declared = in.getDeclared();
  row.live = in.getLive();
  row.tombstones = in.getTombstones();
  row.bytes = in.getBytes();
  row.next_index = in.getNextIndex();
  TRY_ASSIGN(row.indexes, read_list<record::IndexState>(in.getIndexes(), collection_indexes_max,
                                                        "collection's indexes", read_index));
  return row;
}

Result<record::Balance> read_balance(schema::Balance::Reader in, const Bytes&) {
  record::Balance row;
  TRY_ASSIGN(row.quantity, read_decimal(in.getQuantity()));
  row.revision = in.getRevision();
  return row;
}

Result<record::Counters> read_counters(schema::Counters::Reader in, const Bytes&) {
  record::Counters row;
  row.applied_index = in.getAppliedIndex();
  row.applied_term = in.getAppliedTerm();
  row.revision = in.getRevision();
  row.floor = in.getFloor();
  row.stamp = {in.getStampMillis(), in.getStampCounter()};
  row.hash = read_hash(in.getHash());
  row.live_records = in.getLiveRecords();
  row.tombstones = in.getTombstones();
  row.operations = in.getOperations();
  row.history = in.getHistory();
  row.balances = in.getBalances();
  row.next_collection = in.getNextCollection();
  return row;
}

void write_counters(schema::Counters::Builder out, const record::Counters& row) {
  out.setAppliedIndex(row.applied_index);
  out.setAppliedTerm(row.applied_term);
  out.setRevision(row.revision);
  out.setFloor(row.floor);
  out.setStampMillis(row.stamp.millis);
  out.setStampCounter(row.stamp.counter);
  write_hash(out.initHash(), row.hash);
  out.setLiveRecords(row.live_records);
  out.setTombstones(row.tombstones);
  out.setOperations(row.operations);
  out.setHistory(row.history);
  out.setBalances(row.balances);
  out.setNextCollection(row.next_collection);
}

}  // namespace

std::string encode(const record::Record& row, std::string_view key) {
  const std::size_t words = words_of<schema::AuthoredRecord> + data_words(row.value.view()) +
                            data_words(row.author.view());
  if (row.author.empty())
    return encode_row<schema::Record>(SealKind::record, words, key,
                                      [&](auto out) { write_stored_version(out, row); });
  return encode_row<schema::AuthoredRecord>(SealKind::record, words, key, [&](auto out) {
    write_stored_version(out, row);
    out.setAuthor(data_of(row.author.view()));
  });
}

Result<record::Record> decode_record(std::string_view bytes, std::string_view key) {
  return decode_row<schema::AuthoredRecord, record::Record>(SealKind::record, bytes, key,
                                                            read_record);
}

std::string encode(const record::Operation& row, std::string_view key) {
  const std::size_t words =
      // The 4 words are room for the name of an error code.
      words_of<schema::NotedOperation> + 4 + text_words(row.outcome.detail) +
      list_words<schema::ActionResult>(row.outcome.results, [](const auto&) { return 0U; });
  const std::string& detail = row.outcome.detail;
  if (record::detail_is_note(row) && !detail.empty())
    return encode_row<schema::NotedOperation>(SealKind::operation, words, key, [&](auto out) {
      write_operation(out, row);
      out.setNote(text_of(detail));
    });
  return encode_row<schema::Operation>(SealKind::operation, words, key, [&](auto out) {
    write_operation(out, row);
    if (!detail.empty()) out.setDetail(text_of(detail));
  });
}

Result<record::Operation> decode_operation(std::string_view bytes, std::string_view key) {
  return decode_row<schema::NotedOperation, record::Operation>(SealKind::operation, bytes, key,
                                                               read_operation);
}

std::string encode(const record::Commit& row, std::string_view key) {
  const auto below = [](const record::Change& change) {
    return text_words(change.collection) + text_words(change.key);
  };
  const std::size_t words = words_of<schema::Commit> + text_words(row.operation) +
                            list_words<schema::Change>(row.changes, below);
  return encode_row<schema::Commit>(SealKind::commit, words, key, [&](schema::Commit::Builder out) {
    out.setRevision(row.revision);
    out.setStampMillis(row.stamp.millis);
    out.setStampCounter(row.stamp.counter);
    out.setOperation(text_of(row.operation));
    write_list<schema::Change>(out.initChanges(static_cast<unsigned>(row.changes.size())),
                               row.changes, write_change);
  });
}

Result<record::Commit> decode_commit(std::string_view bytes, std::string_view key) {
  return decode_row<schema::Commit, record::Commit>(SealKind::commit, bytes, key, read_commit);
}

std::string encode(const record::Collection& row, std::string_view key) {
  const auto below = [](const record::IndexState& index) {
    return text_words(index.name) + text_words(index.built_to);
  };
  const std::size_t words =
      words_of<schema::Collection> + list_words<schema::IndexState>(row.indexes, below);
  return encode_row<schema::Collection>(
      SealKind::collection, words, key, [&](schema::Collection::Builder out) {
        out.setId(row.id);
        out.setDeclared(row.declared);
        out.setLive(row.live);
        out.setTombstones(row.tombstones);
        out.setBytes(row.bytes);
        out.setNextIndex(row.next_index);
        if (!row.indexes.empty())
          write_list<schema::IndexState>(out.initIndexes(static_cast<unsigned>(row.indexes.size())),
                                         row.indexes, write_index);
      });
}

Result<record::Collection> decode_collection(std::string_view bytes, std::string_view key) {
  return decode_row<schema::Collection, record::Collection>(SealKind::collection, bytes, key,
                                                            read_collection);
}

std::string encode(const record::Balance& row, std::string_view key) {
  const std::size_t words = words_of<schema::Balance> + words_of<schema::Decimal>;
  return encode_row<schema::Balance>(SealKind::balance, words, key,
                                     [&](schema::Balance::Builder out) {
                                       write_decimal(out.initQuantity(), row.quantity);
                                       out.setRevision(row.revision);
                                     });
}

Result<record::Balance> decode_balance(std::string_view bytes, std::string_view key) {
  return decode_row<schema::Balance, record::Balance>(SealKind::balance, bytes, key, read_balance);
}

std::string encode(const record::Counters& row) {
  return encode_sealed<schema::Counters>(
      SealKind::counters, words_of<schema::Counters>,
      [&](schema::Counters::Builder out) { write_counters(out, row); });
}

Result<record::Counters> decode_counters(std::string_view bytes) {
  return decode_row<schema::Counters, record::Counters>(SealKind::counters, bytes, {},
                                                        read_counters);
}

}  // namespace mainstay::wire
