import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { loadGuest } from '../../src/guests/load.js';
import { withGuests } from './linux-guests.js';

/** How often a sequence that differs is run again on the real kernel, where a busy machine can delay a packet. */
const REAL_TRIES = 3;

/** The lines of each sequence, by its number. */
function bySequence(lines: readonly string[]): Map<number, string[]> {
  const all = new Map<number, string[]>();
  for (const line of lines.filter(Boolean)) {
    const number = Number.parseInt(line, 10);
    all.set(number, [...(all.get(number) ?? []), line]);
  }
  return all;
}

async function onKernel(file: string, folder: string, first: number, count: number): Promise<Map<number, string[]>> {
  const cwd = mkdtempSync(join(folder, 'real-'));
  return bySequence((await execa(file, [`${first}`, `${count}`, 'real'], { cwd })).stdout.split('\n'));
}

/**
 * Runs sequences of test/guests/native/sequences on the real kernel and under the supervisor.
 *
 * @param folder a scratch folder
 * @returns the number of calls, and each sequence that differs, up to its first difference
 */
export async function compareSequences(file: string, folder: string, first: number, count: number) {
  const program = await loadGuest({ file, args: [`${first}`, `${count}`] });
  const simulated = await withGuests(first, async (guests) => {
    await guests.start(guests.n1, program, 1000 * count);
    return bySequence(guests.n1.log.lines.map(({ text }) => text));
  });
  const differences: string[] = [];
  let calls = 0;
  for (let [number, real] of await onKernel(file, folder, first, count)) {
    const own = simulated.get(number) ?? [];
    const firstDifference = () => real.findIndex((line, at) => line !== own[at]);
    for (let tries = 1; firstDifference() >= 0 && tries < REAL_TRIES; tries++) {
      real = (await onKernel(file, folder, number, 1)).get(number) ?? [];
    }
    calls += real.length;
    const at = firstDifference();
    if (at >= 0) differences.push([...real.slice(0, at), `Linux:     ${real[at]}`, `simulator: ${own[at]}`].join('\n'));
  }
  return { calls, differences };
}
