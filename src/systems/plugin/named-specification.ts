import { z } from 'zod';
import { type AnyProtocol, mappingOf } from '../../../spec/protocol.js';
import { stepsChecker } from '../../conformance/engine/steps-checker.js';
import { multiRaftCheckers } from '../../conformance/multiraft/checkers.js';
import { parallelRaftCheckers } from '../../conformance/parallel-raft/checkers.js';
import { pbftCheckers } from '../../conformance/pbft/checkers.js';
import { type RaftCheckSettings, raftCheckers } from '../../conformance/raft/checkers.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { OwnSteps } from '../../core/contracts/own-steps.js';
import type { TraceContext } from '../../core/contracts/system.js';
import { RECORDABLE_EVENTS, type RecordableEvent } from '../../core/history/raft/schema.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { usFromMs } from '../../core/kernel/units.js';
import {
  fileChecker,
  fileSteps,
  isSpecFile,
  parseFile,
  type SpecificationFile,
  titleOf,
} from './file-specification.js';
import { StepDescriber } from './step-describer.js';
import { autoSelectingChecker } from './surveyed-checker.js';
import { parallelRaftSurvey, pbftSurvey, raftSurvey } from './surveys.js';
import type { ExpectedSteps } from './trace-end.js';
import type { MembershipSupport } from './unknown-changes.js';

const flag = z.boolean().optional();
const time = z.number().positive().optional();
const size = z.number().positive().optional();

/** `src/manual/17-adapter.md` explains the settings. */
const OF_RAFT = { complete: flag, preVote: flag, stickToLeader: flag, stickToLeaderMs: time };
const builtInSchema = z.discriminatedUnion('name', [
  z.strictObject({
    name: z.literal('raft'),
    ...OF_RAFT,
    leases: flag,
    leaseMs: time,
    timers: z.strictObject({ electionTimeoutMs: z.number().positive(), heartbeatMs: z.number().positive() }).optional(),
    recorded: z
      .array(z.enum(Object.keys(RECORDABLE_EVENTS) as RecordableEvent[]))
      .readonly()
      .optional(),
  }),
  z.strictObject({
    name: z.literal('pbft'),
    complete: flag,
    authentication: z.enum(['signatures', 'macs']).optional(),
    logWindow: size,
    checkpointInterval: size,
    statusMs: z.number().nonnegative().optional(),
    viewChangeTimeoutMs: time,
  }),
  z.strictObject({ name: z.literal('parallel-raft'), complete: flag, lookBehind: size }),
  z.strictObject({ name: z.literal('multiraft'), ...OF_RAFT, complete: z.literal(true) }),
]);
type BuiltIn = z.output<typeof builtInSchema>;
type Settings<Name> = Omit<Extract<BuiltIn, { readonly name: Name }>, 'name'>;

/**
 * A built-in specification by name, optionally with settings, or a user's own: either the result of `defineProtocol`
 * from `assay/spec`, or a file in Quint or TLA+.
 */
export type NamedSpecification =
  | Exclude<BuiltIn['name'], 'multiraft'>
  | Readonly<BuiltIn>
  | AnyProtocol
  | SpecificationFile;

type Context = Omit<TraceContext<unknown>, 'options'>;

/** @throws AssayError `plugin` as {@link requireSpecification} does */
export function checkersOf(named: NamedSpecification, context: Context, system: string): Checker[] {
  if (isSpecFile(named)) return [fileChecker(parseFile(named, system), context)];
  return isOwn(named) ? [ownChecker(named, context)] : builtInCheckers(parseBuiltIn(named, system), context);
}

/** The specification's name in results. */
export function specificationName(named: NamedSpecification): string {
  if (isSpecFile(named)) return titleOf(named);
  return isOwn(named) ? nameOf(named) : typeof named === 'string' ? named : named.name;
}

/** What is known about the steps that the nodes record. */
export function expectedStepsOf(named: NamedSpecification): ExpectedSteps {
  if (isSpecFile(named) || isOwn(named)) return 'unknown';
  const recorded: readonly RecordableEvent[] | undefined = Object(named).recorded;
  if (recorded === undefined) return 'all';
  return recorded.includes('appends') || recorded.includes('commits') ? 'writes' : 'unknown';
}

/** Whether the adapter lists what its nodes record completely, and sent messages are not in that list. */
export function omitsSends(named: NamedSpecification): boolean {
  return Object(named).recorded?.includes('sends') === false;
}

export function memberKnowledgeOf(named: NamedSpecification): MembershipSupport {
  if (isSpecFile(named) || isOwn(named)) return 'steps';
  return ['raft', 'multiraft'].includes(specificationName(named)) ? 'all' : 'nothing';
}

/** How to describe the steps of a user's own specification. Undefined for a built-in one. */
export function ownStepsOf(named: NamedSpecification): OwnSteps | undefined {
  if (isSpecFile(named)) return fileSteps(named);
  if (!isOwn(named)) return undefined;
  return { specification: nameOf(named), teller: (nodes) => new StepDescriber(mappingOf(named, nodes), nodes) };
}

/**
 * Validates a specification's settings. Adapters are loaded without type checking, and a silently ignored setting could
 * change a verdict.
 *
 * @throws AssayError `plugin` if `named` is not a specification, or has an unknown or wrong setting
 */
export function requireSpecification(named: NamedSpecification, system: string): void {
  if (isSpecFile(named)) parseFile(named, system);
  else if (!isOwn(named)) parseBuiltIn(named, system);
}

function isOwn(named: NamedSpecification): named is AnyProtocol {
  return typeof Object(named).specification === 'function';
}

function parseBuiltIn(named: NamedSpecification, system: string): BuiltIn {
  const given = typeof named === 'string' ? { name: named } : named;
  const { data, error } = builtInSchema.safeParse(given);
  if (data !== undefined) return data;
  const { name, actions } = Object(given);
  const known = builtInSchema.options.find(({ shape }) => shape.name.value === name);
  if (known === undefined || actions !== undefined) {
    const what =
      typeof name === 'string' && actions === undefined ? `the unknown specification "${name}"` : 'no specification';
    throw new AssayError(
      'plugin',
      `\`specification\` of the system ${system} names ${what}`,
      "Write 'raft', 'pbft', 'parallel-raft' or the path of a .qnt or .tla file, or pass the result of `defineProtocol` (from assay/spec).",
    );
  }
  const problems = error.issues.map(({ path, message }) => [...path, message].join(': '));
  throw new AssayError(
    'plugin',
    `\`specification\` of the system ${system} has a wrong setting (${problems.join('; ')})`,
    `The settings of ${name} are ${Object.keys(known.shape).slice(1).join(', ')}.`,
  );
}

/** The look-behind of Assay's reference ParallelRaft. */
const LOOK_BEHIND = 256;

/**
 * The checkers of a built-in specification. Unless the adapter promises a complete trace, a survey of the trace first
 * decides what can be checked.
 */
function builtInCheckers(named: BuiltIn, context: Context): Checker[] {
  switch (named.name) {
    case 'raft': {
      const checkers = (preVote = false) => raftCheckers(context, raftSettings(named, preVote));
      if (named.complete) return checkers();
      return [autoSelectingChecker('raft', raftSurvey(context, named.recorded, checkers))];
    }
    case 'multiraft':
      return multiRaftCheckers(context, raftSettings(named, false));
    case 'pbft': {
      const { name: _name, complete, authentication, ...given } = named;
      const sizes = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
      const checkers = (seen: 'signatures' | 'macs') =>
        pbftCheckers(context, { ...sizes, authentication: authentication ?? seen });
      return complete ? checkers('signatures') : [autoSelectingChecker('pbft', pbftSurvey(checkers))];
    }
    case 'parallel-raft': {
      const checkers = () => parallelRaftCheckers(context, { lookBehind: named.lookBehind ?? LOOK_BEHIND });
      return named.complete ? checkers() : [autoSelectingChecker('parallel-raft', parallelRaftSurvey(checkers))];
    }
  }
}

function raftSettings(given: Settings<'raft'>, seenPreVote: boolean): RaftCheckSettings {
  const {
    preVote = seenPreVote,
    stickToLeader = true,
    stickToLeaderMs,
    leaseMs,
    leases = leaseMs !== undefined,
    timers,
  } = given;
  return {
    preVote,
    stickToLeader,
    leases,
    stickToLeaderUs: stickToLeaderMs && usFromMs(stickToLeaderMs),
    leaseUs: leaseMs && Math.ceil(leaseMs * 1000),
    timeouts: timers && { electionUs: usFromMs(timers.electionTimeoutMs), heartbeatUs: usFromMs(timers.heartbeatMs) },
  };
}

function ownChecker(protocol: AnyProtocol, { nodes, inOrder }: Context): Checker {
  const title = nameOf(protocol);
  return stepsChecker({
    name: `${title}-steps`,
    title,
    nodes,
    inOrder,
    mapping: mappingOf(protocol, nodes),
    isOwn: true,
    unknownReasons(consumed, { unread, sent, nodes: followed }) {
      if (unread > 0) {
        const needs = 'A Send needs `to`, a Receive needs `from`, and both need a `message` with a `type`.';
        return { unknownReason: `${count(unread, 'message')} of the trace (${consumed}) could not be read. ${needs}` };
      }
      // Look for a sender that certainly left steps unrecorded. Other gaps are normal: traces that arrive independently
      // may each lack their end, and a restarted node may have lost part of its trace.
      const sender = sent
        .unsent()
        .map(({ message }) => followed[message.from])
        .find((node) => node !== undefined && (node.eventNumber === 0 || (inOrder && node.starts <= 1)));
      if (sender === undefined) return {};
      const since = sender.eventNumber === 0 ? '' : ` after its event ${sender.eventNumber}`;
      return {
        unknownReason: `${nodes[sender.self]} sent messages but recorded nothing${since}, so the trace (${consumed}) is incomplete.`,
      };
    },
  });
}

function nameOf(protocol: AnyProtocol): string {
  return protocol.specification(protocol.defaults).name;
}
