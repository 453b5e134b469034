#include "runtime/cluster/dead_letters.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::cluster::dead_letters {

namespace {

using json::Value;

constexpr const char* declaration = R"({"description":"Changes that services could not process"})";
constexpr std::size_t id_bytes_max = 48;

// Converts a letter's ID to the ORDER part of its key. An ID is "REVISION-POSITION", such as
// "812-3", and identifies the failed change. For a service that runs on every node, "-NODE"
// follows.
//
// The result joins the revision, padded to 20 digits, and the position, padded to 5, so that keys
// sort in the order of the changes. The "-NODE" suffix is kept.
std::string order_of(const std::string& id) {
  const std::size_t first = std::min(id.find('-'), id.size());
  const std::size_t second = std::min(id.find('-', first + 1), id.size());
  return fmt::format("{:0>20}{:0>5}{}", id.substr(0, first),
                     id.substr(first, second - first).erase(0, 1), id.substr(second));
}

std::string key_of(const Letter& letter, const char* part = "") {
  return letter.service + part + "/" + order_of(letter.id());
}

void letter_fields(json::Fields& f, Letter& letter) {
  f.write_only("id", letter.id());
  f("service", letter.service);
  std::string state = letter.is_retrying ? "retrying" : "parked";
  f("state", state);
  if (f.is_reading()) letter.is_retrying = state == "retrying";
  f("collection", letter.change.collection);
  f("key", letter.change.key);
  f("version", letter.change.version);
  f("removed", letter.change.removed);
  f("revision", letter.change.revision);
  f("position", letter.change.position);
  f("changed_at", letter.change.time);
  f("failed_at", letter.failed_at);
  f("attempts", letter.attempts);
  f("error", letter.error);
  f.optional("node", letter.node);
}

std::optional<Letter> letter_in(const record::Record& stored) {
  if (stored.tombstone) return std::nullopt;
  const auto row = json::parse(stored.value.view());
  if (!row) return std::nullopt;
  Letter letter = json::read<Letter>(*row, letter_fields);
  letter.version = stored.version;
  return letter;
}

record::Condition unchanged(const Letter& letter) {
  record::Condition condition;
  condition.version_is = letter.version;
  return condition;
}

}  // namespace

std::string Letter::id() const {
  const std::string id = fmt::format("{}-{}", change.revision, change.position);
  return node == 0 ? id : fmt::format("{}-{}", id, node);
}

Value to_value(const Letter& letter) {
  return json::write(letter, letter_fields);
}

void scan(const record::StateReader& view, const std::string& service, const std::string& after,
          const std::function<bool(Letter)>& visit) {
  const std::string prefix = service + "/";
  view.scan_records(collection, prefix, after.empty() ? "" : prefix + order_of(after),
                    [&visit](std::string_view, const record::Record& stored) {
                      auto letter = letter_in(stored);
                      return !letter || visit(*std::move(letter));
                    });
}

std::size_t count(const record::StateReader& view, const std::string& service) {
  std::size_t found = mail::count_dead(view, service);
  view.scan_records(collection, service + "/", "",
                    [&found](std::string_view, const record::Record& stored) {
                      found += stored.tombstone ? 0 : 1;
                      return true;
                    });
  return found;
}

bool is_id(const std::string& text) {
  return text.size() <= id_bytes_max && text.find('-') != std::string::npos &&
         text.find_first_not_of("0123456789-") == std::string::npos;
}

Result<Letter> find(const record::StateReader& view, const std::string& service,
                    const std::string& id) {
  if (is_id(id))
    if (const auto stored = view.find_record(collection, service + "/" + order_of(id)))
      if (auto letter = letter_in(*stored); letter && letter->id() == id) return *std::move(letter);
  return fail(Errc::not_found,
              fmt::format("service '{0}' has no dead letter '{1}'. To list its dead letters, run "
                          "`mainstay service dead-letters {0}`",
                          service, id));
}

Letter with_values(const record::StateReader& view, Letter letter) {
  letter.change.value =
      record::find_value(view, collection, key_of(letter, "#value")).value_or(Value{});
  letter.change.previous = record::find_value(view, collection, key_of(letter, "#previous"));
  return letter;
}

record::Revision last_retry(const record::StateReader& view, const std::string& service) {
  const auto stored = view.find_record(collection, service + "#retry");
  return stored ? stored->revision : 0;
}

std::vector<record::Command> creation(const record::StateReader& view, const Letter& letter) {
  std::vector<record::Command> commands;
  if (!view.find_collection(collection))
    commands.push_back(record::declare_rows(collection, declaration));
  // The previous value gets its own command, because both values together can exceed the size limit
  // of a transaction.
  if (letter.change.previous)
    commands.push_back(record::single(
        record::put_action(collection, key_of(letter, "#previous"), *letter.change.previous)));
  record::Command& last = commands.emplace_back();
  last.actions.push_back(
      record::put_action(collection, key_of(letter, "#value"), letter.change.value));
  last.actions.push_back(record::put_action(collection, key_of(letter), to_value(letter)));
  return commands;
}

record::Command update(const Letter& letter) {
  return record::single(record::put_action(collection, key_of(letter), to_value(letter)),
                        unchanged(letter));
}

record::Command retry(Letter letter) {
  letter.is_retrying = true;
  record::Command command = update(letter);
  command.actions.push_back(
      record::put_action(collection, letter.service + "#retry", Value::string(letter.id())));
  return command;
}

record::Command removal(const record::StateReader& view, const Letter& letter) {
  record::Command command =
      record::single(record::remove_action(collection, key_of(letter)), unchanged(letter));
  for (const char* part : {"#value", "#previous"})
    if (const auto stored = view.find_record(collection, key_of(letter, part));
        stored && !stored->tombstone)
      command.actions.push_back(record::remove_action(collection, key_of(letter, part)));
  return command;
}

}  // namespace mainstay::cluster::dead_letters
