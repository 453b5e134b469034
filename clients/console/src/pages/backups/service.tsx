// One backup service: its timeline and its state.
import { useEffect, useState } from 'react';
import {
  Action, Ago, Button, Card, Command, Disclosure, Facts, Form, LinkButton, Load, type Loaded, Message, Mono, Muted, Notice,
  SelectField, Status, Tabs, TextField, Time, href, lookup, millisecondsOf, send, setQuery, url, useRoute,
} from '../../kit';
import { type DryRun, Effects } from '../records/effects';
import type { BackupKind, BackupService, DrillService, Recovery, Repository } from './api';
import { isPartlyDamaged, toneOf } from './exposure';
import { Losses, NoBackups, Sets } from './sets';
import { type RunParams, useTexts } from './texts';
import { Timeline, periodsOf } from './timeline';

const reaches: Record<string, number> = { hour: 3_600_000, day: 86_400_000, week: 7 * 86_400_000 };

function RunBackup({ service }: { service: string }) {
  const t = useTexts();
  const [what, setWhat] = useState<BackupKind>('full');
  const path = url`v1/backups/${service}/run`;
  const body = { what };
  const plan = async () => {
    const effects = await send<DryRun<RunParams>>('POST', `${path}?dry_run=true`, { body });
    return { content: <Effects of={effects} wordings={t.effects} /> };
  };
  const options = (['full', 'increment'] as const).map((value) => ({ value, label: t.kinds[value] }));
  return (
    <Action
      label={t.backUpNow}
      title={t.backUpTitle(service)}
      confirm={t.startBackup}
      role="operator"
      route="POST /v1/backups/{service}/run"
      kind="primary"
      command={['backup', 'run', service, what === 'full' ? '--full' : '--differential']}
      plan={plan}
      run={(key) => send('POST', path, { key, body })}
      done={t.backupRequested}
    >
      <SelectField label={t.kind} value={what} onChange={setWhat} options={options} hint={t.kindHints[what]} />
    </Action>
  );
}

export function ServiceState({ state, detail }: { state: string; detail?: string }) {
  const t = useTexts();
  const tone = state === 'running' ? 'ok' : state === 'starting' ? 'busy' : 'warning';
  const reason = state !== 'running' && detail && <Muted>{detail}</Muted>;
  return <><Status tone={tone}>{lookup(t.states, state) ?? state}</Status> {reason}</>;
}

function LastRequest({ request: { what, state, detail } }: { request: NonNullable<BackupService['request']> }) {
  const t = useTexts();
  const tone = state === 'done' ? 'ok' : state === 'running' ? 'busy' : 'critical';
  return <><Status tone={tone}>{t.requests[state]}</Status> <Muted>{state === 'failed' ? detail : t.kinds[what]}</Muted></>;
}

function ServiceFacts({ service, repository }: { service: BackupService; repository: Repository }) {
  const t = useTexts();
  const { node, running, request } = service;
  const { exposure } = repository;
  const protection = isPartlyDamaged(exposure) ? t.pointsLost : lookup(t.protections, exposure.state) ?? exposure.state;
  const activity = running && <Status tone="busy">{t.kinds[running.what]} · {t.started} <Ago at={running.since} /></Status>;
  return (
    <Facts
      items={[
        [t.protection, <Status key="" tone={toneOf(exposure)}>{protection}</Status>],
        [t.state, <ServiceState key="" {...service} />],
        [t.node, node !== null ? <a href={href(['nodes', node])}>{t.nodeNumber(node)}</a> : undefined],
        [t.repository, <Mono key="">{service.repository}</Mono>],
        [t.nextFull, <Time key="" at={service.next_full} />],
        [t.nextDifferential, <Time key="" at={service.next_increment} />],
        ...(activity ? [[t.inProgress, activity] as const] : []),
        ...(request ? [[t.lastRequest, <LastRequest key="" request={request} />] as const] : []),
      ]}
    />
  );
}

function Problems({ service, repository }: { service: BackupService | undefined; repository: Repository }) {
  const t = useTexts();
  const services = <LinkButton small href={href(['services'])}>{t.openServices}</LinkButton>;
  const since = service?.problem_since && <> {t.since} <Time at={service.problem_since} /></>;
  return (
    <>
      {service?.problem && (
        <Notice tone="critical" title={<>{t.problem}{since}</>}><span lang="en"><Message text={service.problem} /></span></Notice>
      )}
      <Losses repository={repository} />
      {service && service.state !== 'running' && (
        <Notice tone="warning" title={t.notRunning} actions={services}><ServiceState {...service} /></Notice>
      )}
      {service?.definitions_differ && <Notice tone="warning" title={t.definitionsDiffer}>{t.definitionsDifferAdvice}</Notice>}
      {repository.listing_problem && (
        <Notice tone="warning" title={t.listingFailed}><span lang="en">{repository.listing_problem}</span></Notice>
      )}
    </>
  );
}

const choose = (at: number) => setQuery({ at: Number.isNaN(at) ? undefined : new Date(at).toISOString() });

/** Returns the local time in the form that a datetime-local field holds. */
const localText = (at: number) => new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);

function RestorePoint({ repository, location, chosen }: { repository: Repository; location: string | undefined; chosen?: number }) {
  const t = useTexts();
  const restorable = repository.windows.some(
    ({ from, until }) => chosen !== undefined && millisecondsOf(from) <= chosen && chosen <= millisecondsOf(until),
  );
  const at = chosen === undefined ? [] : ['--at', new Date(chosen).toISOString()];
  const source = ['--from', location ?? 'REPOSITORY', '--identity', 'recovery.key'];
  const words = ['restore', 'cluster', ...source, '--config', 'mainstayd.toml', ...at];
  const [text, setText] = useState('');
  useEffect(() => setText(chosen === undefined ? '' : localText(chosen)), [chosen]);
  return (
    <Disclosure summary={t.howToRestore} open={chosen !== undefined || undefined}>
      <p>{t.restoreRecord} <a href={href(['records'])}>{t.openRecords}</a></p>
      <p>{t.restoreCluster}</p>
      <Form onSubmit={() => choose(Date.parse(text))}>
        <TextField type="datetime-local" label={t.restorePoint} value={text} onChange={setText} />
        <Button submit>{t.checkTime}</Button>
      </Form>
      {chosen !== undefined && (
        <Status tone={restorable ? 'ok' : 'critical'}>
          {restorable ? t.canRestore : repository.unconfirmed?.length ? t.cannotConfirm : t.cannotRestore}
        </Status>
      )}
      {(chosen === undefined || restorable) && <Command words={words} />}
    </Disclosure>
  );
}

interface ServiceProps {
  recovery: Recovery;
  of: Loaded<unknown>;
  services: Loaded<{ backups: BackupService[] }>;
  drills: DrillService[];
}

export function ServiceCards({ recovery, of, services, drills }: ServiceProps) {
  const t = useTexts();
  const { query } = useRoute();
  const repository = recovery.services.find(({ service }) => service === query.service) ?? recovery.services[0];
  if (!repository) return null;
  const name = repository.service;
  const service = services.data?.backups.find((candidate) => candidate.service === name);
  const chosen = Number.isNaN(millisecondsOf(query.at ?? '')) ? undefined : millisecondsOf(query.at ?? '');
  const reach = lookup(reaches, query.range);
  const serviceTabs = recovery.services.map((one) => ({
    label: <Status tone={toneOf(one.exposure)}>{one.service}</Status>,
    href: href(['backups'], { ...query, service: one.service }),
    current: one === repository,
  }));
  const rangeTabs = (['all', 'week', 'day', 'hour'] as const).map((range) => ({
    label: t.ranges[range],
    href: href(['backups'], { ...query, range }),
    current: lookup(reaches, range) === reach,
  }));
  const listed = repository.listed_at && <>{t.listed} <Ago at={repository.listed_at} /></>;
  return (
    <>
      {serviceTabs.length > 1 && <Tabs label={t.services} items={serviceTabs} />}
      <Problems service={service} repository={repository} />
      <Card title={t.timeline} note={listed} actions={<RunBackup key={name} service={name} />}>
        {periodsOf(repository, 0).length === 0 ? (
          <NoBackups repository={repository} title={t.nothingRestorable} />
        ) : (
          <>
            <Tabs label={t.range} items={rangeTabs} />
            <Timeline repository={repository} reach={reach} chosen={chosen} onChoose={choose} />
            <RestorePoint repository={repository} location={service?.repository} chosen={chosen} />
          </>
        )}
      </Card>
      <Sets repository={repository} drills={drills} />
      <Card title={t.serviceName(name)} of={of}>
        <Load of={services}>{() => service && <ServiceFacts service={service} repository={repository} />}</Load>
      </Card>
    </>
  );
}
