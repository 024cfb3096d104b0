import { existsSync, readFileSync } from 'node:fs';
import { checkEvents, defineProtocol } from 'assay/spec';
import { describe, expect, it } from 'vitest';
import { QuintSpecification } from '../../../../src/conformance/quint/specification.js';
import { checkServerLogs } from '../../../../src/conformance/server-logs.js';
import { type CheckResult, notJudged } from '../../../../src/core/contracts/checker.js';
import { partialTraceProperties } from '../../../../src/core/contracts/judged-properties.js';
import type { Property } from '../../../../src/core/contracts/property.js';
import * as LISTS from '../../../../src/core/contracts/property-catalogue.js';
import type { LogStep } from '../../../../src/core/contracts/server-logs.js';
import { claimsOf } from '../../../../src/results/properties/claims.js';
import etcd from '../../../../src/systems/etcd.js';
import { judgePartial } from '../../../support/partial-traces.js';
import { judged, status } from '../../checkers/nodes/status/reports.js';
import { COMMIT, check } from '../../conformance/quint/support.js';
import { at, entries, recorded, replicated } from '../../conformance/raft/partial/partial-steps.js';
import { passing, relay } from '../../conformance/spec/relay.js';
import { rowsOf } from './rows.js';

const rowsAfter = (...checks: CheckResult[]) => rowsOf({ checks });
const headingsOf = (file: string, level = '#+') =>
  [...readFileSync(file, 'utf8').matchAll(new RegExp(`^${level} (.*)`, 'gm'))].map(([, title = '']) => title);

it('the link of each property leads to its definition', () => {
  for (const [key, { link = '' }] of Object.values(LISTS).flatMap((list) => Object.entries<Property>(list))) {
    const [file = '', anchor] = link.split('#');
    expect(existsSync(file), link).toBe(true);
    const anchors = headingsOf(file).map((title) =>
      title
        .toLowerCase()
        .replace(/[^\w -]/g, '')
        .replaceAll(' ', '-'),
    );
    if (anchor) expect(anchors).toContain(anchor);
    else expect(readFileSync(file, 'utf8')).toContain(`'${key}'`);
  }
});

it('each check of the manual names its properties, or is about the test', () => {
  // A search of a model is no run, and has no table.
  const checks = headingsOf('src/manual/20-checks.md', '###')
    .flatMap((title) => title.split(', '))
    .filter((name) => name !== 'tla-model');
  expect(checks).toContain('linearizability');
  const hasOnlyItsName = (checker: string) =>
    claimsOf(notJudged(checker, 'it was skipped'), { checks: [] }).some(({ name }) => name === checker);
  expect([...checks, 'my-check'].filter(hasOnlyItsName)).toEqual(['my-check']);
});

describe('a partial trace of Raft', () => {
  const trace = [recorded('starts', 'roles', 'appends', 'commits'), ...replicated];

  it('confirms only the properties that its steps put to the test', () => {
    expect(rowsAfter(judgePartial(trace))).toMatchObject({
      'Election Safety': expect.stringMatching(/^holds: \d+ steps?$/),
      'Leader Append-Only': 'holds: 1 step',
      'Leader Completeness': expect.stringMatching(/^unchecked: .*no step put it to the test/),
      'Conformance to the spec': expect.stringMatching(/^partly: \d+ steps; only \d+ rules could be checked in full/),
    });
  });

  it.each([
    ['Election Safety', [at('c', 'BecomeCandidate', { term: 1 }), at('c', 'BecomeLeader', { term: 1 })]],
    [
      'Leader Append-Only',
      [
        at('a', 'Append', { term: 1, from: 2, entries: entries(1, 8) }),
        at('a', 'Append', { term: 1, from: 2, entries: entries(1, 9) }),
      ],
    ],
    ['Log Matching', [at('c', 'Append', { term: 1, from: 1, entries: entries(1, 8) })]],
    ['Leader Completeness', [at('c', 'BecomeCandidate', { term: 2 }), at('c', 'BecomeLeader', { term: 2 })]],
    ['State Machine Safety', [at('b', 'Apply', { from: 1, entries: entries(1, 8) })]],
  ])('turns the row of %s red', (name, wrong) => {
    expect(rowsAfter(judgePartial([...trace, ...wrong]))[name]).toMatch(/^broken/);
  });
});

describe("the servers' logs", () => {
  function electing(terms: readonly number[], isCutOff = false): Record<string, string> {
    const nodes = ['n1', 'n2'];
    const steps = terms.map((term, index) => ({ node: nodes[index], line: 1, name: 'BecomeLeader', term }) as LogStep);
    const system = { ...etcd, logSteps: () => ({ recorded: ['roles'] as const, steps }) };
    const logs = new Map(nodes.map((node) => [node, { lines: [{ text: 'leads', timeUs: 5 }], isCutOff }]));
    return rowsAfter(checkServerLogs({ system, systemOptions: {}, nodes, logs }) as CheckResult);
  }

  it('judge elections, but not entries that they do not show', () => {
    expect(electing([1, 1])['Election Safety']).toMatch(/^broken/);
    const rows = Object.entries(electing([1, 2]));
    expect(rows.filter(([, row]) => row.startsWith('holds'))).toEqual([['Election Safety', 'holds: 2 steps']]);
  });

  it('confirm a property only in part if their beginning is missing', () => {
    expect(electing([1, 2], true)['Election Safety']).toBe('partly: 2 steps; the beginning of a log is missing');
  });
});

describe("the nodes' status", () => {
  const leading = (...terms: number[]) =>
    judged(
      terms.map((term, index) =>
        [0, 1, 2, 3].map((later) =>
          status(4 * index + later, `n${index + 1}`, { role: 'leader', term, commitIndex: 1 }),
        ),
      ),
    ).conclude();
  const skipped = notJudged('raft-steps', 'the steps were ignored');

  it('confirms Election Safety only in part, and not beside a check of the steps', () => {
    expect(rowsAfter(leading(1, 2))['Election Safety']).toMatch(/^partly: 2 terms; /);
    expect(rowsAfter(leading(1, 2), skipped)['Election Safety']).toBe('unchecked: not checked: the steps were ignored');
  });

  it('refutes Election Safety, also beside a check of the steps', () => {
    for (const others of [[], [skipped]])
      expect(rowsAfter(leading(1, 2, 2), ...others)['Election Safety']).toBe('broken: broken: two-leaders');
  });
});

describe("each invariant of a user's specification has a row", () => {
  const passes = [...passing('n1', 'n2', 1), ...passing('n2', 'n3', 2)];

  it('in TypeScript', () => {
    expect(rowsAfter(checkEvents(relay(), passes))).toEqual({
      OneHolder: expect.stringMatching(/^holds: \d+ states$/),
      'Conformance to the spec': 'holds: 6 steps',
    });
    const keeps = relay({
      effect: (_, { to, laps }, { self, sends }) => void sends.push({ type: 'Baton', from: self, to, laps }),
    });
    expect(rowsAfter(checkEvents(keeps, passes)).OneHolder).toBe('broken: broken: OneHolder');
  });

  it('also if the specification has the name of a built-in one', () => {
    const specification = () => relay().specification(relay().defaults);
    const namedRaft = defineProtocol({ name: 'raft', bounds: { nodes: 3 }, specification });
    const result = checkEvents(namedRaft, passes);
    expect(result.checker).toBe('raft-steps');
    expect(Object.keys(rowsAfter(result))).toEqual(['OneHolder', 'Conformance to the spec']);
  });

  it('in Quint', () => {
    const commit = new QuintSpecification(COMMIT, { main: 'two' });
    const voting = (phase: string) => {
      const vote = { node: 'a', action: 'vote', args: ['a'], state: { 'phase[a]': phase } };
      return rowsAfter(check(commit, [vote], { invariants: ['Agreement', 'NobodyAborts'] }));
    };
    const holds = 'holds: 1 step';
    expect(voting('Prepared')).toEqual({ Agreement: holds, NobodyAborts: holds, 'Conformance to the spec': holds });
    expect(voting('Aborted').NobodyAborts).toBe('broken: broken: NobodyAborts');
    expect(voting('Committed')['Conformance to the spec']).toBe('broken: broken: other-state');
  });
});

it('a property that both logs and messages show in part has the row of the check that saw more', () => {
  const inPart = (checker: string, source: 'logs' | 'messages', facts: CheckResult['facts']) =>
    ({
      checker,
      verdict: 'valid',
      summary: '',
      anomalies: [],
      facts,
      properties: partialTraceProperties(facts, source),
    }) as const;
  const logs = inPart('server-logs', 'logs', { 'in part: ClientRequest': 4 });
  const messages = inPart('raft-messages', 'messages', { 'in part: LeaderAppendOnly': 900 });
  for (const checks of [
    [logs, messages],
    [messages, logs],
  ])
    expect(rowsOf({ checks })['Leader Append-Only']).toContain('900 steps; the messages');
});
