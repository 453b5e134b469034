// The load of the cluster or of one node over the last hour or day, with events marked.
import {
  Card, Chart, Grid, Load, type Loaded, type Mark, type Series, formatDuration, href, query, useApi, useRoute,
} from '../../kit';
import { type Events, useEventText } from './events';
import { useTexts } from './texts';

interface History {
  step_seconds: number;
  start: string | null;
  missing_nodes: number[];
  series: Record<string, (number | null)[] | undefined>;
}

interface Panel {
  title: string;
  /** The name of each line, and its series in the API. */
  lines: [name: string, series: string][];
  format?: (value: number) => string;
}

/** The events that explain a change in the load. Others would crowd the charts. */
const marked = /^(leader_|node_(unreachable|reachable)|drain_|upgrade_(started|completed|rolling_back))/;
const spanMinMs = 5 * 60_000;

function seriesOf(history: History, lines: Panel['lines']): Series[] {
  const start = Date.parse(history.start ?? '');
  return lines.map(([name, column]) => ({
    name,
    points: (history.series[column] ?? []).map((value, index) => [start + index * history.step_seconds * 1000, value]),
  }));
}

function PanelCard({ panel, history, marks }: { panel: Panel; history: Loaded<History>; marks?: Mark[] }) {
  const t = useTexts();
  const missing = history.data?.missing_nodes ?? [];
  const to = history.at ?? 0;
  return (
    <Card title={panel.title} note={missing.length > 0 && t.without(missing)} of={history}>
      <Load of={history}>
        {(data) => {
          const from = Math.min(Date.parse(data.start ?? '') || to, to - spanMinMs);
          return <Chart label={panel.title} series={seriesOf(data, panel.lines)} marks={marks} format={panel.format} from={from} to={to} />;
        }}
      </Load>
    </Card>
  );
}

export function LoadCharts({ events, node }: { events: Loaded<Events>; node?: number }) {
  const t = useTexts();
  const textOf = useEventText();
  const route = useRoute();
  const range = route.query.range === 'day' ? 'day' : 'hour';
  const history = useApi<History>(`v1/metrics/history${query({ range, node })}`, { every: range === 'day' ? 60_000 : 5000 });
  const marks = events.data?.events
    .filter((event) => marked.test(event.code))
    .map((event) => ({ at: Date.parse(event.time), label: textOf(event) }));
  const panels: Panel[] = [
    { title: t.requests, lines: [[t.reads, 'reads_per_second'], [t.writes, 'writes_per_second'], [t.errors, 'errors_per_second']] },
    { title: t.writeLatency, lines: [['p99', 'write_p99_ms'], ['p50', 'write_p50_ms']], format: formatDuration },
    { title: t.readLatency, lines: [['p99', 'read_p99_ms'], ['p50', 'read_p50_ms']], format: formatDuration },
    { title: t.flush, lines: [[t.slowest, 'flush_ms']], format: formatDuration },
  ];
  return (
    <div className="stack stack-tight">
      <nav className="ranges" aria-label={t.range}>
        {(['hour', 'day'] as const).map((name) => (
          <a key={name} href={href([route.page, ...route.parts], { range: name })} aria-current={name === range ? 'true' : undefined}>
            {t.ranges[name]}
          </a>
        ))}
      </nav>
      <Grid columns={2}>
        {panels.slice(0, node === undefined ? 2 : 4).map((panel, index) => (
          <PanelCard key={index} panel={panel} history={history} marks={marks} />
        ))}
      </Grid>
    </div>
  );
}
