import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { ListInput, ListOutput, Scalar } from '../models/operations.js';
import { illegalResult, VersionChains } from './version-chains.js';

/**
 * Decides lists whose appended values are unique, in time linear in the length of all reads. The longest read gives the
 * order of all appends that any read contains. Returns `undefined` if a value is appended twice.
 */
export function appendOnlyMonitor(history: MonitoredHistory<ListInput, ListOutput>): MonitorResult | undefined {
  const { size, inputs, outputs, returnRank, pulse } = history;
  const appends = new Map<Scalar, number>();
  const reads: number[] = [];
  for (let op = 0; op < size; op++) {
    const input = inputs[op] as ListInput;
    if (input.f === 'append') {
      if (appends.has(input.value)) return undefined;
      appends.set(input.value, op);
    } else if (returnRank[op] !== NEVER) {
      if (outputs[op] === undefined) return undefined;
      reads.push(op);
    }
  }
  const chains = new VersionChains(history);
  const chain = chains.first;
  const isPhantom = (found: ListOutput, from: number) =>
    found.some((value, index) => index >= from && (!appends.has(value) || found.indexOf(value) < index));
  /** The longest list read so far. */
  let list: ListOutput = [];
  for (const op of reads) {
    pulse();
    const found = outputs[op] as ListOutput;
    const common = Math.min(found.length, list.length);
    for (let index = 0; index < common; index++) {
      if (found[index] !== list[index]) return illegalResult(isPhantom(found, index) ? [op] : [op, chain.witness]);
    }
    for (let index = common; index < found.length; index++) {
      const append = appends.get(found[index] as Scalar);
      const conflict = append === undefined ? [op] : chains.extend(chain, append, op);
      if (conflict) return illegalResult(conflict);
    }
    if (found.length > list.length) {
      list = found;
      chain.witness = op;
    }
    chains.read(op, chain, found.length);
  }
  return chains.decide(appends.values());
}
