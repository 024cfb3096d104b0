import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, describe, expect, it } from 'vitest';
import { summaryOfRun } from '../../../../src/campaign/runs/run-summary.js';
import { printCampaign } from '../../../../src/cli/output/print-campaign.js';
import { printChecks } from '../../../../src/cli/output/print-checks.js';
import type { Session } from '../../../../src/cli/session.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { campaignJunit, runJunit } from '../../../../src/results/report/junit.js';
import { checksSection } from '../../../../src/results/report/page/checks-section.js';
import type { RunView } from '../../../../src/results/report/run-view/run-view.js';
import { renderVerdict } from '../../../../src/results/report/terminal.js';
import { campaignRecordSchema } from '../../../../src/results/store/campaign-record.js';
import { storedRunSchema } from '../../../../src/results/store/upgrade/run.js';
import { verdictSentences } from '../../../../src/results/verdict/findings.js';
import { checkLabelOf } from '../../../../src/results/verdict/marks.js';
import { STATUS_ONLY_NOTE } from '../../../../src/results/verdict/status-alone.js';
import { rowsOf } from '../properties/rows.js';
import { sampleCampaign } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

const root = mkdtempSync(join(tmpdir(), 'assay-marks-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const valid = { verdict: 'valid', anomalies: [], facts: {} } as const;
const CHECKS: CheckResult[] = [
  { ...valid, checker: 'held', summary: 'It held.' },
  { ...valid, checker: 'idle', caveat: 'not-judged', summary: 'Nothing to see.' },
  { ...valid, checker: 'wary', caveat: 'warning', summary: 'Two masters.' },
];
const run = { ...writeSampleRun(root, { verdict: 'valid', seconds: 1, rate: 10 }).record, checks: CHECKS };
const campaign = campaignRecordSchema.parse(sampleCampaign([run], { runs: [summaryOfRun(run, 'one', false)] }));

function printed(print: (session: Session) => void): string {
  const lines: string[] = [];
  print({ print: (line = '') => void lines.push(line) } as Session);
  return stripVTControlCharacters(lines.join('\n'));
}

it('a check that warns, and has judged nothing, keeps its warning and is skipped in JUnit', () => {
  const facts = { notTested: 'no answer' };
  const checks: CheckResult[] = [{ ...valid, checker: 'unserved', caveat: 'warning', summary: 'No answer.', facts }];
  const summary = summaryOfRun({ ...run, checks }, 'one', false);
  expect(summary.checks).toMatchObject([{ caveat: 'warning' }]);
  const stored = campaignRecordSchema.parse({ ...campaign, runs: [summary] });
  for (const xml of [runJunit({ ...run, checks }), campaignJunit(stored)])
    expect(xml).toContain('<skipped message="No answer."/>');
  expect(renderCampaignHtml(stored)).toContain('Not checked: unserved');
});

describe('a check that judged nothing, and one that warns, get no tick', () => {
  it('on the terminal of a run, whose headline names them', () => {
    const text = renderVerdict(run);
    expect(text).toMatch(/◐ wary .*✓ held {2}It held\.\n– idle {2}Nothing to see\.$/s);
    expect(renderVerdict(run, { verbose: true })).toContain('– idle  Nothing to see.\n! wary  Two masters.');
    expect(text).toMatch(/^VALID .*\n +Warning from wary: Two masters\.\n +Not checked, or only in part: idle\./);
  });

  it('in the list of `check` and `spec trace`', () => {
    expect(printed((session) => printChecks(CHECKS, session))).toBe(
      '  valid held: It held.\n  not checked idle: Nothing to see.\n  warning wary: Two masters.',
    );
  });

  it('on the terminal of a campaign', () => {
    expect(printed((session) => printCampaign({ record: campaign, folder: root }, session))).toContain(
      'warning: wary in 1 of 1 run. The first: Two masters.\nnot checked, or only in part: idle in 1 of 1 run',
    );
  });

  it('on the page of a run, where each mark has its own word and shape', () => {
    const badges = [...checksSection({ run } as RunView).text.matchAll(/<svg.*?>(.*?)<\/svg>([\w ]+)/g)];
    expect(badges.map(([, , word]) => word)).toEqual([
      '1 valid',
      '1 not checked',
      '1 warning',
      'Holds',
      'Not checked',
      'In part',
      'Valid',
      'Not checked',
      'Warning',
    ]);
    expect(new Set(badges.map(([, shape]) => shape)).size).toBe(4);
  });

  it('on the page of a campaign', () => {
    expect(renderCampaignHtml(campaign)).toMatch(
      /id="caveats".*>Warning<.*Two masters.*>Not checked<.*Nothing to see/s,
    );
  });

  it('in JUnit', () => {
    for (const xml of [runJunit(run), campaignJunit(campaign)]) {
      expect(xml).toContain('tests="3" failures="0" errors="0" skipped="1"');
      expect(xml).toMatch(/: idle" [^>]*>\s*<skipped message="Nothing to see\."\/>/);
      expect(xml).toContain('<system-err>Warning: Two masters.</system-err>');
    }
  });

  const storedCheck = (summary: string) => {
    const stored = { checker: 'mine', verdict: 'valid', summary, anomalies: [], facts: {} };
    return storedRunSchema.parse({ ...run, format: 1, checks: [stored] }).checks[0] as CheckResult;
  };

  it('in results that were stored without caveats', () => {
    const marks = [
      'Outages were not judged: that takes 20.00 s in which no fault changes.',
      'n1, n2 and n3 all reported to be master for 9.00 s, without terms that order them.',
    ].map((summary) => checkLabelOf(storedCheck(summary)));
    expect(marks).toEqual(['not-judged', 'warning']);
  });

  it('with their reasons, in results that were stored with those only in the summaries', () => {
    const checks = [storedCheck('Not judged: no client read twice.')];
    expect(rowsOf({ checks })).toEqual({ mine: 'unchecked: not checked: no client read twice' });
  });
});

describe('a violation in the status of the nodes', () => {
  const invalid = (kind: string): CheckResult => ({
    checker: kind,
    verdict: 'invalid',
    summary: 'It broke.',
    facts: {},
    anomalies: [{ kind, title: 'it broke', story: [], operations: [] }],
  });

  it.for(['term-fell', 'left-behind', 'needless-leader-change'])('says that it rests on that alone: %s', (kind) => {
    const failed = { ...run, verdict: 'invalid' as const, checks: [...CHECKS, invalid(kind)] };
    const runs = [summaryOfRun(failed, 'one', false)];
    expect(verdictSentences(failed)).toContain(STATUS_ONLY_NOTE);
    expect(runJunit(failed)).toContain(STATUS_ONLY_NOTE);
    expect(campaignJunit({ ...campaign, runs })).toContain(STATUS_ONLY_NOTE);
    expect(printed((session) => printChecks(failed.checks, session))).toContain(STATUS_ONLY_NOTE);
    expect(printed((session) => printCampaign({ record: { ...campaign, runs }, folder: root }, session))).toContain(
      STATUS_ONLY_NOTE,
    );
  });

  it('does not say so if clients saw a violation too', () => {
    const checks = [invalid('term-fell'), invalid('stale-read')];
    expect(verdictSentences({ verdict: 'invalid', checks })).not.toContain(STATUS_ONLY_NOTE);
  });
});
