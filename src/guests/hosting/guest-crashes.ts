import type { ClusterOptions } from '../../backends/cluster.js';
import { type CrashFinding, CrashReports, mayReportCrash } from '../../backends/crashes/crash-reports.js';
import { type Crash, type CrashContext, SHUTDOWN_GRACE_US, type UnexpectedEnd } from '../../backends/crashes/rule.js';
import type { World } from '../../backends/sim/world.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { SimulatorLimitation } from '../guest.js';
import type { SimulatorCaveats } from './caveats.js';
import type { GuestLog } from './guest-log.js';
import { simulatorLimitError } from './limit-error.js';

/** How many of the last lines may tell why a process ended. It is enough for the stacks of all goroutines. */
const LAST_WORDS = 2000;

/** After a failed assertion, Ceph prints its last 10,000 events, twice. */
const LAST_DUMP = 30_000;

interface Watched {
  readonly id: NodeId;
  readonly log: GuestLog;
  readonly caveats: SimulatorCaveats;
  situation(): CrashContext;
  /** The limit of the simulator that these lines tell of. `cause` is the line in which the process says why it fails. */
  limitIn(cause: string, lastWords?: readonly string[], mayEnd?: boolean): SimulatorLimitation | undefined;
}

/** Watches the processes of one guest for ends and panics. */
export class GuestCrashes {
  private readonly reports: CrashReports;
  private startedUs: Micros = 0;
  /** When the process logged what may be a panic that is not yet judged. */
  private suspects: { readonly timeUs: Micros; readonly situation: CrashContext }[] = [];
  private isWaiting = false;

  constructor(
    private readonly world: World,
    private readonly node: Watched,
    private readonly options: Pick<ClusterOptions, 'onCrash' | 'onNote' | 'system'>,
  ) {
    this.reports = new CrashReports(node.id, options, options.system);
  }

  started(): void {
    this.startedUs = this.world.nowUs;
  }

  logged(text: string): void {
    if (this.suspects.at(-1)?.timeUs === this.world.nowUs || !mayReportCrash(text, this.options.system)) return;
    this.suspects.push({ timeUs: this.world.nowUs, situation: this.node.situation() });
    this.wait();
  }

  /** Reports the panics that the process has survived. Call it when a fault or the run stops the process. */
  examine(untilUs = Number.POSITIVE_INFINITY): void {
    const { suspects, node, world } = this;
    const [first] = suspects;
    if (!first) return;
    this.suspects = suspects.filter(({ timeUs }) => timeUs > untilUs);
    const log = node.log.since(Math.max(this.startedUs, first.timeUs - SHUTDOWN_GRACE_US));
    const situationAt = (atUs: Micros) => (suspects.find(({ timeUs }) => timeUs >= atUs) ?? first).situation;
    for (const finding of this.reports.ofLog(log, situationAt, untilUs)) {
      const limit = finding.excuse === 'unclassified' ? undefined : node.limitIn(finding.crash.reason ?? '');
      if (!limit) this.report(finding);
      // The caller may be a fault, which must not get the error.
      else world.at(world.nowUs, { happen: () => this.meet(limit) });
    }
  }

  /**
   * Judges a process that has ended by itself.
   *
   * @param bury releases the process
   * @throws AssayError `unsupported` if a limit of the simulator has ended it
   */
  ended(end: UnexpectedEnd, bury: () => void, ofEnd: Partial<CrashContext> = {}): CrashFinding {
    const { node, world, suspects } = this;
    const situation = { ...node.situation(), ...ofEnd };
    this.forget();
    bury();
    const closing = node.log.since(Math.max(this.startedUs, world.nowUs - SHUTDOWN_GRACE_US), LAST_DUMP);
    const log = closing.length > LAST_WORDS ? closing : node.log.since(this.startedUs, LAST_WORDS);
    const finding = this.reports.ofEnd(log, world.nowUs, end, situation);
    const lastWords = node.log.tail(LAST_WORDS, this.startedUs);
    const limit = node.limitIn(
      causeOf(finding.crash, lastWords),
      lastWords,
      finding.excuse === 'restarted' || situation.isCompanion,
    );
    if (limit) this.meet(limit);
    this.suspects = suspects;
    this.examine();
    this.report(finding);
    return finding;
  }

  /** Leaves the latest panics unjudged. They may come from a limit of the simulator. */
  forget(): void {
    this.suspects = [];
  }

  /** Judges a panic only after a while, because the process may be about to end. */
  private wait(): void {
    const { world } = this;
    const [first] = this.suspects;
    if (this.isWaiting || !first) return;
    this.isWaiting = true;
    world.at(Math.max(world.nowUs, first.timeUs + SHUTDOWN_GRACE_US) + SHUTDOWN_GRACE_US / 10, {
      happen: () => {
        this.isWaiting = false;
        this.examine(world.nowUs - SHUTDOWN_GRACE_US);
        this.wait();
      },
    });
  }

  private report(finding: CrashFinding): void {
    const { caveats } = this.node;
    caveats.ranUntil(finding.timeUs);
    this.reports.report(finding, caveats.suspectsAt(finding.timeUs));
  }

  private meet(limit: SimulatorLimitation): never {
    throw simulatorLimitError(this.node.id, { kind: 'unsupported', ...limit });
  }
}

/** The line in which a process has said why it ends, if any. Earlier lines may tell of troubles that it has coped with. */
function causeOf({ cause, reason }: Crash, log: readonly string[]): string {
  // The frames of a stack are indented.
  return cause === 'crash' ? '' : (reason ?? log.findLast((line) => /^\S/.test(line)) ?? '');
}
