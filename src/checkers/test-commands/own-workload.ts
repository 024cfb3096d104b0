import type { RunEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';

export const OWN_WORKLOAD_LABEL = "the machines' own commands";

export type AnswerSight = 'each' | 'some' | 'none';

/** The evidence of a run without test commands. Assay sees no operations there, only signs that a workload runs. */
export class OwnWorkloadEvidence {
  private answers = 0;
  private hasFaultBegun = false;
  private isHealed = false;
  private hasSign = false;
  private hasSignSinceFault = false;

  /** @param sight whether {@link answered} is called for each answer, once for many, or never */
  constructor(
    private readonly sight: AnswerSight,
    private readonly companions: readonly string[],
  ) {}

  /** Whether the first answer is still to be seen. */
  get isAwaited(): boolean {
    if (this.sight === 'each') return this.answers === 0;
    // Real time is not worth a wait once there is another sign.
    return this.sight === 'some' && this.companions.length > 0 && !this.hasSign;
  }

  /** Whether the whole run had no sign, although it has waited for one. */
  get isIdle(): boolean {
    return this.sight !== 'none' && !this.hasSign;
  }

  /** Call it when a node writes to a companion. */
  answered(): void {
    this.answers++;
    this.sawSign();
  }

  observe(event: RunEvent): void {
    this.hasFaultBegun ||= event.kind === 'fault';
    this.isHealed ||= event.kind === 'phase' && event.phase === 'recovery';
    // A fault alone may make a server reach an assertion.
    if (event.kind === 'assertion' && (this.companions.length === 0 || this.companions.includes(event.node)))
      this.sawSign();
  }

  unknownReasons(): string[] {
    if (this.sight === 'none' || this.isSeen) return [];
    return [
      `there are no test commands, and no sign of a workload ${this.hasFaultBegun ? 'between the first fault and the last heal' : 'after the set-up'}: no node answered an auxiliary ` +
        'machine, and no auxiliary machine reached a new assertion. Keep the workload running and out of ' +
        '--services, or write a client: `assay new system NAME --compose FILE`',
    ];
  }

  warnings(hasAssertions: boolean): string[] {
    if (!hasAssertions)
      return ['There are no test commands, and no assertion came true, so only crashes were checked.'];
    return this.sight !== 'none' || this.isSeen
      ? []
      : ['There are no test commands, and without iptables Assay cannot see whether a workload runs.'];
  }

  describe(): string {
    return `${OWN_WORKLOAD_LABEL} as the workload${this.sight === 'each' ? `, with ${count(this.answers, 'answer')} from nodes` : ''}`;
  }

  private get isSeen(): boolean {
    return this.hasFaultBegun ? this.hasSignSinceFault : this.hasSign;
  }

  private sawSign(): void {
    this.hasSign = true;
    this.hasSignSinceFault ||= this.hasFaultBegun && !this.isHealed;
  }
}
