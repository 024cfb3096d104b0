import { describe, expect, it } from 'vitest';
import { briefScopeLines, certifiedScopeOf } from '../../../../src/campaign/certificate/describe-options.js';
import { VerificationFindings } from '../../../../src/campaign/certificate/findings.js';
import { checkOneBuild, describeMixedBuilds } from '../../../../src/campaign/certificate/format-1/builds.js';
import type { Certificate } from '../../../../src/campaign/certificate/schema.js';
import { mergeTestedOptions, testedOptionsOf } from '../../../../src/campaign/certificate/tested-options.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import type { RunOptions } from '../../../../src/results/store/run-record.js';
import { smallCatalogue } from '../../../support/small-campaign.js';

it('a certificate has the values that were tried, the others, and the checks that a promise left off', async () => {
  const catalogue = await smallCatalogue();
  const tried = (nodes: number, systemOptions: object) =>
    testedOptionsOf({ system: 'raft', backend: 'sim', nodes, systemOptions } as RunOptions, catalogue);
  const tested = mergeTestedOptions([tried(5, { preVote: 'true' }), undefined, tried(3, { preVote: 'false' })]);
  const scope = certifiedScopeOf({ tested } as CampaignRecord);
  expect(scope.options).toEqual(
    expect.arrayContaining([
      { flag: '--nodes', tried: ['3', '5'] },
      { flag: '--pre-vote', tried: ['false', 'true'], notTried: [] },
      { flag: '--retries', tried: ['true'], notTried: ['false'] },
    ]),
  );
  expect(briefScopeLines(scope).join('\n')).toMatch(
    /varied: --nodes, --pre-vote\n.*not tried: --reads \S*follower.*one-way partition \(the promise partialPartitions, in 1 of 2 runs\)/s,
  );
});

describe('the runs of an older version', () => {
  type Facts = Record<string, string>;
  const runOf = (facts: Facts, size: number) => ({
    facts,
    options: { backend: 'any', nemeses: [], systemOptions: { size } },
  });
  const server = { program: 'server', programHash: 'a' };
  const built = { image: 'assay-kv:1 on base', imageDigest: 'a' };

  it.each<[string, boolean, Facts, Facts, number]>([
    ['two hashes of one program', true, server, { programHash: 'b' }, 2],
    ['other libraries', true, { ...server, librariesHash: 'a' }, { librariesHash: 'b' }, 1],
    ['two images of one name', true, { ...built, image: 'kv:1 on kv:1' }, { imageDigest: 'b' }, 2],
    ['images from other sources', true, built, { image: 'assay-kv:2 on base' }, 1],
    ['an image that two machines built', false, built, { imageDigest: 'b' }, 1],
    ['an upgrade', false, server, { programHash: 'a, b' }, 1],
    ['a program that an option chose', false, server, { program: 'other', programHash: 'b' }, 2],
  ])('with %s mix builds: %s', (_, isMixed, facts, changed, size) => {
    expect(describeMixedBuilds([runOf(facts, 1), runOf({ ...facts, ...changed }, size)]) !== undefined).toBe(isMixed);
  });

  it('are not needed to see that a certificate mixes builds', async () => {
    const remarks = new VerificationFindings();
    const versions: Certificate['versions'] = { program: ['server'], programHash: ['a', 'b'] };
    await checkOneBuild({ versions } as Certificate, '.', [], remarks);
    expect(remarks.unchecked).toEqual([expect.stringContaining('mixes builds: programHash is a in some runs')]);
  });
});
