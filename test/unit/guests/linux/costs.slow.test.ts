import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { GuestProgram } from '../../../../src/guests/guest.js';
import type { NativeProcess } from '../../../../src/guests/linux/process.js';
import type { FromSupervisor } from '../../../../src/guests/linux/wire/messages.js';
import { loadGuest } from '../../../../src/guests/load.js';
import { compileTo } from '../../../support/compile.js';
import {
  buildFolder,
  compileC,
  lacksSupervisor,
  lacksTool,
  outcomeOf,
  takeLog,
  withGuests,
} from '../../../support/native.js';
import { sized } from '../../../support/nightly.js';

describe.skipIf(await lacksSupervisor())('what a Linux program costs', () => {
  const folder = buildFolder();

  async function chat(seed: number, isWatched: boolean) {
    const chatter = await loadGuest({ file: await compileC('chatter.c', folder), args: [String(1 + (seed % 3))] });
    let last: NativeProcess | undefined;
    const start: GuestProgram['start'] = (machine) => {
      Object.assign(machine.kernel ?? {}, { isWatched });
      last = chatter.start(machine) as NativeProcess;
      return last;
    };
    return withGuests(seed, async (guests) => {
      await guests.start(guests.n2, { ...chatter, start }, 1);
      await guests.start(guests.n1, { ...chatter, start }, 5000);
      const seen = [guests.n1, guests.n2].map((node) => ({ log: takeLog(node), calls: [...node.calls.values()] }));
      return { seen, shortcuts: (last?.report as FromSupervisor<'waits'> | undefined)?.shortcuts };
    });
  }

  const seeds = Array.from({ length: sized(3, 60) }, (_, at) => at + 1);
  it.runIf(process.arch === 'x64').each(seeds)(
    'many calls do not trap, and that changes nothing: seed %i',
    async (seed) => {
      const [quick, trapped] = [await chat(seed, false), await chat(seed, true)];
      expect(quick.seen).toEqual(trapped.seen);
      expect(quick.seen[0]?.log.at(-1)).toMatch(/^read [1-9]\d*, faults [1-9]/);
      expect(quick.shortcuts).toBeGreaterThan(200);
      expect(trapped.shortcuts).toBe(0);
    },
  );

  async function idle(beside: string) {
    const file = await compileTo(join(folder, 'idler'), { compiler: 'go', args: [], folder: 'native/idler' });
    const { log, calls } = await outcomeOf(await loadGuest({ file, args: [beside] }), 1);
    return { lateMs: Number.parseInt(String(log), 10), calls: calls[0]?.[0] };
  }

  it.skipIf(lacksTool('go'))('an idle Go program makes few calls, and its timers stay on time', async () => {
    const { lateMs, calls } = await idle('nothing');
    expect(lateMs).toBeLessThan(2);
    // Each tick closes, polls and waits. With all wake-ups, it would make eight calls.
    expect(calls).toBeLessThan(500);
  });

  it.skipIf(lacksTool('go')).each(['sleep', 'epoll', 'futex'])(
    "a Go program is not idle while a goroutine waits in the program's own %s",
    async (call) => expect((await idle(call)).lateMs).toBeLessThan(30),
  );
});
