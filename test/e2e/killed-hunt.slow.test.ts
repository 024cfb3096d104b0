import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { assay, sendSignal, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const HUNT = `hunt raft --reads follower --seed 1 --budget 5m ${sized('--jobs 1 --nodes 3', '--jobs 2')}`.split(' ');

/** Kills the hunt as soon as it has printed a violation. */
async function killedAtFirstFind(folder: string, flags: readonly string[] = []): Promise<void> {
  const running = assay(folder, [...HUNT, ...flags]);
  running.stderr?.on('data', (text: Buffer) => {
    if (text.includes('invalid: stale-read')) sendSignal(running, 'SIGKILL');
  });
  expect((await running).signal).toBe('SIGKILL');
}

it('a hunt that is killed has stored the violation that it printed', async () => {
  const folder = temporaryFolder();
  await killedAtFirstFind(folder);
  const results = join(folder, 'results');
  const [campaign = ''] = readdirSync(results).filter((name) => name.includes('-hunt-'));
  const { verdict, failures } = JSON.parse(readFileSync(join(results, campaign, 'campaign.json'), 'utf8'));
  expect({ verdict, rule: failures?.[0].rule }).toEqual({ verdict: 'invalid', rule: 'stale-read' });
  expect(existsSync(join(results, failures[0].smallest.runId, 'report.html'))).toBe(true);
});

it('and has entered it into its folder of bugs, where the next night or its resumption shrinks it', async () => {
  const folder = temporaryFolder();
  await killedAtFirstFind(folder, ['--bugs', 'bugs']);
  cpSync(join(folder, 'bugs'), join(folder, 'copy'), { recursive: true });
  const after = async (bugs: string, command: string) => {
    const { exitCode, stdout } = await quickAssay(folder, `${command} --runs 1 --jobs 1`.split(' '));
    const entries = readdirSync(join(folder, bugs)).filter((name) => name.startsWith('stale-read'));
    return [exitCode, /Bugs: (.*)\./.exec(stdout)?.[1], entries.length];
  };
  expect(await after('bugs', 'hunt raft --resume latest')).toEqual([1, '1 new', 1]);
  expect(await after('copy', 'hunt raft --reads follower --seed 2 --bugs copy')).toEqual([1, '1 open', 1]);
});
