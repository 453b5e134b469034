// Accesses a directory on an SFTP server. The server's key is checked against a known_hosts file,
// and the login uses a key without a passphrase. Paths are relative to the directory. Only one
// thread may use an Sftp.
//
// All operations can fail with these errors:
//   unavailable, deadline_exceeded  A retry may succeed.
//   unauthorized                    The login or the server's key was rejected.
//   io_error                        The server rejected the request, usually without a reason.
//   not_found                       The file or directory does not exist.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::remote {

class CurlHandle;

struct SftpOptions {
  // For example "sftp://user@host:port/dir". A path such as "/~/dir" is relative to the user's
  // home.
  std::string url;
  std::string key_file;
  std::string known_hosts;
  Millis call_timeout{10'000};
  Millis more_for_a_mib{0};  // Additional time for each MiB that is sent or received.
};

// Fails with `invalid_argument` if the URL is not a valid SFTP URL.
Result<void> check_sftp_url(std::string_view url);

struct SftpFile {
  std::string name;
  std::uint64_t size = 0;
  // A version tag that changes with the file's size and modification time, at the resolution that
  // the server reports.
  std::string stamp;
  bool is_folder = false;
  // False if the listing line was not in the format of `ls -l`, so that `size` is only a guess.
  bool is_exact = true;
};

// Parses a directory listing, and returns the plain files and folders sorted by name. `lines` is
// the server's long listing, which usually resembles `ls -l` but has no standard format. `names` is
// the listing of names only, which determines the valid names.
std::vector<SftpFile> files_of(std::string_view lines, std::string_view names);

class Sftp {
 public:
  // REQUIRES: check_sftp_url() accepts the URL.
  explicit Sftp(SftpOptions options);
  ~Sftp();

  // Returns "sftp://user@host:port".
  const std::string& server() const { return base_; }

  // Checks that the private key is readable, that the known hosts file has a key for the server,
  // and that the port answers. It opens no SSH connection, because servers block an address whose
  // connections end before the login.
  Result<void> test_connection();

  // Lists the plain files and folders. It returns a complete listing or fails. `others` receives
  // the names of symbolic links and special files.
  Result<std::vector<SftpFile>> list(const std::string& directory,
                                     std::vector<std::string>* others = nullptr);
  // Like list(), but follows symbolic links, and every size is exact. A broken link fails the
  // listing, except in the top directory, which may hold other people's files.
  Result<std::vector<SftpFile>> list_exactly(const std::string& directory);
  // Also fails with `too_large` if the file exceeds `bytes_max`.
  Result<std::string> read(const std::string& path, std::size_t bytes_max);
  // Uploads the content to the temporary file `part` and renames that to `path`, so that no reader
  // sees a partial file. SFTP has no sync, so the durability depends on the server. A failed write
  // removes `part` if the server is still reachable.
  // Also fails with `already_exists`, or with `storage_full` if repeated writes of the file stop at
  // the same size.
  Result<void> write(const std::string& path, std::string_view content, const std::string& part);
  // Returns the file's modification time in Unix seconds.
  Result<std::int64_t> changed(const std::string& path);
  Result<std::uint64_t> size(const std::string& path);
  Result<bool> exists(const std::string& path);
  // Fails with `io_error` if `to` already exists.
  Result<void> rename(const std::string& from, const std::string& to);
  Result<void> remove(const std::string& path);
  // Fails with `io_error` if the directory is not empty.
  Result<void> remove_directory(const std::string& directory);
  // Creates the directory and its parents. It succeeds if they already exist.
  Result<void> make_directory(const std::string& directory);
  // Creates the directory that the URL names.
  Result<void> make_root();

 private:
  struct KnownHosts;
  // The upload that failed last, with the size at which it stopped, and how often in a row it did
  // so.
  struct FailedWrite {
    std::string path;
    std::uint64_t stored_bytes = 0;
    int count = 0;
  };

  std::string url_of(const std::string& path) const;
  std::string below_root(const std::string& path) const { return root_ + "/" + path; }
  // Creates each directory along `path`, starting after the offset `begin`.
  Result<void> make_all(const std::string& path, std::size_t begin);
  // Runs the transfer that is set up in `handle_`. `what` describes it for the error message, and
  // `bytes_max` extends its timeout.
  Result<void> perform(const std::string& what, std::size_t bytes_max = 0);
  // Returns the path of the known_hosts file that libcurl should read.
  std::string known_hosts_file();
  // These two functions return advice for the operator about a rejected login or host key.
  std::string login_advice() const;
  std::string host_key_advice() const;
  // Runs one SFTP command, such as "rm PATH".
  Result<void> command(const std::string& text);
  // Returns the server's listing, with one line per file. With `names_only`, each line has only the
  // name.
  Result<std::string> listing(const std::string& directory, bool names_only);
  Result<std::vector<SftpFile>> list(const std::string& directory, bool exactly,
                                     std::vector<std::string>* others);
  // Queries the type, size and time of one file or folder.
  Result<SftpFile> inspect(const std::string& directory, const std::string& name);
  // Returns true if several uploads of this file in a row have stopped at the same size.
  bool is_out_of_space(const std::string& path, const std::string& part);

  const SftpOptions options_;
  std::string base_;  // The URL without the directory.
  std::string root_;  // The path of the directory, as used in commands.
  std::unique_ptr<CurlHandle> handle_;
  std::unique_ptr<KnownHosts> known_hosts_;
  FailedWrite failed_write_;
};

}  // namespace mainstay::remote
