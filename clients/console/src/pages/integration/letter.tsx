// One dead letter: why it failed, how to fix it, and the actions that do so.
import { useEffect, useRef, useState } from 'react';
import { Action, Badge, Button, Card, Disclosure, Empty, JsonView, Load, Mono, Notice, Row, Status, Time } from '../../kit';
import { commandWords, formatBytes, formatNumber, ifMatch, lookup, send, useApi, useDenial, useRoute } from '../../kit';
import type { Tone } from '../../kit';
import { letterPath, links } from './api';
import type { Letter, LetterName } from './api';
import { LetterEditor } from './letter_editor';
import { useLetterTexts } from './letter_texts';
import { PlanView, dryRun, planned } from './plan';
import { InlinePreview, loadPreview } from './preview';
import { splitReason, useCause } from './reason';
import { useTexts } from './texts';

const tones: Record<string, Tone> = { parked: 'warning', replay: 'busy', released: 'busy', resolved: 'ok', discarded: 'neutral' };

export function LetterState({ state }: { state: string }) {
  const t = useLetterTexts();
  return <Status tone={lookup(tones, state) ?? 'unknown'}>{lookup(t.states, state) ?? state}</Status>;
}

/** The number by which people know the letter's document. */
export function documentOf(letter: Letter): string {
  return letter.trace || letter.subject || letter.id;
}

/** An earlier replay stopped, because it would have overwritten a later change. Replaying this one letter again confirms that. */
const needsConfirmation = ({ barrier = '' }: Letter) => barrier.startsWith('confirm:');

/** Explains a message of which only the start is stored. An inbound one can still be read again from its source. */
function useTruncation({ body_hash: hash, body_bytes: bytes = 0, direction }: Letter): string | undefined {
  const t = useLetterTexts();
  return hash ? (direction === 'in' ? t.readAgain : t.truncated)(formatBytes(bytes)) : undefined;
}

function Diagnosis({ letter }: { letter: Letter }) {
  const t = useLetterTexts();
  const cause = useCause()(letter.reason);
  const truncation = useTruncation(letter);
  const { problem, place } = splitReason(cause);
  if (letter.state !== 'parked') {
    return (
      <Notice tone={lookup(tones, letter.state) ?? 'unknown'} title={lookup(t.states, letter.state) ?? letter.state}>
        {lookup(t.stateHelp, letter.state)}
        <span className="integration-detail">{`${t.reason}: ${problem}`}</span>
      </Notice>
    );
  }
  const fixes = letter.direction === 'out' ? { ...t.fixes, refused: t.fixOutbound, conflict: t.fixOutboundConflict } : t.fixes;
  const fix = letter.direction === 'export' ? t.fixExport : lookup(fixes, letter.class);
  return (
    <div className="integration-diagnosis">
      <p className="integration-reason">
        <Badge tone="warning">{lookup(t.classes, letter.class) ?? letter.class}</Badge> {problem}
        <span className="integration-detail">{place}</span>
      </p>
      {cause !== letter.reason && (
        <Disclosure summary={t.original}>
          <span className="integration-detail" lang="en">{letter.reason}</span>
        </Disclosure>
      )}
      <h3>{t.howToFix}</h3>
      <p>{letter.missing ? t.fixMissing(letter.missing) : needsConfirmation(letter) ? t.overwrites : truncation ?? fix}</p>
    </div>
  );
}

function LetterActions({ letter, onEdit }: { letter: Letter; onEdit(): void }) {
  const t = useLetterTexts();
  const denied = useDenial('operator', 'hub-letters');
  const [previews, setPreviews] = useState(0);
  const notParked = letter.state === 'parked' ? undefined : t.notParked;
  const truncation = useTruncation(letter);
  const unreadable = notParked ?? truncation;
  const confirms = needsConfirmation(letter);
  const replay = letterPath(letter, '/replay');
  const planReplay = async () => {
    // The plan comes first, so that an edit which the preview has missed makes the replay fail.
    const plan = await dryRun(replay);
    const preview = truncation ?? (await loadPreview(letter));
    const content = (
      <div className="integration-plan">
        <PlanView plan={plan} />
        {confirms && <Notice tone="warning">{t.overwrites}</Notice>}
        {preview}
      </div>
    );
    return { content, condition: ifMatch(plan.etag) };
  };
  return (
    <>
      <Row>
        <Button onClick={onEdit} denied={denied ?? unreadable ?? (letter.direction === 'export' ? t.exportNotEditable : undefined)}>
          {t.edit}
        </Button>
        <Button onClick={() => setPreviews(previews + 1)} denied={denied ?? unreadable}>
          {t.preview}
        </Button>
        <Action
          label={confirms ? t.overwrite : t.replay}
          title={t.replayTitle}
          role="operator"
          collection="hub-letters"
          kind={confirms ? 'danger' : 'primary'}
          wide
          unavailable={letter.direction === 'in' ? notParked : unreadable}
          command={commandWords(['flow', 'replay'], [letter.adapter, letter.letter])}
          plan={planReplay}
          run={(key, _, headers) => send('POST', replay, { key, headers })}
          done={t.replaying}
          onDone={() => setPreviews(0)}
        />
        <span className="integration-spacer" />
        <Action
          label={t.discard}
          title={t.discardTitle}
          role="operator"
          collection="hub-letters"
          kind="danger"
          unavailable={notParked}
          command={commandWords(['flow', 'discard'], [letter.adapter, letter.letter])}
          {...planned(letterPath(letter, '/discard'))}
          done={t.discarded}
        />
      </Row>
      {previews > 0 && !notParked && <InlinePreview name={letter} request={previews} />}
    </>
  );
}

function Footer({ letter, inTrace }: { letter: Letter; inTrace: boolean }) {
  const t = useLetterTexts();
  const common = useTexts();
  const { adapter, group } = letter;
  return (
    <div className="integration-footer">
      <Mono>{letter.letter}</Mono>
      <span>
        {t.firstFailure} <Time at={letter.first} />
      </span>
      {!!letter.attempts && <span>{`${common.attempts} ${formatNumber(letter.attempts)}`}</span>}
      {letter.mapping && <span>{`${t.mapping} ${letter.mapping}`}</span>}
      {letter.edited && <Badge>{t.edited}</Badge>}
      {!inTrace && <a href={links.trace(documentOf(letter))}>{t.traceOf(documentOf(letter))}</a>}
      {inTrace && group && letter.state === 'parked' && (
        <a href={links.letters({ adapter, group, letter: letter.letter })}>{t.sameReason}</a>
      )}
    </div>
  );
}

/** Brings a chosen letter into view on a narrow screen, and moves the keyboard focus into the editor and back. */
function useAttention(chosen: boolean, editing: boolean) {
  const element = useRef<HTMLDivElement>(null);
  const wasEditing = useRef(false);
  useEffect(() => {
    const box = element.current;
    if (chosen && box && box.getBoundingClientRect().top > window.innerHeight / 2) box.scrollIntoView({ block: 'nearest' });
  }, [chosen]);
  useEffect(() => {
    if (editing !== wasEditing.current) element.current?.querySelector<HTMLElement>(editing ? 'input, textarea' : 'pre')?.focus();
    wasEditing.current = editing;
  }, [editing]);
  return element;
}

function LetterDetail({ letter, inTrace }: { letter: Letter; inTrace: boolean }) {
  const t = useLetterTexts();
  const [editing, setEditing] = useState(false);
  const element = useAttention(useRoute().query.letter === letter.letter, editing);
  const closed = letter.state === 'resolved' || letter.state === 'discarded';
  return (
    <div ref={element} className="integration-letter">
      <Diagnosis letter={letter} />
      {editing ? (
        <LetterEditor letter={letter} onClose={() => setEditing(false)} />
      ) : (
        <>
          {letter.body && (
            <JsonView text={letter.body} highlight={letter.state === 'parked' ? letter.pointer : undefined} label={t.message} />
          )}
          {!closed && <LetterActions letter={letter} onEdit={() => setEditing(true)} />}
        </>
      )}
      <Footer letter={letter} inTrace={inTrace} />
    </div>
  );
}

export function LetterPanel({ name, inTrace = false }: { name: LetterName; inTrace?: boolean }) {
  const t = useLetterTexts();
  const path = letterPath(name);
  const loaded = useApi<Letter>(path, { every: 2000, local: true });
  const shown = loaded.data;
  return (
    <Card
      title={t.letter}
      note={shown && `${documentOf(shown)} · ${t.origin(shown.direction, shown.type ?? '', shown.adapter)}`}
      of={loaded}
    >
      <Load of={loaded} missing={<Empty title={t.missing}>{t.missingHelp}</Empty>}>
        {(letter) => <LetterDetail key={letterPath(letter)} letter={letter} inTrace={inTrace} />}
      </Load>
    </Card>
  );
}
