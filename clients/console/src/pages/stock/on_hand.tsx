// The stock in the plant's own locations, now or in the past.
import {
  Button, Card, CheckField, Download, Empty, FoldedFilters, LinkButton, Load, Table,
  formatDateTime, href, lookup, now, toCsv, useRoute,
} from '../../kit';
import { type Answer, Gaps, SearchInstead, useAnswer, useGapLines } from '../plant/answer';
import { type Field, type Names, columnOf, nameOf, quantityField, useStandardFields, withNames } from '../plant/fields';
import { usePlantTexts } from '../plant/texts';
import { type Balance, type Ledger, apiFilters, useLedgerTitle } from './ledger';
import { MomentForm, useMoment, useMomentColumns } from './moment';
import {
  EntriesButton, type Selection, SelectionForm, addressOf, positionOf, useDimensionField, useDraft, useSelection,
} from './selection';
import { useTexts } from './texts';

interface Stock extends Answer<Balance> {
  /** The number of counted entries that were posted after the chosen time. */
  late?: number;
  /** The number of entries that have only a posting time. */
  undated?: number;
}

const usual = ['item', 'location'];
const outside = ['supplier', 'customer', 'production', 'loss', 'transit'];

export const holdsStock = ({ dimensions }: Ledger) => usual.every((name) => dimensions.includes(name));
const isLocated = ({ by }: Selection) => by.includes('location');
const hasUnits = ({ dimensions }: Ledger) => dimensions.includes('unit');

function useFields(selection: Selection, quantityTitle: string, names: Names): Field<Balance>[] {
  const t = useTexts();
  const titles = usePlantTexts().names;
  const { unit } = useStandardFields();
  const dimension = useDimensionField(selection);
  const withName = (name: string): Field<Balance> => ({
    ...dimension(name),
    name: name === 'item' || name === 'location' ? { title: titles[name], text: (row) => nameOf(names, name, row[name]) } : undefined,
  });
  const type = { title: t.locationType, text: ({ location_type: code }: Balance) => lookup(t.locationTypes, code) ?? code };
  return [
    ...selection.by.filter((name) => name !== 'unit').map(withName),
    ...(isLocated(selection) ? [{ ...type, secondary: true }] : []),
    { ...quantityField(quantityTitle, 'quantity'), phone: 'figure' },
    ...(hasUnits(selection.ledger) ? [{ ...unit, phone: 'figure' as const }] : []),
  ];
}

function Choices({ selection }: { selection: Selection }) {
  const t = useTexts();
  const { ledger, filters, rest } = selection;
  const form = useDraft(selection);
  const option = (name: string, value: string, label: string) => (
    <CheckField label={label} checked={rest[name] === value} onChange={(on) => form.choose({ [name]: on ? value : undefined })} />
  );
  return (
    <FoldedFilters chosen={filters.map(([, value]) => value)}>
      <MomentForm choose={form.choose} />
      <SelectionForm selection={selection} form={form} dimensions={ledger.dimensions.filter((name) => name !== 'unit')}>
        {hasUnits(ledger) && option('units', 'base', t.baseUnits)}
        {isLocated(selection) && option('all', 'true', t.allLocations)}
      </SelectionForm>
    </FoldedFilters>
  );
}

/** A total leads to its locations, and the stock of a location leads to its entries in all units. */
function Details({ selection, row }: { selection: Selection; row: Balance }) {
  const t = useTexts();
  const { by } = selection;
  if (!isLocated(selection)) {
    const address = addressOf({ ...selection, filters: positionOf(selection, row), by: [...by, 'location'] });
    return <LinkButton small href={address}>{t.locations}</LinkButton>;
  }
  return <EntriesButton selection={selection} row={row} />;
}

export function OnHand({ ledger }: { ledger: Ledger }) {
  const t = useTexts();
  const plant = usePlantTexts();
  const size = t.ledgerSize(useLedgerTitle()(ledger.name), ledger.entries);
  const gapLines = useGapLines();
  const moment = useMoment();
  const { all: everywhere, units } = useRoute().query;
  const selection = useSelection(ledger, usual, { ...moment, all: everywhere, units });
  const { filters, by } = selection;
  // A sum over all locations would always be zero, because it has both ends of each movement.
  const all = everywhere === 'true' && isLocated(selection);
  const parameters = { ledger: ledger.name, ...apiFilters(filters), by: by.join(), ...moment, all: all || undefined, units };
  const stock = useAnswer<Stock>('v1/stock', parameters);
  // A filter may name an outside location, whose balance is not stock on hand.
  const mayBeOutside = ({ location_type: type }: Balance) => type === undefined || outside.includes(type);
  const isBalance = all || (new Map(filters).has('location') && stock.data?.rows.some(mayBeOutside));
  const fields = useFields(selection, isBalance ? t.balance : t.onHand, stock.data?.names);
  const title = isBalance ? t.balances : t.stockOnHand;
  const asOf = moment.at ? t.endOf(moment.at, moment.zone ?? '') : formatDateTime(stock.at ?? now());
  const past = useMomentColumns();
  const when = moment.at ? past : [{ title: t.asOf, text: () => asOf, date: 'local' as const }];
  const file = ({ rows, gaps }: Stock) => (
    <Download
      name={`${title}-${moment.at ?? asOf.slice(0, 10)}`}
      load={() => toCsv(rows, withNames([...fields, ...when]), gapLines(gaps))}
    />
  );
  const search = <SearchInstead texts={filters.map(([, value]) => value)} />;
  return (
    <Card
      title={title}
      note={<a className="wide-only" href={href(['stock', ledger.name, 'entries'])}>{size}</a>}
      of={stock}
      actions={<><Button small onClick={stock.refresh}>{plant.refresh}</Button>{stock.data && file(stock.data)}</>}
    >
      <Choices selection={selection} />
      <Load of={stock}>
        {({ rows, gaps, late, undated }) => (
          <>
            <Gaps gaps={gaps} />
            <p className="muted">
              {[t.rowCount(rows.length), moment.at && asOf, late && t.late(late), undated && t.undated(undated)]
                .filter(Boolean).join(' · ')}
            </p>
            <Table
              label={title}
              rows={rows}
              rowKey={(_, index) => index}
              empty={<Empty title={t.nothingOnHand} action={search}>{filters.length > 0 && t.noMatchAdvice}</Empty>}
              columns={[...fields.map(columnOf), { title: '', cell: (row) => <Details selection={selection} row={row} /> }]}
            />
          </>
        )}
      </Load>
    </Card>
  );
}
