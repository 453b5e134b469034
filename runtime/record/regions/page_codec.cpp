// Encodes and decodes pages, the batches of commits that one region sends to the other
// (docs/formats/region-page.md). Pages are stored in the Raft log and decoded by every replica. The
// set of inputs that decode successfully must therefore never change.
#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::record {

namespace {

constexpr std::string_view page_magic = "MSRP";
constexpr std::uint32_t page_format = 1;
// Format 2 adds the author of each commit. It is used only if some commit has an author.
constexpr std::uint32_t authored_page_format = 2;
constexpr std::size_t page_checksum_bytes = 4;
constexpr std::size_t page_text_bytes_max = 128;
// The latest accepted time, in the year 2255. Sums of such times cannot overflow, and they fit in
// WallTime.
constexpr std::uint64_t page_millis_max = 9'000'000'000'000;

// Lists the fields in wire order. `Stream` is PageOutput for encoding and PageInput for decoding.
// Numbers are little endian. A text, value or list is preceded by its 32-bit length, and the second
// argument is the greatest length that decoding accepts.
template <class Stream, class Whole>
void page_fields(Stream& stream, Whole& page, std::uint32_t format) {
  stream.text(page.pairing, page_text_bytes_max);
  stream.number(page.sender);
  stream.text(page.cluster, page_text_bytes_max);
  stream.text(page.receiver_cluster, page_text_bytes_max);
  stream.number(page.version);
  stream.number(page.newest_version);
  stream.text(page.arbiter, page_text_bytes_max);
  for (auto* number : {&page.clock_millis, &page.floor_millis, &page.after, &page.end,
                       &page.end_millis, &page.newest, &page.acknowledged})
    stream.number(*number);
  stream.list(page.commits, page_commits_max, [&stream, format](auto& commit) {
    stream.number(commit.revision);
    stream.text(commit.operation, limits::operation_id_bytes_max);
    for (auto& word : commit.request_hash) stream.number(word);
    stream.list(commit.results, limits::transaction_actions_max, [&stream](auto& result) {
      stream.number(result.version);
      stream.number(result.created);
      stream.number(result.changed);
    });
    stream.list(commit.changes, limits::transaction_actions_max, [&stream](auto& change) {
      stream.text(change.collection, limits::collection_name_bytes_max);
      stream.text(change.key, limits::record_key_bytes_max);
      stream.number(change.stamp.millis);
      stream.number(change.stamp.counter);
      stream.number(change.result);
      stream.value(change.value, limits::record_value_bytes_max);
    });
    if (format == authored_page_format) stream.value(commit.author, author_bytes_max);
  });
}

struct PageOutput {
  std::string bytes;

  template <class Number>
  void number(Number value) {
    for (std::size_t i = 0; i < sizeof value; ++i)
      bytes += static_cast<char>(static_cast<std::uint64_t>(value) >> (8 * i));
  }
  void text(std::string_view value, std::size_t /*most*/) {
    number(static_cast<std::uint32_t>(value.size()));
    bytes += value;
  }
  void value(const Bytes& content, std::size_t most) { text(content.view(), most); }
  template <class Items, class Each>
  void list(const Items& items, std::size_t /*most*/, Each each) {
    number(static_cast<std::uint32_t>(items.size()));
    for (const auto& item : items) each(item);
  }
};

// Decodes fields from a buffer. After the first error, all further fields read as zero or empty.
class PageInput {
 public:
  PageInput(const Bytes& owner, std::string_view rest) : owner_{owner}, rest_{rest} {}

  template <class Number>
  void number(Number& out) {
    std::uint64_t sum = 0;
    const std::string_view bytes = take(sizeof out);
    for (std::size_t i = 0; i < bytes.size(); ++i)
      sum |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
    out = static_cast<Number>(sum);
  }
  void text(std::string& out, std::size_t most) { out = take(count(most)); }
  void value(Bytes& out, std::size_t most) {
    const std::string_view bytes = take(count(most));
    if (!bytes.empty()) out = owner_.slice(bytes);
  }
  template <class Items, class Each>
  void list(Items& items, std::size_t most, Each each) {
    for (std::size_t left = count(most); left > 0 && is_good_; --left) each(items.emplace_back());
  }
  bool has_ended_well() const { return is_good_ && rest_.empty(); }

 private:
  std::string_view take(std::size_t size) {
    is_good_ = is_good_ && size <= rest_.size();
    if (!is_good_) return {};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  std::size_t count(std::size_t most) {
    std::uint32_t size = 0;
    number(size);
    is_good_ = is_good_ && size <= most;
    return is_good_ ? size : 0;
  }

  const Bytes& owner_;
  std::string_view rest_;
  bool is_good_ = true;
};

std::uint32_t word_at(const Bytes& bytes, std::size_t offset) {
  std::uint32_t word = 0;
  PageInput{bytes, bytes.view().substr(offset)}.number(word);
  return word;
}

// Returns whether the text can be part of a key in the storage tables.
bool is_table_name(std::string_view name) {
  return !name.empty() && name.find('\0') == std::string_view::npos;
}

// Returns whether the commit is well-formed, so that the tables can store it.
bool is_sound(const PageCommit& commit) {
  std::vector<std::pair<std::string_view, std::string_view>> names;
  for (const PageChange& change : commit.changes) {
    if (!is_table_name(change.collection) || !is_table_name(change.key) ||
        change.stamp.millis > page_millis_max)
      return false;
    // A collection's declaration must be the only change of its commit.
    if (change.collection == system_collection::collections && commit.changes.size() > 1)
      return false;
    names.emplace_back(change.collection, change.key);
  }
  std::ranges::sort(names);
  return is_table_name(commit.operation) && !names.empty() &&
         std::ranges::adjacent_find(names) == names.end();
}

bool is_sound(const Page& page) {
  Revision last = page.after;
  for (const PageCommit& commit : page.commits) {
    if (commit.revision <= last || !is_sound(commit)) return false;
    last = commit.revision;
  }
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  return last <= page.end && !page.cluster.empty() &&
         std::ranges::all_of(page.cluster, is_printable) &&
         std::max({page.clock_millis, page.floor_millis, page.end_millis}) <= page_millis_max;
}

Failure bad_page(const char* why) {
  return fail(Errc::corrupt, std::string{"the page of the other region cannot be read: "} + why);
}

std::uint32_t format_of_page(const Page& page) {
  const auto has_author = [](const PageCommit& commit) { return !commit.author.empty(); };
  return std::ranges::any_of(page.commits, has_author) ? authored_page_format : page_format;
}

// Before cluster version 4, the text of a rejection is part of the state hash that replicas
// compare. This message must therefore keep the wording of release 0.6.0.
Failure newer_page_format() {
  return fail(Errc::wrong_version,
              "the page of the other region has a newer format. Upgrade this region");
}

}  // namespace

Result<void> check_page_format(const Page& page, ClusterVersion version) {
  if (version < authors_version && format_of_page(page) != page_format) return newer_page_format();
  return {};
}

std::string encode_page(const Page& page) {
  PageOutput output{std::string{page_magic}};
  const std::uint32_t format = format_of_page(page);
  output.number(format);
  page_fields(output, page, format);
  output.number(crc32c(output.bytes));
  return std::move(output.bytes);
}

Result<Page> decode_page(const Bytes& bytes) {
  constexpr std::size_t head = page_magic.size() + sizeof page_format;
  const std::string_view all = bytes.view();
  if (all.size() < head + page_checksum_bytes || !all.starts_with(page_magic))
    return bad_page("it is not a page. Check `endpoints` in region.toml");
  if (all.size() > page_bytes_max) return bad_page("it is too large");
  const std::string_view body = all.substr(0, all.size() - page_checksum_bytes);
  if (word_at(bytes, body.size()) != crc32c(body)) return bad_page("its checksum is wrong");
  const std::uint32_t format = word_at(bytes, page_magic.size());
  if (format != page_format && format != authored_page_format) return newer_page_format();
  Page page;
  PageInput input{bytes, body.substr(head)};
  page_fields(input, page, format);
  if (!input.has_ended_well() || !is_sound(page)) return bad_page("its content is not valid");
  return page;
}

}  // namespace mainstay::record
