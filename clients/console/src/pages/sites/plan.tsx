// The plan of an action on the regions or on a conflict. The node decides whether the action is allowed, and what to warn of.
import type { Method } from '../../api/client';
import { Message, Notice, type Plan, ifMatch, lookup, send, useLanguage } from '../../kit';
import { fill } from '../overview/chinese';
import type { Sentence } from './api';
import * as chinese from './chinese';
import { useTexts } from './texts';

interface RegionPlan {
  allowed: boolean;
  etag?: string;
  refusal: { reason?: string; detail: string } | null;
  effects: (Sentence & { warning: boolean })[];
}

/** Shows the API's English, unless the console is in Chinese and `templates` has the sentence's code. */
export function Translated({ sentence, templates }: { sentence: Sentence; templates: Record<string, string> }) {
  const translation = useLanguage() === 'zh' ? fill(lookup(templates, sentence.code), sentence.params) : undefined;
  if (translation) return <p><Message text={translation} /></p>;
  return <p className="sentence" lang="en"><Message text={sentence.text.replace(/\.?$/, '.')} /></p>;
}

function PlanView({ plan: { refusal, effects } }: { plan: RegionPlan }) {
  const t = useTexts();
  if (refusal) {
    const sentence = { code: refusal.reason ?? '', params: {}, text: refusal.detail };
    return <Notice tone="critical" title={t.refused}><Translated sentence={sentence} templates={chinese.refusals} /></Notice>;
  }
  return (
    <>
      {effects.map((effect, index) => {
        const sentence = <Translated sentence={effect} templates={chinese.effects} />;
        return <div key={index}>{effect.warning ? <Notice tone="warning">{sentence}</Notice> : sentence}</div>;
      })}
    </>
  );
}

/** Returns the two halves of an action: the dry run, and the request itself. The action stays blocked until it is `confirmed`. */
export function steps(method: Method, path: string, body: unknown = {}, confirmed = true) {
  return {
    planKey: String(confirmed),
    plan: async (): Promise<Plan> => {
      const plan = await send<RegionPlan>(method, `${path}?dry_run=true`, { body });
      return { content: <PlanView plan={plan} />, blocked: !plan.allowed || !confirmed, condition: ifMatch(plan.etag) };
    },
    run: (key: string, _cancelled: AbortSignal, headers: Record<string, string>) => send(method, path, { body, key, headers }),
  };
}
