import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { Scalar, SetInput, SetOutput } from '../models/operations.js';
import { growingSetMonitor } from './growing-set.js';
import { decideTwoState, type TwoStateDecision } from './two-state.js';
import {
  ALWAYS_POSSIBLE,
  FLIPS_STATE,
  MAY_SET,
  OBSERVES_STATE,
  REFUSED_UPDATE,
  SETS_STATE,
} from './two-state-kinds.js';

const ALGORITHM = 'set monitor';

/**
 * The limit on reads × elements. Beyond it, reads of the whole set are not split into observations of single elements,
 * and the monitor gives up.
 */
const OBSERVATIONS = 1 << 24;

/**
 * Decides sets. Without reads of the whole set, the elements are independent, and each is an object with two states.
 *
 * With such reads, {@link growingSetMonitor} decides sets that only grow. For other sets, each element is checked
 * separately, and every read counts as an observation of that element. If one element's history is illegal, so is the
 * whole history. Otherwise nothing is proved, and the result is `undefined`.
 */
export function setMonitor(history: MonitoredHistory<SetInput, SetOutput>): MonitorResult | undefined {
  const { size, inputs, outputs, returnRank } = history;
  const grown = growingSetMonitor(history);
  if (grown) return grown;
  const numbers = new Map<Scalar, number>();
  const kinds = new Uint8Array(size);
  const objects = new Int32Array(size);
  const reads: number[] = [];
  for (let op = 0; op < size; op++) {
    const input = inputs[op] as SetInput;
    kinds[op] = ALWAYS_POSSIBLE;
    if (input.f === 'read') {
      if (returnRank[op] !== NEVER && Array.isArray(outputs[op])) reads.push(op);
      else if (returnRank[op] !== NEVER && (outputs[op] ?? undefined) !== undefined) return illegal([op]);
      continue;
    }
    let number = numbers.get(input.value);
    if (number === undefined) {
      number = numbers.size;
      numbers.set(input.value, number);
    }
    objects[op] = number;
    kinds[op] = kindOf(input.f, outputs[op], returnRank[op] === NEVER);
  }
  const alone = { ...history, kinds, objects, objectCount: Math.max(1, numbers.size) };
  if (reads.length === 0) return named(decideTwoState(alone));
  return eachElement(alone, numbers, reads, outputs);
}

function kindOf(f: 'add' | 'remove' | 'contains', output: SetOutput | undefined, crashed: boolean): number {
  if (f === 'contains') return typeof output === 'boolean' ? OBSERVES_STATE | Number(output) : ALWAYS_POSSIBLE;
  const present = f === 'add' ? 1 : 0;
  if (crashed) return MAY_SET | present;
  return (output === true ? FLIPS_STATE : output === false ? REFUSED_UPDATE : SETS_STATE) | present;
}

/** Finds an element whose operations and observations contradict each other. */
function eachElement(
  history: Parameters<typeof decideTwoState>[0],
  numbers: ReadonlyMap<Scalar, number>,
  reads: readonly number[],
  outputs: readonly (SetOutput | undefined)[],
): MonitorResult | undefined {
  const found: Set<number>[] = [];
  for (const read of reads) {
    const list = outputs[read] as readonly Scalar[];
    const elements = new Set<number>();
    for (const value of list) {
      const number = numbers.get(value);
      // The value was never added, or it occurs twice in the list.
      if (number === undefined || elements.has(number)) return illegal([read]);
      elements.add(number);
    }
    found.push(elements);
  }
  if (reads.length * numbers.size > OBSERVATIONS) return undefined;
  const members: number[][] = Array.from({ length: numbers.size }, () => []);
  for (let op = 0; op < history.size; op++) {
    if (history.kinds[op] !== ALWAYS_POSSIBLE) members[history.objects[op] as number]?.push(op);
  }
  for (let element = 0; element < numbers.size; element++) {
    const ops = Int32Array.from([...(members[element] as number[]), ...reads]);
    const kinds = new Uint8Array(ops.length);
    const own = ops.length - reads.length;
    for (let index = 0; index < ops.length; index++) {
      const read = index - own;
      kinds[index] =
        read < 0 ? (history.kinds[ops[index] as number] as number) : OBSERVES_STATE | Number(found[read]?.has(element));
    }
    const decision = decideTwoState({
      size: ops.length,
      callRank: ops.map((op) => history.callRank[op] as number),
      returnRank: ops.map((op) => history.returnRank[op] as number),
      kinds,
      objects: new Int32Array(ops.length),
      objectCount: 1,
      pulse: history.pulse,
    });
    if (decision?.verdict === 'illegal') return illegal(decision.core.map((index) => ops[index] as number));
  }
  return undefined;
}

function illegal(core: readonly number[]): MonitorResult {
  return { verdict: 'illegal', algorithm: ALGORITHM, core };
}

function named(decision: TwoStateDecision | undefined): MonitorResult | undefined {
  return decision && { ...decision, algorithm: ALGORITHM };
}
