// The documents, files and tables that an adapter asks a person to check.
import {
  Action, Card, Download, Load, Mono, Pager, Table, allRows, defineTexts, query, send, toCsv, url, useApi, usePaging,
} from '../../kit';
import { useCause } from './reason';

type Notice = Record<'kind' | 'document' | 'detail', string>;

const useTexts = defineTexts(
  {
    title: 'Notices',
    note: 'These are not dead letters, but their data may be wrong or missing.',
    document: 'Document',
    detail: 'What to check',
    dismiss: 'Dismiss',
    dismissTitle: (document: string) => `Dismiss the notice about ${document}`,
    dismissHelp: 'This only removes the notice. It corrects no data.',
    dismissed: 'The notice is dismissed.',
  },
  {
    title: '待核查事项',
    note: '这些不是死信，但相关数据可能有误或缺失。',
    document: '单据',
    detail: '核查内容',
    dismiss: '标记为已核查',
    dismissTitle: (document) => `将 ${document} 标记为已核查`,
    dismissHelp: '此操作只移除该事项，不会更正任何数据。',
    dismissed: '已标记为已核查。',
  },
);

function Dismiss({ adapter, notice: { kind, document } }: { adapter: string; notice: Notice }) {
  const t = useTexts();
  return (
    <Action
      small
      label={t.dismiss}
      title={t.dismissTitle(document)}
      role="operator"
      collection="hub-commands"
      command={['flow', 'notices', adapter, '--dismiss', '--kind', kind, `--document=${document}`]}
      run={(key) => send('POST', url`v1/adapters/${adapter}/notices/dismiss`, { key, body: { kind, document } })}
      done={t.dismissed}
    >
      <p>{t.dismissHelp}</p>
    </Action>
  );
}

export function Notices({ adapter }: { adapter: string }) {
  const t = useTexts();
  const cause = useCause();
  const paging = usePaging();
  const path = url`v1/adapters/${adapter}/notices`;
  const loaded = useApi<{ notices: Notice[]; next: string | null }>(path + query({ limit: 10, after: paging.after }), { local: true });
  const load = async (signal: AbortSignal) =>
    toCsv(await allRows<Notice>(path, 'notices', {}, signal), [
      { title: t.document, text: (row) => row.document },
      { title: t.detail, text: (row) => cause(row.detail) },
    ]);
  return (
    <Card title={t.title} note={t.note} of={loaded} actions={<Download name={`${adapter}-${t.title}`} load={load} />}>
      <Load of={loaded}>
        {({ notices, next }) => (
          <>
            <Table
              label={t.title}
              rows={notices}
              rowKey={(row) => `${row.kind}/${row.document}`}
              columns={[
                { title: t.document, cell: (row) => <span className="records-key"><Mono>{row.document}</Mono></span>, phone: 'title' },
                { title: t.detail, cell: (row) => cause(row.detail), phone: 'line' },
                { title: '', cell: (row) => <Dismiss adapter={adapter} notice={row} /> },
              ]}
            />
            <Pager paging={paging} next={next} />
          </>
        )}
      </Load>
    </Card>
  );
}
