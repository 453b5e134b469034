// The response of v1/upgrade/progress.
import type { ClusterNode } from '../../kit';
import type { Fact } from '../records/effects';
import type { UpgradeParams } from './texts';

export type Steering = 'pause' | 'resume' | 'back' | 'finalize';

export interface Upgrade {
  from: string;
  to: string;
  state: string;
  order: number[];
  watch_ms: number;
  paused: boolean;
  rehearse?: boolean;
  since: string;
  why?: string;
  asked_by?: string;
  rehearsal_note?: string;
}

export interface Measured {
  read_us: number | null;
  write_us: number | null;
  memory_kib: number | null;
}

export interface Figures {
  verdict: string;
  old: Measured | null;
  new: Measured | null;
  /** The ratios by which the node judges the new release. */
  reads: number | null;
  writes: number | null;
  memory: number | null;
}

export interface NodeProgress {
  node: number;
  release: string;
  installed: string[];
  /** It is null if the node is not ready, and absent if the node takes no part in upgrades. */
  ready_since?: string | null;
  connected: boolean;
  step: string;
  problem?: string;
  figures: Figures | null;
}

export interface UpgradeProgress {
  upgrade: Upgrade | null;
  /** The node's verdict on the last upgrade. */
  state: string;
  outcome: 'done' | 'rolled_back' | null;
  cluster_version: number;
  version_to_finalize: number | null;
  question: Fact<UpgradeParams> | null;
  actions: Record<Steering, { possible: boolean; reason?: Fact<UpgradeParams> }>;
  nodes: NodeProgress[];
}

/** Adds the members that the response lacks. Only a node that mainstay-starter runs takes part in upgrades. */
export function withAllMembers(progress: UpgradeProgress, members: ClusterNode[]): UpgradeProgress {
  const others = members
    .filter(({ id }) => !progress.nodes.some(({ node }) => node === id))
    .map(({ id, release, unknown_reason: reason }) => ({
      node: id, release: release ?? '', installed: [], connected: reason === null, step: 'idle', figures: null,
    }));
  return { ...progress, nodes: [...progress.nodes, ...others] };
}

export const openUpgrade = ({ upgrade }: UpgradeProgress) => (upgrade && upgrade.state !== 'ended' ? upgrade : undefined);
