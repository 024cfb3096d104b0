import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { compileGo } from '../../../../src/guests/go/compile.js';
import { loadWasi } from '../../../../src/guests/wasm/load.js';
import { lacksGo } from '../../../support/requirements.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

const SEEN = `names: [10.0.0.2] 10.0.0.1:80 [127.0.0.1]
ends: 10.0.0.1:32768 10.0.0.2:2, there 10.0.0.2:2 10.0.0.1:32768
free port: 127.0.0.1:32769 127.0.0.1:32769
closed listener: true
options: <nil>
deadline: true 1s
echo after CloseWrite: true
refused: true dial tcp 10.0.0.2:9: connect: connection refused
unknown: dial tcp: lookup n9: no such host
slow: true dial tcp 10.0.0.2:1: i/o timeout
cancelled: true
taken: true listen tcp :5: bind: address already in use
datagrams: dial udp 10.0.0.2:1: Assay's simulator has only TCP
reset: true connection reset by peer
http: n2 from 10.0.0.1 twice on one connection: true
rpc: 42 <nil>
sync of a folder: <nil>
keep-alive: true 15s`;

describe.skipIf(await lacksGo())("Go's package net, with the overlay", () => {
  it.each([true, false])("behaves as on Linux over the simulator's streams (fast path: %s)", async (fastPath) => {
    const module = await compileGo(fileURLToPath(new URL('../../../guests/go/network', import.meta.url)));
    const program = await loadWasi(readFileSync(module), module, { fastPath });
    expect(program.way).toContain(fastPath ? 'unwinding' : 'worker');
    const cluster = new ScriptedGuests();
    const { n1, n2 } = cluster;
    await cluster.play(async () => {
      await cluster.start(n2, program);
      await cluster.start(n1, program, 5000);
      n2.losePower();
      await cluster.start(n2, program, 60_000);
    });
    for (const node of [n1, n2]) node.stop();
    expect(n1.log.tail(50).join('\n')).toBe(SEEN);
    expect(cluster.crashes).toEqual([]);
  });
});
