// The changes that a service skipped, and the mail that actors could not process.
import { useRef } from 'react';
import { Action, Ago, ApiError, Card, Disclosure, Download, Empty, JsonView, Load, Pager, Row, Status, Table } from '../../kit';
import { allRows, formatDateTime, get, href, query, send, toCsv, url, useApi, usePaging } from '../../kit';
import { allPages, links } from '../integration/api';
import { planned } from '../integration/plan';
import { useActorTexts } from './actor_texts';
import { useCause } from '../integration/reason';
import { useTexts } from './texts';

export interface ServiceLetter {
  id: string;
  service: string;
  state: string;
  collection: string;
  key: string;
  version: number;
  method?: string;
  sender?: string;
  superseded?: boolean;
  body?: string;
  failed_at: string;
  attempts: number;
  error: string;
}

interface LetterPage {
  letters: ServiceLetter[];
  next: string | null;
}

type Verb = 'retry' | 'discard';

function LetterAction({ letter, verb }: { letter: ServiceLetter; verb: Verb }) {
  const t = useTexts();
  const cause = useCause();
  const { service, id, state } = letter;
  const retries = verb === 'retry';
  return (
    <Action
      label={t[verb]}
      title={retries ? t.retryTitle(id) : t.discardTitle(id)}
      role="operator"
      collection="hub-service-letters"
      kind={retries ? undefined : 'danger'}
      small
      unavailable={retries && state === 'retrying' ? t.retrying : undefined}
      command={['service', verb, service, id]}
      {...planned(url`v1/services/${service}/letters/${id}/${verb}`)}
      done={retries ? t.retried(1) : t.discarded(1)}
    >
      <Change letter={letter} />
      <p>{cause(letter.error)}</p>
    </Action>
  );
}

/** Changes only the letters that the plan counted. A service has at most 1,000. */
function AllLettersAction({ service, verb }: { service: string; verb: Verb }) {
  const t = useTexts();
  const ids = useRef<string[]>([]);
  const retries = verb === 'retry';
  const plan = async () => {
    const pages = await allPages<LetterPage>((path, filter) => get(path + query(filter)), url`v1/services/${service}/letters`);
    ids.current = pages.flatMap(({ letters }) => letters.filter(({ superseded }) => !(retries && superseded)).map(({ id }) => id));
    return { content: <p>{(retries ? t.retryPlan : t.discardPlan)(ids.current.length)}</p>, blocked: ids.current.length === 0 };
  };
  const run = async (key: string, cancelled: AbortSignal) => {
    let changed = 0;
    for (const id of ids.current) {
      cancelled.throwIfAborted();
      try {
        await send('POST', url`v1/services/${service}/letters/${id}/${verb}`, { key: `${key}-${id}` });
        changed++;
      } catch (error) {
        // A letter that was resolved after the plan needs no action.
        if (!(error instanceof ApiError && error.status === 404)) throw error;
      }
    }
    return changed;
  };
  const label = retries ? t.retryAll : t.discardAll;
  return (
    <Action
      label={label}
      title={label}
      role="operator"
      collection="hub-service-letters"
      kind={retries ? undefined : 'danger'}
      small
      command={['service', verb, service, '--all']}
      plan={plan}
      run={run}
      done={retries ? t.retried : t.discarded}
    />
  );
}

function Change({ letter }: { letter: ServiceLetter }) {
  const t = useTexts();
  const name = `${letter.collection}/${letter.key}`;
  return (
    <div className="services-change">
      <a href={letter.method ? href(['services', letter.service, letter.key]) : links.record(letter.collection, letter.key)}>{name}</a>
      <Disclosure summary={letter.method ? [letter.method, letter.sender].filter(Boolean).join(' · ') : t.version(letter.version)}>
        {letter.body === undefined ? t.deleted : <JsonView text={letter.body} label={name} />}
      </Disclosure>
    </div>
  );
}

function useLetterTexts(ofActors: boolean) {
  const t = useTexts();
  const { letters } = useActorTexts();
  return ofActors ? { ...t, ...letters } : t;
}

export function LetterTable({ letters, ofActors }: { letters: ServiceLetter[]; ofActors: boolean }) {
  const cause = useCause();
  const t = useLetterTexts(ofActors);
  return (
    <Table
      label={t.letters}
      rows={letters}
      rowKey={({ id }) => id}
      empty={<Empty title={t.noLetters}>{t.noLettersHelp}</Empty>}
      columns={[
        { title: t.change, phone: 'title', cell: (letter) => <Change letter={letter} /> },
        {
          title: t.error,
          phone: 'line',
          cell: ({ id, error, attempts }) => (
            <div className="services-change">
              {cause(error)}
              <span className="services-detail">{`${id} · ${t.attempts(attempts)}`}</span>
            </div>
          ),
        },
        {
          title: t.failed,
          cell: (letter) => (letter.state === 'retrying' ? <Status tone="busy">{t.retrying}</Status> : <Ago at={letter.failed_at} />),
        },
        {
          title: '',
          cell: (letter) => (
            <Row>
              <LetterAction letter={letter} verb="retry" />
              <LetterAction letter={letter} verb="discard" />
            </Row>
          ),
        },
      ]}
    />
  );
}

export function ServiceLetters({ service, ofActors }: { service: string; ofActors: boolean }) {
  const t = useLetterTexts(ofActors);
  const paging = usePaging();
  const loaded = useApi<LetterPage>(url`v1/services/${service}/letters` + query({ limit: 20, after: paging.after }), {
    every: 3000,
    local: true,
  });
  const cause = useCause();
  const load = async (signal: AbortSignal) =>
    toCsv(await allRows<ServiceLetter>(url`v1/services/${service}/letters`, 'letters', {}, signal), [
      { title: 'ID', text: (row) => row.id },
      { title: t.change, text: (row) => (row.method ? `${row.key} ${row.method}` : `${row.collection}/${row.key}`) },
      { title: t.error, text: (row) => cause(row.error) },
      { title: t.failed, text: (row) => formatDateTime(row.failed_at), date: 'local' },
    ]);
  const actions = !!loaded.data?.letters.length && (
    <>
      <AllLettersAction service={service} verb="retry" />
      <AllLettersAction service={service} verb="discard" />
      <Download name={`${service}-${t.letters}`} load={load} />
    </>
  );
  return (
    <Card title={t.letters} note={t.lettersNote} of={loaded} actions={actions}>
      <Load of={loaded}>
        {({ letters, next }) => (
          <>
            <LetterTable letters={letters} ofActors={ofActors} />
            <Pager paging={paging} next={next} />
          </>
        )}
      </Load>
    </Card>
  );
}
