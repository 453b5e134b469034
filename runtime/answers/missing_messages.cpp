#include "runtime/answers/missing_messages.hpp"

#include <algorithm>
#include <sstream>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/text/table.hpp"

namespace mainstay::answers {

namespace {

// Returns true if the adapter is stopped or cannot receive all messages. Only the inbound path is
// checked, because failing outbound calls do not keep messages from arriving.
bool receives_nothing(const integration::AdapterHealth& health, bool is_recovering) {
  using State = integration::AdapterState;
  // Two cases do not count: an adapter that was paused and whose definition was removed, and an
  // adapter that has never run.
  const bool is_retired = health.kind.empty() && health.hosting.placed.paused;
  const bool is_new = health.state == State::no_node && health.hosting.placed.epoch == 0;
  if (is_retired || is_new) return false;
  // The states are ordered by severity. From `no_node` on, the adapter does not run.
  return health.state >= State::no_node || is_recovering ||
         health.hosting.state == placement::Health::State::stopped ||
         std::ranges::any_of(health.paths, [](const auto& path) {
           return path.row.path == integration::source_path &&
                  (path.is_overdue || path.row.waiting || !path.row.trouble.empty());
         });
}

// Returns the rows of a CSV message as a JSON array. The first element is the raw first line,
// because that line may be data rather than a header.
Result<json::Value> rows_of_message(const std::string& body) {
  std::istringstream stream{body};
  text::TableForm form;
  form.header_line = 1;
  TRY_ASSIGN(auto table, text::Table::open(text::Source::of(stream), form));
  json::Array rows{json::Value::string(body.substr(0, body.find('\n')))};
  while (true) {
    TRY_ASSIGN(auto row, table.next());
    if (!row) return json::Value::array(std::move(rows));
    TRY_ASSIGN(json::Value fields, table.object_of(*std::move(row)));
    rows.push_back(std::move(fields));
  }
}

// Empties every object in `value` that names a lot, so that only the lines without a lot remain. A
// field names a lot if its name starts with "lot" or "batch" and its value is not empty or "-". An
// object with `lines` is a document header, and is kept.
void drop_lines_with_lot(json::Value& value) {
  const auto is_lot = [](const auto& field) {
    const std::string name = lower(field.first);
    if (!name.starts_with("lot") && !name.starts_with("batch")) return false;
    const std::string lot = json::to_text(field.second);
    return lot != "null" && lot != "false" &&
           lot.find_first_not_of("\"-[]{} ") != std::string::npos;
  };
  if (value.is(json::Type::array)) std::ranges::for_each(value.items(), drop_lines_with_lot);
  if (!value.is(json::Type::object)) return;
  if (value.find("lines") == nullptr && std::ranges::any_of(value.members(), is_lot))
    value.members().clear();
  for (auto& field : value.members()) drop_lines_with_lot(field.second);
}

// Appends the strings and numbers in `value` to `text`, one per line. Quantities, line numbers and
// times are skipped, because they would falsely match short document numbers such as 12.
void append_words(std::string& text, const std::string& name, const json::Value& value) {
  constexpr std::string_view figures[] = {"line",   "order_line", "quantity", "qty",
                                          "picked", "shipped",    "price",    "amount",
                                          "good",   "scrap",      "revision", "version"};
  if (value.is(json::Type::object))
    for (const auto& [field, inner] : value.members()) append_words(text, lower(field), inner);
  if (value.is(json::Type::array))
    for (const json::Value& inner : value.items()) append_words(text, name, inner);
  if (!value.is(json::Type::string) && !value.is(json::Type::number)) return;
  const std::string& word = value.text();
  const bool is_time = word.find(':') != std::string::npos && time_parts_of(word);
  if (!word.empty() && !is_time && std::ranges::count(figures, name) == 0)
    text.append(word).append("\n");
}

}  // namespace

std::vector<std::string> stopped_sources(const record::StateReader& view, WallTime now) {
  std::vector<std::string> names;
  if (!view.find_collection(integration::hub::adapters)) return names;
  for (const auto& [name, health] : integration::adapter_health(view, now, {})) {
    const bool is_removed = health.kind.empty() && health.hosting.mistakes.empty();
    const auto source = record::find_value(view, integration::hub::paths,
                                           integration::path_key(name, integration::source_path));
    // Skips a removed adapter that never received messages, and so has no stored `target` for its
    // source. Releases before 0.8.0 did not store that field, so adapters that were removed before
    // then are skipped too.
    if (is_removed && (!source || source->find("target") == nullptr)) continue;
    const bool lacks_lost_messages =
        integration::is_recovering(view, name) ||
        (integration::incomplete_recovery(view, name) && integration::verification_of(view, name));
    if (receives_nothing(health, lacks_lost_messages)) names.push_back(name);
  }
  return names;
}

bool may_write(const integration::Definitions* definitions, std::string_view adapter,
               const std::string& type, const std::string& collection) {
  // Dead letters of these types only report a partner's rejection (the EDI acknowledgments TA1, AK9
  // and UCI) or a suspicious counter value. They contain no document that is missing from the
  // records.
  for (const char* report : {"TA1", "AK9", "UCI", "counter_doubt"})
    if (type == report) return false;
  const auto* definition =
      definitions == nullptr ? nullptr : integration::definition_named(*definitions, adapter);
  if (definition == nullptr) return true;
  // An adapter that is defined without a source receives nothing. If its dead letter has a message
  // type, it must be from an earlier definition, which may have written to any collection.
  if (!definition->source) return !type.empty();
  const auto& types = definition->source->types;
  return std::ranges::any_of(types, [&](const auto& one) {
    return (one.first == type || !types.contains(type)) &&
           std::ranges::count(one.second->collections(), collection) != 0;
  });
}

Subjects::Subjects(const std::set<std::string>& words, bool only_without_lot)
    : only_without_lot_{only_without_lot} {
  for (const std::string& word : words)
    if (!word.empty()) words_.insert(lower(word));
}

// Returns true if `text` starts with one of the codes, and no letter or digit follows the code.
bool Subjects::begins_with_one(std::string_view text) const {
  for (std::size_t size = 1; size <= text.size(); ++size) {
    const auto word = words_.lower_bound(text.substr(0, size));
    if (word == words_.end() || !word->starts_with(text.substr(0, size))) break;
    if (word->size() == size && (size == text.size() || !is_alphanumeric(text[size]))) return true;
  }
  return false;
}

bool Subjects::are_named_by(Raw letter) const {
  if (words_.empty()) return false;
  std::string text = letter["body"].text();
  auto document = letter["content_type"].text().starts_with("text/csv") ? rows_of_message(text)
                                                                        : json::parse(text);
  if (document && only_without_lot_) drop_lines_with_lot(*document);
  if (document) append_words(text.erase(), "", *document);
  // A dead letter's `subject` (its ordering key) defaults to the message ID. That ID is not
  // searched, because it may be just a file name and a row number.
  if (const std::string subject = letter["subject"].text(); subject != letter["id"].text())
    text += '\n' + subject;
  text = lower(text + '\n' + letter["trace"].text());
  // A code may begin at the start of a word, or after the word's leading zeros.
  bool may_begin = true;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (may_begin && begins_with_one(std::string_view{text}.substr(at))) return true;
    may_begin = !is_alphanumeric(text[at]) || (may_begin && text[at] == '0');
  }
  return false;
}

bool Subjects::may_concern(Raw letter) const {
  // A dead letter has a `body_hash` only if its body was truncated.
  return words_.empty() || letter["body_hash"].is_string() ||
         letter["class"].text() == to_string(integration::LetterClass::unparsable) ||
         are_named_by(letter);
}

}  // namespace mainstay::answers
