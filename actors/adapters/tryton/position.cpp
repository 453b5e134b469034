#include "actors/adapters/tryton/position.hpp"

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::adapters::tryton {

using json::Value;

namespace {

constexpr std::uint64_t position_version = 1;
// Limits the expansion of one ID range. The adapter never writes a range this large.
constexpr Id range_ids_max = 100'000;

// Stores a struct of two strings as an array.
template <class Pair>
Value text_pair_value(const Pair& pair) {
  const auto& [first, second] = pair;
  return list({text(first), text(second)});
}

template <class Pair>
bool read_text_pair(const Value& value, Pair& pair) {
  pair = Pair{text_at(value, "/0"), text_at(value, "/1")};
  return true;
}

constexpr json::Form<Seen> seen_form{text_pair_value<Seen>, read_text_pair<Seen>};
constexpr json::Form<SweptBlock> swept_form{text_pair_value<SweptBlock>,
                                            read_text_pair<SweptBlock>};

void model_position_fields(json::Fields& f, ModelPosition& model) {
  f("watermark", model.watermark);
  f.optional("after", model.after);
  f.optional("high", model.high);
  f.optional("seen", model.seen, seen_form);
  f.optional("swept", model.swept, swept_form);
}

void sweep_position_fields(json::Fields& f, SweepPosition& sweep) {
  f("model", sweep.model);
  f("block", sweep.block);
  f("skip", sweep.skip);
  f("hash", sweep.hash);
  f("due_ms", sweep.due_ms);
  f.optional("rights", sweep.rights);
}

void position_fields(json::Fields& f, Position& position) {
  f.write_only("version", position_version);
  f("turn", position.turn);
  f("models", position.models, model_position_fields);
  f("sweep", position.sweep, sweep_position_fields);
  f.optional("rights", position.rights);
}

}  // namespace

Result<Position> parse_position(const std::string& text) {
  if (text.empty()) return Position{};
  TRY_ASSIGN(const Value value, json::parse(text));
  if (json::number_at(value, "version") != position_version)
    return fail(Errc::invalid_argument,
                "cannot resume reading, because the saved read position is damaged or was written "
                "by a different kind of adapter");
  return json::read<Position>(value, position_fields);
}

std::string to_text(const Position& position) {
  return json::to_text(json::write(position, position_fields));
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
