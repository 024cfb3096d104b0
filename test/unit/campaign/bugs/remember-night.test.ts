import { describe, expect, it } from 'vitest';
import { progressOf } from '../../../../src/campaign/bugs/progress.js';
import { memoryAfter } from '../../../../src/campaign/bugs/remember-night.js';
import { Remembered, suitsAnyBuild } from '../../../../src/campaign/planner/memory/remembered.js';
import { pointOfFunction } from '../../../../src/campaign/unusual/points.js';
import { progressPart } from '../../../../src/results/report/campaign/progress-part.js';
import type { NightlyResult } from '../../../../src/results/store/bugs.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import {
  EMPTY_MEMORY,
  type HuntMemory,
  huntMemorySchema,
  memoryText,
  type RememberedEpisode,
  triesOf,
} from '../../../../src/results/store/hunt-memory.js';
import { emptyNightLog, type NightLog } from '../../../../src/results/store/night-log.js';
import { describeProgress, slowdownOf } from '../../../../src/results/words/describe-nights.js';

interface Tonight extends Partial<NightLog> {
  readonly ran?: readonly string[];
  readonly idle?: readonly string[];
  readonly code?: string;
  readonly electionMs?: number;
}

const KILL = { name: 'kill', options: { duration: '1s' } };

const episodeWith = (id: string, functions: readonly string[]): RememberedEpisode => ({
  ...{ id, nodes: 3, nemeses: [KILL] },
  reached: functions.map(pointOfFunction),
});

const episodesReaching = ({ episodes }: HuntMemory, name: string): string[] =>
  episodes.flatMap(({ id, reached }) => (reached.includes(pointOfFunction(name)) ? id : []));

class Nights {
  memory = undefined as unknown as HuntMemory;
  readonly results: NightlyResult[] = [];

  add({ ran = [], idle = [], code = 'a', electionMs, ...given }: Tonight): this {
    const log = { ...emptyNightLog(), memory: this.memory, cpuMs: 60_000, ...given };
    const functions = [
      ...ran.map((name) => ({ name, reach: 'faults' })),
      ...idle.map((name) => ({ name, reach: 'never' })),
    ];
    const record = {
      seed: 1,
      backends: ['sim'],
      tally: [{ verdict: 'valid', runs: 10 }],
      hunt: { programHash: `code:${code}`, reached: [], timing: { electionMs } },
      functions: { functions },
    } as unknown as CampaignRecord;
    this.memory = memoryAfter(this.memory, record, log);
    const at = `2027-01-${String(this.results.length + 1).padStart(2, '0')}T02:00:00Z`;
    this.results.push({ at, progress: progressOf(this.memory, record, log) } as NightlyResult);
    return this;
  }

  get progress() {
    return this.results.at(-1)?.progress as NonNullable<NightlyResult['progress']>;
  }
}

describe("a hunt's memory", () => {
  it('counts a try less once the program has changed, and always more than none', () => {
    const nights = new Nights().add({ tried: { old: 1 } }).add({});
    expect(triesOf(nights.memory, 'old')).toBe(1);
    nights.add({ code: 'b', tried: { recent: 1 } });
    expect(triesOf(nights.memory, 'old')).toBeLessThan(triesOf(nights.memory, 'recent'));
    expect(triesOf({ ...nights.memory, build: 100_000 }, 'old')).toBeGreaterThan(0);
    expect(triesOf(nights.memory, 'constructor')).toBe(0);
  });

  it('stays under 2 MB, although each night has other functions, errors and episodes', () => {
    const nights = new Nights().add({});
    nights.memory = { ...nights.memory, nights: 995, build: 995 };
    const sizes = Array.from({ length: 5 }, (_, night) => {
      const names = (length: number, prefix: string) =>
        Array.from({ length }, (_, index) => `${prefix} ${night} ${index}`);
      const [ran, tried] = [names(10_000, 'function'), names(2000, 'an error with a long text '.repeat(3))];
      nights.add({
        ...{ ran, code: `${night}`, situations: tried, scenarios: [{ names: tried, share: 1 }] },
        tried: Object.fromEntries(tried.map((name) => [name, 1])),
        episodes: names(200, 'episode').map((id, index) => ({
          ...episodeWith(id, ran.slice(50 * index, 50 * index + 50)),
          nemeses: Array(20).fill(KILL),
        })),
      });
      return Buffer.byteLength(memoryText(nights.memory));
    });
    expect(Math.max(...sizes)).toBeGreaterThan(1_700_000);
    expect(Math.max(...sizes)).toBeLessThan(2_000_000);
    // What is oldest has made way.
    const remembered = new Remembered(nights.memory);
    expect([0, 4].map((night) => remembered.hasReached(pointOfFunction(`function ${night} 1`)))).toEqual([false, true]);
    expect(episodesReaching(nights.memory, 'function 4 1')).toHaveLength(1);
  }, 120_000);

  it('changes only in the lines of what a night has done differently', () => {
    const ran = ['a', 'b', 'c'];
    const nights = new Nights();
    for (let night = 0; night < 9; night++) nights.add({ ran, tried: { one: 1, other: 1 } });
    const before = memoryText(nights.memory).split('\n');
    const after = memoryText(nights.add({ ran, tried: { one: 1 } }).memory);
    const changed = after.split('\n').flatMap((line) => (before.includes(line) ? [] : /"(\w+)"/.exec(line)?.[1]));
    expect(changed).toEqual(['nights', 'lastNight', 'cpuMs', 'sinceNewMs', 'one']);
    expect(huntMemorySchema.parse(JSON.parse(after))).toEqual(nights.memory);
  });

  it('keeps the episode of a function, also after it was renamed and reached again', () => {
    const nights = new Nights().add({ ran: ['save', 'load'], episodes: [episodeWith('first', ['save', 'load'])] });
    nights.add({ code: 'b', ran: ['store', 'load'], episodes: [episodeWith('second', ['store'])] });
    const idsOf = (name: string) => episodesReaching(nights.memory, name);
    expect(['load', 'store', 'other'].map(idsOf)).toEqual([['first'], ['second'], []]);
    expect(nights.progress.functions).toBe(2);
  });

  it('names a function as stored memories do', () => {
    expect(pointOfFunction('main.main')).toBe('63r3s');
  });

  it('takes no episode that waits for a function by its name', () => {
    const suits = (at: string) =>
      suitsAnyBuild({ ...episodeWith('', []), nemeses: [{ name: 'kill', options: { at } }] });
    expect(['raft.becomeLeader', 'rare', 'any', 'rename:/data/db'].map(suits)).toEqual([false, true, true, true]);
  });
});

describe('the progress of nights', () => {
  it('says what was tried and reached, when something was last new, and what the rest needs', () => {
    const scenarios = [{ names: ['a', 'b', 'c', 'd', 'e'], share: 0.1 }];
    const nights = new Nights()
      .add({
        scenarios,
        tried: { a: 1, b: 1 },
        inconclusive: { b: 1 },
        ran: ['f'],
        situations: ['state x'],
        sinceNewMs: 120_000,
      })
      .add({ scenarios, tried: { c: 1 }, ran: ['f'], idle: ['g'], code: 'b' });
    expect(describeProgress(nights.progress)).toBe(
      'All 2 nights: 2 of 5 scenarios tried (1 on this build), 1 function and 1 protocol situation reached, the last new one 3 minutes of runs ago. The other scenarios need about 3 minutes of runs.',
    );
  });

  it('names what three nights reached and the last three did not, but no function that is gone', () => {
    const nights = new Nights().add({ ran: ['rare'] });
    for (let night = 0; night < 3; night++)
      nights.add({ ran: ['compact', 'removed'], situations: ['state split vote'] });
    const without = () => nights.add({ idle: ['compact', 'rare'] }).progress.lost?.names;
    expect([without(), without(), without()]).toEqual([undefined, undefined, ['state split vote', 'compact']]);
    expect(progressPart(nights.results)?.text ?? '').toContain('<li>compact</li>');
    expect(nights.add({ ran: ['compact'] }).progress.lost?.names).toEqual(['state split vote']);
  });

  it('draws a chart only from the second value on', () => {
    const nights = new Nights().add({ electionMs: 1000 });
    const chart = /aria-label="Time to replace a leader/;
    expect(progressPart(nights.results)?.text).toContain('Time to replace a leader <b>1.00 s</b>');
    expect(progressPart(nights.results)?.text).not.toMatch(chart);
    expect(progressPart(nights.add({ electionMs: 900 }).results)?.text).toMatch(chart);
  });

  it('shows from which night on recovery has been slower, but not one slow night that has passed', () => {
    const nights = new Nights();
    for (const electionMs of [1000, 1100, 900, 3000, 1000]) nights.add({ electionMs });
    expect(slowdownOf(nights.results, 'electionMs')).toBeUndefined();
    nights.add({ electionMs: 2400 }).add({ electionMs: 2500 });
    const page = progressPart(nights.results)?.text ?? '';
    expect(page).toContain(
      'Since the night on 2027-01-06, the cluster takes 2.50 s to replace a leader, and took 1.00 s before.',
    );
    expect(page.match(/<figure class="slower">[\s\S]*?<\/figure>/)?.[0].match(/<circle/g)).toHaveLength(7);
  });
});

it("an older version's memory opens, although its episodes name their workloads", () => {
  const episode = episodeWith('older', ['append']);
  const stored = { ...EMPTY_MEMORY, episodes: [{ ...episode, workload: 'register' }] };
  expect(huntMemorySchema.parse(stored).episodes).toEqual([episode]);
});
