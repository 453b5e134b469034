#include "runtime/net/remote/sftp.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/net/remote/curl_handle.hpp"
#include "runtime/net/remote/ssh_keys.hpp"
#include "runtime/sys/memory_file.hpp"
#include "runtime/sys/reachable.hpp"

namespace mainstay::remote {

namespace {

constexpr std::size_t listing_bytes_max = 256U << 20;
constexpr std::size_t folders_max = 64;  // The limit on the depth of nested folders.
constexpr std::size_t key_file_bytes_max = 16U << 20;
// A disk counts as full after this many uploads have failed at the same size. Version 3 of SFTP has
// no status for a full disk. A broken connection fails a write in the same way, but not at the same
// size each time.
constexpr int equal_failures_when_full = 3;

Errc code_of(CURLcode code) {
  switch (code) {
    case CURLE_REMOTE_FILE_NOT_FOUND:
      return Errc::not_found;
    case CURLE_WRITE_ERROR:
      return Errc::too_large;
    case CURLE_LOGIN_DENIED:
    case CURLE_PEER_FAILED_VERIFICATION:
      return Errc::unauthorized;
    case CURLE_OPERATION_TIMEDOUT:
      return Errc::deadline_exceeded;
    case CURLE_REMOTE_DISK_FULL:
      return Errc::storage_full;
    case CURLE_REMOTE_ACCESS_DENIED:
    case CURLE_QUOTE_ERROR:
    case CURLE_UPLOAD_FAILED:
      return Errc::io_error;
    default:
      return Errc::unavailable;
  }
}

// Removes the last word and the spaces around it from `line`, and returns that word.
std::string_view last_word(std::string_view& line) {
  const auto trim = [&line] {
    while (line.ends_with(' ')) line.remove_suffix(1);
  };
  trim();
  const std::size_t space = line.rfind(' ');
  const std::string_view word = line.substr(space == std::string_view::npos ? 0 : space + 1);
  line.remove_suffix(word.size());
  trim();
  return word;
}

std::vector<std::string_view> lines_in(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (!line.empty()) lines.push_back(line);
  }
  return lines;
}

// Parses the text before the name in a listing line, such as "-rw-r--r-- 1 user group 1234 Nov 28
// 07:12". It is read from the end, because owner names may contain spaces. The example yields the
// size 1234 and the stamp "1234-Nov.28.07:12.". Text in another format is used unchanged as the
// stamp.
SftpFile file_of(std::string_view name, std::string_view before) {
  std::string_view rest = before;
  std::string time;
  for (int i = 0; i < 3; ++i) time.insert(0, ".").insert(0, last_word(rest));
  const std::string size{last_word(rest)};
  const auto bytes = config::parse_integer(size);
  const bool is_folder = before.starts_with('d');
  if (!bytes) return {std::string{name}, 0, std::string{before}, is_folder, false};
  // The size is exact only if the line looks like `ls -l`: the date starts with a three-letter
  // month, and the type letter is 'd' (folder) or '-' (plain file).
  const bool starts_with_month = !is_digit(time[0]) && time.find('.') == 3;
  return {std::string{name}, *bytes, size + "-" + time, is_folder,
          starts_with_month && (is_folder || before.starts_with('-'))};
}

// Returns true if one of the lines lists `name` with one of the `ls -l` type letters in `types`.
bool has_type(const std::vector<std::string_view>& lines, std::string_view name,
              std::string_view types) {
  const std::string end = " " + std::string{name};
  return std::any_of(lines.begin(), lines.end(), [&](std::string_view line) {
    return types.find(line.front()) != types.npos &&
           (line.ends_with(end) || line.find(end + " -> ") != line.npos);
  });
}

// Returns true if the server responded with SSH_FX_FAILURE. libcurl gives that status the same code
// as a lost connection, so only its message distinguishes them. Only the end of the message is
// compared, because the rest contains a path.
bool is_refusal(const Error& error) {
  return error.message.ends_with(": Operation failed");
}

std::string algorithm_advice() {
  return "If this persists, let the server allow the MAC hmac-sha2-256. libssh2 before 1.11 lacks "
         "the encrypt-then-MAC algorithms";
}

// Quotes a path for an SFTP command. A path below the user's home becomes relative.
std::string quoted_path(std::string_view path) {
  if (path.starts_with("/~/")) path.remove_prefix(3);
  std::string out = "\"";
  for (const char c : path) {
    if (c == '"' || c == '\\' || c == '\'') out += '\\';
    out += c;
  }
  return out + '"';
}

}  // namespace

Result<void> check_sftp_url(std::string_view url) {
  const auto wrong = [] {
    return fail(Errc::invalid_argument,
                "expected sftp://user@host[:port]/directory, without a password");
  };
  if (!url.starts_with("sftp://")) return wrong();
  url.remove_prefix(7);
  const std::size_t slash = url.find('/');
  const std::string_view host = url.substr(0, slash);
  // The URL needs a directory, a user and a host. A colon before the '@' would start a password.
  if (slash == std::string_view::npos || host.find('@') == std::string_view::npos ||
      host.front() == '@' || host.back() == '@' || host.find(':') < host.find('@'))
    return wrong();
  return {};
}

std::vector<SftpFile> files_of(std::string_view lines, std::string_view names) {
  const std::vector<std::string_view> all = lines_in(names);
  const std::set<std::string_view> known{all.begin(), all.end()};
  std::vector<SftpFile> files;
  for (const std::string_view line : lines_in(lines)) {
    // Skip symbolic links (l), block and character devices (b, c), pipes (p) and sockets (s).
    if (std::string_view{"lbcps"}.find(line.front()) != std::string_view::npos) continue;
    // Use the longest suffix of the line that is a known name. Names can contain spaces, so a
    // shorter suffix may be a name too.
    for (std::size_t at = line.find(' '); at != std::string_view::npos; at = line.find(' ', at)) {
      const std::string_view name = line.substr(++at);
      if (!known.contains(name)) continue;
      if (name != "." && name != "..") files.push_back(file_of(name, line.substr(0, at - 1)));
      break;
    }
  }
  std::sort(files.begin(), files.end(),
            [](const SftpFile& a, const SftpFile& b) { return a.name < b.name; });
  return files;
}

// An in-memory known_hosts file (`selected`) that holds only this server's keys, in the order in
// which libcurl should try them.
struct Sftp::KnownHosts {
  std::string text;  // The content of the configured file at the time when `selected` was built.
  HostKeys keys;
  std::unique_ptr<sys::MemoryFile> selected;
};

Sftp::Sftp(SftpOptions options)
    : options_{std::move(options)},
      handle_{std::make_unique<CurlHandle>()},
      known_hosts_{std::make_unique<KnownHosts>()} {
  // The search starts after "sftp://".
  const std::size_t slash = options_.url.find('/', 7);
  base_ = options_.url.substr(0, slash);
  root_ = options_.url.substr(slash);
  while (root_.size() > 1 && root_.ends_with('/')) root_.pop_back();
}

Sftp::~Sftp() = default;

std::string Sftp::url_of(const std::string& path) const {
  return base_ + percent_encode(below_root(path), "/");
}

// Builds an in-memory copy of the configured known_hosts file that has only this server's keys, and
// returns the path of that copy. If the configured file cannot be read or the copy cannot be made,
// the configured path is returned.
std::string Sftp::known_hosts_file() {
  auto text = sys::read_text_file(options_.known_hosts, key_file_bytes_max);
  if (!text) return options_.known_hosts;
  KnownHosts& known = *known_hosts_;
  if (!known.selected || known.text != *text) {
    known.text = *std::move(text);
    known.keys = host_keys_of(known.text, base_.substr(base_.rfind('@') + 1));
    auto selected = sys::MemoryFile::create(known.keys.lines);
    if (!selected) {
      known.selected.reset();
      return options_.known_hosts;
    }
    known.selected = *std::move(selected);
  }
  return known.selected->path().string();
}

std::string Sftp::login_advice() const {
  const auto key = sys::read_file(options_.key_file, key_file_bytes_max);
  if (!key) return "Check the private key file: " + key.error().message;
  const std::string problem = private_key_problem(*key);
  if (!problem.empty()) return "Check '" + options_.key_file + "'. " + problem;
  return "Check the user name, and add the public key of '" + options_.key_file +
         "' to the user's authorized_keys on the server";
}

std::string Sftp::host_key_advice() const {
  const auto text = sys::read_file(options_.known_hosts, key_file_bytes_max);
  if (!text) return "Check the known hosts file: " + text.error().message;
  const std::string file = "'" + options_.known_hosts + "'";
  const std::string scan =
      "Add the output of `ssh-keyscan -t ed25519 -p PORT HOST` to it, where PORT and HOST are "
      "those of the SFTP server";
  if (known_hosts_->keys.lines.empty()) return file + " has no key for this server. " + scan;
  if (known_hosts_->keys.only_rsa)
    return file +
           " has only an RSA key for this server. libssh2 before 1.11 cannot verify the RSA key of "
           "OpenSSH 8.8 and later. " +
           scan;
  return "The server's key does not match " + file +
         ". Confirm the key with the server's administrator before you update the file";
}

Result<void> Sftp::perform(const std::string& what, std::size_t bytes_max) {
  CurlHandle& h = *handle_;
  h.set(CURLOPT_PROTOCOLS_STR, "sftp");
  h.limit(options_.call_timeout, options_.more_for_a_mib, bytes_max);
  h.set(CURLOPT_SSH_AUTH_TYPES, static_cast<long>(CURLSSH_AUTH_PUBLICKEY));
  h.set(CURLOPT_SSH_PRIVATE_KEYFILE, options_.key_file.c_str());
  h.set(CURLOPT_SSH_KNOWNHOSTS, known_hosts_file().c_str());
  const CurlHandle::Done done = handle_->perform();
  if (done.code == CURLE_OK) return {};
  std::string message = "cannot " + what + " at " + base_ + ": " + done.why;
  const bool no_common_key = known_hosts_->keys.only_rsa && done.code == CURLE_FAILED_INIT;
  if (done.code == CURLE_LOGIN_DENIED) message += ". " + login_advice();
  if (done.code == CURLE_PEER_FAILED_VERIFICATION || no_common_key)
    message += ". " + host_key_advice();
  else if (done.code == CURLE_FAILED_INIT)
    message += ". " + algorithm_advice();
  return fail(code_of(done.code), std::move(message));
}

Result<void> Sftp::test_connection() {
  const auto key = sys::read_file(options_.key_file, key_file_bytes_max);
  if (!key || key->find("PRIVATE KEY-----") == std::string::npos)
    return fail(Errc::unauthorized, "cannot read the private key. " + login_advice());
  known_hosts_file();
  if (known_hosts_->keys.lines.empty())
    return fail(Errc::unauthorized, "cannot verify " + base_ + ". " + host_key_advice());
  const auto [host, port] = host_and_port_of(base_.substr(base_.rfind('@') + 1));
  return sys::check_reachable(host, port, options_.call_timeout);
}

Result<void> Sftp::command(const std::string& text) {
  handle_->reset();
  handle_->add(text);
  handle_->set(CURLOPT_URL, (base_ + "/").c_str());
  handle_->set(CURLOPT_NOBODY, 1L);
  handle_->set(CURLOPT_QUOTE, handle_->lines());
  return perform(text);
}

Result<std::string> Sftp::listing(const std::string& directory, bool names_only) {
  handle_->reset();
  handle_->receive(listing_bytes_max);
  handle_->set(CURLOPT_URL, (url_of(directory) + "/").c_str());
  handle_->set(CURLOPT_DIRLISTONLY, names_only ? 1L : 0L);
  TRY(perform("list '" + (directory.empty() ? root_ : directory) + "'", listing_bytes_max));
  return handle_->take_received();
}

Result<SftpFile> Sftp::inspect(const std::string& directory, const std::string& name) {
  const std::string path = directory.empty() ? name : directory + "/" + name;
  const auto below = listing(path, true);
  if (below) return SftpFile{name, 0, "", true};
  // Servers use different errors when a listing is requested for a file. Any other error fails the
  // call, because a folder must never be mistaken for a file.
  if (below.error().code != Errc::not_found && !is_refusal(below.error()))
    return Failure{below.error()};
  TRY_ASSIGN(const std::uint64_t bytes, size(path));
  TRY_ASSIGN(const std::int64_t time, changed(path));
  return SftpFile{name, bytes, std::to_string(bytes) + "-" + std::to_string(time), false};
}

// Lists a directory with two requests: one for the names, and one for the long format (like `ls
// -l`). The names are listed first, so a file that is created between the two listings is left for
// the next call. The long format is not standardized, so each name that it does not describe is
// queried separately.
Result<std::vector<SftpFile>> Sftp::list(const std::string& directory, bool exactly,
                                         std::vector<std::string>* others) {
  TRY_ASSIGN(const std::string names, listing(directory, true));
  TRY_ASSIGN(const std::string text, listing(directory, false));
  const std::vector<std::string_view> lines = lines_in(text);
  std::vector<SftpFile> files = files_of(text, names);
  if (exactly) std::erase_if(files, [](const SftpFile& file) { return !file.is_exact; });
  std::set<std::string, std::less<>> described{".", ".."};
  for (const SftpFile& file : files) described.insert(file.name);
  for (const std::string_view name : lines_in(names)) {
    if (described.contains(name)) continue;
    // Special files are left out of the result, and their names go to `others`. The same applies to
    // symbolic links (l), unless `exactly` is set.
    if (has_type(lines, name, exactly ? "bcps" : "lbcps")) {
      if (others != nullptr) others->emplace_back(name);
      continue;
    }
    auto file = inspect(directory, std::string{name});
    if (file) {
      files.push_back(*std::move(file));
      continue;
    }
    const Errc code = file.error().code;
    // A broken or unreadable link may be skipped only in the top directory. Any other name may be
    // skipped if it has been deleted since the listing.
    const bool can_skip =
        has_type(lines, name, "l")
            ? directory.empty() && (code == Errc::not_found || code == Errc::io_error)
            : code == Errc::not_found;
    if (!can_skip)
      return fail(code == Errc::not_found ? Errc::io_error : code, file.error().message);
  }
  std::sort(files.begin(), files.end(),
            [](const SftpFile& a, const SftpFile& b) { return a.name < b.name; });
  return files;
}

Result<std::vector<SftpFile>> Sftp::list(const std::string& directory,
                                         std::vector<std::string>* others) {
  return list(directory, false, others);
}

Result<std::vector<SftpFile>> Sftp::list_exactly(const std::string& directory) {
  return list(directory, true, nullptr);
}

Result<std::int64_t> Sftp::changed(const std::string& path) {
  handle_->reset();
  handle_->receive(1);
  handle_->set(CURLOPT_URL, url_of(path).c_str());
  handle_->set(CURLOPT_FILETIME, 1L);
  handle_->set(CURLOPT_NOBODY, 1L);
  TRY(perform("get the status of '" + path + "'"));
  curl_off_t seconds = -1;
  handle_->get(CURLINFO_FILETIME_T, &seconds);
  if (seconds < 0) return fail(Errc::not_found, "there is no file '" + path + "' at " + base_);
  return seconds;
}

Result<std::uint64_t> Sftp::size(const std::string& path) {
  // This request for the file's status also makes libcurl store the size.
  TRY(changed(path));
  curl_off_t bytes = -1;
  handle_->get(CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &bytes);
  if (bytes > 0) return static_cast<std::uint64_t>(bytes);
  // libcurl reports an unknown size both for an empty file and when the connection has just broken.
  // A read with a limit of 0 bytes succeeds only if the file is empty.
  const auto content = read(path, 0);
  if (content) return 0;
  if (content.error().code != Errc::too_large) return Failure{content.error()};
  return fail(Errc::unavailable,
              "the server " + base_ + " did not send the size of '" + path + "'");
}

Result<bool> Sftp::exists(const std::string& path) {
  const auto found = changed(path);
  if (found) return true;
  if (found.error().code == Errc::not_found) return false;
  return Failure{found.error()};
}

Result<std::string> Sftp::read(const std::string& path, std::size_t bytes_max) {
  handle_->reset();
  handle_->receive(bytes_max);
  handle_->set(CURLOPT_URL, url_of(path).c_str());
  const auto done = perform("read '" + path + "'", bytes_max);
  if (done) return handle_->take_received();
  if (done.error().code != Errc::too_large) return Failure{done.error()};
  return fail(Errc::too_large,
              "'" + path + "' is larger than " + std::to_string(bytes_max) + " bytes");
}

Result<void> Sftp::write(const std::string& path, std::string_view content,
                         const std::string& part) {
  handle_->reset();
  handle_->add("rename " + quoted_path(below_root(part)) + " " + quoted_path(below_root(path)));
  handle_->send(content);
  handle_->set(CURLOPT_URL, url_of(part).c_str());
  handle_->set(CURLOPT_POSTQUOTE, handle_->lines());
  auto done = perform("write '" + path + "'", content.size());
  if (done) failed_write_ = {};
  // Skip the cleanup if there is no temporary file, or if the server would not respond.
  if (done || done.error().code == Errc::not_found || done.error().code == Errc::unauthorized ||
      done.error().code == Errc::deadline_exceeded)
    return done;
  // The write has failed. SFTP does not rename onto an existing file, so an existing `path` may be
  // the cause.
  const auto is_there = exists(path);
  if (!is_there) return done;
  const bool is_full =
      !*is_there && done.error().code == Errc::unavailable && is_out_of_space(path, part);
  static_cast<void>(remove(part));
  if (*is_there)
    return fail(Errc::already_exists, "the file '" + path + "' at " + base_ + " already exists");
  if (!is_full) return done;
  return fail(Errc::storage_full,
              "cannot write '" + path + "' at " + base_ + ": the server accepted only " +
                  std::to_string(failed_write_.stored_bytes) + " of " +
                  std::to_string(content.size()) +
                  " bytes. Free disk space on the server, or raise the user's quota");
}

bool Sftp::is_out_of_space(const std::string& path, const std::string& part) {
  const auto stored = size(part);
  if (!stored && stored.error().code != Errc::not_found) return false;
  const std::uint64_t bytes = stored.value_or(0);
  if (failed_write_.path != path || failed_write_.stored_bytes != bytes)
    failed_write_ = {path, bytes, 0};
  return ++failed_write_.count >= equal_failures_when_full;
}

Result<void> Sftp::rename(const std::string& from, const std::string& to) {
  return command("rename " + quoted_path(below_root(from)) + " " + quoted_path(below_root(to)));
}

Result<void> Sftp::remove(const std::string& path) {
  return command("rm " + quoted_path(below_root(path)));
}

Result<void> Sftp::remove_directory(const std::string& directory) {
  return command("rmdir " + quoted_path(below_root(directory)));
}

Result<void> Sftp::make_all(const std::string& path, std::size_t begin) {
  for (std::size_t count = 0, end = begin; end != std::string::npos && count < folders_max;
       ++count) {
    end = path.find('/', end + 1);
    // The "*" makes libcurl ignore a failed mkdir. The command still fails if the server is
    // unreachable.
    TRY(command("*mkdir " + quoted_path(path.substr(0, end))));
  }
  return {};
}

Result<void> Sftp::make_directory(const std::string& directory) {
  return make_all(below_root(directory), root_.size());
}

Result<void> Sftp::make_root() {
  return make_all(root_, 0);
}

}  // namespace mainstay::remote
