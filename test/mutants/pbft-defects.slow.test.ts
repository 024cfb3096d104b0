import { describe, expect, it } from 'vitest';
import { DEFECTS, type Defect } from '../../spec/pbft/defects.js';
import { type PbftStepsContext, pbftStepsChecker } from '../../src/conformance/pbft/pbft-steps.js';
import { PBFT_MUTANTS } from '../../src/consensus/mutants/pbft.js';
import { DEFAULT_PBFT_OPTIONS } from '../../src/consensus/pbft/index.js';
import type { KillHint, Mutant } from '../../src/core/contracts/mutant.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { judged } from '../support/broken-specifications.js';
import { sized } from '../support/nightly.js';
import { simulatedTrace } from '../support/simulated-trace.js';

/** For each defect of the specification, the mutant that has the same bug. */
const MUTANTS: Partial<Record<Defect, string>> = {
  'unproved-certificates': 'pbft-vc-certificate-unverified',
  'executes-prepared': 'pbft-execute-on-prepared',
  'prepares-of-any-digest': 'pbft-prepare-digest-view-ignored',
  'accepts-second-pre-prepare': 'pbft-accept-conflicting-preprepare',
  'no-watermarks': 'pbft-no-high-watermark',
  'quorum-of-2f+1': 'pbft-quorum-2f1-when-n-not-3f1',
  'majority-is-a-quorum': 'pbft-simple-majority-quorum',
  'executes-out-of-order': 'pbft-execute-out-of-order',
  'believes-f-decisions': 'pbft-decision-of-one',
  'stable-by-itself': 'pbft-ckpt-stable-without-certificate',
  'drops-prepared': 'pbft-vc-drops-prepared',
  'lowest-certificate': 'pbft-vc-not-highest-view-certificate',
  'no-null-requests': 'pbft-vc-gap-without-null-request',
  'unverified-new-view': 'pbft-newview-unverified',
  'votes-after-view-change': 'pbft-vc-keeps-voting-in-old-view',
  'forgets-votes': 'pbft-amnesia-after-restart',
  'view-goes-back': 'pbft-view-goes-backwards',
};

/** For each remaining defect, why there is no mutant whose step the specification refuses. */
const WITHOUT: Partial<Record<Defect, string>> = {
  'accepts-unsigned-requests': 'a trace does not show who signed a request',
  'executes-requests-twice': 'the specification does not follow the requests in a batch; `pbft-safety` does',
  'client-trusts-f-replies': 'clients record no trace',
  'commits-unprepared': 'no mutant has this bug',
  'discards-at-checkpoint': 'no mutant has this bug',
  'new-view-of-few': 'no mutant has this bug',
};

/** Overrides of the mutants' hints. This mutant believes a single replica, which equals f only in a cluster of four. */
const HINTS: Partial<Record<Defect, Partial<KillHint>>> = {
  'believes-f-decisions': { nodes: 4, nemesis: 'partition:shape=isolate-one,duration=3s,interval=1s' },
};

const SEEDS = 5;

describe("the defects of PBFT's specification", () => {
  it('each have a mutant, or a reason why not', () => {
    expect([...Object.keys(MUTANTS), ...Object.keys(WITHOUT)].sort()).toEqual(Object.keys(DEFECTS).sort());
  });

  it.for(Object.entries(MUTANTS).slice(0, sized(1, undefined)))(
    '%s allows the step of %s that is refused without it',
    async ([defect, mutant]) => {
      const { kill } = PBFT_MUTANTS.find(({ name }) => name === mutant) as Mutant;
      const { nemesis, nodes = 4, options, load } = { ...kill, ...HINTS[defect as Defect] };
      const context = { ...DEFAULT_PBFT_OPTIONS, ...options, nodes: nodeIds(nodes), inOrder: true, isReference: true };
      for (let seed = 1; seed <= SEEDS; seed++) {
        const run = { system: 'pbft', nemesis, nodes, seed, timeLimitMs: 12_000, load: { ...load } };
        const events = await simulatedTrace({ ...run, systemOptions: { ...options, mutant } });
        const refusedBy = async (more: Partial<PbftStepsContext>): Promise<string[]> => {
          const { anomalies } = await judged(pbftStepsChecker({ ...context, ...more }), events);
          return anomalies.flatMap(({ title, story }) =>
            story[1]?.startsWith('According to the specification') ? title : [],
          );
        };
        const [first] = await refusedBy({});
        if (first === undefined) continue;
        expect(await refusedBy({ defect: defect as Defect })).not.toContain(first);
        return;
      }
      expect.fail('no step was refused');
    },
  );
});
