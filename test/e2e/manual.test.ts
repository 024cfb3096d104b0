import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { folderWith } from '../support/plugin-folder.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

describe('assay docs', () => {
  const docs = (...topics: string[]) => quickAssay(temporaryFolder(), ['docs', ...topics]);

  it.each([
    [[], /^# The manual.*A history \(assay docs history\)/s],
    [['image'], /^# An image or a compose file/],
    [['stale-read'], /^- `stale-read`: a read returned an old value/],
    [['known', 'failures'], /^## Known failures/],
    [['ElectionSafety'], /`ElectionSafety` of Raft \(§5\.2\): /],
    [['elect-double-vote'], /ignores votedFor.*`raft-steps` reports `HandleRequestVoteRequest`/s],
    [['raft-mutants'], /`elect-double-vote`.*`session-no-dedup`.*cannot detect it/s],
    [['early-or-late-timer'], /timer/],
    [['timer-fault'], /a fault had paused the node/],
    [['Leader', 'Append-Only'], /a property\. /],
    [['liferaft'], /liferaft/],
    [['a-cut-off-leader'], /uses `partition`.*--scenario a-cut-off-leader/],
    [['references'], /^# Reference implementations/],
    [['raft'], /^## raft\n.*Election Safety/s],
    [['multiraft'], /^## multiraft\n/],
    [['parallel-raft'], /^## parallel-raft\n/],
    [['pbft'], /^## pbft\n.*Agreement.*--backend docker/s],
    [['paxos-steps', 'nemesis'], /NAME-steps.*injects faults/s],
  ])('prints %j', async (topics, text) => {
    expect(await docs(...topics)).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(text) });
  });

  it("runs the user's plugins only for their own names", async () => {
    const mark = join(temporaryFolder(), 'loaded');
    const folder = folderWith({
      'nemeses/mine.mjs': `import { writeFileSync } from 'node:fs'; writeFileSync(${JSON.stringify(mark)}, '');`,
    });
    for (const words of ['linearizability crashes', 'liferaft', 'stale-raed', 'mine --plugins none'])
      await quickAssay(folder, ['docs', ...words.split(' ')]);
    expect(existsSync(mark)).toBe(false);
    await quickAssay(folder, ['docs', 'mine']);
    expect(existsSync(mark)).toBe(true);
  });

  it("explains and suggests the user's names, whatever else is broken", async () => {
    const nemesis = (name: string) =>
      `import { z } from 'assay/plugin';
       export default { name: ${name}, description: 'It is ours.', options: z.object({}), needs: () => [], next() {} };`;
    const folder = folderWith({
      'nemeses/first.mjs': nemesis("'flaky-switch'"),
      'nemeses/second.mjs': nemesis("['odd', 'cable'].join('-')"),
      'nemeses/partitio.mjs': "throw new Error('out of order');",
      workloads: 'a file, not a folder',
    });
    const told = async (words: string) => {
      const { stdout, stderr } = await quickAssay(folder, ['docs', ...words.split(' ')]);
      return stdout + stderr;
    };
    expect(await told('flaky-switch')).toContain('a nemesis. It is ours.');
    expect(await told('flaky-swich')).toContain('Did you mean "flaky-switch"?');
    expect(await told('partitio')).toMatch(/Skipped a plugin: .*out of order.*Did you mean "partition"\?/s);
    expect(await told('odd-cable')).toContain('add --plugins all');
    expect(await told('odd-cable --plugins all')).toContain('a nemesis. It is ours.');
  });

  it('suggests a topic for a misspelt one', async () => {
    expect(await docs('stale-raed')).toMatchObject({ exitCode: 254, stderr: expect.stringContaining('"stale-read"') });
  });

  it('is named by a failed check and by an error', async () => {
    const check = (file: string) => quickAssay(temporaryFolder(), ['check', join(PACKAGE_ROOT, file)]);
    const failed = await check('test/inputs/hard-cases/answer-of-other-steps.edn');
    expect(failed.stdout).toMatch(/^Explain: npx --no assay docs transactions$/m);
    expect((await check('LICENSE')).stderr).toMatch(/^Explain: npx --no assay docs bad-file$/m);
  });
});
