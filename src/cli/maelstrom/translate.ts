import type { Workload } from '../../core/contracts/workload.js';
import { shellQuote } from '../../core/kernel/quote.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type Catalogue, findPlugin } from '../../run/catalogue/catalogue.js';
import { randomSeed } from '../flags/load-flags.js';
import { parsePluginSpec, parsePluginSpecs } from '../flags/parse-plugins.js';
import { badValueError } from '../flags/typed-flags.js';
import type { Session } from '../session.js';
import { isolationOptionFor } from './consistency-models.js';
import { nodesOf } from './node-names.js';
import type { TestCommand, TestFlags } from './test-flags.js';

const SYSTEM = 'maelstrom';
const MOST_CLIENTS = 10_000;

/** Stands in for `--rate 0`, because a run needs a rate above zero. It is one request in thirty years. */
const NO_RATE = 1e-9;

/**
 * The least time that a cluster gets to recover. It is long because elections of 2 to 4 s are common, and several may
 * fail in a row.
 */
const RECOVERY_MS = 30_000;
/** The recovery time must allow for this many requests, so that they include a read and an update. */
const RECOVERY_REQUESTS = 30;

interface Context {
  readonly flags: TestFlags;
  readonly session: Pick<Session, 'noteUnused'>;
  /** Says that the flag has no effect, if it was given. */
  readonly unused: (flag: string, reason: string) => void;
}

/**
 * Translates a parsed Maelstrom command line into a run of the system `maelstrom`.
 *
 * @throws AssayError `bad-argument`, `bad-file` or `unknown-name`
 */
export function translate(command: TestCommand, catalogue: Catalogue, session: Context['session']): RunOptions {
  const flags = command.opts<TestFlags>();
  const unused: Context['unused'] = (flag, reason) => {
    if (command.given.has(flag)) session.noteUnused(flag, reason);
  };
  const context = { flags, session, unused };
  const { ownWorkloads = [] } = findPlugin('system', SYSTEM, catalogue.systems);
  const spec = parsePluginSpec('workload', flags.workload);
  const workload = findPlugin('workload', spec.name, new Map(ownWorkloads.map((each) => [each.name, each])));
  const { nodes, firstNode } = nodesOf(flags, session);
  return {
    system: SYSTEM,
    systemOptions: {
      bin: flags.bin,
      ...(command.args.length > 0 && { args: command.args.map(shellQuote).join(' ') }),
      ...(firstNode === 1 && { firstNode: '1' }),
      ...systemOptions(workload, context),
    },
    backend: 'process',
    nodes,
    workload: workload.name,
    workloadOptions: { ...workloadOptions(workload, context), ...spec.options },
    nemeses: nemeses(nodes, context),
    timeLimitMs: flags.timeLimit,
    // Skip the recovery phase at rate 0. It waits for requests that prove the recovery, and without any it would use up
    // its whole time.
    recoveryMs: flags.rate === 0 ? 1 : Math.max(RECOVERY_MS, Math.round((1000 * RECOVERY_REQUESTS) / flags.rate)),
    concurrency: clients(flags.concurrency, nodes),
    rate: flags.rate || NO_RATE,
    operationTimeoutMs: workload.name === 'lin-kv' ? Math.max(1000, 10 * flags.latency) : 5000,
    checkBudgetMs: flags.checkBudget,
    seed: flags.seed ?? randomSeed(),
  };
}

function systemOptions({ name }: Workload, { flags, unused }: Context): Record<string, string> {
  const { latency, latencyDist, topology, availability, maxMsgsPerOp, mapping, durable } = flags;
  if (latency === 0) unused('--latency-dist', '--latency is 0');
  if (name !== 'broadcast') unused('--topology', 'only the workload broadcast tells nodes their neighbours');
  return texts({
    ...(latency > 0 && { latency: `${latency}ms`, latencyDist }),
    ...(name === 'broadcast' && { topology }),
    availability,
    maxMsgsPerOp,
    mapping,
    durable,
  });
}

function workloadOptions({ name, options }: Workload, { flags, session, unused }: Context): Record<string, string> {
  const has = (option: string) => option in options.shape;
  const withUnit = (ms: number | undefined) => (ms === undefined ? undefined : `${ms}ms`);
  const wanted = [
    ['--key-count', 'keys', flags.keyCount],
    ['--max-txn-length', 'steps', flags.maxTxnLength],
    ['--max-writes-per-key', 'uses', flags.maxWritesPerKey],
    ['--consistency-models', 'isolation', has('isolation') && isolationOptionFor(flags.consistencyModels, session)],
    ['--max-median-latency', 'maxMedian', withUnit(flags.maxMedianLatency)],
    ['--max-latency', 'maxLatency', withUnit(flags.maxLatency)],
  ] as const;
  const taken = wanted.flatMap(([flag, option, value]) => {
    // `lin-kv` also has `keys` and `uses`, but Maelstrom's flags do not apply to it.
    if (has(option) && name !== 'lin-kv') return [[option, value]];
    unused(flag, `it does not apply to the workload ${name}`);
    return [];
  });
  return texts(Object.fromEntries(taken));
}

function nemeses(nodes: number, { flags, session, unused }: Context): RunOptions['nemeses'] {
  const specs = flags.nemesis === undefined ? [] : parsePluginSpecs('nemesis', flags.nemesis);
  if (specs.length === 0) unused('--nemesis-interval', 'there is no --nemesis');
  // Cap the interval between faults at the time limit, so that a short run gets a fault too. Assay waits one interval
  // before its first fault, whereas Maelstrom starts at once.
  const pace = {
    interval: `${Math.min(flags.nemesisInterval, flags.timeLimit)}ms`,
    duration: `${flags.nemesisInterval}ms`,
  };
  // With one or two nodes, target one node explicitly. The default target spares a majority, which would be all of
  // them.
  const victim = nodes <= 2 ? { target: 'one' } : {};
  const distinct = new Map(specs.map((spec) => [JSON.stringify(spec), spec]));
  return [...distinct.values()].flatMap(({ name, options }) => {
    if (name === 'partition' && nodes === 1) {
      session.noteUnused('--nemesis partition', 'a single node cannot be partitioned');
      return [];
    }
    const shapes = name === 'partition' && !('shape' in options) && { mix: 'jepsen' };
    return { name, options: { ...shapes, ...(['kill', 'pause'].includes(name) && victim), ...pace, ...options } };
  });
}

function clients(text: string, nodes: number): number {
  const [, number, each] = /^(\d+)(n?)$/.exec(text) ?? [];
  const total = Number(number) * (each ? nodes : 1);
  if (total >= 1 && total <= MOST_CLIENTS) return total;
  throw badValueError(
    'concurrency',
    text,
    `Pass 1 to ${MOST_CLIENTS} clients, either as a total (such as 10) or per node (such as 2n).`,
  );
}

/** The defined values as strings, as a command line would give them. */
function texts(values: Readonly<Record<string, unknown>>): Record<string, string> {
  const given = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}
