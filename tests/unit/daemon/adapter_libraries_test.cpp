#include "runtime/daemon/adapter_libraries.hpp"

#include <filesystem>

#include <dlfcn.h>
#include <gmock/gmock.h>

#include "runtime/daemon/adapter_kinds.hpp"
#include "runtime/integration/capabilities.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::daemon {
namespace {

TEST(ShippedAdapters, EachProgramFindsThoseOfItsRelease) {
  const fixtures::TemporaryDirectory prefix;
  const sys::Path releases = prefix.path() / "lib/mainstay/releases";
  std::filesystem::create_directories(releases / "99.0.0/adapter-libraries");
  EXPECT_EQ(shipped_adapters_of(prefix.path() / "bin/mainstay"),
            releases / MAINSTAY_RELEASE / "adapter-libraries");
  EXPECT_EQ(shipped_adapters_of(releases / "99.0.0/mainstayd"),
            releases / "99.0.0/adapter-libraries");
}

TEST(ShippedAdapters, TrytonNeedsNoLibrarySetting) {
  integration::AdapterKinds kinds;
  add_built_in_kinds(kinds);
  EXPECT_THAT(kinds.names(), testing::Contains("tryton"));
  const integration::Capabilities can = kinds.capabilities_of("tryton", json::Value::object());
  EXPECT_TRUE(can.only_polls());
  EXPECT_TRUE(can.operation("production_report").starts_planned_order);
}

// The loader replaces a library's function only if both the library and the program export it.
TEST(ShippedAdapters, TheyUseTheLogOfTheProgram) {
  void* const library = dlopen(TRYTON_LIBRARY, RTLD_NOW | RTLD_LOCAL);
  ASSERT_NE(library, nullptr) << dlerror();
  for (const char* function :
       {"_ZN8mainstay11log_enabledENS_8LogLevelE",
        "_ZN8mainstay8log_lineENS_8LogLevelESt17basic_string_viewIcSt11char_traitsIcEES4_"}) {
    EXPECT_NE(dlsym(library, function), nullptr) << function;
    EXPECT_NE(dlsym(RTLD_DEFAULT, function), nullptr) << function;
  }
}

}  // namespace
}  // namespace mainstay::daemon
