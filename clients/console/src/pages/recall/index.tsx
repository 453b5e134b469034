// #/recall?lot=<lot>&item=<item>: where a lot and its products went.
import { useState } from 'react';
import {
  Button, Card, Empty, Form, LinkButton, Load, Notice, Page, Row, TextField,
  href, now, refreshAll, setQuery, useMayTrace, useRoute, withoutSecrets,
} from '../../kit';
import { Gaps, useAnswer } from '../plant/answer';
import { nameOf } from '../plant/fields';
import type { Props, Recall } from './answer';
import { splitGaps } from './doubts';
import { Customers, Receipts, Remainders, Returns, Shipments, Stock, Totals } from './lists';
import { Path } from './path';
import { useTexts } from './texts';

function ItemChoice({ lot, recall: { requested = [] } }: Props) {
  const t = useTexts();
  if (requested.length < 2) return null;
  const buttons = requested.map(({ item }) => (
    item && <LinkButton key={item} href={href(['recall'], { lot, item })}>{t.only(item)}</LinkButton>
  ));
  return <Notice tone="neutral" actions={buttons}>{t.severalItems}</Notice>;
}

function Warnings({ recall }: { recall: Recall }) {
  const t = useTexts();
  const { marked, listed } = splitGaps(recall);
  return <Gaps gaps={listed} marked={marked} markedText={t.seeMarks} />;
}

function Lists(props: Props) {
  const t = useTexts();
  const { balanced, gaps, remainders = [] } = props.recall;
  return (
    <>
      {gaps.length + remainders.length === 0 && <Notice tone={balanced ? 'ok' : 'neutral'}>{balanced ? t.balanced : t.unbalanced}</Notice>}
      <ItemChoice {...props} />
      <Path {...props} />
      <Receipts {...props} />
      <Customers {...props} />
      <Totals {...props} />
      <Stock {...props} />
      <Remainders {...props} />
      <Returns {...props} />
      <Shipments {...props} />
    </>
  );
}

function UnknownLot({ lot, recall: { similar = [], gaps, names } }: Props) {
  const t = useTexts();
  if (similar.length === 0 && gaps.some(({ code }) => code === 'no_access')) return null;
  if (similar.length === 0) return <Card><Empty title={t.unknown(lot)}>{t.unknownAdvice}</Empty></Card>;
  const buttons = similar.map((one, index) => (
    <LinkButton key={index} href={href(['recall'], one)}>
      {[one.lot, one.item, nameOf(names, 'item', one.item)].filter(Boolean).join(' · ')}
    </LinkButton>
  ));
  return <Card><Empty title={t.inexact} action={<Row>{buttons}</Row>}>{t.inexactAdvice}</Empty></Card>;
}

function Result({ lot, item }: { lot: string; item: string }) {
  const loaded = useAnswer<Recall>('v1/recall', { lot, item: item || undefined });
  const View = loaded.data?.known ? Lists : UnknownLot;
  return (
    <Load of={loaded}>
      {(recall) => (
        <>
          <Warnings recall={recall} />
          <View lot={lot} recall={recall} at={loaded.at ?? now()} />
        </>
      )}
    </Load>
  );
}

function LotForm({ lot, item }: { lot: string; item: string }) {
  const t = useTexts();
  const [lotText, setLotText] = useState(lot);
  const [itemText, setItemText] = useState(item);
  const find = () => {
    if (lotText === lot && itemText === item) refreshAll();
    else setQuery({ lot: withoutSecrets(lotText.trim()), item: withoutSecrets(itemText.trim()) });
  };
  return (
    <Form onSubmit={find}>
      <TextField label={t.lot} value={lotText} onChange={setLotText} />
      <TextField label={t.item} value={itemText} onChange={setItemText} />
      <Button kind="primary" submit>{t.find}</Button>
    </Form>
  );
}

export default function RecallPage() {
  const t = useTexts();
  const { lot = '', item = '' } = useRoute().query;
  const trace = useMayTrace() && <LinkButton href={href(['integration', 'trace', lot])}>{t.trace}</LinkButton>;
  return (
    <Page title={t.title} subtitle={<span className="wide-only">{t.subtitle}</span>} actions={lot && trace}>
      <LotForm key={`${lot} ${item}`} lot={lot} item={item} />
      {lot ? <Result lot={lot} item={item} /> : <Card><Empty title={t.noLot} /></Card>}
    </Page>
  );
}
