import { executeRun, loadCatalogue, type RunOptions, type RunRecord, runOptions } from 'assay';

// Goal: faster than Raft on every link with faults.

const SECONDS = 5;
const SYSTEMS = ['raft', 'parallel-raft'];

/** Faults of all links between nodes, which last for the whole run. */
const LINKS: Readonly<Record<string, readonly Readonly<Record<string, string>>[]>> = {
  'no faults': [],
  '10 % lost': [{ kind: 'loss' }],
  '10 % lost, 10 % late by 10 ms': [{ kind: 'loss' }, { kind: 'reorder', delay: '10ms' }],
  'the same, all 20 ms slower': [
    { kind: 'loss' },
    { kind: 'reorder', delay: '10ms' },
    { kind: 'delay', delay: '20ms' },
  ],
};

/**
 * Compares the throughput of Raft and ParallelRaft in virtual time: 3 nodes and 50 clients that write to 500 keys without
 * pauses, on links that lose, reorder and delay messages. Then it runs ParallelRaft without its merge stage. Exits with 1
 * if ParallelRaft is not faster on every link with faults, or if the missing merge stage is not noticed.
 *
 * `npm run bench -- parallel-raft [seeds]`
 */
export default async function parallelRaft(args: readonly string[]): Promise<void> {
  const seeds = Number(args[0] ?? 2);
  const catalogue = await loadCatalogue(process.cwd());
  const run = (options: RunOptions): Promise<RunRecord> =>
    executeRun(options, { catalogue, signal: new AbortController().signal, onProgress: () => {} });
  let isFaster = true;
  console.log('messages                        raft  parallel-raft  ratio  (writes per virtual second)');
  for (const [messages, faults] of Object.entries(LINKS)) {
    const rates: number[] = [];
    for (const system of SYSTEMS) {
      let writes = 0;
      for (let seed = 1; seed <= seeds; seed++) {
        const record = await run(underLoad(system, faults, seed));
        if (record.verdict === 'invalid') throw new Error(`${system}: ${record.narrative.join(' ')}`);
        writes += record.counts.ok;
      }
      rates.push(writes / seeds / SECONDS);
    }
    const [raft = 0, parallel = 0] = rates;
    if (faults.length > 0 && parallel <= raft) isFaster = false;
    const figures = [raft.toFixed(0).padStart(6), parallel.toFixed(0).padStart(13), (parallel / raft).toFixed(2)];
    console.log(`${messages.padEnd(29)} ${figures.join('  ')}`);
  }
  const naive = await run(withoutMerge());
  console.log(`without the merge stage: ${naive.verdict}. ${naive.narrative.join(' ')}`);
  if (!isFaster || naive.verdict !== 'invalid') process.exitCode = 1;
}

function underLoad(system: string, faults: readonly Readonly<Record<string, string>>[], seed: number): RunOptions {
  const always = { links: 'all', probability: 0.1, interval: '10ms', duration: `${SECONDS}s` };
  return runOptions({
    system,
    nodes: 3,
    workload: 'register',
    workloadOptions: { keys: 500, reads: 0, cas: 0 },
    nemeses: faults.map((fault) => ({ name: 'packet', options: { ...always, ...fault } })),
    concurrency: 50,
    rate: 20_000,
    timeLimitMs: SECONDS * 1000,
    seed,
  });
}

function withoutMerge(): RunOptions {
  return runOptions({
    system: 'parallel-raft',
    systemOptions: { mutant: 'parallel-no-merge' },
    nemeses: [
      { name: 'partition', options: {} },
      { name: 'kill', options: { target: 'leader' } },
    ],
    timeLimitMs: 20_000,
    seed: 1,
  });
}
