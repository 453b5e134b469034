// The state of the cluster, which the frame polls once for all pages. Neither route needs a quorum.
import { createContext, useContext } from 'react';
import { adoptNodeTime } from '../base/clock';
import { get } from './client';
import { quorum } from './connection';
import { type Loaded, useApi, useLoad } from './polling';

export interface Actor {
  name: string;
  supervisor: string;
  pid?: number;
  state: string;
  healthy: boolean;
  restarts: number;
  last_end: string;
}

export interface NodeReport {
  uptime_seconds: number;
  term: number;
  commit: number;
  applied: number;
  revision: number;
  cluster_version: number;
  checks: { name: string; ok: boolean; detail: string }[];
  disk: { free_bytes: number; total_bytes: number; low: boolean; log_bytes: number; record_bytes: number } | null;
  flush_ms: number | null;
  queue_depth: number;
  certificates: Record<string, string | null>;
  links: { node: number; connected: boolean; clock_offset_ms: number | null }[];
  actors: Actor[];
}

export interface ClusterNode {
  id: number;
  self: boolean;
  membership: string;
  api_address: string;
  api_url: string | null;
  peer_address: string;
  release: string | null;
  zone: string | null;
  priority: number | null;
  state: string;
  unknown_reason: string | null;
  role: string | null;
  age_ms: number | null;
  lag_entries: number | null;
  can_stop: { ok: boolean; reason: string; detail: string } | null;
  runs: { adapters: string[] | null; services: string[] | null };
  report: NodeReport | null;
}

export interface Nodes {
  node: number;
  cluster: string;
  leader: number | null;
  time: string;
  nodes: ClusterNode[];
}

/** The parameters of a finding, an event or an effect. Which of them exist depends on its code. */
export type Params = Record<string, string | number | boolean | (string | number)[] | null | undefined>;

export interface Finding {
  code: string;
  severity: 'critical' | 'warning' | 'note';
  subject: string;
  params: Params;
  meaning: string;
  evidence: string;
  risk: string;
  fix: string;
  runbook: string | null;
}

export interface Doctor {
  verdict: 'healthy' | 'unknown' | 'paused' | 'warning' | 'critical';
  serving?: boolean;
  counts: { critical: number; warning: number; note: number };
  fault_tolerance: {
    voters: number;
    quorum: number;
    voters_ready: number | null;
    voters_draining?: number;
    failures_tolerated: number | null;
  };
  findings: Finding[];
  unchecked: { what: string; reason: string; node: number | null; detail: string }[];
}

export interface Cluster {
  nodes: Loaded<Nodes>;
  doctor: Loaded<Doctor>;
}

async function loadNodes(signal: AbortSignal): Promise<Nodes> {
  const sentAt = Date.now();
  const nodes = await get<Nodes>('v1/nodes', { signal });
  adoptNodeTime(Date.parse(nodes.time), sentAt);
  quorum.set(nodes.leader !== null);
  return nodes;
}

export function usePolledCluster(): Cluster {
  const doctor = useApi<Doctor>('v1/doctor?strict=true', { every: 2000 });
  return { nodes: useLoad('nodes', loadNodes, { every: 2000 }), doctor };
}

export const ClusterContext = createContext<Cluster | undefined>(undefined);

export function useCluster(): Cluster {
  const cluster = useContext(ClusterContext);
  if (!cluster) throw new Error('The component is outside the frame.');
  return cluster;
}
