import { isDeepStrictEqual } from 'node:util';
import { declaredElectionMs, stretchedMs } from '../../core/contracts/election-time.js';
import type { Nemesis, NemesisContext } from '../../core/contracts/nemesis.js';
import { areGuests, nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { OptionsSchema } from '../../core/contracts/options.js';
import { BY_LOT, nodesOfScripts, parseScripts } from '../../core/contracts/raft-steps.js';
import type { Abilities } from '../../core/contracts/system.js';
import { gracefulStopOf } from '../../core/contracts/system.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import { count } from '../../core/kernel/count.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { FAULT_KINDS, hasTrait } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { isAnyFile, isFileOperation } from '../../core/ports/file-operations.js';
import { isCodeSweep } from '../../core/ports/functions.js';
import { variablesReferredToBy } from '../../core/secrets/references.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { asCommandLineOptions, parseOptions } from '../catalogue/parse-options.js';
import { requireStage } from './change-stages.js';
import { noFileDamageError } from './file-damage.js';
import { isAddition } from './load-additions.js';
import { NO_FILES_REASON, requireFileOperation } from './plan-file-operation.js';
import { planUpgrade, type UpgradedRun } from './plan-upgrade.js';
import { requireVariation } from './plan-variation.js';
import { type Cue, DISK_CUES, isAwaitedEvent, ROUND_OPTIONS, type RoundOptions } from './round-options.js';
import { peerCueTypes } from './typed-cues.js';
import {
  abilitiesForSize,
  defaultAbilities,
  hasThreads,
  NO_FUNCTIONS_REASON,
  NO_THREADS_REASON,
  supportedKinds,
  supportOf,
  type UnsupportedFault,
  untestedFaultsToReport,
} from './unsupported-faults.js';

export interface PlannedNemesis {
  readonly nemesis: Nemesis;
  readonly options: Record<string, unknown>;
  /** How long the faults of a round stay. `any`: drawn anew for each round. */
  readonly durationMs: number | 'any';
  /** Mean pause between rounds. */
  readonly intervalMs: number;
  /** Number of rounds, apart from one that lasts to the end. Undefined: as many as fit into the run. */
  readonly rounds?: number | undefined;
  /** The event that each round waits for once the interval has passed. */
  readonly cue?: Cue | undefined;
  /** With the cue `rare`: the only order of messages that counts. */
  readonly order?: string | undefined;
  /** With the cue `message`: the only type of message that counts. */
  readonly type?: string | undefined;
  /** The function whose entry each round waits for, or the file operation, or `any`, `rare` or `any-file`. */
  readonly at?: { readonly name: string; readonly entry: number | undefined } | undefined;
  /**
   * `after`: the event that starts the single round of a step in a scripted scenario. `until`: the event from which a
   * round's duration is counted.
   */
  readonly after?: Exclude<RoundOptions['after'], 'none'> | undefined;
  readonly until?: RoundOptions['until'] | undefined;
  /** The node that the scripted scenario targets from this step on. Its first target is number 1. */
  readonly victim?: number | undefined;
  /** Whether its first round comes before the run's first operation. */
  readonly beginsAtOnce?: true | undefined;
  /** The number of the only episode in which it plays. */
  readonly episode?: number | undefined;
  /** The load during the faults of that episode. Undefined: the run's usual one. */
  readonly load?: Exclude<RoundOptions['load'], 'all'> | undefined;
  /** Kinds of fault that it may inject. Empty for a default nemesis if the backend can inject none. */
  readonly kinds: readonly FaultKind[];
  /** Kinds of fault that it skips, because the backend cannot inject them. */
  readonly leftOut: readonly UnsupportedFault[];
  /** Options of the system that it changes when it restarts nodes. */
  readonly upgrade?: OptionValues | undefined;
  /**
   * Whether one node must keep the old options during an upgrade, so that the other nodes can later be downgraded
   * again.
   */
  readonly needsOldNode: boolean;
  /** The system's `leastMembers`. */
  readonly leastMembers?: number | undefined;
  /** The system's `maintenanceActions`. */
  readonly maintenanceActions?: readonly string[] | undefined;
  readonly graceMsOf?: NemesisContext<unknown>['graceMsOf'];
  /** Name and options as the user gave them, for the run's record. */
  readonly spec: RunOptions['nemeses'][number];
}

export function isAuditNemesis({ after }: PlannedNemesis): boolean {
  return after === 'episode' || after === 'quorum';
}

export function leavesBareQuorum({ after, kinds }: PlannedNemesis): boolean {
  return after === 'quorum' && kinds.length > 0;
}

/** Whether the nemesis holds threads at functions. */
export function pausesAtFunctions({ at, nemesis }: PlannedNemesis): boolean {
  return at !== undefined && nemesis.needsThreads === true;
}

/** A kind of fault that a nemesis skips. */
export interface SkippedFault extends UnsupportedFault {
  readonly nemesis: string;
}

/**
 * Plans a nemesis with those of its faults that the backend can inject. Faults that the system need not survive are left
 * out, unless the user has asked for just these.
 *
 * @throws AssayError `unsupported` if the user named the nemesis and the backend can inject none of its faults
 */
export function planNemesis(
  nemesis: Nemesis,
  { options: given, ifPossible = false }: RunOptions['nemeses'][number],
  place: UpgradedRun,
  abilities: Abilities,
): PlannedNemesis {
  const { name } = nemesis;
  const [options, written] = optionsOf(nemesis, given);
  requireKnownKinds(nemesis, nemesis.needs(options));
  const survivable = defaultAbilities(abilities, place.system, place.systemOptions);
  const wanted = ifPossible
    ? abilitiesForSize(survivable, place.run.nodes)
    : choosesAmong(nemesis, options, survivable)
      ? survivable
      : abilities;
  const { kinds, leftOut: missing } = supportOf(nemesis, options, wanted);
  const leftOut = missing.map(
    (each): UnsupportedFault => (wanted[each.kind] === abilities[each.kind] ? each : { ...each, isSpared: true }),
  );
  const isImpossible = kinds.length === 0 && leftOut.length > 0;
  if (isImpossible && !ifPossible) throw unsupportedNemesis(nemesis, leftOut, place, abilities);
  if (nemesis.damagesFiles?.(options) && !place.traits.virtualTime) throw noFileDamageError(`nemesis ${name}`);
  if (!isImpossible) nemesis.requireFit?.(options, abilities);
  if (!isImpossible) requireStage(place.system, nemesis.staysAt?.(options), `nemesis ${name}`);
  const { interval, duration } = options as RoundOptions;
  // At the default pace, a cluster with slow elections would have no time to serve.
  const electionMs = declaredElectionMs(place.system, place.systemOptions, place.run.nodes);
  const intervalMs = 'interval' in given ? interval : stretchedMs(interval, electionMs);
  const durationMs = 'duration' in given || duration === 'any' ? duration : stretchedMs(duration, electionMs);
  const timing = timingOf(nemesis, options as RoundOptions);
  const { episode, cue, order, type, after, until, victim, rounds = episode && 1 } = timing;
  requireEnding(nemesis, options, timing);
  requireCue(nemesis, timing, place, abilities);
  requireMessageType(nemesis, timing, place);
  const upgrade = planUpgrade(nemesis, options, place);
  requireStep(nemesis, options, timing);
  if (!isImpossible) requireVictim(nemesis, timing, place);
  if (!isImpossible) requireRoles(nemesis, options, place);
  if (!isImpossible)
    requireVariation({ nemesis, options }, abilities, {
      nodes: place.run.nodes,
      hasGuests: areGuests(place.system, place.traits),
    });
  const at = isImpossible ? undefined : atOf(nemesis, timing, abilities, place);
  const mayBeFirst = (episode ?? 1) === 1 && !(cue ?? after ?? at);
  const beginsAtOnce = (mayBeFirst && nemesis.beginsAtOnce?.(options, abilities)) || undefined;
  return {
    nemesis,
    options,
    durationMs,
    intervalMs,
    rounds,
    episode,
    load: loadOf(nemesis, options as RoundOptions, place),
    cue,
    order,
    type,
    after,
    until,
    victim,
    at,
    beginsAtOnce,
    upgrade,
    needsOldNode: place.system.upgrades?.keepsMembers !== undefined,
    leastMembers: place.system.leastMembers,
    graceMsOf: (node) => gracefulStopOf(place.system, node).graceMs,
    maintenanceActions: place.system.maintenanceActions,
    kinds,
    leftOut,
    spec: { name, options: written },
  };
}

type Options = Record<string, unknown>;

/** By the given options as JSON. Parsing them anew would take a third of the time in which a campaign plans its runs. */
const knownOptions = new WeakMap<Nemesis, Map<string, readonly [Options, Options]>>();
const MOST_KNOWN_OPTIONS = 2000;

/** The options as the nemesis gets them, and as the run's record has them. */
function optionsOf(nemesis: Nemesis, given: Readonly<Options>): readonly [parsed: Options, written: Options] {
  const known = getOrAdd(knownOptions, nemesis, () => new Map());
  const key = Object.values(given).every((value) => typeof value === 'string') ? JSON.stringify(given) : '';
  const earlier = known.get(key);
  if (earlier) return [{ ...earlier[0] }, { ...earlier[1] }];
  const parsed = parseOptions(`nemesis ${nemesis.name}`, schemaOf(nemesis), given);
  const written = asCommandLineOptions(schemaOf(nemesis), given);
  // A plugin may change an object, and the variable of a secret may get another value.
  const isPlain = Object.values(parsed).every((value) => typeof value !== 'object');
  if (known.size >= MOST_KNOWN_OPTIONS) known.clear();
  if (key && isPlain && variablesReferredToBy(written).length === 0) known.set(key, [{ ...parsed }, { ...written }]);
  return [parsed, written];
}

/** Whether the options leave the kinds of fault to the nemesis, and it has some among these. */
function choosesAmong(nemesis: Nemesis, options: PlannedNemesis['options'], abilities: Abilities): boolean {
  const usual = nemesis.raftScript ? undefined : tryOrUndefined(() => optionsOf(nemesis, {})[0]);
  if (!usual || !isDeepStrictEqual(nemesis.needs(options), nemesis.needs(usual))) return false;
  return supportOf(nemesis, options, abilities).kinds.length > 0;
}

/** @throws AssayError `bad-option` for options of a scenario's step that are wrong in every cluster */
export function requireStepOptions(nemesis: Nemesis, given: Readonly<Record<string, string>>): void {
  const options = parseOptions(`nemesis ${nemesis.name}`, schemaOf(nemesis), given);
  const timing = timingOf(nemesis, options as RoundOptions);
  if (timing.episode)
    throw new AssayError('bad-option', 'a hunt chooses the episode of a step itself', 'Leave out "episode".');
  requireStep(nemesis, options, { ...timing, episode: 1 });
}

/** The round options that are set. */
type Timing = { readonly [Name in keyof RoundOptions]?: Exclude<RoundOptions[Name], 'none'> };

function timingOf(nemesis: Nemesis, options: RoundOptions): Timing {
  const isSet = ([name, value]: [string, unknown]) => !hasOwn(nemesis, name) && value !== 'none' && value !== 0;
  // A script is always a step, because it is played once.
  return { ...(nemesis.raftScript && { after: 'calm' }), ...Object.fromEntries(Object.entries(options).filter(isSet)) };
}

/** @throws AssayError `bad-option` if the run cannot restrict its load so */
function loadOf(nemesis: Nemesis, { load, episode, cue }: RoundOptions, { run }: UpgradedRun): PlannedNemesis['load'] {
  if (load === 'all' || hasOwn(nemesis, 'load')) return undefined;
  const owner = `nemesis ${nemesis.name} with load=${load}`;
  if (!episode) throw new AssayError('bad-option', `${owner} needs an episode number`, 'Add episode=1.');
  if (isAddition(load)) return load;
  if (run.nodeClients)
    throw new AssayError(
      'bad-option',
      `${owner} cannot restrict the clients that are pinned to nodes`,
      'Pass --node-clients 0.',
    );
  if (cue !== 'ack' || load === 'updates') return load;
  throw new AssayError(
    'bad-option',
    `${owner} sends no updates, so cue=ack would never trigger`,
    'Leave out one of the two options.',
  );
}

/** @throws AssayError `bad-option` for a fault that would outlast its episode */
function requireEnding(nemesis: Nemesis, options: PlannedNemesis['options'], { episode }: Timing): void {
  if (episode === undefined || !nemesis.lasts?.(options)) return;
  const message = `nemesis ${nemesis.name} cannot run in an episode with these options: its last fault is never healed`;
  throw new AssayError('bad-option', message, 'Leave out "episode".');
}

/** @throws AssayError `bad-option` for options of a scripted scenario that do not go together */
function requireStep(nemesis: Nemesis, options: PlannedNemesis['options'], timing: Timing): void {
  const owner = `nemesis ${nemesis.name}`;
  if (timing.after === undefined) {
    const ofSteps = isAwaitedEvent(timing.until) ? (['victim'] as const) : (['until', 'victim'] as const);
    const option = ofSteps.find((name) => timing[name] !== undefined);
    if (option === undefined) return;
    throw new AssayError('bad-option', `option "${option}" of ${owner} needs the option "after"`, 'Add after=calm.');
  }
  if (timing.after === 'episode' || timing.after === 'quorum') requireAuditable(nemesis, options, timing);
  const other = (['cue', 'rounds'] as const).find((name) => timing[name] !== undefined);
  if (other === undefined) return;
  const message = `${owner} cannot have both "after" and "${other}": a step of a scripted scenario injects its fault once, in a fixed order`;
  throw new AssayError('bad-option', message, `Leave out "${other}".`);
}

function requireVictim({ name }: Nemesis, { victim = 0 }: Timing, { run: { nodes } }: UpgradedRun): void {
  if (victim <= nodes) return;
  const message = `nemesis ${name} has victim=${victim}, but the cluster has only ${count(nodes, 'node')}`;
  throw new AssayError('bad-option', message, `Choose a lower number, or pass --nodes ${victim}.`);
}

function requireRoles(nemesis: Nemesis, options: PlannedNemesis['options'], { run: { nodes } }: UpgradedRun): void {
  const text = nemesis.raftScript?.(options).text;
  const needed = text === undefined ? 0 : nodesOfScripts(text === BY_LOT ? [] : parseScripts(text));
  if (needed <= nodes) return;
  const message = `the steps of nemesis ${nemesis.name} need ${needed} nodes, but the cluster has only ${nodes}`;
  throw new AssayError('bad-option', message, `Pass --nodes ${needed}.`);
}

/** @throws AssayError `bad-option` unless the nemesis can play in the audit of an episode */
function requireAuditable(nemesis: Nemesis, options: PlannedNemesis['options'], { episode, after }: Timing): void {
  const owner = `nemesis ${nemesis.name} with after=${after}`;
  if (!episode) throw new AssayError('bad-option', `${owner} needs an episode number`, 'Add episode=1.');
  const other = after === 'quorum' ? 'cut' : 'disk-slow';
  if (nemesis.needs(options).every((kind) => hasTrait(kind, 'kills') || kind === other)) return;
  if (after === 'quorum')
    throw new AssayError('bad-option', `${owner} must crash nodes or cut them off`, 'Use kill, power or partition.');
  throw new AssayError(
    'bad-option',
    `${owner} must crash nodes or slow their disks`,
    'Use kill, power or disk:kind=slow.',
  );
}

/** Caches each nemesis's schema, because zod compiles a schema when it first parses with it. */
const schemas = new WeakMap<Nemesis, OptionsSchema>();

function schemaOf(nemesis: Nemesis): OptionsSchema {
  const added = Object.entries(ROUND_OPTIONS).filter(([name]) => !hasOwn(nemesis, name));
  return getOrAdd(schemas, nemesis, () => nemesis.options.extend(Object.fromEntries(added)));
}

/**
 * Whether the plugin's own option overrides the round option of the same name. `interval` and `duration` cannot be
 * overridden, because every nemesis has always had them.
 */
function hasOwn({ options }: Nemesis, option: string): boolean {
  return option in options.shape && option !== 'interval' && option !== 'duration';
}

function requireCue(
  { name }: Nemesis,
  { cue, order }: Timing,
  { run, traits, system }: UpgradedRun,
  abilities: Abilities,
): void {
  const cannot = `nemesis ${name} cannot wait for cue=${cue}`;
  if (cue && (DISK_CUES.includes(cue) || cue === 'hold') && !areGuests(system, traits))
    throw new AssayError('unsupported', `${cannot}: ${NO_FILES_REASON}`, 'Try cue=ack.');
  if (cue === 'stall' && !hasThreads(abilities))
    throw new AssayError('unsupported', `${cannot}: ${NO_THREADS_REASON}`, 'Try cue=ack.');
  if (cue && cue !== 'ack' && !traits.seesMessages) {
    const message = `${cannot}: backend ${run.backend} does not read the nodes' messages`;
    throw new AssayError('unsupported', message, 'Try cue=ack, or --backend sim.');
  }
  if (order !== undefined && cue !== 'rare')
    throw new AssayError('bad-option', `option "order" of nemesis ${name} needs the option "cue"`, 'Add cue=rare.');
}

/** @throws AssayError for a type of message that cannot come. Only a run shows the types of nodes that are no servers. */
function requireMessageType({ name }: Nemesis, { cue, type }: Timing, place: UpgradedRun): void {
  if (type === undefined) return;
  const { system, systemOptions, traits } = place;
  if (cue !== 'message')
    throw new AssayError('bad-option', `option "type" of nemesis ${name} needs cue=message`, 'Add cue=message.');
  const cannot = `nemesis ${name} cannot wait for type=${type}`;
  const peerMessages = system.peerMessages?.(systemOptions);
  if (peerMessages) {
    const types = peerCueTypes(peerMessages);
    if (types.includes(type)) return;
    throw new AssayError(
      'bad-option',
      `${cannot}: ${peerMessages.facts ? 'its protocol' : 'Raft'} has no such message`,
      didYouMean(type, types),
    );
  }
  if (!areGuests(system, traits) || nodeTraitsOf(system).program) return;
  throw new AssayError(
    'unsupported',
    `${cannot}: the adapter of ${system.name} does not say how to read its messages`,
    'Leave out "type". For a server of a quorum protocol, add `peerMessages` to the adapter: `assay doctor` prints the line. With --without-traces, no messages are read.',
  );
}

function atOf(
  nemesis: Nemesis,
  timing: Timing,
  abilities: Abilities,
  { system, traits }: UpgradedRun,
): PlannedNemesis['at'] {
  const { at: name, entry } = timing;
  const owner = `nemesis ${nemesis.name}`;
  if (entry !== undefined && (name === undefined || isCodeSweep(name) || isAnyFile(name)))
    throw new AssayError(
      'bad-option',
      `option "entry" of ${owner} needs a function whose calls it can count`,
      'Add at=NAME.',
    );
  if (name === undefined) return undefined;
  const mayBeStep = isFileOperation(name) && timing.after !== 'episode' && timing.after !== 'quorum';
  const other = timing.cue ? 'cue' : timing.after && !mayBeStep && 'after';
  if (other)
    throw new AssayError(
      'bad-option',
      `${owner} cannot wait for both "at" and "${other}"`,
      'Leave out one of the two options.',
    );
  if (isFileOperation(name))
    requireFileOperation(name, owner, { hasGuests: areGuests(system, traits), isHold: nemesis.needsThreads === true });
  if (isFileOperation(name) || hasThreads(abilities)) return { name, entry };
  throw new AssayError(
    'unsupported',
    `${owner} cannot wait for at=${name}: ${NO_FUNCTIONS_REASON}`,
    traits.virtualTime ? 'Try cue=ack.' : 'Try cue=ack. For a Linux program, try --backend sim.',
  );
}

export function skippedFaultsOf({ nemesis, leftOut }: PlannedNemesis): SkippedFault[] {
  return untestedFaultsToReport(leftOut).map((unsupported) => ({ nemesis: nemesis.name, ...unsupported }));
}

function requireKnownKinds({ name }: Nemesis, kinds: readonly FaultKind[]): void {
  const unknown = kinds.find((kind) => !FAULT_KINDS.includes(kind));
  if (unknown === undefined) return;
  const message = `nemesis ${name} needs "${unknown}", which is not a kind of fault`;
  throw new AssayError('plugin', message, didYouMean(unknown, FAULT_KINDS));
}

function unsupportedNemesis(
  nemesis: Nemesis,
  unsupported: readonly UnsupportedFault[],
  { run, system }: UpgradedRun,
  abilities: Abilities,
): AssayError {
  const { name } = nemesis;
  const causes = nemesis.needsThreads ? unsupported : untestedFaultsToReport(unsupported);
  const reasons = causes.map(({ kind, reason }) => `${kind} (${reason})`);
  const kinds = supportedKinds(nemesis, abilities);
  return new AssayError(
    'unsupported',
    `backend ${run.backend} cannot inject the faults of nemesis ${name} into ${system.name}: ${reasons.join('; ')}`,
    kinds.length > 0
      ? `Try --nemesis ${name}:kind=${kinds[0]} (possible here: ${kinds.join(', ')}).`
      : `Leave ${name} out, or see \`assay list nemeses\` for what each backend supports.`,
  );
}
