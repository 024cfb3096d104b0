import { describe, expect, it } from 'vitest';
import { watchedEvents } from '../../../src/checkers/history/coordination/watches.js';
import type { Operation, Value } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import type { RequestOptions } from '../../../src/core/ports/requests.js';
import etcd from '../../../src/systems/etcd.js';
import { noAddress } from '../../support/no-address.js';

/** Invokes the operation at a member that answers each path with a body, or with a status and an error. */
async function invoke(operation: Operation, answers: Readonly<Record<string, unknown>>) {
  const asked: RequestOptions[] = [];
  const client = etcd.client({
    options: etcd.options.parse({}),
    nodes: ['n1'],
    requests: {
      async request(_, request) {
        asked.push(request);
        const body = answers[request.path];
        if (body === 'lost' || body === 'refused') return { kind: body, error: body };
        const status = typeof body === 'object' && body !== null && 'error' in body ? 404 : 200;
        return { kind: 'answered', status, body };
      },
    },
    address: noAddress,
    clock: { nowUs: () => 0, wallMs: () => 0, setTimer: () => 0, clearTimer: () => undefined },
    random: new Random(1),
    id: 'c1',
    timeoutMs: 1000,
  });
  return { answer: await client.invoke(operation), asked };
}

const header = { revision: '9' };
const base64 = (value: Value) => btoa(typeof value === 'string' ? value : JSON.stringify(value));
const line = (result: object) => `${JSON.stringify({ result: { header, ...result } })}\n`;
const event = (revision: number, item: string, value: number) => ({
  kv: { key: base64(`t/${item}`), value: base64(value), mod_revision: String(revision) },
});
const watch = (stream: string, value: Value = { from: 3 }) =>
  invoke({ f: 'watch', key: 't', value }, { '/v3/watch': stream });

describe("etcd's watch", () => {
  it('returns the events that arrived completely, and where to continue', async () => {
    const deletion = { type: 'DELETE', kv: { key: base64('t/b'), mod_revision: '5' } };
    const stream = line({ created: true }) + line({ events: [event(4, 'a', 1), deletion] });
    const { answer } = await watch(`${stream}{"result":{"ev`);
    const events = [
      { revision: 4, item: 'a', value: 1 },
      { revision: 5, item: 'b', value: null },
    ];
    expect(answer).toMatchObject({ type: 'ok', value: { events, next: 6 } });
  });

  it('stays open for its life', async () => {
    const { asked } = await watch(line({ created: true }), { from: 3, lifeMs: 7000 });
    expect(asked).toMatchObject([{ collectMs: 7000 }]);
  });

  it('says which revisions are compacted, and continues after them', async () => {
    const { answer } = await watch(
      line({ created: true }) + line({ header: { raft_term: '2' }, canceled: true, compact_revision: '7' }),
    );
    expect(answer).toMatchObject({ type: 'ok', value: { events: [], next: 7, compacted: 7 } });
  });

  it('ends at a progress notification if it asked for one', async () => {
    const stream = line({ created: true }) + line({}) + line({ events: [event(4, 'a', 1)] });
    const { answer, asked } = await watch(stream, { from: 3, progress: true });
    expect(asked.map(({ moreBodies }) => moreBodies)).toEqual([[{ progress_request: {} }]]);
    expect(answer).toMatchObject({ type: 'ok', value: { events: [], next: 10 } });
  });

  it('asks for progress again and again if etcd has dropped the request', async () => {
    const { asked } = await watch(line({ created: true }), { from: 3, progress: true });
    const [, { moreBodies = [], bodyGapMs = 0, collectMs = 0 } = {}] = asked;
    expect(moreBodies).toContainEqual({ progress_request: {} });
    // etcd lets watches catch up every 100 ms.
    expect(moreBodies.length * bodyGapMs).toBeGreaterThan(200);
    expect(collectMs).toBeGreaterThan(moreBodies.length * bodyGapMs);
  });

  it('fails until it has received the revision that it waits for', async () => {
    const stream = line({ created: true }) + line({ events: [event(4, 'a', 1)] });
    expect((await watch(stream, { from: 3, until: 5 })).answer).toMatchObject({ type: 'fail' });
    expect((await watch(stream, { from: 3, until: 4 })).answer).toMatchObject({ type: 'ok' });
  });
});

describe("etcd's leases", () => {
  it('reports the time to live that etcd chose, not the one that the client asked for', async () => {
    const register = { f: 'register', key: 's', value: { instance: 'i1', ttlMs: 1000 } };
    const { answer } = await invoke(register, { '/v3/lease/grant': { ID: '17', TTL: '2' }, '/v3/kv/put': { header } });
    expect(answer).toMatchObject({ type: 'ok', value: { lease: '17', ttlMs: 2000 } });
  });

  it('tells that a lease has ended when etcd leaves out its time to live', async () => {
    const renew = { f: 'renew', key: 's', value: { lease: '17' } };
    const { answer } = await invoke(renew, { '/v3/lease/keepalive': { result: { ID: '17' } } });
    expect(answer).toMatchObject({ type: 'ok', value: { ttlMs: 0 } });
  });

  it('has released a lock whose lease is gone', async () => {
    const release = { f: 'release', key: 'l', value: { lease: '17' } };
    const gone = { error: 'etcdserver: requested lease not found', code: 5 };
    expect((await invoke(release, { '/v3/lease/revoke': gone })).answer).toMatchObject({ type: 'ok' });
  });

  it('does not acquire a lock that another client took in the meantime', async () => {
    const acquire = { f: 'acquire', key: 'l', value: { ttlMs: 2000 } };
    const answers = { '/v3/kv/range': { header }, '/v3/lease/grant': { ID: '17', TTL: '2' }, '/v3/kv/txn': { header } };
    expect((await invoke(acquire, answers)).answer).toMatchObject({ type: 'fail' });
  });
});

describe("etcd's transactions of a topic", () => {
  it('tell which items changed: deleting a missing one changes nothing', async () => {
    const publish = { f: 'publish', key: 't', value: { a: 1, b: null, c: null } };
    const responses = [
      { response_put: {} },
      { response_delete_range: { header } },
      { response_delete_range: { header, deleted: '1' } },
    ];
    const { answer } = await invoke(publish, { '/v3/kv/txn': { header, succeeded: true, responses } });
    expect(answer).toMatchObject({ type: 'ok', value: { revision: 9, changed: ['a', 'c'] } });
  });
});

describe("etcd's renewal of a lease", () => {
  it.each([
    ['lost', 'info'],
    ['refused', 'fail'],
  ])('that is %s ends with %s', async (reply, type) => {
    const { answer } = await invoke({ f: 'renew', key: 's', value: { lease: '17' } }, { '/v3/lease/keepalive': reply });
    expect(answer.type).toBe(type);
  });
});

describe('what etcd said reaches the checker', () => {
  const damaged = { key: base64('t/a'), value: base64('1x'), mod_revision: '4' };

  it.each<[string, number, string, string[]]>([
    ['progress just before the start', 10, line({}), []],
    ['progress that goes back', 11, line({}), ['old-progress']],
    ['progress behind an event', 3, line({ events: [event(12, 'a', 1)] }) + line({}), ['old-progress']],
    [
      'an event before a cancellation',
      5,
      line({ events: [event(4, 'a', 1)] }) + line({ canceled: true }),
      ['old-event'],
    ],
    ['a damaged event', 3, line({ events: [{ kv: damaged }] }), ['wrong-event']],
  ])('%s', async (_, from, stream, kinds) => {
    const { answer } = await watch(line({ created: true }) + stream, { from, progress: true });
    const checker = watchedEvents();
    const common = { timeUs: 0, process: 0, f: 'watch', key: 't' };
    checker.observe({ ...common, kind: 'invoke', process: 1, f: 'publish', value: { a: 1 } });
    checker.observe({ ...common, kind: 'invoke', value: { from } });
    checker.observe({ ...common, ...answer, kind: answer.type });
    expect((await checker.conclude(0)).anomalies.map(({ kind }) => kind)).toEqual(kinds);
  });

  it('how many progress requests were answered', async () => {
    const checker = watchedEvents();
    const common = { timeUs: 0, process: 0, f: 'watch', key: 't' };
    const value = { from: 3, progress: true };
    for (const stream of [line({}), '', '']) {
      const { answer } = await watch(line({ created: true }) + stream, value);
      checker.observe({ ...common, kind: 'invoke', value });
      checker.observe({ ...common, ...answer, kind: answer.type });
    }
    expect((await checker.conclude(0)).facts).toMatchObject({ progressRequests: 3, progressAnswers: 1 });
  });

  it('a value that is no JSON', async () => {
    const { answer } = await invoke({ f: 'read', key: 'k' }, { '/v3/kv/range': { kvs: [damaged] } });
    expect(answer).toMatchObject({ type: 'ok', value: '1x' });
  });
});
