// What an operator does to a pair of regions. Pairing and removal need files on the hosts, so they are left to the tool.
import { useState } from 'react';
import { Action, CheckField, TextField, commandWords, url } from '../../kit';
import type { Paired } from './api';
import { steps } from './plan';
import { useTexts } from './texts';

const pauseSeconds = 600;

export function PauseOrResumeLink({ region }: { region: Paired }) {
  const t = useTexts();
  return region.link.state === 'paused' ? (
    <Action
      key="resume"
      label={t.resumeLink}
      title={t.resumeLink}
      role="operator"
      collection="*"
      small
      command={['region', 'link', 'resume']}
      done={t.linkResumed}
      {...steps('POST', 'v1/region/link/resume')}
    />
  ) : (
    <Action
      key="pause"
      label={t.pauseLink}
      title={t.pauseLink}
      role="operator"
      collection="*"
      small
      command={['region', 'link', 'pause', '--seconds', String(pauseSeconds)]}
      done={t.linkPaused}
      {...steps('POST', 'v1/region/link/pause', { seconds: pauseSeconds })}
    />
  );
}

function HandOver({ peer }: { peer: string }) {
  const t = useTexts();
  const [back, setBack] = useState(false);
  return (
    <Action
      label={t.handOver}
      title={t.handOverTitle(peer)}
      role="operator"
      collection="*"
      command={['region', 'hand-over', ...(back ? ['--back'] : [])]}
      done={t.handedOver(peer)}
      onOpen={() => setBack(false)}
      {...steps('POST', 'v1/region/hand-over', { back })}
    >
      <CheckField label={t.onlyBack(peer)} checked={back} onChange={setBack} />
    </Action>
  );
}

function TakeOver({ peer }: { peer: string }) {
  const t = useTexts();
  const [confirmed, setConfirmed] = useState(false);
  return (
    <Action
      label={t.takeOver}
      title={t.takeOverTitle(peer)}
      role="operator"
      collection="*"
      kind="danger"
      command={['region', 'take-over', '--peer-is-stopped']}
      done={t.tookOver}
      onOpen={() => setConfirmed(false)}
      {...steps('POST', 'v1/region/take-over', { peer_is_stopped: confirmed }, confirmed)}
    >
      <CheckField label={t.peerIsStopped(peer)} checked={confirmed} onChange={setConfirmed} />
    </Action>
  );
}

export function RegionActions({ region }: { region: Paired }) {
  const t = useTexts();
  return (
    <>
      <HandOver peer={region.peer.region} />
      <Action
        label={t.renew}
        title={t.renewTitle}
        role="operator"
        collection="*"
        command={['region', 'resume']}
        done={t.renewed}
        {...steps('POST', 'v1/region/resume')}
      />
      <TakeOver peer={region.peer.region} />
    </>
  );
}

export function MoveHome({ peer }: { peer: string }) {
  const t = useTexts();
  const [text, setText] = useState('');
  const collection = text.trim();
  return (
    <Action
      label={t.moveHome}
      title={t.moveHomeTitle(peer)}
      role="operator"
      small
      invalid={collection === ''}
      command={commandWords(['region', 'home'], [collection, peer], [])}
      done={t.homeMoved(collection, peer)}
      onOpen={() => setText('')}
      {...steps('PUT', url`v1/region/homes/${collection}`, { region: peer })}
    >
      <TextField label={t.collection} hint={t.moveHomeHint} value={text} onChange={setText} />
    </Action>
  );
}
