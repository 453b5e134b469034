// The state of the upgrade in one sentence, and its phases.
import { Ago, Card, Icon, Message, Notice, Progress, type Tone, formatDuration, lookup, useTone } from '../../kit';
import { wordingOf } from '../records/effects';
import { type Upgrade, type UpgradeProgress, openUpgrade } from './api';
import { useTexts } from './texts';

type Texts = ReturnType<typeof useTexts>;

const questionTones: Record<string, Tone> = { finalize: 'ok', rollback_blocked: 'critical' };
const stateTones: Record<string, Tone> = { idle: 'neutral', running: 'busy', done: 'ok', rolled_back: 'neutral' };

function sentenceOf(t: Texts, progress: UpgradeProgress): [title: string, advice?: string] {
  const { upgrade, outcome, nodes } = progress;
  const releases = [...new Set(nodes.map((node) => node.release).filter(Boolean))];
  const howTo = nodes.some((node) => node.installed.length === 0) ? t.noStarterAdvice : t.idleAdvice;
  if (!upgrade) return [releases.length > 0 ? t.idle(releases) : t.noUpgrade, howTo];
  const { from, to, state, paused, why } = upgrade;
  if (outcome === 'done') return [t.finished(from, to)];
  if (!openUpgrade(progress)) return [t.rolledBack(from, to), why && t.because(why)];
  if (state === 'returning') return [t.rollingBack(from), why && t.because(why)];
  if (paused) return [t.paused(from, to), why];
  if (state === 'soaking') return [t.soaking(to), t.questions.finalize()];
  return [t.upgrading(from, to), why ? t.waits(why) : lookup(t.phaseNotes, state)];
}

export function Headline({ progress }: { progress: UpgradeProgress }) {
  const t = useTexts();
  const { question, state } = progress;
  const [title, advice = ''] = sentenceOf(t, progress);
  const tone = question ? lookup(questionTones, question.code) ?? 'warning' : lookup(stateTones, state) ?? 'unknown';
  return (
    <div className="upgrades-headline">
      <Notice tone={tone} title={title}><Message text={question ? wordingOf(t.questions, question) : advice} /></Notice>
    </div>
  );
}

function Phase({ label, tone, current }: { label: string; tone: Tone | undefined; current: boolean }) {
  const shown = useTone(tone ?? 'neutral');
  return (
    <li className={`upgrades-${tone ? shown : 'ahead'}`} aria-current={current ? 'step' : undefined}>
      {tone && <Icon name={shown} />}
      {label}
    </li>
  );
}

function PhaseList({ upgrade: { state, paused, rehearse } }: { upgrade: Upgrade }) {
  const t = useTexts();
  const preparations = [...(rehearse || state === 'rehearsing' ? ['rehearsing'] : []), ...(state === 'lowering' ? ['lowering'] : [])];
  const phases = ['checking', ...preparations, 'moving', 'soaking', 'finalizing'];
  const current = state === 'ended' ? phases.length : phases.indexOf(state);
  const toneAt = (index: number): Tone | undefined => (index < current ? 'ok' : index > current ? undefined : paused ? 'warning' : 'busy');
  return (
    <ol className="upgrades-phases" aria-label={t.phases}>
      {phases.map((phase, index) => (
        <Phase key={phase} label={lookup(t.phaseNames, phase) ?? phase} tone={toneAt(index)} current={index === current} />
      ))}
    </ol>
  );
}

export function Phases({ progress: { nodes, outcome }, upgrade }: { progress: UpgradeProgress; upgrade: Upgrade }) {
  const t = useTexts();
  const { from, to, state, order } = upgrade;
  const goesBack = state === 'returning' || outcome === 'rolled_back';
  const target = goesBack ? from : to;
  const arrived = nodes.filter(({ node, release }) => order.includes(node) && release === target).length;
  const count = t.nodesOn(arrived, order.length, target);
  return (
    <Card title={state === 'ended' ? t.lastUpgrade : t.progress} note={`${from} → ${to}`}>
      {!goesBack && <PhaseList upgrade={upgrade} />}
      {state === 'returning' && <Progress value={arrived} max={order.length} label={count} tone="warning" />}
      <dl className="upgrades-facts">
        <div><dt>{t.nodes}</dt><dd>{count}</dd></div>
        <div><dt>{state === 'ended' ? t.ended : t.stepBegan}</dt><dd><Ago at={upgrade.since} /></dd></div>
        <div><dt>{t.watch}</dt><dd>{formatDuration(upgrade.watch_ms)}</dd></div>
        {upgrade.asked_by && <div><dt>{t.startedBy}</dt><dd><bdi>{upgrade.asked_by}</bdi></dd></div>}
      </dl>
      {upgrade.rehearsal_note && state !== 'ended' && <p className="muted">{t.rehearsalNote(upgrade.rehearsal_note)}</p>}
    </Card>
  );
}
