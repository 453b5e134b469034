// Builds and opens Cap'n Proto messages that are preceded by a seal (the checksum header in
// seal.hpp). All messages pass through here, and the exceptions of Cap'n Proto (kj::Exception) are
// converted to errors here. Only the .cpp files of this directory may include this header, so that
// no other code depends on Cap'n Proto.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <capnp/message.h>
#include <capnp/serialize.h>
#include <kj/exception.h>

#include "runtime/base/checksum.hpp"
#include "runtime/replication/wire/seal.hpp"

namespace mainstay::wire {

// The size of the segment table that follows the seal, for a message with one segment.
inline constexpr std::size_t segment_table_bytes = 8;
inline constexpr std::size_t message_offset = seal_bytes + segment_table_bytes;

// The size of a struct's own data and pointers, in words of 8 bytes.
template <class Schema>
constexpr std::size_t words_of = capnp::_::structSize<Schema>().total();
// These functions return the words that a text or data field takes outside its struct.
constexpr std::size_t text_words(std::string_view text) {
  return text.size() / 8 + 1;
}
constexpr std::size_t data_words(std::string_view data) {
  return (data.size() + 7) / 8;
}

// Builds a message directly in the string that seal() returns. If the initial size is too small,
// the rest goes into temporary segments, and the caller must start again with words_needed(). The
// resulting bytes therefore never depend on the size estimate.
class StringBuilder final : public capnp::MessageBuilder {
 public:
  explicit StringBuilder(std::size_t words)
      : words_{words}, bytes_(message_offset + words * sizeof(capnp::word), '\0') {}

  kj::ArrayPtr<capnp::word> allocateSegment(unsigned minimum) override;

  bool fits() { return overflow_.empty(); }
  std::size_t words_needed();
  // Returns the finished bytes. fits() must be true, and the builder must not be used afterwards.
  std::string seal(SealKind kind);

 private:
  std::size_t words_;
  std::string bytes_;
  bool started_ = false;
  std::vector<std::vector<std::uint64_t>> overflow_;
};

// Builds a sealed message. `fill` writes the root struct. `words` estimates the size without the
// root pointer. If the estimate is too small, `fill` is called again.
template <class Schema, class Fill>
std::string encode_sealed(SealKind kind, std::size_t words, Fill&& fill) {
  for (std::size_t room = words + 1;;) {
    StringBuilder builder{room};
    fill(builder.initRoot<Schema>());
    if (builder.fits()) return builder.seal(kind);
    room = builder.words_needed();
  }
}

// Returns the message's segment. The seal must have been checked. Fails with `corrupt`.
Result<kj::ArrayPtr<const capnp::word>> open_segment(SealKind kind, std::string_view sealed);
Failure not_readable(SealKind kind, const kj::Exception& exception);

// Checks the seal and decodes the message. `read` takes a Schema::Reader and returns Result<T>.
// `sealed` must be aligned.
template <class Schema, class T, class Read>
Result<T> decode_sealed(SealKind kind, std::string_view sealed, std::size_t bytes_max,
                        Read&& read) {
  TRY(check_seal(kind, sealed, bytes_max));
  TRY_ASSIGN(const kj::ArrayPtr<const capnp::word> segment, open_segment(kind, sealed));
  capnp::ReaderOptions options;
  // A valid message is traversed about once. This limit stops a malicious message that makes itself
  // appear huge by pointing to the same data many times.
  options.traversalLimitInWords = 2 * segment.size() + 64;
  options.nestingLimit = 16;
  try {
    const kj::ArrayPtr<const capnp::word> segments[] = {segment};
    capnp::SegmentArrayMessageReader message{kj::arrayPtr(segments, 1), options};
    return read(message.getRoot<Schema>());
  } catch (const kj::Exception& exception) {
    return not_readable(kind, exception);
  }
}

inline capnp::Text::Reader text_of(const std::string& text) {
  return capnp::Text::Reader{text.data(), text.size()};
}
inline std::string string_of(capnp::Text::Reader text) {
  return {text.begin(), text.size()};
}

inline capnp::Data::Reader data_of(std::string_view data) {
  return capnp::Data::Reader{reinterpret_cast<const kj::byte*>(data.data()), data.size()};
}
// Returns `data` as a slice that shares the memory of `message`, without copying.
inline Bytes slice_of(const Bytes& message, capnp::Data::Reader data) {
  if (data.size() == 0) return {};
  return message.slice(std::string_view{reinterpret_cast<const char*>(data.begin()), data.size()});
}

template <class Group>
void write_hash(Group group, const Hash128& hash) {
  group.setHigh(hash[0]);
  group.setLow(hash[1]);
}
template <class Group>
Hash128 read_hash(Group group) {
  return {group.getHigh(), group.getLow()};
}

// Copies a text field. Fails with `corrupt`, naming the field, if it is longer than `bytes_max`.
Result<std::string> read_text(capnp::Text::Reader text, std::size_t bytes_max, const char* field);

// Returns the error for a list that has too many items.
Failure too_many(std::size_t items, std::size_t most, const char* list);

// Returns the stable name by which an error code is stored and sent. An empty name means no error.
capnp::Text::Reader refusal_name(Errc code);

}  // namespace mainstay::wire
