import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { GuestProgram, MachineExtras } from '../../src/guests/guest.js';
import type { GuestNode } from '../../src/guests/hosting/guest-node.js';
import { compileTo } from './compile.js';
import { ScriptedGuests } from './scripted-guests.js';

/** The folder with the adapter `etcd-guest`, and the programs of the tests. */
export const NATIVE_GUESTS = 'test/guests/native';

/** Compiles a file in test/guests/native, or all those of a folder there, into `folder`. */
export function compileC(source: string, folder: string): Promise<string> {
  const files = source.endsWith('.c')
    ? [source]
    : readdirSync(join(NATIVE_GUESTS, source)).flatMap((name) => (name.endsWith('.c') ? [join(source, name)] : []));
  const args = ['-O1', '-Wall', '-Werror', '-pthread', ...files, '-lrt'];
  return compileTo(join(folder, basename(source, '.c')), { compiler: 'cc', args, folder: 'native' });
}

/** Takes the lines that a node has logged since the last call. */
export function takeLog({ log }: GuestNode): string[] {
  return log.lines.splice(0).map(({ text }) => text);
}

/** Runs `main` with two simulated machines, and stops their processes afterwards. */
export async function withGuests<T>(seed: number, main: (guests: ScriptedGuests) => Promise<T>): Promise<T> {
  const guests = new ScriptedGuests(seed);
  try {
    return await guests.play(() => main(guests));
  } finally {
    guests.n1.stop();
    guests.n2.stop();
  }
}

/** Runs a program for a virtual minute, and returns its log, its system calls and how it ended. */
export function outcomeOf(program: GuestProgram, seed: number, equipment: MachineExtras = {}) {
  return withGuests(seed, async (guests) => {
    guests.equipment = equipment;
    await guests.start(guests.n1, program, 60_000);
    return {
      log: takeLog(guests.n1),
      calls: [...guests.n1.calls.values()],
      end: guests.crashes[0],
      replayWarnings: [...guests.n1.caveats.replayWarnings],
    };
  });
}
