import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { hunt } from '../../src/campaign/strategies/hunt/hunt.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { describeTally } from '../../src/results/verdict/tally.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../src/run/trial.js';
import { ETCD_NEMESES, etcdRun, NATIVE_GUESTS, THREADED_RAFT, THREADED_RAFT_BUGS } from '../support/native-systems.js';
import { cpuSeconds } from './cpu-seconds.js';

const GOAL_SECONDS = 300;

/**
 * Linux programs in the simulator. Times include the supervisors and the programs.
 *
 * - `npm run bench -- native speed`: ten virtual seconds of etcd without faults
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

/** CPU time of this process and of its children that have exited. */
function allCpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return cpuSeconds() + (Number(fields[13]) + Number(fields[14])) / 100;
}
