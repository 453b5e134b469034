// Reads of one view, with the level that the client asks for; internal to runtime/api.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::api {

// A page ends at these, so that one request can neither hold a view for long nor fill memory.
inline constexpr std::size_t page_bytes_max = 4 * limits::mib;
inline constexpr std::size_t page_scanned_max = 20'000;

// Makes the answer; called on the HTTP thread. Errors become problems.
using Reading = std::function<Result<http::Response>(const record::StateReader& view)>;

// Waits until this node shows what `need` promises, then works on the HTTP thread.
void when_shown(const CallPtr& call, ReadNeed need, std::function<void()> work);
// Reads and answers, with Mainstay-Session.
void read_view(const Call& call, const Reading& reading);
// One after the other.
void read(const CallPtr& call, ReadNeed need, Reading reading);
// Reads what was asked for, which has a `need`, or answers what is wrong with the request.
template <class Asked, class Respond>
void read_asked(const CallPtr& call, const Result<Asked>& asked, Respond respond) {
  if (!asked) return call->refuse(asked.error());
  read(call, asked->need,
       [asked = *asked, respond](const record::StateReader& view) -> Result<http::Response> {
         return respond(view, asked);
       });
}

// A collection's row; nothing for those of Mainstay itself. Errors: not_found, with what to do.
Result<std::optional<record::Collection>> collection_in(const record::StateReader& view,
                                                        const std::string& name);
// What the collection's declaration says of its balances (dimensions and scale). Errors: not_found,
// conflict (it holds documents).
Result<record::LedgerDeclaration> ledger_in(const record::StateReader& view,
                                            const std::string& name);

// The error for a cursor that cannot have come from the query that it is sent with.
Failure foreign_cursor();

// The rows of a page, as JSON: an array under `name` and `next`.
class Page {
 public:
  Page(std::string_view name, std::size_t limit);

  // False: the page is full, and this row is the first of the next one.
  bool take_row();
  std::string& begin_item();          // to append the item's JSON to
  void end_early() { full_ = true; }  // More rows follow, so the page gets a cursor.
  bool full() const { return full_; }
  // `next` as JSON: null when the page is not full.
  http::Response finish(const std::string& next) &&;

 private:
  std::string body_;
  std::size_t limit_, items_ = 0, rows_ = 0;
  bool full_ = false;
};

}  // namespace mainstay::api
