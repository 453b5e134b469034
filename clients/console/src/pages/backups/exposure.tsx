// How much data the loss of all nodes would cost now.
import {
  Ago, Aging, Grid, type Loaded, Notice, Stat, Time, type Tone, formatDuration, formatTime, lookup, millisecondsOf,
} from '../../kit';
import type { DrillService, Exposure, Recovery } from './api';
import { useTexts } from './texts';

const tones: Record<string, Tone> = { protected: 'ok', behind: 'warning', failing: 'critical', no_backup: 'critical' };

/** The latest state is safe, but other backups or earlier restore points are not. */
export const isPartlyDamaged = ({ state, damaged }: Exposure) => state === 'protected' && damaged === true;

export const toneOf = (exposure: Exposure): Tone => (isPartlyDamaged(exposure) ? 'warning' : lookup(tones, exposure.state) ?? 'unknown');

function useLoss(exposure: Exposure): { sentence: string; value: string; note?: string } {
  const t = useTexts();
  const { state, lost_ms: ms, lost_commits: commits, restorable_until: until } = exposure;
  if (state === 'no_backup') return { sentence: t.losesAll, value: t.everything };
  if (state === 'unknown' || !until) return { sentence: t.lossUnknown, value: t.unknown };
  if (ms === null) return { sentence: t.losesAfter(formatTime(until)), value: t.unknown };
  if (commits === 0) return { sentence: t.losesNothing, value: t.nothing, note: t.allSaved };
  const duration = formatDuration(Math.max(1, ms));
  return { sentence: t.losesSome(duration), value: duration, note: commits === null ? undefined : t.unsaved(commits) };
}

function LastDrill({ drills }: { drills: Loaded<{ drills: DrillService[] }> }) {
  const t = useTexts();
  if (!drills.data) return <Stat label={t.lastDrill} value={t.unknown} tone="unknown" />;
  const results = drills.data.drills
    .flatMap(({ last, outdated }) => (last ? [{ ...last, outdated }] : []))
    .sort((a, b) => millisecondsOf(b.at) - millisecondsOf(a.at));
  // One service's success does not make up for another's failure.
  const shown = results.find((result) => !result.passed) ?? results.find((result) => result.outdated) ?? results[0];
  if (!shown) return <Stat label={t.lastDrill} value={t.never} note={t.untested} tone="unknown" />;
  if (shown.passed && shown.outdated) return <Stat label={t.lastDrill} value={t.outdated} note={t.outdatedMeans} tone="unknown" />;
  const [value, tone]: [string, Tone] = shown.passed ? [t.passed, 'ok'] : [t.failed, 'critical'];
  return (
    <Aging stale={drills.stale}>
      <Stat label={t.lastDrill} value={value} note={<Ago at={shown.at} />} tone={tone} />
    </Aging>
  );
}

interface SummaryProps {
  recovery: Recovery;
  stale: boolean;
  drills: Loaded<{ drills: DrillService[] }>;
}

export function Summary({ recovery, stale, drills }: SummaryProps) {
  const t = useTexts();
  // The sentence is about now, so an old response cannot supply it.
  const exposure = stale ? { ...recovery.exposure, state: 'unknown' } : recovery.exposure;
  const { sentence, value, note } = useLoss(exposure);
  const explanation = lookup(t.causes, exposure.state === 'unknown' ? undefined : exposure.cause) ?? lookup(t.exposures, exposure.state);
  const [title, advice] = isPartlyDamaged(exposure) ? [t.partlyDamaged, t.partlyDamagedAdvice] : [sentence, explanation ?? exposure.text];
  const until = exposure.restorable_until;
  const [oldest] = recovery.services.flatMap(({ windows }) => windows.slice(0, 1).map(({ from }) => from)).sort();
  const holes = recovery.services.reduce((count, service) => count + service.holes.length, 0);
  return (
    <>
      <div className="backups-headline">
        <Notice tone={toneOf(exposure)} title={title}>{advice}</Notice>
      </div>
      <Grid columns={4}>
        <Stat label={t.atRisk} value={value} note={note} tone={toneOf(exposure)} />
        <Stat label={t.restorableUntil} value={<Ago at={until} />} note={until && <Time at={until} />} />
        <Stat label={t.restorableFrom} value={<Ago at={oldest} />} note={oldest && <><Time at={oldest} /> · {t.gapCount(holes)}</>} />
        <LastDrill drills={drills} />
      </Grid>
    </>
  );
}
