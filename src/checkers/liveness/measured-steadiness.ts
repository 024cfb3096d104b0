import { allMarked, type CheckResult } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';
import { formatDuration, msFromUs } from '../../core/kernel/units.js';
import type { HealthTracker } from './health.js';
import type { LeaderTracker } from './leaderships.js';
import type { ProgressRule } from './progress-rule.js';
import { type SteadyServiceOptions, steadyService } from './steady-service.js';

/**
 * The `steady-service` rule for a system that declares no limits. The limits are derived from the run's first election
 * instead. A finding is only a warning, because the system has not promised to serve while a minority is down.
 */
export function measuredSteadyService(
  health: HealthTracker,
  leaderships: LeaderTracker,
  options: Omit<SteadyServiceOptions, 'electionMs'>,
): ProgressRule {
  const create = () => {
    const { electionUs } = leaderships;
    const limits = { electionMs: msFromUs(electionUs), backsOff: true };
    return { electionUs, rule: steadyService(health, { ...options, ...limits }) };
  };
  let judging = create();
  return {
    name: judging.rule.name,
    reads: 'history',
    class: 'liveness',
    observe(event: RunEvent) {
      if (event.kind === 'phase' && event.phase === 'load') judging = create();
      judging.rule.observe(event);
    },
    conclude(): CheckResult {
      const result = judging.rule.conclude();
      if (result.verdict === 'valid') return result;
      const found = result.anomalies[0]?.title;
      const measured = `Assay estimated the time limits from a measured election of ${formatDuration(judging.electionUs)}`;
      const summary = `Suspicious: ${found}. ${measured}. Declare \`electionMs\` in the adapter to make this a violation.`;
      const said =
        found === undefined ? ({ caveat: 'not-judged' } as const) : ({ caveat: 'warning', summary } as const);
      return { ...result, verdict: 'valid', ...allMarked(result, 'no-promise'), ...said };
    },
  };
}
