import { Command, Option } from 'commander';
import { parseDurationMs } from '../../core/kernel/units.js';
import { TOPOLOGIES } from '../../systems/maelstrom/topology.js';
import { checkBudgetFlag, seedFlag } from '../flags/load-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { badValueError, choiceFlag, durationFlag, integerFlag, rateFlag } from '../flags/typed-flags.js';
import { verboseFlag } from '../flags/verbose-flag.js';
import type { Session } from '../session.js';

/** The flags of `assay maelstrom test`. Times are in milliseconds. */
export interface TestFlags {
  readonly workload: string;
  readonly bin: string;
  readonly nodeCount?: number;
  readonly node?: readonly string[];
  readonly nodes?: string;
  readonly nodesFile?: string;
  readonly timeLimit: number;
  readonly rate: number;
  readonly concurrency: string;
  readonly testCount: number;
  readonly latency: number;
  readonly latencyDist: string;
  readonly topology: string;
  readonly nemesis?: string;
  readonly nemesisInterval: number;
  readonly availability?: string;
  readonly consistencyModels: string;
  readonly keyCount?: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  readonly logStderr?: true;
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
  readonly maxMsgsPerOp?: number;
  readonly maxMedianLatency?: number;
  readonly maxLatency?: number;
  readonly mapping?: string;
  readonly durable?: true;
  readonly checkBudget: number;
  readonly seed?: number;
  readonly results: string;
}

export const MAX_NODES = 99;
const POSITIVE = { min: 1, max: 1_000_000_000 };

const NO_SSH = 'the nodes are processes on this machine';

/** Flags that Maelstrom inherits from Jepsen and that mean nothing here, each with the reason. */
const WITHOUT_EFFECT: Readonly<Record<string, string>> = {
  '--username <user>': NO_SSH,
  '--password <password>': NO_SSH,
  '--ssh-private-key <file>': NO_SSH,
  '--strict-host-key-checking': NO_SSH,
  '--no-ssh': NO_SSH,
  '--leave-db-running': 'no process outlives its run',
  '--logging-json': 'Assay has no log of its own; --json prints the result as JSON',
};

/** `maelstrom test` with the flags of Maelstrom's `core.clj` and Jepsen's `cli.clj`, and a few of Assay's. */
export class TestCommand extends Command {
  /** The words of each flag that was given and has an effect, by its long name. */
  readonly given = new Map<string, string[]>();

  constructor(private readonly session: Pick<Session, 'note' | 'noteUnused'>) {
    super('test');
    this.argument('[arguments...]', 'arguments for the node; put them after -- if any begins with a hyphen');
    for (const [title, flags] of Object.entries(flagGroups())) {
      for (const flag of flags) this.addOption(flag.helpGroup(title)).remember(flag);
    }
    for (const [flags, reason] of Object.entries(WITHOUT_EFFECT)) {
      const flag = new Option(flags).hideHelp();
      this.addOption(flag).on(`option:${flag.name()}`, () => session.noteUnused(`--${flag.name()}`, reason));
    }
  }

  /**
   * Repairs flags in which a web page turned a hyphen into a dash: Fly.io's challenge 6c has `–-nemesis`. Maelstrom
   * would pass that to the node.
   */
  override parseOptions(words: string[]) {
    const end = words.includes('--') ? words.indexOf('--') : words.length;
    const fixed = words.map((word, index) => {
      const flag = word.replace(/^-?[–—][-–]?/, '--');
      if (index >= end || flag === word || !this.options.some(({ long }) => long === flag.split('=')[0])) return word;
      this.session.note(`Read ${word} as ${flag}: it has a dash instead of a hyphen. Maelstrom would ignore it.`);
      return flag;
    });
    return super.parseOptions(fixed);
  }

  private remember(flag: Option): void {
    const long = `--${flag.name()}`;
    this.on(`option:${flag.name()}`, (value?: string) => {
      const earlier = long === '--node' ? (this.given.get(long) ?? []) : [];
      this.given.set(long, [...earlier, long, ...(flag.required ? [value ?? ''] : [])]);
    });
  }
}

function flagGroups(): Record<string, Option[]> {
  return {
    'Nodes:': [
      new Option('--bin <file>', 'the program that each node runs').makeOptionMandatory(),
      integerFlag('node-count', 'nodes n0, n1, … (default: five, n1 to n5)', { min: 1, max: MAX_NODES }),
      new Option('-n, --node <name>', 'the name of a node; repeat the flag for each node').argParser(
        (name, earlier: readonly string[] | undefined) => [...(earlier ?? []), name],
      ),
      new Option('--nodes <names>', 'the names of the nodes, separated by commas'),
      new Option('--nodes-file <file>', 'a file with the name of a node on each line'),
    ],
    'Clients:': [
      new Option('-w, --workload <name>', 'what clients do').default('lin-kv'),
      durationFlag('time-limit', 'how many seconds to send requests and inject faults', 60_000),
      orZero(rateFlag('rate', 'requests per second, across all clients; 0 sends none')).default(5),
      new Option('--concurrency <number>', 'number of clients; 2n means two clients per node').default('1n'),
      integerFlag('key-count', 'transactions and kafka: number of keys in use at a time', POSITIVE),
      integerFlag('max-txn-length', 'transactions: maximum number of steps per transaction', POSITIVE).default(4),
      integerFlag(
        'max-writes-per-key',
        'transactions and kafka: number of writes to a key before a new key replaces it',
        POSITIVE,
      ).default(16),
    ],
    'Network and faults:': [
      millisecondsFlag('latency', 'mean delay of messages between servers').default(0),
      choiceFlag('latency-dist', 'distribution of the latency', ['constant', 'uniform', 'exponential']).default(
        'constant',
      ),
      choiceFlag('topology', 'broadcast: the topology that assigns neighbours to each node', TOPOLOGIES).default(
        'grid',
      ),
      new Option(
        '--nemesis <faults>',
        'partition, kill, pause or any other Assay nemesis, separated by commas (default: none)',
      ),
      durationFlag(
        'nemesis-interval',
        'how many seconds each fault lasts; the pause between faults is about as long',
        10_000,
      ),
    ],
    'Verdict and output:': [
      new Option(
        '--availability <share>',
        'fraction of requests that must succeed, from 0 to 1; total means all requests',
      ).argParser(parseShare),
      new Option('--consistency-models <models>', 'the consistency models that transactions must satisfy').default(
        'strict-serializable',
      ),
      integerFlag('test-count', 'number of runs; stops at the first run that is not valid', POSITIVE).default(1),
      new Option('--log-stderr', "print the nodes' stderr"),
      new Option('--log-net-send', 'print each message when it is sent'),
      new Option('--log-net-recv', 'print each message when it arrives'),
    ],
    'Only in Assay:': [
      orZero(rateFlag('max-msgs-per-op', 'fail if the servers exchange more than this many messages per operation')),
      millisecondsFlag(
        'max-median-latency',
        'broadcast and g-set: fail if the median stable latency is above this limit. Stable latency is how long a new value takes to appear in all reads',
      ),
      millisecondsFlag(
        'max-latency',
        'broadcast and g-set: fail if any new value takes longer than this to appear in all reads',
      ),
      new Option(
        '--mapping <name>',
        "how to decode the nodes' messages, so that Assay can check Raft's rules: auto (recognize common names), tutorial (like auto, but warnings become violations), none (skip the check), or a JSON file with your own names",
      ),
      new Option('--durable', 'declare that each node stores its state in its folder, so its data must survive a kill'),
      checkBudgetFlag(),
      seedFlag(),
      resultsFlag(),
      verboseFlag('run'),
      new Option('--json', 'print the record of the last run as JSON'),
    ],
  };
}

/** A duration, in which a plain number is milliseconds. */
function millisecondsFlag(flag: string, description: string): Option {
  return new Option(`--${flag} <milliseconds>`, description).argParser((text) => {
    const milliseconds = parseDurationMs(/\d$/.test(text) ? `${text}ms` : text);
    if (milliseconds !== undefined) return milliseconds;
    throw badValueError(flag, text, 'Pass milliseconds, such as 100, or a time with its unit, such as 1s.');
  });
}

function parseShare(text: string): string {
  if (text === 'total' || (/^[\d.]+$/.test(text) && Number(text) <= 1)) return text;
  throw badValueError('availability', text, 'Pass total, or a fraction from 0 to 1, such as 0.9.');
}

function orZero(flag: Option): Option {
  const { parseArg } = flag;
  return flag.argParser((text) => (/^0+(\.0*)?$/.test(text) ? 0 : parseArg?.(text, undefined)));
}
