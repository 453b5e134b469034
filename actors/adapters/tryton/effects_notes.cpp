// Implements the Tryton adapter's "note" operation, which attaches text to an order or a lot. The
// functions are members of Effects (effects.hpp), and an Effect is one outbound operation.
//
// `rpc_` calls the ERP. reference() returns the text that identifies the operation there. `note`
// and `sale` are the names of Tryton models, and clause() and list() build a search filter.
#include <algorithm>

#include "actors/adapters/tryton/effect_documents.hpp"
#include "actors/adapters/tryton/effects.hpp"

namespace mainstay::adapters::tryton {

using integration::Effect;
using json::Value;

// Writes a note, which shows users information for which the ERP has no field. The note's last line
// is the operation's reference, so that a retry can find the note.
Effects::Receipt Effects::write_note(const Effect& effect) {
  TRY_ASSIGN(auto written, find_note(effect));
  if (written) return *std::move(written);
  TRY_ASSIGN(Value resource, note_target(effect.document));
  TRY_ASSIGN(const std::string words, required(effect.document, "/text"));
  Value values = object(
      {{"resource", std::move(resource)}, {"message", text(words + "\n" + reference(effect))}});
  TRY(rpc_.create(note, std::move(values)));
  TRY_ASSIGN(written, find_note(effect));
  if (!written) return fail(Errc::conflict, "the note no longer exists in the ERP");
  return *std::move(written);
}

// Returns the operation's receipt if the ERP has a note that ends with the operation's reference.
Result<std::optional<Value>> Effects::find_note(const Effect& effect) {
  const std::string end = "\n" + reference(effect);
  // A backslash is LIKE's escape character, so it is replaced with the wildcard "_". The pattern
  // may then match too many notes, but never too few. The loop below compares exactly.
  std::string pattern = "%" + end;
  std::replace(pattern.begin(), pattern.end(), '\\', '_');
  TRY_ASSIGN(const json::Array rows,
             rpc_.search_read(note, list({clause("message", "like", text(pattern))}),
                              {"resource", "message"}));
  for (const Value& row : rows)
    if (text_at(row, "/message").ends_with(end))
      return object({{"model", text(note)},
                     {"id", integer(id_of(row))},
                     {"resource", text(text_at(row, "/resource"))}});
  return std::optional<Value>{};
}

// Returns a reference to the record that the note is attached to. This is the document's order if
// it names one, and otherwise its lot. A missing lot is created.
Result<Value> Effects::note_target(const Value& document) {
  if (const std::string number = text_at(document, "/order"); !number.empty()) {
    TRY_ASSIGN(const Id order, find_exactly_one(sale, list({clause("number", "=", text(number))}),
                                                "order " + number));
    return reference_to(sale, order);
  }
  TRY_ASSIGN(const std::string number, required(document, "/lot"));
  TRY_ASSIGN(const std::string item, required(document, "/item"));
  TRY_ASSIGN(
      const Id product,
      find_exactly_one("product.product", list({clause("code", "=", text(item))}), "item " + item));
  TRY_ASSIGN(const Id id, lot(number, product));
  return reference_to("stock.lot", id);
}

}  // namespace mainstay::adapters::tryton
