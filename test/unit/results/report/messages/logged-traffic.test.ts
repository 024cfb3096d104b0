import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { messageFileOf } from '../../../../../src/results/report/messages/message-file.js';
import { readTraffic } from '../../../../../src/results/report/messages/read-traffic.js';
import type { RunRecord } from '../../../../../src/results/store/run-record.js';
import { Transcript } from '../../../conformance/quorum/transcript.js';
import { Peers } from '../../../systems/raft-messages/peers.js';

/** What the timeline shows of the log that `play` has saved. */
async function shown(play: (save: (file: string, line: string) => void) => object) {
  const folder = mkdtempSync(join(tmpdir(), 'assay-log-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const check = play((file, line) => writeFileSync(join(folder, file), `${line}\n`, { flag: 'a' }));
  const { name = '', isRaft } = messageFileOf(folder, { checks: [check] } as unknown as RunRecord) ?? {};
  const { messages } = await readTraffic(join(folder, name), [{ momentUs: 5000, messages: 10 }], isRaft);
  return messages.map(({ from, to, receivedUs, content }) => `${from} ${to} ${receivedUs ?? 'lost'} ${content}`);
}

it("the timeline shows the facts of Paxos's messages, and which were lost", async () => {
  const messages = await shown((save) => {
    const paxos = new Transcript(3, {}, { save }).restart('n1').send('n1', 'n2', { epoch: 1, asked: true });
    paxos.write('n2', 'n1', { epoch: 1, promised: true });
    return paxos.result;
  });
  expect(messages).toEqual(['n1 n2 3000 {"epoch":1,"asked":true}', 'n2 n1 lost {"epoch":1,"promised":true}']);
});

it("it shows Raft's in the words of the paper", async () => {
  const messages = await shown((save) => {
    const peers = new Peers({ save });
    peers.pass('n0', 'n1', { type: 'AppendEntries', term: 2, prevLogIndex: 3, prevLogTerm: 1, entries: [{ term: 2 }] });
    return peers.reader.conclude();
  });
  expect(messages).toEqual([
    'n0 n1 2 {"type":"AppendEntries","term":2,"prevLogIndex":3,"prevLogTerm":1,"entryCount":1,"rpcNumber":1,"lastEntries":[{"term":2}]}',
  ]);
});

it('it shows the facts that an earlier release has stored', async () => {
  const messages = await shown((save) => {
    const sent = { id: 1, from: 'n1', to: 'n2', sentUs: 7, type: 'Prepare', facts: { epoch: 1 } };
    for (const line of [{ started: 'n1', timeUs: 0 }, sent, { delivered: 1, timeUs: 9 }])
      save('quorum-messages.ndjson', JSON.stringify(line));
    return { checker: 'quorum-messages', anomalies: [], facts: { trace: 'quorum-messages.ndjson' } };
  });
  expect(messages).toEqual(['n1 n2 9 {"epoch":1}']);
});
