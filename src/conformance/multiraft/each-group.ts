import { type Checker, type CheckResult, markedIn } from '../../core/contracts/checker.js';
import { joinedProperties } from '../../core/contracts/trace-properties.js';
import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { count } from '../../core/kernel/count.js';

export interface PerGroupOptions {
  /**
   * The name of a checker that runs once per group. The checker that combines the groups' results has the same name.
   */
  readonly name: string;
  /** The start of the summary if every group is valid: "Raft's safety properties hold". */
  readonly ifValid: string;
}

/**
 * Checks each Raft group's trace as if the group were a separate cluster.
 *
 * @param create makes the checkers of one group, in the order of `kinds`
 */
export function perGroupChecker(kinds: readonly PerGroupOptions[], create: () => readonly Checker[]): Checker[] {
  const groups = new Map<GroupId, readonly Checker[]>();
  /** All checkers get the same events, so cache the latest one to unpack it only once. */
  let latest: { readonly event: TraceEvent; readonly unpacked: TraceEvent } | undefined;
  return kinds.map(({ name, ifValid }, position) => ({
    name,
    reads: 'trace',
    class: 'safety',
    hasViolation: () => [...groups.values()].some((checkers) => checkers[position]?.hasViolation?.()),
    observe(event) {
      if (event.kind !== 'trace' || event.name !== 'GroupStep') return;
      const { kind, timeUs, node, group, step } = event;
      if (latest?.event !== event) latest = { event, unpacked: { kind, timeUs, node, ...step } };
      if (!groups.has(group)) groups.set(group, create());
      groups.get(group)?.[position]?.observe(latest.unpacked);
    },
    afterFault(event) {
      for (const checkers of groups.values()) checkers[position]?.afterFault?.(event);
    },
    async conclude(budgetMs) {
      const results: (readonly [GroupId, CheckResult])[] = [];
      for (const [group, checkers] of groups)
        results.push([group, await (checkers[position] as Checker).conclude(budgetMs)]);
      const parts = results.map(([, result]) => result);
      // A trace without groups still has the rows.
      const properties = joinedProperties(
        parts.length > 0 ? parts : [await (create()[position] as Checker).conclude(budgetMs)],
      );
      return { ...together(name, ifValid, results), ...markedIn(parts), properties };
    },
  }));
}

/**
 * Combines the verdicts of all groups. Any invalid group makes the result invalid.
 *
 * An unknown verdict of a data group is ignored: the group may have been created just before the end of the run, so
 * that some nodes never started it. An unknown verdict of the group named `map` counts, so a node whose trace is
 * missing is still noticed. A harness failure counts in any group.
 */
function together(
  checker: string,
  ifValid: string,
  results: readonly (readonly [GroupId, CheckResult])[],
): CheckResult {
  const facts: Record<string, number> = { groups: results.length };
  for (const [, result] of results) {
    for (const [fact, value] of Object.entries(result.facts)) {
      if (typeof value === 'number') facts[fact] = (facts[fact] ?? 0) + value;
    }
  }
  const invalid = results.filter(([, { verdict }]) => verdict === 'invalid');
  const [worst] = invalid;
  if (worst !== undefined) {
    const anomalies = invalid.flatMap(([group, { anomalies }]) =>
      anomalies.map((anomaly) => ({ ...anomaly, title: `in group ${group}, ${anomaly.title}` })),
    );
    return { checker, verdict: 'invalid', summary: `Group ${worst[0]}: ${worst[1].summary}`, anomalies, facts };
  }
  const map = results.find(([group]) => group === 'map')?.[1];
  if (map === undefined) {
    const summary = 'The trace has no steps from the Raft group "map", so no group was checked.';
    return { checker, verdict: 'unknown', summary, anomalies: [], facts };
  }
  const [group, inconclusive] = results.find(([, { reason }]) => reason === 'harness') ?? ['map', map];
  if (inconclusive.verdict === 'unknown') {
    const { reason, summary } = inconclusive;
    return {
      checker,
      verdict: 'unknown',
      ...(reason && { reason }),
      summary: `Group ${group}: ${summary}`,
      anomalies: [],
      facts,
    };
  }
  const valid = results.filter(([, { verdict }]) => verdict === 'valid').length;
  const short =
    valid < results.length
      ? ` The trace has too few events to check ${count(results.length - valid, 'more group')}.`
      : '';
  return {
    checker,
    verdict: 'valid',
    summary: `${ifValid} in ${valid > 1 ? 'each of ' : ''}${count(valid, 'group')}.${short}`,
    anomalies: [],
    facts,
  };
}
