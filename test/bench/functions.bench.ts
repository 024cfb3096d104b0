import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { SearchOptions } from '../../src/campaign/loop/search.js';
import { hunt } from '../../src/campaign/strategies/hunt/hunt.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { describeTally } from '../../src/results/verdict/tally.js';
import { type Catalogue, loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../src/run/execution/trial.js';
import { buildRaces, ETCD_NEMESES, etcdRun, NATIVE_GUESTS } from '../support/native-systems.js';
import { allCpuSeconds } from './cpu-seconds.js';

/** A deposed leader of hashicorp/raft goes on replicating. */
const KNOWN = {
  file: '',
  failures: ['LeaderAppendOnly', 'AppendEntries'].map((rule) => ({
    rule,
    checker: 'raft-messages',
    reason: 'see finds.md',
  })),
};

const LIBRARY = '/usr/share/gocode/src/github.com/hashicorp/raft';

type GivenOptions = Pick<SearchOptions, 'system' | 'systemOptions'>;
type Edit = readonly [file: string, from: string, to: string];

/** Each builds a server with its race, or its fixed twin. No race has a system call in its window. */
const RACES: Readonly<Record<string, (folder: string, isRacy: boolean) => Promise<GivenOptions>>> = {
  'go-cas': store('go', 'cas'),
  'c-cas': store('cc', 'cas'),
  'c-buffer': store('cc', 'buffer'),
  'rust-cas': store('rustc', 'cas'),
  // Callers of Apply share a variable.
  'raft-apply': library(
    ['api.go', '\t// Create a log future, no index or term yet\n', '\tstaged = log.Data\n'],
    ['api.go', '\t\t\tData:       log.Data,\n', ''],
    ['api.go', '\t\t},\n\t}\n\tlogFuture.init()\n', '\t\t},\n\t}\n\tlogFuture.init()\n\tlogFuture.log.Data = staged\n'],
    ['api.go', '\nconst (', '\nvar staged []byte\n\nconst ('],
  ),
  // The goroutines that replicate to the followers share one.
  'raft-replicate': library(
    [
      'replication.go',
      '\tif err := r.setPreviousLog(req, nextIndex)',
      '\tnext = nextIndex\n\tif err := r.setPreviousLog(req, nextIndex)',
    ],
    ['replication.go', 'r.setNewLogs(req, nextIndex,', 'r.setNewLogs(req, next,'],
    ['replication.go', '\nconst (', '\nvar next uint64\n\nconst ('],
  ),
};

/**
 * Breakpoints in the functions of Linux programs. Times include the supervisors and the programs.
 *
 * - `npm run bench -- functions cost [seeds]`: etcd under faults, with and without coverage. Exits with 1 if an event differs.
 * - `npm run bench -- functions races|unheld|fixed [CPU seconds] [race …]`: default hunts of planted races, the same
 *   with `--without stall`, or of their fixed twins and of `etcd`.
 */
export default async function functions([what, size, ...names]: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(NATIVE_GUESTS);
  if (what === 'cost') return cost(catalogue, Number(size ?? 5));
  for (const name of names.length > 0 ? names : Object.keys(RACES)) {
    const folder = mkdtempSync(join(tmpdir(), 'assay-races-'));
    const givenOptions = (await RACES[name]?.(folder, what !== 'fixed')) ?? {
      system: `${name}-guest`,
      systemOptions: {},
    };
    const [before, stop] = [allCpuSeconds(), new AbortController()];
    let [seconds, holds] = [0, 0];
    const { record } = await hunt(
      { ...givenOptions, seed: 1, without: what === 'unheld' ? ['stall'] : [] },
      {
        catalogue,
        store: new ResultsStore(folder),
        signal: stop.signal,
        failFast: true,
        known: KNOWN,
        runs: 1_000_000,
        onCounted(_, { options, counts }) {
          if (options.nemeses.some((each) => 'at' in each.options)) holds += counts.faults.pause?.injected ?? 0;
          seconds = allCpuSeconds() - before;
          if (seconds > Number(size ?? 120)) stop.abort();
        },
      },
    );
    const [found] = record.failures ?? [];
    const how = found ? `run ${found.firstRun}: ${found.headline}` : describeTally(record.tally ?? []);
    console.log(`${name}: ${seconds.toFixed(0)} s, about ${holds} holds, ${how}`);
    if (found) console.log(`  The run is in ${folder}`);
    else rmSync(folder, { recursive: true });
  }
}

function store(tool: Parameters<typeof buildRaces>[0], race: string): (typeof RACES)[string] {
  return async (folder, isRacy) => ({
    system: 'races',
    systemOptions: { bin: await buildRaces(tool, folder), race: isRacy ? race : 'none' },
  });
}

function library(...edits: readonly Edit[]): (typeof RACES)[string] {
  return async (folder, isRacy) => {
    const source = join(folder, 'raft');
    cpSync(LIBRARY, source, { recursive: true, filter: (path) => !path.endsWith('go.mod') });
    for (const [file, from, to] of isRacy ? edits : []) {
      const text = readFileSync(join(source, file), 'utf8');
      if (!text.includes(from)) throw new Error(`${file} of the library has no ${JSON.stringify(from)}`);
      writeFileSync(join(source, file), text.replace(from, to));
    }
    // The library has bugs of its own with snapshots and with fast heartbeats.
    const systemOptions = { source, native: true, snapshotEntries: 1_000_000, fastHeartbeats: false };
    return { system: 'hashicorp-raft', systemOptions };
  };
}

async function cost(catalogue: Catalogue, seeds: number): Promise<void> {
  const environment = { catalogue, signal: new AbortController().signal, hashed: true };
  const measure = async (seed: number, isCovered: boolean) => {
    const before = allCpuSeconds();
    const listener = isCovered && { onFunctions: () => {} };
    const { streamHash } = await performTrial(etcdRun(seed, 20, ETCD_NEMESES), { ...environment, ...listener });
    // The supervisors' time counts only once they have exited.
    await setTimeout(1000);
    return { streamHash, seconds: allCpuSeconds() - before };
  };
  // This reads the program's functions, which a hunt does once in each thread.
  await measure(0, true);
  const total = { plain: 0, covered: 0 };
  for (let seed = 1; seed <= seeds; seed++) {
    const [plain, covered] = [await measure(seed, false), await measure(seed, true)];
    const isSame = plain.streamHash !== undefined && plain.streamHash === covered.streamHash;
    console.log(
      `seed ${seed}: ${plain.seconds.toFixed(2)} s, covered ${covered.seconds.toFixed(2)} s, ${isSame ? 'equal' : 'DIFFERENT'}`,
    );
    total.plain += plain.seconds;
    total.covered += covered.seconds;
    if (!isSame) process.exitCode = 1;
  }
  console.log(`Coverage costs ${(100 * (total.covered / total.plain - 1)).toFixed(1)} %.`);
}
