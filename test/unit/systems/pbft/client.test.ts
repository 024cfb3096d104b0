import { describe, expect, it } from 'vitest';
import { RunKeys } from '../../../../src/consensus/node/keys/run-keys.js';
import { type ClientExtra, replyText } from '../../../../src/consensus/pbft/index.js';
import type { Client } from '../../../../src/core/contracts/system.js';
import type { Operation, Outcome } from '../../../../src/core/history/events.js';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { type Micros, usFromMs } from '../../../../src/core/kernel/units.js';
import type { Clock } from '../../../../src/core/ports/clock.js';
import type { Reply, Request, Requests } from '../../../../src/core/ports/requests.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';
import pbft from '../../../../src/systems/pbft.js';
import { noAddress } from '../../../support/no-address.js';

const TIMEOUT_MS = 4000;
const RETRY_MS = 500;
const READ: Operation = { f: 'read', key: 'k' };
const WRITE: Operation = { f: 'write', key: 'k', value: 1 };
const DONE: Outcome = { type: 'ok' };
const LIE: Outcome = { type: 'fail', error: 'a lie' };

interface Body {
  readonly operation: Operation;
  readonly session: { readonly client: string; readonly serial: number };
  readonly extra: ClientExtra;
}

interface Asked extends Body {
  readonly node: string;
  readonly timeMs: number;
}

/** How a replica answers a request: after some time, or never. */
type Answer = { readonly afterMs: number; readonly reply: Reply } | 'silence';
type Replica = (asked: Asked, world: World) => Answer;

/** A client and scripted replicas in virtual time. */
class World implements Clock, Requests {
  readonly asked: Asked[] = [];
  readonly keys: RunKeys;
  readonly client: Client;
  private timeUs: Micros = 0;
  private timers: { atUs: Micros; fire: () => void }[] = [];

  constructor(
    readonly nodes: readonly string[],
    private readonly replica: Replica,
    options: Record<string, unknown> = {},
  ) {
    this.keys = new RunKeys(new Random(1), nodes);
    this.client = pbft.client({
      options: pbft.options.parse({ retryMs: RETRY_MS, ...options }),
      nodes,
      requests: this,
      address: noAddress,
      clock: this,
      random: new Random(1),
      id: 'c1',
      timeoutMs: TIMEOUT_MS,
      identities: this.keys,
    });
  }

  nowUs(): Micros {
    return this.timeUs;
  }

  wallMs(): number {
    return this.timeUs / 1000;
  }

  setTimer(afterUs: Micros, fire: () => void) {
    const timer = { atUs: this.timeUs + afterUs, fire };
    this.timers.push(timer);
    return timer;
  }

  clearTimer(handle: unknown): void {
    this.timers = this.timers.filter((timer) => timer !== handle);
  }

  request(node: string, { body, timeoutMs }: Request): Promise<Reply> {
    const asked = { ...(body as Body), node, timeMs: this.timeUs / 1000 };
    this.asked.push(asked);
    const answer = this.replica(asked, this);
    return new Promise((resolve) => {
      if (answer !== 'silence' && answer.afterMs < timeoutMs) {
        this.setTimer(usFromMs(answer.afterMs), () => resolve(answer.reply));
      } else {
        this.setTimer(usFromMs(timeoutMs), () => resolve({ kind: 'lost', error: 'no answer' }));
      }
    });
  }

  async invoke(operation: Operation): Promise<{ answer: Outcome; tookMs: number; asked: Asked[] }> {
    const beganMs = this.timeUs / 1000;
    const before = this.asked.length;
    let answer: Outcome | undefined;
    void this.client.invoke(operation).then((outcome) => {
      answer = outcome;
    });
    while (answer === undefined) {
      for (let turn = 0; turn < 10; turn++) await Promise.resolve();
      if (answer !== undefined) break;
      this.timers.sort((left, right) => left.atUs - right.atUs);
      const next = this.timers.shift();
      if (!next) throw new Error('the client waits for nothing');
      this.timeUs = next.atUs;
      next.fire();
    }
    return { answer, tookMs: this.timeUs / 1000 - beganMs, asked: this.asked.slice(before) };
  }

  /** The voucher of `node`, with its own MAC. */
  voucher(node: string, { session: { client, serial } }: Body, outcome: Outcome, view = 0) {
    const text = replyText({ client, timestamp: serial }, view, JSON.stringify(outcome));
    return { replica: node, view, mac: this.keys.keyring(node).mac(client, text) };
  }

  vouched(node: string, body: Body, outcome: Outcome, view = 0): Reply {
    return answered({ type: 'vouched', outcome, voucher: this.voucher(node, body, outcome, view) });
  }
}

const answered = (body: unknown, status = 200): Reply => ({ kind: 'answered', status, body });
const refused: Reply = { kind: 'refused', error: 'connection refused' };

/** A cluster in which correct replicas answer after 10 ms, and those in `others` behave as given. */
function world(
  count: number,
  others: Record<string, Replica> = {},
  { outcome = DONE, view = 0, ...options }: { outcome?: Outcome; view?: number; [option: string]: unknown } = {},
): World {
  const correct: Replica = (asked, self) => ({ afterMs: 10, reply: self.vouched(asked.node, asked, outcome, view) });
  return new World(nodeIds(count), (asked, self) => (others[asked.node] ?? correct)(asked, self), options);
}

const lying =
  (outcome: Outcome = LIE, view = 0): Replica =>
  (asked, self) => ({ afterMs: 1, reply: self.vouched(asked.node, asked, outcome, view) });
const silent: Replica = () => 'silence';
const dead: Replica = () => ({ afterMs: 1, reply: refused });
const saying =
  (reply: (asked: Asked, self: World) => Reply): Replica =>
  (asked, self) => ({ afterMs: 1, reply: reply(asked, self) });

const kindsOf = (asked: readonly Asked[]) => asked.map(({ node, extra }) => `${node} ${extra.kind}`);

describe("a PBFT client's request", () => {
  it('goes to the primary, and all other replicas are asked for the reply', async () => {
    const { answer, asked } = await world(4).invoke(WRITE);
    expect(answer).toEqual(DONE);
    expect(kindsOf(asked)).toEqual(['n1 request', 'n2 await', 'n3 await', 'n4 await']);
    expect(new Set(asked.map(({ session, operation }) => JSON.stringify([session, operation]))).size).toBe(1);
  });

  it("is signed with the key in the client's name, or has a MAC for every replica", async () => {
    for (const authentication of ['signatures', 'macs']) {
      const self = world(4, {}, { authentication });
      const { asked } = await self.invoke(WRITE);
      const { session, operation, extra } = asked[0] as Asked;
      const text = `Request\n${session.client}\n${session.serial}\nordered\n${JSON.stringify(['write', 'k', 1])}`;
      expect(operation).toEqual(WRITE);
      if (extra.kind !== 'request') throw new Error('no request');
      for (const node of self.nodes) {
        const keyring = self.keys.keyring(node);
        const isAuthentic =
          'signature' in extra.auth
            ? keyring.verify(session.client, text, extra.auth.signature)
            : keyring.verifyMac(session.client, text, extra.auth.macs[node] ?? '');
        expect(isAuthentic, `${authentication} at ${node}`).toBe(true);
      }
      expect('signature' in extra.auth).toBe(authentication === 'signatures');
    }
  });

  it('goes to all other replicas if no answer arrives for a while', async () => {
    const late: Replica = (asked, self) =>
      asked.extra.kind === 'request' ? { afterMs: 10, reply: self.vouched(asked.node, asked, DONE) } : 'silence';
    const { answer, tookMs, asked } = await world(4, { n1: silent, n2: late, n3: late, n4: late }).invoke(WRITE);
    expect(answer).toEqual(DONE);
    expect(tookMs).toBe(RETRY_MS + 10);
    expect(kindsOf(asked.slice(4))).toEqual(['n2 request', 'n3 request', 'n4 request']);
  });

  it('goes to all replicas at once if the primary is down, and is not repeated too often', async () => {
    const { answer, tookMs, asked } = await world(4, { n1: dead }, { view: 1 }).invoke(WRITE);
    expect(answer).toEqual(DONE);
    expect(tookMs).toBeLessThan(20);
    expect(kindsOf(asked.slice(4))).toEqual(['n1 request', 'n2 request', 'n3 request', 'n4 request']);

    const nobody = await world(4, { n1: dead, n2: dead, n3: dead, n4: dead }).invoke(WRITE);
    expect(nobody.asked.length).toBeLessThan(4 * (2 + TIMEOUT_MS / RETRY_MS));
  });

  it('goes to the primary of the view that replicas name', async () => {
    const self = world(4, {}, { view: 6 });
    await self.invoke(WRITE);
    expect(kindsOf((await self.invoke(WRITE)).asked)).toContain('n3 request');
  });

  it('does not go to a wrong primary because one replica names a false view', async () => {
    for (const view of [0, 7]) {
      const self = world(4, { n2: lying(DONE, view) }, { view: 4 });
      await self.invoke(WRITE);
      await self.invoke(WRITE);
      const { asked } = await self.invoke(WRITE);
      expect(kindsOf(asked)).toContain('n1 request');
    }
  });

  it('has a later timestamp than all before it, and another client name if the outcome of an earlier one is unknown', async () => {
    let isUp = true;
    const flaky: Replica = (asked, self) =>
      isUp ? { afterMs: 10, reply: self.vouched(asked.node, asked, DONE) } : 'silence';
    const self = world(4, { n1: flaky, n2: flaky, n3: flaky, n4: flaky });
    await self.invoke(WRITE);
    await self.invoke(READ);
    isUp = false;
    expect((await self.invoke(WRITE)).answer).toMatchObject({ type: 'info' });
    isUp = true;
    await self.invoke(WRITE);
    const sessions = [...new Map(self.asked.map(({ session }) => [JSON.stringify(session), session])).values()];
    expect(sessions.map(({ serial }) => serial)).toEqual([1, 2, 3, 1]);
    expect(new Set(sessions.map(({ client }) => client)).size).toBe(2);
    expect(sessions[3]?.client).toMatch(/^c1\.2\.[\w-]{43}$/);
  });
});

describe('the result that a PBFT client accepts', () => {
  it('needs vouchers of f+1 replicas, however early fewer of them answer', async () => {
    expect((await world(4, { n1: lying() }).invoke(WRITE)).answer).toEqual(DONE);
    expect((await world(7, { n1: lying(), n5: lying() }).invoke(WRITE)).answer).toEqual(DONE);
    // With f+1 traitors, a client can be deceived.
    expect((await world(4, { n1: lying(), n2: lying() }).invoke(WRITE)).answer).toEqual(LIE);
  });

  it('needs different replicas: repeated answers of one count once', async () => {
    let lies = 0;
    // The replica's answers to both requests arrive at about the same time.
    const twice: Replica = (asked, self) => {
      lies++;
      const afterMs = asked.extra.kind === 'await' ? RETRY_MS + 20 : 10;
      return { afterMs, reply: self.vouched(asked.node, asked, LIE) };
    };
    const { answer } = await world(4, { n1: silent, n2: twice, n3: silent, n4: silent }).invoke(WRITE);
    expect(answer).toEqual({ type: 'info', error: 'timeout' });
    expect(lies).toBe(2);
  });

  it('needs authentic vouchers for this request, result and view', async () => {
    const forgeries: ((asked: Asked, self: World) => unknown)[] = [
      (asked, self) => self.voucher('n2', asked, LIE),
      (asked, self) => ({ ...self.voucher('n1', asked, LIE), replica: 'n2' }),
      (asked, self) => ({ ...self.voucher('n2', asked, LIE), replica: 'n1' }),
      (asked, self) => self.voucher('n1', { ...asked, session: { ...asked.session, serial: 7 } }, LIE),
      (asked, self) => self.voucher('n1', asked, DONE),
      (asked, self) => ({ ...self.voucher('n1', asked, LIE), view: 1 }),
    ];
    // n2 lies too, with a valid voucher. So the client would believe the lie if it accepted n1's forged voucher.
    for (const forge of forgeries) {
      const forger = saying((asked, self) => answered({ type: 'vouched', outcome: LIE, voucher: forge(asked, self) }));
      expect((await world(4, { n1: forger, n2: lying() }).invoke(WRITE)).answer).toEqual(DONE);
    }
  });

  it('needs well-formed vouchers', async () => {
    const bodies: ((asked: Asked, self: World) => unknown)[] = [
      () => undefined,
      () => null,
      () => 'vouched',
      () => [],
      () => LIE,
      () => ({ type: 'vouched' }),
      () => ({ type: 'vouched', outcome: LIE, voucher: null }),
      (asked, self) => ({ type: 'vouched', outcome: null, voucher: self.voucher('n1', asked, LIE) }),
      (asked, self) => ({ type: 'vouched', outcome: LIE, voucher: { ...self.voucher('n1', asked, LIE), view: '0' } }),
      (asked, self) => ({ type: 'vouched', outcome: LIE, voucher: { ...self.voucher('n1', asked, LIE), mac: 7 } }),
      (asked, self) => ({ outcome: LIE, voucher: self.voucher('n1', asked, LIE), type: 'vouch' }),
    ];
    for (const body of bodies) {
      const odd = saying((asked, self) => answered(body(asked, self)));
      expect((await world(4, { n1: odd, n2: lying() }).invoke(WRITE)).answer).toEqual(DONE);
    }
    const failing = saying((asked, self) => ({ ...self.vouched('n1', asked, LIE), status: 500 }) as Reply);
    expect((await world(4, { n1: failing, n2: lying() }).invoke(WRITE)).answer).toEqual(DONE);
    // An outcome of type `info` is not the result of a request.
    const info: Outcome = { type: 'info', error: 'who knows' };
    expect((await world(4, { n1: lying(info), n2: lying(info) }).invoke(WRITE)).answer).toEqual(DONE);
  });
});

describe("a PBFT client's outcomes", () => {
  it('a request that nobody received surely did not happen', async () => {
    const { answer } = await world(4, { n1: dead, n2: dead, n3: dead, n4: dead }).invoke(WRITE);
    expect(answer).toEqual({ type: 'fail', error: 'no replica could be reached' });
  });

  it('an update that a replica may have received has an unknown outcome, and such a read fails', async () => {
    const quiet = { n1: dead, n2: silent, n3: dead, n4: dead };
    expect((await world(4, quiet).invoke(WRITE)).answer).toEqual({ type: 'info', error: 'timeout' });
    expect((await world(4, quiet).invoke(READ)).answer).toEqual({ type: 'fail', error: 'timeout' });
  });

  it('come within the timeout', async () => {
    for (const replica of [silent, dead, lying()]) {
      const { tookMs } = await world(4, { n1: replica, n2: silent, n3: silent, n4: silent }).invoke(WRITE);
      expect(tookMs).toBeLessThanOrEqual(TIMEOUT_MS);
    }
  });
});

describe('an unordered read', () => {
  const value = (number: number): Outcome => ({ type: 'ok', value: number });

  it('goes to all replicas, and is accepted if a quorum agrees', async () => {
    const { answer, asked } = await world(4, { n1: lying() }, { outcome: value(7), reads: 'read-only' }).invoke(READ);
    expect(answer).toEqual(value(7));
    expect(asked.map(({ node, extra }) => [node, 'readOnly' in extra && extra.readOnly])).toEqual(
      nodeIds(4).map((node) => [node, true]),
    );
  });

  it('is ordered under another client name, without a gap in its timestamps, as soon as no quorum can agree', async () => {
    const stale =
      (fresh: number): Replica =>
      (asked, self) => {
        const isReadOnly = asked.extra.kind === 'request' && asked.extra.readOnly;
        return { afterMs: 10, reply: self.vouched(asked.node, asked, value(isReadOnly ? fresh : 9)) };
      };
    const self = world(4, { n1: stale(1), n2: stale(1), n3: stale(2), n4: stale(2) }, { reads: 'read-only' });
    const { answer, asked, tookMs } = await self.invoke(READ);
    expect(answer).toEqual(value(9));
    expect(tookMs).toBe(20);
    expect(kindsOf(asked.slice(4))).toEqual(['n1 request', 'n2 await', 'n3 await', 'n4 await']);
    expect(asked.map(({ session }) => session.serial)).toEqual([1, 1, 1, 1, 1, 1, 1, 1]);
    expect(new Set(asked.map(({ session }) => session.client)).size).toBe(2);
    const next = (await self.invoke(READ)).asked;
    expect(next.map(({ session }) => session)).toEqual(
      asked.map(({ session: { client, serial } }) => ({ client, serial: serial + 1 })),
    );
  });

  it('is ordered if too many replicas do not answer', async () => {
    const isReadOnly = ({ extra }: Asked) => extra.kind === 'request' && extra.readOnly;
    const shy: Replica = (asked, self) =>
      isReadOnly(asked) ? 'silence' : { afterMs: 10, reply: self.vouched(asked.node, asked, value(9)) };
    const open: Replica = (asked, self) => {
      return { afterMs: 10, reply: self.vouched(asked.node, asked, isReadOnly(asked) ? value(1) : value(9)) };
    };
    const replicas = { n1: shy, n2: shy, n3: open, n4: open };
    const { answer, tookMs } = await world(4, replicas, { reads: 'read-only' }).invoke(READ);
    expect(answer).toEqual(value(9));
    expect(tookMs).toBe(RETRY_MS + 10);
  });

  it('makes updates wait for a quorum, so that a later read reaches a replica that has executed them', async () => {
    const silent: Replica = () => 'silence';
    const few = { n3: silent, n4: silent };
    expect((await world(4, few, { reads: 'read-only' }).invoke(WRITE)).answer).toEqual({
      type: 'info',
      error: 'timeout',
    });
    expect((await world(4, few).invoke(WRITE)).answer).toMatchObject(DONE);
    expect((await world(4, { n4: silent }, { reads: 'read-only' }).invoke(WRITE)).answer).toMatchObject(DONE);
  });

  it('is not used for writes, which are always ordered', async () => {
    const { asked } = await world(4, {}, { reads: 'read-only' }).invoke(WRITE);
    expect(kindsOf(asked)).toEqual(['n1 request', 'n2 await', 'n3 await', 'n4 await']);
  });
});

describe('the PBFT system', () => {
  it('needs keys and four nodes', () => {
    const context = { id: 'n1', nodes: nodeIds(4), random: new Random(1), options: {} };
    const keys = new RunKeys(new Random(1), nodeIds(4)).keyring('n1');
    if (pbft.node.kind !== 'hosted') throw new Error('not hosted');
    const { create } = pbft.node;
    expect(() => create(context)).toThrow('the pbft node n1 was given no keys');
    expect(() => create({ ...context, nodes: nodeIds(3), keys })).toThrow('pbft needs at least 4 nodes, not 3');
    expect(create({ ...context, keys }).status()).toMatchObject({ up: true });
    const clientContext = {
      options: pbft.options.parse({}),
      nodes: nodeIds(4),
      requests: { request: async () => refused },
      address: noAddress,
      clock: world(4),
      random: new Random(1),
      id: 'c1',
      timeoutMs: 1,
    };
    expect(() => pbft.client(clientContext)).toThrow(
      'clients of pbft need keys to authenticate their requests, but this cluster does not generate keys',
    );
  });

  it('refuses a run with fewer nodes before anything starts', async () => {
    const catalogue = await loadCatalogue(process.cwd());
    await expect(planRun(runOptions({ system: 'pbft', nodes: 3 }), catalogue)).rejects.toMatchObject({
      code: 'bad-argument',
      message: 'pbft needs at least 4 nodes, not 3',
      wayOut: expect.stringContaining('--nodes 4'),
    });
    await expect(planRun(runOptions({ system: 'pbft', nodes: 4 }), catalogue)).resolves.toBeDefined();
  });

  it('requires a log with room for two checkpoints, because replicas would otherwise wait for each checkpoint', () => {
    expect(pbft.options.safeParse({ logWindow: 150 }).error?.issues[0]?.message).toMatch(
      /twice the checkpoint interval/,
    );
    expect(pbft.options.parse({ logWindow: 20, checkpointInterval: 10 })).toMatchObject({ logWindow: 20 });
  });
});
