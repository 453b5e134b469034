// Texts of the actions that adapters and services share, and translations of the API's facts.
import { defineTexts, formatNumber, lookup, plural, useLanguage } from '../../kit';
import type { Fact, Params } from './api';
import { chineseCause } from './causes';
import { splitReason } from './reason';

export const usePlanTexts = defineTexts(
  {
    pause: 'Pause',
    resume: 'Resume',
    move: 'Move',
    pauseTitle: (name: string) => `Pause ${name}`,
    resumeTitle: (name: string) => `Resume ${name}`,
    moveTitle: (name: string) => `Move ${name}`,
    paused: (name: string) => `${name} is paused.`,
    resumed: (name: string) => `${name} has been resumed.`,
    moved: (name: string, node: number) => (node === 0 ? `${name} may run on any node.` : `${name} now prefers node ${node}.`),
    target: 'Preferred node',
    anyNode: 'Any node',
    node: (node: number) => `Node ${node}`,
    draining: (node: number) => `Node ${node} (draining)`,
    notDefined: 'No node has the definition.',
    runsOn: 'Runs on',
    since: 'Since',
    canRunOn: 'Can run on',
    mistake: (...nodes: number[]) => `Configuration error on ${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`,
    details: (n: number) => `Show ${plural(n, 'item')}`,
  },
  {
    pause: '暂停',
    resume: '继续',
    move: '迁移',
    pauseTitle: (name) => `暂停 ${name}`,
    resumeTitle: (name) => `继续运行 ${name}`,
    moveTitle: (name) => `迁移 ${name}`,
    paused: (name) => `${name} 已暂停。`,
    resumed: (name) => `${name} 已继续运行。`,
    moved: (name, node) => (node === 0 ? `${name} 可在任意节点上运行。` : `${name} 的首选节点已设为节点 ${node}。`),
    target: '首选节点',
    anyNode: '任意节点',
    node: (node) => `节点 ${node}`,
    draining: (node) => `节点 ${node}（排空中）`,
    notDefined: '所有节点都没有它的定义。',
    runsOn: '所在节点',
    since: '开始时间',
    canRunOn: '可用节点',
    mistake: (...nodes) => `节点 ${nodes.join('、')} 上的配置错误`,
    details: (n) => `查看 ${formatNumber(n)} 项明细`,
  },
);

/** Returns a parameter of a fact as text. */
export type Param = (name: string) => string;

export function paramsOf(params: Params, separator: string): Param {
  return (name) => {
    const value = params[name] ?? '';
    return Array.isArray(value) ? value.join(separator) : String(value);
  };
}

export const leftOutInChinese = {
  since: '该记录早于导出的 since 设置。',
  filter: '导出的筛选条件排除了该记录。',
  status: '导出不发送处于此状态的记录。',
  mapping: '导出的映射没有为该记录生成操作。',
};

const moveTo = (what: string, p: Param) => (p('to') === '0' ? `取消${what} 的首选节点。` : `把${what} 迁移到节点 ${p('to')}。`);

const chinese: Record<string, (p: Param) => string> = {
  pause_adapter: (p) => `暂停适配器 ${p('adapter')}。待处理的内容会留在队列中。`,
  resume_adapter: (p) => `让适配器 ${p('adapter')} 继续运行。`,
  move_adapter: (p) => moveTo(`适配器 ${p('adapter')}`, p),
  pause_service: (p) => `暂停服务 ${p('service')}。`,
  resume_service: (p) => `让服务 ${p('service')} 继续运行。`,
  move_service: (p) => moveTo(`服务 ${p('service')}`, p),
  end_verification: (p) => `结束适配器 ${p('adapter')} 的核验。此后发送操作前不再查询外部系统。`,
  reconcile: (p) => (p('name') === '' ? `立即运行 ${p('adapter')} 的全部对账。` : `立即运行 ${p('adapter')} 的对账 ${p('name')}。`),
  repair: (p) => `尝试修复 ${p('adapter')} 的 ${p('count')} 项对账差异。`,
  repair_read_again: (p) => `${p('key')}：从外部系统重新读取。`,
  repair_send_again: (p) => `${p('key')}：如果外部系统尚未收到，则重新发送。`,
  repair_send_if_idempotent: (p) => `${p('key')}：如果适配器是幂等的，则重新发送。`,
  repair_impossible: (p) => `${p('key')}：无法自动修复，请手工更正数据。`,
  replay_letter: (p) => `重放 ${p('adapter')} 的死信 ${p('letter')}。`,
  discard_letter: (p) => `丢弃 ${p('adapter')} 的死信 ${p('letter')}。`,
  replay_letters: (p) => `重放 ${p('adapter')} 的 ${formatNumber(Number(p('count')))} 条死信。`,
  discard_letters: (p) => `丢弃 ${p('adapter')} 的 ${formatNumber(Number(p('count')))} 条死信。`,
  retry_service_letter: (p) => `把死信 ${p('letter')} 中的变更重新交给服务 ${p('service')} 处理。`,
  discard_service_letter: (p) => `丢弃死信 ${p('letter')}。服务 ${p('service')} 将不再处理该变更。`,
  already_paused: () => '当前已处于暂停状态。',
  not_paused: () => '当前并未暂停。',
  ends_quarantine: (p) => `此操作会解除隔离。隔离原因：${p('reason')}`,
  paused_by_restore: () => '它因集群恢复而暂停。请先确认原集群已停止运行。',
  is_paused: () => '当前处于暂停状态，继续运行后此操作才会生效。',
  pending_operations: (p) => `有 ${p('count')} 个出站操作正在等待发送。`,
  many_pending_operations: (p) => `有超过 ${p('count')} 个出站操作正在等待发送。`,
  already_there: (p) => `它已在节点 ${p('node')} 上运行。`,
  node_draining: (p) => `节点 ${p('node')} 正在排空，暂时不会接收任务。`,
  definitions_differ: (p) => `节点 ${p('node')} 上的定义文件与其他节点不同。`,
  runs_everywhere: () => '该服务在每个节点上运行，迁移不会生效。',
  stops_backups: () => '暂停期间不会进行备份。',
  never_applied: () => '丢弃的消息不会被导入。Mainstay 与外部系统的数据可能不一致。',
  never_sent: () => '丢弃的操作不会被发送。Mainstay 与外部系统的数据可能不一致。',
  letters_skipped: (p) => `将跳过 ${p('count')} 条正在重试、内容不完整或需要单独确认的死信。`,
  remark: (p) => `备注：${chineseCause(p('remark'))}`,
  export_fails: (p) => `发往 ${p('adapter')} 的导出会失败：${splitReason(chineseCause(p('reason'))).problem}`,
  definition_missing: (p) => `本节点没有适配器 ${p('adapter')} 的有效定义，无法判断会向它发送什么。`,
  adapter_elsewhere: (p) => `适配器 ${p('adapter')} 在另一个地域运行，那里的定义可能不同。`,
  adapter_stalled: (p) => `适配器 ${p('adapter')} 已暂停或出现故障。恢复后，它会先处理已在排队的变更，再处理此变更。`,
  derived: (p) => `随后会重新计算 ${p('collection')} 中的派生字段，适配器 ${p('adapter')} 可能也会发送这一变化。`,
  actor_follows: (p) => `${p('kind')} 的 Actor 订阅了集合 ${p('collection')}，可能写入由适配器发送的记录。`,
  left_out: (p) => `适配器 ${p('adapter')} 不会发送此记录。${lookup(leftOutInChinese, p('why')) ?? ''}`,
  exports_hidden: () => '适配器可能会发送此变更。如需查看发送的内容，你的令牌必须能访问 hub-* 集合。',
  edit_ignored: () => '重放会根据记录的当前版本重新导出，对消息的修改不会生效。',
};

/** The API writes clauses for the command line, without a capital letter or a full stop. */
function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1) + (text.endsWith('.') ? '' : '.');
}

/** `write` turns the API's English text into the text to show. */
export function useFactText(write = sentence): (fact: Fact) => string {
  const language = useLanguage();
  return (fact) => (language === 'zh' ? lookup(chinese, fact.code)?.(paramsOf(fact.params, '、')) : undefined) ?? write(fact.text);
}
