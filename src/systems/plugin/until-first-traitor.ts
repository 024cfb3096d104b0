import { type Checker, JUDGED_BY } from '../../core/contracts/checker.js';
import { Timeline } from '../../core/history/timeline.js';
import { showTime } from '../../core/kernel/units.js';
import { wrapChecker } from './wrap-checker.js';

/**
 * Judges written steps only until the first twin or amnesia begins. A traitor's steps prove nothing and those of its
 * twin are not recorded, so the specification could not explain what the honest nodes receive.
 */
export function untilFirstTraitor(checker: Checker): Checker {
  const timeline = new Timeline();
  let hasServed = false;
  return wrapChecker(checker, {
    observe(event) {
      if (event.timeUs < timeline.firstTraitorUs) checker.observe(event);
    },
    observeHistory(event) {
      if (event.kind === 'note') timeline.observe(event);
      if (event.timeUs >= timeline.firstTraitorUs) return;
      hasServed ||= event.kind === 'ok';
      checker.observeHistory?.(event);
    },
    afterFault(event) {
      // A stored trace is judged with the faults alone.
      timeline.observe(event);
      if (event.timeUs < timeline.firstTraitorUs) checker.afterFault?.(event);
    },
    async conclude(budgetMs) {
      const result = await checker.conclude(budgetMs);
      const sinceUs = timeline.firstTraitorUs;
      if (sinceUs === Number.POSITIVE_INFINITY || result.verdict === 'invalid') return result;
      const { reason, ...rest } = result;
      // An early traitor explains that there are few steps. Any other reason stays.
      const isThin = reason === 'thin-evidence' || (!hasServed && reason !== 'harness');
      if (result.verdict === 'unknown' && !isThin) return result;
      return {
        ...rest,
        verdict: 'valid',
        caveat: 'not-judged',
        isPartial: true,
        lacks: `checked only until a node became a traitor at ${showTime(sinceUs)}`,
        summary: `Not checked: the steps after a node became a traitor at ${showTime(sinceUs)}. Until then: ${result.summary}`,
        facts: {
          ...result.facts,
          [JUDGED_BY]: 'Only the steps before the first traitor were checked against the specification.',
        },
      };
    },
  });
}
