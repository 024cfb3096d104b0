import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { NodeConfigInput } from '../../src/consensus/node/config.js';
import { RunKeys } from '../../src/consensus/node/keys/run-keys.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { freePort, until } from '../support/net.js';
import { NODE_PROGRAM, NodeProcesses, runNode } from '../support/node-processes.js';

let folder: string;
let config: NodeConfigInput & { clientPort: number };
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'assay-node-'));
  config = {
    system: 'raft',
    id: 'n1',
    nodes: [{ id: 'n1', host: '127.0.0.1', peerPort: await freePort() }],
    clientPort: await freePort(),
    listenHost: '127.0.0.1',
    dataDir: join(folder, 'data'),
    traceFile: join(folder, 'trace.ndjson'),
  };
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let cluster: NodeProcesses | undefined;
afterEach(async () => {
  await cluster?.dispose();
  cluster = undefined;
});

describe('a node that cannot start reports the reason in one line', () => {
  test('exits with 254 if the configuration is missing or wrong, or has an unknown system or option', async () => {
    const cases: [NodeConfigInput | string, RegExp][] = [
      ['', /ASSAY_NODE is not JSON/],
      [{ ...config, id: 'n9' }, /id: \\"n9\\" is not among the nodes n1/],
      [{ ...config, system: 'paxos' }, /there is no TypeScript state machine named \\"paxos\\"/],
      [{ ...config, options: { reads: 'sideways' } }, /options\.reads: Invalid option/],
    ];
    for (const [wrong, message] of cases) {
      const { exitCode, log } = await runNode(wrong);
      expect(log).toMatch(message);
      expect(log).toMatch(/"wayOut":"/);
      expect(log.trim().split('\n')).toHaveLength(1);
      expect(exitCode).toBe(254);
    }
  });

  test('exits with 254 if keys that its system needs are missing, for itself or for another node', async () => {
    const nodes = nodeIds(4).map((id, index) => ({ id, host: '127.0.0.1', peerPort: 7001 + index }));
    const pbft = { ...config, system: 'pbft', nodes };
    const keys = new RunKeys(new Random(1), nodeIds(3)).of('n1');
    const cases: [NodeConfigInput, RegExp][] = [
      [pbft, /keys: pbft needs them/],
      [{ ...pbft, keys }, /keys: the keys for \\"n4\\" are missing/],
      [{ ...pbft, keys: { ...keys, signingSeed: 'short' } }, /keys\.signingSeed: must be 32 bytes/],
    ];
    for (const [wrong, message] of cases) {
      const { exitCode, log } = await runNode(wrong);
      expect(log).toMatch(message);
      expect(exitCode).toBe(254);
    }
  });

  test.each(['clientPort', 'peerPort'] as const)(
    'exits with 255 if its %s is in use, and records no trace',
    async (port) => {
      const server = createServer();
      const taken = await freePort();
      await new Promise<void>((resolve) => server.listen(taken, '127.0.0.1', resolve));
      try {
        const { exitCode, log } = await runNode({ ...config, [port]: taken });
        expect(log).toContain(`cannot listen on 127.0.0.1:${taken} for ${port === 'clientPort' ? 'clients' : 'peers'}`);
        expect(log).toContain('another process is using that port');
        expect(exitCode).toBe(255);
        expect(readFileSync(join(folder, 'trace.ndjson'), 'utf8')).toBe('');
      } finally {
        server.close();
      }
    },
  );

  test('exits with 255 if its data folder cannot be created', async () => {
    writeFileSync(join(folder, 'a-file'), '');
    const { exitCode, log } = await runNode({ ...config, dataDir: join(folder, 'a-file') });
    expect(log).toMatch(/cannot use the data folder .*a-file: EEXIST/);
    expect(exitCode).toBe(255);
  });

  test('accepts a configuration file with --config instead of the variable', async () => {
    writeFileSync(join(folder, 'config.json'), JSON.stringify({ ...config, id: 'n7' }));
    const { exitCode, stderr } = await execa(
      process.execPath,
      [NODE_PROGRAM, '--config', join(folder, 'config.json')],
      { reject: false },
    );
    expect(stderr).toMatch(/config\.json is not a valid node configuration: id: \\"n7\\" is not among the nodes n1/);
    expect(exitCode).toBe(254);
  });
});

describe('a node', () => {
  test('stops on SIGTERM at once and exits with 0, even with connected clients and an open operation', async () => {
    // The leader must stay one, however long the steps below take.
    cluster = await NodeProcesses.of(3, { checkQuorum: false, electionTimeoutMs: 2000 });
    const nodes = cluster;
    await nodes.startAll();
    const leader = await nodes.leader();
    const idle = connect(nodes.config(leader).clientPort, '127.0.0.1');
    idle.on('error', () => undefined);
    // Without followers, the leader cannot commit, so the operation stays open.
    await Promise.all(nodes.ids.flatMap((id) => (id === leader ? [] : [nodes.signal(id, 'SIGKILL')])));
    const open = nodes.ask(leader, 'POST', '/operation', { operation: { f: 'write', key: 'x', value: 1 } });
    // Later answers show that the leader has read the operation, however busy the machine is.
    for (let asked = 0; asked < 3; asked++) await nodes.statusOf(leader);
    expect(await nodes.signal(leader, 'SIGTERM')).toBe(0);
    // A node that had waited for the idle client to time out would have told it so.
    expect(idle.read()).toBeNull();
    expect(await open).toEqual({
      kind: 'answered',
      status: 200,
      body: { type: 'info', error: 'the node stopped' },
    });
    expect(nodes.log(leader)).toContain('"message":"stopped"');
    idle.destroy();
  });

  test('writes its log as NDJSON with time, level and node', async () => {
    cluster = await NodeProcesses.of(1);
    await cluster.startAll();
    const lines = cluster.log('n1').trim().split('\n');
    for (const line of lines) {
      expect(JSON.parse(line)).toMatchObject({
        time: expect.stringMatching(/^\d{4}-/),
        level: expect.stringMatching(/^(info|warn|error)$/),
        node: 'n1',
        message: expect.any(String),
      });
    }
  });

  test('with a damaged record in its log serves nobody, and reports the place and the reason', async () => {
    cluster = await NodeProcesses.of(1);
    await cluster.startAll();
    await cluster.leader();
    for (let value = 0; value < 5; value++) {
      await cluster.ask('n1', 'POST', '/operation', { operation: { f: 'write', key: 'x', value } });
    }
    await cluster.signal('n1', 'SIGTERM');
    const wal = readFileSync(cluster.file('n1', 'wal'));
    wal[40] = (wal[40] ?? 0) ^ 0xff;
    writeFileSync(cluster.file('n1', 'wal'), wal);
    await cluster.start('n1');
    const reason = 'refuses to serve: the write-ahead log "wal" is damaged at byte 0, record 1';
    const answer = { status: 503, body: { error: expect.stringContaining(reason) } };
    expect(await cluster.ask('n1', 'GET', '/status')).toMatchObject(answer);
    const operation = { f: 'read', key: 'x' };
    expect(await cluster.ask('n1', 'POST', '/operation', { operation })).toMatchObject(answer);
    expect(cluster.log('n1')).toMatch(/"level":"fatal".*is damaged at byte 0.*"code":"bad-file"/);
    expect(readFileSync(cluster.file('n1', 'wal'))).toEqual(wal);
  });

  test('exits with 1 if its disk is full, and has every acknowledged write after a restart', async () => {
    cluster = await NodeProcesses.of(1);
    const { traceFile: _, ...untraced } = cluster.config('n1');
    // Limit the process's files to 4 KiB, so that writing fails as it does on a full disk.
    const limited = execa('sh', ['-c', `trap '' XFSZ; ulimit -f 8; exec "$0" "$1"`, process.execPath, NODE_PROGRAM], {
      env: { ASSAY_NODE: JSON.stringify(untraced) },
      reject: false,
    });
    const acknowledged: number[] = [];
    let isOver = false;
    void limited.then(() => {
      isOver = true;
    });
    for (let value = 1; !isOver; value++) {
      const operation = { f: 'append', key: 'log', value };
      const reply = await cluster.ask('n1', 'POST', '/operation', { operation });
      if (reply.kind === 'answered' && reply.status === 200) acknowledged.push(value);
      else await new Promise((resolve) => setTimeout(resolve, 10));
    }
    const { exitCode, stderr } = await limited;
    expect(stderr).toMatch(/crashed: cannot write .*wal: EFBIG/);
    expect(stderr).toMatch(/"code":"no-space","wayOut":"Free some space/);
    expect(exitCode).toBe(1);
    expect(acknowledged.length).toBeGreaterThan(0);
    await cluster.startAll();
    await cluster.leader();
    const reply = await cluster.ask('n1', 'POST', '/operation', { operation: { f: 'read', key: 'log' } });
    const kept = (reply as { body: { value: number[] } }).body.value;
    expect(acknowledged.filter((value) => !kept.includes(value))).toEqual([]);
  });

  test('drops an incomplete record at the end of its log with a note, and keeps every acknowledged write', async () => {
    cluster = await NodeProcesses.of(1);
    await cluster.startAll();
    await cluster.leader();
    const write = { operation: { f: 'write', key: 'x', value: 'kept' } };
    expect(await cluster.ask('n1', 'POST', '/operation', write)).toMatchObject({ body: { type: 'ok' } });
    await cluster.signal('n1', 'SIGKILL');
    const wal = readFileSync(cluster.file('n1', 'wal'));
    // Append the first part of a record, as an interrupted write leaves it.
    writeFileSync(cluster.file('n1', 'wal'), Buffer.concat([wal, wal.subarray(0, 17)]));
    await cluster.startAll();
    expect(cluster.log('n1')).toContain('cut 17 bytes of an unfinished write');
    await cluster.leader();
    expect(await cluster.ask('n1', 'POST', '/operation', { operation: { f: 'read', key: 'x' } })).toMatchObject({
      body: { type: 'ok', value: 'kept' },
    });
  });

  test('loses exactly the unsynced writes in a power failure', async () => {
    cluster = await NodeProcesses.of(1);
    await cluster.startAll();
    await cluster.leader();
    const write = { operation: { f: 'write', key: 'x', value: 'synced' } };
    expect(await cluster.ask('n1', 'POST', '/operation', write)).toMatchObject({ body: { type: 'ok' } });
    await cluster.signal('n1', 'SIGKILL');
    const wal = readFileSync(cluster.file('n1', 'wal'));
    writeFileSync(cluster.file('n1', 'wal'), Buffer.concat([wal, wal]));
    cluster.losePower('n1', 20);
    await cluster.startAll();
    expect(cluster.log('n1')).toContain(`power failure: wal lost ${wal.length - 20} of ${wal.length} bytes not synced`);
    expect(cluster.log('n1')).toMatch(/cut \d+ bytes of an unfinished write/);
    await cluster.leader();
    expect(await cluster.ask('n1', 'POST', '/operation', { operation: { f: 'read', key: 'x' } })).toMatchObject({
      body: { type: 'ok', value: 'synced' },
    });
  });

  test('changes the rate of its clock and timers on request, and reports the rate in its status', async () => {
    cluster = await NodeProcesses.of(1);
    await cluster.startAll();
    expect(await cluster.ask('n1', 'POST', '/faults/clock-rate', { rate: 4 })).toMatchObject({ status: 204 });
    const clocks = async () => (await cluster?.statusOf('n1'))?.clock as { monotonicUs: number; machineUs: number };
    const before = await clocks();
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const after = await clocks();
    const rate = (after.monotonicUs - before.monotonicUs) / (after.machineUs - before.machineUs);
    expect(rate).toBeGreaterThan(3);
    expect(rate).toBeLessThan(5);
  });

  test("records its steps with times of the machine's clock, also after a kill", async () => {
    cluster = await NodeProcesses.of(1);
    await cluster.startAll();
    await cluster.leader();
    await cluster.signal('n1', 'SIGKILL');
    await cluster.startAll();
    const nodes = cluster;
    await until(() => nodes.trace('n1').filter(({ name }) => name === 'BecomeLeader').length === 2);
    const trace = cluster.trace('n1');
    expect(trace.filter(({ name }) => name === 'InitState')).toHaveLength(2);
    expect(trace.every(({ node }) => node === 'n1')).toBe(true);
    for (const [index, event] of trace.entries()) {
      expect(event.timeUs).toBeGreaterThanOrEqual(trace[index - 1]?.timeUs ?? 0);
    }
  });
});
