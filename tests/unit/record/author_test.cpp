#include "runtime/record/author.hpp"

#include <map>

#include "runtime/base/random.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

Command signed_by(std::string_view name, Command command) {
  command.author = encode_author({AuthorKind::token, name, "ab12cd34"});
  return command;
}

std::string name_in(const std::optional<Record>& version) {
  const auto author = decode_author(version.value().author.view());
  return author ? std::string{author->name} : "";
}

TEST(AuthorBytes, TheFormatIsFixedAndAnyBytesCanBeRead) {
  EXPECT_EQ(encode_author({AuthorKind::adapter, "wms"}).view(), "\4\3wms");
  const Author author{AuthorKind::person, "李雷", "", "recount", "erp"};
  const Bytes bytes = encode_author(author);
  EXPECT_EQ(decode_author(bytes.view()), author);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_NE(decode_author(bytes.view().substr(0, size)), author);
  EXPECT_FALSE(decode_author("\7\3wms"));
  const std::string start(author_text_bytes_max - 1, 'x');
  EXPECT_EQ(encode_author({AuthorKind::token, start + "李"}),
            encode_author({AuthorKind::token, start}));
}

TEST(AuthorBytes, ARowGrowsLittleAndKeepsItsHash) {
  const Record plain{Bytes{"{}"}, 1, 2, 2, {}};
  Record authored = plain;
  authored.author = encode_author({AuthorKind::adapter, "erp"});
  EXPECT_EQ(wire::encode(authored).size(), wire::encode(plain).size() + 16);
  authored.author = signed_by("night-shift", {}).author;
  EXPECT_EQ(wire::encode(authored).size(), wire::encode(plain).size() + 32);
  EXPECT_EQ(wire::decode_record(wire::encode(authored)).value(), authored);
  EXPECT_EQ(hash_of("c", "k", authored), hash_of("c", "k", plain));
}

TEST(AuthorBytes, OnlyABatchOfVersionFourCarriesThem) {
  const Batch plain{NodeId{1}, BootId{2}, 3, {writing("c", "a", "1"), deleting("c", "b")}, 3};
  Batch authored = plain;
  authored.commands[1] = signed_by("li", plain.commands[1]);
  EXPECT_EQ(wire::encode(authored), wire::encode(plain));
  authored.version = authors_version;
  EXPECT_EQ(wire::decode_batch(Bytes{wire::encode(authored)}).value(), authored);
}

TEST(AuthorModel, EachVersionKeepsItsAuthorUntilAnEarlierClusterVersionReplacesIt) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SeededRandom random{seed};
    TestRegion site{"n"};
    site.must(declaration("", "orders"));
    std::map<std::string, std::vector<std::pair<Revision, std::string>>> model;
    for (int step = 0; step < 100; ++step) {
      const bool is_stored = random.next() % 4 != 0;
      site.options.version = is_stored ? authors_version : authors_version - 1;
      const std::string key = std::to_string(random.next() % 5);
      const std::string name = random.next() % 5 == 0 ? "" : std::to_string(step);
      const Command command =
          random.next() % 3 == 0 ? deleting("orders", key) : writing("orders", key, "1");
      const Outcome outcome = site.run(name.empty() ? command : signed_by(name, command));
      if (outcome.refused) continue;
      if (!is_stored && !model[key].empty()) model[key].back().second.clear();
      model[key].emplace_back(outcome.revision, is_stored ? name : "");
    }
    ASSERT_EQ(model.size(), 5U);
    for (const auto& [key, versions] : model)
      for (const auto& [revision, name] : versions)
        EXPECT_EQ(name_in(record_at(site.state, "orders", key, revision).value()), name) << seed;
  }
}

using AuthorInRegions = TwoRegions;

TEST_F(AuthorInRegions, ItArrivesWithWritesDeletionsEntriesAndLosingVersions) {
  finalize();
  north.must(signed_by("loser", writing("drafts", "d", "1")));
  north.must(writing("orders", "gone", "1"));
  north.must(signed_by("li", deleting("orders", "gone")));
  north.must(signed_by("wang", moving("moves", "m", 1, "A", "B")));
  north.must(writing("orders", "unsigned", "1"));
  wait(second);
  south.must(signed_by("winner", writing("drafts", "d", "2")));
  south.must(signed_by("link", merge_page(page_for(south, north).value())));
  exchange();
  for (const TestRegion* site : {&north, &south}) {
    EXPECT_EQ(name_in(site->state.find_record("orders", "gone")), "li");
    EXPECT_EQ(name_in(site->state.find_record("moves", "m")), "wang");
    EXPECT_EQ(name_in(site->state.find_record("orders", "unsigned")), "");
    EXPECT_EQ(name_in(site->state.find_record("drafts", "d")), "winner");
    EXPECT_EQ(name_in(site->state.find_record("_conflicts", site->conflicts().at(0).id)), "loser");
  }
}

TEST_F(AuthorInRegions, ARegionOfVersionThreeNeitherSendsNorMergesThem) {
  finalize();
  north.must(signed_by("li", writing("orders", "a", "1")));
  const Page page = page_for(south, north).value();
  north.options.version = south.options.version = regions_version;
  EXPECT_TRUE(check_page_format(page_for(south, north).value(), regions_version));

  // The cluster version may be lowered while a merge is in flight. Release 0.6.0 then includes this
  // outcome in its state hash, so the error text must not change.
  const Outcome late = south.run(merge_page(page));
  EXPECT_EQ(late.refused, Errc::wrong_version);
  EXPECT_EQ(late.detail, "the page of the other region has a newer format. Upgrade this region");
}

}  // namespace
}  // namespace mainstay::record
