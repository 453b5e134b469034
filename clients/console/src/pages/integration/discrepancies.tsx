// The discrepancies of one adapter, with both systems' values.
import { useState } from 'react';
import { Action, Ago, Card, Download, Empty, Load, Mono, Pager, Row, SelectField, Status, Table, TextField } from '../../kit';
import { allRows, formatDateTime, jsonLabel, toCsv } from '../../kit';
import { commandWords, compactJson, ifMatch, lookup, query, send, setQuery, url, usePaging, useRoute } from '../../kit';
import { findPage, useReads } from './api';
import { planned } from './plan';
import { useReconciliationTexts } from './reconciliation_texts';
import { useTexts } from './texts';

interface Discrepancy {
  adapter: string;
  name: string;
  key: string;
  kind: string;
  /** The values are JSON text, so that numbers keep all their digits. */
  fields: { pointer: string; here: string; there: string }[];
  first: string;
  state: string;
  etag?: string;
  explained_by?: string;
  explanation?: string;
}

interface DiscrepancyPage {
  discrepancies: Discrepancy[];
  next: string | null;
}

/** A request that the adapter carries out in the background. */
export interface AskedCommand {
  adapter: string;
  command: string;
}

type OnAsked = (asked: AskedCommand) => void;

function Repair({ adapter, one, onAsked }: { adapter: string; one?: Discrepancy; onAsked: OnAsked }) {
  const t = useReconciliationTexts();
  return (
    <Action
      label={one ? t.repair : t.repairAll}
      title={t.repairTitle(adapter)}
      role="operator"
      collection="hub-commands"
      small
      command={['flow', 'reconcile', adapter, '--repair', ...(one ? ['--name', one.name, '--key', one.key] : [])]}
      {...planned<AskedCommand>(
        url`v1/adapters/${adapter}/reconcile`,
        one ? { repair: true, name: one.name, key: one.key } : { repair: true },
      )}
      done={t.requested}
      onDone={onAsked}
    />
  );
}

function Accept({ discrepancy }: { discrepancy: Discrepancy }) {
  const t = useReconciliationTexts();
  // The dialog keeps the values with which it opened, and the node accepts only those.
  const [shown, setShown] = useState(discrepancy);
  const { adapter, name, key, etag } = shown;
  const path = url`v1/adapters/${adapter}/discrepancies/explain`;
  const [reason, setReason] = useState('');
  return (
    <Action
      label={t.accept}
      title={t.acceptTitle(key)}
      role="operator"
      collection="hub-discrepancies"
      small
      invalid={reason.trim() === ''}
      command={commandWords(['flow', 'explain'], [adapter, name, key, reason])}
      onOpen={() => setShown(discrepancy)}
      run={(id) => send('POST', path, { body: { name, key, reason }, key: id, headers: ifMatch(etag) })}
      done={t.accepted}
    >
      <div><Difference discrepancy={shown} /></div>
      <p>{t.acceptHelp}</p>
      <TextField label={t.reason} hint={t.reasonHint} value={reason} onChange={setReason} />
    </Action>
  );
}

function Reopen({ discrepancy: { adapter, name, key } }: { discrepancy: Discrepancy }) {
  const t = useReconciliationTexts();
  return (
    <Action
      label={t.reopen}
      title={t.reopenTitle(key)}
      role="operator"
      collection="hub-discrepancies"
      small
      command={commandWords(['flow', 'reopen'], [adapter, name, key])}
      run={(id) => send('POST', url`v1/adapters/${adapter}/discrepancies/reopen`, { body: { name, key }, key: id })}
      done={t.reopened}
    >
      <p>{t.reopenHelp}</p>
    </Action>
  );
}

function Difference({ discrepancy }: { discrepancy: Discrepancy }) {
  const t = useReconciliationTexts();
  const { adapter, kind, fields, state, explained_by: who, explanation } = discrepancy;
  return (
    <>
      <Status tone={state === 'open' ? 'warning' : 'neutral'}>{lookup(t.kinds, kind)?.(adapter) ?? kind}</Status>
      {fields.map(({ pointer, here, there }, index) => (
        <div key={index} className="integration-difference">
          <Mono>{pointer}</Mono>
          <span>
            <span className="integration-small">Mainstay</span> <Mono>{compactJson(here)}</Mono>
          </span>
          <span>
            <span className="integration-small">{adapter}</span> <Mono>{compactJson(there)}</Mono>
          </span>
        </div>
      ))}
      {explanation && <span className="integration-detail">{t.acceptedBy(who ?? '', explanation)}</span>}
    </>
  );
}

function DiscrepancyTable({ rows, onAsked }: { rows: Discrepancy[]; onAsked: OnAsked }) {
  const t = useReconciliationTexts();
  return (
    <Table
      label={t.discrepancies}
      rows={rows}
      rowKey={({ name, key }) => `${name}/${key}`}
      empty={<Empty title={t.noDiscrepancies}>{t.noDiscrepanciesHelp}</Empty>}
      columns={[
        {
          title: t.key,
          phone: 'title',
          cell: ({ name, key }) => (
            <>
              <Mono>{key}</Mono>
              <span className="integration-detail">{name}</span>
            </>
          ),
        },
        { title: t.difference, phone: 'line', cell: (row) => <Difference discrepancy={row} /> },
        { title: t.since, cell: ({ first }) => <Ago at={first} /> },
        {
          title: '',
          cell: (row) => (
            <Row>
              {row.state === 'open' && <Repair adapter={row.adapter} one={row} onAsked={onAsked} />}
              {row.state === 'open' && <Accept discrepancy={row} />}
              {row.state === 'explained' && <Reopen discrepancy={row} />}
            </Row>
          ),
        },
      ]}
    />
  );
}

/** The file has one row for each field that differs. */
function DiscrepancyDownload({ adapter, path, state }: { adapter: string; path: string; state: string }) {
  const t = useReconciliationTexts();
  const load = async (signal: AbortSignal) => {
    const all = await allRows<Discrepancy>(path, 'discrepancies', { state }, signal, { raw: ['here', 'there'] });
    const noField = [{ pointer: '', here: '', there: '' }];
    return toCsv(all.flatMap((one) => (one.fields.length > 0 ? one.fields : noField).map((field) => ({ ...one, ...field }))), [
      { title: t.key, text: ({ name, key }) => `${name} ${key}` },
      { title: t.difference, text: ({ kind, pointer }) => `${lookup(t.kinds, kind)?.(adapter) ?? kind} ${pointer}`.trim() },
      { title: 'Mainstay', text: ({ here }) => jsonLabel(here), numeric: true },
      { title: adapter, text: ({ there }) => jsonLabel(there), numeric: true },
      { title: t.since, text: ({ first }) => formatDateTime(first), date: 'local' },
    ]);
  };
  return <Download name={`${adapter}-${t.discrepancies}`} load={load} />;
}

export function Discrepancies({ adapters, preferred, onAsked }: { adapters: string[]; preferred: string; onAsked: OnAsked }) {
  const t = useReconciliationTexts();
  const common = useTexts();
  const [initial] = useState(preferred);
  const { adapter = initial, state = 'open' } = useRoute().query;
  const paging = usePaging();
  const path = url`v1/adapters/${adapter}/discrepancies`;
  const loaded = useReads(path + query({ state, after: paging.after }), (read) => {
    const load = (after?: string) => read<DiscrepancyPage>(path, { state, limit: 25, after }, ['here', 'there']);
    return findPage(load, (page) => page.discrepancies.length > 0, paging.after);
  });
  const repairable = state === 'open' && !!loaded.data?.discrepancies.length;
  const repair = repairable && <Repair key={adapter} adapter={adapter} onAsked={onAsked} />;
  return (
    <Card title={t.discrepancies} of={loaded} actions={<>{repair}<DiscrepancyDownload adapter={adapter} path={path} state={state} /></>}>
      <div className="integration-filters">
        <SelectField
          label={common.adapter}
          value={adapter}
          onChange={(value) => setQuery({ adapter: value, after: undefined })}
          options={[...new Set([...adapters, adapter])].map((name) => ({ value: name, label: name }))}
        />
        <SelectField
          label={t.show}
          value={state}
          onChange={(value) => setQuery({ adapter, state: value, after: undefined })}
          options={Object.entries(t.states).map(([value, label]) => ({ value, label }))}
        />
      </div>
      <Load of={loaded}>
        {({ discrepancies, next }) => (
          <>
            <DiscrepancyTable rows={discrepancies} onAsked={onAsked} />
            <Pager paging={paging} next={next} />
          </>
        )}
      </Load>
    </Card>
  );
}
