// The Chinese wording of findings and events. The API supplies the English wording, which also serves for codes that are unknown here.
import { type Params, formatBytes, formatDuration, formatTime, lookup } from '../../kit';

/** For each finding: what was found, the risk, and the fix. */
export const findings: Record<string, [found: string, risk: string, fix: string]> = {
  'lost-writes': ['集群丢失了已确认的写入，只有节点 {node} 还保留着它们', '该节点的数据目录可能是这些写入的唯一副本。', '不要删除该节点的数据目录，请按处置手册恢复。'],
  'log-conflict': ['节点 {node} 的日志与其他节点冲突', '该节点不处理写入，部分节点可能缺少已确认的写入。', '启动所有节点，由多数派解决冲突。'],
  'majority-lost': ['过多投票节点丢失了数据：{voters} 个中只剩 {up} 个，多数派需要 {quorum} 个', '集群无法自行恢复。', '保留剩余节点的数据，按灾难恢复手册操作。'],
  'no-quorum': ['集群已失去多数派：{voters} 个投票节点中只有 {up} 个在线，至少需要 {quorum} 个', '在多数派恢复之前，写入和线性一致读都会失败。', '启动节点 {down}，或修复节点之间的网络。'],
  'no-leader': ['{voters} 个投票节点中有 {up} 个在线，但没有选出 Leader', '写入和线性一致读会失败。', '检查节点之间能否互相连接。'],
  'wrong-cluster': ['节点 {node} 涉及另一个集群', '客户端可能会读写错误的集群。', '检查节点的地址配置和数据目录。'],
  'replica-differs': ['节点 {node} 的副本与多数派不一致', '该节点不再处理请求。其磁盘、内存或软件可能有故障。', '检查硬件，然后让该节点作为新成员重新加入。'],
  'no-hash-majority': ['各副本不一致，且没有多数派持有相同的数据', '集群无法判断哪份数据是正确的。', '保留所有数据目录，按处置手册操作。'],
  'not-formed': ['节点 {node} 正在等待集群组建', '该节点不处理请求。', '启动其他节点，并检查 cluster.peers 配置。'],
  'one-failure-from-no-quorum': ['集群没有容错余量：{voters} 个投票节点中有 {up} 个在线', '再有一个投票节点故障，集群就会停止服务。', '启动已停止的节点，或添加新成员。'],
  'unreachable-node': ['节点 {node}（{address}）没有响应', '集群的冗余降低，该节点的客户端必须改用其他节点。', '检查该节点的进程、主机和网络。'],
  'stuck-peer': ['节点 {node} 没有从 Leader 复制新的日志', '该节点无法确认写入，集群的冗余降低。', '检查该节点与 Leader 之间的网络，以及它的日志。'],
  'learner-stuck': ['新成员节点 {node} 没有追上 Leader', '它无法成为投票节点，并会阻塞下一次成员变更。', '检查该节点的日志和网络，或将其移除。'],
  'leader-flapping': ['Leader 频繁变更：节点 {node} 观察到 {changes} 次', '每次变更都会使请求延迟。', '如果不是维护操作所致，请查找磁盘或 CPU 较慢的节点。'],
  'not-a-member': ['节点 {node}（{address}）不是集群成员', '该节点无法处理请求，也没有可用的数据副本。', '将其添加为成员，或停止该节点。'],
  'forgotten-drain': ['节点 {node} 处于排空状态', '该节点不为客户端提供服务，也不能成为 Leader。', '维护完成后，在节点页结束排空。'],
  'version-mix': ['节点运行着不同的版本：{releases}', '升级完成之前，新功能不可用。', '完成或回滚升级。'],
  'upgrade-waits': ['目标版本为 {release} 的升级已自动回滚，或正在等待你的决定', '集群尚未完成升级。', '在升级页查看原因。'],
  'even-voters': ['投票节点数为偶数（{voters} 个）', '多出的节点不会提高容错能力。', '添加或移除一个投票节点。'],
  'shared-host': ['节点 {nodes} 运行在同一台主机 {host} 上', '该主机故障时，这些节点会同时失效。', '将节点迁移到不同的主机。'],
  'single-voter': ['集群只有一个投票节点', '该节点故障时集群会停止服务，磁盘故障时数据会丢失。', '再添加两个节点。'],
  'version-not-finalized': ['所有节点都支持集群版本 {supported}，但当前仍是 {version}', '依赖新集群版本的功能和修复不可用。', '在升级页确认升级。'],
  'index-not-ready': ['集合 {collection} 的索引 {index} 仍在构建', '使用该索引的读取会失败。', '等待构建完成。'],
  'disk-low': ['节点 {node} 的磁盘只剩 {free_bytes}，低于下限', '该节点不能成为 Leader。多数节点空间不足时，写入会失败。', '释放磁盘空间或扩容。'],
  'scrub-damage': ['节点 {node} 的磁盘上有损坏的数据', '该副本不可靠，集群的冗余降低。', '更换磁盘，并替换该节点。'],
  'certificate-expired': ['节点 {node} 的 {certificate} 证书已于 {expires} 过期', '其他节点或客户端无法连接该节点。', '更新证书。'],
  'certificate-expiring': ['节点 {node} 的 {certificate} 证书将在 {days} 天后过期', '过期后，其他节点或客户端将无法连接该节点。', '更新证书。'],
  'clock-skew': ['节点 {node} 与节点 {reference} 的时钟相差 {offset_ms}', '如果多数时钟有误，时间戳也会出错。', '在所有主机上启用 NTP 时间同步。'],
  'slow-disk': ['节点 {node} 的磁盘很慢：刷盘平均耗时 {mean_ms}', '写入变慢，Leader 可能因此退位。', '减少该磁盘上的其他负载，或更换更快的磁盘。'],
  'disk-filling': ['节点 {node} 的磁盘即将写满：剩余 {free_bytes}，共 {total_bytes}', '多数节点空间不足时，写入会失败。', '释放磁盘空间或扩容。'],
  'queue-saturated': ['节点 {node} 的请求队列几乎已满', '该节点会以 busy 错误拒绝请求。', '降低负载，并检查磁盘速度。'],
  'writes-unknown': ['节点 {node} 上有 {count} 次写入超时，结果未知', '客户端必须重试这些写入或查询其结果。', '检查 Leader、磁盘和网络。'],
  'apply-lag': ['节点 {node} 有 {entries} 条日志尚未应用', '该节点上的读取会变慢或超时。', '检查该节点的 CPU 和磁盘负载。'],
  'actor-restarting': ['节点 {node} 的组件 {actor} 反复失败或没有响应', '关键组件失败过于频繁时，节点会停止。', '查看该节点的日志。'],
  'starved-host': ['节点 {node} 得不到足够的 CPU 时间', '心跳延迟会引发不必要的选举。', '减少该主机上的其他负载，或增加 CPU。'],
  'strangers-at-the-door': ['节点 {node} 拒绝了 {count} 次节点间连接', '可能有节点的证书或时钟有误，或有未知程序在尝试连接。', '在该节点的日志中查看对方地址和原因。'],
  'not-ready': ['节点 {node} 未就绪，未通过的检查：{checks}', '负载均衡器不会向该节点发送请求。', '在节点页查看未通过的检查。'],
  'stored-time-ahead': ['最后一次写入的时间戳比节点时钟快 {ahead_ms}', '新写入的时间戳有误，数据不会过期，也无法按时间恢复。', '校正时钟，然后重置集群时间。'],
  'clocks-jumped': ['多数节点的时钟在过去 24 小时内跳变了 {jump_ms}', '跳变前后的写入带有错误的时间戳。', '检查 NTP 配置。'],
  'time-unconfirmed': ['各节点的时钟不一致，多数派尚未确认时间', '写入可能带有错误的时间戳。', '校正各节点的时钟。'],
  'adapter-without-node': ['适配器 {adapter} 没有在任何可用节点上运行', '与该外部系统的数据交换已停止。', '检查适配器的定义文件，以及应运行它的节点。'],
  'service-quarantined': ['服务 {service} 曾导致节点崩溃，已被隔离', '该服务已停止工作，需要手动解除隔离。', '修复故障，然后在服务页让它继续运行。'],
  'adapter-quarantined': ['适配器 {adapter} 曾导致节点崩溃，已被隔离', '消息和出站操作会一直等待。', '修复故障，然后在集成页让它继续运行。'],
  'dead-letters': ['适配器 {adapter} 有 {count} 条死信等待处理', '死信会阻塞顺序键相同的后续消息和出站操作。', '查看原因，修正后重放，或将其丢弃。'],
  'lane-stuck': ['适配器 {adapter} 有 {pending} 个出站操作在等待，最久的已等待 {age_seconds}', '外部系统的数据已过时。', '检查外部系统是否可用。'],
  'heartbeat-overdue': ['适配器 {adapter} 的心跳消息已中断 {age_seconds}', '真实消息很可能也无法到达。', '检查到外部系统的数据链路。'],
  'counterpart-left-alone': ['适配器 {adapter} 已熔断', '在外部系统恢复响应之前，出站操作会一直等待。', '检查外部系统。适配器会自动恢复。'],
  'definitions-differ': ['各节点上适配器 {adapter} 的定义不一致', '适配器迁移到其他节点后，行为会改变。', '将相同的定义文件复制到每个节点。'],
  'definition-mistaken': ['节点 {node} 发现适配器 {adapter} 的配置错误', '适配器无法在该节点上运行，或仍在使用上一个有效的定义。', '修正定义文件或映射文件。'],
  'counterpart-differs': ['适配器 {adapter} 的对账 {reconciliation} 发现 {count} 处差异', 'Mainstay 或外部系统的数据有误。', '在集成页查看对账差异。'],
  'reconciliation-old': ['适配器 {adapter} 的对账 {reconciliation} 已逾期或失败', '与外部系统之间的差异不会被发现。', '在集成页查看原因，并重新对账。'],
  'adapter-in-doubt': ['适配器 {adapter} 在恢复或接管后的核验已持续一天以上', '每个出站操作之前都要查询外部系统，投递会变慢。', '对账确认无误后，结束核验。'],
  'adapter-paused': ['适配器 {adapter} 已暂停', '消息和出站操作会一直等待。', '在集成页让它继续运行。'],
  'service-stuck': ['服务 {service} 正在运行，但没有进展', '后续变更得不到处理，并会在保留期后过期。', '查看该服务的状态和日志。'],
  'service-lagging': ['服务 {service} 落后了 {lag_seconds}', '该服务的结果已过时。', '检查该服务的负载和日志。'],
  'service-dead-letters': ['服务 {service} 有 {count} 条死信', '该服务的结果不完整。', '在服务页重试或丢弃这些死信。'],
  'service-writes-rejected': ['服务 {service} 的写入被拒绝后仍继续运行', '该服务要写入的数据可能缺失。', '在日志中查看拒绝的原因。'],
  'backup-diverged': ['备份服务 {service} 的仓库中有集群所没有的历史', '集群可能丢失了已确认的写入，新的写入也没有备份。', '不要改动仓库，请按处置手册操作。'],
  'drill-failed': ['恢复演练 {service} 于 {at} 失败', '备份可能不可用。所有节点故障时，数据可能丢失。', '校验备份以查明原因，然后执行一次全量备份。'],
  'backup-gone': ['备份服务 {service} 的定义已不存在', '新的写入不会保存到它的仓库。', '恢复定义文件。如果是有意移除，请运行 `mainstay backup forget {service}`。'],
  'backup-none': ['集群没有备份服务', '所有节点故障时，全部数据都会丢失。', '定义一个备份服务。'],
  'backup-definitions-differ': ['各节点上备份服务 {service} 的定义不一致', '服务迁移后，可能使用其他密钥或仓库。', '将相同的定义文件复制到每个节点。'],
  'backup-missing': ['备份服务 {service} 从未完成过全量备份', '无法从该仓库恢复集群。', '在备份页查看原因。'],
  'backup-stands-still': ['备份服务 {service} 已有五分钟没有保存新的写入', '所有节点故障时，未备份的写入会丢失。', '检查备份仓库是否可用、空间是否充足。'],
  'backup-overdue': ['备份服务 {service} 的全量备份已逾期，应于 {due} 执行', '恢复需要更长时间和更多备份文件。', '在备份页执行一次全量备份。'],
  'drill-old': ['恢复演练 {service} 已逾期，应于 {due} 执行', '没有演练，就无法发现备份不可用。', '在服务页检查演练服务。'],
  'drill-gone': ['演练服务 {service} 的定义已不存在', '没有演练，就无法发现备份不可用。', '恢复定义文件。如果是有意移除，请运行 `mainstay backup forget {service}`。'],
  'drill-none': ['从未执行过恢复演练', '没有演练，就无法发现备份不可用。', '定义一个演练服务。'],
  'zone-holds-majority': ['可用区 {zone} 有 {voters} 个投票节点，而全集群只有 {total} 个', '该可用区故障时，集群会失去多数派。', '把投票节点均匀分布到三个可用区。'],
  'single-zone': ['所有节点都在可用区 {zone}', '该可用区故障时，集群会停止服务。', '把节点分布到三个可用区，或增加第二个地域。'],
  'zone-label-missing': ['节点 {node} 没有设置可用区', '无法判断集群能否承受可用区故障。', '为该节点设置 `node.zone`，然后重启。'],
  'zone-down': ['可用区 {zone} 的所有节点都没有响应：{nodes}', '再有故障发生，集群就可能停止服务。', '检查该站点的供电和网络。'],
  'zone-isolated': ['可用区 {zone} 正因演练而隔离，还剩 {seconds}', '该可用区的节点暂时不处理请求。', '等待演练结束。'],
  'zone-link-slow': ['可用区 {zone} 与 {other_zone} 之间的往返时延为 {rtt_ms}，超过了 {limit_ms}', '写入变慢，还可能引发不必要的选举。', '检查网络，或调大选举超时。'],
  'zone-link-down': ['可用区 {zone} 与 {other_zone} 都在运行，但互相连不上', '再有故障发生，集群就可能停止服务。', '修复两个站点之间的网络。'],
  'region-link-stopped': ['与地域 {peer} 的复制链路已停止', '两个地域收不到对方的写入，链路不会自行恢复。', '在站点页查看原因。排除原因后，复制会自动继续。'],
  'region-link-down': ['与地域 {peer} 的复制链路中断', '此时如果一个地域损毁，它未同步的写入会丢失。', '检查对端是否在运行。如果在运行，请修复网络，不要接管。'],
  'region-link-paused': ['与地域 {peer} 的复制链路已暂停', '两个地域收不到对方的写入。', '等待暂停结束，或在站点页恢复链路。'],
  'region-not-joined': ['地域 {peer} 还没有加入', '数据还没有第二份异地副本。', '在对端用 `--as-region {peer}` 恢复最新的备份，并在两边定义 region 服务。'],
  'region-lag': ['本地域比 {peer} 落后了 {seconds}', '对端损毁时，这段时间的写入会丢失。', '检查两个地域之间的带宽，以及本地域的负载。'],
  'region-unacknowledged': ['{peer} 尚未确认本地域最近 {seconds}的写入', '本地域损毁时，这段时间的写入会丢失。', '在 {peer} 查看地域状态，并检查它的节点能否连接本地域。'],
  'region-lease-expired': ['本地域的租约已过期', '受写入权约束的集合无法写入，适配器也已停止。', '恢复与 {peer} 的链路。如果确定对端没有接管，可以在站点页续租。'],
  'region-conflicts': ['有 {count} 条冲突等待处理', '落选版本中可能有需要保留的修改。', '在站点页逐条采用或丢弃。'],
  'region-hold-low': ['为 {peer} 保留的变更将在 {seconds}后过期', '过期后，必须有一个地域从备份重新加入。', '尽快恢复链路。'],
  'region-writes-ahead': ['新写入的时间戳比集群时间超前 {seconds}', '记录显示的时间有误；发生冲突时，较早的写入可能反而胜出。',
    '在两个地域运行 `mainstay time status` 检查时钟。时钟正确后，等集群时间追上即可恢复。'],
  'region-clock-offset': ['本地域与 {peer} 的时钟相差 {offset_ms}', '发生冲突时，较早的写入可能反而胜出。', '在两个地域的所有主机上启用 NTP 时间同步。'],
  'region-arbiter': ['仲裁节点不可用', '无法自动接管。如果链路也中断，租约就会过期。', '在站点页查看原因，并检查仲裁节点。'],
  'region-definitions-missing': ['备用地域无法运行主地域的全部适配器和服务', '移交会被拒绝，也不会自动接管。', '运行 `mainstay region status`，把缺少的定义复制到备用地域。'],
  'region-homes-away': ['本地域仍持有属于 {peer} 的 {count} 项写入权', '对端不能写入相应的集合。', '对端追平后，运行 `mainstay region hand-over --back`。'],
  'not-seen': ['集群没有返回 {what}', '依赖该信息的检查已跳过，可能会遗漏问题。', '稍后重试，并先处理其他问题。'],
  'not-for-this-token': ['你的令牌无权读取 {what}', '依赖该信息的检查已跳过，可能会遗漏问题。', '使用不限集合的令牌登录。'],
};

const placements = (kind: string, name: string) => ({
  [`${kind}_started`]: `${name} {name} 已在节点 {node} 上启动`,
  [`${kind}_moved`]: `${name} {name} 已从节点 {previous} 迁移到节点 {node}`,
  [`${kind}_paused`]: `${name} {name} 已暂停`,
  [`${kind}_resumed`]: `${name} {name} 已继续运行`,
  [`${kind}_quarantined`]: `${name} {name} 已被隔离`,
  [`${kind}_dead_letters`]: `${name} {name} 产生了 {count} 条死信`,
});

export const events: Record<string, string> = {
  node_started: '节点 {node} 已启动，版本 {release}',
  leader_changed: '节点 {node} 成为 Leader',
  leader_found: '节点 {node} 是 Leader',
  leader_lost: '节点 {node} 与 Leader（节点 {previous}）失去联系',
  node_unreachable: '节点 {node} 不可达',
  node_reachable: '节点 {node} 已恢复连接',
  member_added: '节点 {node} 已加入集群',
  member_removed: '节点 {node} 已从集群移除',
  member_promoted: '节点 {node} 成为投票节点',
  release_changed: '节点 {node} 的版本从 {from} 变为 {to}',
  cluster_version_changed: '集群版本从 {from} 变为 {to}',
  drain_started: '节点 {node} 开始排空',
  drain_ended: '节点 {node} 结束排空',
  ...placements('service', '服务'),
  ...placements('adapter', '适配器'),
  backup_completed: '备份服务 {name} 完成了一次{type}',
  backup_failed: '备份服务 {name} 出现故障：{problem}',
  backup_recovered: '备份服务 {name} 已恢复正常',
  drill_passed: '恢复演练 {name} 已通过',
  drill_failed: '恢复演练 {name} 失败：{problem}',
  region_paired: '集群已与地域 {peer} 配对',
  region_joined: '与地域 {peer} 的复制已开始',
  region_removed: '已解除与地域 {peer} 的配对',
  region_link_down: '与地域 {peer} 的链路中断',
  region_link_stopped: '与地域 {peer} 的链路已停止',
  region_link_paused: '与地域 {peer} 的链路已暂停',
  region_link_recovered: '与地域 {peer} 的链路已恢复',
  region_primary_changed: '地域 {region} 成为主地域',
  region_taken_over: '地域 {region} 接管了全部写入权',
  region_conflicts: '新增 {count} 条待处理的冲突',
  upgrade_started: '开始从 {from} 升级到 {to}',
  upgrade_progressed: '升级到 {to}：{nodes} 个节点中已完成 {moved} 个',
  upgrade_paused: '已暂停升级到 {to}',
  upgrade_resumed: '继续升级到 {to}',
  upgrade_rolling_back: '正在从 {to} 回滚到 {from}：{reason}',
  upgrade_completed: '已升级到 {to}',
  upgrade_aborted: '已中止升级到 {to}：{reason}',
};

function textOf(name: string, value: NonNullable<Params[string]>): string {
  if (Array.isArray(value)) return value.join('、');
  if (typeof value === 'number' && name.endsWith('_bytes')) return formatBytes(value);
  if (typeof value === 'number' && name.endsWith('_ms')) return formatDuration(Math.abs(value));
  if (typeof value === 'number' && /(^|_)seconds$/.test(name)) return formatDuration(value * 1000);
  if (['at', 'due', 'expires'].includes(name)) return formatTime(String(value));
  return (name === 'type' ? lookup({ full: '全量备份', increment: '差异备份' }, String(value)) : undefined) ?? String(value);
}

/** Puts the parameters into a template. Returns nothing if the template or one of its parameters is missing. */
export function fill(template: string | undefined, params: Params): string | undefined {
  let complete = true;
  const text = template?.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = params[name];
    if (value !== undefined && value !== null) return textOf(name, value);
    complete = false;
    return '';
  });
  return complete ? text : undefined;
}
