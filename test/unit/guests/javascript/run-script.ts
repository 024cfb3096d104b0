import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { GuestProgram, TurnEndReason } from '../../../../src/guests/guest.js';
import { temporaryFolder } from '../../../support/program.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

/** @returns the path of the first file */
export function writeProgram(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, Object.keys(files)[0] as string);
}

/** Runs the program as one process for ten virtual seconds, with these chunks of input. */
export async function runScript(program: GuestProgram, { seed = 1, input = [] as string[] } = {}) {
  const guests = new ScriptedGuests(seed);
  const { n1 } = guests;
  let halt: TurnEndReason | undefined;
  const watched: GuestProgram = {
    ...program,
    start(machine) {
      const guest = program.start(machine);
      const turn = (): TurnEndReason => {
        halt = guest.turn();
        // Report these halts as a normal exit, because the simulator would otherwise abort the run.
        return halt.kind === 'unsupported' || halt.kind === 'spun' ? { kind: 'exited', code: 0 } : halt;
      };
      return { turn, dispose: () => guest.dispose() };
    },
  };
  await guests.play(async () => {
    await guests.start(n1, watched);
    for (const piece of input) {
      n1.feed(n1.incarnation, Buffer.from(piece));
      await guests.wait(100);
    }
    await guests.wait(10_000);
    n1.kill();
  });
  return { halt, lines: n1.log.lines.map(({ text }) => text) };
}
