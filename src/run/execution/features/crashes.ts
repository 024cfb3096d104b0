import { resolveCommand } from '../../../backends/process/command.js';
import { STALL_RESTART_NEMESIS } from '../../../checkers/liveness/health.js';
import { framesToLocate } from '../../../checkers/nodes/crashes/crash-signature.js';
import { describeCrash } from '../../../core/history/crash-words.js';
import type { CrashEvent } from '../../../core/history/events.js';
import { sourceKeyOf } from '../../../core/history/failed-frames.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { showTime } from '../../../core/kernel/units.js';
import { queryHost } from '../../../guests/archive/host.js';
import { programOf } from '../../../guests/hosting/programs.js';
import { functionAround } from '../../../guests/linux/places/source-functions.js';
import { CrashRestarts } from '../../cluster/crash-restarts.js';
import { DiskStalls } from '../../cluster/disk-stalls.js';
import type { Testbed } from '../../cluster/testbed.js';
import type { RunContext } from '../../context/run-context.js';
import type { RunPlan } from '../../plan/plan-run.js';

/** Records the nodes' crashes. A traitor's is no violation, and excuses nothing that the honest nodes do. */
export function addCrashes({ plan, hooks, recorder, crashes, note, recordAnyTime }: RunContext): void {
  const stalls = plan.system.diskStallLines && new DiskStalls(plan.system.diskStallLines);
  hooks.add({
    onFaultBegun: stalls && ((id, fault, timeUs) => stalls.begun(id, fault, timeUs)),
    onFault: stalls && ((event) => stalls.observe(event)),
    onCrash: (event) => {
      const isInHistory = !recorder.isClosed;
      if (stalls?.explains(event)) {
        note(`on a stalled disk, ${describeCrash(event)}`, 'stalled-disk', event);
        if (isInHistory && !event.hasSurvived) hooks.emit('onStallStop', event.node);
        return;
      }
      if (!recorder.timeline.isCopied(event.node, event.timeUs)) recordAnyTime(withFunctions(event, plan));
      else note(`the traitor ${describeCrash(event, `at ${showTime(event.timeUs)}`)}`, 'traitor', event);
      if (isInHistory && !event.hasSurvived) hooks.emit('onNodeDown', event.node);
    },
    onLateEvent: (event) => crashes.observe(event),
  });
}

/** Starts a node again that has stopped on purpose over a stalled disk, as soon as its disk is fast again. */
export function addStallRestarts({ run, clock, injector }: Testbed): void {
  if (!run.plan.system.diskStallLines) return;
  const isSlow = (node: NodeId): boolean =>
    injector.faults.some(({ fault }) => fault.kind === 'disk-slow' && fault.nodes.includes(node));
  const restarts = new CrashRestarts(clock, injector, { nemesis: STALL_RESTART_NEMESIS, mustWait: isSlow });
  run.hooks.add({
    onStallStop: (node) => {
      restarts.forgetCrashes();
      restarts.onCrash(node);
    },
    onStop: () => void restarts.stop().catch(() => {}),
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
