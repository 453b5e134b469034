// Reads S3 credentials from three common file formats: the AWS CLI's credentials file, shell
// assignments, and the CSV file that a provider's console offers for download.
#include <algorithm>
#include <utility>
#include <vector>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/storage/s3_storage.hpp"

namespace mainstay::backup {

namespace {

constexpr std::size_t credentials_bytes_max = 64 * limits::kib;

struct S3Profile {
  std::string name;  // Empty for the lines before the first section.
  S3Credentials credentials = {};
};

// Returns the file's text without its byte order mark and its zero bytes. Credentials are ASCII, so
// this also decodes UTF-16.
std::string without_encoding_marks(std::string text) {
  const auto is_mark = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  text.erase(text.begin(), std::find_if_not(text.begin(), text.end(), is_mark));
  std::erase(text, '\0');
  return text;
}

std::vector<std::string_view> trimmed_parts(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find_first_of(separators));
    text.remove_prefix(std::min(text.size(), part.size() + 1));
    parts.push_back(trimmed(part, " \t"));
  }
  return parts;
}

// Returns the value without its quotes or its trailing comment.
std::string credential_value(std::string_view text) {
  text = trimmed(text, " \t");
  if (text.starts_with('"') || text.starts_with('\''))
    return std::string{text.substr(1, text.find(text.front(), 1) - 1)};
  for (const char* comment : {" #", "\t#", " ;", "\t;"}) text = text.substr(0, text.find(comment));
  return std::string{trimmed(text, " \t")};
}

// Returns the field of `credentials` that the name `written` refers to, or null for an unknown
// name. For example, "export AWS_ACCESS_KEY_ID" and "Access key ID" refer to the same field.
std::string* credential_field(S3Credentials& credentials, std::string_view written) {
  std::string name = lower(written);
  std::erase_if(name, [](char c) { return !is_alphanumeric(c); });
  // Strips the prefixes of `export AWS_…` (sh), `set AWS_…` (cmd) and `$Env:AWS_…` (PowerShell).
  for (const std::string_view prefix : {"export", "set", "env", "aws"})
    if (name.starts_with(prefix)) name.erase(0, prefix.size());
  if (name == "accesskeyid" || name == "secretid") return &credentials.key_id;
  if (name == "secretaccesskey" || name == "accesskeysecret" || name == "secretkey")
    return &credentials.secret;
  if (name == "sessiontoken" || name == "securitytoken") return &credentials.session_token;
  if (name == "proxyuser") return &credentials.proxy_user;
  if (name == "proxypassword") return &credentials.proxy_password;
  return nullptr;
}

S3Credentials credentials_of_csv(std::string_view heading, std::string_view row) {
  S3Credentials credentials;
  const std::vector<std::string_view> names = trimmed_parts(heading, ",;\t");
  const std::vector<std::string_view> values = trimmed_parts(row, ",;\t");
  for (std::size_t i = 0; i < std::min(names.size(), values.size()); ++i)
    if (std::string* field = credential_field(credentials, names[i]))
      *field = credential_value(values[i]);
  return credentials;
}

// Parses a credentials file. Returns only the profiles that have both a key ID and a secret.
std::vector<S3Profile> s3_profiles_of(std::string_view text) {
  std::vector<std::string_view> lines = trimmed_parts(text, "\r\n");
  std::erase_if(lines, [](std::string_view line) {
    return line.empty() || line.starts_with('#') || line.starts_with(';');
  });
  std::vector<S3Profile> profiles{{""}};
  // A first line without an assignment or a [section] is the heading of a CSV file.
  if (lines.size() >= 2 && lines[0].find_first_of("=[:") == std::string_view::npos)
    profiles.back().credentials = credentials_of_csv(lines[0], lines[1]);
  for (const std::string_view line : lines) {
    // In a PowerShell line such as `$Env:NAME = value`, the colon is part of the name.
    const std::size_t separator = line.find_first_of(line.starts_with('$') ? "=" : "=:");
    if (line.starts_with('[')) {
      std::string_view name = trimmed(line.substr(1, line.find(']') - 1));
      if (name.starts_with("profile ")) name.remove_prefix(8);
      profiles.push_back({std::string{trimmed(name, " \"'")}});
    } else if (separator != std::string_view::npos) {
      std::string* field = credential_field(profiles.back().credentials, line.substr(0, separator));
      if (field != nullptr) *field = credential_value(line.substr(separator + 1));
    }
  }
  std::erase_if(profiles, [](const S3Profile& one) {
    return one.credentials.key_id.empty() || one.credentials.secret.empty();
  });
  return profiles;
}

}  // namespace

Result<S3Credentials> read_s3_credentials(const sys::Path& file, const std::string& profile) {
  TRY_ASSIGN(std::string text, sys::read_file(file, credentials_bytes_max));
  std::vector<S3Profile> profiles = s3_profiles_of(without_encoding_marks(std::move(text)));
  if (profiles.empty())
    return fail(Errc::unauthorized, "'" + file.string() +
                                        "' contains no credentials. Expected the lines "
                                        "aws_access_key_id = … and aws_secret_access_key = …");
  const std::string wanted = profile.empty() ? "default" : profile;
  std::string names;
  for (S3Profile& one : profiles) {
    const std::string name = one.name.empty() ? "default" : one.name;
    if (name == wanted) return std::move(one.credentials);
    names += (names.empty() ? "" : ", ") + name;
  }
  if (profile.empty()) return std::move(profiles.front().credentials);
  return fail(Errc::unauthorized, "'" + file.string() + "' has no access key in the profile '" +
                                      profile +
                                      "'. Set 's3_profile' (--s3-profile) to one of: " + names);
}

}  // namespace mainstay::backup
