import { type Anomaly, type Checker, type CheckResult, JUDGED_BY } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { wrapChecker } from './wrap-checker.js';

/**
 * What a specification knows of changes of members. With `steps`, it may have steps for those that the nodes take part
 * in. No node takes part in a wipe, though: it is down meanwhile.
 */
export type MembershipSupport = 'all' | 'steps' | 'nothing';

const WAY_OUT = 'To check the whole trace, leave out the nemesis `membership`.';

/** Makes a violation unknown if a change of members or a wipe that the specification does not know may explain it. */
export function allowingForChanges(
  checker: Checker,
  knows: MembershipSupport,
  memberChanges: () => MemberChanges | undefined,
): Checker {
  if (knows === 'all') return checker;
  return wrapChecker(checker, {
    async conclude(budgetMs) {
      const result = await checker.conclude(budgetMs);
      const changes = memberChanges();
      return changes && result.verdict === 'invalid' ? judge(result, knows, changes) : result;
    },
  });
}

function judge(result: CheckResult, knows: MembershipSupport, { firstUs, wipes }: MemberChanges): CheckResult {
  const follows = (timeUs: Micros, { fromUs, toUs = fromUs }: Anomaly) => toUs === undefined || toUs >= timeUs;
  const changed = `Assay changed the membership, starting at ${showTime(firstUs)}.`;
  const explain = (anomaly: Anomaly): string | undefined => {
    if (knows === 'nothing')
      return follows(firstUs, anomaly) ? `${changed} The specification has a fixed set of members.` : undefined;
    const wipe = wipes.find(({ node, timeUs }) => follows(timeUs, anomaly) && anomaly.nodes?.includes(node));
    return (
      wipe &&
      `Assay wiped the disk of ${wipe.node} after ${showTime(wipe.timeUs)}, but the trace has no step for a disk wipe.`
    );
  };
  const [first] = result.anomalies;
  const explanation = first && explain(first);
  if (first && explanation !== undefined && result.anomalies.every(explain)) {
    return {
      ...result,
      verdict: 'unknown',
      reason: 'undecided',
      summary: `${explanation} That may be why ${first.title}. ${WAY_OUT}`,
      lacks: `${explanation} ${WAY_OUT}`,
      anomalies: [],
      facts: {
        ...result.facts,
        [JUDGED_BY]: 'Only the steps before a membership change were checked against the specification.',
      },
    };
  }
  if (knows === 'nothing' || !result.anomalies.every((anomaly) => follows(firstUs, anomaly))) return result;
  return {
    ...result,
    summary: `${result.summary} ${changed} The specification must have steps for membership changes.`,
  };
}
