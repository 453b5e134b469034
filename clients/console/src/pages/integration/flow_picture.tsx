// Draws the external systems around Mainstay, with one arrow for each direction that an adapter's definition has.
import type { ReactNode } from 'react';
import { Time, useTone } from '../../kit';
import { isCounted, links, waitingIn } from './api';
import type { Flow, Flows } from './api';
import { Chip, FlowState, Rate, toneOf } from './flow_state';
import { useTexts } from './texts';

function Arrow({ flow, way }: { flow: Flow; way: 'in' | 'out' }) {
  const t = useTexts();
  const direction = flow[way];
  if (!direction) return null;
  const { adapter } = flow;
  const carries = (direction.types.length > 0 ? direction.types : direction.collections).join(', ');
  const queue = way === 'out' ? links.operations(adapter) : links.adapter(adapter);
  const waiting = (count: number) => t.waitingCount(count, isCounted(direction));
  const look = flow.state !== 'running' ? 'stopped' : direction.parked > 0 ? 'warning' : direction.per_minute ? 'active' : 'idle';
  return (
    <div
      className={`integration-arrow integration-${way} integration-${look}`}
      role="group"
      aria-label={way === 'in' ? t.from(adapter) : t.to(adapter)}
    >
      <div className="integration-arrow-label">
        <strong>
          <Rate direction={direction} />
        </strong>
        <span title={carries}>{carries}</span>
      </div>
      <div className="integration-wire" />
      <div className="integration-queues">
        <Chip count={direction.parked} tone="warning" to={links.letters({ adapter })} label={t.letterCount} />
        <Chip count={direction.unknown} tone="unknown" to={queue} label={t.unknownCount} />
        <Chip count={waitingIn(direction) - (direction.unknown ?? 0)} tone="neutral" to={queue} label={waiting} />
      </div>
    </div>
  );
}

function System({ flow }: { flow: Flow }) {
  const t = useTexts();
  const tone = useTone(toneOf(flow));
  return (
    <div className="integration-link">
      <div className={`integration-system tone-${tone}`}>
        <a className="integration-system-name" href={links.adapter(flow.adapter)}>
          {flow.adapter}
        </a>
        <span className="integration-small">{[flow.kind, flow.node && t.onNode(flow.node)].filter(Boolean).join(' · ')}</span>
        <FlowState flow={flow} />
        <Chip count={flow.discrepancies} tone="warning" to={links.reconciliation(flow.adapter)} label={t.discrepancyCount} />
      </div>
      <div className="integration-arrows">
        <Arrow flow={flow} way="in" />
        <Arrow flow={flow} way="out" />
      </div>
    </div>
  );
}

function Side({ side, flows }: { side: 'left' | 'right'; flows: Flow[] }) {
  return (
    <div className={`integration-side integration-${side}`}>
      {flows.map((flow) => (
        <System key={flow.adapter} flow={flow} />
      ))}
    </div>
  );
}

/** The children are drawn inside Mainstay's box, which is then wider. */
export function FlowPicture({ flows, children }: { flows: Flows; children?: ReactNode }) {
  const t = useTexts();
  const half = Math.floor(flows.adapters.length / 2);
  const styles = ['integration-picture', half === 0 && 'integration-one-side', children && 'integration-filled'];
  return (
    <div className={styles.filter(Boolean).join(' ')}>
      {half > 0 && <Side side="left" flows={flows.adapters.slice(0, half)} />}
      <div className="integration-hub">
        <strong>Mainstay</strong>
        {children}
        {!children && flows.verified_through && (
          <span>
            {t.reconciledUpTo} <Time at={flows.verified_through} />
          </span>
        )}
      </div>
      <Side side="right" flows={flows.adapters.slice(half)} />
    </div>
  );
}
