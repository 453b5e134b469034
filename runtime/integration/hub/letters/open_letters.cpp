#include "runtime/integration/hub/letters/open_letters.hpp"

#include "runtime/integration/hub/collections.hpp"

namespace mainstay::integration {

OpenLetters::OpenLetters(const std::string& adapter, bool is_strict, Identify identify)
    : feed_{adapter, {hub::letters}}, is_strict_{is_strict}, identify_{std::move(identify)} {}

void OpenLetters::follow(const record::StateReader& view) {
  feed_.keep_up(
      view,
      [this] {
        subjects_.clear(), sort_keys_.clear(), due_.clear(), truncated_.clear(), by_record_.clear();
        ++outcome_changes_;
      },
      [this](std::string_view key, const json::Value& value) {
        if (auto row = letter_row(value); row && row->direction == "in")
          take(std::string{key}, *std::move(row));
      });
}

void OpenLetters::drop(const std::string& key) {
  const auto known = sort_keys_.find(key);
  if (known == sort_keys_.end()) return;
  const auto& [subject, first_failed, name] = known->second;
  const auto of_subject = subjects_.find(subject);
  for (const MappedRecord& one : of_subject->second.at({first_failed, name}).records)
    by_record_.erase({{one.collection, one.key}, key});
  of_subject->second.erase({first_failed, name});
  due_.erase(known->second);
  truncated_.erase(key);
  if (of_subject->second.empty())
    subjects_.erase(of_subject);
  else
    mark_first(subject);
  sort_keys_.erase(known);
}

const OpenLetters::OfSubject::value_type* OpenLetters::first_blocking(
    const std::string& subject) const {
  for (const auto& entry : of(subject))
    if (const LetterRow& row = entry.second.row;
        is_strict_ || row.is_held() || row.kind == to_string(LetterClass::behind))
      return &entry;
  return nullptr;
}

void OpenLetters::mark_first(const std::string& subject) {
  const auto* first = first_blocking(subject);
  if (first == nullptr) return;
  const auto& [sort_key, letter] = *first;
  if (letter.row.kind == to_string(LetterClass::behind) && letter.row.has_whole_body())
    due_.emplace(subject, sort_key.first, sort_key.second);
}

void OpenLetters::take(const std::string& key, LetterRow row) {
  if (const LetterRow* known = find(key);
      known != nullptr && (!is_open(row.state) || known->reason != row.reason))
    ++outcome_changes_;
  drop(key);
  if (!is_open(row.state)) return;
  Letter letter;
  letter.body_bytes = row.body.size();
  if (identify_) letter.records = identify_(row);
  for (const MappedRecord& one : letter.records)
    by_record_.insert({{one.collection, one.key}, key});
  row.body = {};
  const SortKey sort_key{row.subject, row.first, key};
  if (row.state == LetterState::replay && row.has_whole_body()) due_.insert(sort_key);
  if (!row.has_whole_body()) truncated_.insert(key);
  letter.row = std::move(row);
  const std::string& subject = std::get<0>(sort_key);
  subjects_[subject].insert_or_assign({std::get<1>(sort_key), key}, std::move(letter));
  sort_keys_.emplace(key, sort_key);
  mark_first(subject);
}

const OpenLetters::OfSubject& OpenLetters::of(const std::string& subject) const {
  static const OfSubject none;
  const auto found = subjects_.find(subject);
  return found == subjects_.end() ? none : found->second;
}

const LetterRow* OpenLetters::find(const std::string& key) const {
  const auto found = sort_keys_.find(key);
  if (found == sort_keys_.end()) return nullptr;
  const auto& [subject, first_failed, name] = found->second;
  return &subjects_.at(subject).at({first_failed, name}).row;
}

std::vector<std::string> OpenLetters::due(std::size_t most) const {
  std::vector<std::string> keys;
  for (auto at = due_.begin(); at != due_.end() && keys.size() < most; ++at)
    keys.push_back(std::get<2>(*at));
  return keys;
}

TruncatedMessages OpenLetters::truncated() const {
  TruncatedMessages messages;
  for (const std::string& key : truncated_) {
    const LetterRow& letter = *find(key);
    messages.names.insert(letter.id + "@" + letter.version);
    messages.body_hashes.insert(letter.body_hash);
  }
  return messages;
}

void OpenLetters::add_subjects_about(const RecordName& name,
                                     std::set<std::string>& subjects) const {
  for (auto at = by_record_.lower_bound({name, ""}); at != by_record_.end() && at->first == name;
       ++at)
    subjects.insert(std::get<0>(sort_keys_.at(at->second)));
}

std::map<std::string, LetterRow> OpenLetters::truncated_replays() const {
  std::map<std::string, LetterRow> letters;
  for (const std::string& key : truncated_)
    if (const LetterRow& letter = *find(key); letter.state == LetterState::replay)
      letters.emplace(key, letter);
  return letters;
}

}  // namespace mainstay::integration
