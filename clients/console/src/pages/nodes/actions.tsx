// Draining a node and transferring leadership. Each action first asks the node for its plan.
import {
  Action, type ClusterNode, Message, Notice, type Params, type Plan, Row, lookup, send, url, useCluster, useLanguage,
} from '../../kit';
import { fill } from '../overview/chinese';
import { chineseEffects, useTexts } from './texts';

interface NodePlan {
  allowed: boolean;
  refusal: { code: string; detail: string } | null;
  effects: { code: string; warning: boolean; params: Params; text: string }[];
}

function PlanView({ plan, summary }: { plan: NodePlan; summary: string }) {
  const t = useTexts();
  const chinese = useLanguage() === 'zh';
  if (plan.refusal) {
    const detail = <Message text={plan.refusal.detail} />;
    return <Notice tone="critical" title={t.refused}><p className="sentence" lang="en">{detail}</p></Notice>;
  }
  return (
    <>
      <p>{summary}</p>
      {plan.effects.map(({ code, warning, params, text }) => {
        const translation = chinese && fill(lookup(chineseEffects, code), params);
        const sentence = <p className="sentence"><Message text={translation || `${text}.`} /></p>;
        return <div key={code}>{warning ? <Notice tone="warning">{sentence}</Notice> : sentence}</div>;
      })}
    </>
  );
}

/** Returns the two halves of an action: the dry run, and the request itself. */
function steps(method: 'POST' | 'DELETE', path: string, summary: string, body?: unknown) {
  return {
    plan: async (): Promise<Plan> => {
      const plan = await send<NodePlan>(method, `${path}?dry_run=true`, { body });
      return { content: <PlanView plan={plan} summary={summary} />, blocked: !plan.allowed };
    },
    run: (key: string) => send(method, path, { body, key }),
  };
}

export function NodeActions({ node, small }: { node: ClusterNode; small?: boolean }) {
  const t = useTexts();
  const { id } = node;
  const drain = url`v1/nodes/${id}/drain`;
  // The warnings of a plan depend on the other nodes, so an open dialog follows their states.
  const planKey = useCluster().nodes.data?.nodes.map(({ state, role }) => `${state} ${role ?? ''}`).join();
  return (
    <Row>
      <Action
        label={t.transfer}
        title={t.transferTitle(id)}
        role="operator"
        small={small}
        unavailable={node.role === 'leader' ? t.alreadyLeader : undefined}
        command={['transfer', '--to', String(id)]}
        done={t.transferred(id)}
        planKey={planKey}
        {...steps('POST', 'v1/cluster/transfer', t.transferEffect, { to: id })}
      />
      {node.state === 'draining' ? (
        <Action
          key="end"
          label={t.endDrain}
          title={t.endDrainTitle(id)}
          role="operator"
          small={small}
          command={['drain', String(id), '--end']}
          done={t.drainEnded(id)}
          planKey={planKey}
          {...steps('DELETE', drain, t.endDrainEffect)}
        />
      ) : (
        <Action
          key="drain"
          label={t.drain}
          title={t.drainTitle(id)}
          role="operator"
          small={small}
          command={['drain', String(id)]}
          done={t.drained(id)}
          planKey={planKey}
          {...steps('POST', drain, t.drainEffect)}
        />
      )}
    </Row>
  );
}
