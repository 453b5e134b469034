// Tells an operator at a glance whether the plant is safe, and what to do if it is not.
import './overview.css';
import { Stack, useRoute, useTitle } from '../../kit';
import { useFlows } from '../integration/api';
import { LoadCharts } from './charts';
import { EventsPage, RecentEvents, useRecentEvents } from './events';
import { Figures } from './figures';
import { MoreFindings, Verdict } from './findings';
import { Plant } from './plant';
import { useTexts } from './texts';

function Summary() {
  const events = useRecentEvents();
  const flows = useFlows();
  useTitle(useTexts().title);
  return (
    <Stack>
      <Verdict />
      <Plant flows={flows} />
      <MoreFindings />
      <Figures flows={flows} />
      <RecentEvents events={events} />
      <LoadCharts events={events} />
    </Stack>
  );
}

export default function OverviewPage() {
  return useRoute().parts[0] === 'events' ? <EventsPage /> : <Summary />;
}
