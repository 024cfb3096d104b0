import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { DEFECTS } from '../../../spec/raft/defects.js';
import { SAFETY_RULES } from '../../../src/conformance/raft/safety/rules.js';
import { parseScripts, WITNESSES } from '../../../src/core/contracts/raft-steps.js';
import {
  ALL_CASES,
  CONFORMANCE_CASES,
  findCase,
  fittedTo,
  stepsOfCase,
} from '../../../src/scenarios/conformance/index.js';
import { canMake, DESIGNS } from '../../bench/suite/designs.js';
import { ONLY_HUNTED } from '../../bench/suite/reported.js';

/** Why no case covers a defect. */
const WITHOUT_CASE: Readonly<Record<string, string>> = {
  'pre-vote-raises-terms': 'it harms only availability',
  'campaigns-without-pre-votes': 'it harms only availability',
  'asks-server-behind': 'it harms only availability',
  'serves-while-transferring': 'it harms only availability',
  'joint-needs-new-majority-only': 'it is harmless while one member changes at a time, as in Assay',
  'leaves-joint-uncommitted': 'it is harmless while one member changes at a time, as in Assay',
};

it('each defect of the specification has a case, or a reason why it has none', () => {
  const covered = CONFORMANCE_CASES.flatMap(({ covers = [] }) => covers);
  expect([...covered, ...Object.keys(WITHOUT_CASE)].sort()).toEqual(Object.keys(DEFECTS).sort());
});

it('each type of message arrives late at a node in each role', () => {
  const late = CONFORMANCE_CASES.filter(({ name }) => /^late-.*-at-/.test(name));
  expect(late).toHaveLength(4 * 3);
  for (const { name, script } of late)
    expect(script).toContain(`release to a ${name.split('-').at(-1)} of a later term`);
});

it('the cases have distinct names, and three, four and five nodes', () => {
  expect(new Set(CONFORMANCE_CASES.map(({ name }) => name)).size).toBe(CONFORMANCE_CASES.length);
  expect(new Set(CONFORMANCE_CASES.map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
});

it('each way of each case ends its situation with a witness', () => {
  const lacking = ALL_CASES.filter(({ script }) =>
    parseScripts(script).some(({ steps }) => !(`${steps.at(-1)?.verb}` in WITNESSES)),
  );
  expect(lacking.map(({ name }) => name)).toEqual([]);
});

it('the rules by which a case is checked exist, and a crash or a standstill has its node', () => {
  expect(Object.keys(SAFETY_RULES)).toEqual(
    expect.arrayContaining(CONFORMANCE_CASES.flatMap(({ checkedBy = [] }) => checkedBy)),
  );
  const untargeted = ALL_CASES.filter(
    ({ harms, target }) => harms?.some((harm) => /crash|standstill/.test(harm)) && !target,
  );
  expect(untargeted).toEqual([]);
});

it('a case keeps its size and its witness with any quorums that meet, and is known by those steps', () => {
  const fitted = ALL_CASES.filter(({ scriptFor }) => scriptFor).flatMap((written) =>
    Array.from({ length: written.nodes ** 2 }, (_, at) => ({
      election: 1 + (at % written.nodes),
      commit: 1 + Math.floor(at / written.nodes),
    }))
      .filter(({ election, commit }) => election + commit > written.nodes)
      .map((quorums) => ({ written, quorums, own: fittedTo(written, quorums) })),
  );
  expect(new Set(fitted.map(({ own }) => own === undefined))).toEqual(new Set([true, false]));
  for (const { written, quorums, own } of fitted) {
    if (!own) continue;
    const [step] = stepsOfCase(own, []);
    expect(step?.nodes).toBe(written.nodes);
    for (const { steps } of parseScripts(own.script)) expect(WITNESSES).toHaveProperty(`${steps.at(-1)?.verb}`);
    const cluster = { protocol: written.protocols?.[0], quorums };
    expect(findCase(own.name, String(step?.options.script), cluster)?.rule).toBe(written.rule);
  }
});

it("each mistake of the matrix's server is named by a case, on some design, or is listed as having none", () => {
  const folder = new URL('../../guests/raft/server/', import.meta.url);
  const source = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), 'utf8'));
  const planted = [...source.join().matchAll(/makes\("(.*?)"\)/g)].map(([, name]) => name);
  const named = CONFORMANCE_CASES.flatMap((each) =>
    each.mistakes.map((mistake) => (DESIGNS.some((design) => canMake(design, mistake, each)) ? mistake : each.name)),
  );
  expect([...new Set(named), ...ONLY_HUNTED].sort()).toEqual([...new Set(planted)].sort());
  expect(CONFORMANCE_CASES.filter(({ mistakes }) => mistakes.length === 0)).toEqual([]);
});

it('each mistake of our Multi-Paxos is named by a case of Paxos, and each such case names one', () => {
  const source = readFileSync(new URL('../../guests/paxos/server.cjs', import.meta.url), 'utf8');
  const planted = source.match(/makes\(.*?\)/g)?.flatMap((call) => call.match(/(?<=')[a-z-]+(?=')/g) ?? []);
  const named = ALL_CASES.filter(({ protocols }) => protocols?.includes('paxos')).map(({ mistakes }) => mistakes);
  expect(new Set(named.flat())).toEqual(new Set(planted));
  expect(named).not.toContainEqual([]);
});
