#include "actors/adapters/tryton/position.hpp"

#include "runtime/base/json_members.hpp"

namespace mainstay::adapters::tryton {

using json::Type;
using json::Value;

namespace {

constexpr std::int64_t position_version = 1;
// Limits the expansion of one ID range. The adapter never writes a range this large.
constexpr Id range_ids_max = 100'000;

Id number_member(const Value& value, std::string_view name) {
  const Value* found = json::find(value, name, Type::number);
  return found == nullptr ? 0 : leading_number<Id>(found->text());
}

ModelPosition parse_model(const Value& value) {
  ModelPosition model;
  model.watermark = text_of(value, "watermark");
  model.after = number_member(value, "after");
  model.high = text_of(value, "high");
  // The JSON object "seen" maps a row's ID to [version, modification time]. The object "swept" maps
  // a block number to [hash, ID ranges].
  if (const Value* seen = json::find(value, "seen", Type::object))
    for (const auto& [id, of] : seen->members())
      model.seen[leading_number<Id>(id)] = {text_at(of, "/0"), text_at(of, "/1")};
  if (const Value* swept = json::find(value, "swept", Type::object))
    for (const auto& [block, of] : swept->members())
      model.swept[leading_number<Id>(block)] = {text_at(of, "/0"), text_at(of, "/1")};
  return model;
}

Value to_value(const ModelPosition& model) {
  Value value = object({{"watermark", text(model.watermark)}});
  if (model.after != 0) value.set("after", integer(model.after));
  if (!model.high.empty()) value.set("high", text(model.high));
  Value seen = Value::object();
  for (const auto& [id, of] : model.seen)
    seen.set(std::to_string(id), list({text(of.version), text(of.modified)}));
  if (!model.seen.empty()) value.set("seen", std::move(seen));
  Value swept = Value::object();
  for (const auto& [block, of] : model.swept)
    swept.set(std::to_string(block), list({text(of.hash), text(of.ranges)}));
  if (!model.swept.empty()) value.set("swept", std::move(swept));
  return value;
}

Value to_value(const SweepPosition& sweep) {
  Value value = object({{"model", text(sweep.model)},
                        {"block", integer(sweep.block)},
                        {"skip", integer(static_cast<std::int64_t>(sweep.skip))},
                        {"hash", text(sweep.hash)},
                        {"due_ms", integer(static_cast<std::int64_t>(sweep.due_ms))}});
  if (!sweep.rights.empty()) value.set("rights", text(sweep.rights));
  return value;
}

}  // namespace

Result<Position> parse_position(const std::string& text) {
  Position position;
  if (text.empty()) return position;
  TRY_ASSIGN(const Value value, json::parse(text));
  if (number_member(value, "version") != position_version)
    return fail(Errc::invalid_argument,
                "cannot resume reading, because the saved read position is damaged or was written "
                "by a different kind of adapter");
  position.turn = static_cast<std::size_t>(number_member(value, "turn"));
  if (const Value* models = json::find(value, "models", Type::object))
    for (const auto& [name, of] : models->members()) position.models[name] = parse_model(of);
  position.rights = text_of(value, "rights");
  if (const Value* sweep = json::find(value, "sweep", Type::object)) {
    position.sweep.model = text_of(*sweep, "model");
    position.sweep.block = number_member(*sweep, "block");
    position.sweep.skip = static_cast<std::size_t>(number_member(*sweep, "skip"));
    position.sweep.hash = text_of(*sweep, "hash");
    position.sweep.due_ms = static_cast<std::uint64_t>(number_member(*sweep, "due_ms"));
    position.sweep.rights = text_of(*sweep, "rights");
  }
  return position;
}

std::string to_text(const Position& position) {
  Value models = Value::object();
  for (const auto& [name, model] : position.models) models.set(name, to_value(model));
  Value value = object({{"version", integer(position_version)},
                        {"turn", integer(static_cast<std::int64_t>(position.turn))},
                        {"models", std::move(models)},
                        {"sweep", to_value(position.sweep)}});
  if (!position.rights.empty()) value.set("rights", text(position.rights));
  return json::to_text(value);
}

std::string to_ranges(const Ids& sorted) {
  std::string ranges;
  for (std::size_t at = 0; at < sorted.size();) {
    std::size_t end = at;
    while (end + 1 < sorted.size() && sorted[end + 1] == sorted[end] + 1) ++end;
    if (!ranges.empty()) ranges += ',';
    ranges += std::to_string(sorted[at]);
    if (end > at) ranges += "-" + std::to_string(sorted[end]);
    at = end + 1;
  }
  return ranges;
}

Ids from_ranges(std::string_view ranges) {
  Ids all;
  while (!ranges.empty()) {
    const auto comma = ranges.find(',');
    const std::string_view range = ranges.substr(0, comma);
    const auto dash = range.find('-');
    const Id first = leading_number<Id>(range.substr(0, dash));
    const Id last =
        dash == std::string_view::npos ? first : leading_number<Id>(range.substr(dash + 1));
    for (Id id = first; id <= last && id - first < range_ids_max; ++id) all.push_back(id);
    ranges = comma == std::string_view::npos ? std::string_view{} : ranges.substr(comma + 1);
  }
  return all;
}

}  // namespace mainstay::adapters::tryton
