// Chooses what to show of a long story. It reads the sentences, because campaigns and bugs store nothing else.
import { describesDiskLoss } from './guest-story.js';

/**
 * A story with over 30 steps is abridged. It keeps its first 5 and last 15 steps, up to 3 steps in which a disk lost
 * data, up to 2 operations of the violation, and up to 4 faults that matter.
 */
const LONG_STORY = { steps: 30, first: 5, last: 15, losses: 3, operations: 2, faults: 4 } as const;

const OPERATION = /^[^:]+: process \d+ invokes /;
const LEADER_REPORT = /^[^:]+: \S+ (\(\S+\) )?(reports that it is|seems to be) the [^;]+$/;
const CRASH = /^[^:]+: [^“;]*\b(exited by itself|panicked|crashed)\b/;
const NODE = /\bn\d+\b/g;

/** The words with which `faultEvents` begins and ends each sort of fault. A fault without `ends` is over at once. */
const FAULT_WORDS: readonly { readonly begins: RegExp; readonly ends?: RegExp }[] = [
  { begins: /\b(is|are) killed(?! after|, and)|told to shut down/, ends: /\brestarts?\b/ },
  { begins: /loses? power/, ends: /\brestarts?\b/ },
  { begins: /a thread of \S+ is paused|one thread paused/, ends: /\bresumes? (in|that thread)/ },
  { begins: /\b(is|are) paused/, ends: /\bresumes?\b/ },
  { begins: /cut off from/, ends: /connected again/ },
  { begins: /the network begins/, ends: /pass normally again/ },
  { begins: /out of disk space/, ends: /with free disk space/ },
  { begins: /with (an unreadable disk|a flipped bit)/, ends: /with (a readable disk|the bit restored)/ },
  { begins: /restarts? with (?!free|a readable|the bit|the former|its disk|their disks)/, ends: /the former options/ },
  { begins: /begins? to (take|run|arrive)/, ends: /(fast|normally|on time) again/ },
  { begins: /the time of day .* jumps/, ends: /is corrected/ },
  { begins: /asked to (remove \S+(?!.* again)|stay in|make .* a learner)/, ends: /asked to .* again/ },
  { begins: /becomes? (a traitor|traitors)/, ends: /the protocol again/ },
  { begins: /disks? of .* copied/, ends: /with (its disk|their disks) as/ },
  { begins: /about to (fail|be reset)|fails with E|asked to (transfer|run the maintenance)|\btwins?\b/ },
];

interface ToldFault {
  /** The indexes of the steps in which it begins and, if it does, ends. */
  readonly steps: readonly number[];
  /** Equal for faults of one sort on the same nodes. */
  readonly sort: string;
  readonly isActive: boolean;
  readonly isAtFailingNode: boolean;
}

/**
 * The indexes of the steps to show. Of a long story, those are its first and last steps, the last losses of disks and operations, and the
 * faults that were active at the failure or hit the failing node. Reports of leaders are dropped, except for the last one before the
 * failure, and other faults take their places.
 */
export function keySteps(story: readonly string[]): Set<number> {
  const all = [...story.keys()];
  if (story.length <= LONG_STORY.steps) return new Set(all);
  const { first, last, losses } = LONG_STORY;
  const matching = (test: (step: string) => boolean): number[] => all.filter((index) => test(story[index] ?? ''));
  const failure = failingStepOf(story);
  const reports = matching((step) => LEADER_REPORT.test(step));
  const outer = all.filter((index) => index < first || index >= story.length - last);
  const shown = new Set([
    ...outer.filter((index) => !reports.includes(index)),
    ...reports.filter((index) => index < failure).slice(-1),
    failure,
  ]);
  let room = outer.length - shown.size;
  for (const index of matching(describesDiskLoss).slice(-losses)) shown.add(index);
  for (const index of lastOperations(story)) shown.add(index);
  for (const [rank, { steps, isActive, isAtFailingNode }] of mostTellingFirst(faultsUntil(story, failure)).entries()) {
    const hidden = steps.filter((index) => !shown.has(index));
    const isKey = rank < LONG_STORY.faults && (isActive || isAtFailingNode);
    if (!isKey && hidden.length > room) continue;
    for (const index of hidden) shown.add(index);
    room -= hidden.length;
  }
  const spare = outer.filter((index) => index < failure && !shown.has(index));
  return new Set([...shown, ...spare.slice(0, Math.max(0, Math.min(room, first)))]);
}

/**
 * The {@link keySteps} for a screen that may lack room for them. The failure comes first, then the last step, the losses of
 * disks, the operations that the failure contradicts, the faults that matter, and the other steps from the last to the first.
 */
export function stepsByImportance(story: readonly string[]): number[] {
  if (story.length === 0) return [];
  const shown = keySteps(story);
  const backwards = [...shown].sort((left, right) => right - left);
  const failure = failingStepOf(story);
  const faults = mostTellingFirst(faultsUntil(story, failure)).slice(0, LONG_STORY.faults);
  const losses = backwards.filter((index) => describesDiskLoss(story[index] ?? '')).slice(0, LONG_STORY.losses);
  const first = [
    failure,
    story.length - 1,
    ...losses,
    ...lastOperations(story),
    ...faults.flatMap(({ steps }) => steps),
  ];
  // A checker's general sentences follow its last step with a time.
  const lastDated = story.slice(0, -1).findLastIndex((step) => /\d\.\d{3} s\b/.test(step));
  const specific = backwards.filter((index) => index <= lastDated);
  return [...new Set([...first, ...specific, ...backwards])].filter((index) => shown.has(index));
}

/** A story has only the operations that its violation names. The latest comes first. */
function lastOperations(story: readonly string[]): number[] {
  const operations = [...story.keys()].filter((index) => OPERATION.test(story[index] ?? ''));
  return operations.reverse().slice(0, LONG_STORY.operations);
}

/** A story may go on after a crash, to the outage that the crash has caused. */
function failingStepOf(story: readonly string[]): number {
  const crash = story.findIndex((step) => CRASH.test(step));
  return crash < 0 ? story.length - 1 : crash;
}

function faultsUntil(story: readonly string[], failure: number): ToldFault[] {
  // What a node logs may have any words.
  const steps = story.slice(0, failure).map((step) => step.replace(/“.*”/s, ''));
  const [failing] = story[failure]?.match(NODE) ?? [];
  return steps.flatMap((step, index) => {
    const words = FAULT_WORDS.find(({ begins }) => begins.test(step));
    if (!words) return [];
    const nodes: readonly string[] = step.match(NODE) ?? [];
    const isEnd = (other: string): boolean =>
      words.ends?.test(other) === true && other.match(NODE)?.some((node) => nodes.includes(node)) === true;
    const end = steps.findIndex((other, at) => at >= index && isEnd(other));
    return {
      steps: end > index ? [index, end] : [index],
      sort: `${words.begins.source} ${[...new Set(nodes)]}`,
      isActive: words.ends !== undefined && end < 0,
      isAtFailingNode: failing !== undefined && nodes.includes(failing),
    };
  });
}

/** Among equals, the latest fault of each sort comes first, so that many kills do not hide one pause. */
function mostTellingFirst(faults: readonly ToldFault[]): ToldFault[] {
  const latest = new Set(new Map(faults.map((fault) => [fault.sort, fault])).values());
  const weightOf = (fault: ToldFault): number =>
    4 * Number(fault.isActive) + 2 * Number(fault.isAtFailingNode) + Number(latest.has(fault));
  return faults.toReversed().sort((left, right) => weightOf(right) - weightOf(left));
}
