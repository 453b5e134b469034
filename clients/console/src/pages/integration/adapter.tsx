// One adapter: its traffic, placement and heartbeats.
import { Action, Ago, Card, Duration, Empty, Facts, Grid, LinkButton, Load, Mono, Muted, Page, Stack, Status, Table } from '../../kit';
import { Notice, Tabs, formatNumber, href, lookup, url, useApi } from '../../kit';
import { links, useFlows, waitingIn } from './api';
import type { Adapter, AdapterPath, Flow } from './api';
import { DefinitionView } from './definition';
import { useDefinitionTexts } from './definition_texts';
import { FlowNotice, FlowState, Rate, Waiting } from './flow_state';
import { Notices } from './notices';
import { ConfigurationErrors, Move, PauseOrResume, usePlacementFacts } from './placement';
import { planned } from './plan';
import { useTexts } from './texts';

function Count({ count, to }: { count?: number; to?: string }) {
  if (count === undefined) return <Muted />;
  return count > 0 && to ? <a href={to}>{formatNumber(count)}</a> : <>{formatNumber(count)}</>;
}

function TrafficTable({ adapter, flow }: { adapter: Adapter; flow?: Flow }) {
  const t = useTexts();
  const name = adapter.adapter;
  const ways: ('in' | 'out')[] = ['in', 'out'];
  return (
    <>
      <Table
        label={t.traffic}
        rows={ways}
        rowKey={(way) => way}
        columns={[
          {
            title: t.direction,
            cell: (way) => (
              <>
                {way === 'in' ? t.inbound : t.outbound}
                <span className="integration-detail">{flow?.[way]?.types.join(', ')}</span>
              </>
            ),
          },
          { title: t.rate, numeric: true, cell: (way) => <Rate direction={flow?.[way]} /> },
          { title: t.completed, numeric: true, cell: (way) => <Count count={adapter[way].acknowledged} /> },
          {
            title: t.waiting,
            numeric: true,
            cell: (way) => {
              const count = <Waiting queues={[adapter[way]]} />;
              return way === 'out' && waitingIn(adapter.out) > 0 ? <a href={links.operations(name)}>{count}</a> : count;
            },
          },
          { title: t.letters, numeric: true, cell: (way) => <Count count={adapter[way].parked} to={links.letters({ adapter: name })} /> },
          { title: t.discarded, numeric: true, cell: (way) => <Count count={adapter[way].refused} /> },
          { title: t.lastSuccess, cell: (way) => <Ago at={adapter[way].last_success} /> },
        ]}
      />
      {adapter.complete === false && <Muted>{t.countsIncomplete}</Muted>}
    </>
  );
}

function PathState({ path, paused }: { path: AdapterPath; paused: boolean }) {
  const t = useTexts();
  if (paused) return <Status tone="neutral">{t.states.paused}</Status>;
  if (path.breaker === 'open') return <Status tone="critical">{t.states.breaker_open}</Status>;
  if (path.overdue) return <Status tone="critical">{t.states.overdue}</Status>;
  if (path.trouble) return <Status tone="critical">{t.states.failing}</Status>;
  return path.arrived ? <Status tone="ok">{t.onTime}</Status> : <Status tone="unknown">{t.noHeartbeatYet}</Status>;
}

function LeftFiles({ path: { path, files } }: { path: AdapterPath }) {
  const t = useTexts();
  if (!files) return null;
  const title = (path === 'source' ? t.unreadFiles : t.uncollectedFiles)(formatNumber(files.count));
  return (
    <Notice tone={files.overdue > 0 ? 'warning' : 'neutral'} title={title}>
      <Mono>{files.names.join(', ') + (files.count > files.names.length ? ', …' : '')}</Mono>
    </Notice>
  );
}

function PathTable({ adapter }: { adapter: Adapter }) {
  const t = useTexts();
  const nameOf = (path: string) =>
    lookup(t.paths, path) ?? (path.startsWith('lane-') ? t.deliveryWorker(path.slice('lane-'.length)) : path);
  return (
    <Table
      label={t.heartbeats}
      rows={adapter.paths}
      rowKey={({ path }) => path}
      empty={<Muted>{t.noHeartbeats}</Muted>}
      columns={[
        { title: t.worker, cell: ({ path }) => nameOf(path) },
        {
          title: t.state,
          cell: (path) => (
            <>
              <PathState path={path} paused={adapter.paused} />
              {path.trouble && <span className="integration-detail">{path.trouble}</span>}
            </>
          ),
        },
        { title: t.lastHeartbeat, cell: (path) => <Ago at={path.arrived} /> },
        { title: t.delay, numeric: true, cell: (path) => <Duration ms={path.delay_ms} /> },
      ]}
    />
  );
}

function PlacementFacts({ adapter, flow }: { adapter: Adapter; flow?: Flow }) {
  const t = useTexts();
  const items = usePlacementFacts(adapter);
  items.unshift([t.state, flow ? <FlowState flow={flow} /> : '–'], [t.kind, adapter.kind || '–']);
  for (const [name, { position }] of Object.entries(adapter.positions)) {
    if (position) items.push([t.position(name), <Mono key={name}>{position}</Mono>]);
  }
  return <Facts items={items} />;
}

function AdapterActions({ adapter }: { adapter: Adapter }) {
  const t = useTexts();
  const name = adapter.adapter;
  return (
    <>
      {adapter.doubt && (
        <Action
          label={t.endVerification}
          title={t.endVerificationOf(name)}
          role="operator"
          collection="hub-commands"
          kind="danger"
          command={['flow', 'end-verification', name]}
          {...planned(url`v1/adapters/${name}/trust`)}
          done={t.verificationEnded}
        >
          <p>{t.endVerificationHelp}</p>
        </Action>
      )}
      <Move family="adapter" name={name} placed={adapter} />
      <PauseOrResume family="adapter" name={name} paused={adapter.paused} />
    </>
  );
}

export function AdapterPage({ name, tab }: { name: string; tab?: string }) {
  const names = useDefinitionTexts().tabs;
  const chosen = lookup(names, tab) ? tab : '';
  const t = useTexts();
  // The node counts every retained message for this response, so it is requested less often than the flows.
  const loaded = useApi<Adapter>(url`v1/adapters/${name}`, { every: 10_000, local: true });
  const flows = useFlows();
  const flow = flows.stale ? undefined : flows.data?.adapters.find(({ adapter }) => adapter === name);
  const list = href(['integration']);
  const missing = (
    <Empty title={t.noSuchAdapter(name)} action={<LinkButton href={list}>{t.adapters}</LinkButton>}>
      {t.noSuchAdapterHelp}
    </Empty>
  );
  const tabs = Object.entries(names).map(([part, label]) => ({
    label,
    href: links.adapter(name) + (part && `/${part}`),
    current: part === chosen,
  }));
  const status = (adapter: Adapter) => (
    <>
      {adapter.paths.map((path) => (
        <LeftFiles key={path.path} path={path} />
      ))}
      {adapter.notices && <Notices adapter={name} />}
      <Card title={t.traffic} of={loaded}>
        <TrafficTable adapter={adapter} flow={flow} />
      </Card>
      <Grid columns="wide-narrow">
        <Card title={t.heartbeats} of={loaded}>
          <PathTable adapter={adapter} />
        </Card>
        <Card title={t.placement} of={loaded}>
          <PlacementFacts adapter={adapter} flow={flow} />
        </Card>
      </Grid>
    </>
  );
  return (
    <Page title={name} crumbs={[{ label: t.title, href: list }]} actions={loaded.data && <AdapterActions adapter={loaded.data} />}>
      <Tabs label={t.views} items={tabs} />
      <Load of={loaded} missing={missing}>
        {(adapter) => (
          <Stack>
            {flow && !(adapter.mistakes && flow.state === 'not_defined') && <FlowNotice flow={flow} />}
            <ConfigurationErrors placed={adapter} />
            {chosen ? <DefinitionView adapter={adapter} testing={chosen === 'test'} /> : status(adapter)}
          </Stack>
        )}
      </Load>
    </Page>
  );
}
