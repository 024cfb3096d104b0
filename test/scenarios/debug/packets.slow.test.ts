import { join } from 'node:path';
import { runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import type { DebugTool } from '../../../src/run/diagnosis/debug/debug-tool.js';
import { packetCaptureTool } from '../../../src/run/diagnosis/debug/packets/capture-tool.js';
import { replayTo } from '../../../src/run/diagnosis/debug/watched-replay.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../support/native.js';
import { buildRaces, NATIVE_GUESTS } from '../../support/native-systems.js';
import { flagged, framesOf, lacksTshark } from '../../support/tshark.js';

const environment = { catalogue: await loadCatalogue(NATIVE_GUESTS), onProgress: () => {} };
const folder = buildFolder();
const lacksDecoder = lacksTshark();

const PARTITION = { name: 'partition', options: { interval: '300ms', duration: '300ms' } };
const RAFT = runOptions({ system: 'raft', seed: 1, timeLimitMs: 1500, rate: 10, nemeses: [PARTITION] });

/** Captures a run up to a time, and plays it to its end. */
async function captured(options: RunOptions, timeUs: number, name: string) {
  const file = join(folder, name);
  const lines: string[] = [];
  let hash: string | undefined;
  const toEnd: DebugTool = {
    atMoment: (_, replay) => replay.goOn(),
    onEnd: (record) => {
      hash = record?.streamHash;
    },
  };
  const looks = [packetCaptureTool(file, (line) => lines.push(line)), toEnd];
  await replayTo({ kind: 'time', timeUs, why: '', nodes: [] }, options, looks, environment);
  return { file, lines, hash };
}

async function hashOf(options: RunOptions): Promise<string> {
  const { streamHash } = await executeRun(options, {
    ...environment,
    hashed: true,
    signal: new AbortController().signal,
  });
  return streamHash ?? 'none';
}

it('capturing the messages of a protocol changes no event', async () => {
  const { lines, hash } = await captured(RAFT, 1_000_000, 'the same.pcapng');
  expect(lines[0]).toMatch(/^Wrote [\d,]+ messages to .* wireshark -N n '.*the same\.pcapng'$/);
  expect(hash).toBe(await hashOf(RAFT));
});

it('a file that cannot be written is named', async () => {
  await expect(captured(RAFT, 1, 'missing/raft.pcapng')).rejects.toThrow(/^--pcap cannot write .*missing.*ENOENT/);
});

it.skipIf(lacksDecoder).each([
  ['a reference protocol', RAFT],
  [
    'Maelstrom nodes',
    runOptions({
      ...RAFT,
      nodes: 3,
      system: 'maelstrom',
      backend: 'sim',
      workload: 'lin-kv',
      systemOptions: { bin: DURABLE_RAFT },
    }),
  ],
])('tshark decodes the messages of %s up to the moment, between the marks of faults', async (_, options) => {
  const frames = await framesOf((await captured(options, 1_400_000, `${options.system}.pcapng`)).file);
  const marks = frames.filter(({ protocol }) => protocol === 'Syslog').map(({ info }) => info.split(' at ')[0]);
  expect(marks.slice(0, 3)).toEqual(['the run begins', 'partition began', 'partition ended']);
  const messages = frames.filter(({ protocol }) => protocol !== 'Syslog');
  expect(messages.filter(({ from, keys }) => !/^n\d$/.test(from) || !keys.includes('type'))).toEqual([]);
  expect(messages.map(({ comment }) => comment).join()).toMatch(/lost: n\d is cut off from n\d/);
  expect(Number(frames.at(-1)?.seconds)).toBeLessThanOrEqual(1.4);
  expect(flagged(frames)).toEqual([]);
});

describe.skipIf(lacksDecoder || lacksTool('cc') || (await lacksSupervisor()))('a server in C', () => {
  it("tshark decodes its clients' requests of HTTP, and the replay has the hash of the run", async () => {
    const systemOptions = { bin: await buildRaces('cc', folder) };
    const options = runOptions({ system: 'races', systemOptions, nodes: 1, seed: 1, timeLimitMs: 500, rate: 50 });
    const { file, hash } = await captured(options, 400_000, 'races.pcapng');
    expect(hash).toBe(await hashOf(options));
    const frames = await framesOf(file);
    const http = frames.filter(({ protocol }) => protocol.startsWith('HTTP'));
    const told = http.map(({ from, to, info }) => `${from} ${to} ${info}`).join('\n');
    expect(told).toMatch(/^clients n1 GET \/\?f=write&key=/m);
    expect(told).toMatch(/^n1 clients HTTP\/1.\d 200 OK/m);
    expect(flagged(frames).filter(({ info }) => !info.includes('RST'))).toEqual([]);
  });
});
