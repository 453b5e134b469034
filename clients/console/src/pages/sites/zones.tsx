// The zones that this cluster spans, and the links between them.
import { Badge, Card, Duration, Empty, Grid, Load, Message, Row, Status, Table, type Tone, href, lookup, useApi } from '../../kit';
import type { Zone, Zones } from './api';
import { useTexts } from './texts';

const tones: Record<string, Tone> = { ready: 'ok', degraded: 'warning', isolated: 'busy', down: 'critical' };

function NodeLinks({ ids }: { ids: number[] }) {
  const t = useTexts();
  return <Row>{ids.map((id) => <a key={id} className="nowrap" href={href(['nodes', id])}>{t.node(id)}</a>)}</Row>;
}

function Survival({ zone }: { zone: Zone }) {
  const t = useTexts();
  if (!zone.layout_survives_loss) return <Status tone="warning">{t.holdsMajority}</Status>;
  return zone.survives_loss_now ? <Status tone="ok">{t.survives}</Status> : <Status tone="warning">{t.notNow}</Status>;
}

function Layout({ layout }: { layout: Zones }) {
  const t = useTexts();
  return (
    <>
      <Grid columns="wide-narrow">
        <Table
          label={t.zones}
          rows={layout.zones}
          rowKey={(zone) => zone.name}
          columns={[
            { title: t.zone, cell: (zone) => <>{zone.name} {zone.has_leader && <Badge tone="busy">Leader</Badge>}</> },
            {
              title: t.state,
              cell: ({ state }) => <Status tone={lookup(tones, state) ?? 'unknown'}>{lookup(t.zoneStates, state) ?? state}</Status>,
            },
            { title: t.nodes, cell: (zone) => <NodeLinks ids={zone.nodes} /> },
            { title: t.votersReady, cell: (zone) => `${zone.voters_ready} / ${zone.voters}`, numeric: true, secondary: true },
            { title: t.ifLost, cell: (zone) => <Survival zone={zone} /> },
          ]}
        />
        {layout.links.length > 0 && (
          <Table
            label={t.zoneLinks}
            rows={layout.links}
            rowKey={(link) => link.zones.join(' ')}
            columns={[
              { title: t.link, cell: (link) => link.zones.join(' – ') },
              {
                title: t.roundTrip,
                cell: (link) => (link.connected ? <Duration ms={link.rtt_ms} /> : <Status tone="critical">{t.noLink}</Status>),
              },
            ]}
          />
        )}
      </Grid>
      {layout.unlabelled.length > 0 && <Row><Status tone="warning">{t.unlabelled}</Status><NodeLinks ids={layout.unlabelled} /></Row>}
      {layout.unknown.length > 0 && <Row><Status tone="unknown">{t.zoneUnknown}</Status><NodeLinks ids={layout.unknown} /></Row>}
    </>
  );
}

export function ZonesCard() {
  const t = useTexts();
  const zones = useApi<Zones>('v1/zones', { every: 2000 });
  const none = <Empty title={t.noZones}><Message text={t.noZonesAdvice} /></Empty>;
  return (
    <Card title={t.zones} note={zones.data?.zones.length ? t.quorum(zones.data.quorum, zones.data.voters) : undefined} of={zones}>
      <Load of={zones}>{(layout) => (layout.zones.length === 0 ? none : <Layout layout={layout} />)}</Load>
    </Card>
  );
}
