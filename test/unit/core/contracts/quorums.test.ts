import { expect, it } from 'vitest';
import { withoutTraceCheckers } from '../../../../src/campaign/runs/perform-request.js';
import { progressLimitsOf } from '../../../../src/checkers/liveness/limits.js';
import { quorumUnder } from '../../../../src/checkers/liveness/quorum.js';
import type { NemesisContext } from '../../../../src/core/contracts/nemesis.js';
import type { PeerMessages } from '../../../../src/core/contracts/peer-messages.js';
import { declaredQuorums } from '../../../../src/core/contracts/quorums.js';
import type { System } from '../../../../src/core/contracts/system.js';
import { chooseTargets } from '../../../../src/core/contracts/targets.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import type { Catalogue } from '../../../../src/run/catalogue/catalogue.js';
import { FaultyNodes } from '../../../../src/run/context/trackers/faulty-nodes.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import type { RunPlan } from '../../../../src/run/plan/plan-run.js';
import raft from '../../../../src/systems/raft.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const OPTIONS = raft.options.parse({});
const declaring = (given: Partial<PeerMessages>): System => ({
  ...raft,
  peerMessages: () => ({ decoder: 'json-lines', ...given }),
});
const FLEXIBLE = declaring({ quorums: { election: (voters) => voters - 1, commit: 2 } });

it.each<[string, System, number[]]>([
  ['nothing', declaring({}), [3, 3, 3]],
  ['flexible quorums', FLEXIBLE, [4, 2, 4]],
  ['only the commit quorum', declaring({ quorums: { commit: 2 } }), [4, 2, 4]],
  ['quorums in its mapping', declaring({ mapping: { quorums: { commit: 4 } } as never }), [3, 4, 4]],
  ['three voters', declaring({ voters: 3 }), [2, 2, 4]],
  ['a traitor', { ...raft, byzantine: { traitors: 1 } }, [4, 4, 4]],
  ['the quorum of its steady service', { ...raft, steadiness: () => ({ quorum: 4, electionMs: 1 }) }, [3, 3, 4]],
])('five nodes whose adapter declares %s have these quorums', (_, system, expected) => {
  const { election, commit, serving } = declaredQuorums(system, OPTIONS, 5);
  expect([election, commit, serving]).toEqual(expected);
});

it('three of five nodes need not serve if four elect, also if their messages are not read', () => {
  const unread = withoutTraceCheckers({ systems: new Map([['raft', FLEXIBLE]]) } as unknown as Catalogue).systems;
  for (const system of [FLEXIBLE, ...unread.values()]) {
    const rule = { nodes: NODES, ...progressLimitsOf(system, OPTIONS, 5) };
    expect(quorumUnder([{ kind: 'kill', nodes: ['n1'] }], rule)).toBeDefined();
    expect(quorumUnder([{ kind: 'kill', nodes: ['n1', 'n2'] }], rule)).toBeUndefined();
  }
});

it('the declared quorum of the remaining members counts during a change', () => {
  const system = declaring({ quorums: { election: (voters) => Math.min(voters, 4) } });
  const rule = { nodes: NODES, ...progressLimitsOf(system, OPTIONS, 5) };
  const leaving: Fault = { kind: 'remove-member', nodes: ['n5'], wipe: false, staysAt: 'joint' };
  expect(quorumUnder([leaving], rule)).toBeDefined();
  expect(quorumUnder([leaving, { kind: 'kill', nodes: ['n1'] }], rule)).toBeUndefined();
});

it('nemeses spare the declared quorum', () => {
  const options = runOptions({ system: 'raft' });
  const plan = { system: FLEXIBLE, systemOptions: OPTIONS, options, traits: {}, nemeses: [] } as unknown as RunPlan;
  const context = { ...new FaultyNodes(plan).known, nodes: NODES, random: new Random(1), available: () => NODES };
  const sizesOf = (target: 'minority' | 'majority') =>
    new Set(
      Array.from({ length: 20 }, () => chooseTargets(context as never as NemesisContext<unknown>, target)?.length),
    );
  expect([sizesOf('minority'), sizesOf('majority')]).toEqual([new Set([1]), new Set([4])]);
});
