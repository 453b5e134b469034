// Feeds the EDI reader random bytes, and valid interchanges with changed, removed or duplicated
// bytes. The reader must return an error or a document. Every document that it returns must be
// writable again.
#include <gtest/gtest.h>

#include "runtime/base/random.hpp"
#include "runtime/integration/edi/acknowledgement.hpp"
#include "runtime/integration/edi/charset.hpp"
#include "runtime/integration/edi/levels.hpp"
#include "runtime/integration/edi/report.hpp"
#include "tests/unit/integration/edi/random_documents.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::edi {
namespace {

// Parses `text` and checks the result. Returns whether it could be parsed.
bool feed(const std::string& text) {
  const auto read = read_interchanges(text);
  if (!read) return false;
  for (const Interchange& interchange : *read) {
    for (const Group& group : interchange.groups) {
      for (const Transaction& transaction : group.transactions) {
        const std::string one = alone(text, interchange, group, transaction);
        EXPECT_TRUE(read_interchanges(one)) << one;
        const Guide* guide = find_guide(usual_guides(), interchange.standard, transaction.set);
        if (guide == nullptr) continue;
        static_cast<void>(parts_of(*guide, text, interchange.delimiters, transaction, 1));
        auto document = read_document(*guide, transaction.segments);
        if (!document) continue;
        static_cast<void>(write_document(*guide, *document));
        add_parent_levels(*guide, *document);
        static_cast<void>(number_levels(*guide, *document));
      }
      static_cast<void>(acknowledgement_of(group, usual_guides()));
    }
    static_cast<void>(report_of(interchange, usual_guides()));
  }
  return true;
}

TEST(EdiFuzz, ChangedInterchanges) {
  SeededRandom random{11};
  const std::string special = "*~>^+:'?\n 019AZISAUNB";
  std::size_t read = 0;
  constexpr std::size_t rounds = 20'000;
  for (std::size_t i = 0; i < rounds; ++i) {
    std::string text = i % 2 == 0 ? order_850() : orders_edifact();
    for (std::size_t changes = 1 + below(random, 4); changes > 0; --changes) {
      const std::size_t at = below(random, text.size());
      const std::size_t size = 1 + below(random, 20);
      switch (below(random, 4)) {
        case 0:
          text[at] = special[below(random, special.size())];
          break;
        case 1:
          text.erase(at, size);
          break;
        case 2:
          text.insert(at, text.substr(below(random, text.size()), size));
          break;
        default:
          text[at] = static_cast<char>(below(random, 256));
      }
      if (text.empty()) text = "I";
    }
    read += feed(text) ? 1 : 0;
  }
  EXPECT_GT(read, rounds / 20);
  EXPECT_LT(read, rounds);
}

TEST(EdiFuzz, AnyCharacterSetAndRecords) {
  SeededRandom random{12};
  for (int i = 0; i < 200; ++i) {
    std::string text = i % 2 == 0 ? order_850() : orders_edifact();
    for (std::size_t changes = 1 + below(random, 6); changes > 0; --changes)
      text[below(random, text.size())] = static_cast<char>(below(random, 256));
    if (i % 3 == 0) text.insert(80, "\r\n");
    if (const auto decoded = text_of(text, "")) feed(*decoded);
  }
}

TEST(EdiFuzz, AnyBytes) {
  SeededRandom random{13};
  for (int i = 0; i < 5'000; ++i) {
    std::string text = i % 3 == 0 ? "ISA" : i % 3 == 1 ? "UNA" : "UNB";
    for (std::size_t size = below(random, 300); size > 0; --size)
      text += static_cast<char>(below(random, 256));
    feed(text);
  }
}

}  // namespace
}  // namespace mainstay::edi
