// The results of the reconciliations of all adapters.
import { useEffect, useState } from 'react';
import { Action, Ago, Card, Empty, Load, Notice, Status, Table, Time, formatNumber, lookup, query, url, useApi } from '../../kit';
import type { Loaded, Tone } from '../../kit';
import { allPages, links, useReads } from './api';
import type { Flows, Read } from './api';
import { Discrepancies } from './discrepancies';
import type { AskedCommand } from './discrepancies';
import { planned } from './plan';
import { useReconciliationTexts } from './reconciliation_texts';
import { useTexts } from './texts';

interface Reconciliation {
  adapter: string;
  name: string;
  compared: number;
  equal: number;
  pending: number;
  open: number;
  result: string;
  verified_through?: string;
  last_run?: string;
  detail?: string;
  undecided?: string[];
}

interface Progress extends Partial<Record<'compared' | 'open' | 'backfills' | 'effects' | 'left', number>> {
  /** Why a repair has left discrepancies open. */
  reasons?: { code: string; text: string; count: number }[];
}

interface Command {
  command: string;
  state: string;
  detail?: string;
  progress?: Record<string, Progress> | null;
}

const undecidedShown = 10;
const resultTones: Record<string, Tone> = { passed: 'ok', discrepancies: 'warning' };
const commandTones: Record<string, Tone> = { asked: 'busy', running: 'busy', done: 'neutral', failed: 'critical' };

async function loadReconciliations(read: Read, adapters: string[]): Promise<Reconciliation[]> {
  type Page = { reconciliations: Reconciliation[]; next: string | null };
  const pages = await Promise.all(adapters.map((adapter) => allPages<Page>(read, url`v1/adapters/${adapter}/reconciliations`)));
  return pages.flat().flatMap((page) => page.reconciliations);
}

function CommandProgress({ asked }: { asked: AskedCommand }) {
  const t = useReconciliationTexts();
  const path = 'v1/collections/hub-commands/records/-' + query({ key: `${asked.adapter}/${asked.command}` });
  const [finished, setFinished] = useState<Command>();
  const loaded = useApi<Command>(finished ? null : path, { every: 1000, local: true });
  useEffect(() => {
    if (loaded.data?.state === 'done' || loaded.data?.state === 'failed') setFinished(loaded.data);
  }, [loaded.data]);
  const show = ({ command, state, detail, progress }: Command) => (
    <Notice tone={lookup(commandTones, state) ?? 'unknown'} title={lookup(t.commandStates, state) ?? state}>
      {detail}
      {Object.entries(progress ?? {}).map(([name, { compared = 0, open = 0, backfills = 0, effects = 0, left = 0, reasons = [] }]) => (
        <div key={name}>
          {command === 'repair' ? t.repaired(name, backfills + effects, left) : t.compared(name, compared, open)}
          {reasons.map(({ code, text, count }) => (
            <span key={code} className="integration-detail">{t.left(count, lookup(t.leftBecause, code) ?? text)}</span>
          ))}
        </div>
      ))}
    </Notice>
  );
  return <div aria-live="polite">{finished ? show(finished) : <Load of={loaded}>{show}</Load>}</div>;
}

function Result({ row }: { row: Reconciliation }) {
  const t = useReconciliationTexts();
  const common = useTexts();
  const { result, open, undecided } = row;
  const label = result === 'discrepancies' ? common.discrepancyCount(open) : lookup(t.results, result);
  const detail = row.detail ?? (undecided && t.undecidedHelp(undecided.slice(0, undecidedShown).join(', ')));
  return (
    <>
      <Status tone={lookup(resultTones, result) ?? 'unknown'}>{label ?? result}</Status>
      {detail && <span className="integration-detail">{detail}</span>}
    </>
  );
}

function ReconciliationTable({ rows, onAsked }: { rows: Reconciliation[]; onAsked(asked: AskedCommand): void }) {
  const t = useReconciliationTexts();
  return (
    <Table
      label={t.title}
      rows={rows}
      rowKey={({ adapter, name }) => `${adapter}/${name}`}
      empty={<Empty title={t.none}>{t.noneHelp}</Empty>}
      columns={[
        {
          title: t.name,
          phone: 'title',
          cell: ({ adapter, name }) => <a href={links.reconciliation(adapter)}>{`${adapter} · ${name}`}</a>,
        },
        { title: t.result, phone: 'line', cell: (row) => <Result row={row} /> },
        { title: t.equal, numeric: true, cell: ({ equal, compared }) => t.equalOf(equal, compared) },
        { title: t.inTransit, numeric: true, cell: ({ pending }) => formatNumber(pending) },
        { title: t.agreedUpTo, cell: (row) => <Time at={row.verified_through || undefined} /> },
        { title: t.lastRun, cell: (row) => <Ago at={row.last_run || undefined} /> },
        {
          title: '',
          cell: ({ adapter, name }) => (
            <Action
              label={t.reconcile}
              title={t.reconcileTitle(adapter, name)}
              role="operator"
              collection="hub-commands"
              small
              command={['flow', 'reconcile', adapter, '--name', name]}
              {...planned<AskedCommand>(url`v1/adapters/${adapter}/reconcile`, { name })}
              done={t.requested}
              onDone={onAsked}
            />
          ),
        },
      ]}
    />
  );
}

export function ReconciliationView({ flows }: { flows: Loaded<Flows> }) {
  const t = useReconciliationTexts();
  const [asked, setAsked] = useState<AskedCommand>();
  const adapters = flows.data?.adapters.map((flow) => flow.adapter);
  const loaded = useReads(adapters?.join() ?? null, (read) => loadReconciliations(read, adapters ?? []));
  if (!adapters) return <Load of={flows}>{() => null}</Load>;
  const rows = loaded.data ?? [];
  const preferred = rows.find(({ open }) => open > 0) ?? rows[0];
  return (
    <>
      {asked && <CommandProgress key={asked.command} asked={asked} />}
      <Card title={t.title} note={t.explanation} of={loaded}>
        <Load of={loaded}>{() => <ReconciliationTable rows={rows} onAsked={setAsked} />}</Load>
      </Card>
      {preferred && <Discrepancies adapters={rows.map(({ adapter }) => adapter)} preferred={preferred.adapter} onAsked={setAsked} />}
    </>
  );
}
