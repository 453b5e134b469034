// Reads what a counterpart has of one kind, page after page, and each page piece by piece: the
// answer is kept as its text, and only what is taken becomes values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/http/answers.hpp"
#include "actors/adapters/http/http_calls.hpp"
#include "actors/adapters/http/since.hpp"
#include "runtime/base/json_items.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

// [[settings.poll]], and [[settings.observe]] with its kind as type.
struct HttpPoll {
  std::string type;
  std::string path;  // may hold {since}, {until}, {page}, {offset}, {cursor}, {columns}
  json::Value body;  // of a POST, with the same; null: a GET
  HttpHeaders headers;
  Answers answers;
  std::string items;                  // pointer; "": the document is the array
  std::vector<std::string> columns;   // of items that are arrays
  std::vector<std::string> group_by;  // members; what has the same is one item: {"rows": [...]}
  std::string id;                     // pointer
  std::string version;                // pointer; "": the item's hash
  bool version_is_partial = false;    // The content may change while the version stays the same.
  std::string subject;                // pointer
  std::string since;                  // name of the parameter; "": none
  std::string until;                  // the same, for backfill
  std::string since_field;            // pointer to what the next `since` is the greatest of
  std::string since_first;            // before anything was read
  bool ascending = false;             // the answer is sorted by since_field
  Millis overlap{0};
  std::optional<std::chrono::seconds> since_offset;  // From UTC, of times without a zone.
  bool since_is_counter = false;                     // Its values are never in the future.
  bool false_is_null = false;
  std::vector<std::string> booleans;  // The names of the fields whose false stays false.

  // How the next page is asked for. `link`: by the pointer `next`, or the field Link.
  enum class Paging : std::uint8_t { link, page, offset, cursor } paging = Paging::link;
  // Pointers into the body, or names of header fields:
  std::string next;       // the link or the cursor; of a cursor "": the last item's id
  std::string more;       // what is false with the last page
  std::string total;      // the number of all items
  std::string parameter;  // of the page, offset or cursor; "": it stands in path or body
  std::uint64_t first_page = 1;
  bool only_first = false;      // more pages are not wanted
  std::uint64_t page_size = 0;  // If set, offsets are multiples of it, and pages do not overlap.

  bool follows_nested = true;     // Lists inside an item are read to their end.
  std::vector<HttpPoll> details;  // The requests that complete each item.
  // Only for such a detail request:
  bool is_list = false;
  std::string object;  // The pointer to the result in the response, unless it is a list.
  std::string into;    // Where the result goes in the item. If empty, its fields are merged.
};

class HttpPages {
 public:
  // `calls` must outlive it.
  explicit HttpPages(HttpCalls& calls);

  struct Question {
    std::string since = {};
    std::string until = {};
    std::string etag = {};  // of the last answer, if that was all
    // An item that moves to an earlier page would not be read later, so moves must be noticed.
    bool checks_shifts = false;
    const json::Value* item = nullptr;  // For {/pointer} in a detail request.
  };
  struct Piece {
    std::vector<integration::RawMessage> messages;
    std::string next;        // where the next piece begins; "": that was all
    std::string since;       // the greatest since_field of this page so far
    std::string etag;        // of an answer that was all there is
    std::string future;      // A since_field far in the future, which `since` leaves out.
    WallTime now = {};       // The server's time.
    bool unchanged = false;  // since that etag
    std::vector<std::string> ambiguous;  // IDs with several contents in one response.
  };
  // `at` as the last piece gave it, "" at first. Where another object began a page, the page begins
  // again. Errors: those of calls and answers; invalid_argument also where it cannot go on as
  // asked: a link that leads back, rows that moved, more items than there is a way to. Then
  // everything is read from the beginning.
  Result<Piece> read(const HttpPoll& poll, const Question& question, const std::string& at,
                     std::size_t messages_max);

 private:
  struct Mark;
  struct Request {
    http::Call call;
    std::string name;            // for people
    bool may_be_behind = false;  // the last page: some have an empty one there, others none
    bool is_announced = false;   // The previous page said that more items follow.
  };
  struct Answer {
    http::Reply reply;
    std::size_t from = 0;  // of the array in the body
    std::size_t size = 0;  // 0: there is none
    std::string_view array() const {
      return size == 0 ? "[]" : std::string_view{reply.body}.substr(from, size);
    }
    bool has_items() const { return json::Items{array()}.next().has_value(); }
  };
  // The page that is read at the moment.
  struct Open {
    std::string page;
    Answer answer = {};
    std::size_t begin = 0;  // in the array: where the first item that counts begins; 0: all do
    std::size_t end = 0;    // and the last one ends
    std::string next = {};  // page
    Request request = {};
    WallTime now = {};
    std::optional<HighWater> since = {};
    std::string counter = {};  // Instead of `since`, if since_is_counter.
    std::string etag = {};
    std::map<std::string, std::string> states = {};  // The version of each ID that has no own one.
  };

  static Result<Request> request(const HttpPoll& poll, const Question& question, const Mark& mark);
  Result<Answer> ask(const HttpPoll& poll, const Request& request);
  Result<Answer> ask_page(const HttpPoll& poll, const Question& question, Mark& mark,
                          Request& asked);
  Result<bool> step_back(const HttpPoll& poll, const Question& question, Mark& mark, Request& asked,
                         Open& open);
  static std::string with_anchor(const HttpPoll& poll, const Mark& mark, const Open& open,
                                 std::uint64_t shifts);
  Result<void> take_items(const HttpPoll& poll, json::Items& items, std::size_t messages_max,
                          Piece& piece);
  Result<void> complete(const HttpPoll& poll, json::Value& item);
  bool is_through(const json::Items& items) const;
  WallTime time_of(const http::Reply& reply) const;
  Result<void> open(const HttpPoll& poll, const Question& question, const std::string& page);
  Result<std::string> next_page(const HttpPoll& poll, const Question& question, const Mark& mark,
                                const Request& asked, const Answer& answer);
  Result<std::string> next_cursor(const HttpPoll& poll, const Mark& mark, const Request& asked,
                                  const Answer& answer);
  Result<std::string> next_number(const HttpPoll& poll, const Mark& mark, const Request& asked,
                                  const Answer& answer);
  Result<void> cut_rows(const HttpPoll& poll, const Question& question, const Mark& mark,
                        Open& open);
  Result<bool> has_more_rows(const HttpPoll& poll, const Question& question, std::uint64_t offset);
  Result<void> check_last_page(const HttpPoll& poll, const Question& question, const Mark& mark,
                               const Answer& page);
  Failure looped(std::string message);

  HttpCalls& calls_;
  const std::string boot_;  // of this object: what is left of a page is only known to it
  std::uint64_t number_ = 0;
  std::optional<Open> open_;

  // A link may lead back to where it came from, over any number of pages.
  std::string milestone_;
  std::uint64_t steps_ = 0;
  std::string open_before_;  // content of the last page and its link
  // The same of a page whose link led back, and what was told: as long as nothing changes there,
  // it brings nothing new, and the trouble stays.
  std::string looped_;
  std::string trouble_;
};

}  // namespace mainstay::adapters
