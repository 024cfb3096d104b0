import { expect, it } from 'vitest';
import type { PowerDamage } from '../../../src/core/ports/faults.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { writeProgram } from '../../unit/guests/javascript/run-script.js';

const catalogue = await loadCatalogue('.');

/** n0 sends n1 ten requests and ten answers, one of each every 100 ms. */
const PROGRAM = {
  'node.js': `
    const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));
    require('readline').createInterface(process.stdin).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      if (body.msg_id === undefined) return console.error(body.type, body.number);
      send(dest, src, { ...body, type: body.type + '_ok', in_reply_to: body.msg_id });
      for (let number = 1; body.node_id === 'n0' && number <= 10; number++)
        for (const type of ['ask', 'ask_res']) setTimeout(send, 100 * number, 'n0', 'n1', { type, number });
    });`,
};

async function heardByN1(damage: PowerDamage[], cutUntilUs = 450_000) {
  const bin = writeProgram(PROGRAM);
  const faults = [
    { fromUs: 250_000, untilUs: cutUntilUs, nemesis: '', fault: { kind: 'cut', links: [{ from: 'n0', to: 'n1' }] } },
    { fromUs: 550_000, untilUs: 680_000, nemesis: '', fault: { kind: 'power', nodes: ['n1'], damage } },
  ] as const;
  const options = runOptions({
    system: 'maelstrom',
    backend: 'sim',
    systemOptions: { bin, durable: true },
    workload: 'echo',
    nodes: 2,
    seed: 1,
    rate: 100,
    timeLimitMs: 1200,
    schedule: { faults: [...faults] },
  });
  const lines: string[] = [];
  const onLogLine = (_timeUs: number, _node: string, line: string) => void lines.push(line);
  await performTrial(options, { catalogue, signal: new AbortController().signal, onLogLine });
  const numbers = (type: string) =>
    lines.filter((line) => line.startsWith(`${type} `)).map((line) => line.split(' ')[1]);
  return { requests: numbers('ask').join(' '), answers: numbers('ask_res').join(' ') };
}

it('after a power failure with the damage backlog, a node first gets the requests that it has missed, each once', async () => {
  expect(await heardByN1([])).toEqual({ requests: '1 2 5 8 9 10', answers: '1 2 5 8 9 10' });
  expect(await heardByN1(['backlog'])).toEqual({ requests: '1 2 5 3 4 6 7 8 9 10', answers: '1 2 5 8 9 10' });
});

it('a backlog passes no cut', async () => {
  expect((await heardByN1(['backlog'], 950_000)).requests).toBe('1 2 10');
});
