import { showValue } from '../../../models/formatting.js';
import type { Cycle } from '../cycles/find-cycles.js';
import type { CycleEdge } from '../cycles/shortest-cycle.js';
import { PROCESS_EDGE, REALTIME_EDGE, RW, WW } from '../dependencies/graph.js';
import { ranBefore } from '../dependencies/time-order.js';
import { DIVERGENT_READ, INITIAL_READ, NO_WRITER, type TransactionLog, UNKNOWN_READ } from '../log/transaction-log.js';
import { describeReadValue, TransactionNames } from './transaction-names.js';

/** Maximum number of transactions that the title of a cycle names. */
const MAX_NAMED = 5;

/**
 * Describes a cycle: what its transactions did, and why each must come before the next.
 *
 * @param reasonFor gives that sentence for one step. Default: by the kind of its dependency.
 */
export function describeCycle(
  log: TransactionLog,
  { steps }: Cycle,
  reasonFor = (names: TransactionNames, step: CycleEdge) => reason(log, names, step),
) {
  const names = new TransactionNames(log);
  const members = steps.map(({ from }) => from);
  const title = `${outsideRead(log, names, steps)}${titleOf(names, members)}`;
  for (const member of members) names.short(member);
  const reasons = steps.map((step) => `${reasonFor(names, step)}.`);
  const conclusion = 'No order of these transactions satisfies all of these constraints.';
  return { title, story: [...names.operations(), ...reasons, conclusion], transactions: members };
}

/** The start of a title, if the cycle rests on the read of a transaction that is not on it. Otherwise empty. */
function outsideRead(log: TransactionLog, names: TransactionNames, steps: readonly CycleEdge[]): string {
  for (const step of steps) {
    const isInferred = (step.kind & RW) !== 0 && (step.kind & (PROCESS_EDGE | REALTIME_EDGE)) !== 0;
    const proof = log.model === 'rw-register' && isInferred ? proofOfOrder(log, step) : undefined;
    if (!proof || steps.some(({ from }) => from === proof.late.transaction)) continue;
    const { early, late } = proof;
    return `${names.of(late.transaction)} read ${log.key(step.key).name} = ${late.value} after ${names.of(early.transaction)} had ${early.isWrite ? 'written' : 'read'} ${early.value}, so `;
  }
  return '';
}

function titleOf(names: TransactionNames, members: readonly number[]): string {
  const size = members.length;
  const named = members.slice(0, MAX_NAMED).map((member) => names.of(member));
  const [first, second] = members.slice(0, 2).map((member) => names.short(member));
  const all = size > named.length ? [...named, `${size - named.length} more transactions`] : named;
  const cycle =
    size === 2
      ? `${first} must come before ${second}, and ${second} before ${first}`
      : `each must come before the next, and the last before ${first}`;
  return `no order of ${all.slice(0, -1).join(', ')} and ${all.at(-1)} is possible: ${cycle}`;
}

function reason(log: TransactionLog, names: TransactionNames, step: CycleEdge): string {
  const from = names.short(step.from);
  const to = names.short(step.to);
  if (step.kind === PROCESS_EDGE) return `p${log.process(step.from)} ran ${from} before ${to}`;
  if (step.kind === REALTIME_EDGE) {
    const gap = (log.invokeUs(step.to) - log.completeUs(step.from)) / 1_000_000;
    return `${from} had completed ${gap.toFixed(3)} s before ${to} began`;
  }
  const { name } = log.key(step.key);
  const sentence =
    log.model === 'list-append' ? listSentence(log, step, from, to, name) : registerSentence(log, names, step, name);
  return `${sentence}: ${from} must come before ${to}`;
}

function listSentence(log: TransactionLog, step: CycleEdge, from: string, to: string, key: string): string {
  const { kind } = step;
  if (kind === WW) {
    const [earlier, later] = neighbours(log, step);
    const unseen = later !== undefined && !log.key(step.key).longest.includes(log.versionValues[later] ?? null);
    const values = [earlier, later].map((version) =>
      showValue(version === undefined ? null : log.versionValues[version]),
    );
    const appended = `${from} appended ${values[0]} to ${key}`;
    return unseen
      ? `${appended}, and ${to} appended ${values[1]}, which no read contains`
      : `${appended} before ${to} appended ${values[1]}`;
  }
  if (kind !== RW) {
    const read = readOf(log, step.to, step.key, (operation) => lastWriter(log, operation) === step.from);
    const appended = writesOf(log, step.from, step.key)
      .map((version) => log.versionValues[version] ?? null)
      .filter((element) => read !== undefined && contains(log, read, element));
    const value = showValue(appended.at(-1));
    return `${to} read ${key} = ${read === undefined ? 'a list' : describeReadValue(log, read)}, which contains ${from}'s ${value}`;
  }
  const appended = writesOf(log, step.to, step.key).map((version) => log.versionValues[version] ?? null);
  const read = readOf(log, step.from, step.key, (operation) => {
    return appended.some((element) => !contains(log, operation, element));
  });
  const missing = appended.find((element) => read !== undefined && !contains(log, read, element));
  return `${from} read ${key} = ${read === undefined ? 'a list' : describeReadValue(log, read)}, without ${to}'s ${showValue(missing)}`;
}

function registerSentence(log: TransactionLog, names: TransactionNames, step: CycleEdge, key: string): string {
  const [from, to] = [names.short(step.from), names.short(step.to)];
  const wrote = (transaction: number) =>
    showValue(log.versionValues[writesOf(log, transaction, step.key).at(-1) ?? -1]);
  if (step.kind === WW) {
    return `${from} wrote ${wrote(step.from)} to ${key} before ${to} wrote ${wrote(step.to)}`;
  }
  if ((step.kind & (PROCESS_EDGE | REALTIME_EDGE)) !== 0) return versionSentence(log, names, step, key);
  if (step.kind !== RW) {
    const read = readOf(log, step.to, step.key, (operation) => lastWriter(log, operation) === step.from);
    return `${to} read ${key} = ${read === undefined ? 'a value' : describeReadValue(log, read)}, which ${from} had written`;
  }
  // If the first transaction read the key several times, pick the read whose value was certainly overwritten: the
  // initial value, or the value that the second transaction read too.
  const overwritten = readOf(log, step.to, step.key, () => true);
  const same = (operation: number) => overwritten !== undefined && log.valueAt(operation) === log.valueAt(overwritten);
  const initial = (operation: number) => log.valueAt(operation) === INITIAL_READ;
  const read =
    readOf(log, step.from, step.key, initial) ??
    readOf(log, step.from, step.key, same) ??
    readOf(log, step.from, step.key, () => true);
  const state = read === undefined ? 'a value' : describeReadValue(log, read);
  const reason =
    read === undefined || initial(read)
      ? `${to} wrote ${wrote(step.to)} to it`
      : same(read)
        ? `${to} read the same value and then wrote ${wrote(step.to)}`
        : `${to} wrote the later ${wrote(step.to)}`;
  return `${from} read ${key} = ${state}, and ${reason}`;
}

/**
 * Explains why one value came before another, by naming two transactions whose process order or real-time order proves
 * it.
 */
function versionSentence(log: TransactionLog, names: TransactionNames, step: CycleEdge, key: string): string {
  const [from, to] = [names.short(step.from), names.short(step.to)];
  const proof = proofOfOrder(log, step);
  if (!proof) return `the value that ${from} read from ${key} or wrote to it is older than the value that ${to} wrote`;
  const { own, early, late } = proof;
  const did = ({ transaction, isWrite }: Access): string => `${names.short(transaction)} ${isWrite ? 'wrote' : 'read'}`;
  const shared = early.transaction === step.from ? '' : `${did(own)} ${key} = ${own.value}, and `;
  const source = late.transaction === step.to ? '' : `, which ${to} had written`;
  return `${shared}${names.short(early.transaction)} had ${early.isWrite ? 'written' : 'read'} ${key} = ${early.value} before ${did(late)} ${late.value}${source}`;
}

/** A transaction's read or write of one value. */
interface Access {
  readonly transaction: number;
  readonly value: string;
  readonly isWrite: boolean;
}

/** `early` met the same value as the step's first transaction (`own`), before `late` met that of its second. */
function proofOfOrder(log: TransactionLog, step: CycleEdge): Record<'own' | 'early' | 'late', Access> | undefined {
  const access = (transaction: number, version: number = INITIAL_READ): Access => ({
    transaction,
    value: showValue(version === INITIAL_READ ? log.key(step.key).initial : log.versionValues[version]),
    isWrite: writesOf(log, transaction, step.key).includes(version),
  });
  const isBefore = (one: number, other: number) =>
    (step.kind & REALTIME_EDGE) === 0
      ? log.process(one) === log.process(other) && ranBefore(log, one, other)
      : log.completeUs(one) < log.invokeUs(other);
  const touching = log.touching(step.key);
  const states = statesOf(log, step.from, step.key);
  const written = writesOf(log, step.to, step.key).at(-1);
  const early = touching.filter((each) => states.includes(statesOf(log, each, step.key).at(-1)));
  const late = touching.filter((each) => statesOf(log, each, step.key)[0] === written);
  for (const one of early) {
    const other = late.find((each) => isBefore(one, each));
    if (other === undefined) continue;
    const state = statesOf(log, one, step.key).at(-1);
    return { own: access(step.from, state), early: access(one, state), late: access(other, written) };
  }
  return undefined;
}

/** The first and the last version of the key that the transaction read or wrote. `INITIAL_READ` is the initial value. */
function statesOf(log: TransactionLog, transaction: number, key: number): (number | undefined)[] {
  const states: number[] = [];
  for (let operation = log.start(transaction); operation < log.start(transaction + 1); operation++) {
    const state = log.valueAt(operation);
    if (log.keyAt(operation) === key && state !== UNKNOWN_READ) states.push(state);
  }
  return states.length > 1 ? [states[0], states.at(-1)] : states;
}

/** The versions of the key that the transaction wrote, in order. */
function writesOf(log: TransactionLog, transaction: number, key: number): number[] {
  const versions: number[] = [];
  for (let operation = log.start(transaction); operation < log.start(transaction + 1); operation++) {
    if (log.writesAt(operation) && log.keyAt(operation) === key) versions.push(log.valueAt(operation));
  }
  return versions;
}

function readOf(
  log: TransactionLog,
  transaction: number,
  key: number,
  condition: (operation: number) => boolean,
): number | undefined {
  for (let operation = log.start(transaction); operation < log.start(transaction + 1); operation++) {
    if (!log.writesAt(operation) && log.keyAt(operation) === key && condition(operation)) return operation;
  }
  return undefined;
}

/**
 * The transaction that wrote the value which this read returned. For a list, it is the writer of the last element,
 * skipping elements whose writer aborted or is unknown.
 */
function lastWriter(log: TransactionLog, operation: number): number {
  const value = log.valueAt(operation);
  if (log.model === 'rw-register') return value < 0 ? NO_WRITER : log.validWriter(value);
  if (value < 0 && value > DIVERGENT_READ) return NO_WRITER;
  const { list, length } = log.listAt(operation);
  const { versions } = log.key(log.keyAt(operation));
  for (let index = length - 1; index >= 0; index--) {
    const version = versions.get(list[index] ?? null);
    const writer = version === undefined ? NO_WRITER : log.validWriter(version);
    if (writer !== NO_WRITER) return writer;
  }
  return NO_WRITER;
}

function contains(log: TransactionLog, operation: number, element: unknown): boolean {
  const { list, length } = log.listAt(operation);
  for (let index = 0; index < length; index++) if (list[index] === element) return true;
  return false;
}

/** Two consecutive versions of the key, the first by `from` and the second by `to`. */
function neighbours(log: TransactionLog, { from, to, key }: CycleEdge): [number | undefined, number | undefined] {
  const { longest, versions } = log.key(key);
  let earlier: number | undefined;
  for (const element of longest) {
    const version = versions.get(element);
    const writer = version === undefined ? NO_WRITER : log.validWriter(version);
    if (writer === from) earlier = version;
    else if (writer === to && earlier !== undefined) return [earlier, version];
    else if (writer !== NO_WRITER) earlier = undefined;
  }
  return [writesOf(log, from, key).at(-1), writesOf(log, to, key).at(-1)];
}
