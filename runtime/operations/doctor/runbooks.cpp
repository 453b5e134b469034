#include "runtime/operations/doctor/runbooks.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>

#include "runtime/operations/doctor/findings.hpp"

namespace mainstay::doctor {

namespace {

struct Procedure {
  std::string_view page;  // clients/console/build.sh must copy it.
  std::string_view anchor;
  std::string_view chinese_anchor;
  std::string_view conditions;  // Separated by spaces.
};

// "certificate:KIND" stands for the findings whose parameter `certificate` is KIND.
constexpr Procedure procedures[] = {
    {"actor-code", "compare-nodes-and-regions", "比较节点和地域",
     "region-code-differs service-code-differs"},
    {"actor-code", "deploy-and-roll-back", "部署和回滚", "program-cannot-start"},
    {"backup", "delete-old-backups", "删除旧备份", "backup-prune-failed"},
    {"backup", "repair-a-damaged-repository", "修复损坏的备份仓库",
     "backup-damaged backup-points-lost"},
    {"backup", "retire-a-cluster", "停用集群", "backup-rivals"},
    {"data-model", "indexes", "索引", "index-not-ready"},
    {"disaster-recovery", "choose-a-scenario", "判断故障场景", "majority-lost"},
    {"disaster-recovery", "what-changes-after-a-restore", "恢复后有哪些变化",
     "adapter-in-doubt verification-waits"},
    {"high-availability", "access-tests", "访问测试", "node-cannot-run"},
    {"install", "host-requirements", "主机要求", "network-disk shared-disk"},
    {"integration/dead-letters", "add-a-missing-declaration", "补充缺少的声明",
     "declaration-missing"},
    {"integration/dead-letters", "check-notices", "核查提示", "adapter-setup doubtful-documents"},
    {"integration/dead-letters", "resolve-a-discrepancy", "处理对账差异",
     "counterpart-differs reconciliation-old"},
    {"monitoring", "set-up-alerts", "配置告警", "alerts-differ"},
    {"monitoring", "when-a-delivery-fails", "投递失败时", "alerts-failing"},
    {"operations-reference", "alert-settings", "告警配置项", "alerts-invalid"},
    {"operations", "add-a-node", "添加节点", "even-voters single-voter"},
    {"operations", "drain-a-node", "排空节点", "forgotten-drain no-ready-node"},
    {"operations", "free-disk-space", "释放磁盘空间", "disk-forecast disk-full-soon"},
    {"operations", "manage-adapters", "管理适配器", "adapter-paused adapter-without-node"},
    {"operations", "manage-services", "管理服务", "service-paused"},
    {"operations", "remove-an-adapter-or-a-service", "移除适配器或服务", "definition-removed"},
    {"operations", "replace-a-node", "替换节点", "shared-host"},
    {"operations", "resume-stopped-work", "继续已停止的工作", "work-stopped"},
    {"security", "create-a-token", "创建令牌", "token-expired token-expiring"},
    {"security", "renew-a-node-certificate", "续期节点证书",
     "certificate-expired certificate-expiring certificate-mismatch certificate-unusable"},
    {"security", "renew-the-api-certificate", "续期-api-证书", "certificate:api"},
    {"security", "renew-the-arbiters-certificates", "续期仲裁节点的证书",
     "region-arbiter-certificate"},
    {"security", "replace-the-certificate-authority", "更换证书颁发机构", "certificate:ca"},
    {"security", "security-model", "安全模型", "auth-off tls-off"},
    {"security", "when-signing-in-fails", "登录失败时", "sign-in-failing"},
    {"site-incidents", "a-link-between-zones-is-slow-or-down", "可用区之间的链路缓慢或中断",
     "zone-link-down zone-link-slow"},
    {"site-incidents", "a-region-is-lost", "地域故障", "region-taken-over"},
    {"site-incidents", "a-region-returns", "故障地域恢复", "region-homes-away"},
    {"site-incidents", "a-zone-is-lost", "可用区故障", "zone-down"},
    {"site-incidents", "settle-conflicts", "处理冲突", "region-conflicts"},
    {"site-incidents", "the-arbiter-is-down", "仲裁节点不可用", "region-arbiter"},
    {"site-incidents", "the-lease-has-expired", "租约过期", "region-lease-expired"},
    {"site-incidents", "the-link-has-stopped", "链路已停止", "region-link-stopped"},
    {"site-incidents", "the-link-is-cut", "链路中断",
     "region-hold-low region-lag region-link-down region-link-paused region-unacknowledged"},
    {"site-incidents", "the-peer-has-not-joined", "对端尚未加入", "region-not-joined"},
    {"site-incidents", "writes-are-dated-in-the-future", "写入时间超前", "region-writes-ahead"},
    {"sites", "add-an-arbiter", "添加仲裁节点", "region-arbiter-unmarked"},
    {"sites", "set-up-zones", "配置多可用区",
     "single-zone zone-holds-majority zone-isolated zone-label-missing"},
    {"sites", "when-homes-can-move", "写入权迁移的条件", "region-definitions-missing"},
    {"troubleshooting", "a-client-cannot-connect", "客户端无法连接",
     "node-not-trusted not-for-this-token token-missing token-refused wrong-cluster"},
    {"troubleshooting", "a-copy-of-a-host-writes-to-the-repository", "主机的副本向备份仓库写入",
     "backup-diverged"},
    {"troubleshooting", "a-data-directory-is-corrupted", "数据目录损坏",
     "directory-damaged node-repaired scrub-damage"},
    {"troubleshooting", "a-definition-is-invalid-or-differs-between-nodes",
     "定义无效或各节点不一致", "definition-mistaken definitions-differ"},
    {"troubleshooting", "a-membership-change-fails", "成员变更失败", "learner-stuck"},
    {"troubleshooting", "a-node-does-not-start", "节点无法启动",
     "configuration-wrong directory-locked directory-of-another-cluster directory-of-another-node "
     "file-missing port-taken"},
    {"troubleshooting", "a-node-has-diverged", "节点副本不一致", "evidence-kept replica-differs"},
    {"troubleshooting", "a-node-is-down", "节点宕机",
     "not-running one-failure-from-no-quorum strangers-at-the-door unreachable-node"},
    {"troubleshooting", "a-node-is-not-ready", "节点未就绪", "not-a-member not-formed not-ready"},
    {"troubleshooting", "a-node-or-a-component-keeps-restarting", "节点或组件反复重启",
     "actor-restarting node-crashing"},
    {"troubleshooting", "a-service-fails", "服务故障",
     "service-dead-letters service-lagging service-quarantined service-stuck "
     "service-writes-rejected"},
    {"troubleshooting", "acknowledged-writes-were-lost", "已确认的写入丢失",
     "log-conflict lost-writes"},
    {"troubleshooting", "an-adapter-exchanges-no-data", "适配器没有交换数据",
     "adapter-quarantined counterpart-left-alone dead-letters files-uncollected files-unread "
     "heartbeat-overdue lane-stuck"},
    {"troubleshooting", "an-adapter-was-renamed", "适配器被改名", "adapter-renamed"},
    {"troubleshooting", "an-upgrade-does-not-finish", "升级无法完成", "upgrade-waits version-mix"},
    {"troubleshooting", "backups-fail", "备份失败",
     "backup-definitions-differ backup-gone backup-missing backup-none backup-overdue "
     "backup-stands-still"},
    {"troubleshooting", "clients-exhaust-a-node", "客户端耗尽节点资源", "open-file-limit"},
    {"troubleshooting", "first-steps", "初步检查", "not-seen permission-denied"},
    {"troubleshooting", "no-majority-has-the-same-data", "没有多数节点的数据一致",
     "no-hash-majority"},
    {"troubleshooting", "no-node-responds", "所有节点都无响应", "nobody-answers"},
    {"troubleshooting", "requests-are-slow", "请求缓慢",
     "apply-lag lasting-overload queue-saturated slow-disk starved-host stuck-peer"},
    {"troubleshooting", "restore-drills-fail", "恢复演练失败",
     "drill-failed drill-gone drill-none drill-old"},
    {"troubleshooting", "the-cluster-has-no-leader", "集群没有-leader", "no-leader no-quorum"},
    {"troubleshooting", "the-disk-is-full", "磁盘已满", "disk-filling disk-low"},
    {"troubleshooting", "the-leader-changes-often", "leader-频繁切换", "leader-flapping"},
    {"troubleshooting", "the-outcome-of-a-write-is-unknown", "写入结果未知", "writes-unknown"},
    {"troubleshooting", "timestamps-are-wrong", "时间戳错误",
     "clock-skew clocks-jumped region-clock-offset stored-time-ahead time-differs "
     "time-unconfirmed"},
    {"upgrade", "finalize-the-upgrade", "确认升级", "version-not-finalized"},
};

// Returns null for an unknown condition, which a node of a later release can report.
const Procedure* procedure_of(std::string_view condition) {
  const auto is_wanted = [condition](auto word) { return std::string_view{word} == condition; };
  for (const Procedure& procedure : procedures)
    if (std::ranges::any_of(std::views::split(procedure.conditions, ' '), is_wanted))
      return &procedure;
  return nullptr;
}

const Procedure* procedure_of(std::string_view condition, const json::Value& params) {
  const Procedure* specific = procedure_of("certificate:" + text_of(params, "certificate"));
  return specific != nullptr ? specific : procedure_of(condition);
}

}  // namespace

std::string runbook_of(std::string_view condition, const json::Value& params) {
  const Procedure* procedure = procedure_of(condition, params);
  if (procedure == nullptr) return "docs/troubleshooting.md";
  return fmt::format("docs/{}.md#{}", procedure->page, procedure->anchor);
}

std::string chinese_runbook_of(std::string_view condition, const json::Value& params) {
  const Procedure* procedure = procedure_of(condition, params);
  if (procedure == nullptr) return "docs/zh-CN/troubleshooting.md";
  return fmt::format("docs/zh-CN/{}.md#{}", procedure->page, procedure->chinese_anchor);
}

}  // namespace mainstay::doctor
