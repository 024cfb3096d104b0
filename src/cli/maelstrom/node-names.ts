import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import type { Session } from '../session.js';
import { MAX_NODES, type TestFlags } from './test-flags.js';

export interface NodeNumbering {
  readonly nodes: number;
  readonly firstNode: 0 | 1;
}

/**
 * The nodes that Maelstrom would start. Assay always names them `n0`, `n1`, …, so other names only determine how many
 * there are.
 *
 * @throws AssayError `bad-argument` or `bad-file`
 */
export function nodesOf(flags: TestFlags, session: Pick<Session, 'noteUnused'>): NodeNumbering {
  const naming = Object.entries({ '--nodes-file': flags.nodesFile, '--nodes': flags.nodes, '--node': flags.node })
    .flatMap(([flag, value]) => (value === undefined ? [] : [flag]))
    .join(' and ');
  if (flags.nodeCount !== undefined) {
    if (naming) session.noteUnused(naming, '--node-count overrides the names');
    return { nodes: flags.nodeCount, firstNode: 0 };
  }
  if (!naming) return { nodes: 5, firstNode: 1 };
  const names = [...linesOf(flags.nodesFile), ...(flags.nodes?.split(',') ?? []), ...(flags.node ?? [])]
    .map((name) => name.trim())
    .filter((name) => name !== '');
  const problem = problemOf(names);
  if (problem) {
    throw new AssayError('bad-argument', `${naming} ${problem}`, 'Pass --nodes n1,n2,n3, or a number: --node-count 3.');
  }
  const nodes = { nodes: names.length, firstNode: names.includes('n0') ? 0 : 1 } as const;
  const used = nodeIdsOfRun(nodes);
  if (used.join() !== names.join()) {
    session.noteUnused(`the names ${names.join(', ')}`, `Assay calls these nodes ${used.join(', ')}`);
  }
  return nodes;
}

function problemOf(names: readonly string[]): string | undefined {
  if (names.length === 0 || names.length > MAX_NODES) return `must name 1 to ${MAX_NODES} nodes, not ${names.length}`;
  if (names.length === 1 && /^\d+$/.test(names.join()))
    return `takes names, not a count: this would be one node called "${names}"`;
  const twice = names.find((name, index) => names.indexOf(name) < index);
  return twice && `names ${twice} twice`;
}

function linesOf(file: string | undefined): string[] {
  try {
    return file === undefined ? [] : readFileSync(file, 'utf8').split('\n');
  } catch (error) {
    const wayOut = 'Name a file with one node on each line, or pass --node-count.';
    throw new AssayError('bad-file', `cannot read --nodes-file ${file}: ${messageOf(error)}`, wayOut, { cause: error });
  }
}
