import { type CheckResult, LIKELY_CAUSE } from '../../core/contracts/checker.js';
import type { FaultEvent } from '../../core/history/events.js';
import type { Micros } from '../../core/kernel/units.js';
import { provenAtUs } from '../../results/verdict/findings.js';
import type { RunPlan } from '../plan/plan-run.js';

/** Names a fault that the system is known not to survive, if the user injected it and clients then saw a violation. */
export class LikelyCause {
  private first: { readonly timeUs: Micros; readonly blame: string } | undefined;

  constructor(private readonly plan: Pick<RunPlan, 'system' | 'systemOptions'>) {}

  observe({ fault, timeUs, beganUs = timeUs }: FaultEvent): void {
    if (this.first) return;
    const blame = this.plan.system.mayFailUnder?.(this.plan.systemOptions)[fault.kind]?.blame;
    if (blame !== undefined) this.first = { timeUs: beganUs, blame };
  }

  addTo(checks: CheckResult[]): CheckResult[] {
    const { first } = this;
    const seen = checks.flatMap(({ anomalies }) => anomalies).filter(({ operations }) => operations.length > 0);
    if (!first || seen.some((anomaly) => provenAtUs(anomaly) < first.timeUs)) return checks;
    const blamed = checks.find(
      ({ verdict, anomalies }) => verdict === 'invalid' && anomalies.some((each) => seen.includes(each)),
    );
    return checks.map((check) =>
      check === blamed ? { ...check, facts: { ...check.facts, [LIKELY_CAUSE]: first.blame } } : check,
    );
  }
}
