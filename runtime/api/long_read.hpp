// Runs long reads, such as reports and CSV exports, in short steps called "slices". Each slice has
// its own read view, so that the HTTP thread can serve other requests in between.
#pragma once

#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/api/context.hpp"
#include "runtime/base/json_raw.hpp"

namespace mainstay::api {

// Returns the value of a query parameter that must be one of `choices`, or "" if it is absent.
// Errors: invalid_argument.
Result<std::string> choice_parameter(const http::Request& request, std::string_view name,
                                     std::initializer_list<std::string_view> choices);

// A read that runs in slices. Only one thread uses it at a time.
class LongRead {
 public:
  LongRead() = default;
  LongRead(const LongRead&) = delete;
  LongRead& operator=(const LongRead&) = delete;
  virtual ~LongRead() = default;

  // Runs one slice, and returns true if the result is ready.
  virtual Result<bool> advance(const record::StateReader& view) = 0;
  // REQUIRES: advance() has returned true.
  virtual http::Response response() const = 0;
};
using LongReadPtr = std::unique_ptr<LongRead>;

// Creates a long read from the request and the first slice's view.
using BeginRead =
    std::function<Result<LongReadPtr>(const Call& call, const record::StateReader& view)>;
// Runs the read that `begin_read` creates, and responds with its result. It also handles the
// parameter `level`.
void answer_in_slices(const CallPtr& call, BeginRead begin_read);

// Describes a paginated list route.
struct PagedList {
  std::string field;                 // The JSON field that holds the items of a page.
  std::vector<std::string> columns;  // The first columns of the CSV file.
  Result<http::Response> (*page)(const Context& context, const record::StateReader& view,
                                 const http::Request& request);
};

// Reads the pages of a list one after the other.
class PageReader {
 public:
  PageReader(const Call& call, PagedList list);

  // Visits the items of the next page, and returns true if it was the last page.
  Result<bool> read_next(const record::StateReader& view,
                         const std::function<void(json::Raw item)>& visit);

 private:
  ContextPtr context_;
  http::Request request_;
  PagedList list_;
};

// Reads all pages of the list, and responds with the number of items. With format=csv, the
// application responds with the items instead.
void answer_whole_list(const CallPtr& call, PagedList list);

}  // namespace mainstay::api
