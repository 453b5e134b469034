// A service as the API describes it, and the pieces that the list and the detail page share.
import { Duration, Muted, Status, lookup } from '../../kit';
import type { Tone } from '../../kit';
import { allPages } from '../integration/api';
import type { Candidate, Placed, Read } from '../integration/api';
import { Move, PauseOrResume } from '../integration/placement';
import { useTexts } from './texts';

export interface Progress {
  state?: string;
  detail?: string;
  lag_seconds?: number;
}

export interface Service extends Placed, Progress {
  service: string;
  kind: string;
  placement: 'one' | 'each';
  state: string;
  dead_letters?: number;
  rejected_writes?: number;
  last_rejection?: string;
  /** The reasons of the actors that wait after retry_later, by key. */
  deferred?: Record<string, string>;
  candidates: (Candidate & Progress)[];
}

const tones: Record<string, Tone> = {
  running: 'ok',
  starting: 'busy',
  standby: 'neutral',
  paused: 'warning',
  'not defined': 'warning',
  failed: 'critical',
  'not started': 'critical',
  'not answering': 'critical',
  stuck: 'critical',
  quarantined: 'critical',
  waiting: 'critical',
};

export function toneOf(state: string): Tone {
  return lookup(tones, state) ?? 'unknown';
}

export async function loadServices(read: Read): Promise<Service[]> {
  return (await allPages<{ services: Service[]; next: string | null }>(read, 'v1/services')).flatMap((page) => page.services);
}

export function ServiceState({ state, detail }: { state: string; detail?: string }) {
  const t = useTexts();
  return (
    <>
      <Status tone={toneOf(state)}>{lookup(t.states, state) ?? state}</Status>
      {detail && state !== 'running' && <span className="services-detail">{detail}</span>}
    </>
  );
}

/** The API omits a lag below five seconds. A service that does not run reports no lag at all. */
export function Lag({ of }: { of: Progress }) {
  const t = useTexts();
  if (of.lag_seconds !== undefined) return <Duration ms={of.lag_seconds * 1000} />;
  return of.state === 'running' ? <>{t.smallLag}</> : <Muted />;
}

export function ServiceActions({ service, small }: { service: Service; small?: boolean }) {
  const t = useTexts();
  const name = service.service;
  return (
    <>
      <Move
        family="service"
        name={name}
        placed={service}
        small={small}
        unavailable={service.placement === 'each' ? t.cannotMove : undefined}
      />
      <PauseOrResume family="service" name={name} paused={service.paused} small={small} />
    </>
  );
}
