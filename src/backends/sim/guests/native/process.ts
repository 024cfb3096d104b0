import { constants } from 'node:os';
import { invariant } from '../../../../core/kernel/errors.js';
import type { Guest, Halt, Kernel, Machine, Spawned } from '../guest.js';
import type { Build } from './build.js';
import type { Launch } from './launch.js';
import { Mirror } from './mirror.js';
import { numberOf, Sockets } from './sockets/sockets.js';
import { Supervisor } from './supervisor.js';
import { systemFiles } from './system-files.js';
import { joined, type Message, textsOf } from './wire.js';

/** The most bytes of stdin sent to the supervisor at once. */
const INPUT_BYTES = 2 ** 20;

/** The output number of the first spawned program. Numbers 1 and 2 are the main program's stdout and stderr. */
const FIRST_SPAWNED = 3;

const OUTGROWN: Halt = {
  kind: 'unsupported',
  what: 'wants a file of more than 256 MiB',
  wayOut: 'Let it use smaller segments or preallocate less.',
};

/**
 * A Linux program with its threads and children. The supervisor runs the program, and asks this class for the outcome
 * of its file and network calls.
 */
export class NativeProcess implements Guest {
  heldThread: number | undefined;
  private readonly kernel: Kernel;
  private readonly supervisor: Supervisor;
  private readonly mirror: Mirror;
  private readonly sockets: Sockets;
  private readonly spawned: Spawned[] = [];
  private hasUnreadInput = false;
  private isSupervised = true;

  constructor(
    build: Build,
    launch: Launch,
    private readonly machine: Machine,
  ) {
    const { kernel, name, random } = machine;
    invariant(kernel, () => "a Linux program runs only on the simulator's thread");
    const address = kernel.streams.addressOf(name) as string;
    this.kernel = kernel;
    this.supervisor = new Supervisor(build);
    const { wire } = this.supervisor;
    this.mirror = new Mirror(kernel.files, wire);
    this.sockets = new Sockets(kernel.streams, wire, address);
    this.mirror.restore();
    for (const file of Object.entries({ ...systemFiles(name, kernel.streams.addresses), ...launch.texts }))
      wire.send('PUT_TEXT', { bytes: joined(...file) });
    for (const path of launch.shared) wire.send('SHARE', { bytes: joined(path, path) });
    for (const paths of Object.entries(launch.mounted ?? {})) wire.send('SHARE', { bytes: joined(...paths) });
    wire.send('ROOT', { bytes: joined(launch.image ?? '', launch.folder ?? machine.folder) });
    for (const word of launch.args) wire.send('ARGUMENT', { bytes: joined(word) });
    for (const pair of Object.entries(launch.env)) wire.send('VARIABLE', { bytes: joined(pair.join('=')) });
    wire.send('START', {
      a: random.uint32(),
      b: numberOf(address),
      c: kernel.showCall ? 1 : 0,
      bytes: joined(name, launch.file),
    });
  }

  turn(): Halt {
    const { machine } = this;
    const { wire } = this.supervisor;
    for (let room = this.hasUnreadInput ? 0 : INPUT_BYTES; room > 0 && machine.hasInput; ) {
      const bytes = machine.readInput(room) as Uint8Array;
      wire.send('INPUT', { bytes });
      room -= bytes.length;
    }
    this.sockets.tellNews();
    const { isFull, isUnreadable } = this.kernel.files.faults;
    const [wallUs, timeUs] = [machine.wallUs(), machine.nowUs()];
    wire.send('TURN', { timeUs, a: wallUs - timeUs, b: Number(isFull), c: Number(isUnreadable) });
    const halt = this.serve();
    return this.mirror.hasOutgrown ? OUTGROWN : halt;
  }

  spawn(spawned: Spawned): void {
    const { wire } = this.supervisor;
    for (const word of spawned.args) wire.send('ARGUMENT', { bytes: joined(word) });
    wire.send('SPAWN', { a: FIRST_SPAWNED + this.spawned.length });
    this.spawned.push(spawned);
  }

  stall(points: number | undefined): void {
    this.supervisor.wire.send('STALL', { a: points ?? -1 });
    if (points === undefined) this.heldThread = undefined;
  }

  /**
   * Ends the supervisor, after a last look at the memory mappings: what a killed process wrote to them must reach its
   * files.
   */
  dispose(): void {
    try {
      if (!this.isSupervised) return;
      this.supervisor.wire.send('LAST_LOOK');
      this.serve();
    } finally {
      this.supervisor.end();
    }
  }

  private serve(): Halt {
    for (;;) {
      const message = this.supervisor.receive();
      this.kernel.passUntil(message.timeUs);
      const halt = this.handle(message);
      if (halt) return halt;
    }
  }

  private handle(message: Message): Halt | undefined {
    const { kind, a, b } = message;
    switch (kind) {
      case 'WAITS':
        return this.waiting(message);
      case 'EXITED':
        return { kind: 'exited', code: a };
      case 'KILLED':
        return killedBy(a, textsOf(message)[0]);
      case 'SPUN':
      case 'UNSUPPORTED':
      case 'FAILED':
        this.isSupervised = false;
        return givenUp(message);
      case 'CALLS':
        this.kernel.countCalls(a, b);
        break;
      case 'CALL':
        this.kernel.showCall?.(`${textsOf(message)[0]} in thread ${a}`);
        break;
      case 'OUTPUT':
        if (a >= FIRST_SPAWNED) this.spawned[a - FIRST_SPAWNED]?.onOutput(message.bytes);
        else this.machine.writeOutput(a === 1 ? 'stdout' : 'stderr', message.bytes);
        break;
      case 'SPAWN_ENDED':
        this.spawned[a - FIRST_SPAWNED]?.onEnd(b);
        break;
      default:
        (kind.startsWith('SOCKET') ? this.sockets : this.mirror).handle(message);
    }
    return undefined;
  }

  private waiting({ timeUs, a: untilUs, b: unreadBytes, c: followsWall, d: held }: Message): Halt {
    this.heldThread = held || undefined;
    this.hasUnreadInput = unreadBytes > 0;
    if (!this.hasUnreadInput && this.machine.hasInput) return { kind: 'waits', untilUs: timeUs };
    return { kind: 'waits', untilUs: untilUs < 0 ? undefined : untilUs, followsWall: followsWall !== 0 };
  }
}

function killedBy(signal: number, place: string): Halt {
  const name = Object.entries(constants.signals).find(([, number]) => number === signal)?.[0] ?? `the signal ${signal}`;
  return { kind: 'crashed', reason: `was killed by ${name}`, stack: place === '' ? [] : [`at ${place}`] };
}

function givenUp(message: Message): Halt {
  const [what, wayOut] = textsOf(message);
  if (message.kind === 'SPUN') return { kind: 'spun', stack: [`at ${what}`] };
  if (message.kind === 'UNSUPPORTED') return { kind: 'unsupported', what, wayOut };
  return {
    kind: 'unsupported',
    what: `lost its supervisor: ${what}`,
    wayOut: 'This is not a bug in the program. If `assay doctor` finds nothing missing, please report it.',
  };
}
