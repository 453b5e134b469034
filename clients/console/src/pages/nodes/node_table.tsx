// The members in a table, and the pieces with which other pages describe a node.
import type { ReactNode } from 'react';
import { Ago, type ClusterNode, type Column, Muted, Status, Table, type Tone, formatBytes, href, lookup, useCluster } from '../../kit';
import { useTexts } from './texts';

const tones: Record<string, Tone> = {
  ready: 'ok',
  not_ready: 'warning',
  draining: 'warning',
  quarantined: 'critical',
  lost_writes: 'critical',
};

export function NodeState({ node }: { node: ClusterNode }) {
  const t = useTexts();
  const word = lookup(t.unknownReasons, node.unknown_reason) ?? lookup(t.states, node.state) ?? node.state;
  return <Status tone={node.unknown_reason === 'no_link' ? 'critical' : lookup(tones, node.state) ?? 'unknown'}>{word}</Status>;
}

export function NodeRole({ node }: { node: ClusterNode }) {
  const word = lookup(useTexts().roles, node.role) ?? node.role;
  return node.role === 'leader' ? <strong>{word}</strong> : <>{word ?? <Muted />}</>;
}

/** When the node's last report arrived. */
export function ReportAge({ node }: { node: ClusterNode }) {
  const { at } = useCluster().nodes;
  return <Ago at={node.age_ms === null || at === undefined ? null : at - node.age_ms} />;
}

export function NodeLink({ node }: { node: ClusterNode }) {
  return <a className="nowrap" href={href(['nodes', node.id])}>{useTexts().node(node.id)}</a>;
}

export function runsOf({ runs, unknown_reason: reason }: ClusterNode): ReactNode {
  if (reason === 'no_link') return <Muted />;
  return [...(runs.adapters ?? []), ...(runs.services ?? [])].join(', ') || <Muted />;
}

export function NodeTable({ nodes, actions }: { nodes: ClusterNode[]; actions: (node: ClusterNode) => ReactNode }) {
  const t = useTexts();
  const diskOf = ({ report, state }: ClusterNode) => {
    if (!report?.disk || state === 'unknown') return <Muted />;
    return report.disk.low ? <Status tone="critical">{formatBytes(report.disk.free_bytes)}</Status> : formatBytes(report.disk.free_bytes);
  };
  const zone: Column<ClusterNode> = { title: t.zone, cell: (node) => node.zone ?? <Muted /> };
  const columns: Column<ClusterNode>[] = [
    { title: t.columns.node, cell: (node) => <NodeLink node={node} /> },
    ...(nodes.some((node) => node.zone) ? [zone] : []),
    { title: t.columns.role, cell: (node) => <NodeRole node={node} /> },
    { title: t.columns.state, cell: (node) => <span className="nowrap"><NodeState node={node} /></span> },
    { title: t.columns.lag, cell: ({ lag_entries: lag }) => (lag === null ? <Muted /> : <span className="nowrap">{t.entries(lag)}</span>) },
    { title: t.columns.disk, cell: diskOf, numeric: true },
    { title: t.columns.runs, cell: runsOf, secondary: true },
    { title: t.columns.release, cell: (node) => node.release ?? <Muted />, secondary: true },
    { title: t.lastReport, cell: (node) => <ReportAge node={node} />, secondary: true },
    { title: '', cell: actions },
  ];
  return <Table label={t.members} rows={nodes} rowKey={(node) => node.id} columns={columns} />;
}
