// The menu, the top bar and the banner around every page.
import { type ComponentType, type ReactNode, useEffect, useRef } from 'react';
import { ClusterContext, useCluster, usePolledCluster } from '../api/cluster';
import { connected } from '../api/connection';
import { useIdentity } from '../api/identity';
import { href, useRoute } from '../base/router';
import { useStore } from '../base/store';
import { lookup, useLanguage } from '../base/texts';
import Manual from '../pages/manual';
import { placeOf } from '../pages/overview/places';
import Search from '../pages/search';
import { LinkButton } from '../ui/controls';
import { Icon } from '../ui/icon';
import { Page } from '../ui/layout';
import { Loading } from '../ui/states';
import { Badge, Notice, Status } from '../ui/status';
import { Toasts } from '../ui/toast';
import { Ago } from '../ui/values';
import { Boundary } from './boundary';
import { type PageName, isRefused, pages, useMenu, watchesCluster } from './pages';
import { Preferences } from './preferences';
import { SearchBox } from './search_box';
import { followSignOut, signOut } from './session';
import { useTexts } from './texts';

function Menu({ names }: { names: PageName[] }) {
  const t = useTexts();
  const { page } = useRoute();
  const identity = useIdentity();
  const findings = useCluster().doctor.data?.findings.filter((finding) => finding.severity !== 'note') ?? [];
  return (
    <nav className="menu" aria-label={t.navigation}>
      <div className="brand">
        <img src="console/icon.svg" alt="" width={28} height={28} />
        <div>
          <strong>Mainstay</strong>
          <span>{t.servedBy(identity.node)} · {identity.release}</span>
        </div>
      </div>
      {names.map((name) => {
        const own = findings.filter((finding) => placeOf(finding)[0] === name);
        const style = own.some((finding) => finding.severity === 'critical') ? 'count count-critical' : 'count';
        return (
          <a key={name} href={href([name])} aria-current={name === page ? 'page' : undefined}>
            <Icon name={name} />
            <span>{t.pages[name]}</span>
            {own.length > 0 && <span className={style} role="img" aria-label={t.findings(own.length)}>{own.length}</span>}
          </a>
        );
      })}
    </nav>
  );
}

function Liveness() {
  const t = useTexts();
  const { nodes } = useCluster();
  if (!useStore(connected)) return <Status tone="critical">{t.offline}</Status>;
  if (!nodes.data || nodes.stale) return <Status tone="unknown">{t.connecting}</Status>;
  return nodes.data.leader === null ? <Status tone="critical">{t.noLeader}</Status> : <Status tone="ok">{t.live}</Status>;
}

function TopBar({ names }: { names: PageName[] }) {
  const t = useTexts();
  const identity = useIdentity();
  useEffect(() => followSignOut(identity), [identity]);
  return (
    <div className="top-bar">
      <SearchBox pageNames={names} />
      <Liveness />
      <div className="top-tools">
        <Preferences />
      </div>
      {identity.auth_enabled ? (
        <div className="top-tools top-caller">
          <span className="caller" title={identity.name}>{identity.name}</span>
          <Badge>{identity.role}</Badge>
          <button type="button" className="icon-button" aria-label={t.signOut} title={t.signOut} onClick={() => signOut(identity)}>
            <Icon name="signOut" />
          </button>
        </div>
      ) : (
        <Badge>{t.noAuthentication}</Badge>
      )}
    </div>
  );
}

/** Explains a dead node or a lost quorum, and links to the same view on the other nodes. */
function Banner() {
  const t = useTexts();
  const { page } = useRoute();
  const identity = useIdentity();
  const { node } = identity;
  const { nodes } = useCluster();
  const online = useStore(connected);
  // A node that was down in the last report may be back if that report is out of date.
  const links = nodes.data?.nodes
    .filter((other) => !online || !other.unknown_reason)
    .filter((other) => !other.self && /^https?:\/\//.test(other.api_url ?? ''))
    .map((other) => <LinkButton key={other.id} small href={`${other.api_url ?? ''}/${location.hash}`}>{t.openNode(other.id)}</LinkButton>);
  if (!online) {
    return <Notice tone="critical" title={t.nodeDown(node)} actions={links}>{t.nodeDownDetail} <Ago at={nodes.at} /></Notice>;
  }
  if (nodes.data?.leader !== null) return null;
  const cause = page !== 'overview' && watchesCluster(identity) && <LinkButton small href={href(['overview'])}>{t.seeCause}</LinkButton>;
  return <Notice tone="critical" title={t.noQuorum(node)} actions={<>{cause}{links}</>}>{t.noQuorumDetail}</Notice>;
}

function NotFound() {
  const t = useTexts();
  return <Page title={t.notFound} subtitle={t.notFoundAdvice} />;
}

/** Stands in for a page that the caller cannot use. The Overview is where everybody arrives, so it leads on by itself. */
function Elsewhere({ home }: { home?: PageName }) {
  const t = useTexts();
  const arrived = useRoute().page === 'overview';
  useEffect(() => {
    if (arrived && home) location.replace(href([home]));
  }, [arrived, home]);
  return arrived ? <Loading /> : <Page title={t.refused} subtitle={t.refusedAdvice} />;
}

function Content({ home }: { home?: PageName }) {
  const { page, parts } = useRoute();
  const identity = useIdentity();
  const usable = page === 'overview' ? watchesCluster(identity) : !isRefused(identity, page);
  const main = useRef<HTMLElement>(null);
  const Current = lookup<ComponentType>({ ...pages, manual: Manual, search: Search }, page) ?? NotFound;
  const path = href([page, ...parts]);
  const shown = useRef(path);
  useLanguage();
  useEffect(() => {
    if (shown.current === path) return;
    shown.current = path;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [path]);
  return (
    <main ref={main} tabIndex={-1}>
      <Boundary address={path}>
        {usable ? <Current /> : <Elsewhere home={home} />}
      </Boundary>
    </main>
  );
}

/** Polls the cluster's state. Only the components that use it render again. */
function ClusterProvider({ children }: { children: ReactNode }) {
  return <ClusterContext.Provider value={usePolledCluster()}>{children}</ClusterContext.Provider>;
}

export function Frame() {
  const t = useTexts();
  const { names, home } = useMenu();
  return (
    <ClusterProvider>
      <div className="frame">
        <button type="button" className="skip button" onClick={() => document.querySelector('main')?.focus()}>{t.skip}</button>
        <Menu names={names} />
        <div className="frame-body">
          <header>
            <TopBar names={names} />
            <div className="banner" role="alert">
              <Banner />
            </div>
          </header>
          <Content home={home} />
        </div>
        <Toasts />
      </div>
    </ClusterProvider>
  );
}
