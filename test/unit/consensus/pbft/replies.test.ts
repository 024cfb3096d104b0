import { describe, expect, it } from 'vitest';
import { AUTHENTICATIONS } from '../../../../src/consensus/pbft/index.js';
import { PbftWorld } from './world.js';

describe.each(AUTHENTICATIONS)('replies of PBFT with %s', (authentication) => {
  it("are sent only after the replica's own COMMIT, which is then durable", () => {
    const world = new PbftWorld({ options: { authentication } });
    const client = world.keys.create('c1');
    const decided = new Map<string, number>();
    const committed = new Map<string, number>();
    world.onTrace = (node, step) => {
      if (step.name === 'CommittedLocal') decided.set(node, step.sequence);
      if (step.name !== 'Send') return;
      const message = step.message as { type: string; sequence: number };
      if (message.type === 'Commit') committed.set(node, Math.max(committed.get(node) ?? 0, message.sequence));
    };
    // Delay the PREPAREs to n4 until after the COMMITs, so that n4 prepares and commits in one step.
    world.onSend = (sent) => {
      if (sent.to !== 'n4' || sent.message.type !== 'Prepare') return sent;
      world.at(world.nowUs + 20_000, () => world.deliver(sent));
      return undefined;
    };
    const early: string[] = [];
    for (let timestamp = 1; timestamp <= 10; timestamp++) {
      const { answers } = world.ask(client, timestamp, { f: 'append', key: 'k', value: timestamp }, ['n1']);
      const answered = answers.set.bind(answers);
      answers.set = (node, outcome) => {
        if ((committed.get(node) ?? 0) < (decided.get(node) ?? 0)) early.push(`${node} at ${decided.get(node)}`);
        return answered(node, outcome);
      };
      expect(world.run(500, () => answers.size === 4)).toBe(true);
    }
    expect(early).toEqual([]);
  });

  it('refuse the replayed request of a dropped client, and no replica waits for it in a later view', () => {
    const world = new PbftWorld({ options: { authentication, maxSessions: 1 } });
    const append = { f: 'append', key: 'k', value: 1 };
    const [first, second] = [world.keys.create('c1'), world.keys.create('c2')];
    for (const client of [first, second]) {
      const { answers } = world.ask(client, 1, append, ['n1']);
      expect(world.run(500, () => answers.size === 4)).toBe(true);
    }
    world.crash('n1');
    const others = world.ids.slice(1);
    const later = world.ask(second, 2, { f: 'read', key: 'k' }, others);
    expect(world.run(2000, () => later.answers.size === 3)).toBe(true);
    const replayed = world.ask(first, 1, append, others);
    world.run(2000);
    const refusal = { type: 'info', error: 'session-expired in generation 1' };
    expect([...replayed.answers.values()]).toEqual([refusal, refusal, refusal]);
    expect(others.map((id) => world.core(id).status().term)).toEqual([1, 1, 1]);
  });

  it('to unordered reads wait until a restarted replica has caught up with its earlier state', () => {
    const world = new PbftWorld({ options: { authentication } });
    const client = world.keys.create('c1');
    const write = world.ask(client, 1, { f: 'write', key: 'k', value: 7 }, ['n1']);
    expect(world.run(100, () => write.answers.size === 4)).toBe(true);
    world.crash('n4');
    const { onSend } = world;
    world.onSend = (sent) => (sent.to === 'n4' ? undefined : onSend(sent));
    world.boot('n4');
    const early = world.ask(client, 2, { f: 'read', key: 'k' }, world.ids, true);
    world.run(100);
    expect([...early.answers.keys()].sort()).toEqual(['n1', 'n2', 'n3']);
    world.onSend = onSend;
    expect(world.run(2000, () => world.core('n4').status().commitIndex === 1)).toBe(true);
    const late = world.ask(client, 3, { f: 'read', key: 'k' }, world.ids, true);
    expect(world.run(100, () => late.answers.size === 4)).toBe(true);
    expect(world.accepted(late, 4)).toEqual({ type: 'ok', value: 7 });
  });
});
