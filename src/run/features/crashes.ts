import { describeCrash } from '../../core/history/crash-words.js';
import { showTime } from '../../core/kernel/units.js';
import type { RunContext } from '../run-context.js';

/** Records the nodes' crashes. A traitor's is no violation, and excuses nothing that the honest nodes do. */
export function addCrashes({ hooks, recorder, crashes, note, recordAnyTime }: RunContext): void {
  hooks.add({
    onCrash: (event) => {
      const isInHistory = !recorder.isClosed;
      if (!recorder.timeline.isCopied(event.node, event.timeUs)) recordAnyTime(event);
      else note(`the traitor ${describeCrash(event, `at ${showTime(event.timeUs)}`)}`, 'traitor', event);
      if (isInHistory && !event.hasSurvived) hooks.emit('onNodeDown', event.node);
    },
    onLateEvent: (event) => crashes.observe(event),
  });
}
