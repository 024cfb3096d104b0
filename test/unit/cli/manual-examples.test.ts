import { describe, expect, it } from 'vitest';
import { findTopics, readManual } from '../../../src/cli/docs/manual.js';
import { withOptions } from '../../../src/core/contracts/adapter/by-options.js';
import { unreadFields } from '../../../src/core/contracts/adapter/complete-system.js';
import {
  COMMAND_FIELDS,
  COMPANION_FIELDS,
  FIELD_GROUPS,
  NODE_FIELDS,
  SYSTEM_FIELDS,
} from '../../../src/core/contracts/adapter/fields.js';
import type { ContainerNode } from '../../../src/core/contracts/system.js';
import paxos from '../../../src/manual/examples/paxos/paxos.js';
import { etcd } from '../../../src/systems/index.js';
import * as plugin from '../../../src/systems/plugin/index.js';
import { REGISTERS } from '../../support/short-adapters.js';

const { defineSystem, z } = plugin;
const manual = readManual();
const chapters = manual.filter(({ kind }) => kind === 'chapter');
const textOf = (chapter: string) => chapters.find(({ names }) => names.includes(chapter))?.text ?? '';
const adapter = textOf('adapter') + textOf('clients');
const OF_SYSTEM = { ...SYSTEM_FIELDS, ...FIELD_GROUPS.promises };

/** The options that the examples use. */
const options = z.object({
  replicas: z.number().default(2),
  heartbeatMs: z.number().default(50),
  electionTimeoutMs: z.number().default(300),
  reads: z.string().default('lease'),
  version: z.string().default('1'),
});

function evaluated(source: string): Record<string, unknown> {
  const scope = { ...plugin, paxos, etcd };
  return new Function(...Object.keys(scope), `return ${source}`)(...Object.values(scope));
}

const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, code = '']) => code);
const fieldOf = (example: string) => /^(?:async )?(\w+)/.exec(example)?.[1] ?? '';
const isField = (name: string) => [OF_SYSTEM, NODE_FIELDS.container, COMMAND_FIELDS].some((fields) => name in fields);

/** Spans such as `leastNodes: 3` in any chapter, and the blocks of fields in the adapter's. */
const examples = [
  ...chapters.flatMap(({ text }) => matches(text.replace(/```.*?```/gs, ''), /`(\w+: [^`]+)`/g)),
  ...matches(adapter, /^ {4}(specification: .*)$/gm),
  ...matches(adapter, /```js\n(.*?)```/gs),
].filter((example) => isField(fieldOf(example)));

function systemWith(example: string) {
  const fields = evaluated(`{ ${example}\n}`);
  const name = fieldOf(example);
  const ofNode = name in NODE_FIELDS.container ? fields : { command: { command: 'server', ...fields } };
  const given = name in OF_SYSTEM ? fields : { node: { ...REGISTERS.node, ...ofNode } };
  const needed = name === 'changeMembership' ? { status: async () => ({ up: true }) } : {};
  return defineSystem({ ...REGISTERS, options, ...needed, ...given } as never);
}

describe("the manual's examples of an adapter's fields", () => {
  it.each([...new Set(examples)])('load and give a value: %s', (example) => {
    const loaded = systemWith(example);
    const parsed = loaded.options.parse({});
    const system = withOptions(loaded, parsed);
    expect(unreadFields(system)).toEqual([]);
    expect((system.node as ContainerNode).command({ id: 'n1', nodes: ['n1'], options: parsed }).command[0]).toBe(
      'server',
    );
    for (const [name, { readAs, schema }] of Object.entries(SYSTEM_FIELDS)) {
      const field = Object(system)[name];
      if (field && readAs === 'function') expect(schema.safeParse(field(parsed, 3)).success, name).toBe(true);
    }
  });

  it('are found, and the chapter names every field that is meant for users', () => {
    expect(examples.length).toBeGreaterThan(50);
    const fields = Object.keys({ ...OF_SYSTEM, ...NODE_FIELDS.container, ...COMMAND_FIELDS });
    const unnamed = fields.filter((name) => !new RegExp(`[\` ]${name}[\`:(]`).test(adapter));
    expect(unnamed).toEqual(['traceSpecification', 'mutants']);
  });

  it('begin with a whole adapter', () => {
    const [source = ''] = matches(adapter, /^export default (.*?^\}\));/gms);
    expect(evaluated(source)).toMatchObject({ name: 'mine', defaultNodes: 3 });
  });

  it('have at most 15 lines in the first tutorial', () => {
    const [source = ''] = matches(textOf('guide'), /```ts\n(.*?)\n```/gs);
    expect(source).toContain('defineSystem');
    expect(source.split('\n').length).toBeLessThanOrEqual(15);
  });
});

describe('assay docs', () => {
  const isInAdapterChapter = (name: string) => findTopics(manual, name).some(({ text }) => adapter.includes(text));

  it('explains every field of an adapter that is meant for users', () => {
    const groups = [OF_SYSTEM, ...Object.values(NODE_FIELDS), COMMAND_FIELDS, COMPANION_FIELDS];
    const fields = new Set(groups.flatMap((group) => Object.keys(group)));
    const ofAssay = ['traceSpecification', 'mutants'];
    const tutorials = ['specification', 'image'];
    expect([...fields].filter((name) => !isInAdapterChapter(name))).toEqual([...ofAssay, ...tutorials]);
  });

  it.each([
    ['httpClient', 'parses the body as JSON only if'],
    ['lineClient', 'lineClient(context'],
    ['connectedClient', 'connectedClient(context'],
    ['failoverClient', 'failoverClient(context'],
    ['refusals', "refusals: ['empty']"],
  ])('explains %s', (name, words) => {
    expect(findTopics(manual, name).map(({ text }) => text)).toContainEqual(expect.stringContaining(words));
  });
});
