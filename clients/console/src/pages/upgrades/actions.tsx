// Starting, pausing, resuming, rolling back and finalizing an upgrade.
import { useState } from 'react';
import { Action, Message, Notice, type Plan, SelectField, TextField, get, ifMatch, send } from '../../kit';
import { type DryRun, Effects, type Wordings, wordingOf } from '../records/effects';
import { type NodeProgress, type Steering, type UpgradeProgress, openUpgrade } from './api';
import { type UpgradeParams, useTexts } from './texts';

const watchDefault = '45';
const watchMax = 86_400;

const compareReleases = (left: string, right: string) => left.localeCompare(right, 'en', { numeric: true });

async function planOf(path: string, wordings: Wordings<UpgradeParams>, body?: object): Promise<Plan> {
  const effects = await send<DryRun<UpgradeParams>>('POST', `${path}?dry_run=true`, { body });
  return { content: <Effects of={effects} wordings={wordings} />, condition: ifMatch(effects.etag) };
}

function Steer({ what, progress, kind }: { what: Steering; progress: UpgradeProgress; kind?: 'primary' | 'danger' }) {
  const t = useTexts();
  const { possible, reason } = progress.actions[what];
  const path = `v1/upgrade/${what}`;
  const [label, title, done] = t.steering[what];
  return (
    <Action
      label={label}
      title={title}
      role={what === 'finalize' ? 'admin' : 'operator'}
      route={`POST /${path}`}
      kind={possible ? kind : undefined}
      unavailable={possible ? undefined : reason ? wordingOf(t.reasons, reason) : t.reasons.no_upgrade()}
      command={['upgrade', what === 'back' ? 'rollback' : what]}
      plan={() => planOf(path, t.effects)}
      run={(key, _cancelled, headers) => send('POST', path, { key, headers })}
      done={done}
    />
  );
}

/** Finalizes a release that the nodes got by other means, such as a new container image. */
function RaiseVersion({ to }: { to: number }) {
  const t = useTexts();
  const [label, title, done] = t.steering.finalize;
  const plan = async (): Promise<Plan> => {
    const { version, obstacles } = await get<{ version: number; obstacles: string[] }>(`v1/cluster/version?to=${to}`);
    const content = (
      <>
        <p>{t.raisePlan(version, to)}</p>
        <Notice tone="warning">{t.raiseWarning}</Notice>
        {obstacles.map((obstacle) => <Notice key={obstacle} tone="critical"><span lang="en"><Message text={obstacle} /></span></Notice>)}
      </>
    );
    return { content, blocked: obstacles.length > 0 };
  };
  return (
    <Action
      label={label}
      title={title}
      role="admin"
      route="POST /v1/cluster/version"
      kind="primary"
      command={['upgrade', 'finalize']}
      plan={plan}
      run={(key) => send('POST', 'v1/cluster/version', { key, body: { to } })}
      done={done}
    />
  );
}

/** Returns the releases to offer, newest first. The node's plan says whether the cluster can go to one of them. */
function newerReleases(nodes: NodeProgress[]): string[] {
  const newer = nodes.flatMap(({ release, installed }) => installed.filter((other) => compareReleases(other, release) > 0));
  return [...new Set(newer)].sort(compareReleases).reverse();
}

function Start({ nodes }: { nodes: NodeProgress[] }) {
  const t = useTexts();
  const releases = newerReleases(nodes);
  const [chosen, setChosen] = useState<string>();
  const [watch, setWatch] = useState(watchDefault);
  const to = releases.find((release) => release === chosen) ?? releases[0] ?? '';
  const seconds = /^\s*\d+\s*$/.test(watch) && Number(watch) <= watchMax ? Number(watch) : undefined;
  const body = { to, watch_ms: 1000 * (seconds ?? 0) };
  return (
    <Action
      label={t.start}
      title={t.startTitle}
      role="operator"
      route="POST /v1/upgrade"
      kind={releases.length > 0 ? 'primary' : undefined}
      unavailable={releases.length > 0 ? undefined : t.noNewerRelease}
      invalid={seconds === undefined || to === ''}
      command={['upgrade', 'run', '--to', to, ...(watch === watchDefault ? [] : ['--watch', `${seconds ?? 0}s`])]}
      plan={() => planOf('v1/upgrade', t.effects, body)}
      run={(key, _cancelled, headers) => send('POST', 'v1/upgrade', { key, body, headers })}
      done={t.started}
    >
      <SelectField label={t.release} value={to} onChange={setChosen} options={releases.map((value) => ({ value, label: value }))} />
      <TextField label={t.watchSeconds} value={watch} onChange={setWatch} hint={seconds === undefined ? t.watchInvalid : t.watchHint} />
    </Action>
  );
}

export function Actions({ progress }: { progress: UpgradeProgress }) {
  const upgrade = openUpgrade(progress);
  if (!upgrade) {
    const to = progress.version_to_finalize;
    return <><Start nodes={progress.nodes} />{to !== null && <RaiseVersion to={to} />}</>;
  }
  const toggle = upgrade.paused ? 'resume' : 'pause';
  // If somebody else pauses first, the key closes an open dialog, which would otherwise turn into one for resuming.
  return (
    <>
      <Steer key={toggle} what={toggle} progress={progress} kind={upgrade.paused ? 'primary' : undefined} />
      <Steer what="back" progress={progress} kind="danger" />
      <Steer what="finalize" progress={progress} kind="primary" />
    </>
  );
}
