// The checks ("conditions") of `mainstay doctor` for API tokens that have expired or will expire
// soon.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <algorithm>
#include <array>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

// The shortest notice outlasts a weekend.
constexpr Millis token_notice_min = std::chrono::days{3};
constexpr Millis token_notice_max = std::chrono::days{30};
// A token is no longer reported once it has been expired for this long. It is then evidently
// unused, and a warning would only distract from other findings.
constexpr std::chrono::days token_missed_max{7};

// Returns how long before its expiry a token is reported, which is the last third of its lifetime.
Millis notice_of(const TokenSeen& token) {
  const auto lifetime = std::chrono::floor<Millis>(token.expires - token.created);
  return std::clamp(lifetime / 3, token_notice_min, token_notice_max);
}

void add_token(const TokenSeen& token, const std::string& verb, Found& found) {
  const std::string label = token.label();
  found.add("token " + label, "the token " + verb + " at " + time_text(token.expires),
            "give the token's user a new one from `mainstay token create`, then run: mainstay "
            "token revoke " +
                token.id,
            {{"token", label}, {"id", token.id}, {"expires", time_text(token.expires)}});
}

void token_expired(const Evidence& evidence, Found& found) {
  for (const TokenSeen& token : evidence.tokens)
    if (token.expires <= evidence.now && token.expires > evidence.now - token_missed_max)
      add_token(token, "expired", found);
}

void token_expiring(const Evidence& evidence, Found& found) {
  for (const TokenSeen& token : evidence.tokens)
    if (token.expires > evidence.now && token.expires <= evidence.now + notice_of(token))
      add_token(token, "expires", found);
}

constexpr std::array token_table{
    Condition{"token-expired", Severity::warning,
              "an API token expired within the last 7 days and has not been revoked (unless it was "
              "valid for less than a day)",
              "requests with this token fail with status 401", token_expired},
    Condition{"token-expiring", Severity::warning,
              "an API token is in the last third of its lifetime, which is taken as at least 3 and "
              "at most 30 days (unless it is valid for less than a day)",
              "after the token expires, requests with it fail with status 401", token_expiring},
};

}  // namespace

std::span<const Condition> token_conditions() {
  return token_table;
}

}  // namespace mainstay::doctor
