#include "runtime/operations/backup/format/age_file.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class AgeFileTest : public ::testing::Test {
 protected:
  std::string sealed(const std::string& content, std::size_t piece_bytes) const {
    auto writer = AgeWriter::begin({key_.recipient()});
    for (std::size_t at = 0; at < content.size(); at += piece_bytes)
      writer->write(std::string_view{content}.substr(at, piece_bytes));
    return writer->finish();
  }

  // Decrypts the file. Returns nullopt if it is rejected.
  std::optional<std::string> opened(const std::string& file) const {
    auto content = open_age(file, {key_});
    return content ? std::optional{*std::move(content)} : std::nullopt;
  }

  const SecretKey key_ = SecretKey::generate();
};

constexpr std::size_t chunk = 65'536;

TEST_F(AgeFileTest, HoldsWhatWasWritten) {
  SeededRandom random{1};
  const std::string content = noise(random, 3 * chunk + 1);
  for (const std::size_t bytes : {std::size_t{0}, std::size_t{1}, chunk - 1, chunk, chunk + 1,
                                  2 * chunk - 1, 2 * chunk, 2 * chunk + 1, 3 * chunk + 1})
    for (const std::size_t piece : {chunk - 1, chunk, chunk + 1, 4 * chunk}) {
      const std::string wanted = content.substr(0, bytes);
      ASSERT_EQ(opened(sealed(wanted, piece)), wanted) << bytes << " in pieces of " << piece;
    }
}

TEST_F(AgeFileTest, IsRefusedWhereverAByteChanged) {
  SeededRandom random{2};
  const std::string content = noise(random, chunk + 100);
  const std::string file = sealed(content, chunk);
  ASSERT_EQ(opened(file), content);
  // The offset of the first chunk. Each of the two chunks has a 16-byte authentication tag.
  const std::size_t begin = file.size() - content.size() - 2 * 16;
  std::vector<std::size_t> offsets;
  offsets.reserve(begin + 16);
  for (std::size_t at = 0; at < begin + 16; ++at) offsets.push_back(at);
  for (std::size_t at = begin + chunk - 16; at < file.size(); ++at) offsets.push_back(at);
  for (int i = 0; i < 200; ++i) offsets.push_back(random.between(0, file.size() - 1));
  for (const std::size_t at : offsets) {
    std::string changed = file;
    changed[at] = static_cast<char>(changed[at] ^ (1 << random.between(0, 7)));
    ASSERT_EQ(opened(changed), std::nullopt) << "byte " << at;
  }
}

TEST_F(AgeFileTest, IsRefusedWhereverItIsCut) {
  SeededRandom random{3};
  const std::string file = sealed(noise(random, 2 * chunk), chunk);
  const std::size_t begin = file.size() - 2 * (chunk + 16);
  std::vector<std::size_t> sizes;
  sizes.reserve(begin + 20);
  for (std::size_t size = 0; size < begin + 20; ++size) sizes.push_back(size);
  for (std::size_t size = begin + chunk; size < begin + chunk + 40; ++size) sizes.push_back(size);
  for (int i = 0; i < 200; ++i) sizes.push_back(random.between(0, file.size() - 1));
  for (const std::size_t size : sizes)
    ASSERT_EQ(opened(file.substr(0, size)), std::nullopt) << size << " bytes";
  for (const std::size_t more : {std::size_t{1}, std::size_t{16}, chunk + 16})
    ASSERT_EQ(opened(file + file.substr(begin, more)), std::nullopt) << more << " more";
  // The file is also rejected if its chunks are swapped or one is missing.
  const std::string first = file.substr(begin, chunk + 16);
  const std::string second = file.substr(begin + chunk + 16);
  ASSERT_EQ(opened(file.substr(0, begin) + second + first), std::nullopt);
  ASSERT_EQ(opened(file.substr(0, begin) + second), std::nullopt);
}

TEST_F(AgeFileTest, OpensForEachRecipientAndNobodyElse) {
  const SecretKey second = SecretKey::generate();
  const SecretKey stranger = SecretKey::generate();
  auto writer = AgeWriter::begin({key_.recipient(), second.recipient()});
  ASSERT_TRUE(writer);
  writer->write("text");
  const std::string file = writer->finish();
  EXPECT_EQ(open_age(file, {key_}).value(), "text");
  EXPECT_EQ(open_age(file, {stranger, second}).value(), "text");
  EXPECT_EQ(open_age(file, {stranger}).error().code, Errc::unauthorized);
  EXPECT_EQ(AgeWriter::begin({}).error().code, Errc::invalid_argument);
  const std::vector<Recipient> many(101, key_.recipient());
  EXPECT_EQ(AgeWriter::begin(many).error().code, Errc::invalid_argument);
}

TEST_F(AgeFileTest, SaysWhichFormatItDoesNotKnow) {
  const auto error_of = [&](const std::string& file) {
    return open_age(file, {key_}).error().code;
  };
  EXPECT_EQ(error_of("age-encryption.org/v2\nwhatever"), Errc::wrong_version);
  EXPECT_EQ(error_of("age-encryption.org/v1\n-> scrypt c2FsdHNhbHRzYWx0c2FsdA 18\n\n--- " +
                     std::string(43, 'A') + "\n"),
            Errc::unsupported);
  EXPECT_EQ(error_of("{}"), Errc::corrupt);
}

}  // namespace
}  // namespace mainstay::backup
