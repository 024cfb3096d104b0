import { raft } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { NodeStatus } from '../../../src/core/history/events.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { checkOf, dropping, runOf, undeclared } from './runs.js';

const declaringOneTime: System = { ...undeclared(raft), electionMs: () => 1000 };

function reporting(system: System, change: (status: NodeStatus, node: string) => NodeStatus): System {
  return { ...system, status: async (...asked) => change(await system.status(...asked), asked[1]) };
}

describe('a correct cluster whose adapter declares only electionMs', () => {
  it.for<readonly [string, (status: NodeStatus) => NodeStatus]>([
    ['names no leader', ({ leader: _, ...status }) => status],
    [
      'names the leader only at the leader',
      ({ leader, ...status }) => ({ ...status, ...(status.role === 'leader' && leader && { leader }) }),
    ],
    [
      'names the leader only at the followers',
      ({ leader, ...status }) => ({ ...status, ...(status.role !== 'leader' && leader && { leader }) }),
    ],
    ['has only roles', ({ up, role }) => ({ up, ...(role && { role }) })],
    ['has no roles', ({ role: _, ...status }) => status],
    ['says only that a node is up', ({ up }) => ({ up })],
  ])('is valid if its status %s', async ([, change]) => {
    const record = await runOf(reporting(declaringOneTime, change), { rate: 20 });
    expect([record.verdict, checkOf(record, 'at-rest')?.caveat], record.narrative.join(' ')).toEqual([
      'valid',
      undefined,
    ]);
  });

  it('is invalid if a follower names another leader', async () => {
    const system = reporting(declaringOneTime, (status) =>
      status.role === 'follower' ? { ...status, leader: 'n9' } : status,
    );
    expect(firstFailureOf(await runOf(system, { rate: 20 }))).toEqual({
      checker: 'at-rest',
      rule: 'wrong-leader-named',
    });
  });

  it('is not examined by roles that are guesses', async () => {
    const system = reporting(declaringOneTime, (status) => ({ ...status, leader: 'n9' }));
    expect((await runOf({ ...system, guessesRoles: () => true }, { rate: 20 })).verdict).toBe('valid');
  });

  describe('and reports an error as an unknown outcome', () => {
    const { transferLeadership: _a, changeMembership: _b, ...plain } = declaringOneTime;

    /** After the load, a request gets an error from a follower, and the leader's answer only if it `serves`. */
    function refusing(serves: boolean): System {
      let leader = '';
      const system = reporting(plain, (status, node) => {
        if (status.role === 'leader') leader = node;
        return status;
      });
      const client: System['client'] = (context) => {
        const real = plain.client(context);
        const isAtRest = context.clock.nowUs() > 4e6;
        return {
          async invoke(...asked) {
            const node = context.home ?? (leader === 'n1' ? 'n2' : 'n1');
            const isRefused = isAtRest && asked[0].f !== 'read' && (node !== leader || !serves);
            return isRefused ? { type: 'info', error: 'status 500', node } : await real.invoke(...asked);
          },
        };
      };
      return { ...system, client };
    }
    const options = { rate: 20, timeLimitMs: 2000 };
    const UNANSWERED = { checker: 'at-rest', rule: 'unanswered-request' };

    it('gets only a warning if the leader serves what a follower refuses', async () => {
      const record = await runOf(refusing(true), options);
      expect([record.verdict, checkOf(record, 'at-rest')], record.narrative.join(' ')).toMatchObject([
        'valid',
        { caveat: 'warning', summary: expect.stringMatching(/status 500.*'elsewhere'/) },
      ]);
    });

    it('is invalid if the leader refuses too, or if every node must answer', async () => {
      for (const system of [refusing(false), { ...refusing(true), atRestMs: () => 1000 }])
        expect(firstFailureOf(await runOf(system, options))).toEqual(UNANSWERED);
    });
  });

  it('gets only a warning if followers ignore a client, which then finds the leader', async () => {
    const { transferLeadership: _a, changeMembership: _b, ...plain } = declaringOneTime;
    const system = dropping(plain, 0, (_, effect) => effect.kind === 'reply' && effect.response.type === 'redirect');
    const options = { rate: 20, timeLimitMs: 4000, systemOptions: { roaming: true } };
    const promising = await runOf({ ...system, atRestMs: () => 1000 }, options);
    expect(firstFailureOf(promising)).toEqual({ checker: 'at-rest', rule: 'unanswered-request' });
    const record = await runOf(system, options);
    expect([record.verdict, checkOf(record, 'at-rest')], record.narrative.join(' ')).toMatchObject([
      'valid',
      { caveat: 'warning', summary: expect.stringContaining('did not answer the only active client') },
    ]);
  });
});

describe('a system that passes the leadership on by design', () => {
  it('gets only a warning, also if a fault held up the rotation', async () => {
    let polls = 0;
    const isDown = new Set<string>();
    const system = reporting(undeclared(raft), ({ up }, node) => {
      if (up) isDown.delete(node);
      else isDown.add(node);
      if (isDown.size < 2) polls++;
      const term = Math.floor(polls / 6);
      const leader = `n${1 + (term % 3)}`;
      return up ? { up, term, leader, role: node === leader ? 'leader' : 'follower' } : { up };
    });
    const faults = [
      { fromUs: 2e6, untilUs: 6e6, nemesis: 'kill', fault: { kind: 'kill', nodes: ['n1', 'n3'] } } as const,
    ];
    const record = await runOf(system, { rate: 20, timeLimitMs: 7000, schedule: { faults } });
    expect([record.verdict, checkOf(record, 'at-rest')?.caveat], record.narrative.join(' ')).toEqual([
      'valid',
      'warning',
    ]);
  });
});
