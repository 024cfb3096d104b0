import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../src/backends/cluster.js';
import { processBackend } from '../../../src/backends/process/backend.js';
import type { CheckResult } from '../../../src/core/contracts/checker.js';
import type { Answer } from '../../../src/core/contracts/system.js';
import type { Operation } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import { sleep } from '../../../src/core/ports/clock.js';
import maelstrom from '../../../src/systems/maelstrom.js';

/** Tests the table of `src/manual/23-maelstrom-protocol.md` row by row, with real nodes in two languages. */

const PUPPETS = ['test/nodes/python/puppet.py', 'test/nodes/javascript/puppet.mjs'];
const NODES = ['n0', 'n1'];
/** A timeout that only a broken test reaches. */
const PATIENCE_MS = 120_000;

class Puppets {
  constructor(readonly cluster: Cluster) {}

  perform(operation: Operation, timeoutMs = PATIENCE_MS): Promise<Answer> {
    const { requests, address, clock } = this.cluster;
    const options = maelstrom.options.parse({});
    const context = { options, nodes: NODES, requests, address, clock, random: new Random(1), id: 'c0', timeoutMs };
    return maelstrom.client(context).invoke(operation);
  }

  async say(...lines: string[]): Promise<void> {
    expect(await this.perform({ f: 'say', value: lines })).toMatchObject({ type: 'ok' });
  }

  /** The outcome of an operation that n0 answers with these lines. */
  async answered(operation: Operation, ...lines: string[]): Promise<Answer> {
    await this.perform({ f: 'prepare', value: lines });
    return this.perform(operation);
  }

  /** Waits for the next `count` lines that the node receives. */
  async heard(node: string, count: number): Promise<string[]> {
    const lines: string[] = [];
    while (lines.length < count) {
      const answer = await this.perform({ f: 'heard', node });
      if (answer.type !== 'ok') throw new Error(answer.error);
      lines.push(...(answer.value as string[]));
    }
    return lines;
  }

  async forget(): Promise<void> {
    for (const node of NODES) await this.perform({ f: 'heard', node });
  }
}

/** @returns the verdict on the protocol */
async function withPuppets(bin: string, main: (puppets: Puppets) => Promise<void>): Promise<CheckResult | undefined> {
  const cluster = await processBackend.start({
    system: maelstrom,
    systemOptions: maelstrom.options.parse({ bin }),
    nodes: NODES,
    random: new Random(1),
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  try {
    await cluster.run(() => main(new Puppets(cluster)));
  } finally {
    await cluster[Symbol.asyncDispose]();
  }
  return cluster.checks?.().find(({ checker }) => checker === 'protocol');
}

const answer = (fields: string, src = 'n0') => `{"src":"${src}","dest":"$CLIENT","body":{"in_reply_to":$ID,${fields}}}`;
const READ = { f: 'read', key: 'k1' };
const WRITE = { f: 'write', key: 'k1', value: 7 };
const BIG = '9007199254740993';

/** Cases of what a node may do. They run in this order on one shared cluster. */
const ALLOWED: Readonly<Record<string, (puppets: Puppets) => Promise<void>>> = {
  async start(puppets) {
    for (const node of NODES) {
      const [line = ''] = await puppets.heard(node, 1);
      expect(JSON.parse(line)).toEqual({
        id: expect.any(Number),
        src: expect.stringMatching(/^c\d+$/),
        dest: node,
        body: { type: 'init', msg_id: 1, node_id: node, node_ids: NODES },
      });
    }
  },
  async lines(puppets) {
    await puppets.say(
      '',
      '\uFEFF{"src":"n0","dest":"n1","body":{"text":"한글"}} \r',
      '{"id":5,"src":"n0","dest":"n1","body":{}}',
    );
    expect(await puppets.heard('n1', 2)).toEqual([
      expect.stringMatching(/^\{"id":\d+,"src":"n0","dest":"n1","body":\{"text":"한글"\}\}$/),
      '{"id":5,"src":"n0","dest":"n1","body":{}}',
    ]);
  },
  async 'between nodes'(puppets) {
    const body = `{"hash":${BIG},"ratio":1.0,"9":[{}]}`;
    await puppets.say(`{"src":"n0","dest":"n1","body":${body}}`, `{"src":"n0","dest":"n0","body":${body}}`);
    for (const node of NODES) expect((await puppets.heard(node, 1))[0]).toContain(body);
  },
  async forwarding(puppets) {
    await puppets.perform({ f: 'prepare', node: 'n1', value: [answer('"type":"read_ok","value":3', 'n1')] });
    const forward = '{"src":"$CLIENT","dest":"n1","body":{"type":"read","key":1,"msg_id":$ID}}';
    expect(await puppets.answered(READ, forward)).toMatchObject({ type: 'ok', value: 3 });
    // A forwarded message travels on the link of the node that wrote it, whatever its `src` says. So cutting n0 → n1
    // drops it.
    await puppets.forget();
    const cut = await puppets.cluster.faults.inject({ kind: 'cut', links: [{ from: 'n0', to: 'n1' }] });
    await puppets.say(forward);
    // Sleep on the cluster's clock, so that the network's earlier timers fire first, however busy the machine is.
    await sleep(puppets.cluster.clock, 20_000);
    await cut.undo();
    await puppets.say('{"src":"n0","dest":"n1","body":{"type":"after"}}');
    expect(await puppets.heard('n1', 1)).toEqual([expect.stringContaining('after')]);
  },
  async clients(puppets) {
    const stale = '{"src":"n0","dest":"$CLIENT","body":{"in_reply_to":1,"type":"read_ok","value":1}}';
    const answers = [2, 3].map((value) => answer(`"type":"read_ok","msg_id":9,"value":${value}`));
    expect(await puppets.answered(READ, stale, ...answers)).toMatchObject({ type: 'ok', value: 2 });
    await puppets.forget();
    expect(await puppets.perform(WRITE, 20)).toMatchObject({ type: 'info' });
    expect((await puppets.heard('n0', 1)).map((line) => JSON.parse(line).body)).toEqual([
      { type: 'write', key: 1, value: 7, msg_id: expect.any(Number) },
    ]);
  },
  async errors(puppets) {
    const outcomeOf = async (code: string) => (await puppets.answered(WRITE, answer(`"type":"error"${code}`))).type;
    for (const code of [1, 10, 11, 12, 14, 20, 21, 22, 30]) expect(await outcomeOf(`,"code":${code}`)).toBe('fail');
    for (const code of ['0', '13', '2', '1000', '"11"']) expect(await outcomeOf(`,"code":${code}`)).toBe('info');
    expect(await outcomeOf('')).toBe('info');
    expect(await puppets.answered(WRITE, answer('"type":"error","code":11,"text":"no leader","hint":1'))).toMatchObject(
      {
        error: 'temporarily-unavailable: no leader',
      },
    );
  },
  async 'missing key'(puppets) {
    expect(await puppets.answered(READ, answer('"type":"error","code":20'))).toMatchObject({ type: 'ok', value: null });
  },
  async services(puppets) {
    const ask = (body: string, dest = 'lin-kv') => `{"src":"n0","dest":"${dest}","body":{"msg_id":4,${body}}}`;
    await puppets.say(
      ask('"type":"write","key":"a","value":[1]'),
      ask('"type":"read","key":"a"'),
      ask('"type":"ts"', 'lin-tso'),
    );
    expect((await puppets.heard('n0', 3)).map((line) => JSON.parse(line))).toMatchObject([
      { src: 'lin-kv', body: { type: 'write_ok', in_reply_to: 4 } },
      { src: 'lin-kv', body: { type: 'read_ok', value: [1] } },
      { src: 'lin-tso', body: { type: 'ts_ok', ts: 0 } },
    ]);
  },
  async 'large numbers'(puppets) {
    const generated = await puppets.answered({ f: 'generate' }, answer(`"type":"generate_ok","id":${BIG}`));
    expect(JSON.stringify(generated)).toContain(BIG);
    await puppets.forget();
    const ask = (body: string) => `{"src":"n0","dest":"lin-kv","body":{"msg_id":4,"key":"b",${body}}}`;
    await puppets.say(
      ask(`"type":"write","value":[${BIG},"${BIG}"]`),
      ask(`"type":"cas","from":[9007199254740992,"${BIG}"],"to":0`),
      ask('"type":"read"'),
    );
    const [, cas, read] = await puppets.heard('n0', 3);
    expect(cas).toContain('"code":22');
    expect(read).toContain(`"value":[${BIG},"${BIG}"]`);
  },
  async restart(puppets) {
    const kill = await puppets.cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
    expect(await puppets.perform({ ...WRITE, node: 'n1' })).toMatchObject({ type: 'fail' });
    await puppets.say('{"src":"n0","dest":"n1","body":{"type":"lost"}}');
    await kill.undo();
    expect(await puppets.heard('n1', 1)).toEqual([expect.stringContaining('"type":"init"')]);
  },
};

const MALFORMED_LINES = [
  ['DEBUG: \u001b[31mgot a message', 'is not JSON: DEBUG: \\u001b[31mgot a message'],
  ['[1]', 'is not a JSON object: [1]'],
  ['{"src":null,"dest":"n1","body":{}}', 'has no name in `src`'],
  ['{"src":"n0","body":{}}', 'has no name in `dest`'],
  ['{"src":"n0","dest":"n1","body":"hi"}', 'has no object in `body`'],
  ['{"src":"n0","dest":"n1","type":"hi","body":{}}', 'has a field `type` outside its `body`'],
  ['{"src":"n0","dest":"n2","body":{}}', 'has a `dest` that is not a node, client or service'],
  ['{"src":"","dest":"n1","body":{}}', 'has a `src` that is not a node, client or service'],
  [
    `{"src":"n0","dest":"lin-kv","body":{"key":${'['.repeat(9000)}${']'.repeat(9000)}}}`,
    'is nested over 500 levels deep',
  ],
] as const;

const MALFORMED_ANSWERS = [
  ['"type":"read_ok"', 'no `value`'],
  ['"type":"read_ok","value":1,"leader":"n0"', 'a field `leader` that the answer must not have'],
  ['"type":"write_ok"', 'another type in place of `read_ok`'],
] as const;

describe.concurrent.each(PUPPETS)('%s', (bin) => {
  it('may do all that the protocol allows', async () => {
    const check = await withPuppets(bin, async (puppets) => {
      for (const point of Object.values(ALLOWED)) {
        await point(puppets);
        await puppets.forget();
      }
    });
    expect(check).toMatchObject({ verdict: 'valid', facts: { malformedLines: 0, malformedAnswers: 0 } });
  });

  it('is named with each malformed line and answer, and its later lines still count', async () => {
    const check = await withPuppets(bin, async (puppets) => {
      await puppets.say(...MALFORMED_LINES.map(([line]) => line));
      for (const [fields] of MALFORMED_ANSWERS) {
        expect(await puppets.answered(READ, answer(fields))).toMatchObject({ type: 'info' });
      }
    });
    expect(check?.verdict).toBe('invalid');
    expect(check?.anomalies.map(({ title }) => title)).toEqual([
      ...MALFORMED_LINES.map(([, problem]) => expect.stringContaining(`n0 wrote a line that ${problem}`)),
      ...MALFORMED_ANSWERS.map(([, problem]) => expect.stringContaining(`n0 answered \`read\` with ${problem}: {`)),
    ]);
  });
});

it("the manual's table has these points", () => {
  const [, table = ''] =
    /\| point \|.*?\n.*?\n(.*?)\n\n/s.exec(readFileSync('src/manual/23-maelstrom-protocol.md', 'utf8')) ?? [];
  const points = table.split('\n').map((row) => row.split('|')[1]?.trim());
  expect(points).toEqual([...Object.keys(ALLOWED), 'malformed line', 'malformed answer']);
});
