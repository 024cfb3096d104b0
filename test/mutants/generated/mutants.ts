import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import ts from 'typescript';
import { type Mutant, mutated, mutationsOf } from '../../../.tooling/mutations.js';
import { hash53 } from '../../../src/core/kernel/hash.js';

export const CORES = ['raft', 'pbft'] as const;
export type Core = (typeof CORES)[number];

/** One small change of a core that nobody chose. */
export interface Generated extends Pick<Mutant, 'line' | 'kind' | 'change'> {
  /** Such as `raft/election.isUpToDate-3fa2c1`. It stays the same while the changed lines do, wherever they move. */
  readonly id: string;
  readonly system: Core;
  readonly file: string;
  readonly patch: string;
}

const ROOT = new URL('../../../', import.meta.url);

/** Every mutant of a core. Its options are no part of it, because any value of theirs is correct. */
export function mutantsOf(system: Core): Generated[] {
  const folder = `src/consensus/${system}`;
  return readdirSync(new URL(folder, ROOT))
    .filter((name) => name.endsWith('.ts') && name !== 'options.ts')
    .sort()
    .flatMap((name) =>
      mutantsIn(system, `${folder}/${name}`, readFileSync(new URL(`${folder}/${name}`, ROOT), 'utf8')),
    );
}

/** Each change of a comparison, a constant or a condition in this source, and each statement left out. */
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

/** A smaller sample of a seed is part of a larger one, and a change elsewhere in the core leaves the others in it. */
export function sample(mutants: readonly Generated[], seed: number, size: number): Generated[] {
  const rank = ({ id }: Generated) => hash53(`${seed} ${id}`);
  return mutants.toSorted((left, right) => rank(left) - rank(right)).slice(0, size);
}

/** Traces, assertions and metrics decide nothing. A wrong trace would be an easy kill, and a wrong metric a sure survivor. */
function onlyReports(node: ts.Node): boolean {
  if (ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node) || ts.isPropertyDeclaration(node)) {
    return ['metrics', 'counters'].includes(node.name.getText());
  }
  if (!ts.isExpressionStatement(node)) return false;
  return /^(invariant|unreachable)\(|^metrics\[|^[\w.]+\.(trace\w*\(|counters\b|\w+\(\{ kind: 'trace')/.test(
    node.getText(),
  );
}

/** The lines from `from` to before `to` become `added`. There are as many lines around them as make the place unique. */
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
