// The doctor's checks of one host, which work whether or not its node is running. They cover the
// configuration, files, ports and the data directory.
//
// Each function detects one condition of `host_table` at the end of the file. It reports a finding
// with found.add(subject, observation, fix). `host.answers` is the ID of the node that responds at
// the host's API address, or 0 if none does.
#include <array>

#include <fmt/format.h>

#include "runtime/daemon/daemon.hpp"
#include "runtime/tool/doctor/findings.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool::doctor {

namespace {

// Returns true if the address is not a loopback address, so that other machines may reach it.
bool is_non_loopback_address(const std::string& address) {
  const auto endpoint = config::parse_endpoint(address);
  return endpoint && !is_loopback(endpoint->host);
}

void configuration_wrong(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    for (const std::string& problem : host.problems)
      found.add(
          host.file, problem,
          "edit " + host.file + ", then run: mainstayd --config " + host.file + " --check-config");
}

std::string certificate_advice(const HostSeen& host, const FileMissing& file) {
  if (!file.option.starts_with("tls.")) return {};
  return "   # to create a missing node certificate: mainstay certs node " +
         std::to_string(host.config ? host.config->node_id : 0) + " --directory CERTS";
}

void file_missing(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    for (const FileMissing& file : host.missing)
      if (!file.denied)
        found.add(host.file, file.option + " is set to " + file.path + ": " + file.problem,
                  "ls -l " + file.path + certificate_advice(host, file));
}

void certificate_mismatch(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    if (!host.identity_problem.empty())
      found.add(host.file, host.identity_problem,
                fmt::format("run `mainstay certs show {}` to see the certificate's node ID and "
                            "cluster name. In {}, set node.id and cluster.name to these values. "
                            "Alternatively, create a new certificate: "
                            "mainstay certs node {} --cluster {}",
                            host.config ? host.config->tls_certificate : "FILE", host.file,
                            host.config ? host.config->node_id : 0,
                            host.config ? host.config->cluster_name : "NAME"));
}

std::string port_of(const std::string& address) {
  return address.substr(address.rfind(':') + 1);
}

void port_taken(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    for (const PortTaken& port : host.taken)
      found.add(host.file,
                port.option + " " + port.address + " is in use" +
                    (port.holder.empty() ? "" : " by " + port.holder) +
                    ", and the node is not running",
                "ss -ltnp 'sport = :" + port_of(port.address) +
                    "'   # stop that program, or change " + port.option);
}

void not_running(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    if (!host.config || host.answers != 0 || (host.directory && host.directory->locked)) continue;
    const bool is_inspected = host.directory && host.directory->denied.empty();
    found.add(host.file,
              fmt::format(
                  "node {} is not running: nothing responds at {}{}", host.config->node_id,
                  host.config->api_listen,
                  is_inspected ? ", and no process has locked " + host.config->data_directory : ""),
              "systemctl start mainstayd; journalctl -u mainstayd -n 50");
  }
}

const DirectorySeen* directory_of(const HostSeen& host) {
  return host.directory && host.directory->exists ? &*host.directory : nullptr;
}

void foreign_node(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    const DirectorySeen* directory = directory_of(host);
    if (directory == nullptr || !host.config || directory->node == 0 ||
        directory->node == host.config->node_id)
      continue;
    found.add(host.file,
              fmt::format("node.id is {}, but {} is the data directory of node {}",
                          host.config->node_id, directory->path, directory->node),
              fmt::format("set data.directory to the directory of node {1}. Only if node {0} runs "
                          "nowhere else, set node.id = {0} instead",
                          directory->node, host.config->node_id));
  }
}

void foreign_cluster(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || !view->formed) return;
  for (const HostSeen& host : evidence.hosts) {
    const DirectorySeen* directory = directory_of(host);
    if (directory == nullptr || directory->cluster.empty() ||
        directory->cluster == to_string(view->cluster))
      continue;
    found.add(host.file,
              directory->path + " belongs to cluster " + directory->cluster +
                  ", but the nodes that doctor contacted belong to " + to_string(view->cluster),
              "check that --endpoint names this node's cluster. Only if the node should leave the "
              "other cluster, remove it there, stop it, and run: mv " +
                  directory->path + " " + directory->path + ".other && systemctl start mainstayd");
  }
}

void directory_damaged(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    const DirectorySeen* directory = directory_of(host);
    if (directory != nullptr && !directory->damage.empty())
      found.add(
          host.file, directory->path + ": " + directory->damage,
          "if `mainstay status` shows a quorum without this node, stop the node and run: mv " +
              directory->path + " " + directory->path +
              ".damaged && systemctl start mainstayd   # the node then joins as a new member "
              "without data");
  }
}

void directory_locked(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    const DirectorySeen* directory = directory_of(host);
    if (directory == nullptr || !directory->locked || !host.config ||
        host.answers == host.config->node_id)
      continue;
    found.add(
        host.file,
        fmt::format("process {}{} has locked the data directory {}, but {} responds at {}",
                    directory->holder,
                    directory->holder_name.empty() ? "" : " (" + directory->holder_name + ")",
                    directory->path,
                    host.answers == 0 ? "no node" : fmt::format("node {}", host.answers),
                    host.config->api_listen),
        fmt::format("inspect the process with `ps -fp {0}`. It may be starting or restoring. If it "
                    "hangs, and `mainstay status` shows a quorum without it, run: kill -9 {0}",
                    directory->holder));
  }
}

void open_files(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    if (!host.config || host.files_max == 0) continue;
    const std::uint64_t needed = host.config->http_connections_max + daemon::files_beside_clients;
    if (host.files_max < needed)
      found.add(
          host.file,
          fmt::format("the open file limit is {}, but {} client connections need a limit of {}",
                      host.files_max, host.config->http_connections_max, needed),
          "run `systemctl edit mainstayd` and set LimitNOFILE=65536, or lower "
          "http.connections_max");
  }
}

void auth_off(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    if (host.config && !host.config->auth_enabled &&
        is_non_loopback_address(host.config->api_listen))
      found.add(host.file,
                "the API requires no token (auth.enabled is false) and listens on " +
                    host.config->api_listen,
                "run `mainstay token bootstrap`, give each application a token, then set "
                "auth.bootstrap_token_hash and "
                "auth.enabled = true in " +
                    host.file);
}

void tls_off(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    if (host.config && host.config->api_tls_certificate.empty() &&
        is_non_loopback_address(host.config->api_listen))
      found.add(host.file,
                "the API is unencrypted (api.tls_certificate is not set) and listens on " +
                    host.config->api_listen,
                "run `mainstay certs api NAME --host NAME --directory CERTS` (NAME is the API's "
                "host name, and CERTS is the directory with ca.key), then set "
                "api.tls_certificate and api.tls_key in " +
                    host.file);
}

void shared_disk(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts)
    for (const std::string& path : host.repositories_on_data_disk)
      found.add(host.file,
                "the backup repository " + path + " is on the disk of the data directory",
                "mount a share of another machine there, or use an S3 or SFTP repository");
  for (std::size_t i = 0; i < evidence.hosts.size(); ++i)
    for (std::size_t j = i + 1; j < evidence.hosts.size(); ++j) {
      const HostSeen& a = evidence.hosts[i];
      const HostSeen& b = evidence.hosts[j];
      const DirectorySeen* one = directory_of(a);
      const DirectorySeen* other = directory_of(b);
      // Nodes on a loopback address are only for testing, so they may share a disk.
      if (one == nullptr || other == nullptr || one->device != other->device || !a.config ||
          !is_non_loopback_address(a.config->peer_address()))
        continue;
      found.add(a.file + ", " + b.file, one->path + " and " + other->path + " are on the same disk",
                "move each node's data directory to a separate disk");
    }
}

void network_disk(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    const DirectorySeen* directory = directory_of(host);
    if (directory != nullptr && !directory->network_disk.empty())
      found.add(
          host.file, directory->path + " is on " + directory->network_disk,
          "if `mainstay can-stop` agrees, stop the node, then move data.directory to a local disk");
  }
}

void evidence_kept(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    const DirectorySeen* directory = directory_of(host);
    if (directory != nullptr && directory->evidence)
      found.add(host.file,
                directory->path +
                    "/evidence contains a copy of this node's data. The node saved the copy when "
                    "its data diverged from the majority",
                "read " + directory->path +
                    "/evidence/*/reason.txt. When you no longer need the evidence, run: rm -r " +
                    directory->path + "/evidence");
  }
}

// Each entry has a name, a severity, the meaning, the risk and the function that detects it.
constexpr std::array host_table{
    Condition{"configuration-wrong", Severity::critical,
              "a configuration file is invalid, for example because of an unknown option or a "
              "wrong value",
              "the node cannot start", configuration_wrong},
    Condition{"file-missing", Severity::critical,
              "the configuration refers to a file that cannot be read",
              "the node or its API cannot start", file_missing},
    Condition{"certificate-mismatch", Severity::critical,
              "the certificate, private key, CA certificate and node ID do not match",
              "the node cannot start, or the other nodes reject it", certificate_mismatch},
    Condition{"port-taken", Severity::critical,
              "a node is stopped, and another program is using its port", "the node cannot start",
              port_taken},
    Condition{"directory-of-another-node", Severity::critical,
              "the data directory belongs to another node", "the node cannot start", foreign_node},
    Condition{"directory-of-another-cluster", Severity::critical,
              "the data directory belongs to another cluster", "the node cannot join this cluster",
              foreign_cluster},
    Condition{"directory-damaged", Severity::critical, "the data directory is damaged",
              "the node cannot start, because it may have lost votes or acknowledged writes",
              directory_damaged},
    Condition{"directory-locked", Severity::critical,
              "a process has locked the data directory, but the node does not respond",
              "the node is hanging or cannot start", directory_locked},
    Condition{"not-running", Severity::warning,
              "a node is configured on this host but is not running",
              "the cluster has less redundancy while this node is down", not_running},
    Condition{"auth-off", Severity::warning,
              "the API is reachable over the network and does not require a token",
              "anyone who can reach the API can read and write data and change the cluster",
              auth_off},
    Condition{"tls-off", Severity::warning,
              "the API is reachable over the network and does not use TLS",
              "records and tokens cross the network unencrypted", tls_off},
    Condition{"open-file-limit", Severity::warning,
              "the open file limit is too low for the number of connections that "
              "http.connections_max allows",
              "the node rejects connections before it reaches http.connections_max", open_files},
    Condition{"network-disk", Severity::warning, "the data directory is on a network file system",
              "acknowledged writes can be lost, because a network file system may report data as "
              "saved before it is on disk",
              network_disk},
    Condition{"shared-disk", Severity::warning,
              "a node shares its disk with another node or with a backup repository",
              "if the disk fails, both copies of the data are lost", shared_disk},
    Condition{"evidence-kept", Severity::note,
              "a node's data differed from the other nodes' data in the past, and the node's "
              "evidence/ directory still holds a copy of the incorrect data",
              "the host may have a faulty disk or faulty memory, and the copy uses disk space",
              evidence_kept},
};

}  // namespace

std::span<const Condition> host_conditions() {
  return host_table;
}

}  // namespace mainstay::tool::doctor
