// Draws the nodes with what they run, between the external systems. After a failover, the moved work lights up on its new node.
import { mayGet } from '../../api/identity';
import { Aging, Card, type ClusterNode, Icon, Load, type Loaded, href, useCluster, useIdentity } from '../../kit';
import { type Flows, links, useReads } from '../integration/api';
import { FlowPicture } from '../integration/flow_picture';
import { NodeLink, NodeRole, NodeState } from '../nodes/node_table';
import { type Service, ServiceState, loadServices } from '../services/service';
import { useTexts } from './texts';

const sorts = ['adapter', 'actor', 'service'] as const;

interface Work {
  sort: typeof sorts[number];
  name: string;
  failing: boolean;
}

function workOf({ runs, report, unknown_reason: reason }: ClusterNode, services: Service[]): Work[] {
  if (reason === 'no_link') return [];
  const fails = (entry: string) => report?.actors.some(({ name, healthy }) => name === entry && !healthy) ?? false;
  const runsActors = (name: string) => services.some(({ service, kind }) => service === name && kind === 'actor');
  const all = [
    ...(runs.adapters ?? []).map((name): Work => ({ sort: 'adapter', name, failing: fails(`adapter ${name}`) })),
    ...(runs.services ?? []).map((name): Work => ({ sort: runsActors(name) ? 'actor' : 'service', name, failing: fails(name) })),
  ];
  return sorts.flatMap((sort) => all.filter((work) => work.sort === sort));
}

function WorkChip({ work: { sort, name, failing } }: { work: Work }) {
  return (
    <a
      className={`overview-work overview-${failing ? 'failing' : sort}`}
      href={sort === 'adapter' ? links.adapter(name) : href(['services', name])}
      title={useTexts().sorts[sort]}
    >
      {failing && <Icon name="critical" />}{name}
    </a>
  );
}

/** The services and kinds of actor that no node's box shows. An adapter keeps its own box in any state. */
function IdleBox({ nodes, services }: { nodes: ClusterNode[]; services: Service[] }) {
  const t = useTexts();
  const placed = nodes.flatMap((node) => workOf(node, services)).filter(({ sort }) => sort !== 'adapter').map(({ name }) => name);
  const idle = services.filter(({ service, state }) => state !== 'running' && !placed.includes(service));
  if (idle.length === 0) return null;
  return (
    <div className="overview-node overview-idle" role="group" aria-label={t.notRunning}>
      <b>{t.notRunning}</b>
      {idle.map(({ service, kind, state }) => (
        <div key={service} className="overview-works">
          <WorkChip work={{ sort: kind === 'actor' ? 'actor' : 'service', name: service, failing: false }} />
          <ServiceState state={state} />
        </div>
      ))}
    </div>
  );
}

function NodeBox({ node, services }: { node: ClusterNode; services: Service[] }) {
  const t = useTexts();
  const chip = (work: Work) => <WorkChip key={`${work.sort} ${work.name}`} work={work} />;
  const style = node.unknown_reason === 'no_link' ? 'overview-node overview-down' : 'overview-node';
  return (
    <div className={style} role="group" aria-label={t.node(node.id)}>
      <div className="overview-node-head">
        <b><NodeLink node={node} /></b>
        <span>{node.role && <NodeRole node={node} />}{node.role && node.zone && ' · '}{node.zone}</span>
        <NodeState node={node} />
      </div>
      <div className="overview-works">{workOf(node, services).map(chip)}</div>
    </div>
  );
}

export function Plant({ flows }: { flows: Loaded<Flows> }) {
  const t = useTexts();
  const { nodes } = useCluster();
  const services = useReads(mayGet(useIdentity(), '/v1/services') ? 'services' : null, loadServices, 5000).data ?? [];
  const members = nodes.data?.nodes ?? [];
  const boxes = (
    <>
      {members.map((node) => <NodeBox key={node.id} node={node} services={services} />)}
      <IdleBox nodes={members} services={services} />
    </>
  );
  const keys = sorts.map((sort) => <span key={sort} className={`overview-key overview-${sort}`}>{t.sorts[sort]}</span>);
  const legend = <span className="overview-works">{keys}</span>;
  const picture = () => {
    if (!flows.data?.adapters.length) return <div className="overview-nodes">{boxes}</div>;
    return <Aging stale={flows.stale}><FlowPicture flows={flows.data}>{boxes}</FlowPicture></Aging>;
  };
  return <Card title={t.plant} note={legend} of={nodes}><Load of={nodes}>{picture}</Load></Card>;
}
