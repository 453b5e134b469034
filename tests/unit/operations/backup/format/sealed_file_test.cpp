#include "runtime/operations/backup/format/sealed_file.hpp"

#include <gmock/gmock.h>

#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class SealedFileTest : public BackupTest {
 protected:
  std::string sealed(const std::string& content) const {
    auto sealer = Sealer::begin({key_.recipient()});
    for (std::size_t at = 0; at < content.size(); at += 10'000)
      sealer->write(std::string_view{content}.substr(at, 10'000));
    return sealer->finish();
  }
  Result<std::string> opened(std::string file, std::size_t bytes_max = 100'000'000) const {
    return open_sealed(std::move(file), {key_}, bytes_max, "name");
  }
};

TEST_F(SealedFileTest, HoldsWhatWasWritten) {
  SeededRandom random{1};
  for (std::size_t i = 0; i < 60; ++i) {
    std::string content = noise(random, random.between(0, 300'000));
    if (i == 0) content.clear();
    if (i % 2 == 1) content.append(random.between(0, 1'000'000), 'x');
    const std::string file = sealed(content);
    ASSERT_EQ(opened(file).value(), content);
    ASSERT_EQ(opened(file, content.size()).value(), content);
    if (content.empty()) continue;
    ASSERT_EQ(opened(file, content.size() - 1).error().code, Errc::too_large);
  }
}

// The file is correctly encrypted, but its content is not compressed in the expected format.
TEST_F(SealedFileTest, IsRefusedWhereItIsNotPacked) {
  write_whole(file("file"), sealed(std::string(100, 'x')));
  const std::string key = file("key").string();
  const std::string packed = file("packed").string();
  ASSERT_TRUE(write_key_file(key, key_));
  output_of("age -d -i " + key + " -o " + packed + " " + file("file").string());
  const std::string frame = read_whole(packed);
  const auto content_of = [&](const std::string& content) {
    auto writer = AgeWriter::begin({key_.recipient()});
    writer->write(content);
    return opened(writer->finish());
  };
  EXPECT_EQ(content_of(frame + frame).value(), std::string(200, 'x'));
  for (std::size_t bytes = 0; bytes < frame.size(); ++bytes)
    EXPECT_EQ(content_of(frame.substr(0, bytes)).error().code, Errc::corrupt) << bytes;
  EXPECT_EQ(content_of(frame + "x").error().code, Errc::corrupt);
  EXPECT_EQ(content_of("plain text").error().code, Errc::corrupt);
}

TEST_F(SealedFileTest, AgeAndZstdAgree) {
  SeededRandom random{4};
  const std::string content = noise(random, 200'000) + std::string(200'000, 'x');
  const std::string key = file("key").string();
  ASSERT_TRUE(write_key_file(key, key_));
  write_whole(file("ours"), sealed(content));
  EXPECT_EQ(output_of("age -d -i " + key + " " + file("ours").string() + " | zstd -dc"), content);
  write_whole(file("plain"), content);
  output_of("zstd -qc " + file("plain").string() + " | age -r " + key_.recipient().text() + " -o " +
            file("theirs").string());
  EXPECT_EQ(opened(read_whole(file("theirs"))).value(), content);
  EXPECT_THAT(opened("x").error().message, ::testing::HasSubstr("'name'"));
}

}  // namespace
}  // namespace mainstay::backup
