import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { signOfFunction, signOfLine } from '../../../src/campaign/unusual/signs.js';
import { emptyTally } from '../../../src/campaign/unusual/tally.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import { sumOfSources } from '../../../src/results/store/sources.js';
import { allShown } from '../../bench/released/all-shown.js';
import type { Bug } from '../../bench/released/bug.js';
import { choose } from '../../bench/released/choice.js';
import {
  describeMean,
  describeTotal,
  episodesOf,
  scoreOf,
  tableOfSources,
  triggersIn,
} from '../../bench/released/score.js';
import { flawOf } from '../../bench/released/show.js';
import { violationsIn, wasLogged, whenLogged } from '../../bench/released/violations.js';
import { quickAssay } from '../../support/quick-assay.js';

function bug(name: string, isShownBy: Bug['isShownBy'] = () => true): Bug {
  return { name, system: name.replace(/-\d+$/, ''), bad: '1.0.0', fixed: '1.0.1', source: '', aimed: '', isShownBy };
}

describe('the choice of released bugs', () => {
  const chosen = (...args: string[]) => choose(args, [bug('a-1'), bug('a-2'), bug('b-1')], ['a-2']);
  const names = (...args: string[]): string[] => chosen(...args).bugs.map(({ name }) => name);

  it('has a bug that is set aside only on request', () => {
    expect(names()).toEqual(['a-1', 'b-1']);
    expect(names('--systems', 'a')).toEqual(['a-1']);
    expect(names('--systems', 'a', '--with-set-aside')).toEqual(['a-1', 'a-2']);
    expect(() => names('--bugs', 'a-1,a-2')).toThrow('--with-set-aside');
  });

  it('switches a source off only in hunts', () => {
    expect(chosen('--without', 'variations').without).toBe('variations');
    expect(() => chosen('certify', '--without', 'variations')).toThrow('only for hunts');
  });

  it('hunts with three seeds, twice as long in Java, and certifies once to the end', () => {
    expect([chosen().seeds, chosen().limitS('etcd'), chosen().limitS('ratis')]).toEqual([[1, 2, 3], 240, 480]);
    expect([chosen('certify').seeds, chosen('certify').limitS('etcd')]).toEqual([[1], Number.POSITIVE_INFINITY]);
  });

  it.each([['hnut'], ['--seeds', '1,'], ['--minutes', '0'], ['--systems', 'c'], ['--bugs', 'a-3']])(
    'names the mistake in %s',
    (...args) => {
      expect(() => chosen(...args)).toThrow(`"${args.at(-1)}"`);
    },
  );
});

describe('the score of a released bug', () => {
  it("needs the bug's evidence in a stored run, and takes the time of the first", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'assay-released-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    await quickAssay(
      folder,
      'run raft --nodes 3 --time-limit 2s --seed 1 --reads follower --results results'.split(' '),
    );
    const run = new ResultsStore(join(folder, 'results')).open('latest');
    const campaign = { record: {} as CampaignRecord, cpuS: 60, reports: [7, 9].map((cpuS) => ({ run, cpuS })) };
    const shown = bug('a-1', ({ rule }) => rule === 'stale-read');
    const other = bug('a-2', ({ rule, text }) => rule === 'stale-read' && text.includes('panic'));
    const [reported, missed] = [await scoreOf(shown, campaign), await scoreOf(other, campaign)];
    expect([reported.reportedS, missed.reportedS]).toEqual([7, undefined]);
    expect(
      describeTotal([
        [reported, missed],
        [missed, missed],
      ]),
    ).toMatch(/^1 of 2 .* 1 of 4 /);
    expect([await allShown([shown])(run), await allShown([shown, other])(run)]).toEqual([true, false]);

    cpSync(join(folder, 'results'), join(folder, 'show-a-1-1.0.0', 'results'), { recursive: true });
    const flawAmong = (...all: Bug[]) => flawOf(shown, all, { checkout: '', isKept: true }, folder);
    expect(await flawAmong(shown, other, bug('b-1'))).toBeUndefined();
    expect(await flawAmong(shown, bug('a-3'))).toContain('also has the evidence of a-3');
    expect(await flawOf(other, [], { checkout: '', isKept: true }, folder)).toContain('not shown');
    const [first] = await violationsIn(run);
    expect(first?.operations.at(-1)).toMatchObject({ kind: 'ok', f: 'read', node: expect.any(String) });
  });

  it('has a mean over the seeds', () => {
    const rows = [
      [1, undefined, 0],
      [2, undefined, undefined],
    ].map((times) => times.map((reportedS) => ({ reportedS, triggers: undefined })));
    expect(describeMean(rows)).toBe('Mean over 3 seeds: 1.0 of 2 bugs reported (2, 0, 1).');
  });

  it("looks for evidence in one node's recent lines", () => {
    const lines = ['n1 open', 'n2 close', 'n1 copy'].map((text, number) => ({
      node: text.slice(0, 2),
      text,
      number,
      timeUs: number * 1e6,
    }));
    const violation = { lines, fromUs: 3e6 };
    expect(wasLogged(violation, /open.*copy/s)).toBe(true);
    expect(whenLogged(violation, /open.*copy/s)).toEqual([lines[2]]);
    expect(wasLogged(violation, /open.*close/s)).toBe(false);
    expect(wasLogged(violation, /open/, { by: ['n2'] })).toBe(false);
    expect(wasLogged(violation, /open/, { withinS: 2 })).toBe(false);
  });

  it('counts each valid or failing run with the trigger once', () => {
    const tally = {
      ...emptyTally(),
      had: {
        [`${signOfLine('sent part 7')}`]: 2,
        [`${signOfLine('sent part 8 again')}`]: 1,
        [signOfFunction('main.send')]: 3,
      },
    };
    const record = {
      signs: { valid: tally, beginnings: tally, failing: [{ failure: { rule: 'crash', checker: 'crashes' }, tally }] },
      functions: {
        durationUs: 1,
        limits: [],
        lacks: [],
        functions: [{ name: 'main.send', package: 'main', reach: 'calm' as const }],
      },
    };
    expect(triggersIn(record, { trigger: { line: /sent part/ } })).toBe(4);
    expect(triggersIn(record, { trigger: { function: /send$/ } })).toBe(6);
    expect(triggersIn(record, { trigger: { line: /received/ } })).toBe(0);
    expect(triggersIn(record, {})).toBeUndefined();
  });
});

it('unknown runs add nothing to the episodes of a campaign', () => {
  const rows = ['valid', 'invalid', 'unknown'].map((verdict) => ({ verdict, episodes: 8, runs: 3 }));
  expect(episodesOf({ runs: rows } as unknown as CampaignRecord)).toBe(16);
  expect(episodesOf({ runs: [], tally: rows } as unknown as CampaignRecord)).toBe(6);
});

it('the table of sources counts a failure once for each campaign that found it', () => {
  const sources = sumOfSources([{ bySource: { variations: { episodes: 3, newCoverage: 5, finds: ['stale-read'] } } }]);
  expect(tableOfSources([{ sources }, {}, { sources }]).slice(1)).toEqual([['variations', '6', '10', '2']]);
});
