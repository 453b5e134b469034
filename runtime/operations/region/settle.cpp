#include "runtime/operations/region/settle.hpp"

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/cluster/mail.hpp"

namespace mainstay::region {

namespace {

json::Value conflict_time(std::uint64_t millis) {
  return json::Value::string(time_text(WallTime{} + Millis{millis}));
}

json::Value version_value(const record::ConflictVersion& version, const record::Pairing& pairing) {
  return json::Value::object({{"region", json::Value::string(pairing.name_of(version.region))},
                              {"time", conflict_time(version.stamp.millis)},
                              {"deleted", json::Value::boolean(version.deleted)}});
}

std::optional<record::Record> live_record(const record::StateReader& view,
                                          const record::Conflict& conflict) {
  auto found = view.find_record(conflict.collection, conflict.key);
  if (found && found->tombstone) return std::nullopt;
  return found;
}

// Returns the receipt of the call that wrote the losing state of a durable actor. A turn writes
// both in one commit, so they have the same timestamp. Receipts are indexed by the time of their
// turn, and those of the 100 seconds before and after the commit are searched.
std::optional<cluster::mail::Row> losing_call(const record::StateReader& view,
                                              const record::Conflict& conflict) {
  namespace mail = cluster::mail;
  constexpr std::uint64_t period_ms = 100'000;
  constexpr std::size_t period_digits = 5;
  std::optional<mail::Row> call;
  const auto visit = [&](std::string_view, std::string_view name) {
    if (mail::address_of(name).key != conflict.key) return true;
    const auto row = view.find_record(mail::collection_of(conflict.collection), name);
    if (row && row->stamp == conflict.loser.stamp && row->origin_region == conflict.loser.region)
      call = mail::row_of(std::string{name}, row->value.view());
    return !call;
  };
  const std::uint64_t written = conflict.loser.stamp.millis;
  for (const std::uint64_t millis : {written, written - period_ms, written + period_ms}) {
    const std::string queue = mail::receipt_of({}, "", millis).queue;
    if (!call)
      mail::scan(view, conflict.collection, queue.substr(0, queue.size() - period_digits), visit);
  }
  return call;
}

json::Value call_value(const std::string& kind, const cluster::mail::Row& receipt) {
  const std::string operation{cluster::mail::address_of(receipt.name).id};
  json::Value call = json::Value::object({{"method", json::Value::string(receipt.method)},
                                          {"operation", json::Value::string(operation)}});
  cluster::mail::add_caller(call, kind, receipt);
  return call;
}

// Appends a field to the JSON text of a non-empty object.
std::string with_member(std::string object, std::string_view name, std::string_view value) {
  object.pop_back();
  return fmt::format("{},\"{}\":{}}}", object, name, value);
}

// Returns the description of a step on the conflict's record, such as "delete orders/17".
cluster::CodedText record_effect(const char* code, const record::Conflict& conflict,
                                 std::string_view verb) {
  return {code,
          {{"collection", json::Value::string(conflict.collection)},
           {"key", json::Value::string(conflict.key)}},
          fmt::format("{} {}/{}", verb, conflict.collection, conflict.key)};
}

Plan plan_of(Result<record::Command> command, const char* reason) {
  Plan plan;
  if (command)
    plan.change = *std::move(command);
  else
    plan.refusal = Refusal{reason, command.error()};
  return plan;
}

}  // namespace

json::Value conflict_value(const record::Conflict& conflict, const record::Pairing& pairing) {
  using json::Value;
  const bool has_winner = conflict.reason == record::ConflictReason::concurrent_write;
  return Value::object(
      {{"id", Value::string(conflict.id)},
       {"collection", Value::string(conflict.collection)},
       {"key", Value::string(conflict.key)},
       {"kind", Value::string(std::string{to_string(conflict.reason)})},
       {"rule", Value::string(std::string{to_string(conflict.rule)})},
       {"undecided", Value::boolean(conflict.needs_decision())},
       {"detected", conflict_time(conflict.found_millis)},
       {"expires", conflict.needs_decision()
                       ? Value{}
                       : conflict_time(conflict.found_millis + record::conflict_kept_ms)},
       {"detail", Value::string(conflict.detail)},
       {"winner", has_winner ? version_value(conflict.winner, pairing) : Value{}},
       {"loser", version_value(conflict.loser, pairing)}});
}

// The losing and the current record value are inserted as JSON text and not parsed, because as
// nested fields they could exceed the JSON depth limit.
std::string conflict_with_values(const record::StateReader& view,
                                 const record::Conflict& conflict) {
  const record::Pairing pairing = record::read_pairing(view);
  json::Value head = conflict_value(conflict, pairing);
  head.erase("loser");
  if (const auto call = losing_call(view, conflict))
    head.set("call", call_value(conflict.collection, *call));
  const Bytes lost = record::losing_value(view, conflict.id);
  const std::string loser = with_member(json::to_text(version_value(conflict.loser, pairing)),
                                        "value", lost.empty() ? "null" : lost.view());
  const auto current = live_record(view, conflict);
  return with_member(with_member(json::to_text(head), "loser", loser), "current",
                     current ? fmt::format(R"({{"version":{},"value":{}}})", current->version,
                                           current->value.view())
                             : "null");
}

Plan plan_take(const record::StateReader& view, const record::Conflict& conflict,
               std::optional<record::Version> expected) {
  Plan plan = plan_of(record::take_conflict(view, conflict.id), "not_takeable");
  const auto current = live_record(view, conflict);
  const record::Version version = current ? current->version : 0;
  if (!plan.refusal && expected && *expected != version)
    plan.refusal =
        Refusal{"record_changed",
                {Errc::precondition_failed,
                 fmt::format("{}/{} has changed since you read it. Run `mainstay conflict "
                             "show {}`, and decide again",
                             conflict.collection, conflict.key, conflict.id)}};
  plan.effects.push_back(conflict.loser.deleted ? record_effect("delete_record", conflict, "delete")
                                                : record_effect("take_version", conflict,
                                                                "write the losing version to"));
  plan.result =
      fmt::format("{}/{} {}, and the conflict is settled", conflict.collection, conflict.key,
                  conflict.loser.deleted ? "is deleted" : "now has the version that had lost");
  // A collection that has a mailbox collection holds the state of durable actors.
  if (view.find_collection(cluster::mail::collection_of(conflict.collection))) {
    plan.warnings.push_back(record_effect(
        "state_only", conflict,
        "only the state changes, so check the timers, messages and postings of the actor"));
    plan.result += ". The actor's timers are unchanged. Check them with `mainstay actor show`";
  }
  return plan;
}

Plan plan_drop(const record::StateReader& view, const record::Conflict& conflict) {
  Plan plan = plan_of(record::drop_conflict(view, conflict.id), "invalid");
  plan.effects.push_back(record_effect("drop_conflict", conflict, "delete the conflict, and keep"));
  plan.result = fmt::format("the conflict is dropped, and {}/{} is unchanged", conflict.collection,
                            conflict.key);
  return plan;
}

}  // namespace mainstay::region
