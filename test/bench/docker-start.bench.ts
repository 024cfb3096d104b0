import { dockerBackend } from '../../src/backends/docker/backend.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import raft from '../../src/systems/raft.js';

// Goal: 5 s.

const AT_MOST_MS = 5000;
const ROUNDS = 5;

/**
 * Measures the time until five containers are ready. The first round builds the image and does not count. Needs a
 * Docker engine.
 *
 * `npm run bench -- docker-start`
 */
export default async function dockerStart(): Promise<void> {
  const times: number[] = [];
  for (let round = 0; round <= ROUNDS; round++) {
    const began = performance.now();
    const cluster = await dockerBackend.start({
      system: raft,
      systemOptions: raft.options.parse({}),
      nodes: nodeIds(5),
      random: new Random(round),
      onNote: () => {},
      onProgress: () => {},
      signal: new AbortController().signal,
    });
    times.push(performance.now() - began);
    await cluster[Symbol.asyncDispose]();
  }
  const [least, median] = times
    .slice(1)
    .sort((left, right) => left - right)
    .flatMap((ms, rank) => (rank === 0 || rank === Math.floor(ROUNDS / 2) ? [Math.round(ms)] : []));
  console.log(`five nodes ready: at best ${least} ms, median ${median} ms (at most ${AT_MOST_MS})`);
  if ((median ?? Number.POSITIVE_INFINITY) > AT_MOST_MS) process.exitCode = 1;
}
