import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CHALLENGES, wordsOf } from '../support/fly-challenges.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';

describe("Fly.io's challenges at full length", () => {
  it.for(CHALLENGES)('$name passes a correct node and fails a wrong one', async (challenge, { skip }) => {
    const words = wordsOf(challenge);
    const node = join(PACKAGE_ROOT, 'test/nodes/python', `${words[1]}.py`);
    const line = ['maelstrom', 'test', ...words.map((word) => (word.startsWith('~/') ? node : word)), '--seed', '1'];
    const run = (...args: string[]) => assay(temporaryFolder(), [...line, '--', ...args]);
    const running = run();
    // With latency limits, run the two nodes one after the other, so that the machine keeps up.
    if (challenge.limits) await running;
    const [correct, wrong] = await Promise.all([running, run('--wrong')]);
    const isExcused = ({ exitCode, stdout }: typeof correct) => exitCode === 2 && /machine was overloaded/.test(stdout);
    skip(
      challenge.limits !== undefined && [correct, wrong].some(isExcused),
      'the machine was too busy to judge latencies',
    );
    expect(correct.exitCode, correct.all).toBe(0);
    expect(wrong.exitCode, wrong.all).toBe(1);
  });
});
