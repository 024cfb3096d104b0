import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { attemptToReproduce, type FailingRun } from '../../../src/campaign/shrink/attempt.js';
import { fewerLosses } from '../../../src/campaign/shrink/fewer-losses.js';
import { shrinkSchedule } from '../../../src/campaign/shrink/shrink-run.js';
import { countDiskLosses } from '../../../src/campaign/shrink/size.js';
import { readScheduleFile, type ScheduledRun } from '../../../src/results/store/schedule-file.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { DURABLE_RAFT, DURABLE_RAFT_BUGS } from '../../support/durable-raft.js';

const catalogue = await loadCatalogue('.');

const TOLD = {
  'no-fsync':
    /lose power; the disk of n0 loses the unsynced bytes 15 to 278 of .assay.data.log .*although its log had earlier reached index/,
  'no-folder-sync': /power; the disk of n\d loses the (creation of|rename to) .*VoteOnce/,
  'two-writes': /(syncs|writes to|creates|renames a file to) .*loses power.*vote_granted true.*VoteOnce/,
};

const environment = { catalogue, signal: new AbortController().signal, keptOptions: [] };

async function scheduleOf(bug: string, args: string) {
  const options = await readScheduleFile(fileURLToPath(new URL(`${bug}.schedule.json`, import.meta.url)));
  return { ...options, systemOptions: { ...options.systemOptions, bin: DURABLE_RAFT, args } };
}

async function play(bug: string, args: string) {
  return performTrial(await scheduleOf(bug, args), environment);
}

describe('a power failure that costs three disks something, of which the failure needs two', () => {
  const failure = { rule: 'VoteOnce', checker: 'raft-messages' };
  const found = async () =>
    (await attemptToReproduce(
      await scheduleOf('no-folder-sync', '--bug no-folder-sync'),
      failure,
      environment,
    )) as FailingRun<ScheduledRun>;
  const disksIn = (run: FailingRun | undefined) => run?.record.story?.join(' ').match(/(?<=the disk of )n\d/g);

  it('is tried with some of its losses spared', async () => {
    const run = await found();
    const kept = fewerLosses
      .candidates(run, { keptOptions: [], leastNodes: 3 })
      .map(({ schedule }) => schedule.faults[0]?.lost?.length);
    expect(disksIn(run)).toEqual(['n0', 'n1', 'n2']);
    expect(kept).toContain(countDiskLosses(run.record) - 1);
  });

  it('is told without the harmless loss, even in the first story of a hunt', async () => {
    const run = await found();
    const untold = { ...run, record: { ...run.record, story: undefined }, scheduled: { ...run.scheduled, lean: true } };
    const shrunk = await shrinkSchedule(untold, environment);
    expect(disksIn(shrunk)).toEqual(['n0', 'n1']);
  });
});

describe.each(DURABLE_RAFT_BUGS)('the schedule of %s', (bug) => {
  it('breaks the node with that bug, and its story says how', async () => {
    const { verdict, story = [] } = await play(bug, `--bug ${bug}`);
    expect(verdict).toBe('invalid');
    expect(story.join(' ')).toMatch(TOLD[bug]);
    expect(story.join(' ')).not.toContain('reports that it is');
  });

  it('does no harm to the correct node', async () => {
    const { checks, error } = await play(bug, '');
    expect(error).toBeUndefined();
    expect(checks.filter(({ verdict, caveat }) => verdict === 'invalid' || caveat === 'warning')).toEqual([]);
  });
});
