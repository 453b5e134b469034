// Scheduled restore drills and their evidence.
import type { ReactNode } from 'react';
import {
  Card, Command, Duration, Empty, Grid, Load, type Loaded, Mono, Muted, Notice, Row, Status, Table, Time,
  formatNumber, href, millisecondsOf, useRoute,
} from '../../kit';
import type { DrillResult, DrillService, Evidence } from './api';
import { ServiceState } from './service';
import { useTexts } from './texts';

type Result = DrillResult & { service: string };

const idOf = ({ service, at }: Result) => `${service}@${at}`;

function EvidenceTable({ result: { newest, moment } }: { result: Result }) {
  const t = useTexts();
  const facts: [string, (evidence: Evidence) => ReactNode][] = [
    [t.startedFrom, ({ set }) => <Mono>{set}</Mono>],
    [t.logEntry, ({ entry }) => entry],
    [t.lastWrite, ({ last_write: at }) => <Time at={at} />],
    [t.records, ({ records }) => formatNumber(records)],
    [t.stateHash, ({ state_hash: hash }) => <Mono>{hash}</Mono>],
    [t.duration, ({ seconds }) => <Duration ms={1000 * seconds} />],
  ];
  const column = (title: string, evidence: Evidence | undefined) => ({
    title,
    cell: ([, show]: (typeof facts)[number]) => (evidence ? <div className="backups-fact">{show(evidence)}</div> : <Muted />),
  });
  return (
    <Table
      label={t.evidence}
      rows={facts}
      rowKey={([label]) => label}
      columns={[
        { title: t.restored, phone: 'title', cell: ([label]) => <span className="muted nowrap">{label}</span> },
        column(t.latestState, newest),
        column(t.randomPoint, moment),
      ]}
    />
  );
}

function EvidenceCard({ result }: { result: Result }) {
  const t = useTexts();
  return (
    <Card title={t.evidence} note={<Time at={result.at} />}>
      {result.passed && <p>{t.passedMeans}</p>}
      {!result.passed && <Notice tone="critical" title={t.drillFailed}><span lang="en">{result.problem}</span></Notice>}
      {(result.newest ?? result.moment) && <EvidenceTable result={result} />}
    </Card>
  );
}

function Results({ services, results, selected }: { services: DrillService[]; results: Result[]; selected: Result | undefined }) {
  const t = useTexts();
  const { query } = useRoute();
  if (services.length === 0) {
    const command = <Command words={['drill', 'site', '--from', 'REPOSITORY', '--identity', 'recovery.key']} />;
    return <Empty title={t.noDrills} action={command}>{t.noDrillsAdvice}</Empty>;
  }
  return (
    <>
      {services.map((service) => (
        <Row key={service.service}>
          <Mono>{service.service}</Mono>
          <ServiceState {...service} />
          {service.next && <Muted>{t.nextDrill} <Time at={service.next} /></Muted>}
        </Row>
      ))}
      <Table
        label={t.drills}
        rows={results}
        pageSize={5}
        rowKey={idOf}
        selected={(row) => row === selected}
        empty={<Empty title={t.noResults}>{t.noResultsAdvice}</Empty>}
        columns={[
          { title: t.time, cell: (row) => <a href={href(['backups'], { ...query, drill: idOf(row) })}><Time at={row.at} /></a> },
          ...(services.length > 1 ? [{ title: t.service, cell: (row: Result) => <Mono>{row.service}</Mono> }] : []),
          { title: t.result, cell: (row) => <Status tone={row.passed ? 'ok' : 'critical'}>{row.passed ? t.passed : t.failed}</Status> },
        ]}
      />
    </>
  );
}

export function Drills({ drills }: { drills: Loaded<{ drills: DrillService[] }> }) {
  const t = useTexts();
  const wanted = useRoute().query.drill;
  const services = drills.data?.drills ?? [];
  const results = services
    .flatMap(({ service, last, history }) => (history?.length ? history : last ? [last] : []).map((result) => ({ ...result, service })))
    .sort((left, right) => millisecondsOf(right.at) - millisecondsOf(left.at));
  const selected = results.find((result) => idOf(result) === wanted) ?? results[0];
  const list = (
    <Card title={t.drills} of={drills}>
      <Load of={drills}>{() => <Results services={services} results={results} selected={selected} />}</Load>
    </Card>
  );
  return selected ? <Grid columns="narrow-wide">{list}<EvidenceCard result={selected} /></Grid> : list;
}
