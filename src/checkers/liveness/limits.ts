import { declaredElectionMs } from '../../core/contracts/election-time.js';
import { declaredQuorums } from '../../core/contracts/quorums.js';
import type { Steadiness } from '../../core/contracts/steadiness.js';
import type { System } from '../../core/contracts/system.js';
import { byzantinePromiseOf, type Tolerance } from '../../core/contracts/tolerance.js';

/** The liveness limits that a system promises under its current options. An undefined field means no promise. */
export interface ProgressLimits {
  readonly steadiness: (Steadiness & { readonly quorum: number }) | undefined;
  /** The promise `byzantine`, even if it allows no traitor. */
  readonly byzantine: Required<Tolerance> | undefined;
  /** How many nodes must be healthy for the cluster to serve. */
  readonly quorum: number;
  /** The same for fewer members. */
  readonly servingAmong: (members: number) => number;
  readonly catchUpMs: number | undefined;
  readonly membershipChangeMs: number | undefined;
  readonly atRestMs: number | undefined;
  /** The declared time of one election. If undefined, the run measures it. */
  readonly electionMs: number | undefined;
  /**
   * False if the adapter withdraws its promise of a stable leader for these options, for example because heartbeats are
   * too rare.
   */
  readonly keepsLeader: boolean;
}

/** The default limits, as multiples of `electionMs`. */
const ELECTIONS = { toleratedStall: 0.25, catchUp: 10, membershipChange: 5 } as const;

/**
 * Derives a system's limits. A limit that the adapter states explicitly overrides the default derived from its
 * `electionMs`.
 */
export function progressLimitsOf(system: System, options: Record<string, unknown>, nodes: number): ProgressLimits {
  const declaredMs = system.electionMs?.(options);
  const times = (elections: number) => declaredMs && elections * declaredMs;
  const written: Steadiness | undefined = system.steadiness
    ? system.steadiness(options, nodes)
    : declaredMs === undefined
      ? undefined
      : { electionMs: declaredMs, toleratedStallMs: ELECTIONS.toleratedStall * declaredMs };
  const byzantine = byzantinePromiseOf(system, options, nodes);
  const { serving: quorum, servingAmong } = declaredQuorums(system, options, nodes);
  const steadiness = written && { ...written, quorum };
  const atRestMs = system.atRestMs ? system.atRestMs(options) : declaredMs;
  const electionMs = atRestMs ?? declaredElectionMs(system, options, nodes);
  return {
    steadiness,
    byzantine,
    atRestMs,
    electionMs,
    quorum,
    servingAmong,
    catchUpMs: system.catchUpMs ? system.catchUpMs(options) : times(ELECTIONS.catchUp),
    membershipChangeMs: system.membershipChangeMs
      ? system.membershipChangeMs(options)
      : times(ELECTIONS.membershipChange),
    keepsLeader: system.atRestMs
      ? atRestMs !== undefined
      : electionMs !== undefined || !(system.steadiness || system.electionMs),
  };
}
