// The backups in a repository, whether they could be read back, and the restore points that are lost.
import { useState } from 'react';
import { Action, Ago, Card, Empty, Mono, Muted, Notice, Status, Table, Time, formatBytes, send, url } from '../../kit';
import type { BackupSet, DrillService, Repository } from './api';
import { useTexts } from './texts';

type Loss = NonNullable<Repository['lost_restore_points']>[number];

function Periods({ losses }: { losses: Loss[] }) {
  return <>{losses.map(({ from, until }) => <div key={`${from} ${until}`}><Time at={from} /> – <Time at={until} /></div>)}</>;
}

export function Losses({ repository: { service, lost_restore_points: losses = [] } }: { repository: Repository }) {
  const t = useTexts();
  // A loss that is found while the dialog is open must not be acknowledged unseen.
  const [shown, setShown] = useState<Loss[]>([]);
  if (losses.length === 0) return null;
  const body = { number: Math.max(...shown.map((loss) => loss.number)) };
  const action = (
    <Action
      small
      label={t.acknowledge}
      title={t.acknowledgeTitle}
      role="operator"
      route="POST /v1/backups/{service}/acknowledge"
      command={['backup', 'acknowledge', service]}
      onOpen={() => setShown(losses)}
      run={(key) => send('POST', url`v1/backups/${service}/acknowledge`, { key, body })}
      done={t.acknowledged}
    >
      <Periods losses={shown} />
      <p>{t.acknowledgeMeans}</p>
    </Action>
  );
  return <Notice tone="warning" title={t.losses} actions={action}><Periods losses={losses} />{t.lossesAdvice}</Notice>;
}

/** Without `set`, it verifies all backups. */
function Verify({ service, set }: { service: string; set?: string }) {
  const t = useTexts();
  return (
    <Action
      small
      label={set ? t.verify : t.verifyAll}
      title={t.verifyTitle(service)}
      role="operator"
      route="POST /v1/backups/{service}/verify"
      command={['backup', 'reread', service, ...(set ? ['--backup', set] : [])]}
      run={(key) => send('POST', url`v1/backups/${service}/verify`, { key, body: { set } })}
      done={t.verifyRequested}
    >
      <p>{t.verifyMeans(!set)}</p>
    </Action>
  );
}

function Check({ set, isDrilled }: { set: BackupSet; isDrilled: boolean }) {
  const t = useTexts();
  const when = set.verified_at && <div className="muted"><Ago at={set.verified_at} /></div>;
  if (set.damage ?? set.damaged_log) return <><Status tone="critical">{set.damage ? t.damaged : t.damagedLog}</Status>{when}</>;
  if (!when) return <Status tone="unknown">{t.notVerified}</Status>;
  const status = set.unchecked_log ? <Status tone="unknown">{t.partlyVerified}</Status> : <Status tone="ok">{t.verified}</Status>;
  return <>{status}{when}{isDrilled && <div className="muted">{t.drilled}</div>}</>;
}

function Name({ set: { set, damage, damaged_log: log, unchecked_log: unchecked } }: { set: BackupSet }) {
  const t = useTexts();
  const detail = damage ?? log?.join(', ');
  if (!detail && unchecked) return <><Mono>{set}</Mono><div className="muted">{t.uncheckedLog(unchecked)}</div></>;
  return <><Mono>{set}</Mono>{detail && <div className="muted backups-damage" lang="en">{detail}</div>}</>;
}

/** Only a successful listing proves that a repository is empty. */
export function NoBackups({ repository, title }: { repository: Repository; title: string }) {
  const t = useTexts();
  const known = repository.listed_at && !repository.listing_problem;
  return known ? <Empty title={title}>{t.noSetsAdvice}</Empty> : <Empty title={t.notListed}>{t.notListedAdvice}</Empty>;
}

export function Sets({ repository, drills }: { repository: Repository; drills: DrillService[] }) {
  const t = useTexts();
  const { service, sets, sets_total: total } = repository;
  const passed = drills.flatMap(({ history = [] }) => history).filter((result) => result.passed);
  const drilled = new Set(passed.flatMap(({ newest, moment }) => [newest?.set, moment?.set]));
  const actions = sets.length > 0 && (
    <>
      {repository.verifying && <Status tone="busy">{t.verifying}</Status>}
      <Verify service={service} />
    </>
  );
  return (
    <Card title={t.sets} note={total > sets.length && t.newestOf(sets.length, total)} actions={actions}>
      <Table
        label={t.sets}
        rows={sets}
        pageSize={5}
        rowKey={(row) => row.set}
        empty={<NoBackups repository={repository} title={t.noSets} />}
        columns={[
          { title: t.time, cell: (row) => <Time at={row.at} />, phone: 'title' },
          { title: t.check, cell: (row) => <div className="nowrap"><Check set={row} isDrilled={drilled.has(row.set)} /></div> },
          { title: t.kind, cell: (row) => <span className="nowrap">{t.shortKinds[row.kind]}</span> },
          { title: t.name, cell: (row) => <Name set={row} />, phone: 'line' },
          { title: t.size, cell: (row) => (row.bytes === undefined ? <Muted /> : formatBytes(row.bytes)), numeric: true },
          { title: '', cell: (row) => <Verify service={service} set={row.set} /> },
        ]}
      />
      <p className="muted">{t.ownSetsOnly}</p>
    </Card>
  );
}
