import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { afterAll } from 'vitest';
import type { GuestProgram } from '../../src/backends/sim/guests/guest.js';
import type { GuestNode } from '../../src/backends/sim/guests/hosting/guest-node.js';
import { examineSupervisor } from '../../src/backends/sim/guests/native/doctor.js';
import { NATIVE_GUESTS } from './native-systems.js';
import { lack } from './requirements.js';
import { ScriptedGuests } from './scripted-guests.js';

/** Whether this machine cannot run Linux programs in the simulator. Prints the reason. */
export async function lacksSupervisor(): Promise<boolean> {
  const { ok, detail } = await examineSupervisor();
  return lack('supervisor', ok ? undefined : detail);
}

/** A folder that lasts as long as the file's tests. */
export function buildFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'assay-native-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export async function compileC(source: string, folder: string): Promise<string> {
  const binary = join(folder, basename(source, '.c'));
  await execa('cc', ['-O1', '-Wall', '-Werror', '-pthread', '-o', binary, join(NATIVE_GUESTS, source), '-lrt']);
  return binary;
}

/** Takes the lines that a node has logged since the last call. */
export function takeLog({ log }: GuestNode): string[] {
  return log.lines.splice(0).map(({ text }) => text);
}

/** Plays with two machines, and ends their processes. */
export async function withGuests<T>(seed: number, main: (guests: ScriptedGuests) => Promise<T>): Promise<T> {
  const guests = new ScriptedGuests(seed);
  try {
    return await guests.play(() => main(guests));
  } finally {
    guests.n1.stop();
    guests.n2.stop();
  }
}

/** All that a program shows in a minute. */
export function outcomeOf(program: GuestProgram, seed: number) {
  return withGuests(seed, async (guests) => {
    await guests.start(guests.n1, program, 60_000);
    return { log: takeLog(guests.n1), calls: [...guests.n1.calls.values()], end: guests.crashes[0] };
  });
}
