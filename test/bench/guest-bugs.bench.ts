import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { hunt } from '../../src/campaign/strategies/hunt/hunt.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { describeTally } from '../../src/results/verdict/tally.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { DURABLE_RAFT, DURABLE_RAFT_BUGS } from '../support/durable-raft.js';

const GOAL_SECONDS = 120;
/** The node without a bug. */
const NONE = 'none';
/**
 * The checkers whose violations count as a find. Each bug breaks safety, so a slow cluster or a crashed node does not
 * count.
 */
const OF_SAFETY = ['raft-messages', 'linearizability'];

/**
 * Hunts each bug of the durable Raft in the simulator without a hint, and prints the CPU time until the find. Then hunts the
 * correct node. Exits with 1 if a bug is missed, or if the correct node is not valid.
 *
 * `npm run bench -- guest-bugs [--seed 1] [--runs 300] [bug|none …]`
 */
export default async function guestBugs(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { seed: { type: 'string', default: '1' }, runs: { type: 'string', default: '300' } },
  });
  const catalogue = await loadCatalogue(process.cwd());
  const store = new ResultsStore(mkdtempSync(join(tmpdir(), 'assay-guest-bugs-')));
  for (const bug of positionals.length > 0 ? positionals : [...DURABLE_RAFT_BUGS, NONE]) {
    const isCorrect = bug === NONE;
    const before = process.cpuUsage();
    const seconds = () => Object.values(process.cpuUsage(before)).reduce((sum, us) => sum + us / 1e6, 0);
    const stop = new AbortController();
    const systemOptions = { bin: DURABLE_RAFT, durable: true, ...(!isCorrect && { args: `--bug ${bug}` }) };
    // Linux's usual file systems hide a missing sync of the folder.
    const posixDisk = bug === 'no-folder-sync';
    const { record } = await hunt(
      { system: 'maelstrom', backend: 'sim', systemOptions, seed: Number(values.seed), posixDisk },
      {
        catalogue,
        store,
        signal: stop.signal,
        failFast: true,
        runs: isCorrect ? Number(values.runs) : 1_000_000,
        onCounted: () => !isCorrect && seconds() > GOAL_SECONDS && stop.abort(),
      },
    );
    const [found] = record.failures ?? [];
    const how = found ? `run ${found.firstRun}: ${found.rule} (${found.checker})` : describeTally(record.tally ?? []);
    const isFound = found !== undefined && OF_SAFETY.includes(found.checker) && seconds() <= GOAL_SECONDS;
    const isMet = isCorrect ? record.verdict === 'valid' : isFound;
    console.log(`${bug.padEnd(16)} ${seconds().toFixed(0).padStart(4)} s  ${isMet ? 'met' : 'MISSED'}  ${how}`);
    if (!isMet) process.exitCode = 1;
  }
}
