// Shows what an action would do.
import { Disclosure, Notice, ifMatch, send } from '../../kit';
import type { Fact, Plan } from './api';
import { useFactText, usePlanTexts } from './plan_texts';

export function Warnings({ facts }: { facts: Fact[] }) {
  const text = useFactText();
  return (
    <>
      {facts.map((fact, index) => (
        <Notice key={index} tone="warning">
          {text(fact)}
        </Notice>
      ))}
    </>
  );
}

export function PlanView({ plan }: { plan: Plan }) {
  const t = usePlanTexts();
  const text = useFactText();
  // An item starts with a user's name for it, which must not be capitalized.
  const itemText = useFactText((english) => english);
  const items = plan.items?.map(itemText) ?? plan.letters ?? [];
  return (
    <div className="integration-plan">
      {plan.effects.map((effect, index) => !effect.warning && <p key={index}>{text(effect)}</p>)}
      <Warnings facts={plan.effects.filter((effect) => effect.warning)} />
      {items.length > 0 && (
        <Disclosure summary={t.details(items.length)} open={items.length <= 5}>
          <ul>
            {items.map((item, index) => (
              <li key={index}>{item}</li>
            ))}
          </ul>
        </Disclosure>
      )}
    </div>
  );
}

export function dryRun(path: string, body?: unknown): Promise<Plan> {
  return send<Plan>('POST', `${path}${path.includes('?') ? '&' : '?'}dry_run=true`, { body });
}

/** The properties `plan` and `run` of an Action that is one POST request. The node rejects it if the plan has changed meanwhile. */
export function planned<T = unknown>(path: string, body?: unknown) {
  return {
    plan: async () => {
      const plan = await dryRun(path, body);
      return { content: <PlanView plan={plan} />, condition: ifMatch(plan.etag) };
    },
    run: (key: string, _: AbortSignal, headers: Record<string, string>) => send<T>('POST', path, { body, key, headers }),
  };
}
