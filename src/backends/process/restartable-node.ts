import type { Exchange } from '../../core/contracts/program.js';
import { count } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { StopSignal } from '../../core/kernel/stop-signals.js';
import type { Micros } from '../../core/kernel/units.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import type { CrashReports } from '../crashes/crash-reports.js';
import { type CrashContext, isCleanStop } from '../crashes/rule.js';
import { exitsWithin, withForcedKills } from '../graceful-stop.js';
import type { OverloadFinding } from '../lines/findings.js';
import { oneAtATime } from '../one-at-a-time.js';
import { endOfLog } from './log-end.js';
import { NodeProcess, type NodeProcessContext, type ProcessEnd } from './node-process.js';
import type { TimedLine } from './streams/node-log.js';
import { continueTree, type SignalResult, stopTree, type TreeIdentity } from './tree/process-tree.js';

export interface RestartableNodeContext extends NodeProcessContext {
  readonly exchange: Exchange;
  readonly crashes: CrashReports;
  readonly stopSignal: StopSignal;
  readonly onNote: (text: string) => void;
}

/** One node across its restarts. Faults may overlap: the node runs only when none keeps it down or paused. */
export class RestartableNode {
  readonly id: NodeId;
  readonly findings: OverloadFinding[] = [];
  /** How its last process ended. */
  lastEnd: ProcessEnd | undefined;
  /** Whether any of its processes has written a line. */
  hasWritten = false;
  private process: NodeProcess | undefined;
  /** Resolves when the end of the last process has been dealt with. */
  private gone: Promise<void> = Promise.resolve();
  /** Serializes changes to the process. */
  private readonly inTurn = oneAtATime();
  private readonly faults = { down: 0, paused: 0 };
  private wantsProcess = true;
  private wasReady = false;
  private isStopped = false;

  constructor(readonly ports: RestartableNodeContext) {
    this.id = ports.node;
    ports.log.onForget = (lines, untilUs) => this.searchDropped(lines, untilUs);
  }

  get pid(): number | undefined {
    return this.process?.pid;
  }

  get isRunning(): boolean {
    return this.tree !== undefined && this.faults.paused === 0;
  }

  /** Undefined if it has no process. */
  get tree(): TreeIdentity | undefined {
    return this.process?.isAlive ? this.process.tree : undefined;
  }

  /** @returns false if it has no process */
  write(line: string, isRequest: boolean): boolean {
    if (!this.process?.isAlive) return false;
    this.process.input.add(line, isRequest);
    return true;
  }

  /** Starts a process if the node needs one and no fault keeps it down or paused, and waits until it is ready. */
  async start(): Promise<ProbeResult> {
    const process = await this.inTurn(async () => {
      if (!this.wantsProcess || this.faults.down + this.faults.paused > 0) return undefined;
      this.wantsProcess = false;
      const started = await NodeProcess.start(this.ports);
      this.process = started;
      this.gone = started.ended.then((end) => this.onEnd(started, end)).catch(this.ports.onError);
      return started;
    });
    if (!process) return { confirmed: true, detail: this.whyNoStart() };
    const { gone } = this;
    const probe = await Promise.race([this.ports.exchange.started(this.id), gone]);
    if (probe?.confirmed) {
      this.wasReady = true;
      return probe;
    }
    if (probe && process.isAlive) {
      return this.faults.paused > 0 ? { confirmed: true, detail: 'another fault has paused it' } : probe;
    }
    const { exitCode } = await process.ended;
    await gone;
    if (exitCode === undefined || Number.isFinite(process.stoppingUs))
      return { confirmed: true, detail: 'another fault keeps it down' };
    return { confirmed: false, detail: `ended with exit code ${exitCode}` };
  }

  /** @param graceMs how long the process may take to exit after its stop signal. Default: it gets only SIGKILL. */
  kill(graceMs?: number): Promise<ProbeResult> {
    this.faults.down++;
    return this.inTurn(async () => {
      const { process } = this;
      const wasAlive = process?.isAlive;
      const forced: NodeId[] = [];
      if (process?.isAlive && graceMs !== undefined) {
        process.terminate(this.ports.stopSignal);
        if (!(await exitsWithin(this.ports.clock, graceMs, () => process.isAlive && !this.isStopped)))
          forced.push(this.id);
      }
      process?.kill();
      await this.gone;
      if (!process || !wasAlive) return { confirmed: true, detail: 'it had no process' };
      const { survivors } = await process.ended;
      if (survivors.length > 0) return { confirmed: false, detail: `process ${survivors.join(', ')} is still there` };
      return withForcedKills({ confirmed: true, detail: `process ${process.pid} and its children are gone` }, forced);
    });
  }

  /** Stops the node permanently. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.kill();
  }

  /** Undoes one kill. */
  revive(): Promise<ProbeResult> {
    this.faults.down--;
    this.wantsProcess = true;
    return this.start();
  }

  pause(): Promise<ProbeResult> {
    this.faults.paused++;
    return this.inTurn(async () => {
      const { process } = this;
      if (!process?.isAlive) return { confirmed: true, detail: 'it has no process' };
      process.input.hold();
      return probeOf(await stopTree(process.tree), 'stopped');
    });
  }

  /** Undoes one pause. */
  async resume(requestsFirst: boolean): Promise<ProbeResult> {
    this.faults.paused--;
    const probe = await this.inTurn(async () => {
      const { process } = this;
      if (!process?.isAlive || this.faults.paused > 0) return undefined;
      process.input.release(requestsFirst);
      return probeOf(await continueTree(process.tree), 'resumed');
    });
    return probe ?? (await this.start());
  }

  private whyNoStart(): string {
    if (this.faults.down > 0) return 'another fault keeps it down';
    if (this.faults.paused > 0) return 'still paused by another fault';
    return this.tree ? 'it runs already' : 'stays down: its process had crashed before';
  }

  private onEnd(process: NodeProcess, end: ProcessEnd): void {
    const { crashes, log, onNote } = this.ports;
    this.lastEnd = end;
    this.hasWritten ||= process.output.lastLineUs !== undefined;
    // Unread input is only a warning if a fault killed the node: under faults, a correct node may be blocked for a
    // while. It makes the verdict `unknown` only at the end of the run.
    const mayBeBlocked = ({ kind }: OverloadFinding) => kind === 'unread' && !this.isStopped;
    for (const found of end.findings) {
      const logEnd = found.kind === 'unread' && this.wasReady ? endOfLog(log.lines(process.startedUs)) : '';
      this.findings.push({
        ...found,
        text: found.text + logEnd,
        makesUnknown: found.makesUnknown && !mayBeBlocked(found),
      });
    }
    if (end.survivors.length > 0) onNote(`process ${end.survivors.join(', ')} of ${this.id} could not be killed`);
    this.ports.exchange.ended(this.id);
    const lines = log.unforgottenLines(process.startedUs);
    const situationAt = (atUs: Micros) => this.situationOf(process, atUs);
    const { exitCode: code, timeUs } = end;
    const situation = situationAt(timeUs);
    const wasAsked =
      code === undefined || (situation.isStopping && isCleanStop({ kind: 'exited', code }, this.ports.stopSignal));
    const ofEnd = wasAsked ? [] : [crashes.ofEnd(lines, timeUs, { kind: 'exited', code }, situation)];
    for (const finding of [...crashes.ofLog(lines, situationAt), ...ofEnd]) crashes.report(finding);
  }

  /** The lines of earlier processes were searched when those ended. */
  private searchDropped(lines: readonly TimedLine[], untilUs: Micros): void {
    const { process, ports } = this;
    if (!process) return;
    const own = lines.filter(({ timeUs }) => timeUs >= process.startedUs);
    for (const finding of ports.crashes.ofLog(own, (atUs) => this.situationOf(process, atUs), untilUs))
      ports.crashes.report(finding);
  }

  private situationOf(process: NodeProcess, atUs: Micros): CrashContext {
    return { isStopping: atUs >= process.stoppingUs, hasAnswered: this.wasReady, machine: {} };
  }
}

function probeOf({ total, left }: SignalResult, effect: string): ProbeResult {
  const all = count(total, 'process', 'processes');
  return { confirmed: left.length === 0, detail: `${total - left.length} of ${all} ${effect}` };
}
