// Every write goes through this button. It checks the caller's role, and shows the plan and the equivalent command first.
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { type ApiError, newIdempotencyKey, toApiError } from '../api/client';
import { type Role, useIdentity, grantsFor, mayAccess, hasRole } from '../api/identity';
import { refreshAll, useLoad } from '../api/polling';
import { lookup } from '../base/texts';
import { Command, type Words, commandText } from './command';
import { Button } from './controls';
import { Dialog } from './dialog';
import { Failure, Load } from './states';
import { StaleContext } from './status';
import { useTexts } from './texts';
import { toast } from './toast';

export interface Plan {
  content: ReactNode;
  blocked?: boolean;
  /** The request headers with which the node rejects the action if it would no longer do what `content` shows. */
  condition?: Record<string, string>;
}

interface ActionProps<T> {
  label: string;
  title: string;
  role: Role;
  collection?: string;
  /** The route as in the API's description, such as `POST /v1/adapters/{adapter}/pause`. The node knows which collections it needs. */
  route?: string;
  kind?: 'primary' | 'danger';
  small?: boolean;
  wide?: boolean;
  /** Why the action makes no sense now. */
  unavailable?: string;
  confirm?: string;
  command: Words;
  /** Loads the plan when the dialog opens, and again when `command` or `planKey` changes. */
  plan?: () => Promise<Plan>;
  planKey?: string;
  /** Whether the form in the dialog is incomplete. */
  invalid?: boolean;
  /** An action of several requests checks `cancelled` before each of them. `condition` belongs to the plan on the screen. */
  run: (idempotencyKey: string, cancelled: AbortSignal, condition: Record<string, string>) => Promise<T>;
  done: string | ((result: T) => string);
  onDone?: (result: T) => void;
  onOpen?: () => void;
  children?: ReactNode;
}

/** Returns why the caller may not do something, or nothing if the caller may. The node makes the same check on every request. */
export function useDenial(role: Role, collection?: string, route?: string): string | undefined {
  const t = useTexts();
  const identity = useIdentity();
  if (!hasRole(identity, role)) return t.needsRole(role, identity.role);
  const barred = collection === undefined || mayAccess(grantsFor(identity, role), collection) ? undefined : collection;
  const missing = lookup(identity.permissions, route)?.collection ?? barred;
  if (missing === undefined) return undefined;
  if (missing !== '*' && mayAccess(identity.read ?? [], missing)) return role === 'reader' ? undefined : t.readsOnly(missing);
  return missing === '*' ? t.needsAllCollections : t.needsCollection(missing);
}

function ActionDialog<T>({ action, close }: { action: ActionProps<T>; close: () => void }) {
  const t = useTexts();
  const [cancellation] = useState(() => new AbortController());
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError>();
  const subject = `${commandText(action.command)}\n${action.planKey ?? ''}`;
  const plan = useLoad(action.plan && !action.invalid ? subject : null, async () => action.plan?.(), { every: 0 });
  // An obstacle may pass by itself, for example when an election ends.
  useEffect(() => {
    const timer = plan.data?.blocked ? setTimeout(plan.refresh, 5000) : undefined;
    return () => clearTimeout(timer);
  }, [plan.data, plan.refresh]);
  // The same request keeps its key while its outcome is unknown. After a rejection, the key would only replay that rejection.
  const attempt = useRef<{ subject: string; key: string }>();

  const run = async () => {
    if (attempt.current?.subject !== subject) attempt.current = { subject, key: newIdempotencyKey() };
    setBusy(true);
    setError(undefined);
    try {
      const result = await action.run(attempt.current.key, cancellation.signal, plan.data?.condition ?? {});
      if (!cancellation.signal.aborted) close();
      toast(typeof action.done === 'string' ? action.done : action.done(result));
      action.onDone?.(result);
    } catch (thrown) {
      const failure = toApiError(thrown);
      if (!failure.transient) attempt.current = undefined;
      if (thrown === cancellation.signal.reason) toast(t.stopped, 'neutral');
      else if (cancellation.signal.aborted) toast((lookup(t.failures, failure.code) ?? t.failed)[0] ?? '', 'critical');
      setError(failure);
    }
    setBusy(false);
    refreshAll();
  };

  const cancel = () => {
    cancellation.abort();
    close();
  };

  const planned = !action.plan || (plan.data !== undefined && !plan.data.blocked);
  const footer = (
    <>
      <Button onClick={cancel}>{t.cancel}</Button>
      <Button kind={action.kind ?? 'primary'} disabled={busy || action.invalid || !planned} submit>
        {busy ? t.working : action.confirm ?? action.label}
      </Button>
    </>
  );
  return (
    <Dialog title={action.title} wide={action.wide} footer={footer} onClose={cancel} onSubmit={() => void run()}>
      {error && <Failure error={error} />}
      {(error?.code === 'outcome_unknown' || error?.code === 'unreachable') && <p>{t.unknownOutcome}</p>}
      {action.children && <div className="stack">{action.children}</div>}
      {action.plan && !action.invalid && (
        <div className="stack stack-tight">
          <h3>{t.plan}</h3>
          <Load of={plan}>{(loaded) => loaded?.content}</Load>
        </div>
      )}
      {!action.invalid && (
        <div className="stack stack-tight">
          <h3>{t.command}</h3>
          <Command words={action.command} />
        </div>
      )}
    </Dialog>
  );
}

export function Action<T>(action: ActionProps<T>) {
  const [open, setOpen] = useState(false);
  const denied = useDenial(action.role, action.collection, action.route) ?? action.unavailable;
  const show = () => {
    action.onOpen?.();
    setOpen(true);
  };
  return (
    <>
      <Button kind={action.kind} small={action.small} denied={denied} onClick={show}>{action.label}</Button>
      {open && (
        <StaleContext.Provider value={false}>
          <ActionDialog action={action} close={() => setOpen(false)} />
        </StaleContext.Provider>
      )}
    </>
  );
}
