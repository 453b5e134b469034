// The first view: the flow picture, the largest groups of dead letters, and the adapters.
import { Card, Duration, LinkButton, Load, Table, formatNumber, useApi } from '../../kit';
import type { Loaded } from '../../kit';
import { links, sum } from './api';
import type { Flow, Flows, LetterGroups } from './api';
import { FlowPicture } from './flow_picture';
import { FlowState, NoAdapters, Rate, Waiting, isPaused } from './flow_state';
import { GroupTable } from './letter_groups';
import { NodeLink, PauseOrResume } from './placement';
import { useTexts } from './texts';

function AdapterTable({ flows }: { flows: Flow[] }) {
  const t = useTexts();
  return (
    <Table
      label={t.adapters}
      rows={flows}
      rowKey={(flow) => flow.adapter}
      columns={[
        { title: t.adapter, cell: (flow) => <a href={links.adapter(flow.adapter)}>{flow.adapter}</a> },
        {
          title: t.state,
          cell: (flow) => (
            <>
              <FlowState flow={flow} />
              {flow.detail && <span className="integration-detail">{flow.detail}</span>}
            </>
          ),
        },
        { title: t.node, cell: (flow) => <NodeLink node={flow.node} /> },
        { title: t.inbound, numeric: true, cell: (flow) => <Rate direction={flow.in} /> },
        { title: t.outbound, numeric: true, cell: (flow) => <Rate direction={flow.out} /> },
        { title: t.waiting, numeric: true, cell: (flow) => <Waiting queues={[flow.in, flow.out]} /> },
        { title: t.letters, numeric: true, cell: (flow) => formatNumber(sum([flow.in, flow.out], (direction) => direction?.parked)) },
        { title: t.delay, numeric: true, cell: (flow) => <Duration ms={flow.delay_ms} /> },
        { title: '', cell: (flow) => <PauseOrResume family="adapter" name={flow.adapter} paused={isPaused(flow.state)} small /> },
      ]}
    />
  );
}

function LargestGroups() {
  const t = useTexts();
  const loaded = useApi<LetterGroups>('v1/letter-groups?limit=3', { every: 3000, local: true });
  const all = (
    <LinkButton href={links.letters()} small>
      {t.allLetters}
    </LinkButton>
  );
  return (
    <Card title={t.letters} of={loaded} actions={all}>
      <Load of={loaded}>{({ groups }) => <GroupTable groups={groups} />}</Load>
    </Card>
  );
}

export function FlowsView({ flows }: { flows: Loaded<Flows> }) {
  const t = useTexts();
  const adapters = flows.data?.adapters ?? [];
  return (
    <>
      <Card title={t.flows} of={flows}>
        <Load of={flows}>{(data) => (adapters.length === 0 ? <NoAdapters /> : <FlowPicture flows={data} />)}</Load>
      </Card>
      {adapters.some((flow) => flow.in?.parked || flow.out?.parked) && <LargestGroups />}
      {adapters.length > 0 && (
        <Card title={t.adapters} of={flows}>
          <Load of={flows}>{() => <AdapterTable flows={adapters} />}</Load>
        </Card>
      )}
    </>
  );
}
