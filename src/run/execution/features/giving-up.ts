import type { Wait } from '../../../core/contracts/waits.js';
import { WaitWatch } from '../../checks/wait-watch.js';
import type { RunContext } from '../../context/run-context.js';

/** Cuts the run off at a wait that outlasts `giveUpMs`. A schedule is played to get a verdict, so it ignores that option. */
export function addGivingUp({ plan, hooks, liveness, cutOff, recorder }: RunContext): void {
  const { giveUpMs, schedule } = plan.options;
  if (!giveUpMs || schedule) return;
  const watch = new WaitWatch(giveUpMs, liveness);
  const giveUp = (wait: Wait | undefined): void => {
    if (wait && !liveness.needsEndForVerdict()) cutOff.end('gave-up', wait);
  };
  hooks.add({
    onFaultBegun: (_id, _fault, timeUs) => watch.onChange(timeUs),
    onHealBegun: (id, timeUs) => watch.onHealBegun(id, timeUs),
    onEvent: (event) => recorder.timeline.isHearsay(event) || giveUp(watch.observe(event)),
    onLastPhase: (event) => giveUp(watch.observeLastPhase(event)),
    playedOptions: () => ({ giveUpMs: cutOff.cut?.reason === 'gave-up' ? giveUpMs : undefined }),
  });
}
