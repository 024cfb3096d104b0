import { type Command, Help, Option } from 'commander';
import type { Bounds, DefectOfProtocol, Protocol } from '../../../spec/protocol.js';
import { nodeName } from '../../../spec/specification.js';
import type { BoundedModelId } from '../../conformance/model-checker/model.js';
import { isFilePath, loadProtocol, unknownProtocolHint } from '../../conformance/model-checker/protocol-file.js';
import { PROTOCOLS } from '../../conformance/model-checker/protocols.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { badValueError, integerFlag } from './typed-flags.js';

/** The flags of a bounded model. Absent ones have a default or follow from the others. */
export type ModelFlags = Partial<Bounds> & {
  readonly defect?: string;
  readonly bound?: Readonly<Record<string, number>>;
};

const MOST_NODES = 9;

/** Features that change the configuration. */
const CHANGING = ['membership', 'joint-consensus', 'learners'] as const;

/** Bounds that apply only with certain features. One of the listed features must be on. */
const OF_FEATURES: Partial<Record<keyof Bounds, readonly [string, ...string[]]>> = {
  reads: ['reads', 'leases'],
  retries: ['sessions'],
  ticks: ['leases'],
  members: CHANGING,
  changes: CHANGING,
};

/** Adds the flags of a model. The help shows a protocol's own bounds, features and defects only if it is named. */
export function addModelFlags(command: Command): void {
  for (const flag of modelFlags()) command.addOption(flag.helpGroup('Model:'));
  const isShown = (flag: Option): boolean => {
    const having = protocolsWith(flag.name() as keyof Bounds);
    return [0, PROTOCOLS.size].includes(having.length) || having.some((name) => command.args.includes(name));
  };
  command
    .configureHelp({ visibleOptions: (each) => new Help().visibleOptions(each).filter(isShown) })
    .addHelpText(
      'after',
      () =>
        namesInWords(command.args) ||
        `\nBuilt-in protocols: ${[...PROTOCOLS.keys()].join(', ')}\nTo list a protocol's bounds, features and defects: assay spec ${command.name()} raft --help`,
    );
}

/** The bounds of all protocols, each as a flag. */
export function modelFlags(): Option[] {
  return [
    number('nodes', 'number of nodes', 1, MOST_NODES),
    number('log', 'number of different values that clients submit', 0, 16),
    number('terms', 'highest term to explore; terms start at 1', 1, 16),
    number('restarts', 'total number of restarts', 0, 16),
    new Option(
      '--features <names>',
      `${whose('features')}optional features to model, separated by commas: ${featureNames().join(', ')}`,
    ).argParser((text) => [...new Set(text.split(',').map((name) => name.trim()))]),
    number('reads', 'number of reads, if --features includes reads or leases (default: 1)', 0, 16),
    number(
      'retries',
      'number of times that clients repeat a request, if --features includes sessions (default: 1)',
      0,
      16,
    ),
    number('ticks', 'highest clock value, if --features includes leases (default: 4)', 0, 64),
    number(
      'members',
      `number of nodes in the initial configuration, for the features ${CHANGING.join(', ')} (default: all except one)`,
      1,
      9,
    ),
    number('changes', `number of membership changes, for the same features as --members (default: 1)`, 0, 16),
    number('views', 'highest view to explore; views start at 0', 0, 16),
    new Option(
      '--traitors <nodes>',
      `${whose('traitors')}nodes that are traitors, separated by commas, or "none" (default: n1, the first primary)`,
    ).argParser(traitors),
    number('sequences', 'highest sequence number (default: the value of --log)', 0, 16),
    number('interval', 'number of sequence numbers between checkpoints (default: no checkpoints)', 1, 16),
    number('window', 'distance between the low and high watermarks (default: the value of --sequences)', 1, 32),
    new Option(
      '--bound <name=number>',
      'set a bound that your own specification declares, such as ballots=2; may be repeated',
    ).argParser(ownBounds),
    new Option('--defect <name>', 'deliberate error to add to the specification, to see which invariant catches it'),
  ];
}

function number(bound: keyof Bounds, description: string, min: number, max: number): Option {
  return integerFlag(bound, `${whose(bound)}${description}${defaultsOf(bound)}`, { min, max });
}

/** A help prefix that names the protocols with this bound, such as "raft: ". Empty if all have it. */
function whose(bound: keyof Bounds): string {
  const having = protocolsWith(bound);
  return having.length === PROTOCOLS.size ? '' : `${having.join(', ')}: `;
}

function protocolsWith(bound: keyof Bounds): string[] {
  return [...PROTOCOLS].filter(([, protocol]) => boundsOf(protocol).includes(bound)).map(([name]) => name);
}

function defaultsOf(bound: keyof Bounds): string {
  const defaults = [...PROTOCOLS].flatMap(([name, { defaults }]) =>
    defaults[bound] === undefined ? [] : [{ name, value: `${defaults[bound]}` }],
  );
  const [first] = defaults;
  if (first === undefined) return '';
  const differs = defaults.some(({ value }) => value !== first.value);
  const told = differs ? defaults.map(({ name, value }) => `${value} for ${name}`).join(', ') : first.value;
  return ` (default: ${told})`;
}

function boundsOf({ defaults, others }: Protocol): (keyof Bounds)[] {
  return [...(Object.keys(defaults) as (keyof Bounds)[]), ...others];
}

function traitors(text: string): number[] {
  const names = text === 'none' ? [] : text.split(',').map((name) => name.trim());
  if (!names.every((name) => /^n[1-9]$/.test(name)))
    throw badValueError('traitors', text, 'Pass names such as n1,n3, or "none".');
  return [...new Set(names.map((name) => Number(name.slice(1)) - 1))].sort((left, right) => left - right);
}

function ownBounds(text: string, before: ModelFlags['bound']): Record<string, number> {
  const given = text.split(',').map((each) => {
    const [, name, value] = /^\s*([^=\s]+)\s*=\s*(\d{1,9})\s*$/.exec(each) ?? [];
    if (name === undefined) throw badValueError('bound', text, 'Pass a name and a whole number, such as ballots=2.');
    return [name, Number(value)];
  });
  return { ...before, ...Object.fromEntries(given) };
}

function featureNames(): string[] {
  return [...new Set([...PROTOCOLS.values()].flatMap(({ features }) => Object.keys(features)))];
}

/** The features that a defect needs. */
function featuresOf({ of, with: besides }: DefectOfProtocol = { statement: '' }): string[] {
  return [of, besides].filter((feature) => feature !== undefined);
}

/** The features and defects of the named protocols, for the end of `--help`. */
function namesInWords(named: readonly string[]): string {
  const lines: string[] = [];
  for (const [protocol, { features, defects }] of PROTOCOLS) {
    if (!named.includes(protocol)) continue;
    if (Object.keys(features).length > 0) lines.push('', `Features of ${protocol}:`);
    for (const [name, { statement }] of Object.entries(features)) lines.push(`  ${name}`, `      ${statement}`);
    lines.push('', `Defects of ${protocol}:`);
    for (const [name, defect] of Object.entries(defects)) {
      const needs = featuresOf(defect);
      lines.push(
        `  ${name}${needs.length === 0 ? '' : ` (--features ${needs.join(',')})`}`,
        `      ${defect.statement}`,
      );
    }
  }
  return lines.join('\n');
}

/**
 * The model that the flags describe, of a built-in protocol or of a user's file.
 *
 * @throws AssayError `unknown-name`, with a suggestion; `bad-argument` if the protocol does not have a bound, if a bound
 * or a defect needs a feature that is not on, or if there are too few nodes
 */
export async function modelOf(given: string, flags: ModelFlags): Promise<BoundedModelId> {
  const { features = [], defect } = flags;
  const file = isFilePath(given) ? given : undefined;
  const protocol: Protocol | undefined = file === undefined ? PROTOCOLS.get(given) : await loadProtocol(file);
  if (protocol === undefined) {
    const wayOut = unknownProtocolHint(given, PROTOCOLS.keys());
    throw new AssayError('unknown-name', `there is no specification "${given}"`, wayOut);
  }
  const name = file === undefined ? given : protocol.specification(protocol.defaults).name;
  for (const feature of features) mustBeKnown(name, 'feature', feature, protocol.features);
  const bounds = {
    ...protocol.defaults,
    ...boundsGiven(name, protocol, flags),
    ...ownBoundsGiven(name, protocol, flags, file),
  };
  mustHaveNodes(name, protocol, file === undefined ? bounds : { nodes: bounds.nodes });
  if (defect !== undefined) {
    mustBeKnown(name, 'defect', defect, protocol.defects);
    const missing = featuresOf(protocol.defects[defect]).filter((feature) => !features.includes(feature));
    if (missing.length > 0) {
      const word = missing.length === 1 ? 'feature' : 'features';
      throw without(`--defect ${defect}`, `${word} ${missing.join(' and ')}`, [...features, ...missing]);
    }
  }
  return { protocol: name, ...(file !== undefined && { file }), bounds, ...(defect !== undefined && { defect }) };
}

function boundsGiven(name: string, protocol: Protocol, flags: ModelFlags): Partial<Bounds> {
  const { features = [] } = flags;
  const all = new Set([...PROTOCOLS.values()].flatMap(boundsOf));
  const given = [...all].filter((bound) => flags[bound] !== undefined);
  for (const bound of given) {
    if (!boundsOf(protocol).includes(bound)) {
      const known = boundsOf(protocol).map((each) => (all.has(each) ? `--${each}` : `--bound ${each}=N`));
      const message = `${name} has no option --${bound}`;
      throw new AssayError('bad-argument', message, `Remove the flag. ${name} has ${known.join(', ')}.`);
    }
    const among = OF_FEATURES[bound];
    if (
      among?.some((feature) => feature in protocol.features) &&
      !among.some((feature) => features.includes(feature))
    ) {
      throw without(`--${bound}`, `feature ${among.join(' or ')}`, [...features, among[0]]);
    }
  }
  return Object.fromEntries(given.map((bound) => [bound, flags[bound]]));
}

function ownBoundsGiven(name: string, { defaults }: Protocol, flags: ModelFlags, file: string | undefined): object {
  const { bound = {} } = flags;
  for (const [word, value] of Object.entries(bound)) {
    const text = `${word}=${value}`;
    if (file === undefined)
      throw badValueError(
        'bound',
        text,
        `Each bound of ${name} has its own flag: see \`assay spec check ${name} --help\`.`,
      );
    mustBeKnown(name, 'bound', word, defaults);
    if (typeof defaults[word as keyof Bounds] !== 'number')
      throw badValueError('bound', text, `${word} is not a numeric bound.`);
    if (word in flags && [...PROTOCOLS.values()].flatMap(boundsOf).includes(word as keyof Bounds))
      throw badValueError('bound', text, `Pass either this bound or --${word}, but not both.`);
    if (word === 'nodes' && value > MOST_NODES) throw badValueError('bound', text, `Pass at most ${MOST_NODES} nodes.`);
  }
  return bound;
}

function mustBeKnown(protocol: string, what: string, word: string, known: object): void {
  if (Object.hasOwn(known, word)) return;
  const message = `${protocol} has no ${what} "${word}"`;
  const help = PROTOCOLS.has(protocol) ? `assay spec check ${protocol} --help` : undefined;
  throw new AssayError('unknown-name', message, didYouMean(word, Object.keys(known), help));
}

function mustHaveNodes(
  name: string,
  { leastNodes }: Protocol,
  { nodes, members = 1, traitors = [] }: Omit<Bounds, 'log'>,
): void {
  if (nodes < leastNodes) {
    throw new AssayError(
      'bad-argument',
      `${name} needs at least ${leastNodes} nodes`,
      `Set --nodes to ${leastNodes} or more.`,
    );
  }
  if (members > nodes) {
    const message = `the initial configuration cannot have ${members} members: there are only ${nodes} nodes`;
    throw new AssayError('bad-argument', message, 'Decrease --members, or increase --nodes.');
  }
  const absent = traitors.find((traitor) => traitor >= nodes);
  if (absent !== undefined) {
    const message = `${nodeName(absent)} cannot be a traitor: there are only ${nodes} nodes`;
    throw new AssayError('bad-argument', message, `Name nodes up to ${nodeName(nodes - 1)}, or increase --nodes.`);
  }
  if (traitors.length > 0 && nodes - traitors.length < 2) {
    const message = `${traitors.length} traitors among ${nodes} nodes leave fewer than two honest nodes`;
    throw new AssayError('bad-argument', message, 'Name fewer --traitors, or increase --nodes.');
  }
}

function without(what: string, missing: string, features: readonly string[]): AssayError {
  const message = `${what} needs the ${missing}`;
  return new AssayError('bad-argument', message, `Add --features ${features.join(',')}.`);
}
