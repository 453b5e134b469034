#include "runtime/tool/backup/kit_page.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t page_columns = 96;
constexpr const char* indent = "       ";
constexpr const char* kept_at = "kept at: ______________________________";

// Returns the options for accessing the repository. They use this node's paths, because the page
// instructs the reader to copy the files to their original paths.
std::string flags_of(const backup::StorageOptions& storage) {
  std::string words;
  for (const auto& [option, value] : {std::pair{"--sftp-key", &storage.key_file},
                                      {"--sftp-known-hosts", &storage.known_hosts},
                                      {"--s3-endpoint", &storage.endpoint},
                                      {"--s3-region", &storage.region},
                                      {"--s3-ca", &storage.ca_file},
                                      {"--s3-profile", &storage.profile},
                                      {"--s3-addressing", &storage.addressing},
                                      {"--s3-proxy", &storage.proxy},
                                      {"--s3-credentials", &storage.credentials_file}})
    if (!value->empty()) words.append(" ").append(option).append(" ").append(shell_word(*value));
  return words;
}

// Returns the end of the shell word that begins at `at`, or after a space at `at`.
std::size_t end_of_word(const std::string& command, std::size_t at) {
  bool quoted = false;
  std::size_t end = command[at] == ' ' ? at + 1 : at;
  for (; end < command.size() && (quoted || command[end] != ' '); ++end) {
    if (command[end] == '\'') quoted = !quoted;
    if (!quoted && command[end] == '\\') ++end;  // Skip the escaped character.
  }
  return std::min(end, command.size());
}

// Breaks a shell command into lines that fit the page, with backslash continuations.
std::string folded(const std::string& command) {
  const std::string next = std::string{indent} + " ";
  std::string text = indent;
  std::size_t width = text.size();
  for (std::size_t at = 0; at < command.size();) {
    const std::size_t end = end_of_word(command, at);
    if (at != 0 && width + end - at > page_columns) {
      text += " \\\n" + next;
      width = next.size();
    }
    text.append(command, at, end - at);
    width += end - at;
    at = end;
  }
  return text + "\n";
}

std::string block_of(const std::vector<std::string>& commands) {
  std::string text;
  for (const std::string& command : commands) text += folded(command);
  return text;
}

std::string list_of(const std::vector<std::string>& files) {
  std::vector<Row> rows;
  rows.reserve(files.size());
  for (const std::string& file : files) rows.push_back({indent + file});
  return table_text(std::move(rows));
}

std::string keys_of(const std::vector<KitKey>& keys) {
  std::string text;
  for (const KitKey& key : keys)
    text += "       " + key.recipient + "\n         " +
            (key.file.empty() ? kept_at : "stored on the nodes for drills: " + key.file) + "\n";
  return text;
}

std::string repository_text(const KitRepository& one) {
  std::string text = fmt::format("[ ] The repository of the service {}: {}{}\n", one.service,
                                 one.storage.url, flags_of(one.storage));
  if (!one.problem.empty()) text += "     The repository could not be read: " + one.problem + "\n";
  if (!one.newest_set.empty())
    text += fmt::format(
        "     latest backup: {}\n"
        "     restorable to any later point in time up to {}\n",
        one.newest_set, one.any_moment_until);
  return text +
         "[ ] The recovery key (private key) for one of the following public keys.\n"
         "     To find the right key file, compare the public key that is written in it.\n" +
         keys_of(one.keys);
}

// Returns the page's checklist of everything that a restore needs.
std::string needed(const Kit& kit) {
  std::string text = "WHAT YOU NEED\n\n";
  if (kit.repositories.empty())
    text += "    !!! This node defines no backup service, so no backups are taken automatically.\n";
  for (const KitRepository& one : kit.repositories) text += repository_text(one);
  text += "[ ] Hosts for these nodes, with Mainstay " + kit.release + " or newer\n";
  std::vector<Row> rows{{"      NODE", "PEER ADDRESS", "API ADDRESS"}};
  for (const config::Peer& node : kit.nodes)
    rows.push_back({"      " + to_string(node.id), node.peer_address, node.api_address});
  text += table_text(rows);
  text += fmt::format(
      "[ ] A copy of each node's own files, which the backups do not contain,\n"
      "     {}\n"
      "    The files of node {}:\n"
      "{}[ ] ca.key, to create certificates if the new hosts have different addresses,\n"
      "     {}\n",
      kept_at, kit.node, list_of(kit.files), kept_at);
  return text;
}

// Returns a shell command that packs this node's files and encrypts them with `age`. It encrypts
// only with public keys whose private key is not stored on the nodes.
std::string seal_command(const Kit& kit) {
  std::string command = "tar -cz";
  for (const std::string& file : kit.files) command += " " + shell_word(file);
  std::string recipients;
  for (const KitRepository& one : kit.repositories)
    for (const KitKey& key : one.keys)
      if (key.file.empty() && recipients.find(key.recipient) == std::string::npos)
        recipients += " -r " + key.recipient;
  return command + " | age" + (recipients.empty() ? " -r RECIPIENT" : recipients) +
         fmt::format(" -o node-{}.tar.gz.age", kit.node);
}

// Returns the page's numbered instructions, with the commands for the first repository.
std::string steps(const Kit& kit) {
  const std::string repository = kit.repositories.empty()
                                     ? "REPOSITORY"
                                     : shell_word(kit.repositories.front().storage.url) +
                                           flags_of(kit.repositories.front().storage);
  std::string recipients;
  if (!kit.repositories.empty())
    for (const KitKey& key : kit.repositories.front().keys)
      recipients += " --recipient " + key.recipient;
  if (recipients.empty()) recipients = " --recipient RECIPIENT";
  const std::string data = shell_word(kit.data_directory);
  std::string restore =
      "mainstay restore cluster --from " + repository + " --identity recovery.key" +
      (kit.configuration.empty() ? "" : " --config " + shell_word(kit.configuration));
  if (!kit.cluster.empty()) restore += " --cluster " + kit.cluster;
  return "WHAT TO DO\n\n"
         "  1. If a majority of the nodes still have intact disks, do not restore. Start those "
         "nodes,\n"
         "     then start the others with empty data directories.\n"
         "     Otherwise, first back up the data on each surviving disk:\n" +
         block_of({"mainstay backup rescue " + data + " --to " + repository + recipients}) +
         "  2. On each host, copy the node's files listed above to their original paths.\n"
         "     If the data directory is not empty, move its contents to another place.\n"
         "     The data directory is " +
         data + ".\n" +
         fmt::format(
             "  3. On the host of node {}, restore the backup before you start mainstayd:\n",
             kit.node) +
         block_of({restore + " --dry-run", restore, "systemctl enable --now mainstayd"}) +
         "  4. Start the other nodes in any order, and enable them to start at boot:\n" +
         block_of({"systemctl enable --now mainstayd"}) +
         "  5. Make sure that the old site is shut down. Then resume the adapters and services.\n"
         "     The adapters first check the external systems for work that is not in the "
         "backup.\n" +
         block_of({"mainstay status", "mainstay restore resume"}) +
         "\n"
         "To restore an earlier point in time, add --at \"2036-05-04 14:05\" in step 3.\n"
         "With several repositories, use the one that reaches furthest in `mainstay backup list`.\n"
         "If you have a deployment directory, `mainstay deploy --restore` does steps 2 to 4.\n"
         "The full procedure is in docs/disaster-recovery.md.\n";
}

}  // namespace

std::string shell_word(const std::string& text) {
  const auto is_plain = [](char c) {
    return is_alphanumeric(c) || std::string_view{"/._-:@%+=,~"}.find(c) != std::string_view::npos;
  };
  if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain)) return text;
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string{"'\\''"} : std::string{c};
  return word + "'";
}

std::string page_of(const Kit& kit) {
  return fmt::format(
             "RECOVERY KIT of the cluster {}{}\n\n"
             "Created at {} on node {}. Print this page. Store it off site,\n"
             "and do not keep the only copy of the recovery key with it.\n"
             "Create a new kit after a restore, and when the nodes, the keys or the repository "
             "change.\n\n",
             kit.cluster_name, kit.cluster.empty() ? "" : ", " + kit.cluster, kit.made_at,
             kit.node) +
         needed(kit) +
         "\n"
         "     To save this node's files in an archive that is encrypted with the recovery key:\n" +
         block_of({seal_command(kit)}) + "\n" + steps(kit);
}

}  // namespace mainstay::tool
