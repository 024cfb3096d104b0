import { ASSERTIONS_CHECK } from '../../../checkers/assertions/checker.js';
import { notJudged } from '../../../core/contracts/checker.js';
import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import { runHas } from '../../../core/contracts/revisions.js';
import { SdkReports } from '../../checks/sdk-reports.js';
import type { RunContext } from '../../context/run-context.js';

/** Records and judges the programs' own assertions. */
export function addAssertions({ plan, hooks, hasGuests, recorder, recordAnyTime }: RunContext): SdkReports {
  const sdk = new SdkReports(recordAnyTime, (machine, atUs) => recorder.timeline.isCopied(machine, atUs));
  const isRead = hasGuests ? runHas(plan.options, 'assertions') : !nodeTraitsOf(plan.system).hosted;
  const isUnasked = hasGuests && !isRead && plan.options.schedule !== undefined;
  hooks.add({
    onSdk: isRead ? sdk.receive : undefined,
    onEvent: (event) => event.kind === 'trace' || sdk.checker.observe(event),
    onLateEvent: (event) => sdk.checker.observe(event),
    checks: () => (isUnasked ? [notJudged(ASSERTIONS_CHECK, 'the schedule lacks `"assertions": true`')] : sdk.checks()),
    recordFields: () => ({ assertions: sdk.assertions }),
  });
  return sdk;
}
