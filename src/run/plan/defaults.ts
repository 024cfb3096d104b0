import { declaredElectionMs, stretchedMs } from '../../core/contracts/election-time.js';
import { defaultBackendOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { TEST_COMMANDS_NAME } from '../../core/contracts/test-commands.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { parseOptions } from '../catalogue/parse-options.js';

/** Defaults of a run, for the command line and for the library alike. */
export const RUN_DEFAULTS = {
  backend: 'sim',
  nodes: 5,
  workload: 'register',
  nemeses: 'partition,kill,pause',
  timeLimitMs: 60_000,
  recoveryMs: 15_000,
  concurrency: 10,
  rate: 200,
  operationTimeoutMs: 5000,
  checkBudgetMs: 60_000,
} as const;

/** Each test command is a process, and costs far more than an operation. */
const COMMAND_DEFAULTS = { workload: TEST_COMMANDS_NAME, timeLimitMs: 20_000, concurrency: 4 } as const;

/** How long a backend waits for a cluster to start, if the run has no `startTimeoutMs`. */
const USUAL_START_MS = 30_000;

/** Each limit's least value, as a multiple of the declared election time. */
const ELECTIONS = {
  /** Votes may split, and the clients must find the leader. */
  recoveryMs: 5,
  /** A commit may wait for the next heartbeat, which comes within the shortest election timeout. */
  operationTimeoutMs: 0.5,
  startTimeoutMs: 3,
} as const;

export type ElectionLimits = Readonly<Record<keyof typeof ELECTIONS, number>>;

/** The shortest limits that allow for the elections which the adapter declares. All are 0 if it declares none. */
export function leastLimitsOf(system: System, options: Record<string, unknown>, nodes: number): ElectionLimits {
  const electionMs = declaredElectionMs(system, options, nodes) ?? 0;
  const { settlesMs = 0 } = system.steadiness?.(options, nodes) ?? {};
  return {
    recoveryMs: Math.ceil(ELECTIONS.recoveryMs * electionMs + settlesMs),
    operationTimeoutMs: Math.ceil(ELECTIONS.operationTimeoutMs * electionMs),
    startTimeoutMs: Math.ceil(ELECTIONS.startTimeoutMs * electionMs),
  };
}

/** The adapter's `runDefaults`, and each limit that must be longer than they or Assay's defaults have it. */
export function withLeastLimits(own: System['runDefaults'], least: ElectionLimits): NonNullable<System['runDefaults']> {
  const usual = { ...RUN_DEFAULTS, startTimeoutMs: USUAL_START_MS, ...own };
  const longer = Object.entries(least).filter(([name, ms]) => ms > usual[name as keyof ElectionLimits]);
  return { ...own, ...Object.fromEntries(longer) };
}

/** The defaults of a run of this system, where they are not {@link RUN_DEFAULTS}. */
export function ownDefaultsOf(
  system: System,
  systemOptions?: RunOptions['systemOptions'],
  nodes = system.defaultNodes,
): Partial<RunOptions> {
  // Planning the run says what is wrong with bad options.
  const parsed = tryOrUndefined(() => parseOptions(`system ${system.name}`, system.options, systemOptions ?? {}));
  const least = parsed && tryOrUndefined(() => leastLimitsOf(system, parsed, nodes));
  const timeLimitMs = stretchedMs(RUN_DEFAULTS.timeLimitMs, least && declaredElectionMs(system, parsed, nodes));
  const workload = system.ownWorkloads?.[0]?.name;
  return {
    backend: defaultBackendOf(system, systemOptions),
    nodes: system.defaultNodes,
    ...(workload && { workload }),
    ...(timeLimitMs > RUN_DEFAULTS.timeLimitMs && { timeLimitMs }),
    ...(system.lacksClient && COMMAND_DEFAULTS),
    ...(least ? withLeastLimits(system.runDefaults, least) : system.runDefaults),
  };
}

/** Completes the given options with {@link RUN_DEFAULTS}, except that there are no faults and the seed is 1. */
export function runOptions(given: Pick<RunOptions, 'system'> & Partial<RunOptions>): RunOptions {
  return { ...RUN_DEFAULTS, systemOptions: {}, workloadOptions: {}, seed: 1, ...given, nemeses: given.nemeses ?? [] };
}
