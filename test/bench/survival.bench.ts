import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/core/kernel/errors.js';
import { campaignIn } from '../../src/results/store/open-campaign.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { SCHEDULE_FILE } from '../../src/results/store/schedule-file.js';
import { BUGS, bugNamed, type ClassicBug } from './classics/bugs.js';
import { buildServer, CLASSICS } from './classics/build.js';
import { measureProgram, WORKING_TREE } from './measure-program.js';

// Goal: eight of ten shrunk failures come back with a line of logging.

const USAGE =
  'usage: npm run bench -- survival [--bugs NAME,…] [--seeds 101,…] [--runs 12] [--changes stderr,file] [--tree FOLDER] [--keep FOLDER]';

/** The server's main path: each message, request and heartbeat passes it. */
const MAIN_PATH = 'func (r *replica) handle(ready raft.Ready) {\n';
const LINE = '"ready: %d entries, %d messages", len(ready.Entries), len(ready.Messages)';

/** Each adds a line of logging to `replica.go`. A file costs system calls, and a power failure cuts it too. */
const CHANGES: Readonly<Record<string, (source: string) => string>> = {
  stderr: (source) =>
    source.replace('import (', 'import (\n"log"').replace(MAIN_PATH, `${MAIN_PATH}log.Printf(${LINE})\n`),
  file: (source) =>
    `${source.replace('import (', 'import (\n"log"\n"os"').replace(MAIN_PATH, `${MAIN_PATH}debug.Printf(${LINE})\n`)}
var debugFile, _ = os.OpenFile("/assay/data/debug.log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
var debug = log.New(debugFile, "", log.LstdFlags)
`,
};

type Outcome = 'same events' | 'fails' | 'fails nearby' | 'lost';

interface Choice {
  readonly bugs: readonly ClassicBug[];
  readonly seeds: readonly string[];
  readonly runs: string;
  readonly changes: readonly string[];
  readonly tree: string;
  readonly kept: string | undefined;
}

/**
 * Hunts [classic bugs](classics/README.md) until each has a shrunk failure, adds a line of logging to the server, and
 * replays the failure.
 *
 * - `--bugs NAME,…`: only these
 * - `--seeds 1,2,3`: other seeds than 101, which nobody may tune on
 * - `--runs 12`: the most runs of a hunt
 * - `--changes stderr,file`: where the line goes
 * - `--tree FOLDER`: measures the Assay that is built there, such as an earlier commit
 * - `--keep FOLDER`: keeps the programs and the failures there, and uses those that it has already
 */
export default async function survival(args: readonly string[]): Promise<void> {
  const choice = chosenBy(args);
  if (!choice) return;
  const folder = choice.kept ?? mkdtempSync(join(tmpdir(), 'assay-survival-'));
  const outcomes = new Map(choice.changes.map((change): [string, Outcome[]] => [change, []]));
  try {
    for (const bug of choice.bugs) {
      for (const seed of choice.seeds) {
        const failure = new ShrunkFailure(bug, seed, folder, choice);
        const schedule = await failure.schedule();
        const told = schedule ? [] : ['no shrunk failure'];
        for (const [change, all] of outcomes) {
          if (!schedule) break;
          all.push(await failure.replay(schedule, change));
          told.push(`${change}: ${all.at(-1)}`.padEnd(20));
        }
        console.log(`${bug.name.padEnd(23)}  seed ${seed.padStart(3)}  ${told.join('  ')}`);
      }
    }
  } finally {
    if (!choice.kept) rmSync(folder, { recursive: true, force: true });
  }
  for (const [change, all] of outcomes) {
    const count = (...kinds: Outcome[]) => all.filter((each) => kinds.includes(each)).length;
    console.log(
      `${change}: ${count('same events', 'fails')} of ${all.length} fail in a plain replay, ${count('same events')} with the same events; ${count('fails nearby')} more in nearby tries.`,
    );
  }
}

class ShrunkFailure {
  private readonly home: string;
  /** Older commits have no `replay --bin`, so each build takes this file's place. */
  private readonly bin: string;

  constructor(
    private readonly bug: ClassicBug,
    private readonly seed: string,
    private readonly folder: string,
    private readonly choice: Choice,
  ) {
    this.home = join(folder, `${bug.name}-${seed}`);
    this.bin = join(this.home, 'server');
  }

  /** Its file. Undefined if the hunt finds nothing, or nothing that a schedule shows. */
  async schedule(): Promise<string | undefined> {
    const results = join(this.home, 'hunt');
    if (!existsSync(results)) {
      cpSync(await this.build('unchanged'), this.bin);
      const limits = ['--runs', this.choice.runs, '--fail-fast', '--jobs', '1'];
      await this.assay('hunt', 'classics', '--bin', this.bin, '--seed', this.seed, ...limits, '--results', results);
    }
    const store = new ResultsStore(results);
    const [failure] = store.names().flatMap((id) => campaignIn(store, id)?.failures ?? []);
    const file = failure?.story && join(results, failure.story.runId, SCHEDULE_FILE);
    return file && existsSync(file) ? file : undefined;
  }

  async replay(schedule: string, change: string): Promise<Outcome> {
    cpSync(await this.build(change), this.bin);
    const store = new ResultsStore(join(this.home, 'replays'));
    const { options, streamHash } = await store.open(join(schedule, '..')).readRecord();
    const replay = async (...flags: string[]) => {
      await this.assay('replay', schedule, ...flags, '--results', join(this.home, 'replays'));
      const again = await store.open('latest').readRecord();
      // A run has a story only if it shows the violation of its schedule.
      return options.schedule?.shows && again.story ? again : undefined;
    };
    const plain = await replay('--times', '1');
    if (plain) return plain.streamHash === streamHash ? 'same events' : 'fails';
    return (await replay('--times', '6')) ? 'fails nearby' : 'lost';
  }

  private async build(change: string): Promise<string> {
    const programs = join(this.folder, 'programs', change);
    const [file, source] = [join(programs, this.bug.name), join(programs, 'source')];
    if (existsSync(file)) return file;
    mkdirSync(programs, { recursive: true });
    cpSync(join(CLASSICS, 'server'), source, { recursive: true });
    const text = readFileSync(join(source, 'replica.go'), 'utf8');
    if (!text.includes(MAIN_PATH)) throw new Error(`replica.go no longer has the line ${MAIN_PATH}`);
    writeFileSync(join(source, 'replica.go'), CHANGES[change]?.(text) ?? text);
    return buildServer(this.bug, programs, source);
  }

  private async assay(...args: string[]): Promise<void> {
    const { tree } = this.choice;
    const { exitCode = 255, output } = await measureProgram(args, join(tree, 'test/bench/classics'), tree);
    if (exitCode > 2) throw new Error(`assay ${args.join(' ')} exits with ${exitCode}: ${output}`);
  }
}

/** Undefined after it has printed what is wrong. */
function chosenBy(args: readonly string[]): Choice | undefined {
  const text = { type: 'string' } as const;
  try {
    const options = { bugs: text, seeds: text, runs: text, changes: text, tree: text, keep: text };
    const { bugs, keep, tree = WORKING_TREE, ...given } = parseArgs({ args: [...args], options }).values;
    const { seeds = '101', runs = '12', changes = 'stderr,file' } = given;
    if (!/^\d+(,\d+)*$/.test(seeds)) throw new Error(`--seeds ${seeds} is no list of whole numbers`);
    const unknown = changes.split(',').find((change) => !Object.hasOwn(CHANGES, change));
    if (unknown !== undefined) throw new Error(`There is no change "${unknown}".`);
    return {
      bugs: bugs?.split(',').map(bugNamed) ?? BUGS,
      seeds: [...new Set(seeds.split(','))],
      runs,
      changes: changes.split(','),
      tree: resolve(tree),
      kept: keep && resolve(keep),
    };
  } catch (error) {
    console.error(`${messageOf(error)}\n${USAGE}`);
    process.exitCode = 254;
    return undefined;
  }
}
