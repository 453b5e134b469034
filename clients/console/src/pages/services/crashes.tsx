// The crashes among the node's recent events. Unlike the tree's counts, they remain after a service has moved.
import { Card, href, useApi } from '../../kit';
import { EventList, type Events } from '../overview/events';
import { useTexts } from '../overview/texts';
import { useTreeTexts } from './tree_texts';

const crashesShown = 5;

/** `service` selects the crashes of a service or kind of actors, with all its shards and children. `shard` selects one shard. */
export function RecentCrashes({ service, shard }: { service?: string; shard?: string }) {
  const t = useTreeTexts();
  const { allEvents } = useTexts();
  const events = useApi<Events>('v1/events?limit=1000', { every: 3000 });
  const isOwn = (name: string) => {
    const [owner = ''] = name.split('/');
    return shard === undefined ? service === undefined || owner.replace(/\.\d$/, '') === service : owner === shard;
  };
  const crashes = events.data?.events.filter(({ code, parameters }) => code.endsWith('_crashed') && isOwn(String(parameters.name)));
  if (!crashes?.length) return null;
  return (
    <Card title={t.crashes} of={events} actions={<a href={href(['overview', 'events'])}>{allEvents}</a>}>
      <EventList events={crashes.slice(0, crashesShown)} />
    </Card>
  );
}
