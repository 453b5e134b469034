#include "runtime/base/time_zone.hpp"

#include <algorithm>
#include <string>

// Abseil includes the deprecated header <ciso646>.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <absl/time/time.h>
#pragma GCC diagnostic pop

#include "runtime/base/ascii.hpp"
#include "runtime/integration/mapping/date_pattern.hpp"

namespace mainstay::integration {

namespace {

class DatabaseZone final : public Zone {
 public:
  explicit DatabaseZone(absl::TimeZone zone) : zone_{zone} {}

  std::chrono::seconds offset_at(std::chrono::sys_seconds moment) const override {
    const auto seconds = moment.time_since_epoch().count();
    return std::chrono::seconds{zone_.At(absl::FromUnixSeconds(seconds)).offset};
  }
  std::chrono::sys_seconds moment_of(std::chrono::local_seconds shown) const override {
    const absl::CivilSecond civil = absl::CivilSecond{1970} + shown.time_since_epoch().count();
    // For a repeated or skipped local time, `pre` uses the offset from before the change.
    return std::chrono::sys_seconds{std::chrono::seconds{absl::ToUnixSeconds(zone_.At(civil).pre)}};
  }

 private:
  const absl::TimeZone zone_;
};

// Returns whether `name` has the form of a time zone name, which always starts with a capital
// letter. This excludes the other files in the tz database's directory, which differ between
// machines ("localtime") or count leap seconds ("right/…").
bool is_zone_name(std::string_view name) {
  const auto good = [](char c) {
    return is_alphanumeric(c) || std::string_view{"/_+-"}.contains(c);
  };
  return !name.empty() && name.front() >= 'A' && name.front() <= 'Z' &&
         std::all_of(name.begin(), name.end(), good);
}

}  // namespace

Result<ZonePtr> find_zone(std::string_view name) {
  if (const auto offset = offset_of(name))
    return std::make_shared<const DatabaseZone>(
        absl::FixedTimeZone(static_cast<int>(offset->count())));
  absl::TimeZone zone;
  if (is_zone_name(name) && absl::LoadTimeZone(absl::string_view{name.data(), name.size()}, &zone))
    return std::make_shared<const DatabaseZone>(zone);
  return fail(
      Errc::invalid_argument,
      "there is no time zone '" + std::string{name.substr(0, 64)} +
          "' on this machine. Use a name such as \"Europe/Berlin\", and check that the "
          "package tzdata is installed. On Debian 13, old names such as \"PRC\" also need the "
          "package tzdata-legacy");
}

}  // namespace mainstay::integration
