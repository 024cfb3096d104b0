import { describe, expect, it } from 'vitest';
import { Authenticator, NULL_DIGEST } from '../../../../src/consensus/pbft/authentication.js';
import { AUTHENTICATIONS, type PbftOptions } from '../../../../src/consensus/pbft/index.js';
import type { Decided } from '../../../../src/consensus/pbft/messages.js';
import type { Outcome } from '../../../../src/core/history/events.js';
import type { NodeId } from '../../../../src/core/kernel/ids.js';
import type { Keyring } from '../../../../src/core/ports/keys.js';
import { Watcher } from './watcher.js';
import { PbftWorld } from './world.js';

/** A cluster in which n4 waits alone for view 1, because it missed the first batch. It receives all later messages. */
class Lonely {
  readonly world: PbftWorld;
  readonly watcher = new Watcher([]);
  /** The sequence numbers that n4 executed, in this order, and the decisions that it learnt from others. */
  readonly executed: number[] = [];
  readonly learnt: { readonly sequence: number; readonly by: readonly NodeId[] }[] = [];
  private readonly client: Keyring;
  private timestamp = 0;

  constructor(options: Partial<PbftOptions> = {}, ...mutants: string[]) {
    this.world = new PbftWorld({ mutants, options: { batchIntervalMs: 0, ...options } });
    this.world.onTrace = (node, step) => {
      this.watcher.observe(node, step);
      if (node !== 'n4') return;
      if (step.name === 'Execute') this.executed.push(step.sequence);
      if (step.name === 'LearnDecision') this.learnt.push(step);
    };
    this.client = this.world.keys.create('c1');
    const { onSend } = this.world;
    this.world.onSend = (sent) => (sent.to === 'n4' && sent.message.type !== 'Status' ? undefined : sent);
    this.ask();
    expect(this.world.run(2000, () => this.state().term === 1)).toBe(true);
    this.world.onSend = onSend;
  }

  /** Sends a request that n1, n2 and n3 execute. */
  ask() {
    const value = ++this.timestamp;
    const asked = this.world.ask(this.client, value, { f: 'append', key: 'x', value }, this.world.ids);
    this.watcher.asked(asked);
    expect(this.world.run(2000, () => ['n1', 'n2', 'n3'].every((id) => asked.answers.has(id)))).toBe(true);
    return asked;
  }

  state() {
    return this.world.core('n4').status();
  }

  /** Whether n4 executes up to this sequence number within two seconds. */
  catchesUp(sequence: number): boolean {
    return this.world.run(2000, () => this.state().commitIndex === sequence);
  }

  /** Delivers a DECIDED message of this replica to n4. Its content may be false. */
  says(replica: NodeId, sequence: number, digest: string): void {
    const { options, ids, keys } = this.world;
    const author = new Authenticator(keys.keyring(replica), ids, options.authentication);
    const message = author.authenticate<Decided>({ type: 'Decided', sequence, digest, replica });
    this.world.deliver({ from: replica, to: 'n4', message });
  }

  /** The immediate answer of n4 to a read. */
  read(): Outcome | undefined {
    const reader = this.world.keys.create('reader');
    let answer: Outcome | undefined;
    const asked = this.world.ask(reader, 1, { f: 'read', key: 'x' }, this.world.ids, true);
    this.world.run(10, () => {
      answer = asked.answers.get('n4');
      return answer !== undefined;
    });
    return answer;
  }
}

describe.each(AUTHENTICATIONS)('a replica that waits alone for a later view, with %s', (authentication) => {
  it('executes the decisions that f+1 other replicas report, and answers clients', () => {
    const lonely = new Lonely({ authentication });
    const asked = lonely.ask();
    expect(lonely.world.run(2000, () => asked.answers.has('n4'))).toBe(true);
    expect(asked.answers.get('n4')).toEqual({ type: 'ok' });
    expect(lonely.executed).toEqual([1, 2]);
    expect(lonely.learnt.map(({ by }) => by.length)).toEqual([2, 2]);
    expect(lonely.state()).toMatchObject({ role: 'candidate', term: 1 });
    expect(lonely.watcher.violations).toEqual([]);
  });

  it('takes checkpoints, which count towards a quorum', () => {
    const lonely = new Lonely({ authentication, checkpointInterval: 2, logWindow: 4 });
    // Drop n3's CHECKPOINTs, so that the others need n4's for a quorum.
    lonely.world.onSend = (sent) => (sent.from === 'n3' && sent.message.type === 'Checkpoint' ? undefined : sent);
    for (let sequence = 2; sequence <= 9; sequence++) {
      lonely.ask();
      expect(lonely.catchesUp(sequence)).toBe(true);
    }
    lonely.world.run(100);
    for (const id of ['n1', 'n2', 'n4']) {
      const { metrics } = lonely.world.core(id).status();
      expect(metrics).toMatchObject({ pbft_stable_sequence: 8, pbft_states_installed_total: 0 });
    }
    expect(lonely.watcher.violations).toEqual([]);
  });

  it('votes like the others in a view that orders the same batches again, and executes nothing twice', () => {
    const lonely = new Lonely({ authentication });
    lonely.ask();
    expect(lonely.catchesUp(2)).toBe(true);
    lonely.world.crash('n1');
    const client = lonely.world.keys.create('c2');
    const asked = lonely.world.ask(client, 1, { f: 'append', key: 'y', value: 1 }, ['n2', 'n3', 'n4']);
    lonely.watcher.asked(asked);
    expect(lonely.world.run(5000, () => asked.answers.size === 3)).toBe(true);
    expect(lonely.state()).toMatchObject({ role: 'follower', term: 1 });
    expect(lonely.executed).toEqual([1, 2, 3]);
    expect(lonely.watcher.violations).toEqual([]);
  });
});

describe('a decision reported by other replicas', () => {
  it('is accepted from f+1 replicas, each of which counts once, with its first report', () => {
    const lonely = new Lonely({}, 'pbft-readonly-starves-ordered-ops');
    for (const digest of [NULL_DIGEST, 'other', NULL_DIGEST]) lonely.says('n2', 1, digest);
    lonely.says('n3', 1, 'other');
    expect(lonely.learnt).toEqual([]);
    lonely.says('n1', 1, 'other');
    expect(lonely.learnt).toMatchObject([{ sequence: 1, by: ['n3', 'n1'] }]);
  });

  it('may be the null request', () => {
    const lonely = new Lonely({}, 'pbft-readonly-starves-ordered-ops');
    for (const replica of ['n2', 'n3']) lonely.says(replica, 1, NULL_DIGEST);
    expect(lonely.executed).toEqual([1]);
  });

  it('is ignored outside of the window, and if it is already executed', () => {
    const lonely = new Lonely({ logWindow: 4, checkpointInterval: 4 });
    expect(lonely.catchesUp(1)).toBe(true);
    const slots = lonely.state().metrics.pbft_log_slots;
    const learnt = lonely.learnt.length;
    for (const sequence of [0, 1, 5, 1000, Number.MAX_SAFE_INTEGER]) {
      for (const replica of ['n2', 'n3']) lonely.says(replica, sequence, 'other');
    }
    expect(lonely.state().metrics.pbft_log_slots).toBe(slots);
    expect(lonely.learnt.length).toBe(learnt);
  });

  it('does not let a restarted replica answer from an older state', () => {
    const lonely = new Lonely();
    expect(lonely.catchesUp(1)).toBe(true);
    lonely.world.run(20);
    expect(lonely.read()).toEqual({ type: 'ok', value: [1] });
    lonely.world.crash('n4');
    lonely.world.onSend = (sent) => (sent.to === 'n4' ? undefined : sent);
    lonely.world.boot('n4');
    expect(lonely.state().commitIndex).toBe(0);
    expect(lonely.read()).toBeUndefined();
    lonely.world.onSend = (sent) => sent;
    expect(lonely.catchesUp(1)).toBe(true);
    expect(lonely.read()).toEqual({ type: 'ok', value: [1] });
    expect(lonely.executed).toEqual([1, 1]);
  });
});

describe('the last index that a replica reports', () => {
  const restartsAlone = ({ world }: Lonely) => {
    world.run(20);
    world.crash('n4');
    world.onSend = (sent) => (sent.to === 'n4' ? undefined : sent);
    world.boot('n4');
  };

  it('does not fall in a restart after a batch that only others committed', () => {
    const lonely = new Lonely();
    expect(lonely.catchesUp(1)).toBe(true);
    restartsAlone(lonely);
    expect(lonely.state()).toMatchObject({ commitIndex: 0, lastIndex: 1 });
  });

  it('covers the slots that a proven checkpoint has replaced, before its state has arrived', () => {
    const lonely = new Lonely({ logWindow: 4, checkpointInterval: 2 });
    lonely.world.onSend = (sent) => (sent.to === 'n4' && sent.message.type !== 'Checkpoint' ? undefined : sent);
    for (let more = 0; more < 3; more++) lonely.ask();
    restartsAlone(lonely);
    expect(lonely.state()).toMatchObject({ commitIndex: 0, lastIndex: 4 });
  });
});

describe('known bugs', () => {
  it('a replica that receives no decisions stays behind, so no client has the answers of all correct replicas', () => {
    const lonely = new Lonely({}, 'pbft-readonly-starves-ordered-ops');
    const asked = lonely.ask();
    lonely.world.run(20_000);
    expect(asked.answers.has('n4')).toBe(false);
    expect(lonely.executed).toEqual([]);
  });

  it('a replica that believes a single report executes a batch that no other replica executed', () => {
    const lonely = new Lonely({}, 'pbft-decision-of-one');
    lonely.says('n2', 1, NULL_DIGEST);
    expect(lonely.executed).toEqual([1]);
    expect(lonely.watcher.violations).toContainEqual(expect.stringMatching(/^Agreement at 1/));
  });
});
