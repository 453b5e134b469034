// The two regions, the link between them, and their homes.
import {
  Ago, Badge, Card, Disclosure, Duration, Facts, Grid, type Loaded, Message, Mono, Muted, Notice, Status, Table, Time, type Tone, href,
  lookup, useLanguage, useTone,
} from '../../kit';
import { fill, findings } from '../overview/chinese';
import { MoveHome, PauseOrResumeLink } from './actions';
import type { Paired } from './api';
import * as chinese from './chinese';
import { Translated } from './plan';
import { useTexts } from './texts';

interface Props {
  region: Paired;
  of: Loaded<unknown>;
}

const linkTones: Record<string, Tone> = { up: 'ok', waiting: 'busy', paused: 'warning', down: 'critical', stopped: 'critical' };
const arbiterTones: Record<string, Tone> = { ready: 'ok', waiting: 'busy', failing: 'warning', marked_lost: 'critical' };

function Problem({ problem }: { problem: Paired['problems'][number] }) {
  const t = useTexts();
  const templates = useLanguage() === 'zh' ? lookup(findings, problem.code) : undefined;
  const [found, , fix] = templates?.map((template) => fill(template, problem.params)) ?? [];
  const english = (text: string) => <p className="sentence" lang="en"><Message text={text} /></p>;
  if (!found || !fix) return <Notice tone={problem.severity}><strong>{english(problem.text)}</strong>{english(problem.mend)}</Notice>;
  return (
    <Notice tone={problem.severity} title={found}>
      <p><Message text={fix} /></p>
      <Disclosure summary={t.original}>{english(problem.text)}{english(problem.mend)}</Disclosure>
    </Notice>
  );
}

function Site({ name, role, primary }: { name: string; role: string; primary: boolean }) {
  const t = useTexts();
  return (
    <div className="sites-site" role="group" aria-label={role}>
      <span className="muted">{role}</span>
      <strong>{name}</strong>
      <Badge tone={primary ? 'busy' : 'neutral'}>{primary ? t.primary : t.secondary}</Badge>
    </div>
  );
}

function Pair({ region }: { region: Paired }) {
  const t = useTexts();
  const { link, peer } = region;
  const tone = useTone(lookup(linkTones, link.state) ?? 'unknown');
  return (
    <div className="sites-pair">
      <Site name={region.region} role={t.thisRegion} primary={region.is_primary} />
      <div className="sites-link" data-tone={tone} role="group" aria-label={t.link}>
        <Status tone={tone}>{lookup(t.linkStates, link.state) ?? link.state}</Status>
        <hr />
        <div className="muted">{link.reason ? <Translated sentence={link.reason} templates={chinese.linkReasons} /> : t.bothWays}</div>
      </div>
      <Site name={peer.region} role={t.peerRegion} primary={!region.is_primary} />
    </div>
  );
}

function Arbiter({ arbiter }: Pick<Paired, 'arbiter'>) {
  const t = useTexts();
  if (!arbiter) return <Muted>{t.noArbiter}</Muted>;
  return (
    <>
      <Status tone={lookup(arbiterTones, arbiter.state) ?? 'unknown'}>{lookup(t.arbiterStates, arbiter.state) ?? arbiter.state}</Status>
      {arbiter.reason && <Translated sentence={arbiter.reason} templates={chinese.arbiterReasons} />}
    </>
  );
}

function Link({ region, of }: Props) {
  const t = useTexts();
  const { link, peer, lease, take_over: takeOver } = region;
  return (
    <Card title={t.regions} of={of} actions={<PauseOrResumeLink region={region} />}>
      <Pair region={region} />
      <Grid columns={2}>
        <Facts
          items={[
            [t.lag, <Duration ms={link.lag_ms} />],
            [t.unacknowledged, <Duration ms={link.unacknowledged_ms} />],
            [t.lastPage, <Ago at={peer.last_page} />],
            [t.clockOffset, <Duration ms={peer.clock_offset_ms} />],
          ]}
        />
        <Facts
          items={[
            [t.lease, <Status tone={lease.valid ? 'ok' : 'warning'}>{lease.valid ? t.valid : t.expired}</Status>],
            [t.hold, <Duration ms={region.hold.remaining_ms} />],
            [t.arbiter, <Arbiter arbiter={region.arbiter} />],
            [t.lastTakeOver, takeOver && <><Time at={takeOver.time} /> {!takeOver.acknowledged && <Muted>{t.peerUnaware}</Muted>}</>],
          ]}
        />
      </Grid>
    </Card>
  );
}

function Homes({ region }: { region: Paired }) {
  const t = useTexts();
  const name = (collection: string | null) =>
    collection === null ? t.defaultHome : <a href={href(['records', collection])}><Mono>{collection}</Mono></a>;
  return (
    <Card title={t.homes} note={t.homesNote} actions={<MoveHome peer={region.peer.region} />}>
      <Table
        label={t.homes}
        rows={region.homes}
        rowKey={(home) => home.collection ?? ''}
        columns={[
          { title: t.collection, cell: (home) => name(home.collection) },
          { title: t.belongsTo, cell: (home) => home.home },
          { title: t.heldBy, cell: (home) => home.holder },
        ]}
      />
    </Card>
  );
}

export function Regions({ region, of }: Props) {
  return (
    <>
      {region.problems.map((problem) => <Problem key={problem.code} problem={problem} />)}
      <Link region={region} of={of} />
      <Homes region={region} />
    </>
  );
}
