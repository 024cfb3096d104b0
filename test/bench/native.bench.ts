import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { hunt } from '../../src/campaign/strategies/hunt/hunt.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { describeTally } from '../../src/results/verdict/tally.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../src/run/execution/trial.js';
import { compileC } from '../support/linux-guests.js';
import { ETCD_NEMESES, etcdRun, NATIVE_GUESTS, THREADED_RAFT, THREADED_RAFT_BUGS } from '../support/native-systems.js';
import { compareSequences } from '../support/sequences.js';
import { allCpuSeconds, cpuSeconds } from './cpu-seconds.js';

const GOAL_SECONDS = 300;
const SEQUENCES_AT_ONCE = 200;

/**
 * Linux programs in the simulator. Times include the supervisors and the programs.
 *
 * - `npm run bench -- native speed`: ten virtual seconds of etcd without faults
 * - `npm run bench -- native calls`: the traps of such a run, by call and by thread
 * - `npm run bench -- native sequences [count] [first]`: generated calls, here and on the real kernel. Exits with 1 if any differ.
 * - `npm run bench -- native seeds [count] [first]`: 20 s of etcd under faults, each seed twice. Exits with 1 if a pair differs
 *   or a run is invalid.
 * - `npm run bench -- native bugs [bug|none …]`: hunts the bugs of threaded_raft.py. Exits with 1 if one is missed.
 */
export default async function native([what, ...args]: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(NATIVE_GUESTS);
  const environment = { catalogue, signal: new AbortController().signal, hashed: true };
  if (what === 'seeds') {
    const [count = 50, first = 1] = args.map(Number);
    for (let seed = first; seed < first + count; seed++) {
      const options = etcdRun(seed, 20, ETCD_NEMESES);
      const [one, other] = [await performTrial(options, environment), await performTrial(options, environment)];
      const isSame = one.streamHash === other.streamHash && one.facts.systemCalls === other.facts.systemCalls;
      const why = one.verdict === 'valid' ? '' : one.narrative[0];
      console.log(`seed ${seed}: ${isSame ? 'equal' : 'DIFFERENT'}, ${one.facts.systemCalls}, ${one.verdict} ${why}`);
      if (!isSame || one.verdict === 'invalid' || one.error) process.exitCode = 1;
    }
  } else if (what === 'calls') {
    const counts = new Map<string, number>();
    const onCall = (_timeUs: number, _node: string, text: string) => {
      const [call = '', thread] = text.split(' in ');
      for (const key of ['all', call, `${thread}`, `${thread}: ${call}`]) counts.set(key, (counts.get(key) ?? 0) + 1);
    };
    await performTrial(etcdRun(1, 10, []), { ...environment, onCall });
    for (const [key, count] of [...counts].sort((a, b) => b[1] - a[1]).slice(0, 40)) console.log(`${count}\t${key}`);
  } else if (what === 'sequences') {
    await sequences(...args.map(Number));
  } else if (what === 'bugs') {
    const store = new ResultsStore(mkdtempSync(join(tmpdir(), 'assay-native-bugs-')));
    for (const bug of args.length > 0 ? args : [...THREADED_RAFT_BUGS, 'none']) {
      const [before, stop] = [allCpuSeconds(), new AbortController()];
      const systemOptions = { bin: THREADED_RAFT, durable: true, ...(bug !== 'none' && { args: `--bug ${bug}` }) };
      const onCounted = () => allCpuSeconds() - before > GOAL_SECONDS && stop.abort();
      const { record } = await hunt(
        { system: 'maelstrom', backend: 'sim', systemOptions, seed: 1 },
        { catalogue, store, signal: stop.signal, failFast: true, runs: bug === 'none' ? 50 : 1_000_000, onCounted },
      );
      const [found] = record.failures ?? [];
      const how = found ? `run ${found.firstRun}: ${found.rule} (${found.checker})` : describeTally(record.tally ?? []);
      console.log(`${bug}: ${(allCpuSeconds() - before).toFixed(0)} s, ${how}`);
      if ((found === undefined) !== (bug === 'none')) process.exitCode = 1;
    }
  } else {
    for (let seed = 0; seed <= 5; seed++) {
      const [before, own] = [allCpuSeconds(), cpuSeconds()];
      const { verdict, facts, durationUs } = await performTrial(etcdRun(seed, 10, []), environment);
      // Wait for the supervisors to exit: only then is their CPU time added to that of this process.
      await setTimeout(1000);
      const times = `${(allCpuSeconds() - before).toFixed(2)} s, ${(cpuSeconds() - own).toFixed(2)} of them in Assay`;
      console.log(
        `${seed === 0 ? 'warming up' : times}; ${verdict}, ${durationUs / 1e6} virtual s, calls: ${facts.systemCalls}`,
      );
    }
  }
}

async function sequences(count = 10_000, first = 0): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-sequences-'));
  const file = await compileC('sequences', folder);
  const total = { calls: 0, differences: 0 };
  for (let done = 0; done < count; done += SEQUENCES_AT_ONCE) {
    const size = Math.min(SEQUENCES_AT_ONCE, count - done);
    const { calls, differences } = await compareSequences(file, folder, first + done, size);
    for (const difference of differences) console.log(`${difference}\n`);
    total.calls += calls;
    total.differences += differences.length;
  }
  await execa('chmod', ['-R', 'u+rwx', folder]);
  rmSync(folder, { recursive: true });
  console.log(`${count} sequences with ${total.calls} calls: ${total.differences} differ`);
  if (total.differences > 0) process.exitCode = 1;
}
