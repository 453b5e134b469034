// An iterator over the messages of one inbound file. It creates them one at a time, because a large
// file has very many.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

class FileMessages {
 public:
  // Returns the next message, or nullopt at the end. It is not called again after that.
  using Next = std::function<std::optional<integration::RawMessage>()>;

  FileMessages() = default;
  FileMessages(Next next) : next_{std::move(next)} { advance(); }
  // Creates an iterator that may fail. `next` sets `*failure` if it stops early because the rest of
  // the file cannot be read at present.
  FileMessages(Next next, std::shared_ptr<const std::optional<Error>> failure)
      : next_{std::move(next)}, failure_{std::move(failure)} {
    advance();
  }
  FileMessages(std::vector<integration::RawMessage> all)
      : FileMessages{Next{[left = std::move(all), at = std::size_t{0}]() mutable {
          return at < left.size() ? std::optional{std::move(left[at++])} : std::nullopt;
        }}} {}

  // Returns the number of calls to take() so far.
  std::size_t taken() const { return taken_; }
  bool has_more() const { return ahead_.has_value(); }
  // Checks that the messages of the file `name` did not end early. Errors: unavailable if they did,
  // in which case the file must be read again.
  Result<void> check(const std::string& name) const {
    if (!failure_ || !*failure_) return {};
    return fail(Errc::unavailable, name + ": " + (*failure_)->message);
  }
  // REQUIRES: has_more().
  integration::RawMessage take() {
    integration::RawMessage message = std::move(*ahead_);
    ++taken_;
    advance();
    return message;
  }

 private:
  void advance() { ahead_ = next_(); }

  Next next_;
  std::shared_ptr<const std::optional<Error>> failure_;
  std::optional<integration::RawMessage> ahead_;
  std::size_t taken_ = 0;
};

}  // namespace mainstay::adapters
