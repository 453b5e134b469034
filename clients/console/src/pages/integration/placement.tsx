// Pause, resume and move, which work in the same way for adapters and services.
import { useState } from 'react';
import type { ReactNode } from 'react';
import { Action, Muted, Notice, SelectField, Time, url } from '../../kit';
import { links } from './api';
import type { Placed } from './api';
import { planned } from './plan';
import { usePlanTexts } from './plan_texts';

const families = {
  adapter: { path: 'v1/adapters', command: 'flow', collection: 'hub-adapters' },
  service: { path: 'v1/services', command: 'service', collection: 'hub-services' },
};

interface Target {
  family: keyof typeof families;
  name: string;
  small?: boolean;
}

export function PauseOrResume({ family, name, small, paused }: Target & { paused: boolean }) {
  const t = usePlanTexts();
  const { path, command, collection } = families[family];
  const verb = paused ? 'resume' : 'pause';
  // The key closes an open dialog if somebody else changes the state, so that its button never does the opposite of its plan.
  return (
    <Action
      key={verb}
      label={t[verb]}
      title={paused ? t.resumeTitle(name) : t.pauseTitle(name)}
      role="operator"
      collection={collection}
      kind={paused ? 'primary' : undefined}
      small={small}
      command={[command, verb, name]}
      {...planned(path + url`/${name}/${verb}`)}
      done={paused ? t.resumed(name) : t.paused(name)}
    />
  );
}

export function Move({ family, name, small, placed, unavailable }: Target & { placed: Placed; unavailable?: string }) {
  const t = usePlanTexts();
  const { path, command, collection } = families[family];
  const [to, setTo] = useState(0);
  const options = placed.candidates.map(({ node, draining }) => ({
    value: String(node),
    label: draining ? t.draining(node) : t.node(node),
  }));
  return (
    <Action
      label={t.move}
      title={t.moveTitle(name)}
      role="operator"
      collection={collection}
      small={small}
      unavailable={unavailable ?? (options.length === 0 ? t.notDefined : undefined)}
      onOpen={() => setTo(placed.candidates.find(({ node, draining }) => node !== placed.node && !draining)?.node ?? 0)}
      command={[command, 'move', name, String(to)]}
      {...planned(path + url`/${name}/move`, { to })}
      done={t.moved(name, to)}
    >
      <SelectField
        label={t.target}
        value={String(to)}
        onChange={(value) => setTo(Number(value))}
        options={[...options, { value: '0', label: t.anyNode }]}
      />
    </Action>
  );
}

export function NodeLink({ node }: { node?: number | null }) {
  const t = usePlanTexts();
  return node ? (
    <a className="nowrap" href={links.node(node)}>
      {t.node(node)}
    </a>
  ) : (
    <Muted />
  );
}

export function usePlacementFacts(placed: Placed): [string, ReactNode][] {
  const t = usePlanTexts();
  const candidates = placed.candidates.map(({ node, draining }) => (draining ? t.draining(node) : t.node(node)));
  return [
    [t.runsOn, <NodeLink key="node" node={placed.node} />],
    [t.since, <Time key="since" at={placed.since} />],
    [t.target, placed.prefer ? t.node(placed.prefer) : t.anyNode],
    [t.canRunOn, candidates.join(' · ') || t.notDefined],
  ];
}

export function ConfigurationErrors({ placed }: { placed: Placed }) {
  const t = usePlanTexts();
  const nodesWith = new Map<string, number[]>();
  for (const { node, mistake } of placed.mistakes ?? []) nodesWith.set(mistake, [...(nodesWith.get(mistake) ?? []), node]);
  return (
    <>
      {[...nodesWith].map(([mistake, nodes]) => (
        <Notice key={mistake} tone="critical" title={t.mistake(...nodes)}>
          {mistake}
        </Notice>
      ))}
    </>
  );
}
