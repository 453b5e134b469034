// One node: its findings, figures, readiness checks and supervision tree.
import {
  Aging, Card, type ClusterNode, Duration, Empty, Facts, Grid, Load, Mono, Muted, type NodeReport, Notice, Page, Row, Status, Table,
  formatBytes, href, lookup, useCluster,
} from '../../kit';
import { LoadCharts } from '../overview/charts';
import { useRecentEvents } from '../overview/events';
import { FindingList } from '../overview/findings';
import { NodeTree } from '../services/tree';
import { useTreeTexts } from '../services/tree_texts';
import { NodeActions } from './actions';
import { NodeRole, NodeState, ReportAge, runsOf } from './node_table';
import { useTexts } from './texts';

function Checks({ checks }: { checks: NodeReport['checks'] }) {
  const t = useTexts();
  const [check, result, detail] = t.checkColumns;
  return (
    <Card title={t.checks}>
      <Table
        label={t.checks}
        rows={checks}
        rowKey={({ name }) => name}
        columns={[
          { title: check, cell: ({ name }) => <span className="nowrap">{lookup(t.checkNames, name) ?? name}</span> },
          { title: result, cell: ({ ok }) => <Status tone={ok ? 'ok' : 'critical'}>{ok ? t.passed : t.failed}</Status> },
          { title: detail, cell: (row) => <Muted>{row.detail || undefined}</Muted> },
        ]}
      />
    </Card>
  );
}

function Details({ node, report }: { node: ClusterNode; report: NodeReport }) {
  const t = useTexts();
  const { disk } = report;
  const stop = node.can_stop;
  return (
    <Card title={t.details} note={<>{t.lastReport} <ReportAge node={node} /></>}>
      <Facts
        items={[
          [t.facts.canStop, stop && <Status tone={stop.ok ? 'ok' : 'warning'}>{lookup(t.canStop, stop.reason) ?? stop.detail}</Status>],
          [t.zone, node.zone],
          [t.priority, node.priority],
          [t.columns.runs, runsOf(node)],
          [t.columns.lag, node.lag_entries === null ? null : t.entries(node.lag_entries)],
          [t.facts.log, t.log(report.term, report.commit, report.applied)],
          [t.columns.disk, disk && t.diskOf(formatBytes(disk.free_bytes), formatBytes(disk.total_bytes))],
          [t.facts.data, disk && t.data(formatBytes(disk.record_bytes), formatBytes(disk.log_bytes))],
          [t.facts.uptime, <Duration ms={report.uptime_seconds * 1000} />],
          [t.columns.release, node.release],
          [t.facts.clusterVersion, report.cluster_version],
          [t.facts.api, <Mono>{node.api_address}</Mono>],
          [t.facts.peer, <Mono>{node.peer_address}</Mono>],
        ]}
      />
    </Card>
  );
}

function Charts({ node }: { node: number }) {
  return <LoadCharts events={useRecentEvents()} node={node} />;
}

function Body({ node }: { node: ClusterNode }) {
  const t = useTexts();
  const tree = useTreeTexts();
  const findings = useCluster().doctor.data?.findings.filter((finding) => finding.params.node === node.id) ?? [];
  const { report } = node;
  const old = node.state === 'unknown';
  return (
    <>
      {findings.length > 0 && <Card title={t.findings}><FindingList findings={findings} /></Card>}
      {report && old && <Notice tone="unknown">{t.oldReport} <ReportAge node={node} /></Notice>}
      {report ? (
        <Aging stale={old}>
          <Grid columns={2}>
            <Details node={node} report={report} />
            <Checks checks={report.checks} />
          </Grid>
          <Card title={tree.title}><NodeTree node={node.id} report={report} /></Card>
          <Charts node={node.id} />
        </Aging>
      ) : (
        <Card><Empty title={t.noReport}>{t.noReportAdvice}</Empty></Card>
      )}
    </>
  );
}

export function NodeDetail({ id }: { id: string }) {
  const t = useTexts();
  const { nodes } = useCluster();
  const node = nodes.data?.nodes.find((candidate) => String(candidate.id) === id);
  const role = node?.role && <span>· <NodeRole node={node} /></span>;
  return (
    <Page
      title={t.node(id)}
      subtitle={node && <Aging stale={nodes.stale}><Row><NodeState node={node} />{role}</Row></Aging>}
      crumbs={[{ label: t.title, href: href(['nodes']) }]}
      actions={node && <NodeActions node={node} />}
    >
      <Load of={nodes}>{() => (node ? <Body node={node} /> : <Card><Empty title={t.noSuchNode}>{t.noSuchNodeAdvice}</Empty></Card>)}</Load>
    </Page>
  );
}
