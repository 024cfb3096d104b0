import { runOptions } from 'assay';
import { campaign } from './seeds/campaign.js';

// Goal: every verdict is valid.

/** All nemeses, which run at the same time, and the duration of a run in seconds of cluster time. */
const NEMESES = ['partition', 'kill', 'pause', 'clock', 'packet', 'power', 'disk', 'transfer', 'membership', 'upgrade'];
const SECONDS = { sim: 60, docker: 90 };
type Backend = keyof typeof SECONDS;

/** Options of Raft, by the name of the variant. */
const VARIANTS: Readonly<Record<string, Readonly<Record<string, string | number>>>> = {
  default: {},
  /** Clocks run at 0.5 to 2 times the real rate, so one may be four times as fast as another. */
  lease: { reads: 'lease', clockDriftBound: 4 },
  snapshots: { snapshotEntries: 20, trailingEntries: 5 },
  'lease-snapshots': { reads: 'lease', clockDriftBound: 4, snapshotEntries: 20, trailingEntries: 0 },
};

/**
 * Looks for false alarms: runs the reference Raft under all nemeses, one run for each seed. Prints every seed whose
 * verdict is not valid, and exits with 1 if there is any.
 *
 * `npm run bench -- seeds [count] [first seed] [sim|docker] [default|lease|snapshots|lease-snapshots]`
 */
export default async function seeds(args: readonly string[]): Promise<void> {
  const count = Number(args[0] ?? 1000);
  const first = Number(args[1] ?? 1);
  const backend: Backend = args[2] === 'docker' ? 'docker' : 'sim';
  const systemOptions = VARIANTS[args[3] ?? 'default'];
  if (systemOptions === undefined) throw new Error(`no variant ${args[3]}: choose ${Object.keys(VARIANTS).join(', ')}`);
  await campaign({
    count,
    first,
    seconds: SECONDS[backend],
    every: backend === 'sim' ? 100 : 5,
    where: `${backend}, all nemeses on`,
    optionsOf: (seed) => optionsOf(seed, backend, systemOptions),
  });
}

function optionsOf(seed: number, backend: Backend, systemOptions: Readonly<Record<string, string | number>>) {
  // In Docker, only delay or drop packets: TCP hides duplicated and reordered ones.
  const packet = backend === 'sim' ? {} : { kind: seed % 2 === 0 ? 'delay' : 'loss' };
  // In Docker, leave quiet time between faults: under ten nemeses at once, a small machine would make no progress.
  const pace = backend === 'sim' ? {} : { duration: '3s', interval: '10s' };
  return runOptions({
    system: 'raft',
    systemOptions,
    backend,
    nodes: 5,
    workload: seed % 2 === 0 ? 'append' : 'register',
    nemeses: NEMESES.map((name) => ({
      name,
      options: { ...pace, ...(name === 'packet' && packet) },
      ifPossible: name === 'disk',
    })),
    ...(backend === 'docker' && { rate: 100 }),
    timeLimitMs: SECONDS[backend] * 1000,
    seed,
  });
}
