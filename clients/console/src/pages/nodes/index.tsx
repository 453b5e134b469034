// The members of the cluster, the links between them, and their certificates.
import './nodes.css';
import {
  Card, type ClusterNode, Grid, Load, Muted, Page, Status, Table, formatDate, formatDuration, formatUtc, useCluster, useRoute,
} from '../../kit';
import { PageFindings } from '../overview/findings';
import { NodeActions } from './actions';
import { NodeDetail } from './detail';
import { NodeLink, NodeTable } from './node_table';
import { useTexts } from './texts';

function Link({ from, to }: { from: ClusterNode; to: ClusterNode }) {
  const t = useTexts();
  if (from.id === to.id) return <Muted />;
  const link = from.state === 'unknown' ? undefined : from.report?.links.find(({ node }) => node === to.id);
  if (!link) return <Status tone="unknown">{t.states.unknown}</Status>;
  if (!link.connected) return <Status tone="critical">{t.disconnected}</Status>;
  const offset = link.clock_offset_ms;
  return (
    <>
      <Status tone="ok">{t.connected}</Status>
      <div className="nodes-offset">{offset === null ? '–' : (offset > 0 ? '+' : '') + formatDuration(offset)}</div>
    </>
  );
}

function Links({ nodes }: { nodes: ClusterNode[] }) {
  const t = useTexts();
  const targets = nodes.map((to) => ({ title: t.to(to.id), cell: (from: ClusterNode) => <Link from={from} to={to} /> }));
  const source = { title: t.from, cell: (node: ClusterNode) => <NodeLink node={node} /> };
  return (
    <Card title={t.links} note={t.linksNote}>
      <Table label={t.links} rows={nodes} rowKey={(node) => node.id} columns={[source, ...targets]} />
    </Card>
  );
}

/** The node's findings decide whether a date is a problem. */
function Expiry({ node, kind }: { node: ClusterNode; kind: string }) {
  const findings = useCluster().doctor.data?.findings;
  const finding = findings?.find(({ params }) => params.node === node.id && params.certificate === kind);
  const at = node.report?.certificates[kind];
  if (!at) return <Muted />;
  const date = <time title={formatUtc(at)}>{formatDate(new Date(at))}</time>;
  return finding ? <Status tone={finding.severity === 'critical' ? 'critical' : 'warning'}>{date}</Status> : date;
}

function Certificates({ nodes }: { nodes: ClusterNode[] }) {
  const t = useTexts();
  const kinds = Object.entries(t.certificateKinds).map(([kind, title]) => ({
    title,
    cell: (node: ClusterNode) => <Expiry node={node} kind={kind} />,
  }));
  const owner = { title: t.columns.node, cell: (node: ClusterNode) => <NodeLink node={node} /> };
  return (
    <Card title={t.certificates} note={t.certificatesNote}>
      <Table label={t.certificates} rows={nodes} rowKey={(node) => node.id} columns={[owner, ...kinds]} />
    </Card>
  );
}

function Members() {
  const t = useTexts();
  const { nodes } = useCluster();
  return (
    <Page title={t.title} subtitle={nodes.data && t.seenBy(nodes.data.node)}>
      <PageFindings page="nodes" />
      <Load of={nodes}>
        {(data) => (
          <>
            <Card title={t.members} of={nodes}>
              <NodeTable nodes={data.nodes} actions={(node) => <NodeActions node={node} small />} />
            </Card>
            <Grid columns={2}>
              <Links nodes={data.nodes} />
              <Certificates nodes={data.nodes} />
            </Grid>
          </>
        )}
      </Load>
    </Page>
  );
}

export default function NodesPage() {
  const [id] = useRoute().parts;
  return id === undefined ? <Members /> : <NodeDetail key={id} id={id} />;
}
