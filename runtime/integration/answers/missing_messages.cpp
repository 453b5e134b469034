// The part of Question that detects inbound messages which may be missing from the records. The
// records themselves cannot show this. The checks look for:
//
// - Writes of the other region that have not arrived. record::Pairing describes that replication.
// - Adapters that have stopped receiving.
// - Dead letters ("letters") that mention the query's codes, and quarantined files.
#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/integration/answers/question.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/text/table.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::answers {

namespace {

constexpr Gap region_gap{"delayed_region",
                         "Recent writes of the other region may not have arrived"};
constexpr Gap stopped_gap{"stopped_sources", "Messages are not arriving from these sources"};
constexpr Gap letters_gap{"dead_letters", "These rejected messages may change the answer"};
constexpr Gap quarantine_gap{
    "quarantined_files",
    "These unreadable files are still in quarantine, and may change the answer"};

// Returns true if the other region's writes may be delayed by more than one lease period. That is
// so in four cases:
//
// - This region was created from the other's backup, and has merged nothing since.
// - This region has taken over, and the other's last commits may still arrive.
// - Nothing has been merged for a lease period.
// - The last merged commit is a lease period behind the other region's clock.
bool may_lack_peers_writes(const record::Pairing& pairing, WallTime now) {
  if (!pairing.is_paired()) return false;
  if (!pairing.has_heard_peer()) return pairing.has_joined();
  return pairing.awaits_return() ||
         now >= WallTime{Millis{pairing.heard_millis + pairing.times.lease_ms}} ||
         pairing.peer_clock_millis >= pairing.position_millis + pairing.times.lease_ms;
}

// Returns the message type from the dead letter of a quarantined file, or "". Quarantine adds a
// hash to the file's name, which is removed here to find the dead letter.
std::string type_of_quarantined(const record::StateReader& view, const std::string& adapter,
                                const std::string& path) {
  constexpr std::size_t hash_bytes = 1 + 16;  // A dot and 16 hash characters.
  std::string name = path.substr(path.rfind('/') + 1), type;
  const std::size_t dot = name.rfind('.');
  if (dot == name.npos) return type;
  // The hash is at the end of the name, or directly before the extension.
  const std::size_t end = name.size() - dot == hash_bytes ? name.size() : dot;
  if (end < hash_bytes) return type;
  name.erase(end - hash_bytes, hash_bytes);
  view.scan_records(integration::hub::letters, integration::letter_key(adapter, "in", name + "@"),
                    "", [&type](std::string_view, const record::Record& letter) {
                      if (!letter.tombstone) type = Raw{letter.value.view()}["type"].text();
                      return type.empty();
                    });
  return type;
}

// Returns true if the adapter is stopped or cannot receive all messages. Only the inbound path is
// checked, because failing outbound calls do not keep messages from arriving.
bool receives_nothing(const record::StateReader& view, const std::string& name,
                      const integration::AdapterHealth& health) {
  using State = integration::AdapterState;
  // Two cases do not count: an adapter that was paused and whose definition was removed, and an
  // adapter that has never run.
  const bool is_retired = health.kind.empty() && health.hosting.placed.paused;
  const bool is_new = health.state == State::no_node && health.hosting.placed.epoch == 0;
  if (is_retired || is_new) return false;
  // A removed adapter that never received messages has no stored `target` for its source. Releases
  // before 0.8.0 did not store that field, so adapters that were removed before then are skipped
  // too.
  const bool is_removed = health.kind.empty() && health.hosting.mistakes.empty();
  const auto source = record::find_value(view, integration::hub::paths,
                                         integration::path_key(name, integration::source_path));
  if (is_removed && (!source || source->find("target") == nullptr)) return false;
  const bool lacks_lost_messages =
      integration::is_recovering(view, name) ||
      (integration::incomplete_recovery(view, name) && integration::verification_of(view, name));
  // The states are ordered by severity. From `no_node` on, the adapter does not run.
  return health.state >= State::no_node || lacks_lost_messages ||
         health.hosting.state == placement::Health::State::stopped ||
         std::ranges::any_of(health.paths, [](const auto& path) {
           return path.row.path == integration::source_path &&
                  (path.is_overdue || path.row.waiting || !path.row.trouble.empty());
         });
}

// Returns the rows of a CSV message as a JSON array. The first element is the raw first line,
// because that line may be data rather than a header.
Result<json::Value> rows_of_message(const std::string& body) {
  text::TableForm form;
  form.header_line = 1;
  TRY_ASSIGN(auto table, text::Table::open(text::Source::of(body), form));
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

// Returns true if a message of this adapter and type can write to the collection. If the type is
// unknown, all types of the adapter are considered. An unknown adapter is assumed to write to every
// collection. `definitions` may be null.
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

// Returns the first of the collections to which such a message can write, or "".
std::string written_by(const Asker& asker, const std::string& adapter, const std::string& type,
                       const std::vector<std::string>& collections) {
  for (const std::string& collection : collections)
    if (may_write(asker.adapters.get(), adapter, type, collection)) return collection;
  return "";
}

// The codes and document numbers that a query is about, in lower case.
using Subjects = std::set<std::string, std::less<>>;

Subjects subjects_of(const std::set<std::string>& codes) {
  Subjects words;
  for (const std::string& code : codes)
    if (!code.empty()) words.insert(lower(code));
  return words;
}

// Returns true if `text` starts with one of the codes, and no letter or digit follows the code.
bool begins_with_one(const Subjects& words, std::string_view text) {
  for (std::size_t size = 1; size <= text.size(); ++size) {
    const auto word = words.lower_bound(text.substr(0, size));
    if (word == words.end() || !word->starts_with(text.substr(0, size))) break;
    if (word->size() == size && (size == text.size() || !is_alphanumeric(text[size]))) return true;
  }
  return false;
}

// Returns true if the dead letter contains one of the codes as a whole word. Letter case and
// leading zeros are ignored, because mappings can change both.
bool names_subject(Raw letter, const Subjects& words, bool only_without_lot) {
  std::string text = letter["body"].text();
  auto document = letter["content_type"].text().starts_with("text/csv") ? rows_of_message(text)
                                                                        : json::parse(text);
  if (document && only_without_lot) drop_lines_with_lot(*document);
  if (document) append_words(text.erase(), "", *document);
  // A dead letter's `subject` (its ordering key) defaults to the message ID. That ID is not
  // searched, because it may be just a file name and a row number.
  if (const std::string subject = letter["subject"].text(); subject != letter["id"].text())
    text += '\n' + subject;
  text = lower(text + '\n' + letter["trace"].text());
  // A code may begin at the start of a word, or after the word's leading zeros.
  bool may_begin = true;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (may_begin && begins_with_one(words, std::string_view{text}.substr(at))) return true;
    may_begin = !is_alphanumeric(text[at]) || (may_begin && text[at] == '0');
  }
  return false;
}

// A dead letter has a `body_hash` only if its body was truncated.
bool is_unreadable(Raw letter) {
  return letter["body_hash"].is_string() ||
         letter["class"].text() == to_string(integration::LetterClass::unparsable);
}

}  // namespace

// Visits the unresolved dead letters of inbound messages.
void Question::then_scan_letters(Visit visit) {
  then_scan_index(integration::hub::letters, index_of(integration::hub::letters, "open"), "",
                  [this, visit](std::string_view key, const record::Record& row) {
                    spend(parse_cost_factor * row.value.size());
                    const Raw letter{row.value.view()};
                    if (letter["direction"].text() == "in" && letter["open"].is_string())
                      visit(key, row);
                  });
}

void Question::then_find_letters(const std::set<std::string>& words, Visit visit) {
  then_scan_letters([visit, subjects = subjects_of(words)](std::string_view key, const auto& row) {
    if (names_subject(Raw{row.value.view()}, subjects, false)) visit(key, row);
  });
}

// If the client's token may not read the hub's internal collections, the gaps name only the
// affected collections, and no adapters or dead letters.
void Question::then_check_sources(std::vector<std::string> collections,
                                  const std::set<std::string>& subjects, bool only_without_lot) {
  std::erase_if(collections, [this](const std::string& name) { return !asker_.may_see(name); });
  then([this, collections] { check_stopped_sources(collections); });
  if (MUTANT(rule_letters_leave_no_gap)) return;
  then_scan_letters([=, this, words = subjects_of(subjects)](std::string_view key,
                                                             const auto& row) {
    const Raw letter{row.value.view()};
    const std::string affected =
        written_by(asker_, letter["adapter"].text(), letter["type"].text(), collections);
    if (affected.empty()) return;
    if (!words.empty() && !is_unreadable(letter) && !names_subject(letter, words, only_without_lot))
      return;
    if (!asker_.may_see(integration::hub::letters)) return add_gap(letters_gap, affected);
    add_gap(letters_gap, key, letter["trace"].text());
  });
  then([this, collections] { check_quarantines(collections); });
}

void Question::check_stopped_sources(const std::vector<std::string>& collections) {
  if (const auto pairing = record::read_pairing(view()); may_lack_peers_writes(pairing, asker_.now))
    add_gap(region_gap, pairing.peer_name);
  if (!view().find_collection(integration::hub::adapters)) return;
  for (const auto& [adapter, health] : integration::adapter_health(view(), asker_.now, {})) {
    if (!receives_nothing(view(), adapter, health)) continue;
    for (const std::string& collection : collections) {
      if (!may_write(asker_.adapters.get(), adapter, "", collection)) continue;
      if (!asker_.may_see(integration::hub::adapters))
        add_gap(stopped_gap, collection);
      else if (asker_.adapters &&
               integration::definition_named(*asker_.adapters, adapter) != nullptr)
        add_gap(stopped_gap, adapter);
      else
        add_gap(stopped_gap, adapter,
                "if it is retired, run `mainstay flow forget " + adapter + "`");
    }
  }
}

// Adds a gap for files that are still in quarantine. Checking dead letters is not enough, because a
// later file with the same name resolves the dead letter even if it holds other documents.
void Question::check_quarantines(const std::vector<std::string>& collections) {
  if (gaps_.contains(letters_gap.code) || !view().find_collection(integration::hub::adapters))
    return;
  for (const auto& known : integration::adapter_health(view(), asker_.now, {})) {
    const std::string& adapter = known.first;
    const auto check = [&](std::string_view, const integration::Notice& notice) {
      if (notice.kind != "quarantined") return false;
      const std::string type = type_of_quarantined(view(), adapter, notice.document);
      const std::string affected = written_by(asker_, adapter, type, collections);
      const bool names_file = asker_.may_see(integration::hub::letters);
      if (!affected.empty())
        add_gap(quarantine_gap, names_file ? adapter + "/" + notice.document : affected);
      return true;
    };
    integration::scan_notices(view(), adapter, "quarantined", check);
  }
}

}  // namespace mainstay::answers
