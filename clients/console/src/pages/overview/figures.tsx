// The four headline figures. A figure that cannot be loaded is shown as unknown.
import type { ReactNode } from 'react';
import {
  Aging, Ago, Grid, type Loaded, Stat, Time, type Tone, formatDuration, formatTime, href, lookup, useApi, useCluster,
} from '../../kit';
import type { Recovery } from '../backups/api';
import { toneOf } from '../backups/exposure';
import { type Flows, isCounted, sum, waitingIn } from '../integration/api';
import { placeOf } from './places';
import { useTexts } from './texts';

interface Reading {
  value: ReactNode;
  note?: ReactNode;
  tone: Tone;
}

type Sla =
  | { measured: false; reason: string }
  | {
    measured: true;
    stale: boolean;
    until: string;
    availability_percent: number;
    down_seconds: number;
    budget_seconds: number;
    budget_exceeded: boolean;
  };

function Figure<T>({ label, page, of, read }: { label: string; page?: string; of: Loaded<T>; read: (data: T) => Reading }) {
  const t = useTexts();
  const missing: Reading = of.error
    ? { value: t.unknownValue, note: of.error.status === 403 ? t.forbidden : t.unavailable, tone: 'unknown' }
    : { value: '…', note: '\u00a0', tone: 'neutral' };
  const { value, note, tone } = of.data === undefined ? missing : read(of.data);
  const age = of.stale && <span className="overview-age">{of.local && !of.error ? t.ownCopy : <>{t.checked} <Ago at={of.at} /></>}</span>;
  return (
    <Aging stale={of.stale}>
      <Stat label={label} href={page && href([page])} value={value} tone={tone} note={<>{note}{age}</>} />
    </Aging>
  );
}

function FaultTolerance() {
  const t = useTexts();
  return (
    <Figure
      label={t.tolerance}
      page="nodes"
      of={useCluster().doctor}
      read={({ fault_tolerance: { voters, voters_ready: ready, voters_draining: draining = 0, failures_tolerated: failures } }) =>
        failures === null || ready === null
          ? { value: t.unknownValue, note: t.noLeaderReport, tone: 'unknown' }
          : { value: t.toleranceValue(failures), note: t.votersReady(ready, voters, draining), tone: failures > 0 ? 'ok' : 'warning' }}
    />
  );
}

function Availability() {
  const t = useTexts();
  const read = (sla: Sla): Reading => {
    if (!sla.measured) return { value: t.notMeasured, note: lookup(t.notMeasuredReasons, sla.reason), tone: 'unknown' };
    // Rounding down keeps a month with an outage from reading 100 %.
    const value = `${Math.floor(sla.availability_percent * 1e4 + 1e-6) / 1e4} %`;
    if (sla.stale) return { value, note: t.availabilityStale(formatTime(sla.until)), tone: sla.budget_exceeded ? 'critical' : 'unknown' };
    const budget = formatDuration(sla.budget_seconds * 1000);
    const note = sla.down_seconds === 0 ? t.budgetUnused(budget) : t.budget(formatDuration(sla.down_seconds * 1000), budget);
    return { value, note, tone: sla.budget_exceeded ? 'critical' : 'ok' };
  };
  return <Figure label={t.availability} of={useApi<Sla>('v1/sla', { every: 30_000, local: true })} read={read} />;
}

function Exposure() {
  const t = useTexts();
  // The objective is a few seconds, so a figure that is older than two seconds is not current.
  const recovery = useApi<Recovery>('v1/recovery', { every: 1000, grace: 1000, local: true });
  const read = ({ exposure }: Recovery): Reading => {
    const { state, restorable_until: until, lost_ms: lost, lost_commits: commits } = exposure;
    if (state === 'no_backup') return { value: t.everythingLost, note: t.noBackup, tone: 'critical' };
    const tone = toneOf(exposure);
    const extent = commits ? t.unsaved(commits) : until && <>{t.restorable} <Time at={until} /></>;
    const note = <>{(state === 'failing' && t.backupFailing) || (exposure.damaged && t.backupDamaged)}{extent}</>;
    if (typeof lost !== 'number') return { value: t.unknownValue, note, tone: tone === 'ok' ? 'unknown' : tone };
    return { value: lost === 0 && !commits ? t.nothingLost : formatDuration(lost), note, tone };
  };
  return <Figure label={t.exposure} page="backups" of={recovery} read={read} />;
}

function IntegrationDelay({ flows }: { flows: Loaded<Flows> }) {
  const t = useTexts();
  const findings = useCluster().doctor.data?.findings;
  const troubled = findings?.some((finding) => finding.severity !== 'note' && placeOf(finding)[0] === 'integration');
  const read = ({ adapters }: Flows): Reading => {
    if (adapters.length === 0) return { value: t.noAdapters, note: t.noAdaptersNote, tone: 'neutral' };
    const delays = adapters.flatMap(({ delay_ms: delay }) => (typeof delay === 'number' ? [delay] : []));
    const more = adapters.some(({ out }) => !isCounted(out));
    const note = t.adapters(adapters.length, sum(adapters, ({ out }) => waitingIn(out)), more);
    const good = delays.length === adapters.length && troubled === false ? 'ok' : 'unknown';
    const tone = troubled || adapters.some(({ state }) => state !== 'running') ? 'warning' : good;
    return { value: delays.length === 0 ? t.unknownValue : formatDuration(Math.max(...delays)), note, tone };
  };
  return <Figure label={t.delay} page="integration" of={flows} read={read} />;
}

export function Figures({ flows }: { flows: Loaded<Flows> }) {
  return (
    <Grid columns={4}>
      <FaultTolerance />
      <Availability />
      <Exposure />
      <IntegrationDelay flows={flows} />
    </Grid>
  );
}
