// In this file, an "output" is one entry of a mapping's list `records`.
#include "runtime/integration/hub/contract.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/definition_table.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/mapping/rule.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

const json::Array& outputs_of(const ContractSubject& subject) {
  return json::items_at(subject.mapping, "records");
}

bool has_operation(const ContractSubject& subject, std::string_view operation) {
  return std::ranges::any_of(outputs_of(subject), [operation](const Value& output) {
    const std::string stated = text_of(output, "operation");
    return (stated.empty() ? "put" : stated) == operation;
  });
}

bool is_posting_output(const Value& output) {
  return text_of(output, "operation") == "post";
}

bool only_posts(const ContractSubject& subject) {
  return std::ranges::all_of(outputs_of(subject), is_posting_output);
}

bool has_sequences(const ContractSubject& subject) {
  return std::ranges::all_of(outputs_of(subject), [](const Value& output) {
    return is_posting_output(output) || output.find("sequence") != nullptr;
  });
}

const MessageCapabilities& capabilities_for(const ContractSubject& subject) {
  return subject.definition.capabilities.message(subject.type);
}

// Returns false if the rule certainly produces no value at these steps of a JSON pointer. A rule
// that copies or computes a value may produce anything.
bool may_produce(const Value& rule, std::span<const std::string> steps) {
  if (steps.empty()) return true;
  const auto produces_rest = [steps](const Value& part) {
    return may_produce(part, steps.subspan(1));
  };
  const bool wants_item = steps[0] == "*" || is_whole_number(steps[0]);
  if (rule.is(json::Type::array))
    return wants_item && std::ranges::any_of(rule.items(), produces_rest);
  if (!rule.is(json::Type::object)) return true;
  if (rule.find("$each") != nullptr && rule.find("value") != nullptr)
    return wants_item && produces_rest(*rule.find("value"));
  return std::ranges::any_of(rule.members(), [&](const json::Member& member) {
    return member.first.starts_with('$') ||
           (member.first == steps[0] && produces_rest(member.second));
  });
}

bool may_write(const ContractSubject& subject, const std::string& pointer) {
  const std::vector<std::string> steps = rules::steps_of(pointer);
  return std::ranges::any_of(outputs_of(subject), [&steps](const Value& output) {
    const Value* value = output.find("value");
    return value != nullptr && !is_posting_output(output) && may_produce(*value, steps);
  });
}

Contract::Messages read_messages(DefinitionTable& table, const ContractSubject& subject) {
  const std::string word = table.text("messages", "");
  if (word == "events") {
    if (has_operation(subject, "remove"))
      table.problem("messages", "events never change, but the mapping removes records");
    return Contract::Messages::events;
  }
  if (word != "states" && word != "changes")
    table.problem("messages", R"(expected "states", "changes" or "events")");
  if (only_posts(subject))
    table.problem("messages", R"(the mapping only posts entries, so expected "events")");
  if (word == "changes" && has_operation(subject, "put"))
    table.problem("messages", R"("changes" needs the operation "merge" in the mapping)");
  return word == "changes" ? Contract::Messages::changes : Contract::Messages::states;
}

Contract::Newer read_newer(DefinitionTable& table, const ContractSubject& subject) {
  const std::string word = table.text("newer", "");
  if (word == "sequence") {
    if (!has_sequences(subject))
      table.problem("newer", R"("sequence" needs a 'sequence' in each record of the mapping)");
    return Contract::Newer::sequence;
  }
  if (word != "arrival") table.problem("newer", R"(expected "sequence" or "arrival")");
  // Without an identity, the third of the states A, B, A is dropped as a duplicate of the first.
  if (const std::string& setting = capabilities_for(subject).missing_delivery_identity;
      !setting.empty())
    table.problem("newer", R"("arrival" needs an identity for each delivery. Set )" + setting);
  return Contract::Newer::arrival;
}

std::vector<std::string> read_fixed(DefinitionTable& table, const ContractSubject& subject) {
  std::vector<std::string> pointers = table.texts("fixed");
  for (const std::string& pointer : pointers) {
    if (pointer.empty() || !json::check_pointer(pointer))
      table.problem("fixed", "'" + pointer + "' is not a JSON pointer such as \"/lines/*/item\"");
    else if (rules::steps_of(pointer).front() == "origin")
      table.problem("fixed", "'" + pointer + "' describes the message, and not the document");
    else if (!may_write(subject, pointer))
      table.problem("fixed", "the mapping writes no field '" + pointer + "'");
  }
  return pointers;
}

Contract::Vanished read_vanished(DefinitionTable& table, const ContractSubject& subject) {
  if (table.find("vanished") == nullptr) return Contract::Vanished::undeclared;
  if (capabilities_for(subject).reading != Reading::lists)
    table.problem("vanished", "applies only to a poll that lists all items, without 'done'");
  const std::string word = table.text("vanished", "");
  if (word == "cancelled") return Contract::Vanished::cancelled;
  if (word != "finished") table.problem("vanished", R"(expected "cancelled" or "finished")");
  return Contract::Vanished::finished;
}

// Returns the fields in which a second shipment or receipt under the same number would differ.
std::vector<std::string> fields_of_moved_goods(const ContractSubject& subject) {
  for (const Value& output : outputs_of(subject)) {
    const char* moved = moved_field(text_of(output, "collection"));
    if (moved == nullptr) continue;
    std::vector<std::string> fields{"/order", "/lines/*/item", fmt::format("/lines/*/{}", moved)};
    std::erase_if(fields, [&](const std::string& field) { return !may_write(subject, field); });
    return fields;
  }
  return {};
}

std::string toml_string(const std::string& text) {
  return json::to_text(Value::string(text));
}

std::string toml_key(const std::string& name) {
  const auto is_bare = [](char c) { return is_alphanumeric(c) || c == '_'; };
  return !name.empty() && std::ranges::all_of(name, is_bare) ? name : toml_string(name);
}

}  // namespace

Contract read_contract(DefinitionTable& table, const ContractSubject& subject) {
  Contract contract;
  contract.messages = read_messages(table, subject);
  if (contract.messages != Contract::Messages::events) {
    contract.newer = read_newer(table, subject);
    contract.fixed = read_fixed(table, subject);
    contract.vanished = read_vanished(table, subject);
    return contract;
  }
  for (const char* name : {"newer", "fixed", "vanished"})
    if (table.find(name) != nullptr) table.problem(name, "does not apply to events");
  return contract;
}

void require_event_identity(const ContractSubject& subject, MissingDeclarations& missing) {
  const auto& needed = capabilities_for(subject).missing_event_identity;
  if (!needed) return;
  missing.add(needed->place,
              fmt::format("Say what tells two equal events of type '{}' apart. {}", subject.type,
                          needed->advice),
              needed->lines);
}

std::string draft_contract(const ContractSubject& subject, const std::string& mapping_file) {
  std::string text = fmt::format("[source.types.{}]\nmapping = {}\n", toml_key(subject.type),
                                 toml_string(mapping_file));
  if (only_posts(subject)) return text + "messages = \"events\"";
  const bool merges_lines = std::ranges::all_of(
      outputs_of(subject), [](const Value& output) { return output.find("lists") != nullptr; });
  text += fmt::format("messages = \"{}\"\n", merges_lines ? "changes" : "states");
  if (has_sequences(subject)) {
    text += "newer = \"sequence\"";
  } else {
    const std::string& setting = capabilities_for(subject).missing_delivery_identity;
    text += "newer = \"arrival\"" + (setting.empty() ? "" : "  # Also set " + setting + ".");
  }
  const std::vector<std::string> fixed = fields_of_moved_goods(subject);
  if (!fixed.empty()) text += fmt::format("\nfixed = [\"{}\"]", fmt::join(fixed, "\", \""));
  return text;
}

}  // namespace mainstay::integration
