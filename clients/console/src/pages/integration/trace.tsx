// Answers "where is order 4711, and how do I fix it?" with a verdict, a timeline, and the dead letter that blocks the document.
import { useRef, useState } from 'react';
import { Button, Card, Empty, Form, Grid, LinkButton, Load, Notice, Page, Stack, TextField } from '../../kit';
import { href, lookup, navigate, query, useApi, useRoute } from '../../kit';
import type { Loaded, Tone } from '../../kit';
import { links, useFlows } from './api';
import type { LetterName, Trace } from './api';
import { FlowNotice, isPaused } from './flow_state';
import { LetterPanel } from './letter';
import { PauseOrResume } from './placement';
import { paramsOf } from './plan_texts';
import { useTexts } from './texts';
import { Timeline, actorLink, useWhy } from './timeline';
import { useTraceTexts } from './trace_texts';

const tones: Record<string, Tone> = { done: 'ok', in_progress: 'busy', blocked: 'warning', discarded: 'warning' };

export function TraceSearch({ number = '' }: { number?: string }) {
  const t = useTraceTexts();
  const [text, setText] = useState(number);
  const submit = () => {
    if (text.trim() !== '') navigate(links.trace(text.trim()));
  };
  return (
    <div className="integration-search">
      <Form onSubmit={submit}>
        <TextField label={t.search} placeholder={t.example} value={text} onChange={setText} />
        <Button submit>{t.trace}</Button>
      </Form>
    </div>
  );
}

function Verdict({ trace }: { trace: Trace }) {
  const t = useTraceTexts();
  const common = useTexts();
  const { code, params, text } = trace.verdict;
  const param = paramsOf(params, t.separator);
  const [adapter, kind] = [param('adapter'), param('actor_kind')];
  const why = useWhy(kind !== '')(param('why'));
  const actor = actorLink(kind, param('actor'), param('place'));
  const actions = (kind !== '' || (param('why') !== '' && code !== 'replaying')) && (
    <>
      <LinkButton href={kind ? actor.href : links.adapter(adapter)}>{kind ? t.openActor(actor.name) : t.openAdapter(adapter)}</LinkButton>
      {isPaused(param('why')) && <PauseOrResume family={kind ? 'service' : 'adapter'} name={kind || adapter} paused />}
    </>
  );
  // Nothing waits in these cases, but nothing has arrived anywhere either.
  const tone = code === 'left_out' || code === 'no_actor' ? 'neutral' : lookup(tones, trace.status);
  return (
    <div className="integration-verdict" aria-live="polite">
      <Notice
        tone={tone ?? 'unknown'}
        title={lookup(t.verdicts, code)?.(param, trace.key) ?? text}
        actions={actions}
      >
        {code === 'outcome_unknown' ? common.unknownHelp : (lookup(t.advice, code) ?? why)}
      </Notice>
    </div>
  );
}

/** The letter in the address, or else the one that blocks the document. It stays open after it is resolved, to show the result. */
function useOpenLetter(trace: Trace): LetterName | undefined {
  const asked = useRoute().query;
  const blocking = useRef<LetterName>();
  const { adapter, letter } = trace.verdict.params;
  if (adapter && typeof adapter === 'string' && typeof letter === 'string') blocking.current = { adapter, letter };
  return asked.adapter && asked.letter ? { adapter: asked.adapter, letter: asked.letter } : blocking.current;
}

function TraceView({ trace, loaded }: { trace: Trace; loaded: Loaded<Trace> }) {
  const t = useTraceTexts();
  const letter = useOpenLetter(trace);
  const timeline = (
    <Card title={t.timeline} of={loaded}>
      <Timeline steps={trace.steps} number={trace.key} open={letter} />
      {!trace.complete && <Notice tone="unknown">{t.incomplete}</Notice>}
    </Card>
  );
  return (
    <Stack>
      <Verdict trace={trace} />
      {letter ? (
        <Grid columns={2}>
          {timeline}
          <LetterPanel name={letter} inTrace />
        </Grid>
      ) : (
        timeline
      )}
    </Stack>
  );
}

function NoTrace({ number }: { number: string }) {
  const t = useTraceTexts();
  const stopped = useFlows().data?.adapters.filter((flow) => flow.in && flow.state !== 'running') ?? [];
  return (
    <Stack>
      <Card>
        <Empty title={t.notFound(number)} action={<LinkButton href={href(['search'], { q: number })}>{t.searchRecords}</LinkButton>}>
          {t.notFoundHelp}
        </Empty>
      </Card>
      {stopped.length > 0 && <p>{t.stoppedAdapters}</p>}
      {stopped.map((flow) => (
        <FlowNotice key={flow.adapter} flow={flow} resume />
      ))}
    </Stack>
  );
}

export function TracePage({ number }: { number: string }) {
  const t = useTraceTexts();
  const common = useTexts();
  const loaded = useApi<Trace>('v1/trace/-/summary' + query({ key: number }), { every: 3000, local: true });
  return (
    <Page title={t.title(number)} crumbs={[{ label: common.title, href: href(['integration']) }]} actions={<TraceSearch number={number} />}>
      <Load of={loaded} missing={<NoTrace number={number} />}>
        {(trace) => <TraceView trace={trace} loaded={loaded} />}
      </Load>
    </Page>
  );
}
