import { expect, it } from 'vitest';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { writeProgram } from '../../unit/guests/javascript/run-script.js';

const catalogue = await loadCatalogue('.');

/** n0 sends n1 three messages early in its pause. n1 logs the type of each line that it reads. */
const PROGRAM = {
  'node.js': `
    const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));
    require('readline').createInterface(process.stdin).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      if (dest === 'n1') console.error(body.type);
      if (src === 'n0') return;
      send(dest, src, { ...body, type: body.type + '_ok', in_reply_to: body.msg_id });
      for (let number = 1; body.node_id === 'n0' && number <= 3; number++)
        setTimeout(send, 300 + 10 * number, 'n0', 'n1', { type: 'gossip' });
    });`,
};

async function readAfterPause(requestsFirst: boolean): Promise<string[]> {
  const fault = { kind: 'pause', nodes: ['n1'], requestsFirst } as const;
  const options = runOptions({
    system: 'maelstrom',
    backend: 'sim',
    systemOptions: { bin: writeProgram(PROGRAM) },
    workload: 'echo',
    nodes: 2,
    seed: 1,
    rate: 20,
    concurrency: 40,
    timeLimitMs: 1200,
    schedule: { faults: [{ fromUs: 250_000, untilUs: 900_000, nemesis: '', fault }] },
  });
  const lines: string[] = [];
  const onLogLine = (_timeUs: number, _node: string, line: string) => void lines.push(line);
  await performTrial(options, { catalogue, signal: new AbortController().signal, onLogLine });
  return lines;
}

it("a program that resumes with requests first reads clients' later lines before other nodes' earlier ones", async () => {
  const [inOrder, requestsFirst] = [await readAfterPause(false), await readAfterPause(true)];
  expect(inOrder).toContain('gossip');
  expect(requestsFirst.indexOf('gossip')).toBeGreaterThan(inOrder.indexOf('gossip'));
  expect(requestsFirst.toSorted()).toEqual(inOrder.toSorted());
});
