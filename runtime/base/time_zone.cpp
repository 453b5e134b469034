#include "runtime/base/time_zone.hpp"

#include <algorithm>
#include <string>

// Abseil includes the deprecated header <ciso646>.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <absl/time/time.h>
#pragma GCC diagnostic pop

#include "runtime/base/ascii.hpp"

namespace mainstay {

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

std::optional<int> take_two_digits(std::string_view& text) {
  if (text.size() < 2 || !is_digit(text[0]) || !is_digit(text[1])) return std::nullopt;
  const int value = (text[0] - '0') * 10 + (text[1] - '0');
  text.remove_prefix(2);
  return value;
}

}  // namespace

std::optional<std::chrono::seconds> take_offset(std::string_view& text) {
  if (text.empty()) return std::nullopt;
  if (text.front() == 'Z' || text.front() == 'z') {
    text.remove_prefix(1);
    return std::chrono::seconds{0};
  }
  if (text.front() != '+' && text.front() != '-') return std::nullopt;
  const bool west = text.front() == '-';
  text.remove_prefix(1);
  const auto hours = take_two_digits(text);
  if (!hours) return std::nullopt;
  int minutes = 0;
  if (!text.empty() && (text.front() == ':' || is_digit(text.front()))) {
    if (text.front() == ':') text.remove_prefix(1);
    const auto given = take_two_digits(text);
    if (!given) return std::nullopt;
    minutes = *given;
  }
  if (*hours > 18 || minutes > 59) return std::nullopt;
  const std::chrono::seconds offset{std::chrono::minutes{*hours * 60 + minutes}};
  return west ? -offset : offset;
}

Result<std::chrono::seconds> offset_of(std::string_view text) {
  std::string_view rest = text;
  const auto offset = take_offset(rest);
  if (!offset || !rest.empty())
    return fail(Errc::invalid_argument,
                "expected a UTC offset such as \"Z\", \"+02:00\" or \"-0530\"");
  return *offset;
}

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

}  // namespace mainstay
