import { Fragment, type ReactNode, useEffect, useId, useRef } from 'react';
import type { Loaded } from '../api/polling';
import { formatNumber } from '../base/format';
import { Icon } from './icon';
import { type Tone, useTone } from './status';
import { useTexts } from './texts';
import { Ago, Muted } from './values';

interface Children {
  children?: ReactNode;
}

interface Link {
  label: ReactNode;
  href: string;
}

export const Stack = ({ children }: Children) => <div className="stack">{children}</div>;
export const Row = ({ children }: Children) => <div className="row">{children}</div>;

export function Grid({ columns, children }: Children & { columns: 2 | 3 | 4 | 'wide-narrow' | 'narrow-wide' }) {
  return <div className={`grid grid-${columns}`}>{children}</div>;
}

interface PageProps extends Children {
  title: string;
  subtitle?: ReactNode;
  crumbs?: Link[];
  actions?: ReactNode;
}

export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title} · Mainstay`;
  }, [title]);
}

export function Page({ title, subtitle, crumbs, actions, children }: PageProps) {
  const t = useTexts();
  useTitle(title);
  return (
    <div className="stack">
      <div className="page-head">
        <div>
          {crumbs && (
            <nav className="crumbs" aria-label={t.breadcrumbs}>
              {crumbs.map((crumb) => (
                <span key={crumb.href}>
                  <a href={crumb.href}>{crumb.label}</a>
                </span>
              ))}
            </nav>
          )}
          <h1>{title}</h1>
          {subtitle && <div className="muted">{subtitle}</div>}
        </div>
        {actions && <Row>{actions}</Row>}
      </div>
      {children}
    </div>
  );
}

interface CardProps extends Children {
  title?: ReactNode;
  note?: ReactNode;
  actions?: ReactNode;
  of?: Loaded<unknown>;
}

export function Card({ title, note, actions, of, children }: CardProps) {
  const t = useTexts();
  const id = useId();
  return (
    <section className="card" aria-labelledby={title ? id : undefined}>
      {(title || actions) && (
        <div className="card-head">
          <div className="card-title">
            {title && <h2 id={id}>{title}</h2>}
            {note && <span className="muted">{note}</span>}
          </div>
          {of?.at !== undefined && !of.stale && (
            <span className="card-age">
              {t.updated} <Ago at={of.at} />
            </span>
          )}
          {actions && <Row>{actions}</Row>}
        </div>
      )}
      {children}
    </section>
  );
}

interface StatProps {
  label: ReactNode;
  value: ReactNode;
  note?: ReactNode;
  tone?: Tone;
  href?: string;
}

export function Stat({ label, value, note, tone, href }: StatProps) {
  const shown = useTone(tone ?? 'neutral');
  const content = (
    <>
      <span className="stat-label">
        {label}
        {shown !== 'neutral' && (
          <span className={`status tone-${shown}`}>
            <Icon name={shown} />
          </span>
        )}
      </span>
      <span className="stat-value">{value ?? <Muted />}</span>
      {note && <span className="stat-note">{note}</span>}
    </>
  );
  return href === undefined ? <div className="stat">{content}</div> : <a className="stat" href={href}>{content}</a>;
}

export function Facts({ items }: { items: (readonly [ReactNode, ReactNode])[] }) {
  return (
    <dl className="facts">
      {items.map(([label, value], index) => (
        <Fragment key={index}>
          <dt>{label}</dt>
          <dd>{value ?? <Muted />}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

export function Tabs({ label, items }: { label: string; items: (Link & { current: boolean; count?: number; more?: boolean })[] }) {
  const bar = useRef<HTMLElement>(null);
  // On a phone, the current tab may lie beyond the edge. A badge that appears later moves it again.
  const layout = items.map(({ current, count }) => `${current} ${count !== undefined}`).join();
  useEffect(() => {
    const tab = bar.current?.querySelector('[aria-current]');
    if (!bar.current || !tab) return;
    bar.current.scrollLeft += tab.getBoundingClientRect().right - bar.current.getBoundingClientRect().right;
  }, [layout]);
  return (
    <nav className="tabs" aria-label={label} ref={bar}>
      {items.map((item) => (
        <a key={item.href} href={item.href} aria-current={item.current ? 'page' : undefined}>
          {item.label}
          {item.count !== undefined && <span className="badge tone-neutral">{formatNumber(item.count) + (item.more ? '+' : '')}</span>}
        </a>
      ))}
    </nav>
  );
}

export function Disclosure({ summary, open, children }: Children & { summary: ReactNode; open?: boolean }) {
  return (
    <details className="disclosure" open={open}>
      <summary>{summary}</summary>
      <div className="stack">{children}</div>
    </details>
  );
}
