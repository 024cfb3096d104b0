import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Backend, Cluster } from '../../src/backends/cluster.js';
import type { Program } from '../../src/core/contracts/program.js';
import type { System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import type { Fault } from '../../src/core/ports/faults.js';
import { CRASH_CASES, type CrashCase, type Trouble } from './crash-cases.js';
import { witness, witnessOf } from './witness/systems.js';

export const PUPPET_SCRIPT = fileURLToPath(new URL('./witness/puppet.mjs', import.meta.url));

const nodes = ['n1'];
const FAULTS: Readonly<Record<Trouble, Fault | undefined>> = {
  none: undefined,
  full: { kind: 'disk-full', nodes },
  'failed-call': { kind: 'disk-error', nodes, call: 'write', nth: 1, error: 'EIO' },
  unreadable: { kind: 'disk-unreadable', nodes },
  removed: { kind: 'remove-member', nodes, wipe: false },
  empty: { kind: 'remove-member', nodes, wipe: true },
};

export const puppetOf = (program: () => Program): System => witnessOf('puppet', program);

export const puppetServer = witness('puppet-server', {
  kind: 'container',
  image: { target: 'tools' },
  command: () => ({ command: ['node', '--input-type=module', '-e', readFileSync(PUPPET_SCRIPT, 'utf8'), 'server'] }),
  clientPort: 7080,
  peerPorts: [],
  dataFolder: '/assay/data',
  immune: {},
});

/** An order for a puppet: how it ends, and then the lines that it logs first. It is in hexadecimal digits. */
function orderOf([, , log, end]: CrashCase): string {
  return Buffer.from([end, ...log, ''].join('\n')).toString('hex');
}

interface Report {
  readonly verdict: string;
  readonly text: string;
}

/**
 * Has a real node go through the cases of {@link CRASH_CASES}, and tests what the backend reports.
 *
 * @param canPlay whether this kind of node can play a case
 */
export function describeCrashes(
  title: string,
  backend: Backend,
  puppet: System,
  canPlay: (each: CrashCase) => boolean = () => true,
): void {
  describe(`the rule for crashes, for ${title}`, async () => {
    const reports: Report[] = [];
    const ofEnds = new Map<CrashCase, Report[]>();
    /** What an empty node is to find on its disk. */
    let files: Record<string, string> | undefined;
    const system: System = {
      ...puppet,
      fatalLines: [/two votes/],
      harmlessLines: ['metrics'],
      // The leader that adds the node again is the node itself, which is down then.
      status: async (...args) => (files ? { up: true, role: 'leader' } : puppet.status(...args)),
      async changeMembership() {
        const reply = { confirmed: true, detail: 'agreed', files: files ?? {} };
        files = undefined;
        return reply;
      },
    };

    async function play(cluster: Cluster, each: CrashCase): Promise<void> {
      const [, trouble, , end] = each;
      const fault = FAULTS[trouble];
      const before = reports.length;
      const injected = fault && (await cluster.faults.inject(fault));
      const hasEnded = () => reports.length > before;
      if (trouble === 'empty') {
        files = { '/assay/data/order': orderOf(each) };
        await injected?.undo();
      } else {
        const body = { operation: { f: 'write', value: orderOf(each) } };
        const order = cluster.requests.request('n1', { method: 'POST', path: '/', body, timeoutMs: 30_000 });
        if (end === 'lives') await order;
      }
      for (let waited = 0; end !== 'lives' && !hasEnded() && waited < 3000; waited++)
        await sleep(cluster.clock, 10_000);
      // A node that reads lines answers before it acts, and so has acted by its next answer.
      if (end === 'lives') await cluster.requests.request('n1', { method: 'GET', path: '/status', timeoutMs: 30_000 });
      else ofEnds.set(each, reports.splice(before));
      if (trouble === 'removed') await (await cluster.faults.inject({ kind: 'kill', nodes })).undo();
      await injected?.undo();
      // The undo of a full or unreadable disk restarts the node.
      if (!['full', 'unreadable', 'removed'].includes(trouble))
        await (await cluster.faults.inject({ kind: 'kill', nodes })).undo();
    }

    const abilities = await backend.abilities(system);
    const played = CRASH_CASES.filter((each) => {
      const fault = FAULTS[each[1]];
      // Only the simulator sees a node's calls.
      const isBlind = each[2][0] === 'idle' && backend.name !== 'sim';
      return (!fault || abilities[fault.kind].able) && !isBlind && canPlay(each);
    });

    beforeAll(async () => {
      await using cluster = await backend.start({
        system,
        systemOptions: {},
        nodes,
        kinds: ['kill', ...played.flatMap(([, trouble]) => FAULTS[trouble]?.kind ?? [])],
        random: new Random(1),
        onCrash: ({ cause, reason = '' }) =>
          reports.push({ verdict: ['exit', 'panic', 'crash'].includes(cause) ? 'crash' : cause, text: reason }),
        onNote: (text, excuse) => excuse && reports.push({ verdict: excuse, text }),
        onProgress: () => {},
        signal: new AbortController().signal,
      });
      await cluster.run(async () => {
        for (const each of played) await play(cluster, each);
      });
    });

    /** A backend may report the panics that a process survives only when the cluster stops. */
    function ofSurvivor([, , log]: CrashCase): Report[] {
      const words = log.map((line) => (line.startsWith('{') ? JSON.parse(line).msg : line));
      return reports.filter(({ text }) => words.some((line) => line !== '' && text.endsWith(line)));
    }

    for (const each of played) {
      const [what, trouble, , , expected] = each;
      const verdict =
        { crash: 'is a crash', nothing: 'are no crash' }[expected as string] ?? `is excused as ${expected}`;
      it(`${trouble === 'none' ? '' : `${trouble}: `}${what} ${verdict}`, () => {
        const seen = (ofEnds.get(each) ?? ofSurvivor(each)).map((report) => report.verdict);
        expect(seen).toEqual(expected === 'nothing' ? [] : [expected]);
      });
    }

    it('reports nothing else', () => {
      expect(reports.filter((report) => !CRASH_CASES.flatMap(ofSurvivor).includes(report))).toEqual([]);
    });
  });
}
