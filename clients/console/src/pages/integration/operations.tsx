// The outbound queue: operations that wait, are being sent, or have an unknown outcome.
import { useState } from 'react';
import { Ago, Card, Download, Empty, Load, Mono, Notice, Pager, SelectField, Stack, Status, Table } from '../../kit';
import { allRows, formatDateTime, formatNumber, lookup, query, setQuery, toCsv, url, useApi, usePaging, useRoute } from '../../kit';
import type { Loaded, Tone } from '../../kit';
import { isCounted, links, waitingIn } from './api';
import type { Flow, Flows } from './api';
import { FlowNotice, NoAdapters } from './flow_state';
import { useCause } from './reason';
import { useTexts } from './texts';

interface Operation {
  key: string;
  type: string;
  subject?: string;
  trace?: string;
  state: string;
  created: string;
  attempt?: number;
  detail?: string;
}

const tones: Record<string, Tone> = { waiting: 'neutral', sent: 'busy' };

function OperationTable({ adapter, operations, paused }: { adapter: string; operations: Operation[]; paused?: boolean }) {
  const cause = useCause();
  const t = useTexts();
  return (
    <Table
      label={t.operations}
      rows={operations}
      rowKey={({ key }) => key}
      empty={paused ? <Empty title={t.queuePaused} /> : <Empty title={t.noOperations(adapter)}>{t.noOperationsHelp}</Empty>}
      columns={[
        {
          title: t.document,
          cell: ({ trace, subject }) => {
            const number = trace || subject;
            return number ? <a href={links.trace(number)}>{number}</a> : '–';
          },
        },
        { title: t.type, cell: ({ type }) => type },
        { title: t.operation, cell: ({ key }) => <Mono>{key}</Mono> },
        {
          title: t.state,
          cell: ({ state, detail }) => (
            <>
              <Status tone={lookup(tones, state) ?? 'unknown'}>{lookup(t.operationStates, state) ?? state}</Status>
              {detail && <span className="integration-detail">{cause(detail)}</span>}
            </>
          ),
        },
        { title: t.attempts, numeric: true, cell: ({ attempt }) => formatNumber(attempt ?? 0) },
        { title: t.created, cell: ({ created }) => <Ago at={created} /> },
      ]}
    />
  );
}

function OperationDownload({ adapter }: { adapter: string }) {
  const t = useTexts();
  const load = async (signal: AbortSignal) =>
    toCsv(await allRows<Operation>(url`v1/adapters/${adapter}/operations`, 'operations', {}, signal), [
      { title: t.document, text: ({ trace, subject }) => trace || subject },
      { title: t.type, text: ({ type }) => type },
      { title: t.operation, text: ({ key }) => key },
      { title: t.state, text: ({ state }) => lookup(t.operationStates, state) ?? state },
      { title: t.attempts, text: ({ attempt }) => attempt ?? 0, numeric: true },
      { title: t.created, text: ({ created }) => formatDateTime(created), date: 'local' },
    ]);
  return <Download name={`${adapter}-${t.operations}`} load={load} />;
}

function Queue({ flows }: { flows: Flow[] }) {
  const t = useTexts();
  // The default is chosen once, so that the view does not jump between adapters while their queues change.
  const [busiest] = useState(() => flows.find(({ out }) => out?.unknown) ?? flows.find(({ out }) => waitingIn(out)) ?? flows[0]);
  const adapter = useRoute().query.adapter ?? busiest?.adapter ?? '';
  const flow = flows.find((each) => each.adapter === adapter);
  const backlog = flow?.out?.backlog;
  const paging = usePaging();
  const path = url`v1/adapters/${adapter}/operations` + query({ limit: 50, after: paging.after });
  const loaded = useApi<{ operations: Operation[]; paused?: boolean; next: string | null }>(path, { every: 3000, local: true });
  const labelOf = ({ adapter: name, out }: Flow) =>
    (waitingIn(out) ? `${name} · ${t.waitingCount(waitingIn(out), isCounted(out))}` : name);
  return (
    <>
      <div className="integration-filters">
        <SelectField
          label={t.adapter}
          value={adapter}
          onChange={(value) => setQuery({ adapter: value, after: undefined })}
          options={flows.map((each) => ({ value: each.adapter, label: labelOf(each) }))}
        />
      </div>
      {flow && <FlowNotice flow={flow} resume />}
      {!!flow?.out?.unknown && (
        <Notice tone="unknown" title={t.unknownCount(flow.out.unknown)}>
          {t.unknownHelp}
        </Notice>
      )}
      {!!backlog?.count && <Notice tone="busy" title={t.waitingCount(backlog.count, backlog.complete)}>{t.backlog}</Notice>}
      <Card title={t.operations} note={t.operationsNote} of={loaded} actions={<OperationDownload adapter={adapter} />}>
        <Load of={loaded}>
          {({ operations, paused, next }) => (
            <>
              <OperationTable adapter={adapter} operations={operations} paused={paused} />
              <Pager paging={paging} next={next} />
            </>
          )}
        </Load>
      </Card>
    </>
  );
}

export function OperationsView({ flows }: { flows: Loaded<Flows> }) {
  return <Load of={flows}>{({ adapters }) => <Stack>{adapters.length === 0 ? <NoAdapters /> : <Queue flows={adapters} />}</Stack>}</Load>;
}
