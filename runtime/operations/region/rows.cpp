#include "runtime/operations/region/rows.hpp"

#include <algorithm>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/record/rows.hpp"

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

// Returns the field list of a fault. A cause that this release does not know is read as `unknown`.
auto fault_form(Cause unknown) {
  return [unknown](json::Fields& f, Fault& fault) {
    std::string cause{to_string(fault.cause)};
    std::string detail = fault.detail.substr(0, detail_bytes_max);
    f("cause", cause);
    f("detail", detail);
    if (f.is_reading()) fault = {cause_of(cause).value_or(unknown), std::move(detail)};
  };
}

// The row continues with the peer's duties (set_duties()), and then with in_step_fields().
void report_fields(json::Fields& f, Report& report) {
  f.optional("link", report.link, fault_form(Cause::merge_refused));
  f.optional("clock_offset_ms", report.clock_offset_ms);
  f.optional("has_arbiter", report.has_arbiter);
  f.optional("arbiter", report.arbiter, fault_form(Cause::arbiter_rejected));
  f.optional("arbiter_expires", report.arbiter_expires_millis);
}

void in_step_fields(json::Fields& f, InStep& in_step) {
  f.optional("in_step_arbiter", in_step.arbiter);
  f.when(!in_step.arbiter.empty(), "in_step_counter", in_step.counter);
}

// The fields that a duty adds to those of its placement::Content.
void duty_fields(json::Fields& f, Duty& duty) {
  f.optional("failing_nodes", duty.failing_nodes,
             [](json::Fields& item, std::uint64_t& node, std::string& problem) {
               item("node", node);
               item("problem", problem);
             });
}

json::Value duty_value(const Duty& duty) {
  json::Value value = json::Value::object();
  add_content(value, duty);
  json::write_into(value, duty, duty_fields);
  return value;
}

Duty duty_of(const json::Value& value, bool is_paused) {
  Duty duty{placement::content_of(value), is_paused};
  json::read_into(value, duty, duty_fields);
  return duty;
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
  Report report = json::read<Report>(*row, report_fields);
  report.peer_duties = duties_in(*row);
  report.in_step = json::read<InStep>(*row, in_step_fields);
  return report;
}

record::Action put_report(const record::Pairing& pairing, const Report& report) {
  json::Value row = json::Value::object({{"pairing", json::Value::string(owner_of_rows(pairing))}});
  json::write_into(row, report, report_fields);
  if (report.peer_duties) set_duties(row, *report.peer_duties);
  json::write_into(row, report.in_step, in_step_fields);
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
