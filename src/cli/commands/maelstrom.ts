import type { Command } from 'commander';
import { AssayError } from '../../core/kernel/errors.js';
import { shellQuote } from '../../core/kernel/quote.js';
import { ResultsStore } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { loadCatalogue } from '../../run/catalogue/catalogue.js';
import { EXIT } from '../exit-codes.js';
import { liveLog } from '../maelstrom/live-log.js';
import { statisticsLines } from '../maelstrom/statistics-lines.js';
import { TestCommand, type TestFlags } from '../maelstrom/test-flags.js';
import { translate } from '../maelstrom/translate.js';
import { runAndPrint, runUntilConclusive } from '../perform-run.js';
import type { Session } from '../session.js';
import { portFlag, serveCommand } from './serve.js';

/** Maelstrom's other commands, and what to do instead. */
const INSTEAD: Readonly<Record<string, string>> = {
  analyze: "`assay check` checks a stored run again, including Maelstrom's runs: assay check store/latest",
  demo: '`assay new node NAME` writes an example node.',
  doc: '`assay list` shows the workloads.',
};

/** `assay maelstrom test|serve`: Maelstrom's command line, for scripts that were written for it. */
export function addMaelstromCommand(program: Command, session: Session): void {
  const parent = program.command('maelstrom');
  const test = new TestCommand(session)
    .copyInheritedSettings(parent)
    .description('run nodes that read and write lines of JSON, and check the results');
  parent.addCommand(test.action(() => runTests(test, session)));

  const port = Object.assign(portFlag().default(8080), { short: '-p', flags: '-p, --port <number>' });
  serveCommand(parent, session, port)
    .option('-b, --host <host>', 'has no effect')
    .on('option:host', (host: string) => {
      if (host !== '127.0.0.1') session.noteUnused(`--host ${host}`, 'Assay listens at 127.0.0.1 only');
    });

  for (const [name, instead] of Object.entries(INSTEAD)) {
    parent
      .command(`${name} [words...]`, { hidden: true })
      .allowUnknownOption()
      .action(() => {
        throw new AssayError('unsupported', `Assay has no \`maelstrom ${name}\``, instead);
      });
  }
}

async function runTests(command: TestCommand, session: Session): Promise<void> {
  const flags = command.opts<TestFlags>();
  // Load only built-in plugins, so that a user's plugin cannot change what one of Maelstrom's names means.
  const catalogue = await loadCatalogue(undefined);
  const first = translate(command, catalogue, session);
  const store = new ResultsStore(flags.results);
  // Without requests, a longer run would gain no evidence.
  const perform = flags.rate === 0 ? runAndPrint : runUntilConclusive;
  for (let made = 1; ; made++) {
    if (flags.testCount > 1) session.note(`Test ${made} of ${flags.testCount}`);
    const seed = (first.seed + made - 1) % 2 ** 32;
    const replay = replayOf(command, seed);
    const amend = (finished: RunRecord) => ({ ...finished, replay });
    const listeners = liveLog(flags, (line) => session.noteBesideProgress(line));
    const record = await perform({ ...first, seed }, { catalogue, store, amend, ...listeners }, session);
    for (const line of statisticsLines(record)) session.print(line);
    if (made === flags.testCount || session.exitCode !== EXIT.valid) return session.printJson(record);
  }
}

/** The replay command, as `assay maelstrom test`. `assay run` could resolve to a user's system of the same name. */
function replayOf({ given, args }: TestCommand, seed: number): string {
  const ofOneRun = [...given].filter(
    ([flag]) => !['--seed', '--test-count', '--results', '--json', '--verbose'].includes(flag),
  );
  const words = [...ofOneRun.flatMap(([, each]) => each), '--seed', String(seed), ...(args.length > 0 ? ['--'] : [])];
  return `npx --no assay maelstrom test ${[...words, ...args].map(shellQuote).join(' ')}`;
}
