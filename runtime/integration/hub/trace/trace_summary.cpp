// trace_parts() supplies the records and hub rows that are linked to the traced key. TraceReader
// adds what those links miss: dead letters that only mention the key, and changes that have not
// been exported yet. It turns each finding into a step. summarize_trace() then computes the
// verdict, and merges similar steps.
//
// `HubSnapshot` provides the store's view, the adapter definitions, each adapter's health and an
// index of the open dead letters. A dead letter's `direction` is "in" for a received message,
// "export" for a record change that the exporter could not handle, and "out" for a failed outbound
// operation. The verdict_of_…() functions come from trace_files.hpp.
#include "runtime/integration/hub/trace/trace_summary.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/actor_deliveries.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/trace/left_out.hpp"
#include "runtime/integration/hub/trace/trace_files.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t traced_letters_max = 1'000;
// The maximum number of dead letters that the text search adds to one trace.
constexpr std::size_t searched_letters_max = 20;
// The text search of dead letters runs on an HTTP thread, so its cost is limited. The cost is
// counted in bytes scanned.
constexpr std::size_t search_cost_max = 32U << 20U;
constexpr std::size_t lookup_cost = 1U << 10U;  // The cost of looking up one dead letter.
constexpr std::size_t parse_cost = 4;           // The cost of parsing one byte.
constexpr std::size_t searched_effects_max = 5'000;
// The maximum number of versions that a trace shows for one record.
constexpr std::size_t traced_versions_max = 100;
// Message bodies are searched only for keys of at least this length. A shorter key would match
// quantities and line numbers.
constexpr std::size_t mention_size_min = 4;

bool contains_word(std::string_view text, std::string_view word) {
  const auto continues = [text](std::size_t at) {
    return at < text.size() && (is_alphanumeric(text[at]) || text[at] == '-' || text[at] == '_');
  };
  for (auto at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1))
    if ((at == 0 || !continues(at - 1)) && !continues(at + word.size())) return true;
  return false;
}

bool mentions(const LetterRow& letter, const std::string& key) {
  return contains_word(letter.id, key) ||
         (key.size() >= mention_size_min && contains_word(letter.body, key));
}

// Collects the steps of the trace of one document. In this file, a letter is a dead letter, an
// effect is an outbound operation, and a subject is an ordering key.
class TraceReader {
 public:
  TraceReader(const HubSnapshot& hub, const MaySee& may_see, const std::string& key)
      : hub_{hub}, may_see_{may_see}, key_{key}, times_{record::read_time_state(hub.view)} {}

  // Returns one step for each inbound message, outbound operation and dead letter, and for each
  // record version that no message of the trace wrote.
  std::vector<TraceStep> read() {
    TraceParts parts = trace_parts(hub_.view, may_see_, key_);
    steps_ = trace_actors(hub_, may_see_, parts);
    complete_ = parts.complete;
    lot_origins_ = std::move(parts.lot_origins);
    for (const TraceParts::Row& row : parts.rows) take(row);
    for (const auto& [adapter, subject] : subjects_) add_letters_about(adapter, subject);
    for (const auto& [adapter, health] : hub_.adapters) search_letters(adapter);
    for (const InboxRow& message : messages_) add_message(message);
    for (const auto& [collection, key] : parts.records) add_record(collection, key);
    for (const auto& [adapter, records] : exported_) search_exports(adapter, records);
    for (const EffectRow& effect : effects_) add_effect(effect);
    for (const auto& [key, letter] : letters_) add_letter(key, letter);
    return std::move(steps_);
  }
  bool is_complete() const { return complete_; }
  // Returns a verdict that names an input which could not be searched and may concern the document.
  const std::optional<TraceVerdict>& unsearched() const { return unsearched_; }
  // An acknowledged operation does not always prove that the document has arrived. In such a case,
  // this returns a verdict that explains why.
  const std::optional<TraceVerdict>& undelivered() const { return undelivered_; }

 private:
  using Kind = TraceStep::Kind;
  using State = TraceStep::State;
  using RecordNames = std::set<std::pair<std::string, std::string>>;  // collection and key

  void take(const TraceParts::Row& row) {
    if (row.collection == hub::inbox) {
      const InboxRow& message = messages_.emplace_back(inbox_row(row.value));
      subjects_.emplace(message.adapter, message.subject);
      if (const auto stored = hub_.view.find_record(hub::inbox, row.key))
        message_commits_.insert(stored->revision);
    } else if (row.collection == hub::effects) {
      auto effect = effect_row(row.value);
      complete_ = complete_ && effect.has_value();
      if (effect) effects_.push_back(*std::move(effect));
    } else {
      auto letter = letter_row(row.value);
      complete_ = complete_ && letter.has_value();
      if (letter) letters_.emplace(row.key, *std::move(letter));
    }
  }

  // A message that could not be mapped has no trace ID. This function finds its dead letter by the
  // ordering key of an earlier message about the same document. search_letters() finds the
  // remaining dead letters by their text.
  void add_letters_about(const std::string& adapter, const std::string& subject) {
    scan_by(hub_.view, hub::letters, "subject", subject, adapter + "/",
            [&](std::string_view key, const json::Value& value, const record::Record&) {
              auto letter = letter_row(value);
              if (letter && letter->adapter == adapter && letter->direction == "in")
                letters_.emplace(key, *std::move(letter));
              complete_ = complete_ && letters_.size() < traced_letters_max;
              return letters_.size() < traced_letters_max;
            });
  }

  // Searches the text of the adapter's open inbound dead letters for the traced key.
  void search_letters(const std::string& adapter) {
    // Whether the document may have come from this adapter, so that its unreadable input matters.
    const bool may_send =
        messages_.empty() || std::ranges::contains(messages_, adapter, &InboxRow::adapter);
    if (may_send && !unsearched_) unsearched_ = verdict_of_unread_files(hub_.view, adapter);
    // The needle is the key as it appears inside a stored JSON string, without the quotes.
    std::string stored_key;
    json::append_string(stored_key, key_);
    const std::string_view needle = std::string_view{stored_key}.substr(1, stored_key.size() - 2);
    for (const auto& indexed : hub_.letters.open_letters(hub_.view, adapter)) {
      const std::string key = adapter + "/" + indexed->name;
      if (!indexed->is_inbound || letters_.contains(key)) continue;
      if (mentioning_.size() == searched_letters_max || search_cost_ > search_cost_max) {
        complete_ = false;
        return;
      }
      const auto stored = hub_.view.find_record(hub::letters, key);
      if (!stored) continue;
      search_cost_ += lookup_cost + stored->value.size();
      if (may_send && !unsearched_ &&
          (!indexed->has_whole_body ||
           stored->value.view().find(unreadable_content) != std::string_view::npos))
        unsearched_ = verdict_of_partial_letter(find_letter(hub_.view, key).value_or(LetterRow{}));
      if (stored->value.view().find(needle) == std::string_view::npos) continue;
      search_cost_ += parse_cost * stored->value.size();
      auto letter = find_letter(hub_.view, key);
      if (!letter || !mentions(*letter, key_)) continue;
      mentioning_.insert(key);
      letters_.emplace(key, *std::move(letter));
    }
  }

  template <class Predicate>
  bool has_letter(const std::string& adapter, std::string_view direction, Predicate fits) const {
    return std::any_of(letters_.begin(), letters_.end(), [&](const auto& entry) {
      const LetterRow& letter = entry.second;
      return letter.adapter == adapter && letter.direction == direction && fits(letter);
    });
  }

  TraceStep& add(Kind kind, const std::string& adapter, const std::string& type,
                 TraceStep::Item item) {
    std::erase_if(item.records,
                  [this](const auto& reference) { return !may_see_(reference.first); });
    return steps_.emplace_back(TraceStep{kind, State::done, adapter, type, {std::move(item)}});
  }

  // Marks the step as pending. The reason is the adapter's state if that state explains the wait,
  // and `otherwise` in all other cases.
  void set_waiting(TraceStep& step, const char* otherwise) const {
    step.state = State::pending;
    step.why = otherwise;
    const auto found = hub_.adapters.find(step.adapter);
    if (found == hub_.adapters.end()) return;
    const AdapterHealth& health = found->second;
    step.is_stalled = is_stalled(health.state);
    if (!step.is_stalled && health.state != AdapterState::verifying &&
        health.state != AdapterState::unknown)
      return;
    step.why = to_string(health.state);
    if (step.detail.empty()) step.detail = health.detail;
  }

  // A message that failed has both an inbox row and a dead letter. If it wrote no records, only the
  // dead letter becomes a step.
  void add_message(const InboxRow& message) {
    const bool has_failed = has_letter(message.adapter, "in", [&](const LetterRow& letter) {
      return letter.id == message.id && letter.version == message.version &&
             letter.state != LetterState::resolved;
    });
    if (has_failed && message.records.empty()) return;
    add(Kind::received, message.adapter, message.type,
        {message.at, message.id, message.subject, message.records})
        .detail = message.remark;
  }

  TraceStep::Item item_of(const std::string& collection, const std::string& key,
                          const record::Record& version) const {
    return {time_text(WallTime{Millis{times_.time_of(version)}}), key, "", {{collection, key}}};
  }

  // Adds a step for each version that no message of the trace wrote. It also adds a pending step
  // for each adapter that has not exported the newest version yet.
  void add_record(const std::string& collection, const std::string& key) {
    const auto newest = hub_.view.find_record(collection, key);
    if (!newest) return;
    std::size_t versions = 0;
    const auto add_version = [&](const record::Record& version) {
      if (!message_commits_.contains(version.revision))
        add(Kind::written, "", collection, item_of(collection, key, version));
      return ++versions < traced_versions_max;
    };
    add_version(*newest);
    hub_.view.scan_history(collection, key, newest->revision - 1, add_version);
    for (const AdapterDefinition* exporter : exporters_of(hub_.definitions, collection)) {
      TraceStep::Item item = item_of(collection, key, *newest);
      exported_[exporter->name].emplace(collection, key);
      const bool is_covered = has_effect(exporter->name, item, *newest);
      add_export_letters(exporter->name, collection, key, is_covered);
      if (is_covered || is_purged_at(hub_.view, collection, key, newest->revision)) continue;
      if (has_exported(*exporter, item, newest->revision)) {
        compare_with_sent(*exporter, {collection, key, *newest});
        add_left_out(*exporter, {collection, key, *newest});
      } else {
        set_waiting(add(Kind::sent, exporter->name, collection, std::move(item)), "queued");
      }
    }
  }

  // Names the export's rule that keeps the record from an adapter which has never sent it.
  void add_left_out(const AdapterDefinition& exporter, const RecordVersion& version) {
    const auto is_own = [&](const EffectRow& effect) {
      return effect.adapter == exporter.name && effect.source_collection == version.collection &&
             effect.source_key == version.key;
    };
    if (std::ranges::any_of(effects_, is_own) ||
        lot_origins_.contains({version.collection, version.key}))
      return;
    std::string rule = rule_leaving_out(hub_.view, exporter, version, hub_.now);
    if (rule.empty()) return;
    TraceStep& step = add(Kind::sent, exporter.name, version.collection,
                          item_of(version.collection, version.key, version.record));
    step.state = State::left_out;
    step.why = std::move(rule);
  }

  // Checks whether the record has changed since it was sent. Releases before 0.7.0 dropped a change
  // whose operation key had already been used, and created no dead letter for it.
  void compare_with_sent(const AdapterDefinition& exporter, const RecordVersion& version) {
    std::vector<record::Action> none;
    for (const ExportDefinition& exported : exporter.exports) {
      if (undelivered_ || exported.takes_instruction || exported.collection != version.collection)
        continue;
      const std::string operation = outdated_operation(
          {hub_.view, none, exporter.name, *exported.mapping, version, hub_.now, exporter});
      if (operation.empty()) continue;
      undelivered_ =
          TraceVerdict{"unknown",
                       {"changed_after_sending",
                        {{"adapter", json::Value::string(exporter.name)}},
                        "the record has changed since adapter " + exporter.name + " sent it as '" +
                            operation + "'. Compare it with the external system"}};
    }
  }

  // Returns whether the adapter has an outbound operation that was created from this version of the
  // record or from a later version.
  bool has_effect(const std::string& adapter, const TraceStep::Item& change,
                  const record::Record& version) const {
    return std::any_of(effects_.begin(), effects_.end(), [&](const EffectRow& effect) {
      return effect.adapter == adapter &&
             effect.source_collection == change.records.front().first &&
             effect.source_key == change.name && covers(hub_.view, effect, version);
    });
  }

  // Adds the adapter's open, discarded and dead-lettered operations that were created from one of
  // `records`. trace_parts() can miss them, because it searches by trace ID and ordering key, and a
  // mapping may set both to any value. Only this search by source record proves that no operation
  // is waiting or was discarded.
  void search_exports(const std::string& adapter, const RecordNames& records) {
    const auto search = [&](const json::Value& value) {
      const json::Value* source = value.find("source");
      // The row of an old operation may have been shrunk to save space. Such a row names its source
      // collection in the field "in".
      if (source != nullptr &&
          records.contains(
              {text_of(*source, is_shrunk(value) ? "in" : "collection"), text_of(*source, "key")}))
        take_effect(value);
      const bool may_continue = ++effects_searched_ < searched_effects_max;
      complete_ = complete_ && may_continue;
      return may_continue;
    };
    scan_open(hub_.view, hub::effects, adapter,
              [&search](std::string_view, const json::Value& value, const record::Record&) {
                return search(value);
              });
    const std::string prefix = adapter + "/";
    const auto search_by = [&](std::string_view index, const std::string& wanted) {
      scan_by(
          hub_.view, hub::effects, index, wanted, prefix,
          [&](std::string_view key, const json::Value& value, const record::Record&) {
            return key.starts_with(prefix) && search(value);
          },
          prefix);
    };
    // The state `refused` means that an operator has discarded the operation.
    search_by("state", std::string{to_string(EffectState::refused)});
    // A later operation with the same ordering key may have replaced a discarded operation.
    for (const std::string& subject : discarded_subjects(adapter)) search_by("subject", subject);
    constexpr std::string_view outbound = "out/";
    for (const auto& letter : hub_.letters.open_letters(hub_.view, adapter)) {
      if (!letter->name.starts_with(outbound)) continue;
      const auto parked =
          find_value(hub_.view, hub::effects, adapter + "/" + letter->name.substr(outbound.size()));
      if (parked && !search(*parked)) return;
    }
  }

  std::set<std::string> discarded_subjects(const std::string& adapter) const {
    std::set<std::string> subjects;
    for (const EffectRow& effect : effects_)
      if (effect.adapter == adapter && effect.state == EffectState::refused)
        subjects.insert(effect.subject);
    return subjects;
  }

  // Adds the dead letters that the adapter created when it failed to export this record. With
  // `only_open`, it adds only the open dead letters of the class `conflict`.
  void add_export_letters(const std::string& adapter, const std::string& collection,
                          const std::string& record_key, bool only_open) {
    scan_by(hub_.view, hub::letters, "subject", record_key, adapter + "/",
            [&](std::string_view key, const json::Value& value, const record::Record&) {
              auto letter = letter_row(value);
              if (letter && letter->adapter == adapter && letter->direction == "export" &&
                  letter->type == collection &&
                  (!only_open ||
                   (is_open(letter->state) && letter->kind == to_string(LetterClass::conflict))))
                letters_.emplace(key, *std::move(letter));
              complete_ = complete_ && letters_.size() < traced_letters_max;
              return letters_.size() < traced_letters_max;
            });
  }

  void take_effect(const json::Value& value) {
    auto row = effect_row(value);
    complete_ = complete_ && row.has_value();
    if (!row) return;
    EffectRow effect = *std::move(row);
    const auto is_same = [&effect](const EffectRow& known) {
      return known.adapter == effect.adapter && known.key == effect.key;
    };
    if (std::any_of(effects_.begin(), effects_.end(), is_same)) return;
    const std::string key = letter_key(effect.adapter, "out", effect.key);
    if (auto letter = find_letter(hub_.view, key)) letters_.emplace(key, *std::move(letter));
    effects_.push_back(std::move(effect));
  }

  // Returns whether the exporter has processed this change of the record. A missing outbound
  // operation does not prove that, because an adapter that is not running creates none.
  bool has_exported(const AdapterDefinition& exporter, const TraceStep::Item& change,
                    record::Revision revision) {
    // An export that was just added has not processed the existing records yet.
    for (const ExportDefinition* added : added_exports(hub_.view, exporter))
      if (added->collection == change.records.front().first) return false;
    const std::string& adapter = exporter.name;
    const auto health = hub_.adapters.find(adapter);
    if (health != hub_.adapters.end() && health->second.exported_until > change.time) return true;
    const auto [position, is_new] = positions_.try_emplace(adapter, 0);
    if (is_new) position->second = export_position(hub_.view, adapter).revision;
    return position->second >= revision;
  }

  void add_effect(const EffectRow& effect) {
    const bool has_failed =
        effect.state == EffectState::parked || effect.state == EffectState::refused;
    const auto is_own = [&effect](const LetterRow& letter) { return letter.id == effect.key; };
    if (has_failed && has_letter(effect.adapter, "out", is_own)) return;
    TraceStep& step = add(Kind::sent, effect.adapter, effect.type,
                          // The fields are the time, name, ordering key, records, duration and
                          // number of attempts.
                          {effect.created,
                           effect.key,
                           effect.subject,
                           {{effect.source_collection, effect.source_key}},
                           {},
                           effect.attempt});
    step.is_about_lot = lot_origins_.contains({effect.source_collection, effect.source_key});
    if (effect.state == EffectState::acknowledged) {
      if (!undelivered_) undelivered_ = verdict_of_uncollected(hub_.view, effect);
      const auto created = time_of(effect.created), finished = time_of(effect.finished);
      if (created && finished)
        step.items.front().took =
            std::max(Millis{}, std::chrono::floor<Millis>(*finished - *created));
      return;
    }
    step.detail = effect.detail;
    if (effect.state == EffectState::refused)
      step.state = State::discarded;
    else
      explain_wait(effect, step);
  }

  void explain_wait(const EffectRow& effect, TraceStep& step) const {
    set_waiting(step, effect.detail.empty() ? "queued" : "retrying");
    if (effect.state == EffectState::unknown) step.state = State::unknown;
    const auto blocks = [&effect](const LetterRow& letter) {
      return letter.subject == effect.subject && holds_up(letter.state);
    };
    if (effect.state != EffectState::parked && !has_letter(effect.adapter, "out", blocks)) return;
    step.why = "behind_letter";
    step.is_stalled = true;
  }

  void add_letter(const std::string& key, const LetterRow& letter) {
    if (letter.state == LetterState::released) return;  // its outbound operation is pending again
    const std::string name = key.substr(letter.adapter.size() + 1);
    TraceStep& step = add(Kind::dead_letter, letter.adapter, letter.type,
                          {letter.first, name, letter.subject, {}, {}, letter.attempts});
    step.detail = letter.reason;
    step.direction = letter.direction;
    step.group = group_id(letter);
    step.letter_class = letter.kind;
    step.is_mention = mentioning_.contains(key);
    step.state = letter.state == LetterState::resolved    ? State::resolved
                 : letter.state == LetterState::discarded ? State::discarded
                                                          : State::failed;
    if (letter.state == LetterState::replay) set_waiting(step, "retrying");
    if (is_open(letter.state)) step.not_sent_to = receivers_of(letter);
  }

  // Returns the adapters whose external systems lack the document because of this dead letter.
  std::vector<std::string> receivers_of(const LetterRow& letter) const {
    if (letter.direction != "in") return {letter.adapter};
    const AdapterDefinition* sender = definition_named(hub_.definitions, letter.adapter);
    if (sender == nullptr || !sender->source || !sender->source->types.contains(letter.type))
      return {};
    std::set<std::string> names;
    for (const std::string& collection : sender->source->types.at(letter.type)->collections())
      for (const AdapterDefinition* exporter : exporters_of(hub_.definitions, collection))
        if (exporter != sender) names.insert(exporter->name);
    return {names.begin(), names.end()};
  }

  const HubSnapshot& hub_;
  const MaySee& may_see_;
  const std::string& key_;
  const record::TimeState times_;
  bool complete_ = true;
  std::optional<TraceVerdict> unsearched_, undelivered_;
  RecordNames lot_origins_;
  std::vector<InboxRow> messages_;
  // The adapter and ordering key of each message.
  std::set<std::pair<std::string, std::string>> subjects_;
  // The revisions of the commits that stored the trace's messages. The same commits wrote the
  // records that were mapped from these messages.
  std::set<record::Revision> message_commits_;
  std::vector<EffectRow> effects_;
  std::map<std::string, LetterRow> letters_;  // The trace's dead letters, by row key.
  // The row keys of the dead letters that the text search found.
  std::set<std::string> mentioning_;
  std::size_t search_cost_ = 0, effects_searched_ = 0;
  // The trace's records, by the name of the adapter that exports them.
  std::map<std::string, RecordNames> exported_;
  // The last exported revision, by adapter name.
  std::map<std::string, record::Revision> positions_;
  std::vector<TraceStep> steps_;
};

// Returns whether two steps can be shown as one. Open dead letters remain separate steps, because
// each needs an operator's decision.
bool can_fold(const TraceStep& a, const TraceStep& b) {
  const auto identity = [](const TraceStep& step) {
    return std::tie(step.kind, step.state, step.adapter, step.type, step.why, step.detail,
                    step.actor_kind, step.actor, step.place);
  };
  return identity(a) == identity(b) && a.state != TraceStep::State::failed;
}

// Returns whether the caller is denied access to any collection that a trace can involve. These are
// the exported collections, those that link documents, and the actor kinds that follow any. The
// result does not depend on any record, so it reveals nothing about hidden records.
bool has_hidden_collection(const HubSnapshot& hub, const MaySee& may_see) {
  const auto is_hidden = [&](const std::string& collection) {
    return !may_see(collection) && hub.view.find_collection(collection).has_value();
  };
  for (const auto& definition : hub.definitions.usable)
    for (const ExportDefinition& exported : definition->exports)
      if (is_hidden(exported.collection)) return true;
  for (const cluster::FollowedCollection& rule : cluster::followed_collections(hub.view))
    if (is_hidden(rule.kind)) return true;
  const auto& relations = canonical_relations();
  return std::any_of(relations.begin(), relations.end(), [&](const Relation& relation) {
    return is_hidden(relation.from.collection) || is_hidden(relation.to.collection);
  });
}

}  // namespace

TraceSummary summarize_trace(const HubSnapshot& hub, const MaySee& may_see,
                             const std::string& key) {
  TraceReader reader{hub, may_see, key};
  std::vector<TraceStep> steps = reader.read();
  std::stable_sort(steps.begin(), steps.end(), [](const TraceStep& a, const TraceStep& b) {
    return std::tie(a.items.front().time, a.kind) < std::tie(b.items.front().time, b.kind);
  });
  TraceSummary summary{{}, reader.is_complete(), judge_trace(hub, steps, reader.is_complete())};
  if (reader.unsearched()) {
    summary.complete = false;
    if (steps.empty()) summary.verdict = *reader.unsearched();
  }
  if (summary.verdict.status == "done" && reader.undelivered())
    summary.verdict = *reader.undelivered();
  if (summary.verdict.status == "done" && has_hidden_collection(hub, may_see))
    summary.verdict = {"unknown",
                       {"access_limited",
                        {},
                        "nothing is waiting in the collections that this token may read, but it "
                        "cannot check the others. Use a token with access to all collections"}};
  for (TraceStep& step : steps) {
    const auto earlier =
        std::find_if(summary.steps.begin(), summary.steps.end(),
                     [&step](const TraceStep& one) { return can_fold(one, step); });
    if (earlier == summary.steps.end())
      summary.steps.push_back(std::move(step));
    else
      earlier->items.push_back(std::move(step.items.front()));
  }
  return summary;
}

}  // namespace mainstay::integration
