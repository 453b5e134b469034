#include "runtime/integration/hub/letters/letter_groups.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/integration/hub/collections.hpp"

namespace mainstay::integration {

namespace {

constexpr std::string_view omitted = "…";

bool is_word_character(char c) {
  return is_alphanumeric(c) || c == '-' || c == '_';
}

// Returns the end of the word that starts at `at`. A separator between two digits, as in "1.5" or
// "12:30", does not end a word.
std::size_t end_of_word(std::string_view text, std::size_t at) {
  const auto joins_digits = [text](std::size_t i) {
    return (text[i] == '.' || text[i] == ',' || text[i] == ':') && i > 0 && i + 1 < text.size() &&
           is_digit(text[i - 1]) && is_digit(text[i + 1]);
  };
  while (at < text.size() && (is_word_character(text[at]) || joins_digits(at))) ++at;
  return at;
}

// Returns the length of the dead letter's ID or ordering key if it appears in quotes at `at`, and
// otherwise 0.
std::size_t quoted_name_size(const LetterRow& letter, std::string_view text, std::size_t at) {
  if (at == 0 || (text[at - 1] != '\'' && text[at - 1] != '"')) return 0;
  const std::string_view rest = text.substr(at);
  for (const std::string* name : {&letter.id, &letter.subject})
    if (rest.size() > name->size() && rest.starts_with(*name) && rest[name->size()] == text[at - 1])
      return name->size();
  return 0;
}

}  // namespace

std::string reason_pattern(const LetterRow& letter) {
  const std::string_view reason = letter.reason;
  std::string pattern;
  for (std::size_t at = 0; at < reason.size();) {
    const std::size_t name_size = quoted_name_size(letter, reason, at);
    const std::size_t end =
        name_size != 0 ? at + name_size : std::max(end_of_word(reason, at), at + 1);
    const std::string_view word = reason.substr(at, end - at);
    pattern += name_size != 0 || std::any_of(word.begin(), word.end(), is_digit) ? omitted : word;
    at = end;
  }
  return pattern;
}

std::string group_id(const LetterRow& letter) {
  const std::string parts = fmt::format("{}\n{}\n{}\n{}", letter.direction, letter.kind,
                                        letter.type, reason_pattern(letter));
  return fmt::format("{:016x}", xxh3_128(parts)[0]);
}

std::string fault_pointer(std::string_view reason, std::string_view body) {
  constexpr std::string_view lead = "at '/";
  const std::size_t found = reason.find(lead);
  if (found == std::string_view::npos) return {};
  reason.remove_prefix(found + lead.size() - 1);
  const std::string_view pointer = reason.substr(0, reason.find('\''));
  const auto document = json::parse(body);
  if (!document || !json::check_pointer(pointer) || json::find(*document, pointer) == nullptr)
    return {};
  return std::string{pointer};
}

LetterIndex::Adapter::Adapter(const std::string& name) : feed{name, {hub::letters}} {}

void LetterIndex::Adapter::take(std::string_view name, const json::Value& value) {
  const auto row = letter_row(value);
  if (!row || !is_open(row->state)) {
    letters.erase(std::string{name});
    return;
  }
  letters[std::string{name}] = std::make_shared<const IndexedLetter>(IndexedLetter{
      std::string{name}, group_id(*row), row->first, row->last, row->state, row->direction == "in",
      row->kind == to_string(LetterClass::behind), row->has_whole_body(),
      row->is_replayable() && !row->needs_confirmation(), row->missing});
}

IndexedLetters LetterIndex::open_letters(const record::StateReader& view,
                                         const std::string& adapter) {
  const std::lock_guard guard{mutex_};
  Adapter& known = adapters_.try_emplace(adapter, adapter).first->second;
  // A view older than the cache is ignored, because going back would require reading all dead
  // letters again.
  if (const record::Revision revision = view.counters().revision; revision > known.revision) {
    known.feed.keep_up(
        view, [&known] { known.letters.clear(); },
        [&known, &adapter](std::string_view key, const json::Value& value) {
          known.take(key.substr(adapter.size() + 1), value);
        });
    known.revision = revision;
  }
  IndexedLetters letters;
  letters.reserve(known.letters.size());
  for (const auto& [name, letter] : known.letters) letters.push_back(letter);
  return letters;
}

std::vector<LetterGroup> group_letters(const std::string& adapter, const IndexedLetters& letters) {
  std::map<std::string_view, LetterGroup> by_id;
  for (const auto& letter : letters) {
    LetterGroup& group = by_id[letter->group];
    if (group.count++ == 0 || letter->first < group.first) {
      group.first = letter->first;
      group.sample = letter->name;
    }
    group.last = std::max(group.last, letter->last);
    if (letter->state == LetterState::parked) ++group.parked;
  }
  std::vector<LetterGroup> groups;
  for (auto& [id, group] : by_id) {
    group.adapter = adapter;
    group.id = id;
    groups.push_back(std::move(group));
  }
  return groups;
}

}  // namespace mainstay::integration
