import { setTimeout as wait } from 'node:timers/promises';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Fault, InjectedFault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { Requests } from '../../../core/ports/requests.js';
import type { TimeoutContext } from '../../patience.js';
import type { NodeContainer } from '../containers/node-container.js';
import { DISK_FAULTS_FILE, DISK_REPORT_FILE } from '../containers/own-disk.js';
import type { ProcessFaultsOptions } from './process-faults.js';
import { retryProbe } from './retry-probe.js';

export type DiskFault = Extract<Fault, { kind: 'disk-full' | 'disk-slow' | 'disk-unreadable' | 'bit-flip' }>;

/** docker/slow-disk.c reads the delay of each sync from this file in `/assay`, in milliseconds. */
const DELAY_FILE = 'sync-delay';
/**
 * A script that prints how long each of three syncs takes, in milliseconds. It clears LD_PRELOAD to read the machine's
 * clock, because the server's wall clock may jump.
 */
const TIME_SYNCS = `now() { LD_PRELOAD= date +%s%3N; }
for sync in 1 2 3; do began=$(now); sync -d /assay/${DELAY_FILE}; echo $(($(now) - began)); done`;

/** Time in which a starting server's disk must be mounted, also on a busy machine. */
const REPORT_TIMEOUT_MS = 30_000;
/** How long to wait for the reaction of a server that restarts on a damaged disk. */
const REACTION_TIMEOUT_MS = 10_000;
const LOOK_AGAIN_MS = 100;

export interface NodeDiskContext
  extends TimeoutContext,
    Pick<ProcessFaultsOptions, 'random' | 'onDown' | 'untilServing' | 'answers'> {
  readonly requests: Requests;
  /** Files in which a bit may be flipped. */
  readonly checksummedFiles: string | undefined;
  /** Waits until the node answers, unless another fault keeps it down or paused. */
  readonly probeServing: (node: NodeId) => Promise<ProbeResult>;
}

/** All disk faults in force on one node. */
export class NodeDiskFaults {
  private readonly delays = new Map<symbol, number>();
  /** Each total delay that was written to the node, in order. */
  private readonly totalsMs: number[] = [];
  /** The latest write of the delay. Writes go one after the other, so that the last one stays. */
  private written: Promise<void> = Promise.resolve();
  /** The faults that damage the disk, each as its line in the fault file that `docker/own-disk` reads. */
  private readonly spoilt = new Map<symbol, string>();

  constructor(
    private readonly node: NodeContainer,
    private readonly ports: NodeDiskContext,
  ) {}

  private get id(): NodeId {
    return this.node.id;
  }

  async inject(fault: DiskFault): Promise<InjectedFault> {
    const token = Symbol(fault.kind);
    const undo = (): Promise<ProbeResult> => this.undo(token);
    switch (fault.kind) {
      case 'disk-slow':
        this.delays.set(token, fault.byMs);
        return { undo, probe: await this.applyDelay() };
      case 'disk-full':
        return { undo, probe: await this.fill(token) };
      case 'disk-unreadable':
        return { undo, probe: await this.restartSpoilt(token, 'unreadable', /denied/) };
      case 'bit-flip': {
        const seed = this.ports.random.int(0, 0x7fff_ffff);
        return {
          undo,
          probe: await this.restartSpoilt(token, `flip ${seed} ${this.ports.checksummedFiles}`, /is flipped/),
        };
      }
    }
  }

  private async undo(token: symbol): Promise<ProbeResult> {
    const byMs = this.delays.get(token);
    if (byMs === undefined) return await this.repair(token);
    this.delays.delete(token);
    return await this.applyDelay(byMs);
  }

  /** @param lessMs how much the delay has just decreased; absent if it has increased */
  private async applyDelay(lessMs?: number): Promise<ProbeResult> {
    const { whyNoLibraries } = this.node;
    if (whyNoLibraries !== undefined) return { confirmed: false, detail: `${this.id}: ${whyNoLibraries}` };
    const { totalsMs } = this;
    const delayMs = [...this.delays.values()].reduce((sum, byMs) => sum + byMs, 0);
    totalsMs.push(delayMs);
    const write = () => this.node.putFile('/assay', DELAY_FILE, `${delayMs}\n`);
    this.written = this.written.then(write, write);
    await this.written;
    // Never extend the probe's timeout for other faults: if the server is down or paused, the probe succeeds without
    // measuring.
    return await retryProbe({ isHindered: false }, this.ports, async () => {
      const first = totalsMs.length - 1;
      await this.written;
      const state = await this.node.processState();
      if (state !== 'running') {
        return { confirmed: true, detail: `${this.id} is ${state}; each sync will take ${delayMs} ms longer` };
      }
      const { exitCode, output } = await this.node.runScript(TIME_SYNCS);
      if (exitCode !== 0) return { confirmed: false, detail: `${this.id}: ${output.trim()}` };
      const fastestMs = Math.min(...output.trim().split('\n').map(Number));
      // Other faults may have begun or ended meanwhile, so accept each delay that a sync may have met.
      const metMs = totalsMs.slice(first);
      return {
        confirmed: fastestMs >= Math.min(...metMs) && (lessMs === undefined || fastestMs < Math.max(...metMs) + lessMs),
        detail: `${this.id}: a sync takes ${fastestMs} ms`,
      };
    });
  }

  /** Fills the disk while the server runs. */
  private async fill(token: symbol): Promise<ProbeResult> {
    await this.spoil(token, 'full');
    let hasBegun = false;
    return await retryProbe(this.node, this.ports, async () => {
      const state = await this.node.processState();
      if (state === 'stopped') {
        const detail = hasBegun ? 'ended when its disk was full' : 'is stopped; its disk will be full';
        return { confirmed: true, detail: `${this.id} ${detail}` };
      }
      hasBegun = true;
      const { output } = await this.node.onOwnDisk('fill');
      return { confirmed: /No space left/.test(output), detail: `${this.id}: ${output.trim()}` };
    });
  }

  /** Restarts the server, with `docker/own-disk` damaging its disk just before the start. */
  private async restartSpoilt(token: symbol, line: string, effect: RegExp): Promise<ProbeResult> {
    const hold = await this.node.hold('down');
    this.ports.onDown(this.id);
    await this.spoil(token, line);
    await this.node.release(hold);
    const report = await this.report();
    if (report === undefined) return { confirmed: true, detail: `${this.id} is held by another fault` };
    if (!effect.test(report)) return { confirmed: false, detail: `${this.id}: ${report}` };
    return { confirmed: true, detail: `${this.id}: ${report}; ${await this.reaction()}` };
  }

  /** Restores the disk and restarts the server, which may have exited when it could not write. */
  private async repair(token: symbol): Promise<ProbeResult> {
    const { node, id } = this;
    const hold = await node.hold('down');
    this.ports.onDown(id);
    this.spoilt.delete(token);
    await this.writeFaults();
    this.tellTrouble();
    await node.release(hold);
    const serving = await this.ports.probeServing(id);
    if (!serving.confirmed || node.isSpoilt) return serving;
    const report = await this.report();
    if (report === undefined) return serving;
    return { confirmed: /a write succeeds/.test(report), detail: `${serving.detail}; ${report}` };
  }

  private async spoil(token: symbol, line: string): Promise<void> {
    this.spoilt.set(token, line);
    this.tellTrouble();
    await this.writeFaults();
  }

  private tellTrouble(): void {
    const lines = [...this.spoilt.values()];
    const disk = lines.every((line) => line === 'full') ? 'full' : 'damaged';
    this.node.setTrouble({ disk: lines.length > 0 ? disk : undefined });
  }

  private async writeFaults(): Promise<void> {
    await this.node.putFile('/assay', DISK_FAULTS_FILE, [...this.spoilt.values(), ''].join('\n'));
    await this.node.putFile('/assay', DISK_REPORT_FILE, '');
  }

  /** What `docker/own-disk` measured at the latest start. Undefined if another fault keeps the server from starting. */
  private async report(): Promise<string | undefined> {
    const untilMs = performance.now() + REPORT_TIMEOUT_MS;
    while (performance.now() < untilMs) {
      const text = await this.node.readText(`/assay/${DISK_REPORT_FILE}`);
      if (text !== '') return text.trim().split('\n').join('; ');
      if (this.node.isHeld('down') || this.node.isHeld('paused')) return undefined;
      await wait(LOOK_AGAIN_MS);
    }
    return 'its disk was not mounted in time';
  }

  /**
   * Describes how the restarted server reacts to its damaged disk. It may even serve clients, if it has not noticed the
   * damage.
   */
  private async reaction(): Promise<string> {
    const untilMs = performance.now() + REACTION_TIMEOUT_MS;
    while (performance.now() < untilMs) {
      if ((await this.node.processState()) === 'stopped') return 'the server has ended';
      const reply = await this.ports.requests.request(this.id, { method: 'GET', path: '/status', timeoutMs: 500 });
      const reason = reply.kind === 'answered' && reply.status === 503 ? reasonIn(reply.body) : undefined;
      if (reason !== undefined) return reason;
      if (await this.ports.answers(this.id)) {
        await this.ports.untilServing(this.id);
        return 'the server serves nevertheless';
      }
      await wait(LOOK_AGAIN_MS);
    }
    return 'the server does not answer';
  }
}

/** The reason that one of Assay's own nodes gives for refusing to serve. */
function reasonIn(body: unknown): string | undefined {
  if (typeof body !== 'object' || body === null || !('error' in body)) return undefined;
  const error = String(body.error);
  return error.includes('refuses') ? error : undefined;
}
