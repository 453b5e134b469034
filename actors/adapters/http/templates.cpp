#include "actors/adapters/http/templates.hpp"

#include "runtime/net/http/target.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;

std::string doubled_quotes(std::string_view text) {
  std::string out;
  for (const char c : text) out.append(c == '\'' ? 2 : 1, c);
  return out;
}

std::string json_escaped(std::string_view text) {
  std::string quoted;
  json::append_string(quoted, text);
  return quoted.substr(1, quoted.size() - 2);
}

// Tracks whether the current position in a template is inside single or double quotes.
struct Quotes {
  bool in_single = false;
  bool in_double = false;

  // Updates the state for the first character of `rest`. %27 and %22 are percent-encoded quotes.
  void pass(std::string_view rest) {
    if (rest.starts_with('\'') || rest.starts_with("%27")) in_single = !in_single;
    if (rest.starts_with('"') || rest.starts_with("%22")) in_double = !in_double;
  }
  std::string escaped(const std::string& value) const {
    const std::string text = in_single ? doubled_quotes(value) : value;
    return in_double ? json_escaped(text) : text;
  }
};

// Replaces each placeholder with the result of `write(value, quotes)`, which escapes the value.
template <class Write>
Result<std::string> fill(std::string_view text, const Substitutions& fillings, const Write& write) {
  std::string out;
  Quotes quotes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view name = placeholder_at(text, at);
    std::optional<Substitution> filling;
    if (!name.empty()) {
      TRY_ASSIGN(filling, fillings(name));
    }
    if (!filling) {
      quotes.pass(text.substr(at));
      out += text[at];
      continue;
    }
    if (filling->value && (filling->value->is(Type::object) || filling->value->is(Type::array)))
      return fail(Errc::invalid_argument,
                  "{" + std::string{name} + "} must be a string or a number to be part of a text");
    out += write(filling->text, quotes);
    at += name.size() + 1;
  }
  return out;
}

// Fills one string of a JSON body. A string that is only a placeholder may change its JSON type.
Result<Value> fill_string(const std::string& text, const Substitutions& fillings) {
  const std::string_view name = text.empty() ? "" : placeholder_at(text, 0);
  if (!name.empty() && name.size() + 2 == text.size()) {
    TRY_ASSIGN(std::optional<Substitution> filling, fillings(name));
    if (filling && filling->value) return *std::move(filling->value);
    if (filling && filling->is_number)
      return filling->text.empty() ? Value{} : Value::number(std::move(filling->text));
  }
  TRY_ASSIGN(std::string filled,
             fill(text, fillings, [](const std::string& each, const Quotes& quotes) {
               return quotes.escaped(each);
             }));
  return Value::string(std::move(filled));
}

}  // namespace

Result<std::optional<Substitution>> field_filling(const Value& document, std::string_view name) {
  if (!name.starts_with('/')) return std::nullopt;
  const Value* found = json::find(document, name);
  if (found == nullptr || found->is(Type::null))
    return fail(
        Errc::invalid_argument,
        "the document must contain a string or a number at the JSON pointer " + std::string{name});
  return Substitution{found->is(Type::string) ? found->text() : json::to_text(*found), false,
                      *found};
}

Substitutions as_text(Substitutions fillings) {
  return [fillings = std::move(fillings)](std::string_view name) {
    auto filling = fillings(name);
    if (filling && *filling && (*filling)->value && (*filling)->value->is(Type::number))
      (*filling)->value.reset();
    return filling;
  };
}

std::string_view placeholder_at(std::string_view text, std::size_t at) {
  const std::size_t end = text[at] == '{' ? text.find_first_of("{}\"", at + 1) : text.npos;
  return end != text.npos && text[end] == '}' ? text.substr(at + 1, end - at - 1) : "";
}

Result<std::string> fill_text(std::string_view text, const Substitutions& fillings) {
  return fill(text, fillings, [](const std::string& each, const Quotes&) { return each; });
}

Result<std::string> fill_path(std::string_view text, const Substitutions& fillings) {
  const auto encoded = [](const std::string& each, const Quotes& quotes) {
    return http::percent_encode(quotes.escaped(each));
  };
  TRY_ASSIGN(std::string target, fill(text, fillings, encoded));
  // A server resolves these segments, even if they are percent-encoded, so the request would reach
  // another resource.
  const std::string path = target.substr(0, target.find('?')) + "/";
  if (path.contains("/./") || path.contains("/../"))
    return fail(Errc::invalid_argument, "a segment of the request's path must not be '.' or '..'");
  return target;
}

Result<Value> fill_body(const Value& value, const Substitutions& fillings) {
  if (value.is(Type::string)) return fill_string(value.text(), fillings);
  Value filled = value;
  if (value.is(Type::array))
    for (Value& item : filled.items()) {
      TRY_ASSIGN(item, fill_body(item, fillings));
    }
  if (value.is(Type::object))
    for (auto& [name, member] : filled.members()) {
      TRY_ASSIGN(member, fill_body(member, fillings));
    }
  return filled;
}

}  // namespace mainstay::adapters
