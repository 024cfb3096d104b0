import { join } from 'node:path';
import { describe, it } from 'vitest';
import { processBackend } from '../../src/backends/process/backend.js';
import type { System } from '../../src/core/contracts/system.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { witnessLines } from '../contract/witness/lines.js';
import { witnessProgram } from '../contract/witness/systems.js';
import { compiled, lineCluster, ownTemporaryFolder } from '../support/line-cluster.js';
import { lacksCompiler } from '../support/requirements.js';

const temporary = ownTemporaryFolder();
const DAY_MS = 86_400_000;
const JUMP = { kind: 'clock-jump', nodes: ['n1'], byMs: DAY_MS } as const;
const kinds = ['clock-jump'] as const;

async function abilityWith(file: string) {
  const system: System = {
    ...witnessProgram,
    node: { kind: 'program', program: () => ({ file, args: [] }), protocol: () => witnessLines },
  };
  return (await processBackend.abilities(system, kinds, {}))['clock-jump'];
}

describe.skipIf(await lacksCompiler()).concurrent("a jump of a process's wall clock", () => {
  it('reaches only its node, survives a restart, adds up and is undone', async (context) => {
    const script = 'while read line; do date +%s; done';
    const { cluster, wires, heard, linesOf } = await lineCluster(context, script, { nodes: nodeIds(2), kinds });
    const daysAhead = async (node = 'n1') => {
      const count = linesOf(node).length;
      wires.write(node, 'time');
      return Math.abs(Math.round((1000 * Number((await heard(count + 1, node))[count]) - Date.now()) / DAY_MS));
    };
    const jumps = [await cluster.faults.inject(JUMP)];
    context.expect(jumps[0]?.probe).toEqual({ confirmed: true, detail: context.expect.stringContaining('not read') });
    context.expect([await daysAhead(), await daysAhead('n2')]).toEqual([1, 0]);
    const killed = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
    jumps.push(await cluster.faults.inject(JUMP));
    await killed.undo();
    context.expect(await daysAhead()).toBe(2);
    for (const jump of jumps) await jump.undo();
    context.expect(await daysAhead()).toBe(0);
  });

  it('is reported by the program that reads its clock', async (context) => {
    const { cluster } = await lineCluster(context, 'while :; do date >/dev/null; sleep 0.02; done', { kinds });
    // Retry, because on a busy machine the program may not read its clock during one probe.
    while (!(await cluster.faults.inject(JUMP)).probe.detail.includes('it has read its wall clock'));
  });

  it('is refused for a static binary and one of Go, and not confirmed if a script hides such a one', async (context) => {
    const bare = await compiled(join(temporary, 'static'), 'void _start(void) { for (;;); }', ['-static', '-nostdlib']);
    const go = await compiled(
      join(temporary, 'go'),
      `#include <unistd.h>
      __attribute__((section(".go.buildinfo"))) char info[] = "go";
      int main(void) { write(1, "up\\n", 3); pause(); }`,
    );
    const unable = (why: string) => ({ able: false, reason: context.expect.stringContaining(why) });
    context.expect(await abilityWith(bare)).toEqual(unable('is a static binary'));
    context.expect(await abilityWith(go)).toEqual(unable('is a Go binary'));
    context.expect(await abilityWith('/bin/sh')).toEqual({ able: true });
    for (const [script, why] of [
      [`${go}; exit`, 'go is a Go binary'],
      [`exec env -i /bin/sh -c 'echo up; read line'`, 'has not loaded the library'],
    ] as const) {
      const { cluster, heard } = await lineCluster(context, script, { kinds });
      await heard(1);
      const { probe } = await cluster.faults.inject(JUMP);
      context.expect(probe).toEqual({ confirmed: false, detail: context.expect.stringContaining(why) });
    }
  });
});
