// Chooses the time of a stock list: now, or the end of a month or a day.
import { useEffect, useState } from 'react';
import { Button, Form, type Parameters, SelectField, TextField, formatDate, localZone, lookup, now, useRoute } from '../../kit';
import { useTexts } from './texts';

const monthsOffered = 24;

/** Returns the parameters of both the address and the API. The zone is among them, so a shared address gives the same figures. */
export function useMoment(): { at?: string; zone?: string; basis?: string } {
  const { at, zone = localZone(), basis } = useRoute().query;
  return at ? { at, zone, basis } : {};
}

/** The columns with which a file of the past states its time and its basis. */
export function useMomentColumns(): { title: string; text: () => string }[] {
  const t = useTexts();
  const { at, zone = '', basis = 'business' } = useMoment();
  return at ? [{ title: t.asOf, text: () => t.endOf(at, zone) }, { title: t.basis, text: () => lookup(t.bases, basis) ?? basis }] : [];
}

export function MomentForm({ choose }: { choose: (changes: Parameters) => void }) {
  const t = useTexts();
  const { at = '', zone = localZone(), basis = 'business' } = useMoment();
  const [day, setDay] = useState(at);
  useEffect(() => setDay(at), [at]);
  const today = new Date(now());
  const yesterday = formatDate(new Date(today.getFullYear(), today.getMonth(), today.getDate() - 1));
  const monthBefore = (count: number) => formatDate(new Date(today.getFullYear(), today.getMonth() - count)).slice(0, 7);
  const months = new Set(Array.from({ length: monthsOffered }, (_, index) => monthBefore(index + 1)));
  if (/^\d{4}-\d\d$/.test(at)) months.add(at);
  const isDay = at !== '' && !months.has(at);
  const options = [
    { value: '', label: t.now },
    { value: isDay ? at : yesterday, label: t.endOfDay },
    ...[...months].map((value) => ({ value, label: t.endOfMonth(new Date(`${value}-01T12:00`)) })),
  ];
  const bases = Object.entries(t.bases).map(([value, label]) => ({ value, label }));
  return (
    <div className="filters">
      <Form onSubmit={() => choose({ at: day, zone })}>
        <SelectField label={t.asOf} value={at} options={options} onChange={(value) => choose({ at: value, zone: value && zone })} />
        {at !== '' && <SelectField label={t.basis} value={basis} options={bases} onChange={(value) => choose({ basis: value })} />}
        {isDay && <TextField type="date" label={t.day} value={day} onChange={setDay} />}
        {isDay && <Button submit>{t.show}</Button>}
      </Form>
    </div>
  );
}
