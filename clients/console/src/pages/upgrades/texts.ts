import { defineTexts, formatNumber, plural } from '../../kit';

/** The parameters of the node's questions and plans. Each code has some of them. */
export interface UpgradeParams {
  from: string;
  to: string;
  release: string;
  reason: string;
  adapter: string;
  adapters: string;
  lots: string;
  kind: string;
  node: number;
  nodes: number;
  order: number[];
  version: number;
  rows: number;
  lossy: number;
}

type P = UpgradeParams;
type Button = [label: string, title: string, done: string];

export const useTexts = defineTexts(
  {
    title: 'Upgrades',
    noUpgrade: 'No upgrade is in progress.',
    idle: (releases: string[]) => `The cluster runs release ${releases.join(' and ')}. No upgrade is in progress.`,
    idleAdvice: 'To upgrade, install the new packages on every host and take a full backup. Then start the upgrade here.',
    upgrading: (from: string, to: string) => `The cluster is upgrading from ${from} to ${to}.`,
    paused: (from: string, to: string) => `The upgrade from ${from} to ${to} is paused.`,
    soaking: (to: string) => `All nodes run release ${to}.`,
    rollingBack: (from: string) => `The cluster is rolling back to ${from}.`,
    rolledBack: (from: string, to: string) => `The upgrade from ${from} to ${to} was rolled back.`,
    finished: (from: string, to: string) => `The upgrade from ${from} to ${to} is complete.`,
    because: (reason: string) => `Reason: ${reason}`,
    waits: (reason: string) => `The upgrade is waiting: ${reason}`,
    rehearsalNote: (note: string) => `Rehearsal: ${note}`,
    questions: {
      paused: (): string => 'No further node is upgraded until you resume the upgrade. You can also roll it back.',
      inconclusive: ({ reason }: P) =>
        `Compare the figures below. Resume if they are acceptable, or roll back. The node reports: ${reason}`,
      finalize: (): string => 'Run your normal workload for a while. Then finalize the upgrade, or roll it back.',
      rolled_back: ({ reason }: P) => `Fix the cause before you try again. Reason: ${reason}`,
      rollback_blocked: ({ node, reason }: P) => `Node ${node} cannot roll back until you fix this on its host: ${reason}`,
      raise_version: ({ version }: P) =>
        `All nodes support cluster version ${version}, but the cluster uses an older one. Finalize to raise it.`,
      attention: ({ reason }: P) => `The upgrade needs your attention: ${reason}`,
    },

    progress: 'Progress',
    lastUpgrade: 'Last upgrade',
    phases: 'Phases',
    phaseNames: {
      checking: 'Check', rehearsing: 'Rehearse', lowering: 'Convert data', moving: 'Upgrade nodes', soaking: 'Evaluate',
      finalizing: 'Finalize',
    },
    phaseNotes: {
      checking: 'The nodes check that the new release can start, and measure their normal latency.',
      rehearsing: 'One node tests the new release on a copy of its data.',
      lowering: 'The cluster converts its data to a format that the older release can read.',
      moving: 'The nodes restart one at a time. If the new release fails its checks, the cluster rolls back automatically.',
      finalizing: 'The cluster makes the new release permanent.',
    },
    nodesOn: (count: number, total: number, release: string) => `${count} of ${total} on ${release}`,
    stepBegan: 'Current step began',
    ended: 'Ended',
    watch: 'Monitoring period per node',
    startedBy: 'Started by',

    nodes: 'Nodes',
    node: 'Node',
    nodeNumber: (node: number) => `Node ${node}`,
    clusterVersion: (version: number) => `cluster version ${version}`,
    runs: 'Release',
    readySince: 'Ready since',
    installed: 'Installed releases',
    unreachable: 'Unreachable',
    notReady: 'Not ready',
    noStarter: 'Cannot switch its release',
    noStarterAdvice:
      'A node can switch its release only if it runs as the service that the packages install. ' +
      'In containers, replace the image one node at a time, and then finalize the upgrade here.',
    steps: {
      waiting: 'Waiting', rehearsing: 'Rehearsing', restarting: 'Restarting', watching: 'Being monitored', done: 'Upgraded',
      returning: 'Rolling back', returned: 'On the old release', failed: 'Failed',
    },

    comparison: 'Old and new release',
    figuresOf: (node: number) => `Figures of node ${node}`,
    measures: { reads: 'Reads', writes: 'Writes', memory: 'Memory' },
    ratio: 'Ratio',
    verdicts: {
      unknown: 'Not measured enough', incomparable: 'Not comparable', as_good: 'As good', slower: 'Slower', unclear: 'Inconclusive',
      leaking: 'Uses too much memory',
    },
    figuresNote:
      'The times are median latencies of the node’s own test requests. The ratios take the other nodes into account, so that a change ' +
      'in load does not count. A ratio above 1 means that the new release is worse. The leader’s latency is not compared.',
    noFigures: 'No measurements',
    noFiguresAdvice: 'The nodes measure both releases during an upgrade, if its monitoring period is at least 12 seconds.',

    start: 'Start upgrade',
    startTitle: 'Start a rolling upgrade',
    started: 'The upgrade has started.',
    noNewerRelease: 'No newer release is installed on the hosts.',
    release: 'Release',
    watchSeconds: 'Monitoring period per node, in seconds',
    watchHint: 'With less than 12 seconds, the latency of the two releases is not compared.',
    watchInvalid: 'Enter a whole number from 0 to 86400.',
    steering: {
      pause: ['Pause', 'Pause the upgrade', 'The upgrade is paused.'] as Button,
      resume: ['Resume', 'Resume the upgrade', 'The upgrade continues.'] as Button,
      back: ['Roll back', 'Roll back the upgrade', 'The rollback has started.'] as Button,
      finalize: ['Finalize', 'Finalize the upgrade', 'The upgrade is being finalized.'] as Button,
    },
    reasons: {
      no_upgrade: (): string => 'No upgrade is in progress.',
      already_paused: (): string => 'The upgrade is already paused.',
      not_paused: (): string => 'The upgrade is not paused.',
      rolling_back: (): string => 'The cluster is rolling back.',
      finalizing: (): string => 'The upgrade is being finalized.',
      not_finished: (): string => 'You can finalize when all nodes have passed their checks with the new release.',
    },
    effects: {
      lower_version: ({ version, rows, lossy }: P) =>
        `The cluster version drops to ${version}. Up to ${plural(rows, 'record')} are converted, and ${formatNumber(lossy)} lose data.`,
      rehearse: ({ release, node }: P) => `Node ${node} first tests release ${release} on a copy of its data.`,
      upgrade_nodes: ({ from, to, order }: P) => `The nodes go from ${from} to ${to} one at a time, in the order ${order.join(', ')}.`,
      pause_upgrade: ({ to }: P) => `No further node is upgraded to ${to} until you resume. Each node keeps its current release.`,
      resume_upgrade: ({ to }: P) => `The upgrade to ${to} continues.`,
      roll_back_upgrade: ({ from, nodes }: P) =>
        `The cluster returns to ${from}, which restarts ${plural(nodes, 'node')}, one at a time. All acknowledged writes are kept.`,
      finalize_upgrade: ({ to }: P) => `Release ${to} becomes permanent, and the nodes start to use its data formats.`,
      already_paused: (): string => 'The upgrade is already paused.',
      not_paused: (): string => 'The upgrade is not paused.',
      no_rollback: ({ from }: P) => `You cannot roll back afterwards. To return to ${from}, you must run mainstay downgrade.`,
      rejects_definitions: ({ release, adapters }: P) =>
        `Release ${release} rejects some settings of these adapters: ${adapters}. Remove those settings first. ` +
        'If a mapping needs them, go back to the definitions and mappings for that release.',
      peer_version_newer: ({ release, version }: P) =>
        `Release ${release} receives no changes from the other region until you lower that region to cluster version ${version}.`,
    },
    raisePlan: (from: number, to: number) =>
      `The cluster version rises from ${from} to ${to}, and the nodes start to use the newer data formats.`,
    raiseWarning: 'Afterwards, an older release can run only after a downgrade.',
  },
  {
    title: '升级',
    noUpgrade: '当前没有进行中的升级。',
    idle: (releases) => `集群运行的版本是 ${releases.join('、')}，当前没有进行中的升级。`,
    idleAdvice: '如需升级，请先在每台主机上安装新的软件包并执行全量备份，然后在这里开始升级。',
    upgrading: (from, to) => `集群正在从 ${from} 升级到 ${to}。`,
    paused: (from, to) => `从 ${from} 到 ${to} 的升级已暂停。`,
    soaking: (to) => `所有节点均已运行 ${to}。`,
    rollingBack: (from) => `集群正在回滚到 ${from}。`,
    rolledBack: (from, to) => `从 ${from} 到 ${to} 的升级已回滚。`,
    finished: (from, to) => `从 ${from} 到 ${to} 的升级已完成。`,
    because: (reason) => `原因：${reason}`,
    waits: (reason) => `升级正在等待：${reason}`,
    rehearsalNote: (note) => `预演：${note}`,
    questions: {
      paused: () => '在你继续升级之前，不会再升级其他节点。你也可以回滚。',
      inconclusive: ({ reason }) => `请比较下方的指标。如果可以接受，请继续升级，否则请回滚。节点报告：${reason}`,
      finalize: () => '请先按正常负载运行一段时间，再确认升级或回滚。',
      rolled_back: ({ reason }) => `请先排除原因，再重新升级。原因：${reason}`,
      rollback_blocked: ({ node, reason }) => `节点 ${node} 无法回滚，请先在它的主机上解决这个问题：${reason}`,
      raise_version: ({ version }) => `所有节点都支持集群版本 ${version}，但集群仍在使用旧的集群版本。确认升级即可提升。`,
      attention: ({ reason }) => `升级需要你处理：${reason}`,
    },

    progress: '进度',
    lastUpgrade: '上次升级',
    phases: '阶段',
    phaseNames: { checking: '检查', rehearsing: '预演', lowering: '转换数据', moving: '升级节点', soaking: '观察', finalizing: '确认升级' },
    phaseNotes: {
      checking: '各节点正在检查新版本能否启动，并测量正常情况下的延迟。',
      rehearsing: '一个节点正在用数据副本测试新版本。',
      lowering: '集群正在把数据转换为旧版本可以读取的格式。',
      moving: '节点逐个重启。如果新版本未通过检查，集群会自动回滚。',
      finalizing: '集群正在确认使用新版本。',
    },
    nodesOn: (count, total, release) => `${count} / ${total} 个运行 ${release}`,
    stepBegan: '当前步骤开始于',
    ended: '结束于',
    watch: '每个节点的监控时长',
    startedBy: '发起人',

    nodes: '节点',
    node: '节点',
    nodeNumber: (node) => `节点 ${node}`,
    clusterVersion: (version) => `集群版本 ${version}`,
    runs: '运行版本',
    readySince: '就绪时间',
    installed: '已安装的版本',
    unreachable: '不可达',
    notReady: '未就绪',
    noStarter: '无法自行切换版本',
    noStarterAdvice: '只有作为软件包安装的系统服务运行的节点，才能自行切换版本。如果使用容器，请逐个节点替换镜像，然后在这里确认升级。',
    steps: {
      waiting: '等待中', rehearsing: '预演中', restarting: '重启中', watching: '监控中', done: '已升级',
      returning: '回滚中', returned: '运行旧版本', failed: '失败',
    },

    comparison: '新旧版本对比',
    figuresOf: (node) => `节点 ${node} 的指标`,
    measures: { reads: '读取', writes: '写入', memory: '内存' },
    ratio: '比值',
    verdicts: { unknown: '测量不足', incomparable: '无法比较', as_good: '表现相当', slower: '变慢', unclear: '尚无定论', leaking: '内存占用过高' },
    figuresNote: '时间是节点自身测试请求的延迟中位数。比值已参照其他节点校正，不受负载变化的影响。比值大于 1 表示新版本更差。Leader 的延迟不参与比较。',
    noFigures: '没有测量数据',
    noFiguresAdvice: '监控时长不少于 12 秒时，节点会在升级期间测量新旧两个版本。',

    start: '开始升级',
    startTitle: '开始滚动升级',
    started: '升级已开始。',
    noNewerRelease: '主机上没有安装更新的版本。',
    release: '目标版本',
    watchSeconds: '每个节点的监控时长（秒）',
    watchHint: '少于 12 秒时，不会比较新旧版本的延迟。',
    watchInvalid: '请输入 0 到 86400 之间的整数。',
    steering: {
      pause: ['暂停', '暂停升级', '升级已暂停。'],
      resume: ['继续', '继续升级', '升级已继续。'],
      back: ['回滚', '回滚升级', '回滚已开始。'],
      finalize: ['确认升级', '确认升级', '正在确认升级。'],
    },
    reasons: {
      no_upgrade: () => '当前没有进行中的升级。',
      already_paused: () => '升级已经暂停。',
      not_paused: () => '升级没有暂停。',
      rolling_back: () => '集群正在回滚。',
      finalizing: () => '正在确认升级。',
      not_finished: () => '所有节点都通过新版本的检查后，才能确认升级。',
    },
    effects: {
      lower_version: ({ version, rows, lossy }) =>
        `集群版本将降为 ${version}。最多转换 ${formatNumber(rows)} 条记录，其中 ${formatNumber(lossy)} 条会丢失数据。`,
      rehearse: ({ release, node }) => `节点 ${node} 会先用数据副本测试 ${release}。`,
      upgrade_nodes: ({ from, to, order }) => `节点将按 ${order.join('、')} 的顺序逐个从 ${from} 升级到 ${to}。`,
      pause_upgrade: ({ to }) => `在你继续之前，不会再有节点升级到 ${to}。各节点保持当前版本。`,
      resume_upgrade: ({ to }) => `继续升级到 ${to}。`,
      roll_back_upgrade: ({ from, nodes }) => `集群将回到 ${from}，需要逐个重启 ${nodes} 个节点。所有已确认的写入都会保留。`,
      finalize_upgrade: ({ to }) => `集群将正式使用 ${to}，节点开始采用它的数据格式。`,
      already_paused: () => '升级已经暂停。',
      not_paused: () => '升级没有暂停。',
      no_rollback: ({ from }) => `此后无法回滚。如需回到 ${from}，必须运行 mainstay downgrade。`,
      rejects_definitions: ({ release, adapters }) => `${release} 版本不接受以下适配器的部分设置：${adapters}。请先删除这些设置。如果映射需要它们，请换回适用于该版本的定义和映射。`,
      peer_version_newer: ({ release, version }) => `另一地域的集群版本降到 ${version} 之前，${release} 版无法接收该地域的变更。`,
    },
    raisePlan: (from, to) => `集群版本将从 ${from} 提升到 ${to}，节点开始采用新的数据格式。`,
    raiseWarning: '此后必须先降级，才能运行旧版本。',
  },
);
