import { resolveCommand } from '../../backends/process/command.js';
import { framesToLocate } from '../../checkers/crash-signature.js';
import { describeCrash } from '../../core/history/crash-words.js';
import type { CrashEvent } from '../../core/history/events.js';
import { sourceKeyOf } from '../../core/history/failed-frames.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { showTime } from '../../core/kernel/units.js';
import { queryHost } from '../../guests/archive/host.js';
import { programOf } from '../../guests/hosting/programs.js';
import { functionAround } from '../../guests/linux/places/source-functions.js';
import type { RunPlan } from '../plan/plan-run.js';
import type { RunContext } from '../run-context.js';

/** Records the nodes' crashes. A traitor's is no violation, and excuses nothing that the honest nodes do. */
export function addCrashes({ plan, hooks, recorder, crashes, note, recordAnyTime }: RunContext): void {
  hooks.add({
    onCrash: (event) => {
      const isInHistory = !recorder.isClosed;
      if (!recorder.timeline.isCopied(event.node, event.timeUs)) recordAnyTime(withFunctions(event, plan));
      else note(`the traitor ${describeCrash(event, `at ${showTime(event.timeUs)}`)}`, 'traitor', event);
      if (isInHistory && !event.hasSurvived) hooks.emit('onNodeDown', event.node);
    },
    onLateEvent: (event) => crashes.observe(event),
  });
}

/** Adds the functions that the failed lines lie in, if the nodes' program is a file on this machine that tells them. */
function withFunctions(crash: CrashEvent, { system, systemOptions }: RunPlan): CrashEvent {
  const entries = framesToLocate(crash).flatMap((frame) => {
    const key = sourceKeyOf(frame);
    const find = () => functionAround(resolveCommand(programOf(system, systemOptions)).binary, frame);
    const found = tryOrUndefined(() => queryHost(`the function at ${key}`, frame.name, find));
    return found ? [[key, found] as const] : [];
  });
  return entries.length > 0 ? { ...crash, functions: Object.fromEntries(entries) } : crash;
}
