#include "runtime/region/rows.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/json_members.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/region/receiver.hpp"

namespace mainstay::region {

namespace {

constexpr const char* report_key = "link";
constexpr std::size_t detail_bytes_max = 600;

// Identifies the region that wrote a row. This is needed because a region that joins starts with a
// copy of its peer's rows.
std::string owner_of_rows(const record::Pairing& pairing) {
  return pairing.id + "/" + pairing.self_name;
}

std::optional<json::Value> row_of_pairing(const record::StateReader& view,
                                          const record::Pairing& pairing, const char* key) {
  auto row = record::find_value(view, record::system_collection::regions, key);
  if (row && text_of(*row, "pairing") != owner_of_rows(pairing)) return std::nullopt;
  return row;
}

void set_fault(json::Value& row, const char* name, const std::optional<Fault>& fault) {
  if (!fault) return;
  row.set(name, json::Value::object(
                    {{"cause", json::Value::string(std::string{to_string(fault->cause)})},
                     {"detail", json::Value::string(fault->detail.substr(0, detail_bytes_max))}}));
}

json::Value duty_value(const Duty& duty) {
  json::Value value = json::Value::object();
  add_content(value, duty);
  json::Array nodes;
  for (const auto& [node, problem] : duty.failing_nodes)
    nodes.push_back(json::Value::object(
        {{"node", json::Value::number(node)}, {"problem", json::Value::string(problem)}}));
  if (!nodes.empty()) value.set("failing_nodes", json::Value::array(std::move(nodes)));
  return value;
}

Duty duty_of(const json::Value& value, bool is_paused) {
  Duty duty{placement::content_of(value), is_paused};
  for (const json::Value& one : json::items_at(value, "failing_nodes"))
    duty.failing_nodes.emplace(json::number_at(one, "node"), text_of(one, "problem"));
  return duty;
}

// Reads the fault in the field `name` of `row`. A cause name that this release does not recognize
// is replaced by the cause `unknown`.
std::optional<Fault> stored_fault(const json::Value& row, const char* name, Cause unknown) {
  const json::Value* fault = row.find(name);
  if (fault == nullptr) return std::nullopt;
  return Fault{cause_of(text_of(*fault, "cause")).value_or(unknown), text_of(*fault, "detail")};
}

}  // namespace

std::uint64_t lag_ms_of(const record::Pairing& pairing, std::uint64_t now_millis) {
  // The lag is the sum of two spans: the time since the last merge of the peer's commits, and how
  // far the merged position was behind the peer's clock at that merge. std::min keeps each span
  // from becoming negative.
  return now_millis - std::min(now_millis, pairing.heard_millis) + pairing.peer_clock_millis -
         std::min(pairing.peer_clock_millis, pairing.position_millis);
}

void set_duties(json::Value& object, const Duties& duties) {
  json::Array items;
  json::Object contents;
  for (const auto& [duty, content] : duties) {
    if (!content.is_paused) items.push_back(json::Value::string(duty));
    contents.emplace_back(duty, duty_value(content));
  }
  object.set("contents", json::Value::object(std::move(contents)));
  object.set("duties", json::Value::array(std::move(items)));
}

std::optional<Duties> duties_in(const json::Value& object) {
  const json::Value* items = json::find(object, "duties", json::Type::array);
  if (items == nullptr) return std::nullopt;
  Duties duties;
  for (const json::Value& item : items->items())
    if (item.is(json::Type::string)) duties.try_emplace(item.text());
  if (const json::Value* contents = json::find(object, "contents", json::Type::object))
    for (const auto& [duty, content] : contents->members())
      // A duty is paused if it appears in `contents` but not in the list `duties`.
      duties.insert_or_assign(duty, duty_of(content, !duties.contains(duty)));
  return duties;
}

Report read_report(const record::StateReader& view, const record::Pairing& pairing) {
  const auto row = row_of_pairing(view, pairing, report_key);
  if (!row) return {};
  Report report;
  report.link = stored_fault(*row, "link", Cause::merge_refused);
  report.has_arbiter = row->find("has_arbiter") != nullptr;
  report.arbiter = stored_fault(*row, "arbiter", Cause::arbiter_rejected);
  if (const json::Value* offset = row->find("clock_offset_ms");
      offset != nullptr && offset->is(json::Type::number)) {
    const std::string& digits = offset->text();
    std::int64_t millis = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), millis);
    report.clock_offset_ms = millis;
  }
  if (pairing.peer_newest_version >= duties_version) report.peer_duties = duties_in(*row);
  report.in_step = {text_of(*row, "in_step_arbiter"), json::number_at(*row, "in_step_counter")};
  report.arbiter_expires_millis = json::number_at(*row, "arbiter_expires");
  return report;
}

record::Action put_report(const record::Pairing& pairing, const Report& report) {
  json::Value row = json::Value::object({{"pairing", json::Value::string(owner_of_rows(pairing))}});
  set_fault(row, "link", report.link);
  if (report.clock_offset_ms)
    row.set("clock_offset_ms", json::Value::number(*report.clock_offset_ms));
  if (report.has_arbiter) row.set("has_arbiter", json::Value::boolean(true));
  set_fault(row, "arbiter", report.arbiter);
  if (report.arbiter_expires_millis != 0)
    row.set("arbiter_expires", json::Value::number(report.arbiter_expires_millis));
  if (report.peer_duties) set_duties(row, *report.peer_duties);
  if (!report.in_step.arbiter.empty()) {
    row.set("in_step_arbiter", json::Value::string(report.in_step.arbiter));
    row.set("in_step_counter", json::Value::number(report.in_step.counter));
  }
  return record::put_action(record::system_collection::regions, report_key, row);
}

Override read_override(const record::StateReader& view, const record::Pairing& pairing) {
  const auto row = row_of_pairing(view, pairing, override_key);
  if (!row) return Override::none;
  return text_of(*row, "by") == "take_over" ? Override::take_over : Override::resume;
}

record::Action put_override(const record::Pairing& pairing, Override kind) {
  const char* by = kind == Override::take_over ? "take_over" : "resume";
  return record::put_action(
      record::system_collection::regions, override_key,
      json::Value::object({{"pairing", json::Value::string(owner_of_rows(pairing))},
                           {"by", json::Value::string(by)}}));
}

}  // namespace mainstay::region
