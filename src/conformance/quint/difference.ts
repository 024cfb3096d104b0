import type { QuintEx } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { PrintedDifference } from '../follow/stories.js';
import { textOf } from './values.js';

/** Up to this many elements that differ, each is compared with each of the other side. */
const MOST_PAIRED = 10;

export interface MeasuredDifference {
  /** The innermost part that differs. */
  readonly told: PrintedDifference;
  /** About the number of atoms that differ. Two numbers count for less if they are close. */
  readonly distance: number;
}

/** Where two unequal values differ, and by how much. A value is undefined if its side has no such part. */
export function differenceOf(
  path: string,
  recorded: QuintEx | undefined,
  specified: QuintEx | undefined,
): MeasuredDifference {
  if (recorded?.kind === 'app' && specified?.kind === 'app') {
    if (recorded.opcode === 'Set') return ofSets(path, recorded.args, specified.args);
    const [ones, others] = [partsOf(recorded), partsOf(specified)];
    const parts = [...new Set([...ones.keys(), ...others.keys()])].flatMap((selector) => {
      const [one, other] = [ones.get(selector), others.get(selector)];
      return one && other && textOf(one) === textOf(other) ? [] : differenceOf(path + selector, one, other);
    });
    const [first] = parts;
    if (first) return { told: first.told, distance: sum(parts.map(({ distance }) => distance)) };
  }
  const told = { path, recorded: recorded && textOf(recorded), specified: specified && textOf(specified) };
  if (recorded?.kind !== 'int' || specified?.kind !== 'int') {
    return { told, distance: Math.max(atomsOf(recorded), atomsOf(specified)) };
  }
  return { told, distance: 1 - 0.5 / (1 + Math.abs(Number(recorded.value - specified.value))) };
}

function ofSets(path: string, ones: readonly QuintEx[], others: readonly QuintEx[]): MeasuredDifference {
  const [recorded, left] = [without(ones, others), without(others, ones)];
  const told = { path, onlyRecorded: recorded.map(textOf), onlySpecified: left.map(textOf) };
  const pairs = Math.max(recorded.length, left.length) <= MOST_PAIRED;
  const paired = recorded.map((one) => {
    if (!pairs || left.length === 0) return atomsOf(one);
    const distances = left.map((other) => differenceOf('', one, other).distance);
    const least = Math.min(...distances);
    left.splice(distances.indexOf(least), 1);
    return least;
  });
  return { told, distance: sum([...paired, ...left.map(atomsOf)]) };
}

/** The parts of a record, a map, a list or a tuple, by their selectors in a path. */
function partsOf({ opcode, args }: Extract<QuintEx, { kind: 'app' }>): Map<string, QuintEx | undefined> {
  return new Map(
    args.flatMap((arg, index): [string, QuintEx | undefined][] => {
      if (opcode === 'Rec') return index % 2 === 0 && arg.kind === 'str' ? [[`.${arg.value}`, args[index + 1]]] : [];
      if (opcode === 'Map') return arg.kind === 'app' ? [[`[${textOf(arg.args[0] as QuintEx)}]`, arg.args[1]]] : [];
      return opcode === 'List' || opcode === 'Tup' ? [[`[${index}]`, arg]] : [];
    }),
  );
}

function without(all: readonly QuintEx[], others: readonly QuintEx[]): QuintEx[] {
  const texts = new Set(others.map(textOf));
  return all.filter((each) => !texts.has(textOf(each)));
}

function atomsOf(ex: QuintEx | undefined): number {
  if (ex?.kind !== 'app') return ex ? 1 : 0;
  return Math.max(1, sum((ex.opcode === 'Rec' ? [...partsOf(ex).values()] : ex.args).map(atomsOf)));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
