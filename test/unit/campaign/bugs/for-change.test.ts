import { expect, it } from 'vitest';
import { failingSchedulesOf } from '../../../../src/campaign/bugs/for-change.js';
import type { BugSchedule, BugUpdate } from '../../../../src/results/store/bugs.js';
import { bug, folderOf, LOST, RUN, schedule, stateWith } from './sample-bugs.js';

it('the base must also show a shrunk failure that its entry has dropped for being like another, but no known one', () => {
  const [kept, dropped, known] = [1, 2, 3].map((number) => schedule(number, ['power'])) as [
    BugSchedule,
    BugSchedule,
    BugSchedule,
  ];
  const occurrences = [kept, dropped, known].map((each) => ({
    ...{ key: each.file, failure: LOST, headline: '', near: [], runs: 1, isKnown: each === known },
    examined: { schedule: each, options: RUN },
  }));
  const news = [{ name: 'lost-write-1', verdict: 'invalid' } as BugUpdate];
  const { bugs, schedules } = failingSchedulesOf(
    stateWith({ news, occurrences }),
    folderOf('bugs', [bug('lost-write-1', [kept])]),
  );
  expect(bugs.map((each) => [each.name, each.schedules])).toEqual([
    ['lost-write-1', [kept]],
    ['lost-write-1', [dropped]],
  ]);
  expect(schedules.get(dropped.file)).toBe(RUN);
});
