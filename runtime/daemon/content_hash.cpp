#include "runtime/daemon/content_hash.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/integration/hub/status/secrets.hpp"

namespace mainstay::daemon {

namespace {

// Returns true if `name` is one of the words or ends with one, as "ftp_port" ends with "port".
bool has_last_word(const std::string& name, std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&name](const std::string& word) {
    return name == word || name.ends_with("_" + word) || name.ends_with("-" + word);
  });
}

// Guesses from its name and value whether a setting may differ between sites, as addresses, paths
// and credentials do. `is_in_list` is true for a setting of a table inside a list. Such tables
// describe messages, so a name such as "user" means a column there and is no site setting.
bool is_site_setting(const json::Member& setting, bool is_in_list) {
  const std::string name = lower(setting.first);
  const std::string text = setting.second.is(json::Type::string) ? setting.second.text() : "";
  if (name.ends_with("_file") || name.ends_with("-key")) return true;
  // The value is a URL, and is not a template with a {placeholder}. The "://" must come before any
  // space or markup, so that a text that merely mentions a URL does not count.
  if (text.find("://") < text.find_first_of(" {<") && text.find('{') == std::string::npos)
    return true;
  if (text.starts_with('/') && has_last_word(name, {"directory"})) return true;
  if (is_in_list || setting.second.is(json::Type::object)) return false;
  // "address" and "port" can also mean a street address or a harbor, so the value must look like a
  // network address.
  if (has_last_word(name, {"port", "address"}) && !text.empty())
    return text.find(' ') == std::string::npos &&
           text.find_first_of(".:0123456789") != std::string::npos;
  return name == "directory" ||
         (text.starts_with('/') && has_last_word(name, {"file", "folder"})) ||
         has_last_word(name, {"url",         "host",     "hosts",      "port",      "listen",
                              "address",     "server",   "endpoint",   "endpoints", "proxy",
                              "connection",  "database", "repository", "user",      "username",
                              "client_id",   "password", "secret",     "ca",        "authority",
                              "certificate", "identity", "client_key", "sftp_key",  "key_id"});
}

void remove_site_settings(json::Value& value, bool is_in_list) {
  if (value.is(json::Type::array))
    for (json::Value& item : value.items()) remove_site_settings(item, true);
  if (!value.is(json::Type::object)) return;
  std::erase_if(value.members(), [is_in_list](const json::Member& setting) {
    return is_site_setting(setting, is_in_list);
  });
  for (auto& [name, member] : value.members()) remove_site_settings(member, is_in_list);
}

// Replaces each file name in the definition with the content of that file. The order of a mapping's
// fields matters, so its JSON is not made canonical.
void insert_named_files(json::Value& value, const std::map<std::string, std::string>& files) {
  if (value.is(json::Type::array))
    for (json::Value& item : value.items()) insert_named_files(item, files);
  if (value.is(json::Type::object))
    for (auto& [name, member] : value.members()) insert_named_files(member, files);
  if (!value.is(json::Type::string) || !files.contains(value.text())) return;
  std::string text = files.at(value.text());
  std::erase(text, '\r');
  if (auto mapping = json::parse(text))
    text = json::to_text(integration::without_secrets(*std::move(mapping)));
  value = json::Value::string(std::move(text));
}

}  // namespace

std::string content_hash(json::Value definition, const std::map<std::string, std::string>& files,
                         const std::string& library) {
  for (const char* name : {"zone", "library"}) definition.erase(name);
  if (json::Value* settings = definition.find("settings")) {
    remove_site_settings(*settings, false);
    *settings = integration::without_secrets(std::move(*settings));
    // Reduce the absolute paths in an actor's command line to their file names, because the
    // installation directory may differ between nodes.
    if (json::Value* program = settings->find("program"); program && program->is(json::Type::array))
      for (json::Value& word : program->items())
        if (word.is(json::Type::string) && word.text().starts_with('/'))
          word = json::Value::string(word.text().substr(word.text().rfind('/') + 1));
  }
  insert_named_files(definition, files);
  // The "@RELEASE" suffix of the library is appended unhashed. A reader can thus see whether two
  // hashes come from the same release, and compare them only then.
  return hex_of(xxh3_128(json::canonical_text(definition) + library)).substr(0, 16) +
         library.substr(std::min(library.find('@'), library.size()));
}

}  // namespace mainstay::daemon
