import { NEG_ERRNO } from '../../errno.js';
import type { LiveProcess } from '../programs.js';

/** Virtual time, and turns, after which a runtime has surely printed what it will. */
const MOST = { us: 100_000, turns: 20_000 } as const;

/**
 * Lets some threads of a node run on their own, and collects what they write. The simulator learns nothing of it, and the
 * node cannot go on as recorded.
 */
export class ThreadDumper {
  private readonly written: Buffer[] = [];

  /** Holds all threads. */
  constructor(private readonly program: LiveProcess) {
    const { inspector } = program;
    for (const { id } of inspector.threads()) this.wire.send('hold', { thread: id });
    this.wire.send('stall', { points: -1 });
    this.wire.send('stopAt', { ends: true });
  }

  get wire() {
    return this.program.inspector.native.supervisor.wire;
  }

  get text(): string {
    return Buffer.concat(this.written).toString();
  }

  /** Runs the threads that are not held, until the text has this end, they all wait, or one is about to end its process. */
  run(end?: RegExp): void {
    let firstUs: number | undefined;
    for (let turns = 0, nowUs = 0; turns < MOST.turns; turns++) {
      const untilUs = this.turn(nowUs);
      if (untilUs === undefined || end?.test(this.text)) return;
      nowUs = untilUs;
      firstUs ??= untilUs;
      if (untilUs - firstUs > MOST.us) return;
    }
  }

  /** Returns when the next turn is due. */
  private turn(nowUs: number): number | undefined {
    const { supervisor } = this.program.inspector.native;
    this.wire.send('turn', { nowUs });
    for (;;) {
      const report = supervisor.receive();
      switch (report.kind) {
        case 'waits':
          return report.untilUs < 0 ? undefined : report.untilUs;
        // Without an answer, the process stays.
        case 'dies':
        case 'exited':
        case 'killed':
        case 'unsupported':
          return undefined;
        // A script may have sent the output to a file.
        case 'output':
        case 'fileWrite':
          this.written.push(Buffer.from(report.bytes));
      }
      const isOfSites = report.kind === 'code' || report.kind === 'site';
      if (report.isQuestion) this.wire.send('answer', { result: isOfSites ? 0 : NEG_ERRNO.EIO });
    }
  }
}
