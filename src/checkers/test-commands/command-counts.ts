import { runsAfterFaults, runsDuringFaults, TEST_COMMAND_F } from '../../core/contracts/test-commands.js';
import type { ProcessId, RunEvent } from '../../core/history/events.js';
import { Timeline } from '../../core/history/timeline.js';
import { enumerated, grouped } from '../../core/kernel/count.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, msFromUs } from '../../core/kernel/units.js';
import type { LoadEvidence } from '../evidence/evidence.js';
import { type AnswerSight, OwnWorkloadEvidence } from './own-workload.js';

/** What became of one command, in a run or in a campaign. */
interface CommandCount {
  started: number;
  succeeded: number;
  /** The kinds of the confirmed faults that were in force while it ran. */
  faults: string[];
  longestMs: number;
}

/** By `TEMPLATE/FILE`, also for commands that never started. */
export type CommandCounts = Record<string, CommandCount>;

/** Counts a run's test commands, and says whether they are evidence enough. */
export class CommandCounter implements LoadEvidence {
  private readonly all = new Map<string, CommandCount>();
  private readonly running = new Map<ProcessId, { readonly count: CommandCount; readonly startUs: Micros }>();
  private readonly timeline = new Timeline();
  /** What the run could not do, in sentences. */
  readonly omissions: string[] = [];
  private own: OwnWorkloadEvidence | undefined;
  private hasAssertions = false;

  get warnings(): string[] {
    return this.own?.warnings(this.hasAssertions) ?? this.omissions;
  }

  get lastingLack(): string | undefined {
    return this.own?.isIdle ? 'a workload' : undefined;
  }

  /** Call it after the set-up, if the machines have no commands. */
  expectOwnWorkload(sight: AnswerSight, companions: readonly string[]): OwnWorkloadEvidence {
    this.own = new OwnWorkloadEvidence(sight, companions);
    return this.own;
  }

  /** Names the commands that the machines have. */
  expect(names: readonly string[]): void {
    for (const name of names) this.countOf(name);
  }

  get counts(): CommandCounts {
    return Object.fromEntries(this.all);
  }

  observe(event: RunEvent): void {
    this.hasAssertions ||= event.kind === 'assertion';
    this.own?.observe(event);
    if (event.kind === 'fault') this.timeline.observe(event);
    else if (!('process' in event) || event.f !== TEST_COMMAND_F) return;
    else if (event.kind === 'invoke') {
      const count = this.countOf(event.key ?? '');
      count.started++;
      this.running.set(event.process, { count, startUs: event.timeUs });
    } else {
      const { count, startUs } = this.running.get(event.process) ?? {};
      this.running.delete(event.process);
      if (count && event.kind === 'ok') count.succeeded++;
      if (count) count.longestMs = Math.max(count.longestMs, Math.ceil(msFromUs(event.timeUs - (startUs ?? 0))));
    }
    const kinds = this.timeline.inForce.flatMap(({ inject, fault }) => (inject.probe.confirmed ? fault.kind : []));
    for (const { count } of this.running.values()) count.faults = [...new Set([...count.faults, ...kinds])].sort();
  }

  unknownReasons(hasNemeses: boolean): string[] {
    if (this.own) return this.own.unknownReasons();
    const all = [...this.all];
    // `eventually_` kills the drivers, and then speaks for them.
    if (!all.some(([name, { succeeded }]) => succeeded > 0 && (runsDuringFaults(name) || runsAfterFaults(name))))
      return ['no driver command exited with 0, and neither did any command that ran after the drivers'];
    const hasMet = all.some(([, { faults }]) => faults.length > 0);
    return hasNemeses && !hasMet ? ['no fault was injected while a driver command ran'] : [];
  }

  describe(): string {
    return this.own?.describe() ?? describeCommands(this.counts);
  }

  private countOf(name: string): CommandCount {
    return getOrAdd(this.all, name, () => ({ started: 0, succeeded: 0, faults: [], longestMs: 0 }));
  }
}

/** "main/parallel_driver_a 12 times under cut and kill; main/finally_b once. Never run: other/first_c" */
export function describeCommands(counts: CommandCounts): string {
  const times = (number: number) => (number === 1 ? 'once' : `${grouped(number)} times`);
  const all = Object.entries(counts);
  const ran = all
    .filter(([, { started }]) => started > 0)
    .map(([name, { started, succeeded, faults }]) => {
      const under =
        faults.length > 0 ? ` under ${enumerated(faults)}` : runsDuringFaults(name) ? ' without faults' : '';
      const others = succeeded < started ? ` (${grouped(succeeded)} exited with 0)` : '';
      return `${name} ${times(started)}${under}${others}`;
    });
  const never = all.filter(([, { started }]) => started === 0).map(([name]) => name);
  return `${ran.join('; ') || 'no command'}${never.length > 0 ? `. Never run: ${never.join(', ')}` : ''}`;
}

export function sumOfCommands(parts: readonly (CommandCounts | undefined)[]): CommandCounts {
  const sum: CommandCounts = {};
  for (const [name, count] of parts.flatMap((part) => Object.entries(part ?? {}))) {
    const { started = 0, succeeded = 0, faults = [], longestMs = 0 } = sum[name] ?? {};
    sum[name] = {
      started: started + count.started,
      succeeded: succeeded + count.succeeded,
      faults: [...new Set([...faults, ...count.faults])].sort(),
      longestMs: Math.max(longestMs, count.longestMs),
    };
  }
  return sum;
}
