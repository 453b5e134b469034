// Shows a runbook. The node serves the few pages of the manual that findings refer to.
import './manual.css';
import { Card, Load, Page, defineTexts, href, request, url, useLanguage, useLoad, useRoute } from '../../kit';
import { Markdown, sectionOf } from './markdown';
import pages from './pages.json';

/** The file names of the pages that build.sh copies in both languages. */
const builtIn = pages.map((page) => page.replace(/^.*\//, ''));

const useTexts = defineTexts({ title: 'Runbook', overview: 'Overview' }, { title: '处置手册', overview: '概览' });

/** Turns a reference such as `docs/troubleshooting.md#no-node-responds` into an address, if the console has that page. */
export function manualAddress(target: string, current = ''): string | undefined {
  const [file = '', anchor] = target.split('#');
  const page = file === '' ? current : file.replace(/^.*\/|\.md$/g, '');
  return builtIn.includes(page) ? href(['manual', page, ...(anchor ? [anchor] : [])]) : undefined;
}

/** Loads a page in English and in Chinese, because an address may have the anchor of either language. */
function loadPage(page: string, signal: AbortSignal): Promise<string[]> {
  return Promise.all([page, `${page}-zh`].map(async (file) => (await request('GET', url`console/manual-${file}.txt`, { signal })).text));
}

export default function ManualPage() {
  const t = useTexts();
  const [page = 'troubleshooting', anchor] = useRoute().parts;
  const inChinese = useLanguage() === 'zh';
  const loaded = useLoad(page, (signal) => loadPage(page, signal), { every: 0 });
  const [english = '', chinese = ''] = loaded.data ?? [];
  const section = inChinese ? sectionOf(chinese, anchor, english) : sectionOf(english, anchor, chinese);
  const resolve = (target: string) => manualAddress(target, page);
  const crumbs = [{ label: t.overview, href: href(['overview']) }];
  return (
    <Page title={section.title || t.title} crumbs={crumbs}>
      <Card>
        <Load of={{ ...loaded, stale: false }}>
          {() => <div lang={inChinese ? 'zh-CN' : 'en'}><Markdown text={section.text} resolve={resolve} /></div>}
        </Load>
      </Card>
    </Page>
  );
}
