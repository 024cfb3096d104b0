import type { DataFile } from '../../core/contracts/server-logs.js';
import type { Excuse } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, msFromUs, usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { ClusterOptions } from '../cluster.js';
import { CrashReports, companionCrashListeners } from '../crashes/crash-reports.js';
import type { LogLine } from '../crashes/log-line.js';
import type { CrashContext } from '../crashes/rule.js';
import type { NodeContainer } from './containers/node-container.js';
import type { UnexpectedExit } from './containers/server-process.js';

/** Reports the servers in containers that ended or panicked by themselves. The engine tells times by its own clock. */
export class ContainerCrashes {
  private readonly reports: ReadonlyMap<NodeId, CrashReports>;
  /** The start of the run, by the harness's wall clock. */
  private readonly originMs: number;

  /** @param engineAheadMs how far the engine's wall clock is ahead of the harness's */
  constructor(
    options: Pick<ClusterOptions, 'nodes' | 'onCrash' | 'onNote' | 'system'>,
    private readonly companions: readonly NodeId[],
    private readonly clock: Clock,
    private readonly engineAheadMs: number,
  ) {
    const listenersOf = (id: NodeId) => (companions.includes(id) ? companionCrashListeners(options) : options);
    this.reports = new Map(
      [...options.nodes, ...companions].map((id) => [id, new CrashReports(id, listenersOf(id), options.system)]),
    );
    this.originMs = clock.wallMs() - msFromUs(clock.nowUs());
  }

  ended(
    { id }: NodeContainer,
    end: Pick<UnexpectedExit, 'startedMs' | 'endedMs' | 'exitCode'>,
    log: readonly LogLine[],
    situation: CrashContext,
  ): Excuse | undefined {
    const own = this.timed(log.filter(({ wallMs }) => wallMs >= end.startedMs + this.engineAheadMs));
    const reports = this.reports.get(id);
    const finding = reports?.ofEnd(own, this.onAxis(end.endedMs), { kind: 'exited', code: end.exitCode }, situation);
    if (finding) reports?.report(finding);
    return finding?.excuse;
  }

  /** Judges a companion's command, which has just ended. Its container goes on. */
  async commandFailed(
    companion: NodeContainer,
    { startedMs, exitCode }: Pick<UnexpectedExit, 'startedMs' | 'exitCode'>,
    ofEnd: Partial<CrashContext>,
  ): Promise<Excuse | undefined> {
    const endedMs = this.clock.wallMs() + this.engineAheadMs;
    const log = await companion.log().catch(() => []);
    return this.ended(companion, { startedMs, endedMs, exitCode }, log, {
      ...ofEnd,
      isCompanion: true,
      hasAnswered: true,
      machine: {},
    });
  }

  /**
   * Searches a server's whole log for the panics that ended no process.
   *
   * @param stoppingUs when the run began to stop its servers
   */
  examine(
    node: NodeContainer,
    log: readonly LogLine[],
    stoppingUs: Micros,
    { hasAnswered, isCompanion = false }: CrashContext,
  ): void {
    const situationAt = (timeUs: Micros): CrashContext => ({
      ...node.troubleAt(this.originMs + msFromUs(timeUs)),
      isStopping: timeUs >= stoppingUs || node.process.wasTerminated(this.originMs + msFromUs(timeUs)),
      isCompanion: isCompanion || this.companions.includes(node.id),
      hasAnswered,
      machine: {},
    });
    const reports = this.reports.get(node.id);
    const startsMs = [0, ...node.process.startsMs.slice(1).map((startMs) => startMs + this.engineAheadMs)];
    for (const [at, fromMs] of startsMs.entries()) {
      const toMs = startsMs[at + 1] ?? Number.POSITIVE_INFINITY;
      const own = this.timed(log.filter(({ wallMs }) => fromMs <= wallMs && wallMs < toMs));
      for (const finding of reports?.ofLog(own, situationAt) ?? []) reports?.report(finding);
    }
  }

  /** Searches the adapter's `logFiles`. */
  examineFiles(node: NodeContainer, files: readonly DataFile[], stoppingUs: Micros): void {
    const disk = node.diskTroubleBetween(0, Number.POSITIVE_INFINITY);
    for (const { bytes } of files) this.reports.get(node.id)?.reportLogFile(bytes, stoppingUs, disk);
  }

  private timed(log: readonly LogLine[]): { text: string; timeUs: Micros }[] {
    return log.map(({ text, wallMs }) => ({ text, timeUs: this.onAxis(wallMs) }));
  }

  private onAxis(engineWallMs: number): Micros {
    return usFromMs(engineWallMs - this.engineAheadMs - this.originMs);
  }
}
