import { expect, it } from 'vitest';
import { RunDrawer } from '../../../../../src/campaign/drawing/draw-run.js';
import { firstRun } from '../../../../../src/campaign/strategies/hunt/clusters/first-run.js';
import { steadyRun } from '../../../../../src/campaign/strategies/hunt/steady-runs.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { CATALOGUE, played } from '../../../../scenarios/runs/played.js';
import { inTurn, restInTurn } from '../../../../support/turns.js';

const possible = await new RunDrawer({ system: 'raft', systemOptions: {}, nodes: 3 }, CATALOGUE).possible();

async function expectJudged(run: RunOptions | undefined): Promise<void> {
  const { verdict, checks } = (await played(run as RunOptions)).record;
  expect(verdict).toBe('valid');
  expect(checks.find(({ checker }) => checker === 'steady-service')?.summary).toContain('The majority served clients');
}

restInTurn(it).each([15, 30, 45, 60, 75, 90, 105])('steady-service judges run %i of a hunt', async (number) => {
  await expectJudged(await steadyRun(possible, number, 1));
});

inTurn(it)('steady-service judges the first run of a hunt with episodes', async () => {
  await expectJudged((await firstRun(possible, 1)).run);
});
