// The responses of v1/recovery, v1/backups and v1/drills.

export type BackupKind = 'full' | 'increment';

/** What the loss of all nodes would cost now. */
export interface Exposure {
  state: string;
  cause?: string;
  /** Backups are damaged or lost. Lost restore points count even in the state `protected`. */
  damaged?: boolean;
  service: string | null;
  restorable_until?: string | null;
  lost_ms: number | null;
  lost_commits: number | null;
  text: string;
}

export interface Span {
  from: string;
  until: string;
}

export interface BackupSet {
  set: string;
  kind: BackupKind;
  at: string;
  entry: number;
  bytes?: number;
  damage?: string;
  damaged_log?: string[];
  unchecked_log?: number;
  verified_at?: string;
}

/** The contents of one service's repository. The windows and holes are listed oldest first, and the sets newest first. */
export interface Repository {
  service: string;
  exposure: Exposure;
  listed_at: string | null;
  listing_problem?: string;
  windows: Span[];
  unconfirmed?: Span[];
  lost_restore_points?: (Span & { number: number })[];
  verifying?: boolean;
  holes: (Span & { kind: string })[];
  sets: BackupSet[];
  sets_total: number;
}

export interface Recovery {
  exposure: Exposure;
  services: Repository[];
}

export interface BackupService {
  service: string;
  state: string;
  detail?: string;
  node: number | null;
  repository?: string;
  problem?: string;
  problem_since?: string;
  definitions_differ?: boolean;
  next_full?: string;
  next_increment?: string;
  running?: { what: BackupKind; since: string };
  request?: { what: BackupKind; state: 'running' | 'done' | 'failed'; detail?: string };
}

export interface Evidence {
  set: string;
  entry: number;
  last_write: string;
  records: number;
  state_hash: string;
  seconds: number;
}

export interface DrillResult {
  at: string;
  passed: boolean;
  problem?: string;
  newest?: Evidence;
  moment?: Evidence;
}

export interface DrillService {
  service: string;
  state: string;
  detail?: string;
  next?: string;
  last?: DrillResult;
  outdated?: boolean;
  history?: DrillResult[];
}
