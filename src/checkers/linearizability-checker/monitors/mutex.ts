import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { MutexInput, MutexOutput } from '../models/operations.js';
import { decideTwoState } from './two-state.js';
import { FLIPS_STATE, MAY_SET, REFUSED_UPDATE } from './two-state-kinds.js';

const ALGORITHM = 'mutex monitor';

/** Decides every history of a mutex, in O(n log n) for a given number of clients. See {@link decideTwoState}. */
export function mutexMonitor(history: MonitoredHistory<MutexInput, MutexOutput>): MonitorResult | undefined {
  const { size, inputs, outputs, returnRank } = history;
  const kinds = new Uint8Array(size);
  for (let op = 0; op < size; op++) {
    const held = (inputs[op] as MutexInput).f === 'acquire' ? 1 : 0;
    const role = returnRank[op] === NEVER ? MAY_SET : outputs[op] === false ? REFUSED_UPDATE : FLIPS_STATE;
    kinds[op] = role | held;
  }
  const decision = decideTwoState({ ...history, kinds, objects: new Int32Array(size), objectCount: 1 });
  return decision && { ...decision, algorithm: ALGORITHM };
}
