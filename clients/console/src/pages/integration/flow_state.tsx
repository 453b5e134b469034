// The state and the queues of an adapter, as every view shows them.
import { Empty, Icon, Notice, Status, formatNumber, lookup } from '../../kit';
import type { Tone } from '../../kit';
import { isCounted, sum, waitingIn } from './api';
import type { Flow, FlowDirection, Queue } from './api';
import { PauseOrResume } from './placement';
import { useTexts } from './texts';

const tones: Record<string, Tone> = {
  running: 'ok',
  starting: 'busy',
  standby: 'neutral',
  paused: 'warning',
  verifying: 'warning',
  not_defined: 'warning',
  quarantined: 'critical',
  misconfigured: 'critical',
  no_node: 'critical',
  breaker_open: 'critical',
  failing: 'critical',
  overdue: 'critical',
};

export function toneOf(flow: Flow): Tone {
  return lookup(tones, flow.state) ?? 'unknown';
}

export function isPaused(state: string | undefined): boolean {
  return state === 'paused' || state === 'quarantined';
}

export function FlowState({ flow }: { flow: Flow }) {
  const t = useTexts();
  return <Status tone={toneOf(flow)}>{lookup(t.states, flow.state) ?? flow.state}</Status>;
}

/** Explains why an adapter does not run, and what to do. */
export function FlowNotice({ flow, resume }: { flow: Flow; resume?: boolean }) {
  const t = useTexts();
  if (flow.state === 'running') return null;
  return (
    <Notice
      tone={toneOf(flow)}
      title={`${flow.adapter} · ${lookup(t.states, flow.state) ?? flow.state}`}
      actions={resume && isPaused(flow.state) ? <PauseOrResume family="adapter" name={flow.adapter} paused /> : undefined}
    >
      {lookup(t.stateHelp, flow.state)}
      {flow.detail && <span className="integration-detail">{flow.detail}</span>}
    </Notice>
  );
}

export function Rate({ direction }: { direction?: FlowDirection | null }) {
  const t = useTexts();
  if (!direction) return <>–</>;
  const rate = direction.per_minute;
  return <>{typeof rate === 'number' ? t.perMinute(formatNumber(rate)) : t.rateUnknown}</>;
}

/** A queue that cannot be counted is unknown, never empty. */
export function Waiting({ queues }: { queues: (Queue | null | undefined)[] }) {
  const t = useTexts();
  const count = sum(queues, waitingIn);
  if (queues.every(isCounted)) return <>{formatNumber(count)}</>;
  return <>{count > 0 ? `${formatNumber(count)}+` : t.states.unknown}</>;
}

/** A link to a queue that is not empty. */
export function Chip({ count, tone, to, label }: { count?: number | null; tone: Tone; to: string; label: (count: number) => string }) {
  if (!count) return null;
  return (
    <a className={`integration-chip tone-${tone}`} href={to}>
      {tone !== 'neutral' && <Icon name={tone} />}
      {label(count)}
    </a>
  );
}

export function NoAdapters() {
  const t = useTexts();
  return <Empty title={t.noAdapters}>{t.noAdaptersHelp}</Empty>;
}
