#include "runtime/integration/edi/report.hpp"

#include <algorithm>
#include <map>

namespace mainstay::edi {

namespace {

const SegmentRule* rule_of(const std::vector<SegmentRule>& rules, std::string_view tag) {
  const auto at = std::find_if(rules.begin(), rules.end(),
                               [tag](const SegmentRule& rule) { return rule.tag == tag; });
  return at == rules.end() ? nullptr : &*at;
}

// Returns whether `tag` may occur anywhere within the loop of `rule`.
bool loop_contains(const SegmentRule& rule, std::string_view tag) {
  return std::any_of(rule.inner.begin(), rule.inner.end(), [tag](const SegmentRule& inner) {
    return inner.tag == tag || loop_contains(inner, tag);
  });
}

// One item of a report, as the range [begin, end) of the transaction's segments. `weight` is how
// much it counts towards `items_max`.
struct Item {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t weight = 1;
};

// Returns the segment range and weight of each item. An item starts at each segment with the tag of
// `list`. Its weight is the highest number of repetitions of any of its inner loops, and at least
// 1.
std::vector<Item> items_of(const Guide& guide, const SegmentRule& list,
                           const std::vector<Segment>& segments) {
  std::vector<Item> items;
  // Counts the repetitions of each inner loop in the current item, by tag.
  std::map<std::string_view, std::size_t> loops;
  for (std::size_t at = 0; at < segments.size(); ++at) {
    const std::string& tag = segments[at].tag;
    if (tag == list.tag) {
      items.push_back({at, at + 1});
      loops.clear();
      continue;
    }
    if (items.empty()) continue;
    // A top-level segment that cannot be part of an item, such as the totals, ends the list.
    if (!loop_contains(list, tag) && rule_of(guide.segments, tag) != nullptr) break;
    Item& item = items.back();
    item.end = at + 1;
    if (const SegmentRule* inner = rule_of(list.inner, tag);
        inner != nullptr && inner->many && !inner->inner.empty())
      item.weight = std::max(item.weight, ++loops[tag]);
  }
  return items;
}

// Builds the text of one part of a split report, by copying byte ranges of the original file
// `text`.
class PartWriter {
 public:
  PartWriter(Standard standard, std::string_view text, const Delimiters& delimiters,
             const Transaction& transaction)
      : tag_{standard == Standard::x12 ? "SE" : "UNT"},
        text_{text},
        delimiters_{delimiters},
        transaction_{transaction} {}

  // Returns a transaction with the items `first` to `last` inclusive, and with the segments that
  // precede and follow the whole list.
  std::string write(const std::vector<Item>& items, std::size_t first, std::size_t last) const {
    const std::vector<Segment>& all = transaction_.segments;
    std::string out{text_.substr(transaction_.begin, all.front().begin - transaction_.begin)};
    // `count` becomes the segment count in the trailer. It starts at 2, because it includes the
    // transaction's header and trailer.
    std::size_t count = 2;
    const auto add = [&](std::size_t begin, std::size_t end) {
      if (begin == end) return;
      out.append(text_.substr(all[begin].begin, all[end - 1].end - all[begin].begin)) += '\n';
      count += end - begin;
    };
    add(0, items.front().begin);
    add(items[first].begin, items[last].end);
    add(items.back().end, all.size());
    return out + trailer(count);
  }

 private:
  // Returns the original trailer with a different segment count.
  std::string trailer(std::size_t count) const {
    const std::size_t from = transaction_.segments.back().end;
    std::string_view end = text_.substr(from, transaction_.end - from);
    // Skip the tag and the old count. The control number and the terminator remain.
    end.remove_prefix(std::min(end.find(delimiters_.element), end.size()));
    end.remove_prefix(std::min(end.find(delimiters_.element, 1), end.size()));
    return tag_ + std::string(1, delimiters_.element) + std::to_string(count) + std::string{end};
  }

  const std::string tag_;
  const std::string_view text_;
  const Delimiters& delimiters_;
  const Transaction& transaction_;
};

}  // namespace

std::vector<Part> parts_of(const Guide& guide, std::string_view text, const Delimiters& delimiters,
                           const Transaction& transaction, std::size_t items_max) {
  const SegmentRule* list = guide.list.empty() ? nullptr : rule_of(guide.segments, guide.list);
  if (list == nullptr || !transaction.fault.message.empty()) return {};
  const std::vector<Item> items = items_of(guide, *list, transaction.segments);
  std::size_t weight = 0;
  for (const Item& item : items) weight += item.weight;
  if (weight <= items_max) return {};
  const PartWriter writer{guide.standard, text, delimiters, transaction};
  std::vector<Part> parts;
  for (std::size_t first = 0; first < items.size();) {
    std::size_t last = first;
    for (weight = items[first].weight;
         last + 1 < items.size() && weight + items[last + 1].weight <= items_max; ++last)
      weight += items[last + 1].weight;
    parts.push_back({first + 1, writer.write(items, first, last)});
    first = last + 1;
  }
  return parts.size() > 1 ? std::move(parts) : std::vector<Part>{};
}

void number_items(const Guide& guide, json::Value& document, std::size_t first) {
  const SegmentRule* list = guide.list.empty() ? nullptr : rule_of(guide.segments, guide.list);
  const bool numbered =
      list != nullptr && !list->elements.empty() && list->elements[0].name == "line";
  json::Value* items = numbered ? document.find(list->name) : nullptr;
  if (items == nullptr || !items->is(json::Type::array)) return;
  for (json::Value& item : items->items()) {
    if (item.find("line") == nullptr) item.set("line", json::Value::string(std::to_string(first)));
    ++first;
  }
}

}  // namespace mainstay::edi
