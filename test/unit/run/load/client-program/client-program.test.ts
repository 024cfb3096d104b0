import { describe, expect, it } from 'vitest';
import { EventQueue } from '../../../../../src/backends/network/event-queue.js';
import { companionsOf } from '../../../../../src/core/contracts/adapter/companions.js';
import { canAskStatus } from '../../../../../src/core/contracts/adapter/program-answers.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { Answer, ClientContext } from '../../../../../src/core/contracts/system.js';
import type { Operation } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import type { Clock } from '../../../../../src/core/ports/clock.js';
import type { ProgramRunner, ProgramSpec } from '../../../../../src/core/ports/programs.js';
import { opensConnections } from '../../../../../src/guests/clients/opens-connections.js';
import { applyReasons } from '../../../../../src/results/verdict/apply-reasons.js';
import { ClientProgram } from '../../../../../src/run/load/client-program/client-program.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';
import { defineSystem } from '../../../../../src/systems/plugin/define-system.js';
import raft from '../../../../../src/systems/raft.js';
import zookeeper from '../../../../../src/systems/zookeeper/basic.js';

const READ = { f: 'read', key: 'k' };
const WRITE = { f: 'write', key: 'k', value: 1 };
const nodes = ['n1', 'n2', 'n3'];
const system = defineSystem({ ...zookeeper, name: 'mine', client: { program: 'java', port: 'zookeeper' } });

/** A machine on which the test plays the program. */
class Stage {
  readonly starts: ProgramSpec[] = [];
  readonly input: string[] = [];
  readonly program: ClientProgram;
  readonly address = () => ({ host: '', port: 0 });
  kills = 0;
  private nowUs = 0;
  private clients = 0;
  private readonly queue = new EventQueue();

  constructor(own = system) {
    const cleared = new Set<unknown>();
    const clock: Clock = {
      nowUs: () => this.nowUs,
      wallMs: () => 0,
      setTimer: (afterUs, fire) => {
        const timer = { happen: () => void (cleared.has(timer) || fire()) };
        this.queue.push(this.nowUs + afterUs, timer);
        return timer;
      },
      clearTimer: (timer) => void cleared.add(timer),
    };
    const start: ProgramRunner['start'] = (_, given) => {
      this.starts.push(given);
      return { write: (bytes) => this.input.push(Buffer.from(bytes).toString()), kill: () => this.kills++ };
    };
    const cluster = { clock, nodes, programs: { start } as ProgramRunner, address: this.address };
    this.program = new ClientProgram({ system: own, options: runOptions({ system: 'mine' }) }, cluster, () => {});
  }

  static async ready(own = system): Promise<Stage> {
    const stage = new Stage(own);
    const started = stage.program.start();
    stage.print('{"type":"ready"}\n');
    await Promise.all([started, stage.pass(10)]);
    return stage;
  }

  client(own: Partial<ClientContext<unknown>> = {}) {
    const context = { id: `c${this.clients++}`, nodes, random: new Random(1), timeoutMs: 1000, ...own };
    return system.client({ ...context, inProgram: this.program.client } as never);
  }

  /** Invokes an operation, prints the text, and returns the outcome. */
  answer(operation: Operation, text: string): Promise<Answer> {
    const answer = this.client().invoke(operation);
    this.print(text);
    return answer;
  }

  print(text: string, to: 'stdout' | 'stderr' = 'stdout'): void {
    this.starts.at(-1)?.onOutput(to, Buffer.from(text));
  }

  exit(code: number): Promise<void> {
    this.starts.at(-1)?.onEnd({ kind: 'exited', code });
    return this.pass(0);
  }

  async pass(ms: number): Promise<void> {
    const untilUs = this.nowUs + 1000 * ms;
    while (this.queue.size > 0 && this.queue.nextTimeUs() <= untilUs) {
      this.nowUs = this.queue.nextTimeUs();
      this.queue.pop()?.happen();
      await Promise.resolve();
    }
    this.nowUs = untilUs;
  }
}

describe('a client program', () => {
  it('gets the addresses, with the node that is meant first, and only its home if it is pinned', async () => {
    const stage = await Stage.ready();
    void stage.client({ home: 'n2', prepared: { token: 'é' } }).invoke({ ...WRITE, node: 'n1' });
    const client = stage.client();
    void client.invoke({ ...READ, node: 'n3' });
    await client.close?.();
    expect(stage.input).toEqual([
      '{"id":1,"client":"c0","timeoutMs":1000,"nodes":["n2:2181"],"node":"n2:2181","f":"write","key":"k","prepared":{"token":"\\u00e9"},"value":1}\n',
      expect.stringMatching(/"nodes":\["n3:2181","n.:2181","n.:2181"\],"node":"n3:2181","f":"read","key":"k"}/),
      '{"close":"c1"}\n',
    ]);
  });

  it('may answer in any order, among banners and logs, in pieces and with CRLF', async () => {
    const stage = await Stage.ready();
    const answers = [READ, WRITE, WRITE, WRITE].map((operation) => stage.client().invoke(operation));
    stage.print('SLF4J: no binding\r\n\n{"level":"info","id":1}\n{main} up\n{"type":"log","id":"a1"}\n{"id":"4","ty');
    stage.print('pe":"unknown"}\r\n{"id":3,"type":"fail","error":"cas-mismatch","node":"n2:2181"}\n');
    stage.print('{"id": 2, "type": "ok", "node": ""}\n{"id":1,"type":"ok","value":null,"node":"n1"}\n');
    expect(await Promise.all(answers)).toEqual([
      { type: 'ok', value: null, node: 'n1' },
      { type: 'ok' },
      { type: 'fail', error: 'cas-mismatch', node: 'n2' },
      { type: 'info', error: 'no reason given' },
    ]);
    expect(stage.program.conclude()).not.toHaveProperty('caveat');
  });

  it("may answer null to any operation, since a user's write may return the value before it", async () => {
    const answer = (await Stage.ready()).answer(WRITE, '{"id":1,"type":"ok","value":null}\n');
    expect(await answer).toEqual({ type: 'ok', value: null });
  });

  it('gets another node first after a slow failure that names none', async () => {
    const stage = await Stage.ready();
    const client = stage.client();
    for (const [index, tookMs] of [10, 1000, 10].entries()) {
      void client.invoke(WRITE);
      await stage.pass(tookMs);
      stage.print(`{"id":${index + 1},"type":"fail","error":"no node was reached"}\n`);
    }
    const [[a, b, c], ...later] = stage.input.map((line) => JSON.parse(line).nodes);
    expect(later).toEqual([
      [a, b, c],
      [b, c, a],
    ]);
  });

  it('loses no digit of a large integer, and gets it back as a number', async () => {
    const stage = await Stage.ready();
    const value = { lease: '7587889911223344557', exact: 2 ** 53, text: '7587889911223344558' };
    const line = `{"id":1,"type":"ok","value":{"lease":${value.lease},"exact":${value.exact},"text":"${value.text}"}}\n`;
    expect(await stage.answer({ f: 'acquire' }, line)).toEqual({ type: 'ok', value });
    void stage.client().invoke({ f: 'renew', value });
    expect(stage.input[1]).toContain(line.slice(line.indexOf('"value"')));
  });

  it('may repeat an answer, or answer after "unknown", but a contradiction takes the blame for a violation', async () => {
    const stage = await Stage.ready();
    await stage.answer(WRITE, '{"id":1,"type":"unknown"}\n{"id":1,"type":"ok"}\n');
    await stage.answer(
      WRITE,
      '{"id":2,"type":"fail"}\n{"id":2,"type":"fail","error":"x"}\n{"id":2,"type":"unknown"}\n',
    );
    expect(verdictsBeside(stage, 'linearizability')).toEqual(['invalid', 'valid']);
    stage.print('{"id":2,"type":"ok"}\n');
    expect(verdictsBeside(stage, 'linearizability')).toEqual(['unknown', 'unknown']);
  });

  it.each([
    ['{"id":1,"type":"ok","value":{"id":2,"type":"ok"}', 'is no JSON'],
    ["{'id': 1, 'type': 'ok'}", 'is no JSON'],
    ['{"id":1,"type":"success"}', 'another `type`'],
    ['{"id":2,"type":"ok","value":1}', 'the `id` of no request'],
    ['{"id":1,"type":"ok"}', 'no `value`'],
  ])('that prints %s leaves its operations unknown, and is started again', async (line, why) => {
    const stage = await Stage.ready();
    expect(await stage.answer(READ, `${line}\n`)).toEqual({ type: 'info', error: expect.stringContaining(why) });
    await stage.pass(100);
    expect([stage.kills, stage.starts.length]).toEqual([1, 2]);
  });

  it('that answers late is counted, and one that hangs is started again', async () => {
    const stage = await Stage.ready();
    const late = stage.client().invoke(WRITE);
    await stage.pass(2000);
    stage.print('{"id":1,"type":"ok"}\n');
    await stage.pass(10_000);
    expect([(await late).type, stage.starts.length]).toEqual(['info', 1]);
    void stage.client().invoke(WRITE);
    await stage.pass(5000);
    expect(stage.program.conclude()).toMatchObject({ verdict: 'unknown', facts: { lost: 2, restarts: 1 } });
  });

  it('may start slowly without a timeout, and its earlier clients end with it', async () => {
    const stage = await Stage.ready();
    const old = stage.client();
    void old.invoke(WRITE);
    stage.print('{"id":1,"type":"ok"}\n');
    await stage.exit(1);
    const held = stage.client().invoke(WRITE);
    await stage.pass(20_000);
    stage.print('\uFEFF{"type":"ready"}\n');
    await stage.pass(900);
    stage.print('{"id":1,"type":"ok"}\n');
    expect([(await held).type, (await old.invoke(READ)).type]).toEqual(['ok', 'info']);
    // The wait for a first read keeps its client after an unknown outcome.
    const again = old.invoke(READ);
    stage.print('{"id":2,"type":"ok","value":1}\n');
    expect((await again).type).toBe('ok');
  });

  it('that fails before it is ready ends the run with its output', async () => {
    const stage = new Stage();
    const refused = expect(stage.program.start()).rejects.toThrow(/exited with the code 1\nError: no class Main/);
    stage.print('Error: no class Main', 'stderr');
    await stage.exit(1);
    await Promise.all([refused, stage.pass(60_000)]);
    expect(stage.starts).toHaveLength(1);
  });

  it('that dies takes the blame for a lack of service, but not for what it cannot explain', async () => {
    const stage = await Stage.ready();
    await stage.pass(1000);
    stage.print('Exception in thread "main" Oops\n\tat Main.main\n', 'stderr');
    await stage.exit(1);
    await stage.pass(100);
    stage.print('{"type":"ready"}\n');
    await stage.pass(200);
    expect(stage.program.conclude()).toMatchObject({
      caveat: 'warning',
      summary: expect.stringMatching(/Oops\. Check `client`/),
    });
    const checks = ['steady-service', 'availability', 'linearizability'];
    expect(verdictsBeside(stage, ...checks)).toEqual(['unknown', 'invalid', 'invalid', 'valid']);
    await stage.exit(1);
    expect(verdictsBeside(stage, ...checks)).toEqual(['unknown', 'unknown', 'invalid', 'valid']);
    await stage.pass(2000);
    expect(stage.program.conclude()?.verdict).toBe('unknown');
  });
});

describe("an adapter's `client: { program }`", () => {
  it('keeps the rest of a built-in system, needs no process for it, and passes to an adapter that spreads it', async () => {
    expect([system.status, system.stateDigest]).toEqual([zookeeper.status, zookeeper.stateDigest]);
    expect(await opensConnections(system, {})).toBe(false);
    expect(Object.keys(companionsOf(defineSystem({ ...system, name: 'other' }), {}))).toEqual(['assay-client']);
    expect(companionsOf(defineSystem({ ...system, client: zookeeper.client }), {})).toEqual({});
  });

  it.each([
    [zookeeper, {}, 'a `client` without `program` or `image`'],
    [zookeeper, { program: 'x', comand: 'y' }, 'unknown field `client.comand`'],
    [zookeeper, { program: 'x', env: {} }, 'unknown field `client.env`'],
    [zookeeper, { image: { packages: [] } }, 'has no `client.command`'],
    [raft, { program: 'x' }, 'its nodes are not servers'],
  ])('is refused when it loads: case %#', (base, client, message) => {
    expect(() => defineSystem({ ...base, client } as never)).toThrow(message);
  });
});

/** The verdicts of violated checks, and then that of the client. */
function verdictsBeside(stage: Stage, ...checkers: string[]): string[] {
  // The load ends at 1.2 s.
  const checks = checkers.map((checker) => {
    const anomalies = [
      {
        kind: 'any',
        title: '',
        story: [],
        operations: [{ process: 0, invokeUs: 0 }],
        fromUs: checker === 'availability' ? 1.2e6 : 0,
        toUs: 9e6,
      },
    ];
    return { checker, verdict: 'invalid', summary: '', anomalies, facts: {} };
  });
  return applyReasons([...checks, stage.program.conclude()] as CheckResult[], {}).map(({ verdict }) => verdict);
}

describe('a client program with `answers`', () => {
  const client = { program: 'java', port: 'zookeeper', answers: ['status', 'changeMembership'] } as const;
  const asking = defineSystem({ ...zookeeper, name: 'mine', client });
  const statusOn = ({ address }: Stage) => asking.status({} as never, 'n1', nodes, address);

  it('gets one status at a time for each client, and a new client after a failure', async () => {
    const stage = await Stage.ready(asking);
    const statuses = Promise.all([statusOn(stage), statusOn(stage)]);
    stage.print('{"id":1,"type":"ok","value":{"role":"Follower","leader":"n2:7000","term":null,"version":""}}\n');
    stage.print('{"id":2,"type":"unknown"}\n');
    expect(await statuses).toEqual([{ up: true, role: 'follower', leader: 'n2' }, { up: false }]);
    void statusOn(stage);
    expect(stage.input.map((line) => JSON.parse(line))).toMatchObject([
      { client: 'operator1', f: 'status', key: 'n1', nodes: [expect.stringMatching(/^n1:/)] },
      { client: 'operator2' },
      { close: 'operator2' },
      { client: 'operator1' },
    ]);
  });

  it('gets the blame for a malformed status, and is not asked while it restarts', async () => {
    const stage = await Stage.ready(asking);
    expect(canAskStatus(asking, stage.address)).toBe(true);
    void statusOn(stage);
    stage.print('{"id":1,"type":"ok","value":{"term":"3"}}\n');
    expect(stage.program.conclude()?.summary).toContain('has a wrong `value.term`');
    expect(canAskStatus(asking, stage.address)).toBe(false);
  });

  it('gets no blame for a role of its own, or for a late status', async () => {
    const stage = await Stage.ready(asking);
    const statuses = Promise.all([statusOn(stage), statusOn(stage)]);
    stage.print('{"id":1,"type":"ok","value":{"role":"Learner"}}\n');
    await stage.pass(2000);
    expect(await statuses).toEqual([{ up: true }, { up: false }]);
    expect(stage.program.conclude()?.summary ?? '').not.toMatch(/did not answer|wrong/);
  });

  it('runs maintenance actions', async () => {
    const system = defineSystem({
      ...zookeeper,
      name: 'mine',
      maintenanceActions: ['compact'],
      client: { ...client, answers: ['runMaintenance'] },
    });
    const stage = await Stage.ready(system);
    const reply = system.runMaintenance?.({} as never, 'n2', 'compact', stage.address);
    stage.print('{"id":1,"type":"ok"}\n');
    expect(JSON.parse(stage.input[0] ?? '')).toMatchObject({ f: 'runMaintenance', key: 'n2', value: 'compact' });
    expect(await reply).toMatchObject({ confirmed: true });
  });

  it('can give files to a joining node, or refuse the change', async () => {
    const stage = await Stage.ready(asking);
    const add = () =>
      asking.changeMembership?.({} as never, 'n1', { change: 'add', node: 'n3', wiped: true }, stage.address, 7);
    const replies = Promise.all([add(), add()]);
    stage.print('{"id":1,"type":"ok","value":{"files":{"/peers":"n1"}}}\n{"id":2,"type":"fail","error":"busy"}\n');
    expect(stage.input[0]).toContain('"key":"n3","prepared":7,"value":{"change":"add","wiped":true}');
    expect(await replies).toEqual([
      { confirmed: true, detail: 'add n3', files: { '/peers': 'n1' } },
      { confirmed: false, detail: 'add n3: busy' },
    ]);
  });

  it('gives way to the functions of an adapter that builds on it, and to its client', () => {
    const own = defineSystem({ ...asking, status: zookeeper.status });
    expect(own.programOfClient?.answers).toEqual(['changeMembership']);
    expect(defineSystem({ ...asking, client: { program: 'java' } }).lacksStatus).toBe(true);
  });
});
