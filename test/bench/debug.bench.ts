import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { showTime } from '../../src/core/kernel/units.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { filesLook } from '../../src/run/debug/files/files-look.js';
import type { Look } from '../../src/run/debug/look.js';
import { type Moment, parseMoment } from '../../src/run/debug/moment.js';
import { StoredHistory } from '../../src/run/debug/stored-history.js';
import { replayTo } from '../../src/run/debug/watched-replay.js';
import { performTrial } from '../../src/run/trial.js';
import { etcdRun, NATIVE_GUESTS } from '../support/native-systems.js';
import { allCpuSeconds } from './cpu-seconds.js';

const MOST_RATIO = 1.2;

/** In the run below, each comes only when a node restarts. */
const MOMENTS = ['log:restarting', 'function:restartNode'];

/**
 * `npm run bench -- debug [seconds]`: what it costs to stop three etcd at a moment, against a plain replay of as many
 * events. Times include the supervisors and the programs. Exits with 1 if a stop costs over a fifth more.
 */
export default async function debug([seconds = '20']: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(NATIVE_GUESTS);
  const environment = { catalogue, onProgress: () => {}, signal: new AbortController().signal, hashed: true };
  const store = new ResultsStore(mkdtempSync(join(tmpdir(), 'assay-debug-')));
  const power = { name: 'power', options: { target: 'one', after: 'calm', interval: `${seconds}s`, duration: '1s' } };
  const options = { ...etcdRun(1, Number(seconds) + 3, []), nemeses: [power] };
  const folder = store.open((await performTrial(options, { ...environment, store })).id);
  const cases = [[`${seconds}s`], ...MOMENTS.map((at) => [at]), [MOMENTS[0], '--files']];
  try {
    for (const [at = '', files] of cases) {
      const cut = { reason: 'events' as const, events: 0, atUs: 0 };
      const counting: Look = {
        listeners: { onEvent: () => void (cut.atUs === 0 && cut.events++) },
        atMoment({ timeUs }) {
          cut.atUs = timeUs;
        },
      };
      const stopping = await cpuOf(async () => {
        const history = (await StoredHistory.read(folder)) as StoredHistory;
        const comparing = history.comparing(() => {
          throw new Error(`the replay to ${at} differs from the run`);
        });
        const writing = files ? [filesLook(join(store.path, 'files'), () => {})] : [];
        await replayTo(parseMoment({ at }) as Moment, options, [counting, comparing, ...writing], environment);
      });
      const plain = await cpuOf(() => performTrial(options, { ...environment, limits: { repeats: cut } }));
      const times = `${stopping.toFixed(2)} s against ${plain.toFixed(2)} s`;
      console.log(`--at ${at} ${files ?? ''}`.padEnd(32), `${showTime(cut.atUs)}: ${times}, ${(stopping / plain).toFixed(2)} times`);
      if (stopping > MOST_RATIO * plain) process.exitCode = 1;
    }
  } finally {
    rmSync(store.path, { recursive: true });
  }
}

async function cpuOf(work: () => Promise<unknown>): Promise<number> {
  // A supervisor's time counts once it has exited.
  const settled = () => setTimeout(300).then(allCpuSeconds);
  const before = await settled();
  await work();
  return (await settled()) - before;
}
