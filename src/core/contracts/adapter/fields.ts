import { z } from 'zod';
import { parseStopSignal } from '../../kernel/stop-signals.js';
import { FAULT_KINDS } from '../../ports/fault-kinds.js';
import { CHANGE_STAGES } from '../../ports/membership.js';
import type { Companion, PostStartHook, StartAndVolumes, Volume } from '../companions.js';
import type { GracefulStop } from '../graceful-stop.js';
import { ISOLATION_LEVELS } from '../isolation.js';
import { MESSAGE_PROPERTIES, PEER_FORMATS, type PeerMessages } from '../peer-messages.js';
import type { ProgramNode } from '../program.js';
import { QUORUM_PROTOCOLS } from '../quorum-facts.js';
import type {
  ContainerNode,
  GuestNode,
  HostedNode,
  NamedImage,
  NodeCommand,
  ProgramOfClient,
  System,
} from '../system.js';
import { PROGRAM_ANSWERS } from '../system.js';
import type { Administration, Limits, Observation, PromisedGuarantees } from '../system-groups.js';
import type { TestCommands } from '../test-commands.js';

/** What an adapter may write in one field. */
export interface FieldRule {
  /** The values that fit. */
  readonly schema: z.ZodType;
  /** Those values in words: "a number". */
  readonly is: string;
  /**
   * The form in which Assay reads a field that may be written as a value or as a function of the options. Absent: it
   * cannot depend on the options.
   */
  readonly readAs?: 'value' | 'function' | 'either';
  /** The fields of the value, if it is an object. */
  readonly fields?: FieldRules;
  /** Those of `fields` that it must have. */
  readonly required?: readonly string[];
  /** Each item of a list, or each value of an object with any names. */
  readonly items?: FieldRule;
}

export type FieldRules = Readonly<Record<string, FieldRule>>;

const anyObject = z.custom((given) => typeof given === 'object' && given !== null && !Array.isArray(given));
const port = z.int().min(1).max(65_535);
const texts = z.array(z.string());
const faults = z.array(z.enum(FAULT_KINDS));

const CODE: FieldRule = { schema: z.custom((given) => typeof given === 'function'), is: 'a function' };
const TEXT: FieldRule = { schema: z.string().min(1), is: 'a text' };
const FLAG: FieldRule = { schema: z.boolean(), is: 'true or false' };
const OBJECT: FieldRule = { schema: anyObject, is: 'an object' };
const LIST: FieldRule = { schema: z.array(z.unknown()), is: 'a list' };
const TEXTS: FieldRule = { schema: texts, is: 'a list of strings' };
const FILE: FieldRule = { schema: z.union([z.string(), z.instanceof(URL)]), is: 'a path or a file URL' };
const AMOUNT: FieldRule = { schema: z.union([z.number().nonnegative(), z.literal(Infinity)]), is: 'a number' };
const SIZE: FieldRule = { schema: z.union([z.int().min(1), z.literal(Infinity)]), is: 'a number of nodes' };
const PORT: FieldRule = { schema: port, is: 'a port number' };
const WORDS: FieldRule = { schema: z.union([z.string(), LIST.schema]), is: 'a list of command arguments' };
const LINES: FieldRule = {
  schema: z.array(z.union([z.string().min(1), z.instanceof(RegExp).refine((pattern) => ''.search(pattern) < 0)])),
  is: 'a list of texts or regular expressions, none of which matches an empty line',
};

const oneOf = (...choices: readonly (string | number)[]): FieldRule => ({
  schema: z.literal(choices),
  is: `one of ${choices.map((each) => (typeof each === 'string' ? `'${each}'` : each)).join(', ')}`,
});
const objectOf = (fields: FieldRules): FieldRule => ({ ...OBJECT, fields });
const each = (names: readonly string[], field: FieldRule): FieldRules =>
  Object.fromEntries(names.map((name) => [name, field]));
const value = (field: FieldRule): FieldRule => ({ ...field, readAs: 'value' });
const called = (field: FieldRule): FieldRule => ({ ...field, readAs: 'function' });
const either = (field: FieldRule): FieldRule => ({ ...field, readAs: 'either' });

const FORMAT = oneOf(...PEER_FORMATS);

export const CONSISTENCIES = ['linearizable', 'sequential', 'eventual'] as const;
export const CONSISTENCY_FIELD = either(oneOf(...CONSISTENCIES));

export const FIELD_GROUPS = {
  promises: {
    consistency: CONSISTENCY_FIELD,
    isolation: either(oneOf(...ISOLATION_LEVELS)),
    // `tolerance.ts` checks it.
    byzantine: { schema: z.unknown(), is: 'an object' },
    electionMs: called(AMOUNT),
    steadiness: called(
      objectOf({
        ...each(['quorum', 'electionMs', 'slowElections', 'settlesMs', 'failedElections', 'toleratedStallMs'], AMOUNT),
        ...each(['backsOff', 'sharded', 'partialPartitions'], FLAG),
      }),
    ),
    catchUpMs: called(AMOUNT),
    membershipChangeMs: called(AMOUNT),
    atRestMs: called(AMOUNT),
  } satisfies Record<keyof PromisedGuarantees<never>, FieldRule>,
  limits: {
    leastNodes: value(SIZE),
    mostNodes: value(SIZE),
    varies: value({ schema: z.union([z.boolean(), texts]), is: 'true, false or a list of options' }),
    unfit: called(OBJECT),
    intolerable: called({ schema: z.union([faults, z.literal('any')]), is: "a list of fault kinds, or 'any'" }),
    mayFailUnder: called({
      schema: z.union([faults, anyObject]),
      is: 'a list of fault kinds',
      fields: each(FAULT_KINDS, { schema: z.union([z.string(), anyObject]), is: 'a reason' }),
    }),
    mayStayDown: value(FLAG),
    recoversFromPeers: value(FLAG),
    leastThroughput: called(AMOUNT),
    mostClients: called(AMOUNT),
    mostValueBytes: called({ schema: z.number().min(64), is: 'a number of at least 64' }),
    takesAnyJson: value(FLAG),
    ownWorkloads: value(LIST),
    workloadsRunAlone: value(FLAG),
    firstNode: called(oneOf(0, 1)),
    stickyClients: value(FLAG),
    usesOnlyRequests: value(FLAG),
    runDefaults: value(
      objectOf(
        each(['timeLimitMs', 'recoveryMs', 'concurrency', 'rate', 'operationTimeoutMs', 'startTimeoutMs'], AMOUNT),
      ),
    ),
    ignores: called(OBJECT),
  } satisfies Record<keyof Limits<never>, FieldRule>,
  administration: {
    setUp: CODE,
    afterStart: CODE,
    transferLeadership: CODE,
    changeMembership: CODE,
    maintenanceActions: value(TEXTS),
    backupActions: value(TEXTS),
    runMaintenance: CODE,
    slowApply: CODE,
    returnsEmpty: value(FLAG),
    leastMembers: value(SIZE),
    demotes: value(FLAG),
    changeStages: value({ schema: z.array(z.enum(CHANGE_STAGES)), is: `a list of ${CHANGE_STAGES.join(', ')}` }),
    upgrades: value(objectOf({ options: TEXTS, otherVersion: called(OBJECT), keepsMembers: TEXT, reported: CODE })),
  } satisfies Record<keyof Administration<never>, FieldRule>,
  observation: {
    leaderless: value(FLAG),
    guessesRoles: called(FLAG),
    reportedTerm: value(oneOf('current', 'applied')),
    stateDigest: CODE,
    atomicDigests: value(FLAG),
    words: value(OBJECT),
    peerMessages: called({
      ...objectOf({
        decoder: { schema: z.union([FORMAT.schema, CODE.schema]), is: `a function, or ${FORMAT.is}` },
        protos: { ...LIST, items: FILE },
        mapping: OBJECT,
        facts: { schema: z.record(z.string(), CODE.schema), is: 'an object with a function for each type of message' },
        protocol: oneOf(...QUORUM_PROTOCOLS),
        ports: { schema: z.union([z.array(port), z.literal('all')]), is: "a list of port numbers, or 'all'" },
        voters: SIZE,
        groups: {
          schema: z.union([z.string(), z.array(z.string())]),
          is: "a field's name, 'port', or a list of these",
        },
        witnesses: TEXTS,
        quorums: {
          schema: z.union([z.literal('majority'), OBJECT.schema]),
          is: "'majority', or `{ election, commit }`",
        },
        cannotShow: {
          schema: z.partialRecord(z.enum(MESSAGE_PROPERTIES), z.string()),
          is: `an object with a reason for any of ${MESSAGE_PROPERTIES.join(', ')}`,
        },
      } satisfies Record<keyof PeerMessages, FieldRule>),
      required: ['decoder'],
    }),
    logSteps: CODE,
    dataFiles: value(TEXTS),
    logFiles: value({
      schema: z.array(z.string().regex(/^(\/[^/*]+)*\/[^/]+$/)),
      is: "a list of absolute paths, with `*` only in a file's name",
    }),
    fatalLines: value(LINES),
    harmlessLines: value(LINES),
    diskStallLines: value(LINES),
    traceSpecification: OBJECT,
    mutants: LIST,
  } satisfies Record<keyof Observation<never>, FieldRule>,
} as const;

const { consistency: _, ...OTHER_PROMISES } = FIELD_GROUPS.promises;

/** The top level of a system, once its groups are flattened. */
export const SYSTEM_FIELDS: FieldRules = {
  ...({
    name: TEXT,
    formerNames: TEXTS,
    description: { schema: z.string(), is: 'a text' },
    options: { schema: z.custom((given) => 'shape' in Object(given)), is: 'a zod object, z.object({ … })' },
    offers: value({ schema: texts, is: "a list of operations, such as ['read', 'write']" }),
    node: value(OBJECT),
    defaultNodes: value(SIZE),
    client: { schema: z.union([CODE.schema, anyObject]), is: 'a function, or { program, command }' },
    // `companions.ts` checks the machines.
    companions: { schema: z.union([CODE.schema, anyObject]), is: 'an object with machines by name, or a function' },
    testCommands: value({
      schema: z.union([z.boolean(), anyObject]),
      is: 'true, false or an object',
      fields: { folder: FILE, machines: TEXTS, setUpEvent: FLAG, areOptional: FLAG } satisfies Record<
        keyof TestCommands,
        FieldRule
      >,
    }),
    status: CODE,
    traceCheckers: CODE,
    promises: CONSISTENCY_FIELD,
    ...OTHER_PROMISES,
    ...FIELD_GROUPS.limits,
    ...FIELD_GROUPS.administration,
    ...FIELD_GROUPS.observation,
  } satisfies Record<Exclude<keyof System, (typeof DERIVED_FIELDS)[number]>, FieldRule>),
  specification: either({ schema: z.union([z.string(), anyObject]), is: 'a name or an object' }),
};

/** The fields that `defineSystem` adds. An adapter that spreads another system has them too. */
export const DERIVED_FIELDS = [
  'ownSteps',
  'hasSpecification',
  'lacksClient',
  'programOfClient',
  'lacksStatus',
  'assumedNodes',
  'promisedByzantine',
  'isByzantineOff',
  'unreadMessages',
  'settingsHash',
  'inheritedPromise',
  'computed',
] as const;

const IMAGE = either(
  objectOf({
    ...({
      name: TEXT,
      skipsEntrypoint: FLAG,
      build: objectOf({ context: FILE, dockerfile: TEXT, target: TEXT, args: OBJECT }),
      user: { schema: z.string(), is: 'a text' },
      workingFolder: { schema: z.string(), is: 'a text' },
    } satisfies Record<keyof NamedImage, FieldRule>),
    packages: TEXTS,
    files: OBJECT,
    copy: OBJECT,
    run: TEXTS,
    programs: OBJECT,
    runsOnHost: FLAG,
    dockerfile: FILE,
    target: TEXT,
  }),
);

export const COMMAND_FIELDS = {
  command: WORDS,
  env: OBJECT,
  envFile: TEXT,
  files: OBJECT,
  modes: { schema: z.record(z.string(), z.int()), is: 'an object that maps paths to permissions such as 0o600' },
  beside: OBJECT,
} satisfies Record<keyof NodeCommand, FieldRule>;

const GRACEFUL_STOP: FieldRule = {
  ...objectOf({
    signal: {
      schema: z.union([z.string(), z.int()]).refine((signal) => parseStopSignal(signal) !== undefined),
      is: "a signal that asks for a shutdown, such as 'SIGINT'",
    },
    graceMs: { schema: z.number().nonnegative(), is: 'a number of milliseconds' },
  } satisfies Record<keyof GracefulStop, FieldRule>),
  is: "an object such as { signal: 'SIGINT', graceMs: 60_000 }",
};

const KIND = oneOf('hosted', 'container', 'guest', 'program');

const SERVER = {
  kind: KIND,
  image: { ...IMAGE, schema: z.union([z.string().min(1), anyObject]), is: "an image's name or an object" },
  program: either(FILE),
  native: value(FLAG),
  command: called({ schema: z.union([WORDS.schema, anyObject]), is: WORDS.is, fields: COMMAND_FIELDS }),
  clientPort: value(PORT),
  ports: value({ schema: z.record(z.string(), port), is: 'an object that maps names to port numbers' }),
  peerPorts: value({ schema: z.array(port), is: 'a list of port numbers' }),
  keepsConnections: value(FLAG),
  dataFolder: value(TEXT),
  checksummedFiles: value(TEXT),
  immune: value(objectOf(each(FAULT_KINDS, { schema: z.string(), is: 'a reason' }))),
  packages: TEXTS,
  startDate: value({ schema: z.iso.date().or(z.iso.datetime({ offset: true })), is: "a date such as '2027-01-02'" }),
  gracefulStop: value(GRACEFUL_STOP),
  perNode: value(OBJECT),
} satisfies Record<keyof ContainerNode | keyof GuestNode, FieldRule>;

const START_AND_VOLUME_FIELDS = {
  dependsOn: {
    ...OBJECT,
    is: "an object such as { init: 'completed' }",
    items: oneOf('started', 'healthy', 'completed'),
  },
  startsWithout: TEXTS,
  healthCheck: { schema: texts.min(1).or(z.literal('image')), is: "a list of command arguments, or 'image'" },
  healthTimeoutMs: { schema: z.number().positive(), is: 'a number of milliseconds' },
  postStart: {
    ...LIST,
    items: {
      ...objectOf({
        command: { schema: texts.min(1), is: 'a list of command arguments' },
        env: OBJECT,
        user: TEXT,
      } satisfies Record<keyof PostStartHook, FieldRule>),
      is: "an object such as { command: ['mkdir', '/data/a'] }",
      required: ['command'],
    },
  },
  restart: oneOf('on-failure', 'always'),
  mayBeJob: { schema: z.boolean().or(z.literal('successful')), is: "true, false or 'successful'" },
  address: { schema: z.ipv4(), is: "an address such as '10.20.0.11'" },
  volumes: {
    ...LIST,
    items: {
      ...objectOf({
        name: TEXT,
        path: { schema: z.string().regex(/^\/+[^/]/), is: 'an absolute path other than /' },
        isReadOnly: FLAG,
        holdsNoData: FLAG,
      } satisfies Record<keyof Volume, FieldRule>),
      is: "an object such as { name: 'certs', path: '/certs' }",
      required: ['name', 'path'],
    },
  },
} satisfies Record<keyof StartAndVolumes, FieldRule>;

/** What `perNode` may have for each node. */
export const OWN_OF_NODE_FIELDS: FieldRules = {
  image: IMAGE,
  clientPort: PORT,
  ports: OBJECT,
  dataFolder: TEXT,
  hostNames: TEXTS,
  gracefulStop: GRACEFUL_STOP,
  ...START_AND_VOLUME_FIELDS,
};

export const COMPANION_FIELDS = {
  program: FILE,
  image: { schema: SERVER.image.schema, is: SERVER.image.is, fields: IMAGE.fields ?? {} },
  command: SERVER.command,
  hostNames: TEXTS,
  callUs: { schema: z.int().min(1).max(1000), is: 'a whole number of microseconds from 1 to 1000' },
  isIdle: FLAG,
  ...START_AND_VOLUME_FIELDS,
} satisfies Record<keyof Companion<never, never>, FieldRule>;

export const CLIENT_PROGRAM_FIELDS = {
  program: SERVER.program,
  image: SERVER.image,
  command: SERVER.command,
  port: { ...TEXT, is: 'the name of a port in `node.ports`' },
  answers: { schema: z.array(z.enum(PROGRAM_ANSWERS)), is: `a list with some of ${PROGRAM_ANSWERS.join(', ')}` },
} satisfies Record<keyof ProgramOfClient<never>, FieldRule>;

export const NODE_FIELDS: Readonly<Record<System['node']['kind'], FieldRules>> = {
  container: SERVER,
  guest: SERVER,
  hosted: {
    kind: KIND,
    create: CODE,
    keys: value(FLAG),
    hidesSignatures: value(FLAG),
    speaksRaft: value(FLAG),
    corruptible: value(FLAG),
  } satisfies Record<keyof HostedNode, FieldRule>,
  program: {
    kind: KIND,
    program: called(OBJECT),
    protocol: CODE,
    knowsTraitors: value(FLAG),
    checksummedFiles: value(TEXT),
    gracefulStop: value(GRACEFUL_STOP),
  } satisfies Record<keyof ProgramNode, FieldRule>,
};
