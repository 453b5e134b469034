// What happened in the cluster, newest first.
import {
  Card, Empty, Icon, Load, type Loaded, Page, Pager, type Params, Time, type Tone, href, lookup, query, useApi, useLanguage, usePaging,
} from '../../kit';
import * as chinese from './chinese';
import { useTexts } from './texts';

export interface ClusterEvent {
  id: number;
  time: string;
  code: string;
  severity: string;
  parameters: Params;
  message: string;
}

export interface Events {
  node: number;
  recorded_since: string;
  next: string | number | null;
  events: ClusterEvent[];
}

export const useRecentEvents = () => useApi<Events>('v1/events?limit=100');

export function useEventText(): (event: ClusterEvent) => string {
  const language = useLanguage();
  return (event) => (language === 'zh' && chinese.fill(lookup(chinese.events, event.code), event.parameters)) || event.message;
}

export function EventList({ events }: { events: ClusterEvent[] }) {
  const t = useTexts();
  const textOf = useEventText();
  if (events.length === 0) return <Empty title={t.noEvents}>{t.noEventsAdvice}</Empty>;
  return (
    <ol className="events">
      {events.map((event) => {
        const tone = lookup<Tone>({ warning: 'warning', error: 'critical' }, event.severity);
        return (
          <li key={event.id}>
            <span className="muted"><Time at={event.time} /></span>
            <span className={tone && `status tone-${tone}`}>{tone && <Icon name={tone} />}<span>{textOf(event)}</span></span>
          </li>
        );
      })}
    </ol>
  );
}

export function RecentEvents({ events }: { events: Loaded<Events> }) {
  const t = useTexts();
  return (
    <Card title={t.recentEvents} of={events} actions={<a href={href(['overview', 'events'])}>{t.allEvents}</a>}>
      <Load of={events}>{(page) => <EventList events={page.events.slice(0, 5)} />}</Load>
    </Card>
  );
}

export function EventsPage() {
  const t = useTexts();
  const paging = usePaging();
  const events = useApi<Events>(`v1/events${query({ limit: 50, after: paging.after })}`);
  const scope = events.data && <>{t.eventsSince(events.data.node)} <Time at={events.data.recorded_since} /></>;
  return (
    <Page title={t.events} subtitle={scope} crumbs={[{ label: t.title, href: href(['overview']) }]}>
      <Card title={t.allEvents} of={events}>
        <Load of={events}>{(page) => <><EventList events={page.events} /><Pager paging={paging} next={page.next} /></>}</Load>
      </Card>
    </Page>
  );
}
