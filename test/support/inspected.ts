import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from '../../src/core/contracts/program.js';
import type { GuestProgram } from '../../src/guests/guest.js';
import { Inspector } from '../../src/guests/linux/inspect/inspector.js';
import type { DebuggerStop, NativeProcess } from '../../src/guests/linux/process.js';
import { loadGuest } from '../../src/guests/load.js';
import { compileTo } from './compile.js';
import { NATIVE_GUESTS, takeLog } from './linux-guests.js';
import { ScriptedGuests } from './scripted-guests.js';

/** Builds test/guests/native/inspected/inspected.c as for a release: optimised, and without frame pointers. */
export function buildInspected(folder: string): Promise<string> {
  const args = ['-O2', '-g', '-fomit-frame-pointer', '-Wall', '-Werror', '-pthread', 'inspected.c'];
  return compileTo(join(folder, 'inspected'), { compiler: 'cc', args, folder: 'native/inspected' });
}

/** The number of the line of a source there that ends with `line of NAME`. */
export function lineOf(source: string, name: string): number {
  const lines = readFileSync(join(NATIVE_GUESTS, 'inspected', source), 'utf8').split('\n');
  return lines.findIndex((line) => line.endsWith(`line of ${name}`)) + 1;
}

export interface Looks {
  /** Called between turns, after `ms`. */
  between?(inspector: Inspector): void;
  /** Called within a turn, at each end of a process and each output. */
  atStop?(inspector: Inspector, stop: DebuggerStop): void;
  /** Default: 50. */
  readonly ms?: number;
  /** Where the run sees functions, and so plants traps. */
  readonly packages?: readonly string[];
}

/** Runs a program, looks into it, runs it for 20 ms more, and returns what it has done. */
export async function inspect(program: Program, { between, atStop, ms = 50, packages }: Looks) {
  const loaded = await loadGuest(program);
  const guests = new ScriptedGuests(1, packages);
  let inspector: Inspector;
  const start: GuestProgram['start'] = (machine) => {
    const native = loaded.start(machine) as NativeProcess;
    inspector = new Inspector(native);
    if (atStop) native.stopAt({ ends: true, output: true }, (stop) => atStop(inspector, stop));
    return native;
  };
  try {
    await guests.play(async () => {
      await guests.start(guests.n1, { ...loaded, start }, ms);
      between?.(inspector);
      await guests.wait(20);
    });
    return { log: takeLog(guests.n1), calls: [...guests.n1.calls.values()], crashes: guests.crashes };
  } finally {
    guests.n1.stop();
  }
}
