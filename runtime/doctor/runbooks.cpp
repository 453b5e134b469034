// Maps each condition of `mainstay doctor` to the page of the manual that explains how to respond.
// If an alert reports the same problem, the condition uses that alert's runbook.
#include <utility>

#include "runtime/doctor/findings.hpp"

namespace mainstay::doctor {

namespace {

constexpr std::pair<std::string_view, std::string_view> runbooks[] = {
    {"actor-restarting", "runbooks.md#mainstayactorrestarts"},
    {"adapter-paused", "operations.md#manage-adapters"},
    {"adapter-quarantined", "runbooks.md#mainstayadapterquarantined"},
    {"adapter-renamed", "integration/definition.md#rename-an-adapter"},
    {"adapter-setup", "integration/dead-letters.md#check-notices"},
    {"adapter-without-node", "operations.md#manage-adapters"},
    {"alerts-differ", "monitoring.md#set-up-alerts"},
    {"alerts-failing", "monitoring.md#when-a-delivery-fails"},
    {"alerts-invalid", "operations-reference.md#alert-settings"},
    {"apply-lag", "runbooks.md#mainstayfollowerlags"},
    {"backup-definitions-differ", "runbooks.md#mainstaybackupproblem"},
    {"backup-diverged", "runbooks.md#mainstaybackupproblem"},
    {"backup-gone", "runbooks.md#mainstaybackupmissing"},
    {"backup-missing", "runbooks.md#mainstaybackupmissing"},
    {"backup-none", "runbooks.md#mainstaybackupmissing"},
    {"backup-overdue", "runbooks.md#mainstaybackupold"},
    {"backup-prune-failed", "backup.md#delete-old-backups"},
    {"backup-rivals", "backup.md#retire-a-cluster"},
    {"backup-stands-still", "runbooks.md#mainstaybackupold"},
    {"certificate-expired", "runbooks.md#mainstaycertificateexpires"},
    {"certificate-expiring", "runbooks.md#mainstaycertificateexpires"},
    {"certificate-unusable", "security.md#renew-a-node-certificate"},
    {"clock-skew", "runbooks.md#mainstayclockskew"},
    {"clocks-jumped", "runbooks.md#mainstayclocksjumped"},
    {"counterpart-differs", "integration/dead-letters.md#resolve-a-discrepancy"},
    {"counterpart-left-alone", "runbooks.md#mainstaycounterpartdown"},
    {"dead-letters", "runbooks.md#mainstaydeadletters"},
    {"declaration-missing", "integration/dead-letters.md#add-a-missing-declaration"},
    {"definition-mistaken", "integration/definition.md"},
    {"definition-removed", "operations.md#remove-an-adapter-or-a-service"},
    {"definitions-differ", "integration/definition.md"},
    {"disk-filling", "runbooks.md#mainstaydiskalmostfull"},
    {"disk-forecast", "operations.md#free-disk-space"},
    {"disk-full-soon", "operations.md#free-disk-space"},
    {"disk-low", "runbooks.md#mainstaydisklow"},
    {"doubtful-documents", "integration/dead-letters.md#check-notices"},
    {"drill-failed", "runbooks.md#mainstaydrillfailed"},
    {"drill-gone", "runbooks.md#mainstaydrillmissing"},
    {"drill-none", "runbooks.md#mainstaydrillmissing"},
    {"drill-old", "runbooks.md#mainstaydrillold"},
    {"even-voters", "operations.md#add-a-node"},
    {"forgotten-drain", "operations.md#drain-a-node"},
    {"heartbeat-overdue", "runbooks.md#mainstaycounterpartdown"},
    {"lane-stuck", "runbooks.md#mainstayeffectswait"},
    {"lasting-overload", "troubleshooting.md#requests-are-slow"},
    {"leader-flapping", "runbooks.md#mainstayleaderchangesoften"},
    {"learner-stuck", "troubleshooting.md#a-membership-change-fails"},
    {"log-conflict", "runbooks.md#mainstaylogconflict"},
    {"lost-writes", "runbooks.md#mainstaylostwrites"},
    {"majority-lost", "disaster-recovery.md"},
    {"no-hash-majority", "runbooks.md#mainstaynohashmajority"},
    {"no-leader", "runbooks.md#mainstaynoleader"},
    {"no-quorum", "runbooks.md#mainstaynoleader"},
    {"nobody-answers", "runbooks.md#mainstaydown"},
    {"node-cannot-run", "high-availability.md#access-tests"},
    {"node-crashing", "runbooks.md#mainstaynoderestarts"},
    {"node-repaired", "runbooks.md#mainstaystoragedamaged"},
    {"not-a-member", "troubleshooting.md#a-node-is-not-ready"},
    {"not-formed", "troubleshooting.md#a-node-is-not-ready"},
    {"not-ready", "runbooks.md#mainstaynodenotready"},
    {"one-failure-from-no-quorum", "runbooks.md#mainstaynofaulttolerance"},
    {"queue-saturated", "troubleshooting.md#requests-are-slow"},
    {"reconciliation-old", "integration/dead-letters.md#resolve-a-discrepancy"},
    {"region-arbiter", "runbooks.md#mainstayregionarbiterdown"},
    {"region-arbiter-certificate", "security.md#renew-the-arbiters-certificates"},
    {"region-arbiter-unmarked", "sites.md#add-an-arbiter"},
    {"region-clock-offset", "runbooks.md#mainstayregionclockoffset"},
    {"region-conflicts", "runbooks.md#mainstayregionconflicts"},
    {"region-hold-low", "runbooks.md#mainstayregionholdlow"},
    {"region-definitions-missing", "sites.md#when-homes-can-move"},
    {"region-homes-away", "site-incidents.md#a-region-returns"},
    {"region-lag", "runbooks.md#mainstayregionlags"},
    {"region-lease-expired", "runbooks.md#mainstayregionleaseexpired"},
    {"region-link-down", "site-incidents.md#the-link-is-cut"},
    {"region-link-paused", "site-incidents.md#the-link-is-cut"},
    {"region-link-stopped", "runbooks.md#mainstayregionlinkstopped"},
    {"region-not-joined", "runbooks.md#mainstayregionnotjoined"},
    {"region-taken-over", "site-incidents.md#a-region-is-lost"},
    {"region-unacknowledged", "runbooks.md#mainstayregionlags"},
    {"region-writes-ahead", "site-incidents.md#writes-are-dated-in-the-future"},
    {"replica-differs", "runbooks.md#mainstayreplicadiffers"},
    {"scrub-damage", "runbooks.md#mainstaystoragedamaged"},
    {"service-dead-letters", "runbooks.md#mainstayservicedeadletters"},
    {"service-lagging", "runbooks.md#mainstayservicelags"},
    {"service-paused", "operations.md#manage-services"},
    {"service-quarantined", "runbooks.md#mainstayservicequarantined"},
    {"service-stuck", "runbooks.md#mainstayservicestuck"},
    {"program-cannot-start", "actor-code.md#deploy-and-roll-back"},
    {"service-code-differs", "actor-code.md#compare-nodes-and-regions"},
    {"region-code-differs", "actor-code.md#compare-nodes-and-regions"},
    {"service-writes-rejected", "runbooks.md#mainstayservicewritesrejected"},
    {"shared-host", "operations.md#replace-a-node"},
    {"sign-in-failing", "sign-in.md#when-signing-in-fails"},
    {"single-voter", "operations.md#add-a-node"},
    {"single-zone", "zones.md#choose-a-layout"},
    {"slow-disk", "runbooks.md#mainstaydiskslow"},
    {"starved-host", "runbooks.md#mainstayhoststarved"},
    {"stored-time-ahead", "runbooks.md#mainstaystoredtimeahead"},
    {"stuck-peer", "runbooks.md#mainstayfollowerlags"},
    {"time-differs", "runbooks.md#mainstaytimediffers"},
    {"time-unconfirmed", "runbooks.md#mainstaytimeunconfirmed"},
    {"unreachable-node", "runbooks.md#mainstaynodeunreachable"},
    {"upgrade-waits", "runbooks.md#mainstayupgradewaits"},
    {"verification-waits", "disaster-recovery.md"},
    {"version-mix", "runbooks.md#mainstayreleasesmixed"},
    {"version-not-finalized", "upgrade.md#finalize-the-upgrade"},
    {"work-stopped", "operations.md#resume-stopped-work"},
    {"writes-unknown", "runbooks.md#mainstaywritesunknown"},
    {"zone-down", "site-incidents.md#a-zone-is-lost"},
    {"zone-holds-majority", "zones.md#choose-a-layout"},
    {"zone-isolated", "zones.md#run-a-zone-drill"},
    {"zone-label-missing", "zones.md#label-the-nodes"},
    {"zone-link-down", "site-incidents.md#a-link-between-zones-is-slow-or-down"},
    {"zone-link-slow", "zones.md#choose-a-layout"},
};

}  // namespace

std::string runbook_of(std::string_view condition) {
  for (const auto& [name, page] : runbooks)
    if (name == condition) return "docs/" + std::string{page};
  return "docs/doctor.md#conditions";
}

std::string runbook_of(std::string_view condition, const json::Value& params) {
  const std::string certificate = text_of(params, "certificate");
  if (certificate == "api") return "docs/runbooks.md#mainstayapicertificateexpires";
  if (certificate == "ca") return "docs/runbooks.md#mainstaycacertificateexpires";
  return runbook_of(condition);
}

}  // namespace mainstay::doctor
