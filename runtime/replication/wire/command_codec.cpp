// Encodes and decodes batches of commands, for both the network and the log. The schema is
// schemas/record.capnp. To "seal" a message is to add its checksum header (see seal.hpp). Each
// *_words function returns an encoded size in Cap'n Proto words of 8 bytes.
//
// A batch has one of three schemas, each of which extends the previous one:
//
//   Batch          the original format
//   AuthoredBatch  adds each command's author (cluster version 4)
//   SteppedBatch   adds range checks and steps (cluster version 5)
//
// The decoder reads all three as a SteppedBatch. A "range check" requires that the result of a list
// query is unchanged. "Steps" split a command's actions into several commits.
#include <algorithm>
#include <type_traits>

#include "runtime/base/limits.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/ranges.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/replication/wire/record_words.hpp"

namespace mainstay::wire {

namespace {

constexpr std::size_t batch_sealed_bytes_max = limits::frame_bytes_max;
// The limit for texts that have no fixed limit of their own, such as the values of dimensions.
// Their real limit depends on the state, or is checked only by the proposing node. Every replica
// must be able to decode a committed batch, so only the batch's size limits them here.
constexpr std::size_t any_text_bytes_max = batch_sealed_bytes_max;

// --- Conditions ---

std::size_t condition_words(const record::Condition& condition) {
  return words_of<schema::Condition> + condition.version_is_not.size() +
         list_words<schema::FieldCondition>(condition.fields, [](const auto& field) {
           return text_words(field.pointer) + data_words(field.equals.view());
         });
}

void write_condition(schema::Condition::Builder out, const record::Condition& condition) {
  out.setHasVersionIs(condition.version_is.has_value());
  out.setVersionIs(condition.version_is.value_or(0));
  out.setMustExist(condition.must_exist);
  out.setMustBeAbsent(condition.must_be_absent);
  if (!condition.version_is_not.empty()) {
    auto versions = out.initVersionIsNot(static_cast<unsigned>(condition.version_is_not.size()));
    for (unsigned i = 0; i < versions.size(); ++i) versions.set(i, condition.version_is_not[i]);
  }
  if (condition.fields.empty()) return;
  write_list<schema::FieldCondition>(
      out.initFields(static_cast<unsigned>(condition.fields.size())), condition.fields,
      [](schema::FieldCondition::Builder field, const record::Condition::Field& value) {
        field.setPointer(text_of(value.pointer));
        field.setEquals(data_of(value.equals.view()));
      });
}

Result<record::Condition::Field> read_field(schema::FieldCondition::Reader in,
                                            const Bytes& message) {
  record::Condition::Field field;
  TRY_ASSIGN(field.pointer, read_text(in.getPointer(), any_text_bytes_max, "pointer"));
  field.equals = slice_of(message, in.getEquals());
  return field;
}

Result<record::Condition> read_condition(schema::Condition::Reader in, const Bytes& message) {
  record::Condition condition;
  if (in.getHasVersionIs()) condition.version_is = in.getVersionIs();
  condition.must_exist = in.getMustExist();
  condition.must_be_absent = in.getMustBeAbsent();
  const auto versions = in.getVersionIsNot();
  if (versions.size() > limits::condition_versions_max)
    return fail(Errc::corrupt,
                "cannot decode a condition because it lists too many record versions");
  for (const record::Version version : versions) condition.version_is_not.push_back(version);
  TRY_ASSIGN(condition.fields,
             read_list<record::Condition::Field>(
                 in.getFields(), limits::condition_fields_max, "condition's fields",
                 [&message](auto field) { return read_field(field, message); }));
  return condition;
}

// --- The parts of a command ---

std::size_t check_words(const record::RecordCheck& check) {
  return text_words(check.collection) + text_words(check.key) + condition_words(check.condition);
}

void write_check(schema::RecordCheck::Builder out, const record::RecordCheck& check) {
  out.setCollection(text_of(check.collection));
  out.setKey(text_of(check.key));
  write_condition(out.initCondition(), check.condition);
}

Result<record::RecordCheck> read_check(schema::RecordCheck::Reader in, const Bytes& message) {
  record::RecordCheck check;
  TRY_ASSIGN(check.collection,
             read_text(in.getCollection(), limits::collection_name_bytes_max, "collection"));
  TRY_ASSIGN(check.key, read_text(in.getKey(), limits::record_key_bytes_max, "key"));
  TRY_ASSIGN(check.condition, read_condition(in.getCondition(), message));
  return check;
}

std::size_t dimension_words(const record::Dimensions::value_type& dimension) {
  return text_words(dimension.first) + text_words(dimension.second);
}

void write_dimension(schema::Dimension::Builder out, const record::Dimensions::value_type& value) {
  out.setName(text_of(value.first));
  out.setValue(text_of(value.second));
}

std::size_t balance_words(const record::BalanceCheck& check) {
  return text_words(check.collection) + words_of<schema::Decimal> +
         list_words<schema::Dimension>(check.dimensions, dimension_words);
}

void write_balance(schema::BalanceCheck::Builder out, const record::BalanceCheck& check) {
  out.setCollection(text_of(check.collection));
  write_list<schema::Dimension>(out.initDimensions(static_cast<unsigned>(check.dimensions.size())),
                                check.dimensions, write_dimension);
  write_decimal(out.initAtLeast(), check.at_least);
}

Result<record::Dimensions::value_type> read_dimension(schema::Dimension::Reader in) {
  record::Dimensions::value_type dimension;
  TRY_ASSIGN(dimension.first, read_text(in.getName(), any_text_bytes_max, "dimension"));
  TRY_ASSIGN(dimension.second, read_text(in.getValue(), any_text_bytes_max, "dimension's value"));
  return dimension;
}

Result<record::BalanceCheck> read_balance_check(schema::BalanceCheck::Reader in) {
  record::BalanceCheck check;
  TRY_ASSIGN(check.collection,
             read_text(in.getCollection(), limits::collection_name_bytes_max, "collection"));
  TRY_ASSIGN(check.dimensions, read_list<record::Dimensions::value_type>(
                                   in.getDimensions(), limits::ledger_dimensions_max,
                                   "balance's dimensions", read_dimension));
  TRY_ASSIGN(check.at_least, read_decimal(in.getAtLeast()));
  return check;
}

std::size_t range_words(const record::RangeCheck& check) {
  const record::RowRange& range = check.range;
  return text_words(range.collection) + data_words(range.match) + text_words(range.after) +
         text_words(range.index) + list_words<schema::Dimension>(range.dimensions, dimension_words);
}

void write_range(schema::RangeCheck::Builder out, const record::RangeCheck& check) {
  const record::RowRange& range = check.range;
  out.setKind(static_cast<schema::RangeKind>(range.kind));
  out.setLimit(range.limit);
  write_hash(out.initDigest(), check.digest);
  out.setCollection(text_of(range.collection));
  out.setMatch(data_of(range.match));
  out.setAfter(text_of(range.after));
  out.setIndex(text_of(range.index));
  if (range.dimensions.empty()) return;
  write_list<schema::Dimension>(out.initDimensions(static_cast<unsigned>(range.dimensions.size())),
                                range.dimensions, write_dimension);
}

static_assert(static_cast<int>(schema::RangeKind::INDEX) ==
              static_cast<int>(record::RangeKind::index));

Result<record::RangeCheck> read_range_check(schema::RangeCheck::Reader in) {
  if (in.getKind() > schema::RangeKind::INDEX)
    return fail(Errc::wrong_version,
                "cannot decode a range condition because this release does not support its type");
  record::RowRange range;
  range.kind = static_cast<record::RangeKind>(in.getKind());
  range.limit = in.getLimit();
  const auto match = in.getMatch().asChars();
  range.match.assign(match.begin(), match.end());
  TRY_ASSIGN(range.collection,
             read_text(in.getCollection(), limits::collection_name_bytes_max, "collection"));
  TRY_ASSIGN(range.after, read_text(in.getAfter(), limits::record_key_bytes_max, "key"));
  TRY_ASSIGN(range.index, read_text(in.getIndex(), limits::index_name_bytes_max, "index"));
  TRY_ASSIGN(range.dimensions, read_list<record::Dimensions::value_type>(
                                   in.getDimensions(), limits::ledger_dimensions_max,
                                   "range's dimensions", read_dimension));
  return record::RangeCheck{std::move(range), read_hash(in.getDigest())};
}

std::size_t action_words(const record::Action& action) {
  return text_words(action.collection) + text_words(action.key) + data_words(action.value.view());
}

void write_action(schema::Action::Builder out, const record::Action& action) {
  out.setKind(static_cast<schema::ActionKind>(action.kind));
  out.setCollection(text_of(action.collection));
  out.setKey(text_of(action.key));
  if (!action.value.empty()) out.setValue(data_of(action.value.view()));
}

Result<record::ActionKind> read_kind(schema::ActionKind kind) {
  if (kind > schema::ActionKind::UNDECLARE)
    return fail(Errc::wrong_version,
                "cannot decode a write operation because this release does not support its type");
  return static_cast<record::ActionKind>(kind);
}

static_assert(static_cast<int>(schema::ActionKind::UNDECLARE) ==
              static_cast<int>(record::ActionKind::undeclare));

Result<record::Action> read_action(schema::Action::Reader in, const Bytes& message) {
  record::Action action;
  TRY_ASSIGN(action.kind, read_kind(in.getKind()));
  TRY_ASSIGN(action.collection,
             read_text(in.getCollection(), limits::collection_name_bytes_max, "collection"));
  TRY_ASSIGN(action.key, read_text(in.getKey(), limits::record_key_bytes_max, "key"));
  action.value = slice_of(message, in.getValue());
  if (action.value.size() > limits::record_value_bytes_max)
    return fail(Errc::corrupt, "cannot decode a write operation because its value is too large");
  return action;
}

// --- Commands ---

// Returns the size of the command's texts and lists, without its own struct.
std::size_t command_words(const record::Command& command) {
  return text_words(command.operation) + data_words(command.author.view()) +
         list_words<schema::RecordCheck>(command.checks, check_words) +
         list_words<schema::BalanceCheck>(command.balances, balance_words) +
         list_words<schema::Action>(command.actions, action_words) +
         list_words<schema::RangeCheck>(command.ranges, range_words) +
         // A step is a 32-bit number, so two steps fit into one word.
         (command.steps.size() + 1) / 2;
}

template <class Schema>
void write_command(typename Schema::Builder out, const record::Command& command) {
  const auto size = [](const auto& items) { return static_cast<unsigned>(items.size()); };
  out.setKind(static_cast<schema::CommandKind>(command.kind));
  write_hash(out.initRequestHash(), command.request_hash);
  out.setOperation(text_of(command.operation));
  if (!command.checks.empty())
    write_list<schema::RecordCheck>(out.initChecks(size(command.checks)), command.checks,
                                    write_check);
  if (!command.balances.empty())
    write_list<schema::BalanceCheck>(out.initBalances(size(command.balances)), command.balances,
                                     write_balance);
  if (!command.actions.empty())
    write_list<schema::Action>(out.initActions(size(command.actions)), command.actions,
                               write_action);
  if constexpr (!std::is_same_v<Schema, schema::Command>) {
    if (!command.author.empty()) out.setAuthor(data_of(command.author.view()));
  }
  if constexpr (std::is_same_v<Schema, schema::SteppedCommand>) {
    if (!command.ranges.empty())
      write_list<schema::RangeCheck>(out.initRanges(size(command.ranges)), command.ranges,
                                     write_range);
    if (!command.steps.empty())
      out.setSteps(kj::arrayPtr(command.steps.data(), command.steps.size()));
  }
}

Result<record::CommandKind> read_kind(schema::CommandKind kind) {
  if (kind > schema::CommandKind::REGION)
    return fail(Errc::wrong_version,
                "cannot decode a command because this release does not support its type");
  return static_cast<record::CommandKind>(kind);
}

static_assert(static_cast<int>(schema::CommandKind::REGION) ==
              static_cast<int>(record::CommandKind::region));

Result<record::Command> read_command(schema::SteppedCommand::Reader in, const Bytes& message) {
  record::Command command;
  TRY_ASSIGN(command.kind, read_kind(in.getKind()));
  command.request_hash = read_hash(in.getRequestHash());
  TRY_ASSIGN(command.operation,
             read_text(in.getOperation(), limits::operation_id_bytes_max, "idempotency key"));
  TRY_ASSIGN(command.checks, read_list<record::RecordCheck>(
                                 in.getChecks(), limits::transaction_checks_max, "command's checks",
                                 [&message](auto check) { return read_check(check, message); }));
  TRY_ASSIGN(command.balances,
             read_list<record::BalanceCheck>(in.getBalances(), limits::transaction_checks_max,
                                             "command's balance checks", read_balance_check));
  TRY_ASSIGN(command.actions,
             read_list<record::Action>(
                 in.getActions(), limits::transaction_actions_max, "command's actions",
                 [&message](auto action) { return read_action(action, message); }));
  command.author = slice_of(message, in.getAuthor());
  TRY_ASSIGN(command.ranges,
             read_list<record::RangeCheck>(in.getRanges(), record::command_ranges_max,
                                           "command's range checks", read_range_check));
  TRY_ASSIGN(command.steps, read_list<std::uint32_t>(
                                in.getSteps(), limits::transaction_actions_max, "command's steps",
                                [](std::uint32_t start) { return Result<std::uint32_t>{start}; }));
  return command;
}

// --- Batches ---

template <class Schema, class Item>
std::string seal_batch(const record::Batch& batch) {
  const std::size_t words = words_of<Schema> + 1 + list_words<Item>(batch.commands, command_words);
  return encode_sealed<Schema>(SealKind::batch, words, [&](typename Schema::Builder out) {
    out.setOrigin(batch.origin.value);
    out.setOriginBoot(batch.origin_boot.value);
    out.setSequence(batch.sequence);
    write_list<Item>(out.initCommands(static_cast<unsigned>(batch.commands.size())), batch.commands,
                     write_command<Item>);
  });
}

// Encodes a batch without range checks and steps, in the format of the batch's cluster version.
std::string seal_without_steps(const record::Batch& batch) {
  return batch.version >= record::authors_version
             ? seal_batch<schema::AuthoredBatch, schema::AuthoredCommand>(batch)
             : seal_batch<schema::Batch, schema::Command>(batch);
}

// Encodes a batch in which some commands have range checks or `steps`, which split a command into
// several transactions. These fields need cluster version 5 (`serial_turns_version`).
//
// The version may have been lowered while such a command waited, and the older format cannot hold
// the fields. The command must not run without them, so it gets a condition that never holds, and
// is rejected. If the command is a retry of one that has already run, deduplication still returns
// the stored outcome.
std::string seal_with_steps(const record::Batch& batch) {
  if (batch.version >= record::serial_turns_version)
    return seal_batch<schema::SteppedBatch, schema::SteppedCommand>(batch);
  record::Condition never;
  never.must_exist = never.must_be_absent = true;
  record::Batch lowered = batch;
  for (record::Command& command : lowered.commands) {
    if (!has_ranges_or_steps(command)) continue;
    // The rejected command keeps only its first action, which names the record for the impossible
    // condition.
    command.actions.resize(1);
    command.checks = {{command.actions[0].collection, command.actions[0].key, never}};
  }
  return seal_without_steps(lowered);
}

Result<record::Batch> read_batch(schema::SteppedBatch::Reader in, const Bytes& message) {
  record::Batch batch;
  batch.origin = NodeId{in.getOrigin()};
  batch.origin_boot = BootId{in.getOriginBoot()};
  batch.sequence = in.getSequence();
  // The format field of the checksum header (the seal) holds the batch's cluster version.
  batch.version = format_of(message.view());
  TRY_ASSIGN(batch.commands,
             read_list<record::Command>(
                 in.getCommands(), limits::batch_commands_max, "batch's commands",
                 [&message](auto command) { return read_command(command, message); }));
  return batch;
}

Result<record::LogBatch> read_log_batch(schema::ProvenLogBatch::Reader in, const Bytes& message) {
  record::LogBatch log_batch;
  log_batch.wall_millis = in.getWallMillis();
  log_batch.proof = {in.getSteadySince(), in.getJumpedTo(), in.getConfirmed(), in.getUndoesJump()};
  for (const auto sealed : in.getBatches()) {
    TRY_ASSIGN(auto batch, decode_batch(slice_of(message, sealed)));
    log_batch.batches.push_back(std::move(batch));
  }
  return log_batch;
}

// Encodes the payload of a log entry, which is the leader's time and a list of encoded batches.
// `write_more` sets any further fields of `Schema`.
template <class Schema, class WriteMore>
std::string seal_log_batch(std::uint64_t wall_millis, const std::vector<Bytes>& encoded_batches,
                           WriteMore write_more) {
  std::size_t words = words_of<Schema> + encoded_batches.size();
  for (const Bytes& batch : encoded_batches) words += data_words(batch.view());
  return encode_sealed<Schema>(SealKind::log_batch, words, [&](typename Schema::Builder out) {
    out.setWallMillis(wall_millis);
    write_more(out);
    auto batches = out.initBatches(static_cast<unsigned>(encoded_batches.size()));
    for (unsigned i = 0; i < batches.size(); ++i)
      batches.set(i, data_of(encoded_batches[i].view()));
  });
}

}  // namespace

std::string encode(const record::Batch& batch) {
  std::string sealed = std::ranges::any_of(batch.commands, record::has_ranges_or_steps)
                           ? seal_with_steps(batch)
                           : seal_without_steps(batch);
  // The checksum header (the seal) was written with the default value in its format field. Write it
  // again with the batch's cluster version in that field.
  if (batch.version != seal_format) close_seal(SealKind::batch, sealed, batch.version);
  return sealed;
}

Result<record::Batch> decode_batch(Bytes bytes) {
  const Bytes message = aligned(std::move(bytes));
  return decode_sealed<schema::SteppedBatch, record::Batch>(
      SealKind::batch, message.view(), batch_sealed_bytes_max,
      [&message](schema::SteppedBatch::Reader in) { return read_batch(in, message); });
}

std::string encode_log_batch(std::uint64_t wall_millis, const std::vector<Bytes>& encoded_batches) {
  return seal_log_batch<schema::LogBatch>(wall_millis, encoded_batches, [](auto) {});
}

std::string encode_log_batch(std::uint64_t wall_millis, const std::vector<Bytes>& encoded_batches,
                             const record::TimeProof& proof) {
  // A proof is the leader's evidence that its time can be trusted. Without one, the entry keeps the
  // older LogBatch format.
  if (proof == record::TimeProof{}) return encode_log_batch(wall_millis, encoded_batches);
  return seal_log_batch<schema::ProvenLogBatch>(wall_millis, encoded_batches,
                                                [&proof](schema::ProvenLogBatch::Builder out) {
                                                  out.setSteadySince(proof.steady_since);
                                                  out.setJumpedTo(proof.jumped_to);
                                                  out.setConfirmed(proof.confirmed);
                                                  out.setUndoesJump(proof.undoes_jump);
                                                });
}

Result<record::LogBatch> decode_log_batch(Bytes bytes) {
  const Bytes message = aligned(std::move(bytes));
  return decode_sealed<schema::ProvenLogBatch, record::LogBatch>(
      SealKind::log_batch, message.view(), batch_sealed_bytes_max,
      [&message](schema::ProvenLogBatch::Reader in) { return read_log_batch(in, message); });
}

}  // namespace mainstay::wire
