import type { InjectedFault } from '../core/ports/faults.js';
import type { ProbeResult } from '../core/ports/probe.js';

/** One fault in force. `confirm` probes whether it took effect; `undo` removes it and probes whether that worked. */
export interface ActiveFault {
  confirm(): Promise<ProbeResult>;
  undo: InjectedFault['undo'];
}

/** A fault in force, with the result of its first probe. `undo` runs once; a second call gets the first call's answer. */
export function activeFault(probe: ProbeResult, undo: InjectedFault['undo']): InjectedFault {
  let undone: Promise<ProbeResult> | undefined;
  return {
    probe,
    undo: (onJoining) => {
      undone ??= undo(onJoining);
      return undone;
    },
  };
}

/** Adds an item to a list of effects. The returned function removes exactly this item. */
export function addUntilUndone<T>(list: T[], item: T): () => void {
  list.push(item);
  return () => {
    const index = list.indexOf(item);
    if (index >= 0) list.splice(index, 1);
  };
}

/** A fault whose entries are in lists already ({@link addUntilUndone}). `apply` gives effect to the lists as they are. */
export function faultUndoneByRemoval(removals: readonly (() => void)[], apply: ActiveFault['undo']): ActiveFault {
  const undo = () => {
    for (const remove of removals) remove();
    return apply();
  };
  return { confirm: apply, undo };
}
