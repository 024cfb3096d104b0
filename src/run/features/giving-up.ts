import { WaitWatch } from '../judge/wait-watch.js';
import type { RunContext } from '../run-context.js';

/** Cuts the run off at a wait that outlasts `giveUpMs`. A schedule is played to get a verdict, so it ignores that option. */
export function addGivingUp({ plan, hooks, liveness, cutOff, recorder }: RunContext): void {
  const { giveUpMs, schedule } = plan.options;
  if (!giveUpMs || schedule) return;
  const watch = new WaitWatch(giveUpMs, liveness);
  hooks.add({
    onFaultBegun: (_id, _fault, timeUs) => watch.onChange(timeUs),
    onHealBegun: (id, timeUs) => watch.onHealBegun(id, timeUs),
    onEvent: (event) => {
      const wait = recorder.timeline.isHearsay(event) ? undefined : watch.observe(event);
      if (wait) cutOff.end('gave-up', wait);
    },
    playedOptions: () => ({ giveUpMs: cutOff.cut?.reason === 'gave-up' ? giveUpMs : undefined }),
  });
}
