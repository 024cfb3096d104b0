import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { SdkReports } from '../judge/sdk-reports.js';
import type { RunContext } from '../run-context.js';

/** Records and judges the programs' own assertions. */
export function addAssertions({ plan, hooks, hasGuests, recorder, recordAnyTime }: RunContext): SdkReports {
  const sdk = new SdkReports(recordAnyTime, (machine, atUs) => recorder.timeline.isCopied(machine, atUs));
  const isRead = hasGuests ? plan.options.assertions : !nodeTraitsOf(plan.system).hosted;
  hooks.add({
    onSdk: isRead ? sdk.receive : undefined,
    onFaultBegun: sdk.onFaultBegun,
    onEvent: (event) => event.kind === 'trace' || sdk.observe(event),
    onLateEvent: (event) => sdk.observe(event),
    checks: () => sdk.addTo([]),
    recordFields: () => ({ assertions: sdk.assertions }),
  });
  return sdk;
}
