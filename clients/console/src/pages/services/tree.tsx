// The supervision tree of each node, with the restarts and the last exit of everything that runs there.
import { Badge, Card, type ClusterNode, Icon, Load, type NodeReport, Status, href, lookup, useCluster, useTone } from '../../kit';
import { links } from '../integration/api';
import { NodeLink, NodeState } from '../nodes/node_table';
import { useTreeTexts } from './tree_texts';
import './services.css';

type Entry = NodeReport['actors'][number];

interface Branch {
  label: string;
  address?: string;
  /** A group has no entry of its own. */
  entry?: Entry;
  children: Branch[];
  /** Whether the children are hidden until one of them has a problem or a restart. */
  folded?: boolean;
}

const depthMax = 4;
const adapterPrefix = 'adapter ';

function branchesBelow(entries: Entry[], supervisor: string, depth = 0): Branch[] {
  if (depth === depthMax) return [];
  return entries.filter((entry) => entry.supervisor === supervisor).map((entry) => {
    const children = branchesBelow(entries, entry.name, depth + 1);
    const address = href(['services', entry.name.replace(' (definition)', '')]);
    if (supervisor === 'service_host') return { label: entry.name, address, entry, children };
    if (supervisor !== 'adapter_host') return { label: entry.name.replace(`${supervisor}/`, ''), entry, children };
    const label = entry.name.replace(adapterPrefix, '');
    return { label, address: links.adapter(label), entry, children, folded: true };
  });
}

/** The user's own code comes first. Its two supervisors also appear among the built-in components, without their children. */
function useTree(entries: Entry[]): Branch[] {
  const t = useTreeTexts();
  const builtIn = (supervisor: string) =>
    entries.filter((entry) => entry.supervisor === supervisor).map((entry) => ({ label: entry.name, entry, children: [] }));
  const groups: Branch[] = [
    { label: t.services, children: branchesBelow(entries, 'service_host') },
    { label: t.adapters, children: branchesBelow(entries, 'adapter_host') },
    { label: t.builtIn, children: [...builtIn('node'), { label: 'replication', children: builtIn('replication') }], folded: true },
  ];
  return groups.filter(({ children }) => children.length > 0);
}

const isNotable = ({ entry, children }: Branch): boolean => (!!entry && (!entry.healthy || entry.restarts > 0)) || children.some(isNotable);

function Line({ branch: { label, address, entry } }: { branch: Branch }) {
  const t = useTreeTexts();
  const isRunning = entry?.state === 'running';
  const tone = useTone(entry?.healthy === false ? 'critical' : isRunning ? 'ok' : 'neutral');
  if (!entry) return <span className="tree-line tree-group">{label}</span>;
  const state = lookup(t.states, entry.state) ?? entry.state;
  const name = entry.name === `${entry.supervisor}/worker` ? t.worker : label;
  return (
    <span className="tree-line">
      {isRunning && <span className={`status tone-${tone}`} role="img" aria-label={state} title={state}><Icon name={tone} /></span>}
      {address ? <a href={address}>{name}</a> : <bdi>{name}</bdi>}
      {entry.pid && <span className="muted">{t.process(entry.pid)}</span>}
      {!isRunning && <Status tone={tone}>{state}</Status>}
      {entry.restarts > 0 && <Badge tone="warning">{t.restarts(entry.restarts)}</Badge>}
    </span>
  );
}

function Item({ branch }: { branch: Branch }) {
  const t = useTreeTexts();
  const { entry, children, folded, label } = branch;
  const lastEnd = entry?.last_end && <span className="services-detail">{t.lastExit(entry.last_end)}</span>;
  const below = children.length > 0 && <Branches branches={children} />;
  if (!folded || !below || children.some(isNotable)) return <li><Line branch={branch} />{lastEnd}{below}</li>;
  return (
    <li>
      {entry && <Line branch={branch} />}
      <details className={entry && 'tree-inline'}>
        <summary className={entry ? 'muted' : 'tree-group'}>{entry ? t.tasks(children.length) : label}</summary>
        {below}
      </details>
      {lastEnd}
    </li>
  );
}

function Branches({ branches, label }: { branches: Branch[]; label?: string }) {
  return <ul className="tree" aria-label={label}>{branches.map((branch) => <Item key={branch.label} branch={branch} />)}</ul>;
}

export function NodeTree({ node, report }: { node: number; report: NodeReport }) {
  return <Branches branches={useTree(report.actors)} label={useTreeTexts().treeOf(node)} />;
}

/** Returns the branches of one service on a node. A kind of actors has one for each of its shards. */
function branchesOf({ report }: ClusterNode, service: string): Branch[] {
  return branchesBelow(report?.actors ?? [], 'service_host').filter(({ label }) => label.replace(/\.\d$/, '') === service);
}

/** Shows every node, or only the parts of one service. The last report of a silent node is left out, because its work has moved. */
export function SupervisionTree({ service }: { service?: string }) {
  const t = useTreeTexts();
  const { nodes } = useCluster();
  const isHeard = (node: ClusterNode) => node.state !== 'unknown';
  const shown = nodes.data?.nodes.filter((node) => service === undefined || (isHeard(node) && branchesOf(node, service).length > 0));
  if (shown?.length === 0) return null;
  const content = (node: ClusterNode) => {
    if (service !== undefined) return <Branches branches={branchesOf(node, service)} label={t.treeOf(node.id)} />;
    return node.report && isHeard(node) && <NodeTree node={node.id} report={node.report} />;
  };
  const column = (node: ClusterNode) => (
    <div key={node.id}>
      <div className="tree-node"><strong><NodeLink node={node} /></strong> <NodeState node={node} /></div>
      {content(node)}
    </div>
  );
  return (
    <Card title={t.title} note={t.note} of={nodes}>
      <Load of={nodes}>{() => <div className="tree-nodes">{shown?.map(column)}</div>}</Load>
    </Card>
  );
}
