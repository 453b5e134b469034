#include "runtime/tool/restore/restore_write_back.hpp"

#include <utility>

#include "runtime/tool/document.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// The limits of one write-back transaction. The API allows 256 conditions and 2 MiB.
constexpr std::size_t restore_batch_records_max = 250;
constexpr std::size_t restore_batch_bytes_max = 1 << 20;

// Returns the body of a transaction that writes the earlier values. Its conditions require that no
// record has changed since it was compared.
std::string transaction_of(const std::string& collection,
                           std::span<const RecordToRestore> records) {
  json::Array conditions, operations;
  for (const RecordToRestore& one : records) {
    conditions.push_back(
        json::Value::object({{"collection", text(collection)}, {"key", text(one.key)}}));
    if (one.version == 0)
      conditions.back().set("absent", json::Value::boolean(true));
    else
      conditions.back().set("version", number(one.version));
    const json::Value then = json::parse(one.then).value_or(json::Value{});
    operations.push_back(json::Value::object(
        {{"put",
          json::Value::object(
              {{"collection", text(collection)}, {"key", text(one.key)}, {"value", then}})}}));
  }
  return json::to_text(
      json::Value::object({{"conditions", json::Value::array(std::move(conditions))},
                           {"operations", json::Value::array(std::move(operations))}}));
}

}  // namespace

Result<void> WriteBack::add(RecordToRestore record) {
  const std::size_t bytes = record.now.size() + record.then.size() + record.key.size();
  if (!records_.empty() &&
      (records_.size() == restore_batch_records_max || bytes_ + bytes > restore_batch_bytes_max))
    TRY(send());
  bytes_ += bytes;
  records_.push_back(std::move(record));
  return {};
}

Result<void> WriteBack::finish() {
  TRY(send());
  if (rejected_ == 0) return {};
  return fail(Errc::invalid_argument,
              "the command restored " + count_text(written_, "record") +
                  ", but the collection rejected " + std::to_string(rejected_) +
                  ". Write corrected values, or change the declaration and run the command again");
}

Result<void> WriteBack::send() {
  bytes_ = 0;
  const std::vector<RecordToRestore> records = std::exchange(records_, {});
  return records.empty() ? Result<void>{} : write(records);
}

// Writes the records in one transaction. If the transaction is rejected as invalid, this bisects it
// to find and skip the invalid records.
Result<void> WriteBack::write(std::span<const RecordToRestore> records) {
  const auto reply = send_write(run_, {http::Method::post, "/v1/transactions",
                                       transaction_of(collection_, records), "application/json"});
  if (reply) {
    written_ += records.size();
    return {};
  }
  const Error& why = reply.error();
  if (why.code == Errc::wrong_region && written_ == 0) return Failure{why};
  if (why.code != Errc::invalid_argument && why.code != Errc::too_large)
    return fail(why.code, why.message + ". The command restored " + count_text(written_, "record") +
                              " before this error. Run it again to restore the rest");
  if (records.size() == 1) {
    ++rejected_;
    print_notice(run_, records.front().key + " was not restored: " + why.message);
    return {};
  }
  TRY(write(records.first(records.size() / 2)));
  return write(records.subspan(records.size() / 2));
}

}  // namespace mainstay::tool
