// Durable actors: those of one kind, and the state and mail of one of them.
import { useState } from 'react';
import { Ago, Card, Disclosure, Empty, Facts, FieldView, Form, Grid, LinkButton, Load, Mono, Muted, Notice, Page, Pager } from '../../kit';
import { PlainValue, Stack, Table, TextField } from '../../kit';
import { href, jsonLabel, leavesOf, navigate, query, setQuery, url, useApi, usePaging } from '../../kit';
import { links } from '../integration/api';
import { NodeLink } from '../integration/placement';
import { useActorTexts } from './actor_texts';
import { RecentCrashes } from './crashes';
import { ActorHistory } from './history';
import { LetterTable, type ServiceLetter } from './letters';
import { ServiceState, type Service } from './service';
import { useTexts } from './texts';

interface Mail {
  id: string;
  method: string;
  sender: string;
  time: string;
  body: string;
}

interface Actor {
  shard: string;
  node: number;
  state: string;
  version: number;
  timers: Mail[];
  messages: Mail[];
  dead_letters: ServiceLetter[];
  truncated: boolean;
  waiting?: { why: string; detail: string } | null;
}

const previewFields = 4;
const previewLength = 60;

/** The first values of a state. */
function Preview({ state }: { state: string }) {
  const leaves = leavesOf(state);
  const valueOf = (text: string) =>
    text.length > previewLength ? <bdi>{jsonLabel(text).slice(0, previewLength)}…</bdi> : <PlainValue text={text} />;
  return (
    <span className="services-summary">
      {leaves.slice(0, previewFields).map(([path, text], index) => <span key={index}><Muted>{path}</Muted> {valueOf(text)}</span>)}
      {leaves.length > previewFields && <span>…</span>}
    </span>
  );
}

function ActorRows({ kind, prefix }: { kind: string; prefix: string }) {
  const t = useActorTexts();
  const paging = usePaging('actors');
  const path = url`v1/collections/${kind}/records` + query({ prefix, limit: 10, after: paging.after });
  const loaded = useApi<{ records: { key: string; value: string }[]; next: string | null }>(path, { raw: ['value'], local: true });
  const none = <Empty title={t.none}>{t.noneHelp}</Empty>;
  return (
    <Load of={loaded} missing={none}>
      {({ records, next }) => (
        <>
          <Table
            label={t.actors}
            rows={records}
            rowKey={({ key }) => key}
            empty={none}
            columns={[
              { title: t.key, cell: ({ key }) => <a href={href(['services', kind, key])}><Mono>{key}</Mono></a> },
              { title: t.state, cell: ({ value }) => <Preview state={value} /> },
            ]}
          />
          <Pager paging={paging} next={next} />
        </>
      )}
    </Load>
  );
}

export function ActorList({ kind }: { kind: string }) {
  const t = useActorTexts();
  const [key, setKey] = useState('');
  const filter = (text: string) => {
    setKey(text);
    setQuery({ actors: undefined });
  };
  return (
    <Card title={t.actors}>
      <Stack>
        <Form onSubmit={() => key && navigate(href(['services', kind, key]))}>
          <TextField label={t.key} hint={t.keyHint} value={key} onChange={filter} />
        </Form>
        <ActorRows key={key} kind={kind} prefix={key} />
      </Stack>
    </Card>
  );
}

function MailTable({ rows, lane }: { rows: Mail[]; lane: 'timers' | 'messages' }) {
  const t = useActorTexts();
  const words = t[lane];
  const content = ({ method, body }: Mail) =>
    body === 'null' ? method : <Disclosure summary={method}><FieldView text={body} /></Disclosure>;
  return (
    <Table
      label={words.title}
      rows={rows}
      rowKey={({ id }) => id}
      pageSize={10}
      empty={words.none}
      columns={[
        { title: words.origin, cell: ({ id, sender }) => <Mono>{lane === 'timers' ? id : sender || t.client}</Mono> },
        { title: t.method, cell: content },
        { title: words.time, cell: ({ time }) => <Ago at={time} /> },
      ]}
    />
  );
}

/** An actor whose handler has called retry_later. */
export function Deferral({ name, reason, link }: { name: string; reason: string; link?: string }) {
  const t = useActorTexts();
  return (
    <Notice tone="busy" title={t.deferred(name)} actions={link && <LinkButton href={link}>{t.open}</LinkButton>}>
      {t.deferredHelp}
      <span className="services-detail">{reason}</span>
    </Notice>
  );
}

function Placement({ actor, services }: { actor: Actor; services: Service[] | undefined }) {
  const t = useActorTexts();
  const shared = useTexts();
  const shard = services?.find(({ service }) => service === actor.shard);
  return (
    <Facts
      items={[
        [t.shard, <a key="shard" href={href(['services', actor.shard])}>{actor.shard}</a>],
        [shared.service, shard ? <ServiceState key="state" state={shard.state} detail={shard.detail} /> : '–'],
        [shared.node, <NodeLink key="node" node={actor.node} />],
      ]}
    />
  );
}

export function ActorPage({ kind, actorKey, services }: { kind: string; actorKey: string; services: Service[] | undefined }) {
  const t = useActorTexts();
  const shared = useTexts();
  const loaded = useApi<Actor>(url`v1/actors/${kind}/-` + query({ key: actorKey }), { every: 2000, raw: ['state'], local: true });
  const crumbs = [{ label: shared.title, href: href(['services']) }, { label: kind, href: href(['services', kind]) }];
  const actions = !!loaded.data?.version && <LinkButton href={links.record(kind, actorKey)}>{t.record}</LinkButton>;
  return (
    <Page title={actorKey} crumbs={crumbs} actions={actions}>
      <Load of={loaded} missing={<Empty title={t.missing(kind)}>{shared.missingHelp}</Empty>}>
        {(actor) => (
          <Stack>
            {actor.waiting?.why === 'deferred' && <Deferral name={actorKey} reason={actor.waiting.detail} />}
            {actor.truncated && <Notice tone="warning">{t.truncated}</Notice>}
            <Grid columns={2}>
              <Card title={t.state} note={actor.version ? shared.version(actor.version) : undefined} of={loaded}>
                {actor.version ? <FieldView text={actor.state} /> : <Empty title={t.noState} />}
              </Card>
              <Card title={shared.placement} of={loaded}><Placement actor={actor} services={services} /></Card>
            </Grid>
            <RecentCrashes shard={actor.shard} />
            <ActorHistory name={{ collection: kind, key: actorKey }} />
            <Grid columns={2}>
              <Card title={t.messages.title} of={loaded}><MailTable lane="messages" rows={actor.messages} /></Card>
              <Card title={t.timers.title} of={loaded}><MailTable lane="timers" rows={actor.timers} /></Card>
            </Grid>
            <Card title={shared.letters} of={loaded}><LetterTable letters={actor.dead_letters} ofActors /></Card>
          </Stack>
        )}
      </Load>
    </Page>
  );
}
