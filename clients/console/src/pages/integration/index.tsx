import { Page, Tabs, href, useRoute } from '../../kit';
import { AdapterPage } from './adapter';
import { isCounted, links, sum, useFlows, waitingIn } from './api';
import type { Flow } from './api';
import { FlowsView } from './flows';
import { LettersView } from './letters';
import { OperationsView } from './operations';
import { ReconciliationView } from './reconciliation';
import { useTexts } from './texts';
import { TracePage, TraceSearch } from './trace';
import './integration.css';

function TabbedPage({ view }: { view?: string }) {
  const t = useTexts();
  const flows = useFlows();
  const count = (of: (flow: Flow) => number | null | undefined) => sum(flows.data?.adapters ?? [], of) || undefined;
  const more = flows.data?.adapters.some((flow) => !isCounted(flow.out));
  const tabs = [
    { view: 'letters', label: t.letters, href: links.letters(), count: count((flow) => (flow.in?.parked ?? 0) + (flow.out?.parked ?? 0)) },
    { view: 'operations', label: t.operations, href: links.operations(), count: count((flow) => waitingIn(flow.out)), more },
    { view: 'reconciliation', label: t.reconciliation, href: links.reconciliation(), count: count((flow) => flow.discrepancies) },
  ].map((tab) => ({ ...tab, current: tab.view === view }));
  const isFirst = !tabs.some((tab) => tab.current);
  return (
    <Page title={t.title} subtitle={t.subtitle} actions={<TraceSearch />}>
      <Tabs label={t.views} items={[{ label: t.flows, href: href(['integration']), current: isFirst }, ...tabs]} />
      {isFirst && <FlowsView flows={flows} />}
      {view === 'letters' && <LettersView flows={flows} />}
      {view === 'operations' && <OperationsView flows={flows} />}
      {view === 'reconciliation' && <ReconciliationView flows={flows} />}
    </Page>
  );
}

export default function IntegrationPage() {
  const [view, name, tab] = useRoute().parts;
  if (view === 'trace' && name) return <TracePage key={name} number={name} />;
  if (view === 'adapters' && name) return <AdapterPage key={name} name={name} tab={tab} />;
  return <TabbedPage view={view} />;
}
