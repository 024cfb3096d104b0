import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import ts from 'typescript';
import { type Mutant, mutated, mutationsOf } from '../../../.tooling/mutations.js';
import { hash53 } from '../../../src/core/kernel/hash.js';

export const CORES = ['raft', 'pbft'] as const;
export type Core = (typeof CORES)[number];

/** One small, mechanically generated change to the source of a protocol core. */
export interface Generated extends Pick<Mutant, 'line' | 'kind' | 'change'> {
  /**
   * Such as `raft/election.isUpToDate-3fa2c1`. The id depends on the text of the changed lines, not on their line
   * numbers.
   */
  readonly id: string;
  readonly system: Core;
  readonly file: string;
  readonly patch: string;
}

const ROOT = new URL('../../../', import.meta.url);

/**
 * Every mutant of a core. `options.ts` is not mutated, because the protocol is correct with any value of its options.
 */
export function mutantsOf(system: Core): Generated[] {
  const folder = `src/consensus/${system}`;
  return readdirSync(new URL(folder, ROOT))
    .filter((name) => name.endsWith('.ts') && name !== 'options.ts')
    .sort()
    .flatMap((name) =>
      mutantsIn(system, `${folder}/${name}`, readFileSync(new URL(`${folder}/${name}`, ROOT), 'utf8')),
    );
}

/** Generates the mutants of one file: each changes a comparison, a constant or a condition, or deletes a statement. */
export function mutantsIn(system: Core, file: string, source: string): Generated[] {
  const text = source.replaceAll('\r\n', '\n');
  const lines = text.split('\n');
  const repeats = new Map<string, number>();
  return mutationsOf(file, text, onlyReports)
    .mutants.filter(({ kind }) => kind !== 'calculation')
    .map((mutant) => {
      const { line, kind, change, within = 'constructor' } = mutant;
      const from = line - 1;
      const to = from + text.slice(mutant.start, mutant.end).split('\n').length;
      const added = mutated(text, mutant)
        .split('\n', from + mutant.replacement.split('\n').length)
        .slice(from);
      const place = `${system}/${basename(file, '.ts')}.${within}`;
      const key = [place, ...lines.slice(from, to), ...added].map((each) => each.trim()).join('\n');
      repeats.set(key, (repeats.get(key) ?? 0) + 1);
      const id = `${place}-${hash53(`${key} ${repeats.get(key)}`)
        .toString(16)
        .slice(-6)}`;
      const patch = [`--- ${file}`, `@@ ${within}`, ...hunkOf(text, lines, from, to, added)].join('\n');
      return { id, system, file, line, kind, change, patch };
    });
}

/**
 * Samples mutants by a hash of seed and id. So a smaller sample is a subset of a larger one with the same seed, and
 * editing one part of the core does not reshuffle the other mutants.
 */
export function sample(mutants: readonly Generated[], seed: number, size: number): Generated[] {
  const rank = ({ id }: Generated) => hash53(`${seed} ${id}`);
  return mutants.toSorted((left, right) => rank(left) - rank(right)).slice(0, size);
}

/**
 * Whether the code only records traces, assertions or metrics. It is not mutated: a wrong trace would be an easy kill,
 * and a wrong metric would always survive.
 */
function onlyReports(node: ts.Node): boolean {
  if (ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node) || ts.isPropertyDeclaration(node)) {
    return ['metrics', 'counters'].includes(node.name.getText());
  }
  if (!ts.isExpressionStatement(node)) return false;
  return /^(invariant|unreachable)\(|^metrics\[|^[\w.]+\.(trace\w*\(|counters\b|\w+\(\{ kind: 'trace')/.test(
    node.getText(),
  );
}

/**
 * Builds a hunk that replaces the lines from `from` up to, but not including, `to` with `added`. It has just enough
 * context lines to match only once.
 */
function hunkOf(text: string, lines: readonly string[], from: number, to: number, added: readonly string[]): string[] {
  for (let around = 1; ; around++) {
    const [before, after] = [lines.slice(Math.max(0, from - around), from), lines.slice(to, to + around)];
    const removed = lines.slice(from, to);
    const old = [...before, ...removed, ...after].join('\n');
    if (text.indexOf(old) !== text.lastIndexOf(old)) continue;
    const signed = (sign: string, some: readonly string[]) => some.map((line) => sign + line);
    return [...signed(' ', before), ...signed('-', removed), ...signed('+', added), ...signed(' ', after)];
  }
}
