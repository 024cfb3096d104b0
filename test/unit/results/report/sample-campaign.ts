import { brokenBy } from '../../../../src/results/properties/count.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { storedCampaignSchema } from '../../../../src/results/store/upgrade/campaign.js';
import { caveatsOfRun, sumOfCaveats } from '../../../../src/results/verdict/caveats.js';
import { causeNameOf } from '../../../../src/results/verdict/findings.js';
import { tallyOfLists } from '../../../../src/results/verdict/tally.js';
import { unknownReasonOf } from '../../../../src/results/verdict/unknown-reason.js';

/** A campaign over these runs, as `assay certify` writes it. */
export function sampleCampaign(runs: readonly RunRecord[], overrides: Partial<CampaignRecord> = {}): CampaignRecord {
  const verdicts = runs.map(({ verdict }) => verdict);
  return withTotals({
    format: 2,
    id: '20261123T140000-certify-raft-quick-7',
    system: 'raft',
    backends: ['sim'],
    profile: 'quick',
    seed: 7,
    startedAt: '2026-11-23T14:00:00.000Z',
    finished: true,
    wallMs: 5300,
    verdict: verdicts.includes('invalid') ? 'invalid' : verdicts.includes('unknown') ? 'unknown' : 'valid',
    runs: runs.map((run, index) => ({
      runId: run.id,
      title: `${run.options.workload} × ${index % 2 === 0 ? 'partition' : 'kill'} (${run.options.backend})`,
      workload: run.options.workload,
      nemesis: index % 2 === 0 ? 'partition' : 'kill',
      backend: run.options.backend,
      seed: run.options.seed,
      verdict: run.verdict,
      headline: run.checks[0]?.summary ?? '',
      cause: causeNameOf(run),
      doubt: unknownReasonOf(run),
      checks: run.checks.map(({ checker, verdict, summary }) => ({ checker, verdict, summary })),
      reproduced: run.reproduced,
      replay: run.replay,
      durationUs: run.durationUs,
      wallMs: run.wallMs,
      counts: run.counts,
    })),
    leftOut: [],
    command: 'npx --no assay certify raft --profile quick --seed 7',
    ...overrides,
  });
}

/** Adds the tally and the caveats of the listed runs, unless the record has its own. */
export function withTotals(
  record: Omit<CampaignRecord, 'tally' | 'caveats'> & Partial<CampaignRecord>,
): CampaignRecord {
  const caveats = record.runs.map(({ checks, title, replay, runId }) => caveatsOfRun(checks, { title, replay, runId }));
  return { tally: tallyOfLists(record), caveats: sumOfCaveats(caveats), ...record };
}

/** The record with the tally and the caveats of the runs that it lists now. */
export function recounted({ tally: _, caveats: __, ...record }: CampaignRecord): CampaignRecord {
  return withTotals(record);
}

/** What is read from a `campaign.json` of format 1 with these fields. */
export function readAsFormat1(record: object): CampaignRecord {
  return storedCampaignSchema.parse(JSON.parse(JSON.stringify({ ...record, format: 1 })));
}

/** A hunt whose one failure is that of this run. Its runs with folders are `smallest`, `story` and `inconclusive`. */
export function sampleHunt({ options, replay, reproduced }: RunRecord): CampaignRecord {
  const first = { title: 'run 1', summary: 'No leader changed.', replay };
  return sampleCampaign([], {
    id: '20261123T140000-hunt-raft-7',
    profile: 'hunt',
    verdict: 'invalid',
    tally: [
      { verdict: 'valid', role: 'drawn', runs: 55 },
      { verdict: 'invalid', role: 'drawn', runs: 4 },
      { verdict: 'unknown', role: 'drawn', runs: 1, reason: 'thin-evidence', first, runIds: ['inconclusive'] },
    ],
    failures: [
      {
        rule: 'VoteOnce',
        checker: 'raft-safety',
        headline: 'A node voted twice.',
        runs: 4,
        firstRun: 2,
        afterMs: 300,
        reproduced,
        smallest: { options, runId: 'smallest', replay },
        story: { runId: 'story', replay: 'npx --no assay replay story', events: ['n1 voted twice.'] },
      },
    ],
    properties: brokenBy({ rule: 'VoteOnce', checker: 'raft-safety' }).map((each) => ({
      ...each,
      runs: { broken: 4 },
    })),
    search: { systemOptions: {}, operations: 2502, faults: 56 },
    evidence: { verdict: 'valid', summary: 'The runs reached 178 situations.' },
    command: 'npx --no assay hunt raft --seed 7',
  });
}
