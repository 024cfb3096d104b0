import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../../src/core/kernel/random.js';
import type { TargetLoss } from '../../../../../src/core/ports/disk-loss.js';
import type { ReplayedCluster } from '../../../../../src/run/diagnosis/debug/debug-tool.js';
import { filesTool } from '../../../../../src/run/diagnosis/debug/files/files-tool.js';
import { temporaryFolder } from '../../../../support/program.js';
import { type Script, ScriptedGuests } from '../../../../support/scripted-guests.js';

/** The index after n1 has started each script, 100 ms apart, and has then lost power. */
async function indexAfter(scripts: readonly Script[], aimed: TargetLoss[]): Promise<string> {
  const guests = new ScriptedGuests();
  const { n1, world } = guests;
  await guests.play(async () => {
    for (const script of scripts) await guests.start(n1, script);
  });
  const folder = join(temporaryFolder(), 'files');
  const look = filesTool(folder, () => {});
  const replay = { nowUs: world.nowUs, nodes: new Map([['n1', n1]]) } as unknown as ReplayedCluster;
  n1.kill();
  const afterwards = look.onPowerFailure?.(n1, replay);
  const losses = n1.disk.system.losePower([], new Random(1), world.nowUs, aimed);
  afterwards?.(losses);
  look.atMoment?.({ timeUs: world.nowUs, why: '', nodes: [] }, replay);
  return readFileSync(join(folder, 'index.txt'), 'utf8');
}

function writing(path: string, offset: number, text: string): Script {
  return ({ files }) => void files.open(path, { create: true }).write(offset, Buffer.from(text));
}

describe("the index of the nodes' files", () => {
  it('lists the writes on both sides of a cut, with their times', async () => {
    const scripts = Array.from({ length: 12 }, (_, at) => writing('/tmp/log', 10 * at, 'x'.repeat(10)));
    const index = await indexAfter(scripts, [{ path: '/tmp/log', bytes: 60, from: 60 }]);
    expect(
      index
        .split('\n')
        .filter((line) => line.startsWith(' '.repeat(6)))
        .map((line) => line.trim()),
    ).toEqual([
      ...[2, 3, 4, 5].map((at) => `kept a write of 10 bytes at ${at}0-${at}9, made at 0.${at}00 s`),
      ...[6, 7, 8, 9].map((at) => `lost a write of 10 bytes at ${at}0-${at}9, made at 0.${at}00 s`),
      'and 2 later writes, of which the disk kept none',
      '--at 0.600s stops just after the first lost write',
    ]);
  });

  it('tells a lost write from the kept one at the same place', async () => {
    const scripts = ['old', 'NEW!'].map((text) => writing('/tmp/head', 0, text));
    const index = await indexAfter(scripts, [{ path: '/tmp/head', bytes: 4 }]);
    expect(index).toMatch(/kept a write of 3 bytes at 0-2.*\n *lost a write of 4 bytes at 0-3/);
  });

  it('names a renamed file as it is called now, and says that a removed one is gone', async () => {
    const moving: Script = ({ files }) => {
      files.rename('/tmp/sql.new', '/tmp/sql');
      files.remove('/tmp/lock');
      return undefined;
    };
    const index = await indexAfter([writing('/tmp/sql.new', 0, 'a'), writing('/tmp/lock', 0, 'a'), moving], []);
    expect(index).toContain('/tmp/sql: its creation as /tmp/sql.new is unsynced');
    expect(index).not.toContain('/tmp/sql.new: ');
    expect(index).toContain('/tmp/lock (since removed or replaced): its creation is unsynced');
  });
});
