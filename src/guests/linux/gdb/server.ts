import { ReverseExecution } from './backward.js';
import type { Connection } from './connection.js';
import type { ReplayDriver, ReplayTask } from './driver.js';
import { parseResumption, runForward } from './forward.js';
import { type MoveContext, STOP_REASONS, type StopReason } from './halt.js';
import { hex, hexOfText, parseHexBytes, parseHexNumber } from './hex.js';
import type { ReplayPosition } from './position.js';
import { ReadOnlyPackets } from './read-only-packets.js';
import { writeRegister } from './registers.js';
import { gdbSignal, SIGNAL } from './signals.js';
import { breakpointAt, InsertedTraps } from './traps.js';

export interface GdbServerContext extends Pick<MoveContext, 'node' | 'time'> {
  /** Prints a line on Assay's own terminal. While the program stands still, gdb takes none. */
  note(line: string): void;
}

/** Serves one gdb, from a paused program on. */
export class GdbServer {
  private readonly trip: MoveContext;
  private readonly views: ReadOnlyPackets;
  private readonly backward: ReverseExecution;
  private readonly traps = new InsertedTraps();
  private passed: ReadonlySet<number> = new Set();
  private halt: StopReason = STOP_REASONS.plain;
  /** Where the user has first changed the program in this replay. */
  private change: { readonly position: ReplayPosition; readonly time: string; readonly replay: number } | undefined;

  constructor(
    private readonly connection: Connection,
    private readonly driver: ReplayDriver,
    private readonly surroundings: GdbServerContext,
  ) {
    const { node, time } = surroundings;
    const say = (line: string) => connection.send(`O${hexOfText(`${line}\n`)}`);
    this.trip = { driver, node, time, say, isInterrupted: () => connection.isInterrupted };
    this.views = new ReadOnlyPackets(this.trip);
    this.backward = new ReverseExecution(this.trip);
  }

  /** The time at which the user has ended the exact replay, if that has happened. */
  get changedAt(): string | undefined {
    return this.change?.time;
  }

  /** Ends when gdb leaves, or the run is over. Returns whether gdb has come at all. */
  *serve(): ReplayTask<boolean> {
    const { connection } = this;
    let hasCome = false;
    for (let packet = connection.receive(); packet !== undefined; packet = connection.receive()) {
      hasCome = true;
      if (/^(D|k|vKill)/.test(packet)) {
        connection.send('OK');
        break;
      }
      if (!/^(vCont;|b[cs]$)/.test(packet)) {
        connection.send(this.answer(packet));
        continue;
      }
      this.halt = yield* packet.startsWith('b') ? this.goBack(packet) : this.goOn(packet);
      this.views.selectPaused();
      if (this.halt === 'over') this.trip.say('The run is over.');
      connection.send(this.stopReply());
      if (this.halt === 'over') break;
    }
    return hasCome;
  }

  private stopReply(): string {
    const { halt, driver } = this;
    if (halt === 'over') return 'W00';
    return `T${hex(halt.signal, 2)}thread:${hex(driver.thread)};${halt.reason ? `${halt.reason};` : ''}`;
  }

  private answer(packet: string): string {
    const { inspector, thread: paused } = this.driver;
    const thread = this.views.threadFor('g');
    const [place = '', value] = packet.slice(1).split(/[:=]/);
    if (packet === '?') return this.stopReply();
    if (packet.startsWith('QPassSignals:')) {
      this.passed = new Set(value?.split(';').map(parseHexNumber));
      return 'OK';
    }
    switch (packet.charAt(0)) {
      case 'Z':
      case 'z': {
        const outcome = this.traps.change(packet, (address) => breakpointAt(inspector, paused, address));
        if (outcome === 'full') this.surroundings.note('Assay can watch two aligned words of 8 bytes at a time.');
        return { done: 'OK', unknown: '', full: 'E01' }[outcome];
      }
      case 'M': {
        const order = { thread: paused, address: parseHexNumber(place), bytes: parseHexBytes(value) };
        const isWritten = Number.isSafeInteger(order.address) && inspector.see('writeMemory', order).length > 0;
        return isWritten ? this.changed() : 'E01';
      }
      case 'P':
        return writeRegister(inspector, thread, parseHexNumber(place), parseHexBytes(value))
          ? this.changed()
          : 'E.the thread is in a system call: step out of it first';
      default:
        return this.views.answer(packet);
    }
  }

  private changed(): string {
    const { driver, surroundings } = this;
    if (!this.change) {
      const [node, time] = [surroundings.node, surroundings.time()];
      surroundings.note(
        `You have changed ${node}, so the replay is no longer exact. Running backwards undoes your change.`,
      );
      this.change = { position: driver.position, time, replay: driver.replays };
    }
    return 'OK';
  }

  private goOn(packet: string): ReplayTask<StopReason> {
    const { trip, driver, halt, passed } = this;
    const resumption = parseResumption(packet, this.views.threadFor('c'));
    const { signal } = resumption;
    const due = driver.signal && gdbSignal(driver.signal);
    const isChanged = this.change !== undefined;
    const isRefused = signal === SIGNAL.none ? !isChanged && halt !== 'over' && halt.signal === due : true;
    if (signal !== due && isRefused)
      trip.say(`${trip.node} receives only the signals of the replayed run, so gdb cannot send it a signal.`);
    return runForward(trip, { ...resumption, traps: this.traps.all, passed, isChanged });
  }

  private *goBack(packet: string): ReplayTask<StopReason> {
    const { backward, driver, change, trip } = this;
    const from = change?.position ?? driver.position;
    const traps = this.traps.all;
    const thread = change ? (from.move?.thread ?? 0) : this.views.threadFor('c');
    const halt = yield* packet === 'bc' ? backward.toHit(from, traps) : backward.oneStep(from, thread, traps);
    if (change && change.replay !== driver.replays) {
      trip.say(`Assay has undone your change at ${change.time}, and the replay is exact again.`);
      this.change = undefined;
    }
    return halt;
  }
}
