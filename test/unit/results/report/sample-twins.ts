import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeEvent } from '../../../../src/core/history/codec.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { FaultHit } from '../../../../src/core/ports/probe.js';
import { writeSampleRun } from './sample-run.js';

interface Copied {
  readonly nodes?: readonly string[];
  readonly behaviour?: 'twin' | 'amnesia';
  readonly against?: readonly string[];
  readonly hits?: readonly FaultHit[];
  /** The probe that finds that the twins have ended by themselves. */
  readonly endedAt?: 'inject' | 'heal';
}

/** The events of a Byzantine fault on a guest. Times are in seconds; without `to`, it is never healed. */
export function copied(from: number, to: number | undefined, plan: Copied = {}): RunEvent[] {
  const { nodes = ['n1'], behaviour = 'twin', against = [], hits = [], endedAt } = plan;
  const fault = { kind: 'byzantine', nodes, behaviour, against } as const;
  const event = { kind: 'fault', id: 1000 + from, nemesis: 'byzantine', fault } as const;
  const probed = (phase: 'inject' | 'heal', seconds: number, tookUs: number): RunEvent => {
    const found = { ...(phase === 'heal' && { hits }), ...(phase === endedAt && { endedTwins: nodes }) };
    const probe = { confirmed: true, detail: 'runs', ...found };
    return { ...event, phase, beganUs: seconds * 1e6, timeUs: seconds * 1e6 + tookUs, probe };
  };
  return [
    { kind: 'note', timeUs: from * 1e6, text: 'a traitor is not judged', traitors: nodes },
    probed('inject', from, 50_000),
    ...(to === undefined ? [] : [probed('heal', to, 1000)]),
  ];
}

export const LIE: FaultHit = {
  timeUs: 7e6,
  node: 'n1',
  text: 'n1 tells n4 one thing, and n1′ tells n2 and n3 another',
};

/** n1′ meets all nodes, gets two of them at 6 s and one at 10 s, and ends at 14 s. Then n1 forgets two seconds. */
export const TWIN_FAULTS = [
  ...copied(2, 6, { against: ['n2', 'n3', 'n4', 'n5'] }),
  ...copied(6, 11, { against: ['n2', 'n3'], hits: [LIE] }),
  ...copied(10, 14, { against: ['n4'] }),
  ...copied(16, 18, { behaviour: 'amnesia', hits: [{ timeUs: 18e6, text: 'n1 forgets its changes to 1 file' }] }),
].sort((left, right) => left.timeUs - right.timeUs);

/** An invalid run of five nodes with these faults, and a log of the twin. */
export function writeTwinRun(folder: string): string {
  writeSampleRun(folder, { verdict: 'invalid', seconds: 20, rate: 5 });
  appendFileSync(join(folder, 'history.ndjson'), TWIN_FAULTS.map((event) => `${encodeEvent(event)}\n`).join(''));
  mkdirSync(join(folder, 'nodes'), { recursive: true });
  writeFileSync(join(folder, 'nodes', 'n1′.log'), 'the twin leads\n');
  writeFileSync(join(folder, 'nodes', 'n1′.times'), '3000000\n');
  return folder;
}
