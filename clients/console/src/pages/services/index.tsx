import { Badge, Card, Empty, Load, Page, Row, Stack, Status, Table, formatNumber, href, useRoute } from '../../kit';
import { useReads } from '../integration/api';
import { NodeLink } from '../integration/placement';
import { usePlanTexts } from '../integration/plan_texts';
import { PageFindings } from '../overview/findings';
import { ActorPage } from './actors';
import { RecentCrashes } from './crashes';
import { ServicePage } from './detail';
import { Lag, ServiceActions, ServiceState, loadServices } from './service';
import type { Service } from './service';
import { useTexts } from './texts';
import { SupervisionTree } from './tree';
import './services.css';

function State({ service }: { service: Service }) {
  const t = useTexts();
  const shared = usePlanTexts();
  return (
    <>
      <ServiceState state={service.state} detail={service.detail} />
      {service.mistakes?.map(({ node }) => (
        <div key={node}>
          <Status tone="critical">{shared.mistake(node)}</Status>
        </div>
      ))}
      {service.last_rejection && (
        <div>
          <Status tone="warning">{t.rejectedWrites}</Status>
        </div>
      )}
    </>
  );
}

function ServiceTable({ services, ofActors }: { services: Service[]; ofActors: boolean }) {
  const t = useTexts();
  return (
    <Table
      label={ofActors ? t.actorKinds : t.all}
      rows={services.filter(({ kind }) => (kind === 'actor') === ofActors)}
      rowKey={({ service }) => service}
      pageSize={50}
      empty={ofActors ? <Empty title={t.noActors}>{t.noActorsHelp}</Empty> : <Empty title={t.none}>{t.noneHelp}</Empty>}
      columns={[
        { title: ofActors ? t.actorKind : t.service, cell: ({ service }) => <a href={href(['services', service])}>{service}</a> },
        ...(ofActors ? [] : [{ title: t.kind, cell: ({ kind }: Service) => kind || '–' }]),
        { title: t.state, cell: (service) => <State service={service} /> },
        { title: t.placement, cell: ({ placement, node }) => (placement === 'each' ? t.everyNode : <NodeLink node={node} />) },
        { title: t.lag, numeric: true, cell: (service) => <Lag of={service} /> },
        {
          title: t.letters,
          numeric: true,
          cell: ({ service, dead_letters: count }) =>
            count ? (
              <a href={href(['services', service])}>
                <Badge tone="warning">{formatNumber(count)}</Badge>
              </a>
            ) : (
              '0'
            ),
        },
        {
          title: '',
          cell: (service) => (
            <Row>
              <ServiceActions service={service} small />
            </Row>
          ),
        },
      ]}
    />
  );
}

export default function ServicesPage() {
  const t = useTexts();
  const [name, key] = useRoute().parts;
  const loaded = useReads('services', loadServices, 3000);
  if (name && key) return <ActorPage key={`${name}/${key}`} kind={name} actorKey={key} services={loaded.data} />;
  if (name) return <ServicePage key={name} name={name} loaded={loaded} />;
  return (
    <Page title={t.title} subtitle={t.subtitle}>
      <Stack>
        <PageFindings page="services" />
        <SupervisionTree />
        <RecentCrashes />
        <Card title={t.actorKinds} of={loaded}>
          <Load of={loaded}>{(services) => <ServiceTable services={services} ofActors />}</Load>
        </Card>
        <Card title={t.all} of={loaded}>
          <Load of={loaded}>{(services) => <ServiceTable services={services} ofActors={false} />}</Load>
        </Card>
      </Stack>
    </Page>
  );
}
