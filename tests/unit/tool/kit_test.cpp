// Tests `backup kit`. The page that it prints must contain everything needed for a restore, but no
// secret.
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/document.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

// Removes the backslash line continuations from the page, as a shell would.
std::string unfolded(std::string page) {
  for (std::size_t at = 0; (at = page.find(" \\\n        ", at)) != std::string::npos;)
    page.erase(at, 11);
  return page;
}

class KitTest : public ToolTest {
 protected:
  KitTest() {
    for (const char* folder : {"services", "adapters/maps", "backups"})
      std::filesystem::create_directories(path(folder));
    EXPECT_TRUE(backup::write_key_file(path("proof.key"), proof_));
    write_file("adapters/maps/orders.toml", "rules = []\n");
    write_file("adapters/wms.toml",
               "kind = \"file\"\n[settings]\nmapping = \"maps/orders.toml\"\n");
    write_file("mainstayd.toml",
               "[node]\nid = 1\n[cluster]\nname = \"plant\"\n[data]\ndirectory = \"" +
                   path("data") + "\"\n[services]\ndirectory = \"" + path("services") +
                   "\"\n[adapters]\ndirectory = \"" + path("adapters") + "\"\n");
  }
  void define_services() const {
    write_file("services/vault.toml", "kind = \"backup\"\n[settings]\nrepository = \"" +
                                          path("backups") + "\"\nrecipients = [\"" +
                                          offline_.recipient().text() + "\", \"" +
                                          proof_.recipient().text() + "\"]\n");
    write_file("services/night.toml", "kind = \"drill\"\n[settings]\nrepository = \"" +
                                          path("backups") + "\"\nidentity = \"" +
                                          path("proof.key") + "\"\n");
  }
  std::vector<std::string> kit(std::vector<std::string> more = {}) const {
    more.insert(more.begin(), {"backup", "kit", "--config", path("mainstayd.toml")});
    return more;
  }

  const backup::SecretKey offline_ = backup::SecretKey::generate();
  const backup::SecretKey proof_ = backup::SecretKey::generate();
};

TEST_F(KitTest, ThePageHasEverythingButSecrets) {
  define_services();
  const Ran ran = tool(kit());
  EXPECT_EQ(ran.code, 0);
  EXPECT_THAT(ran.err, HasSubstr("no complete backup"));
  EXPECT_THAT(ran.out,
              AllOf(HasSubstr("cluster plant"), HasSubstr(path("backups")),
                    HasSubstr(offline_.recipient().text() + "\n         kept at: "),
                    HasSubstr("for drills: " + path("proof.key")), HasSubstr("127.0.0.1:7401")));
  EXPECT_THAT(
      unfolded(ran.out),
      AllOf(HasSubstr(path("adapters/maps/orders.toml")), HasSubstr(path("services/vault.toml")),
            HasSubstr("mainstay restore cluster --from " + path("backups")),
            HasSubstr("mainstay restore resume")));
  EXPECT_THAT(ran.out, Not(HasSubstr("AGE-SECRET-KEY")));
  EXPECT_EQ(ok(kit({"--out", path("page")})), "wrote " + path("page") + "\n");
  EXPECT_THAT(read_file(path("page")), HasSubstr("RECOVERY KIT"));
  const json::Value printed = json::parse(ok(kit({"--json"}))).value();
  EXPECT_EQ(text_of(printed, "cluster_name"), "plant");
}

TEST_F(KitTest, ANodeWithoutBackupsIsToldSo) {
  EXPECT_THAT(ok(kit()), HasSubstr("defines no backup service"));
  EXPECT_EQ(tool({"backup", "kit", "--config", path("nowhere")}).code,
            exit_code_of(Errc::not_found));
}

// A new host must also start its node after the next boot.
TEST(KitPageTest, TheFirstNodeAndTheOthersAreEnabledAtBoot) {
  const std::string page = page_of(Kit{});
  const std::size_t others = page.find("4. Start the other nodes");
  ASSERT_NE(others, std::string::npos);
  EXPECT_THAT(page.substr(0, others), HasSubstr("systemctl enable --now mainstayd\n"));
  EXPECT_THAT(page.substr(others), HasSubstr("systemctl enable --now mainstayd\n"));
  EXPECT_THAT(page, Not(HasSubstr("systemctl start")));
}

// For any directory name, the wrapped lines must still form one shell command.
TEST(KitPageTest, LongCommandsAreFolded) {
  Kit kit;
  kit.data_directory = "/a/b 'c  " + std::string(80, 'd') + " e";
  const std::string page = page_of(kit);
  EXPECT_NE(unfolded(page), page);
  EXPECT_THAT(unfolded(page),
              HasSubstr("rescue " + shell_word(kit.data_directory) + " --to REPOSITORY"));
}

TEST(ShellWordTest, NothingOfATextIsTakenForACommand) {
  EXPECT_EQ(shell_word("sftp://me@host:22/~/dir"), "sftp://me@host:22/~/dir");
  EXPECT_EQ(shell_word("a b"), "'a b'");
  EXPECT_EQ(shell_word("$(x)'"), "'$(x)'\\'''");
  EXPECT_EQ(shell_word(""), "''");
}

}  // namespace
}  // namespace mainstay::tool
