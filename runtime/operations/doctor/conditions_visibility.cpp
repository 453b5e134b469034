// The checks ("conditions") that report which nodes and data `mainstay doctor` could not examine.
// Without them, a lack of access would be mistaken for a lack of problems.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>

#include <fmt/format.h>

#include "runtime/operations/doctor/findings.hpp"

namespace mainstay::doctor {

namespace {

// Reports the nodes that are reachable, but that the doctor could not query because of the token or
// the node's certificate (`by`). `mend` is the advice.
void add_barred(const Evidence& evidence, Barred by, const std::string& mend, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (node.barred == by)
      found.add(node.id ? "node " + to_string(node.id) : node.address, node.problem, mend);
}

void token_missing(const Evidence& evidence, Found& found) {
  if (evidence.has_token) return;
  add_barred(evidence, Barred::by_token,
             "the node is running. To check it, provide a token with --token-file FILE or "
             "MAINSTAY_TOKEN. To check only this host's files, use --offline",
             found);
}

void token_refused(const Evidence& evidence, Found& found) {
  if (!evidence.has_token) return;
  add_barred(evidence, Barred::by_token,
             "provide a valid token with --token-file FILE or MAINSTAY_TOKEN", found);
}

void node_not_trusted(const Evidence& evidence, Found& found) {
  add_barred(evidence, Barred::by_certificate,
             "use --ca FILE to specify the CA that signed the API certificates. To inspect a "
             "certificate, run: mainstay certs show FILE",
             found);
}

// Reports the data that the doctor requested but did not get. `forbidden` selects either the
// requests that the token does not permit, or those that failed for another reason.
void add_unseen(const Evidence& evidence, bool forbidden, const std::string& mend, Found& found) {
  for (const Unseen& unseen : evidence.unseen)
    if (unseen.forbidden == forbidden)
      found.add(unseen.what, unseen.why, mend, {{"what", unseen.what}, {"detail", unseen.why}});
}

void not_seen(const Evidence& evidence, Found& found) {
  add_unseen(evidence, false, "run `mainstay doctor` again", found);
}

void not_for_this_token(const Evidence& evidence, Found& found) {
  add_unseen(evidence, true, "run doctor with a token that can read all collections", found);
}

// Reports the local files that the doctor's user may not read. The advice repeats the option with
// which the host was inspected, which is --data if there is only a data directory.
void permission_denied(const Evidence& evidence, Found& found) {
  for (const HostSeen& host : evidence.hosts) {
    const std::string mend = "run doctor as root: sudo mainstay doctor --" +
                             std::string{host.config || !host.directory ? "config " : "data "} +
                             host.file;
    if (!host.denied.empty()) found.add(host.file, host.denied, mend);
    if (host.directory && !host.directory->denied.empty())
      found.add(host.file, host.directory->denied, mend);
    for (const FileMissing& file : host.missing)
      if (file.denied)
        found.add(
            host.file, file.option + ": " + file.problem,
            mend + "   # if the node runs as your user, give that user read access to the file");
  }
}

constexpr std::array visibility_table{
    Condition{"token-refused", Severity::critical, "a node rejects the API token that doctor uses",
              "doctor cannot check this node", token_refused},
    Condition{"node-not-trusted", Severity::critical,
              "the API certificate of a node is not trusted", "doctor cannot check this node",
              node_not_trusted},
    Condition{"token-missing", Severity::warning,
              "a node requires an API token, and doctor was not given one",
              "doctor cannot check this node", token_missing},
    Condition{"permission-denied", Severity::warning,
              "the user who runs doctor has no permission to read a node's files",
              "doctor skips the checks that need this information, so it may miss problems",
              permission_denied},
    Condition{"not-seen", Severity::warning,
              "the cluster did not return information that doctor requested",
              "doctor skips the checks that need this information, so it may miss problems",
              not_seen},
    Condition{"not-for-this-token", Severity::note,
              "the token has no permission to read some of the information that doctor checks",
              "doctor skips the checks that need this information, so it may miss problems",
              not_for_this_token},
};

}  // namespace

std::span<const Condition> visibility_conditions() {
  return visibility_table;
}

}  // namespace mainstay::doctor
