// What a view shows when it has no current data: empty, loading, forbidden, failed or out of date.
import { type ReactNode, useContext } from 'react';
import type { ApiError } from '../api/client';
import { connected } from '../api/connection';
import type { Loaded } from '../api/polling';
import { useStore } from '../base/store';
import { lookup } from '../base/texts';
import { Button } from './controls';
import { ErrorDetail } from './message';
import { Notice, StaleContext, Status } from './status';
import { useTexts } from './texts';
import { Ago } from './values';

export function Empty({ title, action, children }: { title: ReactNode; action?: ReactNode; children?: ReactNode }) {
  return (
    <div className="empty">
      <strong>{title}</strong>
      {children && <div className="muted">{children}</div>}
      {action}
    </div>
  );
}

export function Loading() {
  return (
    <div className="loading" role="status">
      <span className="hidden">{useTexts().loading}</span>
      <i />
      <i />
      <i />
    </div>
  );
}

export function Failure({ error, retry }: { error: ApiError; retry?: () => void }) {
  const t = useTexts();
  const [title, advice] = lookup(t.failures, error.code) ?? t.failed;
  const action = retry && error.transient && <Button small onClick={retry}>{t.retry}</Button>;
  return (
    <div role="alert">
      <Notice tone={error.status === 403 || error.status === 404 ? 'neutral' : 'critical'} title={title} actions={action}>
        {error.message && <ErrorDetail message={error.message} />}
        {advice && <p>{advice}</p>}
      </Notice>
    </div>
  );
}

/** Greys its content while the data is out of date. The elements stay the same, so open dialogs and edits survive. */
export function Aging({ stale, children }: { stale: boolean; children: ReactNode }) {
  const inherited = useContext(StaleContext);
  return (
    <StaleContext.Provider value={stale || inherited}>
      <div className={stale ? 'contents stale' : 'contents'}>{children}</div>
    </StaleContext.Provider>
  );
}

export function Load<T>({ of, missing, children }: { of: Loaded<T>; missing?: ReactNode; children: (data: T) => ReactNode }) {
  const t = useTexts();
  const online = useStore(connected);
  if (of.at === undefined) {
    if (!of.error) return <Loading />;
    return of.error.status === 404 && missing !== undefined ? <>{missing}</> : <Failure error={of.error} retry={of.refresh} />;
  }
  // While the node does not respond, the banner above the page gives the age of everything.
  const cause = of.error && (lookup(t.failures, of.error.code) ?? t.failed)[0];
  return (
    <Aging stale={of.stale}>
      {of.stale && online && (
        <p className="stale-note">
          <Status tone="unknown">{of.local && !cause ? t.ownCopy : <>{t.stale} <Ago at={of.at} />{cause && ` · ${cause}`}</>}</Status>
        </p>
      )}
      {children(of.data as T)}
    </Aging>
  );
}
