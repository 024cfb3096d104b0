import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import type { Operation, RunEvent } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { NodeConnection } from '../../../../src/systems/maelstrom/dialect.js';
import type { Body } from '../../../../src/systems/maelstrom/message.js';
import { kafka } from '../../../../src/systems/maelstrom/workloads/kafka.js';
import { sized } from '../../../support/nightly.js';

/** The ways in which correct servers differ. */
const STYLE = fc.record({
  first: fc.constantFrom(0, 1, 1000),
  gap: fc.constantFrom(1, 3),
  batch: fc.constantFrom(1, 3, 1000),
  nothing: fc.constantFrom([], null, undefined),
  uncommitted: fc.constantFrom(-1, 0, undefined),
  /** Whether the server lists the offset after the committed one, instead of the committed one. */
  listsNext: fc.boolean(),
  /** Number of requests that pass before a message can be polled. */
  lateness: fc.nat(10),
  /** Share of the requests that time out, before or after they took effect. */
  timeouts: fc.constantFrom(0, 0.1),
});
type Style = typeof STYLE extends fc.Arbitrary<infer Drawn> ? Drawn : never;
type Offsets = Record<string, number>;
type Server = (request: Body) => object;

const PLAIN: Style = {
  first: 0,
  gap: 1,
  batch: 3,
  nothing: [],
  uncommitted: 0,
  listsNext: false,
  lateness: 0,
  timeouts: 0,
};

function server({ first, gap, batch, nothing, uncommitted, listsNext, lateness }: Style): Server {
  const logs: Record<string, { offset: number; msg: unknown; sent: number }[]> = {};
  const committed: Offsets = {};
  let requests = 0;
  return ({ type, key, msg, offsets, keys }) => {
    requests++;
    const each = Object.entries((offsets ?? {}) as Offsets);
    if (type === 'send') {
      const log = logs[key as string] ?? [];
      const offset = first + gap * log.length;
      logs[key as string] = [...log, { offset, msg, sent: requests }];
      return { offset };
    }
    if (type === 'poll') {
      const msgs = each.map(([key, from]) => {
        const due = (logs[key] ?? []).filter(({ offset, sent }) => offset >= from && sent + lateness < requests);
        return [key, due.length > 0 ? due.slice(0, batch).map(({ offset, msg }) => [offset, msg]) : nothing];
      });
      return { msgs: msgs.length > 0 ? Object.fromEntries(msgs) : null };
    }
    for (const [key, offset] of each) committed[key] = offset + Number(listsNext);
    if (type === 'commit_offsets') return {};
    return { offsets: Object.fromEntries((keys as string[]).map((key) => [key, committed[key] ?? uncommitted])) };
  };
}

/** Runs the workload with three clients, and returns the check and the requests. */
async function run(serve: Server, seed: number, timeouts = 0) {
  const random = new Random(seed);
  const options = kafka.workload.options.parse({});
  const workload = kafka.workload.create({ options, random: random.fork('load'), concurrency: 3, nodes: ['n0', 'n1'] });
  const newClient = (process: number) => ({ process, perform: kafka.client({ node: 'n0', random }) });
  const clients = [0, 1, 2].map(newClient);
  const events: RunEvent[] = [];
  const requests: Body[] = [];

  async function perform(operation: Operation, share: number): Promise<void> {
    const conversation: NodeConnection = {
      async ask(request, fields) {
        requests.push(request);
        if (!random.chance(share))
          return { type: 'ok', fields: fields.parse(JSON.parse(JSON.stringify(serve(request)))) };
        if (random.chance(0.5)) serve(request);
        return { type: 'info', error: 'timeout' };
      },
    };
    const { process, perform } = random.pick(clients);
    events.push({ ...operation, kind: 'invoke', process, timeUs: events.length });
    const outcome = await perform(operation, conversation);
    events.push({ ...operation, ...outcome, kind: outcome.type, process, timeUs: events.length });
    workload.learn?.(operation, outcome);
    if (outcome.type === 'info') clients[process % 3] = newClient(process + 3);
  }

  for (let done = 0; done < 300; done++) await perform(workload.next(), timeouts);
  for (const operation of workload.finalReads()) await perform(operation, 0);
  const [result] = await checkEvents([events], workload.checkers(), 1000);
  return { result, requests };
}

describe('the workload kafka', () => {
  it('passes correct servers of every style, and polls all their messages', async () => {
    await fc.assert(
      fc.asyncProperty(STYLE, fc.nat(), async (style, seed) => {
        const { result } = await run(server(style), seed, style.timeouts);
        expect(result).toMatchObject({ verdict: 'valid', facts: { 'never polled': 0 } });
      }),
      { numRuns: sized(20, 1000) },
    );
  });

  it("makes Maelstrom's requests: numbers in strings as keys, polls from 0, and commits of what was polled", async () => {
    const { requests } = await run(server(PLAIN), 1);
    const ofType = (name: string) => requests.filter(({ type }) => type === name);
    const key = expect.stringMatching(/^\d+$/);
    expect(ofType('send')[0]).toEqual({ type: 'send', key, msg: 1 });
    expect(ofType('list_committed_offsets')[0]).toEqual({
      type: 'list_committed_offsets',
      keys: expect.arrayContaining([key]),
    });
    const commit = requests.findIndex(({ type }) => type === 'commit_offsets');
    expect(requests[commit - 1]?.type).toBe('poll');
    expect(new Set(Object.values(requests[commit - 1]?.offsets as Offsets))).toEqual(new Set([0]));
  });

  const polling = (shift: number) => (request: Body) => {
    const offsets = Object.entries((request.offsets ?? {}) as Offsets).map(([key, from]) => [
      key,
      from && from + shift,
    ]);
    return request.type === 'poll' ? { ...request, offsets: Object.fromEntries(offsets) } : request;
  };

  it.each([
    ['poll-skip', polling(1)],
    ['nonmonotonic-poll', polling(-1)],
    [
      'committed-too-far',
      (request: Body) => (request.type === 'commit_offsets' ? { ...request, offsets: { 1: 99 } } : request),
    ],
  ])('provokes %s', async (kind, twist) => {
    const serve = server(PLAIN);
    const { result } = await run((request) => serve(twist(request)), 1);
    expect(result?.facts).toHaveProperty(kind);
  });

  it('fails a server whose polls return nothing', async () => {
    const { result } = await run(server({ ...PLAIN, lateness: Number.POSITIVE_INFINITY }), 1);
    expect(result?.anomalies[0]?.kind).toBe('unseen');
  });
});
