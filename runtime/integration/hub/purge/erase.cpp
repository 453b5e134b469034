// plan_erase() runs an Eraser over one page of all collections. The Eraser lists every match, but
// rewrites only the system's own rows. Business records are reported and left unchanged.
// erase_current() chooses the treatment by collection:
//
//   sessions, people  The row is removed if the text is the person's account.
//   audit log         The person's name and address are replaced with "(erased)".
//   actor mail        A receipt is cleared, or removed if it has expired.
//   the hub's rows    The copy is dropped once the hub no longer needs it.
//
// A "copy" is the content of a business document that is stored in an operation, a dead letter or a
// discrepancy. `wanted` is the search text in the form that searchable() returns. An "author" is
// the writer that is stored with each record version. guarded_put() and guarded_remove() build
// writes that fail if the row has changed since it was read.
#include "runtime/integration/hub/purge/erase.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/integration/canonical/lots.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr std::size_t erase_matches_max = 100;
constexpr std::size_t erase_scanned_max = 20'000;
constexpr std::size_t erase_read_bytes_max = 4 * limits::mib;

// Returns the text with its case folded and its JSON escapes removed. A dead letter stores JSON
// inside a JSON string, so an escape can have any number of backslashes.
std::string searchable(std::string_view text) {
  std::string plain;
  std::uint32_t high = 0;  // The first half of a surrogate pair.
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::uint32_t unit = 0;
    if (text[at] != '\\') {
      plain += text[at];
    } else if (at + 5 < text.size() && text[at + 1] == 'u' &&
               std::from_chars(&text[at + 2], &text[at + 2] + 4, unit, 16).ptr ==
                   &text[at + 2] + 4) {
      at += 5;
      // 0x36 and 0x37 are the top six bits of a UTF-16 high and low surrogate.
      if (unit >> 10 == 0x36)
        high = unit & 0x3ff;
      else
        append_utf8(plain, unit >> 10 == 0x37 ? 0x10000 + (high << 10) + (unit & 0x3ff) : unit);
    }
  }
  return folded_case(plain);
}

// Decodes the URL or XML escape, or the plain byte, at the start of the lower-case `text`, and
// appends it to `plain`. Returns the number of bytes consumed.
std::size_t append_unescaped(std::string& plain, std::string_view text) {
  std::uint32_t code = 0;
  const auto is_code = [&code](std::string_view digits, int base) {
    const char* end = digits.data() + digits.size();
    return std::from_chars(digits.data(), end, code, base).ptr == end && code != 0 &&
           code <= 0x10ffff;
  };
  if (text[0] == '%' && text.size() >= 3 && is_code(text.substr(1, 2), 16)) {
    plain += static_cast<char>(code);
    return 3;
  }
  const std::size_t end = text[0] == '&' ? text.substr(0, 10).find(';') : std::string_view::npos;
  if (end != std::string_view::npos) {
    const std::string_view name = text.substr(1, end - 1);
    for (const auto& [entity, character] :
         {std::pair{"amp", U'&'}, {"apos", U'\''}, {"quot", U'"'}, {"lt", U'<'}, {"gt", U'>'}})
      if (name == entity) code = character;
    if (code != 0 ||
        (name.starts_with("#x") ? is_code(name.substr(2), 16)
                                : name.starts_with('#') && is_code(name.substr(1), 10))) {
      append_utf8(plain, code);
      return end + 1;
    }
  }
  plain += text[0];
  return 1;
}

bool is_short_text(std::string_view wanted) {
  return trimmed(wanted, " ").size() < erased_text_bytes_min;
}

bool has_match(std::string_view text, std::string_view wanted, bool as_word) {
  for (auto at = text.find(wanted); at != text.npos; at = text.find(wanted, at + 1)) {
    const std::size_t end = at + wanted.size();
    if (!as_word || ((at == 0 || !is_alphanumeric(text[at - 1])) &&
                     (end == text.size() || !is_alphanumeric(text[end]))))
      return true;
  }
  return false;
}

// Returns whether the text contains `wanted`. It removes several layers of XML and URL escapes,
// because messages contain such escapes, and the hub escapes a key again inside its own keys.
bool mentions(std::string_view text, const std::string& wanted, bool as_word = false) {
  constexpr int layers_max = 3;
  std::string plain = searchable(text);
  for (int layer = 0; !has_match(plain, wanted, as_word || is_short_text(wanted)); ++layer) {
    if (layer == layers_max || plain.find_first_of("%&") == std::string::npos) return false;
    std::string inner;
    for (std::size_t at = 0; at < plain.size();)
      at += append_unescaped(inner, std::string_view{plain}.substr(at));
    plain = folded_case(inner);
  }
  return true;
}

// Returns whether `wanted` is only part of a longer name. For example, the account li.nan is not
// li.na.
bool is_longer_name(std::string_view name, const std::string& wanted) {
  return mentions(name, wanted) && !mentions(name, wanted, true);
}

bool has_in_author(const Bytes& encoded, const std::string& wanted) {
  const auto author = record::decode_author(encoded.view());
  return author && author->is_caller() &&
         (mentions(author->name, wanted, author->kind == record::AuthorKind::person) ||
          mentions(author->note, wanted));
}

// Searches the values of a JSON document, including JSON inside strings. If `with_names` is set,
// field names also match, but only as whole words.
bool has_in_values(const Value& value, const std::string& wanted, bool with_names = false) {
  const auto has = [&](const Value& part) { return has_in_values(part, wanted, with_names); };
  if (value.is(json::Type::array)) return std::ranges::any_of(value.items(), has);
  if (value.is(json::Type::object))
    return std::ranges::any_of(value.members(), [&](const json::Member& field) {
      return (with_names && mentions(field.first, wanted, true)) || has(field.second);
    });
  if (!value.is(json::Type::string) && !value.is(json::Type::number)) return false;
  if (!mentions(value.text(), wanted)) return false;
  const auto inner = json::parse(value.text());
  // If the string holds JSON, the match must be in one of its values, not in its syntax.
  return !inner || inner->is(json::Type::number) || has(*inner);
}

bool has_in_copy(const Value& row, const std::string& wanted) {
  for (const char* name :
       {"document", "receipt", "detail", "body", "reason", "fields", "explanation", "findings"})
    if (const Value* part = row.find(name); part != nullptr && has_in_values(*part, wanted))
      return true;
  return false;
}

// Returns the row without its copy of a document, or nothing if the hub still needs the copy.
std::optional<Value> without_copy(const record::StateReader& view, const std::string& collection,
                                  Value row) {
  const std::string state = text_of(row, "state");
  if (collection == hub::effects && (state == "acknowledged" || state == "refused"))
    return shrunk_row(view, row, false);
  if (collection == hub::letters && !is_open(letter_state_of(row).value_or(LetterState::parked))) {
    row.set("body", Value::string(""));
    row.set("reason", Value::string("the content of this dead letter was erased"));
    row.set("subject", Value::string(""));
    row.erase("trace");
    // The row still counts as proof that its message was received.
    row.set("edited", Value::boolean(true));
    return row;
  }
  // A remap's samples and reasons show values of records.
  if (collection == hub::states && !json::items_at(row, "findings").empty()) {
    for (Value& finding : row.find("findings")->items())
      for (const char* name : {"fields", "reason"}) finding.erase(name);
    return row;
  }
  if (collection != hub::discrepancies || state != "resolved") return std::nullopt;
  row.set("fields", Value::array());
  row.erase("explanation");
  return row;
}

// Returns whether `wanted` is the person's account. A person is recorded as "ACCOUNT" or "NAME
// (ACCOUNT)". Only the account is compared, because two people can have the same name.
bool is_whole_name(const std::string& given, const std::string& wanted) {
  const std::string name = searchable(given);
  return name == wanted || name.ends_with(" (" + wanted + ")");
}

// Calls `visit(subject, name)` for each sign-in in the audit log, oldest first. `subject` is the
// OpenID Connect subject.
template <class Visit>
void each_sign_in(const record::StateReader& view, const Visit& visit) {
  // The target of a sign-in is "ID (ROLE, subject SUBJECT)".
  constexpr std::string_view lead = ", subject ";
  view.scan_records(record::system_collection::audit, "", "",
                    [&](std::string_view, const record::Record& entry) {
                      if (entry.value.view().find(R"("what":"sign in")") == std::string_view::npos)
                        return true;
                      const Value row = json::parse(entry.value.view()).value_or(Value{});
                      const std::string target = text_of(row, "target");
                      if (const auto at = target.find(lead); at != target.npos)
                        visit(target.substr(at + lead.size(), target.size() - at - lead.size() - 1),
                              text_of(row, "who"));
                      return true;
                    });
}

// Returns the latest name of each subject that has signed in with this account.
std::map<std::string, std::string> people_in_audit(const record::StateReader& view,
                                                   const std::string& wanted) {
  std::map<std::string, std::string> names;
  each_sign_in(view, [&](const std::string& subject, const std::string& name) {
    if (is_whole_name(name, wanted)) names.insert_or_assign(subject, name);
  });
  return names;
}

// Searches collections for `wanted_`, and collects the matches and the erasing writes in `page`.
// scan() sets `page.next` when the page is full.
class Eraser {
 public:
  Eraser(const record::StateReader& view, std::string wanted, bool ends_history)
      : view_{view}, wanted_{std::move(wanted)}, ends_history_{ends_history} {}

  void scan(const std::string& collection, std::string_view after) {
    collection_ = collection;
    const auto declared = view_.find_record(record::system_collection::collections, collection);
    const auto declaration = record::parse_declaration(declared ? declared->value.view() : "");
    const bool keeps_history = declaration && declaration->history_ms != 0;
    // Without a schema, a field name such as "price" could also be a person's name, so field names
    // are searched too.
    has_free_fields_ = !collection.starts_with('_') && !record::is_internal(collection) &&
                       !(declaration && declaration->schema);
    view_.scan_records(collection, "", after,
                       [&](std::string_view key, const record::Record& stored) {
                         key_ = key;
                         // The history is searched only if the current version does not contain the
                         // text.
                         if ((stored.tombstone || !erase_current(stored)) && keeps_history)
                           erase_history(stored);
                         bytes_ += stored.value.size();
                         if (++rows_ == erase_scanned_max || bytes_ > erase_read_bytes_max ||
                             page.matches.size() == erase_matches_max)
                           page.next = fmt::format("{}/{}", collection, key);
                         return page.next.empty();
                       });
  }

  ErasePage page;

 private:
  bool has(std::string_view text) const { return mentions(text, wanted_); }
  bool is_in_value(const record::Record& version) const {
    return has(version.value.view()) &&
           has_in_values(json::parse(version.value.view()).value_or(Value{}), wanted_,
                         has_free_fields_);
  }
  // put() and remove() add a write for the record that is being examined. They return whether the
  // text is gone afterwards, as do erase_copy(), erase_audit_entry() and erase_receipt().
  bool put(const Value& row) {
    record::append(page.command, record::guarded_put(view_, collection_, key_, row));
    return !has(key_) && !has_in_values(row, wanted_);
  }
  bool remove() {
    record::append(page.command, record::guarded_remove(view_, collection_, key_));
    return true;
  }

  // Erases the text from the current version where possible. Returns whether the record contained
  // the text.
  bool erase_current(const record::Record& stored) {
    const bool is_in_author = has_in_author(stored.author, wanted_);
    if (!is_in_author && !has(key_) && !is_in_value(stored)) return false;
    const Value row = json::parse(stored.value.view()).value_or(Value{});
    const bool is_token = collection_ == record::system_collection::tokens;
    // Of the tokens, only a person's session is considered. It has an OpenID Connect subject.
    if (is_token && (row.find("subject") == nullptr || !has(text_of(row, "name")))) return false;
    if ((is_token || collection_ == record::people_collection) &&
        is_longer_name(text_of(row, "name"), wanted_))
      return false;
    if (collection_ == record::system_collection::audit &&
        is_longer_name(text_of(row, "who"), wanted_) &&
        !mentions(stored.value.view(), wanted_, true))
      return false;
    bool is_erased = false;
    if (is_token || collection_ == record::people_collection)
      is_erased = is_whole_name(text_of(row, "name"), wanted_) && remove();
    else if (collection_ == record::system_collection::audit)
      is_erased = erase_audit_entry(row);
    else if (collection_.starts_with(cluster::mail::collection_of("")))
      is_erased = !is_short_text(wanted_) && erase_receipt(stored);
    else
      is_erased = erase_copy(row, is_in_author);
    page.matches.push_back({collection_, key_, is_erased});
    return true;
  }

  // Erases the person's name as the operator who discarded this dead letter or explained this
  // discrepancy. Returns whether the name was there.
  bool erase_operator(Value& row) const {
    const bool is_letter = collection_ == hub::letters;
    const char* field = is_letter ? "detail" : "explained_by";
    const std::string lead = is_letter ? "discarded by " : "", field_text = text_of(row, field);
    if ((!is_letter && collection_ != hub::discrepancies) || !field_text.starts_with(lead) ||
        !is_whole_name(field_text.substr(lead.size()), wanted_))
      return false;
    row.set(field, Value::string(lead + "(erased)"));
    return true;
  }

  // Returns whether the operation's source record still contains the text. The operation is then
  // kept, because it may be about someone else, such as a person with a longer name.
  bool is_in_source(const Value& row) const {
    const auto effect = effect_row(row);
    if (!effect || effect->source_collection.empty() || effect->source_key.empty()) return false;
    const auto source = view_.find_record(effect->source_collection, effect->source_key);
    return source && !source->tombstone && is_in_value(*source);
  }

  // Erases the text from an operation, a dead letter or a discrepancy, if the hub no longer needs
  // it.
  bool erase_copy(Value row, bool is_in_author) {
    if (erase_operator(row) && !has_in_values(row, wanted_)) return put(row);
    if (has_in_copy(row, wanted_) && collection_ == hub::effects && is_in_source(row)) return false;
    if (is_short_text(wanted_) && !is_in_author) return false;
    const auto rest = without_copy(view_, collection_, row);
    if (!rest) return false;
    const bool is_erased = !has(key_) && !has_in_values(*rest, wanted_);
    if ((has(key_) || has_in_values(row, wanted_)) && (is_erased || has_in_copy(row, wanted_)))
      put(*rest);
    // If only the row's author contains the text, any rewrite erases it, because a write replaces
    // the author. An operation is rewritten in its shrunk form, which has no attempt count. After a
    // restore, a freshly written row with attempts would wrongly count as proof of a delivery.
    else if (is_in_author)
      put(collection_ == hub::effects ? *rest : row);
    return is_erased;
  }

  // Returns whether the name on this token may be erased, because the token is a person's session
  // or was revoked. The audit log may be the only remaining evidence of either.
  bool has_erasable_name(const std::string& token) {
    if (view_.find_record(record::people_collection, token)) return true;
    if (!erasable_) {
      erasable_.emplace();
      view_.scan_records(record::system_collection::audit, "", "",
                         [this](std::string_view, const record::Record& entry) {
                           note_erasable(entry.value.view());
                           return true;
                         });
    }
    return erasable_->contains(token);
  }
  void note_erasable(std::string_view entry) {
    const bool is_sign_in = entry.find(R"("what":"sign in")") != entry.npos;
    if (!is_sign_in && entry.find(R"("what":"delete token")") == entry.npos) return;
    const Value row = json::parse(entry).value_or(Value{});
    if (is_sign_in || text_of(row, "outcome") == "done")
      erasable_->insert(text_of(row, is_sign_in ? "token" : "target"));
  }

  // Erases the person from an audit entry. The entry keeps its action, its time and its token ID. A
  // denied sign-in has no token.
  bool erase_audit_entry(Value row) {
    const std::string id = text_of(row, "token"), what = text_of(row, "what");
    const bool is_caller = is_whole_name(text_of(row, "who"), wanted_) &&
                           (id.empty() ? has_in_values(row, "/v1/sign-in") : has_erasable_name(id));
    if (is_caller)
      for (const char* name : {"who", "from"}) row.set(name, Value::string("(erased)"));
    if (is_caller && what == "sign in") row.set("target", Value::string(id));
    // The target of an entry about a created token is "ID (NAME, ROLE)".
    const std::string target = text_of(row, "target");
    const std::size_t begin = target.find(" ("), end = target.rfind(", ");
    const bool is_target = what == "make token" && begin < end && end != target.npos &&
                           is_whole_name(target.substr(begin + 2, end - begin - 2), wanted_) &&
                           has_erasable_name(target.substr(0, begin));
    if (is_target)
      row.set("target", Value::string(target.substr(0, begin) + " ((erased)" + target.substr(end)));
    const bool is_revoked =
        is_whole_name(text_of(row, "name"), wanted_) && has_erasable_name(target);
    if (is_revoked) row.set("name", Value::string("(erased)"));
    return (is_caller || is_target || is_revoked) && put(row);
  }

  // Erases the text from an actor's receipt, which records a finished call and its reply. An
  // unexpired receipt is only cleared, not deleted, because it must still keep its call from
  // running again.
  bool erase_receipt(const record::Record& stored) {
    const cluster::mail::Row before = cluster::mail::row_of(key_, stored.value.view());
    if (!before.is(cluster::mail::Lane::receipt)) return false;
    // A receipt that is older than the retained change history has expired.
    if (stored.revision <= view_.counters().floor) return remove();
    cluster::mail::Row row = before;
    if (has(row.body)) row.body = "null";
    if (has(row.caller)) row.caller.clear();
    if (row.error && has(row.error->message)) row.error->message = "the reason was erased";
    if (to_text(row) == to_text(before) && !has_in_author(stored.author, wanted_)) return false;
    // Receipts expire in the order of their last change, so the rewritten row gets a current
    // position in the expiry queue.
    row.queue = receipt_of(row, "", view_.counters().stamp.millis).queue;
    return put(json::parse(to_text(row)).value_or(Value{}));
  }

  // Reports the record if one of its old versions contains the text. With `ends_history_`, it also
  // writes a row that makes those versions expire.
  void erase_history(const record::Record& current) {
    bool is_found = false;
    view_.scan_history(collection_, key_, current.revision, [&](const record::Record& version) {
      bytes_ += version.value.size();
      is_found = is_in_value(version) || has_in_author(version.author, wanted_);
      return !is_found;
    });
    if (!is_found) return;
    page.matches.push_back({collection_, key_, false, true});
    if (ends_history_)
      page.command.actions.push_back(
          put_action(record::erasures_collection, hex_of(xxh3_128(collection_ + "/" + key_)),
                     Value::object({{"collection", Value::string(collection_)},
                                    {"key", Value::string(key_)}})));
  }

  const record::StateReader& view_;
  const std::string wanted_;
  const bool ends_history_;
  std::string collection_, key_;  // The record that is being examined.
  bool has_free_fields_ = false;
  // The IDs of the tokens whose names may be erased. It is read from the audit log on first use.
  std::optional<std::set<std::string>> erasable_;
  std::size_t rows_ = 0, bytes_ = 0;
};

}  // namespace

bool is_account(const record::StateReader& view, std::string_view text) {
  const std::string wanted = searchable(text);
  bool is_found = false;
  const auto examine = [&](std::string_view, const record::Record& stored) {
    if (wanted.empty() || stored.tombstone || !mentions(stored.value.view(), wanted)) return true;
    const Value row = json::parse(stored.value.view()).value_or(Value{});
    is_found =
        is_whole_name(text_of(row, text_of(row, "what") == "sign in" ? "who" : "name"), wanted);
    return !is_found;
  };
  view.scan_records(record::people_collection, "", "", examine);
  if (!is_found) view.scan_records(record::system_collection::audit, "", "", examine);
  return is_found;
}

// Sign-ins count as two people only if both the name and the OpenID Connect subject differ. A
// changed name alone may be a marriage, and a changed subject alone may be a person who was
// rehired.
std::vector<std::string> holders_of_account(const record::StateReader& view,
                                            std::string_view text) {
  std::set<std::string> seen;
  std::vector<std::string> names;
  for (const auto& person : people_in_audit(view, searchable(text)))
    if (seen.insert(searchable(person.second)).second) names.push_back(person.second);
  if (names.size() == 1) names.clear();
  return names;
}

// A name that was used again later does not count as former. Two names can therefore never be
// former names of each other.
std::vector<std::string> former_names(const record::StateReader& view, std::string_view text) {
  const std::string wanted = searchable(text);
  const auto people = people_in_audit(view, wanted);
  if (people.empty()) return {};
  std::set<std::string> seen, former;
  each_sign_in(view, [&](const std::string& subject, const std::string& name) {
    if (!people.contains(subject)) return;
    if (is_whole_name(name, wanted)) {
      former = seen;
    } else {
      seen.insert(name);
      former.erase(name);
    }
  });
  return {former.begin(), former.end()};
}

std::vector<std::string> tokens_made_by(const record::StateReader& view, std::string_view text) {
  const std::string wanted = searchable(text);
  std::vector<std::pair<std::string, std::string>>
      made;  // Pairs of a creator's subject and a token.
  std::set<std::string> subjects;
  scan_rows(view, record::system_collection::tokens, "",
            [&](std::string_view id, const Value& row) {
              if (is_whole_name(text_of(row, "name"), wanted))
                subjects.insert(text_of(row, "subject"));
              if (const std::string creator = text_of(row, "creator_subject"); !creator.empty())
                made.emplace_back(creator, fmt::format("{} ({})", text_of(row, "name"), id));
              return true;
            });
  if (made.empty()) return {};
  for (const auto& person : people_in_audit(view, wanted)) subjects.insert(person.first);
  std::vector<std::string> tokens;
  for (const auto& [creator, token] : made)
    if (subjects.contains(creator)) tokens.push_back(token);
  return tokens;
}

bool author_mentions(const Bytes& author, std::string_view text) {
  return has_in_author(author, searchable(text));
}

ErasePage plan_erase(const record::StateReader& view, std::string_view text, std::string_view after,
                     bool ends_history) {
  // The collection that lists the records whose history ends early must be declared in a commit of
  // its own. This page only does that. The cursor "/" makes the next page start at the beginning.
  if (ends_history && !view.find_collection(record::erasures_collection))
    return {{},
            record::declare_rows(record::erasures_collection,
                                 R"({"description":"Records whose history ends early"})"),
            std::string{after.empty() ? "/" : after}};
  std::set<std::string> collections{record::system_collection::conflicts,
                                    record::system_collection::audit,
                                    record::system_collection::tokens};
  view.scan_collections([&collections](std::string_view name, const record::Collection&) {
    if (!name.starts_with('_')) collections.emplace(name);
    return true;
  });
  Eraser eraser{view, searchable(text), ends_history};
  const std::string_view first = after.substr(0, after.find('/'));
  for (const std::string& collection : collections)
    if (collection >= first && eraser.page.next.empty())
      eraser.scan(collection, collection == first ? after.substr(after.find('/') + 1) : "");
  return std::move(eraser.page);
}

}  // namespace mainstay::integration
