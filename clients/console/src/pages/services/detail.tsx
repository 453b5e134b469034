// One service: its problems, its state on each node, and its dead letters.
import {
  Badge,
  Card,
  Empty,
  Facts,
  Grid,
  LinkButton,
  Load,
  Mono,
  Notice,
  Page,
  Stack,
  Status,
  Table,
  formatNumber,
  href,
  lookup,
} from '../../kit';
import type { Loaded } from '../../kit';
import { ConfigurationErrors, NodeLink, usePlacementFacts } from '../integration/placement';
import { ActorList, Deferral } from './actors';
import { RecentCrashes } from './crashes';
import { ServiceLetters } from './letters';
import { Lag, ServiceActions, ServiceState, toneOf } from './service';
import type { Service } from './service';
import { useTexts } from './texts';
import { SupervisionTree } from './tree';

function Problems({ service }: { service: Service }) {
  const t = useTexts();
  const { state, detail } = service;
  return (
    <>
      {state !== 'running' && (
        <Notice tone={toneOf(state)} title={lookup(t.states, state) ?? state}>
          {lookup(t.stateHelp, state)}
          {detail && <span className="services-detail">{detail}</span>}
        </Notice>
      )}
      <ConfigurationErrors placed={service} />
      {service.last_rejection && (
        <Notice tone="warning" title={t.rejectedWrite}>
          {service.last_rejection}
        </Notice>
      )}
    </>
  );
}

function ServiceFacts({ service }: { service: Service }) {
  const t = useTexts();
  const placement = usePlacementFacts(service);
  const items: typeof placement = service.placement === 'each' ? [[t.placement, t.everyNode]] : placement;
  items.unshift([t.state, <ServiceState key="state" state={service.state} />], [t.kind, service.kind || '–']);
  if (service.rejected_writes) items.push([t.rejectedWrites, formatNumber(service.rejected_writes)]);
  if (service.state === 'running' && service.detail) items.push([t.lastFailure, service.detail]);
  return <Facts items={items} />;
}

function NodeTable({ service }: { service: Service }) {
  const t = useTexts();
  return (
    <Table
      label={t.nodes}
      rows={service.candidates}
      rowKey={({ node }) => String(node)}
      empty={t.stateHelp['not defined']}
      columns={[
        {
          title: t.node,
          cell: ({ node, draining }) => (
            <>
              <NodeLink node={node} /> {draining && <Badge>{t.draining}</Badge>}
            </>
          ),
        },
        {
          title: t.state,
          cell: ({ state, detail }) =>
            state ? <ServiceState state={state} detail={detail} /> : <Status tone="neutral">{t.standby}</Status>,
        },
        { title: t.lag, numeric: true, cell: (candidate) => <Lag of={candidate} /> },
        { title: t.definition, cell: ({ hash }) => <Mono>{hash.slice(0, 8)}</Mono> },
      ]}
    />
  );
}

const deferralsShown = 3;

export function ServicePage({ name, loaded }: { name: string; loaded: Loaded<Service[]> }) {
  const t = useTexts();
  const service = loaded.data?.find((each) => each.service === name);
  const ofActors = service?.kind === 'actor';
  const definition = name.replace(/\.\d$/, ''); // The shards order and order.1 show the same actors and letters.
  const shards = loaded.data?.filter((each) => each.service.replace(/\.\d$/, '') === definition) ?? [];
  const deferrals = shards.flatMap((shard) => Object.entries(shard.deferred ?? {})).slice(0, deferralsShown);
  const list = href(['services']);
  return (
    <Page title={name} crumbs={[{ label: t.title, href: list }]} actions={service && <ServiceActions service={service} />}>
      <Load of={loaded}>
        {() =>
          service ? (
            <Stack>
              <Problems service={service} />
              {deferrals.map(([key, reason]) => (
                <Deferral key={key} name={key} reason={reason} link={href(['services', definition, key])} />
              ))}
              <Grid columns={2}>
                <Card title={t.service} of={loaded}>
                  <ServiceFacts service={service} />
                </Card>
                <Card title={t.nodes} of={loaded}>
                  <NodeTable service={service} />
                </Card>
              </Grid>
              <SupervisionTree service={definition} />
              <RecentCrashes service={definition} />
            </Stack>
          ) : (
            <Empty title={t.missing(name)} action={<LinkButton href={list}>{t.title}</LinkButton>}>
              {t.missingHelp}
            </Empty>
          )
        }
      </Load>
      {ofActors && <ActorList kind={definition} />}
      {service && <ServiceLetters service={definition} ofActors={ofActors} />}
    </Page>
  );
}
