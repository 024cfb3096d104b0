import { expect, it } from 'vitest';
import { RunDrawer } from '../../../../../src/campaign/drawing/draw-run.js';
import { firstRun } from '../../../../../src/campaign/drawing/first-run.js';
import { isSteady, steadyRun } from '../../../../../src/campaign/drawing/steady-runs.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { CATALOGUE, played } from '../../../../scenarios/runs/played.js';

const possible = await new RunDrawer({ system: 'raft', systemOptions: {}, nodes: 3 }, CATALOGUE).possible();

async function expectJudged(run: RunOptions | undefined): Promise<void> {
  const { verdict, checks } = (await played(run as RunOptions)).record;
  expect(verdict).toBe('valid');
  expect(checks.find(({ checker }) => checker === 'steady-service')?.summary).toContain('The majority served clients');
}

it.each([0, 1, 2, 3, 4, 5, 6])('steady-service judges lasting fault %i of a hunt', async (turn) => {
  await expectJudged(await steadyRun(possible, turn, 1));
});

it('steady-service judges the first run of a hunt with episodes', async () => {
  await expectJudged((await firstRun(possible, 1)).run);
});

it('a run with a lasting fault is told from others, so that it is not shortened', async () => {
  const run = (await steadyRun(possible, 0, 1)) as RunOptions;
  expect([run, { ...run, timeLimitMs: 2 * run.timeLimitMs }, possible.target.plain(1)].map(isSteady)).toEqual([
    true,
    false,
    false,
  ]);
});
