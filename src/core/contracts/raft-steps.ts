import { count } from '../kernel/count.js';
import { didYouMean } from '../kernel/did-you-mean.js';
import { AssayError } from '../kernel/errors.js';
import { memoized } from '../kernel/maps.js';
import type { FaultKind } from '../ports/faults.js';
import { type StepSettings, type Steps, step } from './scenario-steps.js';

/** The nemesis that plays scripts. */
export const RAFT_STEPS = 'raft-script';

/** The script whose steps are drawn while it is played. */
export const BY_LOT = 'by lot';

/** The sentences that end a situation. Each asks the messages whether a node stood before its decision, and decided rightly. */
export const WITNESSES = {
  hasRefused: 'NODE has refused OTHER',
  hasRejected: 'NODE has rejected OTHER',
  doesNotLead: 'NODE does not lead',
  keepsTerm: 'NODE keeps its term',
  hasCommittedNothing: 'NODE has committed nothing',
  hasNotAcknowledged: 'NODE has not acknowledged the update',
  hasAcknowledgedNothing: 'NODE has acknowledged nothing',
  stillLeads: 'NODE still leads',
  wasBehind: 'NODE was behind',
  hasAnswered: 'NODE has answered the read',
  hasGotSnapshot: 'NODE has got a snapshot',
  recovers: 'the cluster recovers',
  recoversWithout: 'the cluster recovers without NODE',
} as const;

/** The sentences of a script. `NODE` and `OTHER` are roles such as `S1`, and `OTHERS` are roles joined by "and". */
export const SENTENCES = {
  timeOut: 'NODE times out',
  giveUp: 'NODE gives up on its leader',
  campaignAgain: 'NODE campaigns again',
  reachTerm: 'NODE reaches the term of OTHER',
  reachTermBefore: 'NODE reaches the term before that of OTHER',
  elect: 'NODE is elected by OTHERS',
  electAny: 'NODE or OTHER is elected',
  electUntil: 'NODE is elected by OTHER until TYPE is PHASE',
  electWithShorterLog: 'NODE is elected by OTHERS with a shorter log',
  ask: 'NODE asks OTHERS for a vote',
  askAny: 'NODE or OTHER asks the other for a vote',
  askWithLongerLog: 'NODE asks OTHER for a vote with a longer log',
  askAfterPreVote: 'NODE asks OTHER for a vote after its pre-vote',
  askInTerm: 'NODE asks OTHER for a vote in the term of RIVAL',
  askAtOnce: 'NODE asks OTHER for a vote at once',
  askOnce: 'NODE asks OTHER for a vote without waiting',
  campaignAmong: 'NODE campaigns among OTHERS',
  campaignAtOnce: 'NODE campaigns at once',
  wait: 'an election timeout passes',
  transfer: 'NODE transfers to OTHER',
  tryTransfer: 'NODE tries to transfer to OTHER',
  write: 'write COUNT at NODE',
  writeSameKey: 'write the same key at NODE',
  sendLog: 'NODE sends its log to OTHER',
  offerLog: 'NODE offers its log to OTHER',
  replicate: 'NODE replicates to OTHERS',
  replicateOld: 'NODE replicates old entries to OTHER',
  leaveHole: 'NODE leaves a hole in the log of OTHER',
  overwrite: 'NODE overwrites the log of OTHER',
  reachOnce: 'NODE reaches OTHER once',
  reject: 'NODE is rejected by OTHER',
  keep: 'NODE keeps OTHER as a follower',
  lose: 'NODE loses OTHER as a follower',
  commit: 'NODE commits COUNT with OTHERS',
  commitSameKey: 'NODE commits the same key with OTHERS',
  retry: 'the update is retried at NODE',
  commitBatch: 'NODE commits almost a batch with OTHERS',
  heartbeat: 'NODE sends a heartbeat',
  onlyHeartbeats: 'NODE sends only heartbeats to OTHER',
  snapshot: 'NODE sends a snapshot to OTHER',
  offerSnapshot: 'NODE offers a snapshot to OTHER',
  takeSnapshot: 'NODE takes a snapshot',
  read: 'read at NODE',
  readWith: 'read at NODE with OTHERS',
  readWithHeartbeats: 'read at NODE with only heartbeats of OTHERS',
  awaitClients: 'the clients give up',
  holdPreVote: 'hold the pre-vote from NODE to OTHER',
  holdRequest: 'hold the vote request from NODE to OTHER',
  holdVote: 'hold the vote from NODE to OTHER',
  holdEntry: 'hold a new entry from NODE to OTHER',
  holdAcknowledgement: 'hold the acknowledgement from NODE to OTHER',
  holdSnapshot: 'hold the snapshot from NODE to OTHER',
  holdTransfer: 'hold the transfer from NODE to OTHER',
  holdSyncs: 'hold the syncs of NODE',
  release: 'release',
  releaseLate: 'release to a ROLE of a later term',
  loseMessages: 'closed links lose their messages',
  endFaults: 'all faults end',
  pause: 'NODE pauses',
  resume: 'NODE resumes',
  crash: 'NODE crashes',
  losePower: 'NODE loses power',
  restart: 'NODE restarts',
  recoverFrom: 'NODE recovers from OTHERS',
  slowDisk: 'the disk of NODE slows down',
  slowClock: 'the clock of NODE slows down',
  applyLate: 'NODE applies late',
  demote: 'NODE becomes a learner',
  promote: 'NODE is promoted',
  leave: 'NODE leaves the cluster',
  remove: 'NODE removes OTHER',
  endJoint: 'NODE ends the joint consensus',
  ...WITNESSES,
} as const;

export type Verb = keyof typeof SENTENCES;

/** One sentence of a script. */
export interface RaftStep {
  readonly verb: Verb;
  readonly text: string;
  /** The roles that it names, in their order, counted from 0. */
  readonly roles: readonly number[];
  readonly count: number;
  /** In `releaseLate`: what the receiver must be. */
  readonly receiver: string | undefined;
  /** In `electUntil`: the server's name for a message, and whether that must be `sent` or `delivered`. */
  readonly message?: string;
  readonly phase?: string;
  /** Whether it ends with "?": the script then goes on if it stalls. */
  readonly mayStall?: boolean;
}

/** One way into a situation. */
export interface Script {
  readonly steps: readonly RaftStep[];
  /** The step in which a node stands before the decision that the script tests: the one with "!", or else the last before the witness. */
  readonly decisive: RaftStep;
  /** The steps after "then", which would show the harm. A correct server may stop them at any point. */
  readonly harm: readonly RaftStep[];
  /** Whether it begins with "try": a step that stalls is then skipped. */
  readonly skipsStalls: boolean;
}

/** The rules of `spec/raft` whose departures the messages can show. They show none from a rule about reads. */
export const SCRIPT_RULES = [
  'TermMonotonic',
  'RequestVote',
  'HandleRequestVoteRequest',
  'BecomeLeader',
  'AppendEntries',
  'AcceptAppendEntriesRequest',
  'RejectAppendEntriesRequest',
  'AdvanceCommitIndex',
  'CommitByHalf',
  'PersistentBeforeAnswer',
] as const;

const MOST_ENTRIES = 1000;
const MOST_STEPS = 1000;
/** With its comments. */
const MOST_CHARACTERS = 100_000;
/** No sentence is longer. A message quotes so much of a line. */
const LONGEST_STEP = 100;

const PATTERNS = Object.entries(SENTENCES).map(([verb, sentence]) => {
  const source = sentence
    .replace('OTHERS', 'S[1-9](?: and S[1-9])*')
    .replace(/NODE|OTHER|RIVAL/g, 'S[1-9]')
    .replace('COUNT', '(?<count>[1-9]\\d*)')
    .replace('TYPE is PHASE', '(?<message>[\\w./]+) is (?<phase>sent|delivered)')
    .replace('ROLE', '(?<receiver>follower|candidate|leader)');
  return { verb: verb as Verb, pattern: new RegExp(`^${source}$`, 'i') };
});

/** A run by lot reads the same steps again and again. */
const patternOf = memoized((text) => PATTERNS.find(({ pattern }) => pattern.test(text)));

const FAULT_OF: Partial<Record<Verb, FaultKind>> = {
  pause: 'pause',
  crash: 'kill',
  losePower: 'power',
  slowDisk: 'disk-slow',
  holdSyncs: 'disk-slow',
  slowClock: 'clock-rate',
  applyLate: 'slow-apply',
  takeSnapshot: 'maintenance',
  transfer: 'transfer-leadership',
  tryTransfer: 'transfer-leadership',
  holdTransfer: 'transfer-leadership',
  demote: 'remove-member',
  leave: 'remove-member',
  remove: 'remove-member',
};

/** The kinds of fault that steps inject beside cuts. */
export const SCRIPT_FAULTS: readonly FaultKind[] = [...new Set(Object.values(FAULT_OF))];

/** @throws AssayError `bad-option` unless the text is one of {@link SENTENCES} */
export function parseStep(text: string): RaftStep {
  if (/[^?]\?$/.test(text)) return { ...parseStep(text.slice(0, -1).trimEnd()), mayStall: true };
  const quoted = JSON.stringify(text.length > LONGEST_STEP ? `${text.slice(0, LONGEST_STEP)}…` : text);
  const wrong = (why: string, wayOut: string) => new AssayError('bad-option', `the step ${quoted} ${why}`, wayOut);
  if (/\p{Cc}/u.test(text)) throw wrong('has a control character, such as a colour code', 'Write it as plain text.');
  if (text.length > LONGEST_STEP)
    throw wrong(`has more than ${LONGEST_STEP} characters`, 'Separate the steps by lines or semicolons.');
  const known = patternOf(text);
  const roles = [...text.matchAll(/\bS(\d)\b/gi)].map(([, digit]) => Number(digit) - 1);
  if (!known) {
    const names = [...roles, 0, 1, 2].map((role) => `S${role + 1}`);
    const examples = Object.values(SENTENCES).map((sentence) => {
      let at = 0;
      return sentence.replace(/NODE|OTHERS?|RIVAL/g, () => names[at++] as string).replace('COUNT', '1');
    });
    const [guess] = /^Did you mean.*?\?/.exec(didYouMean(text, examples)) ?? [];
    throw wrong('is not understood', `${guess ? `${guess} ` : ''}\`assay docs conformance\` lists the steps.`);
  }
  const { count: entries = '1', receiver, message, phase = '' } = known.pattern.exec(text)?.groups ?? {};
  if (Number(entries) > MOST_ENTRIES) throw wrong('has too many entries', `Write at most ${MOST_ENTRIES}.`);
  const actors = known.verb === 'askInTerm' ? roles.slice(0, 2) : known.verb === 'remove' ? [] : roles;
  if (new Set(actors).size < actors.length) throw wrong('names a node twice', 'Name different nodes.');
  return {
    verb: known.verb,
    text,
    roles,
    count: Number(entries),
    receiver: receiver?.toLowerCase(),
    ...(message && { message, phase: phase.toLowerCase() }),
  };
}

/**
 * The lines of a script, without comments, empty lines and full stops.
 *
 * @throws AssayError `bad-option` if the script is too long
 */
function linesOf(text: string): string[] {
  const tooLong = (most: number, unit: string) =>
    new AssayError('bad-option', `a script has more than ${count(most, unit)}`, 'Divide it into several scripts.');
  if (text.length > MOST_CHARACTERS) throw tooLong(MOST_CHARACTERS, 'character');
  const lines = text
    .replace(/#.*/g, '')
    .split(/[;\r\n]/)
    .map((line) => line.replace(/,\s*(and\s)?/g, ' and ').replace(/\s+/g, ' '))
    .map((line) => line.trim().replace(/[.:]$/, ''))
    .filter((line) => line !== '');
  if (lines.length > MOST_STEPS) throw tooLong(MOST_STEPS, 'step');
  return lines;
}

/** The lines of each way. A line with "or" separates two ways. */
export function linesOfWays(text: string): string[][] {
  const ways = linesOf(text).join('\n').split(/^or$/im);
  return ways.map((way) => way.split('\n').filter((line) => line !== ''));
}

/**
 * The ways that a text describes.
 *
 * @throws AssayError `bad-option` for a line that is no step, and for a way without steps
 */
export function parseScripts(text: string): Script[] {
  try {
    return [...knownScripts(text)];
  } catch (error) {
    // Thrown anew, because a stack has ten frames, and must reach the user's line that has the script.
    throw error instanceof AssayError ? new AssayError('bad-option', error.message, error.wayOut) : error;
  }
}

/** A campaign reads the same scripts each time that it plans a run. */
const knownScripts = memoized(scriptsIn, 2000);

function scriptsIn(text: string): readonly Script[] {
  const scripts = linesOfWays(text).map((lines): Script => {
    const skipsStalls = /^try$/i.test(lines[0] ?? '');
    const then = lines.findIndex((line) => /^then$/i.test(line));
    const [steps, harm] = then < 0 ? [lines, []] : [lines.slice(0, then), lines.slice(then + 1)];
    const situation = steps.slice(Number(skipsStalls));
    const parsed = situation.map((line) => parseStep(line.replace(/ ?!$/, '')));
    const marked = parsed[situation.findLastIndex((line) => line.endsWith('!'))];
    const decisive = (marked ?? parsed.findLast(({ verb }) => !(verb in WITNESSES)) ?? parsed[0]) as RaftStep;
    return { steps: parsed, decisive, harm: harm.map(parseStep), skipsStalls };
  });
  if (scripts.every(({ steps }) => steps.length > 0)) return scripts;
  throw new AssayError(
    'bad-option',
    'a script has no step before its "then", "or" or end',
    'Write one, such as "S2 is elected by S3".',
  );
}

/** The kinds of fault that the script injects beside cuts. A node that restarts while it runs is killed first. */
export function faultsOfScript({ steps, harm }: Script): FaultKind[] {
  const all = [...steps, ...harm];
  const isDown = (role: number | undefined, at: number) =>
    ['crash', 'losePower'].includes(
      all.slice(0, at).findLast(({ verb, roles }) => roles[0] === role && /crash|losePower|restart/.test(verb))?.verb ??
        '',
    );
  const kinds = all.map(({ verb, roles }, at) =>
    verb === 'restart' && !isDown(roles[0], at) ? 'kill' : FAULT_OF[verb],
  );
  return [...new Set(kinds)].filter((kind) => kind !== undefined);
}

/** How reports call a script that has no name of its own. */
export function nameOfScript(text: string): string {
  return (text !== BY_LOT && parseScripts(text)[0]?.steps[0]?.text) || BY_LOT;
}

/** The size of the cluster for which the scripts are written. */
export function nodesOfScripts(scripts: readonly Script[]): number {
  const roles = scripts.flatMap(({ steps, harm }) => [...steps, ...harm].flatMap((each) => each.roles));
  return Math.max(3, ...roles.map((role) => role + 1));
}

export interface ScriptSettings extends StepSettings {
  /** How reports call the script. Default: its first step. */
  readonly name?: string;
  /**
   * The faults that Assay may use beside those that every way needs: for the other ways, and `pause` to decide who
   * campaigns. Default: those that the script names.
   */
  readonly faults?: readonly FaultKind[];
  /** The rules that it tests. It does not pass if a node departs from one. */
  readonly rules?: readonly (typeof SCRIPT_RULES)[number][];
}

/**
 * The steps of a scenario in Raft's words, one on each line. `S1` leads at the start, and the highest role gives the
 * cluster's size.
 *
 * @throws AssayError `bad-option` for a line that is no step
 * @example
 * steps: raftSteps(`
 *   S1 commits 1 with S2
 *   S3 asks S2 for a vote
 *   then
 *   read at S3 with S2
 * `)
 */
export function raftSteps(lines: string | readonly string[], settings: ScriptSettings = {}): Steps {
  const script = linesOf([lines].flat().join('\n')).join('; ');
  const nodes = script === BY_LOT ? 3 : nodesOfScripts(parseScripts(script));
  const { name, faults, rules = [], ...rest } = settings;
  const usable = faults?.filter((kind) => SCRIPT_FAULTS.includes(kind));
  const options = {
    script,
    ...(name && { name }),
    ...(usable && { faults: usable.join('+') || 'none' }),
    ...(rules.length > 0 && { rules: rules.join('+') }),
  };
  return [step(RAFT_STEPS, { ...options, after: 'calm' }, { nodes, rounds: 0, ...rest })];
}
