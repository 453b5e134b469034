// Reads a paged list from an HTTP API. Each page is returned in one or more batches, called pieces.
// The response is kept as text, and only the items of the current piece are parsed. A pass is one
// reading of the list from its first page to its last. HttpCalls sends the requests.
//
// The list can change between two requests. For example, the list A B C D E has three rows per
// page. If A is deleted after the first page was read, D moves to the first page and would be
// skipped. Two methods detect this:
//
// - With offset paging, consecutive pages overlap by one row, the anchor (cut_rows()). The second
//   page must contain C. If it does not, the pass fails and starts again.
// - With other numbered paging, the previous page is requested again (step_back()). It then has D
//   after C, so D is read before the second page.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/http/answers.hpp"
#include "actors/adapters/http/http_calls.hpp"
#include "actors/adapters/http/since.hpp"
#include "runtime/base/json_items.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

// Describes a list to read, from [[settings.poll]] or [[settings.observe]]. For the latter, `type`
// holds the kind. A "pointer" below is a JSON pointer.
struct HttpPoll {
  std::string type;
  bool is_source = false;  // The list is a [[settings.poll]], whose items become messages.
  // The path may contain {since}, {until}, {page}, {offset}, {cursor} and {columns}.
  std::string path;
  // The body of a POST, with the same placeholders. If it is null, the request is a GET.
  json::Value body;
  HttpHeaders headers;
  Answers answers;
  std::string items;  // The pointer to the array of items, or "" if the response is that array.
  std::vector<std::string> columns;  // The field names for items that are arrays of values.
  // Rows with equal values in these fields become one item, {"rows": [...]}.
  std::vector<std::string> group_by;
  std::string id;       // The pointer to an item's ID.
  std::string version;  // The pointer to an item's version. If it is "", the item's hash is used.
  bool version_is_partial = false;  // The content may change while the version stays the same.
  std::string subject;              // The pointer to an item's ordering key.
  std::string since;  // The name of the query parameter that selects recent changes, or "".
  std::string until;  // The name of the query parameter for the upper bound of a backfill, or "".
  // The pointer to an item's modification time or counter. The greatest value becomes the next
  // `since`.
  std::string since_field;
  std::string since_first;  // The value of `since` for the first request.
  bool ascending = false;   // The response is sorted by `since_field`.
  // Each query starts this long before the saved `since`.
  Millis overlap{0};
  std::optional<std::chrono::seconds> since_offset;  // The UTC offset of times that have no zone.
  // `since_field` is a counter, so it is not checked for times in the future.
  bool since_is_counter = false;
  // Replaces false with null in the items, for APIs that send false for an empty field.
  bool false_is_null = false;
  std::vector<std::string> booleans;  // The fields that are exempt from `false_is_null`.

  // The method of requesting the next page. `link` follows the link at `next` or in the Link
  // header.
  enum class Paging : std::uint8_t { link, page, offset, cursor } paging = Paging::link;
  // Each of `next`, `more` and `total` is a pointer into the body or a header name.
  //
  // `next` locates the next link or cursor. If it is "" for cursor paging, the last item's ID is
  // the cursor.
  std::string next;
  std::string more;   // A flag that is false on the last page.
  std::string total;  // The total number of items.
  // The query parameter for the page, offset or cursor. It is "" if the path or body has a
  // placeholder instead.
  std::string parameter;
  std::uint64_t first_page = 1;
  bool only_first = false;  // Reads only the first page.
  // The number of items per page for offset paging, or 0. If it is set, offsets are multiples of
  // it, and pages do not overlap.
  std::uint64_t page_size = 0;

  bool follows_nested = true;     // Lists inside an item are read to their end.
  std::vector<HttpPoll> details;  // The requests that complete each item.
  // The remaining fields apply only to detail requests.
  bool is_list = false;
  std::string object;  // The pointer to the result in the response, if the result is not a list.
  // The pointer at which the result is stored in the item. If it is empty, the result's fields are
  // merged into the item.
  std::string into;
};

class HttpPages {
 public:
  // `calls` must outlive this object.
  explicit HttpPages(HttpCalls& calls);

  // The parameters of one pass through the list.
  struct Query {
    std::string since = {};
    std::string until = {};
    std::string etag = {};  // The ETag of the last response, if that response held the entire list.
    // Enables the detection of items that shift onto an already read page, as happens when an
    // earlier item is deleted. Set this if a later pass through the list would not return such
    // items.
    bool checks_shifts = false;
    // The item that supplies {/pointer} values in a detail request.
    const json::Value* item = nullptr;
  };
  struct Piece {
    std::vector<integration::RawMessage> messages;
    std::string next;        // The start of the next piece, or "" at the end of the list.
    std::string since;       // The greatest `since_field` value on this page so far.
    std::string etag;        // The response's ETag, if the response held the entire list.
    std::string future;      // A `since_field` value far in the future, which `since` ignores.
    WallTime now = {};       // The server's time.
    bool unchanged = false;  // The server reported no change since Query::etag.
  };
  // Reads the next piece. `at` is "" at first, and then `next` from the previous piece. If `at`
  // points into a page that another HttpPages object fetched, that page is read from its start.
  //
  // Errors: those of HttpCalls::call and check_answer(). invalid_argument also means that paging
  // cannot continue, because links form a loop, rows have moved, or further pages are unreachable.
  // The caller must then start again at the first page.
  Result<Piece> read(const HttpPoll& poll, const Query& question, const std::string& at,
                     std::size_t messages_max);

 private:
  // A Mark identifies a page. Its text form is "" for the first page, the path of a link, or a JSON
  // object. The object has "page", "offset", "cursor" or "link", and some of these fields:
  //
  //   read       The number of items on the earlier pages.
  //   count      The same number for links and cursors, if the poll declares a total.
  //   empty      The number of consecutive empty pages before this one.
  //   hash       The hash of the previous page's items.
  //   announced  1 if the previous page indicated that more items follow.
  //   size       The page size, for offset paging without overlap.
  //   short      1 if the previous page had fewer than `size` items.
  //   most       The most rows that any page had, for offset paging with overlap.
  //   anchor     The ID or group of the overlapping row. `by_id` is 1 if it is that row's ID.
  //   before     The mark of the previous page.
  //   last       The ID of the previous page's last item.
  //   shifts     How often in a row step_back() has returned to the previous page.
  //   unread     An error message, if the list has ended before all its items were read.
  struct Mark;
  struct Request {
    http::Call call;
    std::string name;  // The request's name in error messages.
    // The page number may be past the last page. Some servers then return an empty page, and others
    // return 404.
    bool may_be_past_end = false;
    bool is_announced = false;  // The previous page indicated that more items follow.
  };
  // A response, with the location of the items in its body.
  struct Answer {
    http::Reply reply;
    std::size_t from = 0;  // The offset of the array of items in the body.
    std::size_t size = 0;  // The array's size in bytes, or 0 if there is no array.
    std::string_view array() const {
      return size == 0 ? "[]" : std::string_view{reply.body}.substr(from, size);
    }
    bool has_items() const { return json::Items{array()}.next().has_value(); }
  };
  // The page that is being read.
  struct Open {
    // The string that identifies this page, in the format described at `Mark`.
    std::string page;
    Answer answer = {};
    // The offset in the array of the first item to read. With 0, no item is skipped.
    std::size_t begin = 0;
    std::size_t end = 0;    // The offset in the array at which reading stops.
    std::string next = {};  // Identifies the next page.
    Request request = {};
    WallTime now = {};
    std::optional<HighWater> since = {};
    // The greatest `since_field` value so far, if HttpPoll::since_is_counter is set. `since` is
    // then unused.
    std::string counter = {};
    std::string etag = {};
    std::set<std::string> ambiguous = {};  // The result of ambiguous_ids() for this page.
  };

  // Builds the request for the page that `mark` identifies.
  static Result<Request> request(const HttpPoll& poll, const Query& question, const Mark& mark);
  // Sends the request, and locates the array of items in the response.
  Result<Answer> ask(const HttpPoll& poll, const Request& request);
  // Works like ask(), but supports servers that accept only offsets that are multiples of the page
  // size. If the second page is rejected, it is requested again without the overlap, and `mark` and
  // `asked` change accordingly.
  Result<Answer> ask_page(const HttpPoll& poll, const Query& question, Mark& mark, Request& asked);
  // Detects items that have shifted between pages. If an item is deleted from a page that was
  // already read, the first item of this page moves to the previous page. The previous page is
  // therefore requested again. If it has gained items at its end, they must be read first. The
  // function then returns true, and changes its arguments to describe the previous page.
  Result<bool> step_back(const HttpPoll& poll, const Query& question, Mark& mark, Request& asked,
                         Open& open);
  // Returns the mark of the next page, extended with the number of items read. If the list ends
  // although `total` or `more` announces further items, it returns a mark that fails the next read.
  static std::string with_count(const HttpPoll& poll, const Query& question, const Mark& mark,
                                const Request& asked, const Open& open);
  // Returns the mark of the next page, extended with the ID of the current page's last item.
  // step_back() uses that ID to detect shifted items.
  static std::string with_anchor(const HttpPoll& poll, const Mark& mark, const Open& open,
                                 std::uint64_t shifts);
  // Converts items of the open page into messages of `piece`, until the page ends or the piece
  // reaches its limit for count, size or time.
  Result<void> take_items(const HttpPoll& poll, json::Items& items, std::size_t messages_max,
                          Piece& piece);
  // Completes an item with its detail requests. If a gateway responds instead of the API, the list
  // is requested again to test for an outage. During an outage, the read fails and is retried
  // later. Otherwise, the detail requests are tried once more before the item becomes a dead
  // letter.
  Result<void> complete(const HttpPoll& poll, json::Value& item);
  bool is_page_finished(const json::Items& items) const;
  // Returns the time in the response's Date header, or else the local time.
  WallTime time_of(const http::Reply& reply) const;
  // Fetches the page with the mark `page` into `open_`, and determines its successor:
  //
  //   1. It fails if the request repeats an earlier one of this pass (see `milestone_`).
  //   2. ask_page() fetches the page. step_back() may replace it with the previous page.
  //   3. next_page() computes the next mark. For overlapping pages, cut_rows() does that.
  //   4. with_count() checks that the list does not end too early.
  //   5. with_anchor() adds the last item's ID to that mark, for the next step_back().
  Result<void> open(const HttpPoll& poll, const Query& question, const std::string& page);
  // Returns the mark of the page after `answer`, or "" if the list ends. next_cursor() does this
  // for cursor paging, and next_number() for page numbers and for offsets with a fixed page size.
  Result<std::string> next_page(const HttpPoll& poll, const Mark& mark, const Request& asked,
                                const Answer& answer);
  Result<std::string> next_cursor(const HttpPoll& poll, const Mark& mark, const Request& asked,
                                  const Answer& answer);
  Result<std::string> next_number(const HttpPoll& poll, const Mark& mark, const Request& asked,
                                  const Answer& answer);
  // Selects the rows to read from this page and computes the next offset. Consecutive pages overlap
  // by one row, which reveals rows that have moved in the meantime.
  Result<void> cut_rows(const HttpPoll& poll, const Query& question, const Mark& mark, Open& open);
  // Returns true if a request for this offset returns any rows.
  Result<bool> has_more_rows(const HttpPoll& poll, const Query& question, std::uint64_t offset);
  // Requests the last page again, to detect a missed row at the end of the list. If a row was
  // deleted after that page was read, the next row has moved onto the page, so has_more_rows()
  // finds nothing after it. In that case this check fails, and the list is read again from its
  // start.
  Result<void> check_last_page(const HttpPoll& poll, const Query& question, const Mark& mark,
                               const Answer& page);
  // Returns the error for a list whose paging cannot continue. It also stores the fingerprint of
  // the last opened page in `looped_`, as the page that caused the error.
  Failure looped(std::string message);

  HttpCalls& calls_;
  // A random ID of this object. A position within a page is valid only for the object that fetched
  // the page.
  const std::string boot_;
  // The number of pages opened so far. It identifies the current page in a position.
  std::uint64_t number_ = 0;
  std::optional<Open> open_;

  // `milestone_` is the request for an earlier page, and `steps_` counts the pages of this pass. If
  // the same request recurs, the links form a loop.
  std::string milestone_;
  std::uint64_t steps_ = 0;
  // The fingerprint of the last opened page, which is its content hash followed by its next link.
  std::string open_before_;
  // The fingerprint of a page whose next link could not be followed, and the error message. If a
  // later pass gets that page unchanged, it has no new items, so the error is returned at once.
  std::string looped_;
  std::string trouble_;
};

}  // namespace mainstay::adapters
