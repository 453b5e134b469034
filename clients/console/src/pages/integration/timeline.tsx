// The steps of a trace. Each step unfolds into its messages and the records that they changed.
import { useState } from 'react';
import { Badge, Icon, Mono, Time, formatDuration, href, lookup } from '../../kit';
import type { Tone } from '../../kit';
import { useTexts as useServiceTexts } from '../services/texts';
import { links } from './api';
import type { LetterName, TraceItem, TraceStep } from './api';
import { splitReason, useCause } from './reason';
import { useTexts } from './texts';
import { useTraceTexts } from './trace_texts';

const tones: Record<string, Tone> = {
  done: 'ok',
  resolved: 'ok',
  pending: 'busy',
  failed: 'warning',
  discarded: 'neutral',
  left_out: 'neutral',
};

/** Explains why an operation has not been delivered, or why a change has not passed an actor. */
export function useWhy(ofActor: boolean): (why: string | undefined) => string | undefined {
  const t = useTraceTexts();
  const common = useTexts();
  const services = useServiceTexts();
  if (ofActor) return (why = '') => lookup(t.actorWhy, why) ?? lookup(services.stateHelp, why);
  return (why = '') => lookup(t.why, why) ?? lookup(common.stateHelp, why);
}

/** The actor that a step or a verdict is about. A change that still waits at the follow rule concerns the whole kind. */
export function actorLink(kind: string, key = '', place = ''): { name: string; href: string } {
  const actor = place === 'follow_rule' ? '' : key;
  return { name: actor ? `${kind}/${actor}` : kind, href: links.actor(kind, actor) };
}

function useHeadline(step: TraceStep): string {
  const t = useTraceTexts();
  const { type = '', adapter = '' } = step;
  if (step.kind === 'received') return t.received(type, adapter);
  if (step.kind === 'written') return t.written(type);
  if (step.kind === 'dead_letter') return (step.direction === 'in' ? t.notProcessed : t.notDelivered)(type, adapter);
  if (step.actor_kind) {
    return lookup(t.actorSteps, step.place ?? step.state)?.(type, actorLink(step.actor_kind, step.actor, step.place).name) ?? step.text;
  }
  const sending = { done: t.sent, pending: t.pending, unknown: t.unknown, failed: t.notSent, discarded: t.notSent, left_out: t.leftOut };
  return (step.kind === 'sent' ? lookup(sending, step.state)?.(type, adapter) : undefined) ?? step.text;
}

function Item({ item }: { item: TraceItem }) {
  const t = useTraceTexts();
  return (
    <li>
      <Time at={item.time} precise />
      {item.name && <Mono>{item.name}</Mono>}
      {typeof item.took_ms === 'number' && <span>{t.acknowledgedAfter(formatDuration(item.took_ms))}</span>}
      {(item.attempts ?? 0) > 1 && <span>{t.attempts(item.attempts ?? 0)}</span>}
      {item.records?.map(({ collection, key }, index) => <a key={index} href={links.record(collection, key)}>{`${collection}/${key}`}</a>)}
    </li>
  );
}

function Step({ step, number, open }: { step: TraceStep; number: string; open?: LetterName }) {
  const t = useTraceTexts();
  const actor = step.actor_kind ? actorLink(step.actor_kind, step.actor, step.place) : undefined;
  const why = useWhy(actor !== undefined)(step.kind === 'dead_letter' && step.why === 'retrying' ? undefined : step.why);
  const headline = useHeadline(step);
  const detail = useCause()(step.detail ?? '');
  const [unfolded, setUnfolded] = useState(false);
  const tone = lookup(tones, step.state) ?? 'unknown';
  const items = step.items ?? [];
  const subject = step.count === 1 ? items[0]?.subject : undefined;
  const took = step.count === 1 ? items[0]?.took_ms : undefined;
  const letterState = step.kind === 'dead_letter' ? lookup(t.letterStates, step.state) : undefined;
  return (
    <li className={`integration-step tone-${tone}`}>
      <span className="integration-step-time">
        <Time at={step.time} />
      </span>
      <span className="integration-step-mark">
        <Icon name={tone} />
      </span>
      <div>
        <details onToggle={(event) => setUnfolded(event.currentTarget.open)}>
          <summary>
            <span className="integration-headline">{headline}</span>
            {subject && subject !== number && <span className="integration-small">{subject}</span>}
            {typeof took === 'number' && <span className="integration-small">{t.acknowledgedAfter(formatDuration(took))}</span>}
            {step.count > 1 && <Badge>{t.times(step.count)}</Badge>}
            {letterState && <Badge tone={tone}>{letterState}</Badge>}
          </summary>
          {unfolded && (
            <ul className="integration-items">
              {items.map((item, index) => (
                <Item key={index} item={item} />
              ))}
              {step.count > items.length && <li>{t.more(step.count - items.length)}</li>}
            </ul>
          )}
        </details>
        {why && <span className="integration-detail">{why}</span>}
        {step.detail && (
          <span className="integration-detail">{step.kind === 'dead_letter' ? splitReason(detail).problem : detail}</span>
        )}
        {actor && step.state !== 'done' && <a className="integration-step-link" href={actor.href}>{t.openActor(actor.name)}</a>}
        {step.letter && !(step.letter === open?.letter && step.adapter === open.adapter) && (
          <a
            className="integration-step-link"
            href={href(['integration', 'trace', number], { adapter: step.adapter, letter: step.letter })}
          >
            {t.showLetter}
          </a>
        )}
      </div>
    </li>
  );
}

export function Timeline({ steps, number, open }: { steps: TraceStep[]; number: string; open?: LetterName }) {
  const t = useTraceTexts();
  const notSentTo = [...new Set(steps.flatMap((step) => step.not_sent_to ?? []))];
  return (
    <ol className="integration-timeline">
      {steps.map((step, index) => (
        <Step key={index} step={step} number={number} open={open} />
      ))}
      {notSentTo.length > 0 && (
        <li className="integration-step integration-future">
          <span />
          <span className="integration-step-mark" />
          <div>{t.notYetSentTo(notSentTo.join(t.separator))}</div>
        </li>
      )}
    </ol>
  );
}
