#include "runtime/api/reading.hpp"

#include <charconv>

#include "runtime/api/foreign_session.hpp"
#include "runtime/api/render.hpp"

namespace mainstay::api {

namespace {

http::Response answer_of(const Call& call, const record::StateReader& view,
                         const Reading& reading) {
  auto response = reading(view);
  if (!response) return failure_response(response.error(), {}, call.instance());
  return std::move(*response);
}

}  // namespace

void when_shown(const CallPtr& call, ReadNeed need, std::function<void()> work) {
  await_need(call, need, [call, work = std::move(work)](const Result<void>& ready) mutable {
    if (ready)
      call->responder.post(std::move(work));
    else
      call->refuse(ready.error());
  });
}

void read_view(const Call& call, const Reading& reading) {
  const auto view = call.backend().view();
  if (!view) {
    call.refuse(view.error());
    return;
  }
  http::Response response = answer_of(call, **view, reading);
  response.headers.emplace_back(session_header, session_of((*view)->counters().revision));
  call.answer(std::move(response));
}

void read(const CallPtr& call, ReadNeed need, Reading reading) {
  when_shown(call, need, [call, reading = std::move(reading)] { read_view(*call, reading); });
}

Result<std::optional<record::Collection>> collection_in(const Context& context,
                                                        const record::StateReader& view,
                                                        const std::string& name) {
  auto row = view.find_collection(name);
  if (row || record::system_declaration(name) != nullptr) return row;
  return fail(Errc::not_found, "there is no collection '" + name + "'. " +
                                   context.application().how_to_declare(name));
}

Result<record::LedgerDeclaration> ledger_in(const record::StateReader& view,
                                            const std::string& name) {
  const auto record = view.find_record(record::system_collection::collections, name);
  record::LedgerDeclaration ledger;
  json::Value declared;
  if (record && !record->tombstone) {
    TRY_ASSIGN(declared, json::parse(record->value.view()));
  }
  const json::Value* dimensions = json::find(declared, "/ledger/dimensions");
  if (text_of(declared, "kind") != "ledger" || dimensions == nullptr)
    return fail(Errc::conflict,
                "collection '" + name + "' is not a ledger, so it has no entries or balances");
  for (const json::Value& dimension : dimensions->items())
    ledger.dimensions.push_back(dimension.text());
  if (const json::Value* scale = json::find(declared, "/ledger/scale"); scale != nullptr)
    std::from_chars(scale->text().data(), scale->text().data() + scale->text().size(),
                    ledger.scale);
  return ledger;
}

Failure foreign_cursor() {
  return fail(Errc::invalid_argument,
              "the parameter 'after' belongs to another query. When you change a query, start "
              "again without 'after'");
}

Page::Page(std::string_view name, std::size_t limit)
    : body_{"{\"" + std::string{name} + "\":["}, limit_{limit} {}

bool Page::take_row() {
  full_ = items_ == limit_ || rows_ == page_scanned_max || body_.size() >= page_bytes_max;
  if (!full_) ++rows_;
  return !full_;
}

std::string& Page::begin_item() {
  if (items_++ != 0) body_ += ',';
  return body_;
}

http::Response Page::finish(const std::string& next) && {
  body_ += "],\"next\":" + (full_ ? next : "null") + "}";
  http::Response response = http::json_response(200, std::move(body_));
  response.compressible = true;
  return response;
}

}  // namespace mainstay::api
