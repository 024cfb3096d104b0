import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { verifyCertificate } from '../../../src/campaign/certificate/verify-certificate.js';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { planProof, proveFix } from '../../../src/campaign/strategies/prove-fix/prove-fix.js';
import { findFailure } from '../../../src/campaign/strategies/prove-fix/seen-failure.js';
import type { Verdict } from '../../../src/core/contracts/checker.js';
import { LOAD_OPTIONS } from '../../../src/results/store/campaign-record.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await smallCatalogue();
const raft = findPlugin('system', 'raft', catalogue.systems);

/** Raft with a checker called `name`, which gives the verdict `broken` whenever `isBroken` returns true. */
function brokenWhen(name: string, isBroken: (nodes: number) => boolean, broken: Verdict = 'invalid') {
  const traceCheckers: typeof raft.traceCheckers = ({ nodes }) => {
    const verdict = isBroken(nodes.length) ? broken : 'valid';
    return [
      {
        name,
        reads: 'trace',
        observe: () => {},
        conclude: () => ({ checker: name, verdict, summary: '', anomalies: [], facts: {} }),
      },
    ];
  };
  return smallEnvironment({
    catalogue: { ...catalogue, nemeses: new Map(), systems: new Map([['raft', { ...raft, traceCheckers }]]) },
  });
}

describe('a varied run', () => {
  it('makes a campaign invalid whose matrix is valid, and only then has a folder', async () => {
    const environment = await brokenWhen('sizes', (nodes) => nodes !== raft.defaultNodes);
    const { record } = await certify(
      { ...SMALL, nodes: undefined, variedRuns: 4, drawnLoad: LOAD_OPTIONS },
      environment,
    );
    expect([record.verdict, record.runs[0]?.verdict]).toEqual(['invalid', 'valid']);
    expect(record.runs[1]).toMatchObject({ title: expect.stringMatching(/^varied run/), verdict: 'invalid' });
    expect(environment.store.named('')).toEqual(record.runs.map(({ runId }) => runId).sort());
  });

  it('with too little evidence leaves the campaign valid', async () => {
    const { record } = await certify({ ...SMALL, rate: 0.5, variedRuns: 3 }, await brokenWhen('none', () => false));
    expect(record.varied?.map(({ verdict }) => verdict)).toContain('unknown');
    expect(record).toMatchObject({ verdict: 'valid', finished: true, progress: { done: 4, of: 4 } });
    expect(record.evidence?.summary).toContain('3 short randomized runs found nothing');
    expect(record.tally?.flatMap(({ reason }) => reason ?? [])).not.toContain('undecided');
  });

  it('that a checker could not decide is named, with its replay command', async () => {
    let runs = 0;
    // The first varied run and the matrix runs pass. The other two varied runs are unknown.
    const environment = await brokenWhen('slow', () => [2, 3].includes(++runs), 'unknown');
    const { record } = await certify({ ...SMALL, variedRuns: 3 }, environment);
    expect(record.verdict).toBe('valid');
    expect(record.tally).toContainEqual(expect.objectContaining({ reason: 'undecided', checker: 'slow', runs: 2 }));
    expect(record.varied?.[1]?.doubt?.replay).toContain(`--seed ${record.varied?.[1]?.options.seed}`);
  });

  const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, rate: 30 });

  it.each([true, false])('fails by slow service only if it judges that: %s', async (judgesService) => {
    const environment = { ...(await brokenWhen('steady-service', () => true)), onProgress: () => {} };
    const run = await performRequest({ title: 'varied', options, keeps: 'failed', judgesService }, environment);
    expect([run.verdict, run.doubt?.reason]).toEqual(judgesService ? ['invalid', undefined] : ['unknown', 'excused']);
    expect(environment.store.names()).toHaveLength(judgesService ? 1 : 0);
  });

  it('that does not judge slow service does not refute a fix by it', async () => {
    let runs = 0;
    // The first varied run and the matrix runs pass. The user's recovery time is shorter than the one that the varied
    // run draws.
    const broken = await brokenWhen('safety', () => runs === 1 || runs > 2);
    const { record } = await certify({ ...SMALL, variedRuns: 2 }, { ...broken, onCounted: () => runs++ });
    const failure = await findFailure(broken.store, record.runs[1]?.runId ?? '');
    const slow = await brokenWhen('steady-service', () => true);
    const proof = await proveFix(planProof(failure, { seed: 1, runs: 1 }), slow);
    expect(proof.record).toMatchObject({ verdict: 'unknown', finished: true, progress: { done: 2, of: 2 } });
    expect(record.varied).toMatchObject([{ judgesService: false }]);
    expect((await findFailure(broken.store, record.id)).failed).toEqual(failure.failed);
    const still = await proveFix(planProof(failure, { seed: 1 }), broken);
    expect(still.record.runs).toMatchObject([{ verdict: 'invalid', judgesService: false }]);
  });

  it('makes its campaign invalid although its violation does not occur again, and keeps its history', async () => {
    let runs = 0;
    const environment = await brokenWhen('once', () => ++runs === 1);
    const { record, folder } = await certify({ ...SMALL, variedRuns: 1 }, environment);
    expect(record).toMatchObject({ verdict: 'invalid', runs: [{ verdict: 'valid' }, { reproduced: false }] });
    const { runId = '' } = record.runs[1] ?? {};
    expect(readdirSync(environment.store.open(runId).path)).toContain('history.ndjson.gz');

    const options = { catalogue: environment.catalogue, signal: environment.signal, budgetMs: 60_000 };
    const { leftOut } = await verifyCertificate(join(folder, 'certificate.json'), { ...options, depth: 'replay' });
    expect(leftOut).toContainEqual(expect.stringContaining(`${runId} was not repeated`));
  });
});
