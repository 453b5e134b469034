// Helpers for routes that read from one view of the store, at the consistency level that the client
// requests.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::api {

// A page of a list ends when it has this many bytes, or when this many rows have been scanned for
// it. One request can thus neither hold a view open for long nor exhaust the memory.
inline constexpr std::size_t page_bytes_max = 4 * limits::mib;
inline constexpr std::size_t page_scanned_max = 20'000;

// A function that builds the response from a view. It is called on the HTTP thread. An error is
// sent as a problem document.
using Reading = std::function<Result<http::Response>(const record::StateReader& view)>;

// Waits until this node's data meets the consistency level `need`, and then runs `work` on the HTTP
// thread. If the wait fails, the call is rejected.
void when_shown(const CallPtr& call, ReadNeed need, std::function<void()> work);
// Opens a view, calls `reading`, and sends its response with the header Mainstay-Session.
void read_view(const Call& call, const Reading& reading);
// Waits until this node's data meets `need`, and then calls read_view().
void read(const CallPtr& call, ReadNeed need, Reading reading);
// Handles a parsed request. If `asked` is an error, the call is rejected. Otherwise, `respond`
// builds the response from a view that meets `asked->need`.
template <class Asked, class Respond>
void read_asked(const CallPtr& call, const Result<Asked>& asked, Respond respond) {
  if (!asked) return call->refuse(asked.error());
  read(call, asked->need,
       [asked = *asked, respond](const record::StateReader& view) -> Result<http::Response> {
         return respond(view, asked);
       });
}

// Binds the call's context as the first argument of `respond`, for read_asked().
template <class Respond>
auto with_context(const Call& call, Respond respond) {
  return std::bind_front(respond, std::cref(*call.context));
}

// Returns the collection's metadata, or nullopt for a built-in system collection without any.
// Errors: not_found, with a message on how to declare the collection.
Result<std::optional<record::Collection>> collection_in(const Context& context,
                                                        const record::StateReader& view,
                                                        const std::string& name);
// Returns the dimensions and the scale from a ledger's declaration. Errors: conflict, if there is
// no such ledger.
Result<record::LedgerDeclaration> ledger_in(const record::StateReader& view,
                                            const std::string& name);

// Returns the error for a cursor that cannot belong to the query that it was sent with.
Failure foreign_cursor();

// Builds one page of a list, as a JSON object with the items in the array `name` and the cursor in
// `next`.
class Page {
 public:
  Page(std::string_view name, std::size_t limit);

  // Call it for each scanned row. Returns false if the page is full, and the row then belongs to
  // the next page.
  bool take_row();
  std::string& begin_item();  // Starts an item, and returns the string to append its JSON to.
  void end_early() { full_ = true; }  // Marks the page as full, so that it gets a cursor.
  bool full() const { return full_; }
  // Returns the response. `next` is the cursor as JSON text. If the page is not full, null is sent
  // instead.
  http::Response finish(const std::string& next) &&;

 private:
  std::string body_;
  std::size_t limit_, items_ = 0, rows_ = 0;
  bool full_ = false;
};

}  // namespace mainstay::api
