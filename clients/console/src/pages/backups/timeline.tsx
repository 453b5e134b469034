// The times to which a repository can restore the cluster.
import type { MouseEvent } from 'react';
import { Disclosure, Status, Table, Time, type Tone, formatDuration, formatTime, formatUtc, millisecondsOf, useNow } from '../../kit';
import type { Repository, Span } from './api';
import { useTexts } from './texts';

type Coverage = 'restorable' | 'unconfirmed' | 'vanished' | 'lost' | 'not_kept' | 'unsaved';

interface Period {
  coverage: Coverage;
  from: number;
  until: number;
}

const [second, minute, hour, day] = [1000, 60_000, 3_600_000, 86_400_000];
const tickSteps = [
  ...[5, 15, 30].map((count) => count * second),
  ...[1, 2, 5, 15, 30].map((count) => count * minute),
  ...[1, 3, 6, 12].map((count) => count * hour),
  ...[1, 2, 7, 14, 30, 90, 365].map((count) => count * day),
];
const ticksMax = 7;

const coverageTones: Record<Coverage, Tone> = {
  restorable: 'ok', unconfirmed: 'unknown', vanished: 'critical', lost: 'critical', not_kept: 'neutral', unsaved: 'warning',
};

/** Returns the repository's periods, oldest first, and the time since the last of them if the node says that it is at risk. */
export function periodsOf(repository: Repository, now: number): Period[] {
  const { windows, holes, exposure, unconfirmed = [], lost_restore_points: losses = [] } = repository;
  const isHole = (loss: Span) => holes.some((hole) => hole.from < loss.until && loss.from < hole.until);
  const period = (coverage: Coverage, span: Span) => ({ coverage, from: millisecondsOf(span.from), until: millisecondsOf(span.until) });
  const periods: Period[] = [
    ...windows.map((span) => period('restorable', span)),
    ...unconfirmed.map((span) => period('unconfirmed', span)),
    ...losses.filter((loss) => !isHole(loss)).map((span) => period('vanished', span)),
    ...holes.map((hole) => period(hole.kind === 'not_kept' ? 'not_kept' : 'lost', hole)),
  ].sort((left, right) => left.from - right.from || left.until - right.until);
  const end = Math.max(...periods.map(({ until }) => until));
  const hasTail = periods.length > 0 && exposure.state !== 'protected' && end < now;
  return hasTail ? [...periods, { coverage: 'unsaved', from: end, until: now }] : periods;
}

/** Returns round local times with their labels. */
function ticksBetween(from: number, until: number): { at: number; label: string }[] {
  const step = tickSteps.find((candidate) => (until - from) / candidate <= ticksMax) ?? until - from;
  const offset = new Date(until).getTimezoneOffset() * minute;
  const ticks = [];
  for (let at = Math.ceil((from - offset) / step) * step + offset; at <= until; at += step) {
    const local = new Date(at - offset).toISOString();
    const isMidnight = local.slice(11, 19) === '00:00:00';
    ticks.push({ at, label: isMidnight ? local.slice(step > 14 * day ? 0 : 5, 10) : local.slice(11, step < minute ? 19 : 16) });
  }
  return ticks;
}

function PeriodTable({ periods }: { periods: Period[] }) {
  const t = useTexts();
  return (
    <Table
      label={t.periods}
      rows={[...periods].reverse()}
      pageSize={10}
      rowKey={({ coverage, from }) => `${coverage} ${from}`}
      columns={[
        { title: t.state, cell: ({ coverage }) => <Status tone={coverageTones[coverage]}>{t.coverages[coverage]}</Status> },
        { title: t.from, cell: (row) => <Time at={row.from} /> },
        { title: t.until, cell: (row) => <Time at={row.until} /> },
        { title: t.length, cell: ({ from, until }) => (from === until ? t.singlePoint : formatDuration(until - from)), numeric: true },
      ]}
    />
  );
}

interface TimelineProps {
  repository: Repository;
  /** How far back the picture goes, in milliseconds. Without it, the picture shows everything. */
  reach: number | undefined;
  chosen: number | undefined;
  onChoose: (at: number) => void;
}

export function Timeline({ repository, reach, chosen, onChoose }: TimelineProps) {
  const t = useTexts();
  const now = useNow();
  const periods = periodsOf(repository, now);
  const until = Math.max(now, ...periods.map((period) => period.until));
  const length = reach ?? Math.max(30 * second, 1.03 * (until - (periods[0]?.from ?? until)));
  const from = until - length;
  const share = (at: number) => Math.min(1, Math.max(0, (at - from) / length));
  const place = (at: number) => ({ left: `${100 * share(at)}%` });
  const choose = (event: MouseEvent<HTMLElement>) => {
    const box = event.currentTarget.getBoundingClientRect();
    onChoose(Math.round((from + (length * (event.clientX - box.left)) / box.width) / second) * second);
  };
  const gaps = repository.holes.length;
  return (
    <>
      <div className="backups-timeline" role="img" aria-label={t.timelineSummary(repository.windows.length, gaps)} onClick={choose}>
        <div className="backups-sets">
          {repository.sets.filter((set) => millisecondsOf(set.at) >= from).map(({ set, kind, at, damage }) => (
            <i
              key={set}
              className={`backups-${kind}${damage ? ' backups-damaged' : ''}`}
              style={place(millisecondsOf(at))}
              title={`${t.kinds[kind]}: ${formatUtc(at)}${damage ? ` · ${t.damaged}` : ''}`}
            />
          ))}
        </div>
        <div className="backups-track">
          {periods.filter((period) => period.until >= from).map((period) => (
            <i
              key={`${period.coverage} ${period.from}`}
              className={`backups-${period.coverage}`}
              style={{ ...place(period.from), width: `${100 * (share(period.until) - share(period.from))}%` }}
              title={`${t.coverages[period.coverage]}: ${formatTime(period.from)} – ${formatTime(period.until)}`}
            />
          ))}
        </div>
        <div className="backups-axis">
          {ticksBetween(from, until).filter(({ at }) => share(at) > 0.04 && share(at) < 0.9).map(({ at, label }) => (
            <span key={at} style={place(at)} title={formatUtc(at)}>{label}</span>
          ))}
          <b>{t.now}</b>
        </div>
        {chosen !== undefined && chosen >= from && chosen <= until && <i className="backups-cursor" style={place(chosen)} />}
      </div>
      <ul className="backups-legend">
        {(Object.keys(coverageTones) as Coverage[])
          .filter((coverage) => periods.some((period) => period.coverage === coverage))
          .map((coverage) => <li key={coverage}><i className={`backups-${coverage}`} />{t.coverages[coverage]}</li>)}
        {(['full', 'increment'] as const).map((kind) => <li key={kind}><i className={`backups-${kind}`} />{t.kinds[kind]}</li>)}
        {repository.sets.some((set) => set.damage) && <li><i className="backups-full backups-damaged" />{t.damaged}</li>}
      </ul>
      <Disclosure summary={`${t.periods} · ${t.gapCount(gaps)}`} open={repository.holes.some((hole) => hole.kind !== 'not_kept')}>
        <PeriodTable periods={periods} />
      </Disclosure>
    </>
  );
}
