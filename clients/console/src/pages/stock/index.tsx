// #/stock/<ledger> and #/stock/<ledger>/entries
import { Card, Command, Empty, LinkButton, Load, Page, Tabs, href, useIdentity, useRoute } from '../../kit';
import { type Collection, useCollections } from '../records/api';
import { Balances } from './balances';
import { Entries } from './entries';
import { type Ledger, standardLedger, useLedgerTitle } from './ledger';
import { OnHand, holdsStock } from './on_hand';
import { PastEntries } from './past_entries';
import './stock.css';
import { useTexts } from './texts';

const example = '{"kind": "ledger", "ledger": {"dimensions": ["item", "location"]}}';

function ledgersIn(collections: Collection[]): Ledger[] {
  const rank = ({ name, managed }: Collection) => (name === standardLedger ? -1 : Number(managed));
  return [...collections]
    .sort((left, right) => rank(left) - rank(right))
    .flatMap(({ name, records, declaration: { ledger } }) => (ledger ? [{ name, entries: records, dimensions: ledger.dimensions }] : []));
}

function NoLedger({ others }: { others: boolean }) {
  const t = useTexts();
  const limited = useIdentity().collections !== null;
  if (!others && limited) return <Card><Empty title={t.noVisibleLedgers}>{t.noVisibleLedgersAdvice}</Empty></Card>;
  const declare = <Command words={['collection', 'declare', 'stock', example]} />;
  if (!others) return <Card><Empty title={t.noLedgers} action={declare}>{t.noLedgersAdvice}</Empty></Card>;
  return <Card><Empty title={t.noLedger} action={<LinkButton href={href(['stock'])}>{t.showLedgers}</LinkButton>} /></Card>;
}

export default function StockPage() {
  const t = useTexts();
  const { parts: [wanted, view], query: { at } } = useRoute();
  const titleOf = useLedgerTitle();
  const collections = useCollections();
  const ledgers = ledgersIn(collections.data ?? []);
  const ledger = wanted ? ledgers.find(({ name }) => name === wanted) : ledgers[0];
  if (ledger && view === 'entries') return at ? <PastEntries ledger={ledger} /> : <Entries ledger={ledger} />;
  const View = ledger && holdsStock(ledger) ? OnHand : Balances;
  const tabs = ledgers.map(({ name }) => ({ label: titleOf(name), href: href(['stock', name]), current: name === ledger?.name }));
  return (
    <Page title={t.title} subtitle={<span className="wide-only">{t.subtitle}</span>}>
      <Load of={collections}>
        {() => (
          <>
            {tabs.length > 1 && <Tabs label={t.ledgers} items={tabs} />}
            {ledger ? <View key={ledger.name} ledger={ledger} /> : <NoLedger others={ledgers.length > 0} />}
          </>
        )}
      </Load>
    </Page>
  );
}
