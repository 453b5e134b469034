// Shows a runbook. The node serves the few pages of the manual that findings refer to.
import './manual.css';
import { Card, Load, Page, defineTexts, href, request, url, useLanguage, useLoad, useRoute } from '../../kit';
import { Markdown, sectionOf } from './markdown';

/** The pages that build.sh copies. */
const translated = [
  'backup', 'dead-letters', 'disaster-recovery', 'monitoring', 'operations', 'operations-reference', 'site-incidents', 'sites',
  'troubleshooting', 'upgrade', 'upgrade-notes',
];
const builtIn = [...translated, 'alerts', 'api', 'definition', 'doctor', 'reconciliation', 'runbooks', 'zones'];

const useTexts = defineTexts(
  { title: 'Runbook', overview: 'Overview', language: '' },
  { title: '处置手册', overview: '概览', language: '本页目前只有英文版。' },
);

/** Turns a reference such as `docs/runbooks.md#mainstaydown` into an address, if the console has that page. */
export function manualAddress(target: string, current = ''): string | undefined {
  const [file = '', anchor] = target.split('#');
  const page = file === '' ? current : file.replace(/^.*\/|\.md$/g, '');
  // The manual has two pages of this name, and only the hub's is built in.
  if (file.endsWith('api.md') && !file.includes('integration/')) return undefined;
  return builtIn.includes(page) ? href(['manual', page, ...(anchor ? [anchor] : [])]) : undefined;
}

/** Loads a page in English and, if it is translated, in Chinese. An address may have the anchor of either language. */
function loadPage(page: string, signal: AbortSignal): Promise<string[]> {
  const files = translated.includes(page) ? [page, `${page}-zh`] : [page];
  return Promise.all(files.map(async (file) => (await request('GET', url`console/manual-${file}.txt`, { signal })).text));
}

export default function ManualPage() {
  const t = useTexts();
  const [page = 'runbooks', anchor] = useRoute().parts;
  const inChinese = useLanguage() === 'zh' && translated.includes(page);
  const loaded = useLoad(page, (signal) => loadPage(page, signal), { every: 0 });
  const [english = '', chinese = ''] = loaded.data ?? [];
  const section = inChinese ? sectionOf(chinese, anchor, english) : sectionOf(english, anchor, chinese);
  const resolve = (target: string) => manualAddress(target, page);
  const crumbs = [{ label: t.overview, href: href(['overview']) }];
  return (
    <Page title={section.title || t.title} subtitle={inChinese ? '' : t.language} crumbs={crumbs}>
      <Card>
        <Load of={{ ...loaded, stale: false }}>
          {() => <div lang={inChinese ? 'zh-CN' : 'en'}><Markdown text={section.text} resolve={resolve} /></div>}
        </Load>
      </Card>
    </Page>
  );
}
