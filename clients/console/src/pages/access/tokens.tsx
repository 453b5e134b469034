// Lists, creates and revokes API tokens.
import { useState } from 'react';
import { token as ownToken } from '../../api/client';
import {
  Action, Badge, Button, Card, CheckField, Copyable, Dialog, Download, Empty, Load, Mono, Muted, Notice, type Role, SelectField,
  Status, Table, TextField, Time, allRows, commandWords, formatDateTime, now, roles, send, toCsv, url,
} from '../../kit';
import { allPages } from '../integration/api';
import { type Read, useReads } from '../records/api';
import { Filter, useFilter } from './filter';
import { useTexts } from './texts';

interface Token {
  id: string;
  name: string;
  role: Role;
  collections?: string[];
  read?: string[];
  audit?: boolean;
  subject?: string;
  calls?: string[];
  created: string;
  expires: string | null;
}

const lifetimes = [30, 90, 365, 0];
const isOwn = (token: Token) => ownToken.get().startsWith(`mst_${token.id}_`);
const grantsIn = (text: string) => text.match(/[^\s,;，；、]+/g) ?? undefined;
const repeated = (option: string, values: string[] = []) => values.flatMap((value) => [option, value]);

/** Returns nothing if the role applies to all collections. */
export function grantsText({ collections, read = [] }: { collections?: string[] | null; read?: string[] }, mark: (name: string) => string) {
  return collections?.concat(read.map(mark)).join(', ');
}

function CreateToken() {
  const t = useTexts();
  const blank = () => ({ name: '', role: 'reader' as Role, grants: '', read: '', audit: false, days: '0', openedAt: now() });
  const [form, setForm] = useState(blank);
  const [made, setMade] = useState<{ name: string; token: string }>();
  const { role } = form;
  const name = form.name.trim();
  const [collections, read] = [form.grants, form.read].map(grantsIn);
  const expires = form.days === '0' ? undefined : `${new Date(form.openedAt + Number(form.days) * 86_400_000).toISOString().slice(0, 19)}Z`;
  const options = [
    '--role', role, ...repeated('--collection', collections), ...repeated('--read', read), ...(form.audit ? ['--audit'] : []),
    ...(expires ? ['--expires', expires] : []),
  ];
  const body = { name, role, collections, read, audit: form.audit || undefined, expires };
  const close = () => setMade(undefined);
  return (
    <>
      <Action
        label={t.create}
        title={t.createTitle}
        role="admin"
        kind="primary"
        small
        invalid={name === ''}
        command={commandWords(['token', 'create'], [name], options)}
        run={(key) => send<{ name: string; token: string }>('POST', 'v1/tokens', { body, key })}
        done={t.createdToast}
        onOpen={() => setForm(blank())}
        onDone={setMade}
      >
        <TextField label={t.name} hint={t.nameHint} value={form.name} onChange={(text) => setForm({ ...form, name: text })} />
        <SelectField
          label={t.role}
          value={role}
          options={roles.map((value) => ({ value, label: t.roles[value] }))}
          onChange={(value) => setForm({ ...form, role: value })}
        />
        <TextField
          label={t.collections}
          hint={t.collectionsHint}
          placeholder="orders, wms-*"
          value={form.grants}
          onChange={(grants) => setForm({ ...form, grants })}
        />
        <TextField label={t.read} hint={t.readHint} value={form.read} onChange={(text) => setForm({ ...form, read: text })} />
        <CheckField label={t.mayAudit} checked={form.audit} onChange={(audit) => setForm({ ...form, audit })} />
        <SelectField
          label={t.lifetime}
          value={form.days}
          options={lifetimes.map((days) => ({ value: String(days), label: t.days(days) }))}
          onChange={(days) => setForm({ ...form, days })}
        />
      </Action>
      {made && (
        <Dialog title={t.secretTitle(made.name)} footer={<Button kind="primary" onClick={close}>{t.secretStored}</Button>} onClose={close}>
          <Notice tone="warning">{t.secretWarning}</Notice>
          <Copyable text={made.token} />
        </Dialog>
      )}
    </>
  );
}

function Revoke({ token }: { token: Token }) {
  const t = useTexts();
  return (
    <Action
      label={t.revoke}
      title={t.revokeTitle(token.name)}
      role="admin"
      kind="danger"
      small
      command={['token', 'revoke', token.id]}
      run={(key) => send('DELETE', url`v1/tokens/${token.id}`, { key })}
      done={t.revoked}
    >
      <p>{t.revokeEffect}</p>
      {isOwn(token) && <Notice tone="warning">{t.revokeOwn}</Notice>}
    </Action>
  );
}

/** The node lists tokens by their random IDs, so only the whole list can be sorted by name. */
async function loadTokens(read: Read): Promise<Token[]> {
  const pages = await allPages<{ tokens: Token[]; next: string | null }>(read, 'v1/tokens');
  return pages.flatMap((page) => page.tokens).sort((left, right) => left.name.localeCompare(right.name, undefined, { numeric: true }));
}

export function Tokens() {
  const t = useTexts();
  const { search, matches } = useFilter();
  const tokens = useReads('tokens', loadTokens, 30_000);
  const expiry = ({ expires }: Token) => {
    if (expires === null) return <Muted>{t.never}</Muted>;
    return Date.parse(expires) > now() ? <Time at={expires} /> : <Status tone="warning">{t.expired} <Time at={expires} /></Status>;
  };
  const grants = (token: Token) => [grantsText(token, t.readOnly) ?? t.all, ...(token.calls ?? []).map(t.call)].filter(Boolean).join(', ');
  const isWanted = (token: Token) => matches([token.name, token.id, token.role, grants(token)]);
  const load = async (signal: AbortSignal) =>
    toCsv((await allRows<Token>('v1/tokens', 'tokens', {}, signal)).filter(isWanted), [
      { title: t.name, text: (token) => token.name },
      { title: t.id, text: (token) => token.id },
      { title: t.role, text: (token) => (token.audit ? `${token.role}, ${t.audit}` : token.role) },
      { title: t.collections, text: grants },
      { title: t.created, text: (token) => formatDateTime(token.created), date: 'local' },
      { title: t.expires, text: ({ expires }) => (expires === null ? t.never : formatDateTime(expires)), date: 'local' },
    ]);
  return (
    <Card title={t.tokens} of={tokens} actions={<><Download name={t.tokens} load={load} /><CreateToken /></>}>
      <Filter key={search} hint={t.tokenFilterHint} />
      <Load of={tokens}>
        {(all) => (
          <Table
            key={search}
            label={t.tokens}
            rows={all.filter(isWanted)}
            rowKey={(token) => token.id}
            pageSize={50}
            empty={<Empty title={search ? t.noMatch : t.noTokens}>{search ? t.noMatchAdvice : t.noTokensAdvice}</Empty>}
            columns={[
              { title: t.name, cell: (token) => <><bdi>{token.name}</bdi> {isOwn(token) && <Badge tone="busy">{t.you}</Badge>}</> },
              { title: t.id, cell: (token) => <><Mono>{token.id}</Mono> {token.subject && <Badge>{t.singleSignOn}</Badge>}</> },
              { title: t.role, cell: (token) => <><Badge>{token.role}</Badge> {token.audit && <Badge>{t.audit}</Badge>}</> },
              { title: t.collections, cell: (token) => (token.collections ? grants(token) : <Muted>{grants(token)}</Muted>) },
              { title: t.created, cell: (token) => <Time at={token.created} /> },
              { title: t.expires, cell: expiry },
              { title: '', cell: (token) => <Revoke token={token} /> },
            ]}
          />
        )}
      </Load>
    </Card>
  );
}
