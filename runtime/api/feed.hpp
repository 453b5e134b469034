// Reads the change feed for one request, with the request's filter and its current position. The
// feed lists the changes of records in the order of their commits, and a revision is the number of
// a commit. Internal to runtime/api.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/api/reading.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

// The response format: one JSON page, a stream of JSON lines, or server-sent events.
enum class FeedForm { page, lines, events };

struct FeedRequest {
  FeedForm form = FeedForm::page;
  // If it is unset, the feed starts at the current revision.
  std::optional<record::Revision> after;
  // The cluster ID that the client received together with the revision `after`.
  std::optional<std::string> history;
  // If it is unset, the feed includes all readable collections.
  std::optional<std::vector<std::string>> collections;
  std::optional<Millis> wait;
  std::size_t limit = 0;
  ReadNeed need;
};

// A recreated cluster counts its revisions from 1 again, so a revision is meaningful only together
// with the cluster's ID. Every response carries the ID in this header, and the client sends it back
// along with `after`.
inline constexpr const char* history_header = "Mainstay-History";

// Parses the query and the headers of a request for the change feed. Errors: invalid_argument,
// forbidden.
Result<FeedRequest> feed_request_of(const Call& call);

// Returns true if some of the requested changes after the revision `after` may already have been
// deleted, because they are older than the retention window.
bool has_expired(const record::StateReader& view, const FeedRequest& request,
                 record::Revision after);

// The position and the filter of one reader of the feed. The class is not thread-safe.
class Feed {
 public:
  Feed(const FeedRequest& request, const Principal& principal, record::Revision after)
      : request_{request}, principal_{principal}, after_{after} {}

  // Returns the next changes in the requested format, up to a size limit. Errors: compacted, or
  // too_large if a single commit exceeds the size limit of a page.
  Result<std::string> read(const record::StateReader& view);

  // Returns the revision up to which all changes have been read.
  record::Revision after() const { return after_; }

  // Returns the response for an error of the feed. For compacted, it contains the oldest revision
  // of the feed, the URLs of the current records, and the revision at which to resume after reading
  // them.
  http::Response failure(const Error& error, const record::StateReader& view,
                         const std::string& instance) const;

 private:
  // Returns true if the reader's filter and permissions include the collection.
  bool wants(const std::string& collection) const;
  // Returns the revision and the record URLs from which a client can start again.
  std::string snapshot_json(const record::StateReader& view) const;
  // Returns true if the page or chunk `text` must end before the next change. `whole` means that
  // this change starts another commit. `items` counts the changes in `text`, and `scanned` also
  // counts those that the filter has skipped.
  bool full(const std::string& text, bool whole, std::size_t items, std::size_t scanned) const;
  // Appends a change, which has the index `position` among the `of` included changes of its commit.
  void append(std::string& out, const record::StateReader& view, const record::ChangeView& change,
              std::size_t position, std::size_t of, std::uint64_t millis) const;

  const FeedRequest request_;
  const Principal principal_;
  record::Revision after_;
  // The number of changes already read from the commit that follows `after_`.
  std::size_t skip_ = 0;
};

}  // namespace mainstay::api
