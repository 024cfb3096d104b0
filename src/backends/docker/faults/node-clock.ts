import { setTimeout as wait } from 'node:timers/promises';
import { z } from 'zod';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { InjectedFault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { Requests } from '../../../core/ports/requests.js';
import type { TimeoutContext } from '../../patience.js';
import type { NodeContainer } from '../containers/node-container.js';
import { injectAsListEntry } from './list-entry-fault.js';
import { retryProbe } from './retry-probe.js';

/** docker/wall-clock.c reads the wall clock's offset from this file, and notices a change within 10 ms. */
const OFFSET_FOLDER = '/assay/clock';
const OFFSET_FILE = 'offset';

/** Largest accepted error of a jump: a busy machine delays the reading of a clock. */
const JUMP_TOLERANCE_MS = 200;

/** The clocks in a hosted node's status; see src/consensus/node/README.md. */
const clockSchema = z.object({
  clock: z.object({ localUs: z.number(), monotonicUs: z.number(), machineUs: z.number() }),
});
type Clocks = z.output<typeof clockSchema>['clock'];
/** The clock that docker/sidecar.mjs reports. */
const machineClockSchema = z.object({ wallMs: z.number() });

/** All clock faults in force on one node. Jumps add up, rates multiply. */
export class NodeClockFaults {
  private readonly jumps = new Map<symbol, number>();
  private readonly rates = new Map<symbol, number>();

  constructor(
    private readonly node: NodeContainer,
    /** Requests to the server. */
    private readonly requests: Requests,
    /** Requests to the sidecar, whose clock is never faulty. */
    private readonly sidecar: Requests,
    private readonly waiting: TimeoutContext,
  ) {}

  get id(): NodeId {
    return this.node.id;
  }

  private get offsetMs(): number {
    return [...this.jumps.values()].reduce((sum, byMs) => sum + byMs, 0);
  }

  private get rate(): number {
    return [...this.rates.values()].reduce((product, rate) => product * rate, 1);
  }

  jump(byMs: number): Promise<InjectedFault> {
    return injectAsListEntry(this.jumps, byMs, () => this.applyOffset());
  }

  skew(rate: number): Promise<InjectedFault> {
    return injectAsListEntry(this.rates, rate, () => this.applyRate());
  }

  /** Sets the rate again after a restart, which resets it to 1. The wall clock's offset is in a file and survives. */
  async afterStart(): Promise<void> {
    if (this.rate !== 1) await this.setRate();
  }

  private async applyOffset(): Promise<ProbeResult> {
    const { whyNoLibraries } = this.node;
    if (whyNoLibraries !== undefined) return { confirmed: false, detail: `${this.id}: ${whyNoLibraries}` };
    return await retryProbe(this.node, this.waiting, () => this.tryOffset());
  }

  private async tryOffset(): Promise<ProbeResult> {
    const seconds = (this.offsetMs / 1000).toFixed(3);
    const text = this.offsetMs < 0 ? seconds : `+${seconds}`;
    if ((await this.node.processState()) !== 'running') {
      await this.node.putFile(OFFSET_FOLDER, OFFSET_FILE, `${text}\n`);
      return { confirmed: true, detail: `${this.id} does not run; its wall clock will be off by ${text} s afterwards` };
    }
    // Write a temporary file and rename it, so that the server never reads half a file.
    const file = `${OFFSET_FOLDER}/${OFFSET_FILE}`;
    const { exitCode, output } = await this.node.runScript(`echo '${text}' >${file}.new && mv ${file}.new ${file}`);
    if (exitCode !== 0) return { confirmed: false, detail: `${this.id}: ${output.trim()}` };
    const wall = await this.readWall();
    if (!wall) return { confirmed: false, detail: `${this.id} does not report its wall clock` };
    const offMs = Math.round(wall.offMs);
    return {
      confirmed: Math.abs(offMs - this.offsetMs) <= wall.errorMs + JUMP_TOLERANCE_MS,
      detail: `${this.id}: ${wall.source} is off by ${offMs} ms`,
    };
  }

  /**
   * The offset of the server's wall clock from its machine's clock, which may differ from the harness's. The reading
   * comes from the server's status if that reports the clock, otherwise from `date` run in the server's container and
   * environment.
   */
  private async readWall(): Promise<{ offMs: number; errorMs: number; source: string } | undefined> {
    let beganMs = await this.readMachineWall();
    let source = 'its own wall clock';
    let wallMs = await this.readClocks().then((clocks) => clocks && clocks.localUs / 1000);
    if (wallMs === undefined) {
      beganMs = await this.readMachineWall();
      source = 'the wall clock in its container';
      const { exitCode, output } = await this.node.runScript('date +%s%3N');
      if (exitCode !== 0) return undefined;
      wallMs = Number(output.trim());
    }
    const endedMs = await this.readMachineWall();
    if (beganMs === undefined || endedMs === undefined) return undefined;
    return { offMs: wallMs - (beganMs + endedMs) / 2, errorMs: (endedMs - beganMs) / 2, source };
  }

  private async readMachineWall(): Promise<number | undefined> {
    const reply = await this.sidecar.request(this.id, { method: 'GET', path: '/clock', timeoutMs: 2000 });
    const parsed = reply.kind === 'answered' ? machineClockSchema.safeParse(reply.body) : undefined;
    return parsed?.data?.wallMs;
  }

  private applyRate(): Promise<ProbeResult> {
    return retryProbe(this.node, this.waiting, () => this.tryRate());
  }

  private async tryRate(): Promise<ProbeResult> {
    const { rate } = this;
    const state = await this.node.processState();
    if (state !== 'running' || this.node.isSpoilt) {
      // The rate cannot be measured now. Only rate 1 counts as confirmed, because a restarted process begins at that
      // rate; `afterStart` sets any other. A paused process keeps its old rate, so it is never confirmed.
      const confirmed = state !== 'paused' && rate === 1;
      return { confirmed, detail: `${this.id} is ${state}; its clock will run at rate ${rate}` };
    }
    const refusal = await this.setRate();
    if (refusal !== undefined) return { confirmed: false, detail: refusal };
    const before = await this.readClocks();
    await wait(300);
    const after = await this.readClocks();
    if (!before || !after) return { confirmed: false, detail: `${this.id} does not report its clock` };
    const measured = (after.monotonicUs - before.monotonicUs) / (after.machineUs - before.machineUs);
    const confirmed = Math.abs(measured - rate) <= 0.05 * rate;
    return { confirmed, detail: `${this.id}: clock runs at rate ${measured.toFixed(3)}` };
  }

  /** Sets the rate. Returns undefined if that worked, otherwise the error. */
  private async setRate(): Promise<string | undefined> {
    const body = { rate: this.rate };
    const reply = await this.requests.request(this.id, {
      method: 'POST',
      path: '/faults/clock-rate',
      body,
      timeoutMs: 2000,
    });
    if (reply.kind !== 'answered') return `${this.id} did not answer when its clock rate was set: ${reply.error}`;
    return reply.status < 300 ? undefined : `${this.id} rejected the clock rate with status ${reply.status}`;
  }

  private async readClocks(): Promise<Clocks | undefined> {
    const reply = await this.requests.request(this.id, { method: 'GET', path: '/status', timeoutMs: 2000 });
    const parsed = reply.kind === 'answered' ? clockSchema.safeParse(reply.body) : undefined;
    return parsed?.data?.clock;
  }
}
