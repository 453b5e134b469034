// An immutable byte buffer that threads can share without copying. It holds the payloads of log
// entries, the bodies of network frames and the values of records.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace mainstay {

// A reference-counted, immutable byte range. It may be a slice of a larger buffer, which it keeps
// alive. A copy only increments the reference count. Threads can share it safely.
class Bytes {
 public:
  Bytes() = default;
  explicit Bytes(std::string owned)
      : owner_{std::make_shared<const std::string>(std::move(owned))}, view_{*owner_} {}

  // Returns a slice that shares this buffer. REQUIRES: offset + size <= this->size().
  Bytes slice(std::size_t offset, std::size_t size) const {
    Bytes part;
    part.owner_ = owner_;
    part.view_ = view_.substr(offset, size);
    return part;
  }

  // Returns `part` as a slice that shares this buffer. REQUIRES: `part` points into view().
  Bytes slice(std::string_view part) const {
    Bytes result;
    result.owner_ = owner_;
    result.view_ = part;
    return result;
  }

  std::string_view view() const { return view_; }
  std::size_t size() const { return view_.size(); }
  bool empty() const { return view_.empty(); }

  bool operator==(const Bytes& other) const { return view_ == other.view_; }

 private:
  std::shared_ptr<const std::string> owner_;
  std::string_view view_;
};

}  // namespace mainstay
