import { describe, expect, it } from 'vitest';
import { AUTHENTICATIONS, type PbftMessage, type PbftOptions } from '../../../../src/consensus/pbft/index.js';
import type { NodeId } from '../../../../src/core/kernel/ids.js';
import { Cast } from './cast.js';
import { QUICK_KEYS } from './keys.js';
import { PbftWorld, type Sent } from './world.js';

/** Executes requests one after the other, so each is a batch of its own. */
function execute(world: PbftWorld, requests: number): void {
  const client = world.keys.create(`c${world.nowUs}`);
  for (let timestamp = 1; timestamp <= requests; timestamp++) {
    const asked = world.ask(client, timestamp, { f: 'append', key: 'k', value: timestamp }, ['n1']);
    expect(world.run(1000, () => asked.believed !== undefined)).toBe(true);
  }
}

const executedBy = (world: PbftWorld, id: NodeId) => world.core(id).status().commitIndex;
const metricOf = (world: PbftWorld, id: NodeId, name: string) => world.core(id).status().metrics[name];

describe.each(AUTHENTICATIONS)('with %s', (authentication) => {
  const small = { authentication, checkpointInterval: 4, logWindow: 8, stateChunkCharacters: 20, batchIntervalMs: 0 };
  const worldOf = (size: number, options: Partial<PbftOptions> = {}, mutants: string[] = []) =>
    new PbftWorld({ size, mutants, keys: QUICK_KEYS, options: { ...small, ...options } });

  describe.each([
    { size: 4, traitors: ['n1'], victims: ['n4'] },
    { size: 7, traitors: ['n1', 'n2'], victims: ['n6', 'n7'] },
  ])('replicas that missed 22 batches among $size', ({ size, traitors, victims }) => {
    /**
     * A cluster whose victims restart after missing 22 requests. The traitors' votes have made checkpoint 20 stable,
     * and no further request arrives.
     */
    function behind(isWithheld: (message: PbftMessage) => boolean, ...mutants: string[]): PbftWorld {
      const world = worldOf(size, {}, mutants);
      for (const id of victims) world.crash(id);
      execute(world, 22);
      world.onSend = (sent) =>
        traitors.includes(sent.from) && victims.includes(sent.to) && isWithheld(sent.message) ? undefined : sent;
      world.run(100);
      for (const id of victims) world.boot(id);
      return world;
    }
    const catchUp = (world: PbftWorld) => world.run(3000, () => victims.every((id) => executedBy(world, id) === 22));

    it.each<[string, readonly PbftMessage['type'][]]>([
      ['CHECKPOINTs and their proof', ['Checkpoint', 'StableProof']],
      ['votes', ['PrePrepare', 'Prepare', 'Commit', 'Decided']],
      ['the state that they are asked for', ['StateChunk']],
    ])('catch up although the traitors withhold %s', (_, types) => {
      expect(catchUp(behind(({ type }) => types.includes(type)))).toBe(true);
    });

    it('catch up although the traitors fall silent after the first chunk of the state', () => {
      expect(catchUp(behind((message) => message.type === 'StateChunk' && message.offset > 0))).toBe(true);
    });

    it('catch up although the traitors send them nothing, and they restart in the middle of the transfer', () => {
      const world = behind(() => true);
      const restarted = new Set<NodeId>();
      world.onTrace = (node, step) => {
        const message = step.name === 'Receive' ? (step.message as PbftMessage) : undefined;
        if (message?.type !== 'StateChunk' || message.offset === 0 || restarted.has(node)) return;
        restarted.add(node);
        world.at(world.nowUs, () => {
          world.crash(node);
          world.boot(node);
        });
      };
      expect(catchUp(world)).toBe(true);
      expect([...restarted].sort()).toEqual(victims);
    });

    it('stay behind for good if nobody relays the proof', () => {
      expect(catchUp(behind(() => true, 'pbft-ckpt-proof-not-relayed'))).toBe(false);
    });
  });

  it('a checkpoint becomes stable at a replica that has counted a false CHECKPOINT of the traitor', () => {
    const world = worldOf(4);
    const lie = new Cast().checkpoint('n1', 4, 'false');
    world.onSend = (sent) => {
      const { from, to, message } = sent;
      if (message.type !== 'Checkpoint' || to !== 'n4') return sent;
      return from === 'n1' ? { ...sent, message: lie } : from === 'n2' ? undefined : sent;
    };
    execute(world, 4);
    expect(world.run(1000, () => metricOf(world, 'n4', 'pbft_stable_sequence') === 4)).toBe(true);
  });

  it('a replica that the primary sent another batch catches up without a view change, even after a restart', () => {
    const world = worldOf(4);
    const cast = new Cast(authentication);
    const other = cast.proposal('n1', 1, [cast.request('other')]);
    world.onSend = (sent) =>
      sent.from === 'n1' && sent.to === 'n4' && sent.message.type === 'PrePrepare' ? { ...sent, message: other } : sent;
    execute(world, 1);
    // The restart erases the request whose timer would have made n4 leave the view.
    world.crash('n4');
    world.boot('n4');
    expect(world.run(1000, () => executedBy(world, 'n4') === 1)).toBe(true);
    expect(metricOf(world, 'n4', 'pbft_view')).toBe(0);
  });

  it('a replica catches up although a traitor replays its old STATUS after each new one', () => {
    const world = worldOf(4);
    let old: PbftMessage | undefined;
    world.onSend = (sent) => {
      if (sent.from === 'n4' && sent.message.type === 'Status') old ??= sent.message;
      return sent;
    };
    world.run(60);
    execute(world, 1);
    world.run(20);
    const replay = ({ to }: Sent) =>
      world.at(world.nowUs + 10_000, () => old && world.deliver({ from: 'n1', to, message: old }));
    let isCutOff = true;
    world.onSend = (sent) => {
      if (sent.from === 'n4' && sent.message.type === 'Status') replay(sent);
      return sent.to === 'n4' && (isCutOff || sent.from === 'n1') ? undefined : sent;
    };
    execute(world, 2);
    world.run(100);
    isCutOff = false;
    expect(old).toMatchObject({ executed: 0 });
    expect(world.run(1000, () => executedBy(world, 'n4') === 3)).toBe(true);
  });

  it('a cluster in which nobody lags sends neither proofs nor decisions', () => {
    const world = worldOf(4);
    const types = new Set<string>();
    world.onSend = (sent) => {
      types.add(sent.message.type);
      return sent;
    };
    execute(world, 22);
    world.run(1000);
    expect([...types].sort()).toEqual(['Checkpoint', 'Commit', 'PrePrepare', 'Prepare', 'Status']);
  });
});

describe('a relayed proof', () => {
  const cast = new Cast();
  const [first, second, third] = ['n1', 'n2', 'n3'].map((node) => cast.checkpoint(node, 100, 'state'));

  it.each<[string, number, unknown[]]>([
    ['with the CHECKPOINTs of a quorum is accepted', 0, [first, second, third]],
    ['with too few CHECKPOINTs is rejected', 1, [first, second]],
    ['with one CHECKPOINT twice is rejected', 1, [first, second, second]],
    ['with a CHECKPOINT for another digest is rejected', 1, [first, second, cast.checkpoint('n3', 100, 'other')]],
    [
      'with a CHECKPOINT for another sequence number is rejected',
      1,
      [first, second, cast.checkpoint('n3', 200, 'state')],
    ],
    ['with a forged CHECKPOINT is rejected', 1, [first, second, { ...second, replica: 'n3' }]],
  ])('%s', (_, rejected, proof) => {
    const world = new PbftWorld({ keys: QUICK_KEYS });
    let fetches = false;
    world.onSend = (sent) => {
      fetches ||= sent.message.type === 'FetchState';
      return sent;
    };
    const message = { type: 'StableProof', sequence: 100, digest: 'state', proof } as PbftMessage;
    world.deliver({ from: 'n1', to: 'n4', message });
    world.run(60);
    expect(metricOf(world, 'n4', 'pbft_rejected_messages_total{reason="unauthenticated"}')).toBe(rejected);
    expect(fetches).toBe(rejected === 0);
  });
});
