import type { Checker, CheckResult } from '../../contracts/checker.js';
import type { GroupId } from '../../history/multiraft/steps.js';
import type { TraceEvent } from '../../history/trace.js';
import { count } from '../../kernel/count.js';

type GroupStepEvent = Extract<TraceEvent, { readonly name: 'GroupStep' }>;

/** Unpacks the steps of single groups. All checkers that share it get the same events, so that each is unpacked once. */
export class GroupSteps {
  private latest: GroupStepEvent | undefined;
  private unpacked: TraceEvent | undefined;

  /** The step as an event of the group's own trace. */
  read(event: GroupStepEvent): TraceEvent {
    if (event === this.latest && this.unpacked !== undefined) return this.unpacked;
    const { kind, timeUs, node, step } = event;
    const unpacked: TraceEvent = { kind, timeUs, node, ...step };
    this.latest = event;
    this.unpacked = unpacked;
    return unpacked;
  }
}

export interface EachGroup {
  /** The name of the checkers, and of the one that puts their results together. */
  readonly name: string;
  /** What holds if every group is valid: "Raft's safety properties hold". */
  readonly ifValid: string;
  /** Makes the checker of one group. */
  readonly create: () => Checker;
}

/** Checks the trace of each Raft group as that of a cluster of its own. */
export function eachGroup({ name, ifValid, create }: EachGroup, steps: GroupSteps): Checker {
  const checkers = new Map<GroupId, Checker>();
  return {
    name,
    reads: 'trace',
    observe(event) {
      if (event.kind !== 'trace' || event.name !== 'GroupStep') return;
      let checker = checkers.get(event.group);
      if (checker === undefined) {
        checker = create();
        checkers.set(event.group, checker);
      }
      checker.observe(steps.read(event));
    },
    async conclude(budgetMs) {
      const results: (readonly [GroupId, CheckResult])[] = [];
      for (const [group, checker] of checkers) results.push([group, await checker.conclude(budgetMs)]);
      return together(name, ifValid, results);
    },
  };
}

/**
 * The verdict on all groups. Doubts about a group that serves keys do not count: it may have been made just before the end, so
 * that some nodes never started it. If a node's trace is missing, the group `map` shows that.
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
    const summary = 'The trace has no steps of the group map, so no group was checked.';
    return { checker, verdict: 'unknown', summary, anomalies: [], facts };
  }
  if (map.verdict === 'unknown') {
    const { reason, summary } = map;
    return {
      checker,
      verdict: 'unknown',
      ...(reason && { reason }),
      summary: `Group map: ${summary}`,
      anomalies: [],
      facts,
    };
  }
  const valid = results.filter(([, { verdict }]) => verdict === 'valid').length;
  const short =
    valid < results.length ? ` The trace has too little of ${count(results.length - valid, 'more group')}.` : '';
  return {
    checker,
    verdict: 'valid',
    summary: `${ifValid} in ${valid > 1 ? 'each of ' : ''}${count(valid, 'group')}.${short}`,
    anomalies: [],
    facts,
  };
}
