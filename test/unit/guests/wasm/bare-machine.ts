import { Random } from '../../../../src/core/kernel/random.js';
import type { Guest, GuestEnvironment, GuestProgram, TurnEndReason } from '../../../../src/guests/guest.js';

/** A machine with a clock, stdio and an empty root, for guests that need no more. */
export class BareMachine implements GuestEnvironment {
  readonly name = 'n0';
  readonly env = {};
  readonly folder = '/';
  readonly random = new Random(1);
  readonly files = { open: () => ({}) } as unknown as GuestEnvironment['files'];
  readonly streams = {} as GuestEnvironment['streams'];
  readonly output = { stdout: '', stderr: '' };
  private input: Uint8Array;
  private timeUs = 1;

  constructor(
    readonly args: readonly string[] = ['node'],
    input = '',
  ) {
    this.input = Buffer.from(input);
  }

  nowUs(): number {
    return ++this.timeUs;
  }

  wallUs(): number {
    return this.nowUs();
  }

  get hasInput(): boolean {
    return this.input.length > 0;
  }

  get inputBytes(): number {
    return this.input.length;
  }

  readInput(most: number): Uint8Array | undefined {
    const bytes = this.input.subarray(0, most);
    this.input = this.input.subarray(most);
    return bytes.length > 0 ? bytes : undefined;
  }

  writeOutput(to: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.output[to] += Buffer.from(bytes).toString();
  }

  /** Gives a process turns until it ends, has no timer, or has had `turns`. */
  run(program: GuestProgram, turns = 20): TurnEndReason {
    const guest: Guest = program.start(this);
    let halt = guest.turn();
    for (let turn = 1; turn < turns && halt.kind === 'waits' && halt.untilUs !== undefined; turn++) {
      this.timeUs = halt.untilUs;
      halt = guest.turn();
    }
    guest.dispose();
    return halt;
  }
}
