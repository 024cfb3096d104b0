import { defaultBackendOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { TEST_COMMANDS_NAME } from '../../core/contracts/test-commands.js';
import type { RunOptions } from '../../results/store/run-record.js';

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

/** The defaults of a run of this system, where they are not {@link RUN_DEFAULTS}. */
export function ownDefaultsOf(system: System, systemOptions?: RunOptions['systemOptions']): Partial<RunOptions> {
  const workload = system.ownWorkloads?.[0]?.name;
  return {
    backend: defaultBackendOf(system, systemOptions),
    nodes: system.defaultNodes,
    ...(workload && { workload }),
    ...(system.lacksClient && COMMAND_DEFAULTS),
    ...system.runDefaults,
  };
}

/** Completes the given options with {@link RUN_DEFAULTS}, except that there are no faults and the seed is 1. */
export function runOptions(given: Pick<RunOptions, 'system'> & Partial<RunOptions>): RunOptions {
  return { ...RUN_DEFAULTS, systemOptions: {}, workloadOptions: {}, seed: 1, ...given, nemeses: given.nemeses ?? [] };
}
