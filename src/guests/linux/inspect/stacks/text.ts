// Tells the stacks of a cluster in few lines. Equal stacks are told once, also those of different nodes.
import { count } from '../../../../core/kernel/count.js';
import { groupBy } from '../../../../core/kernel/maps.js';
import { shortName } from './names.js';
import type { Frame, Stack } from './stack.js';

export interface NodeStack extends Stack {
  readonly node: string;
}

/** Beyond `lines`, an idle stack gets only one line. */
const MOST = { lines: 60, frames: 24, columns: 60 } as const;
const URGENCIES: readonly Stack['urgency'][] = ['current', 'busy', 'idle'];

/** A thread that waits in one of these waits for another thread's work, and so may be part of a deadlock. */
const BLOCKS =
  /pthread_(mutex|rwlock)_\w*lock|Mutex\)\.R?Lock$|::lock_contended|Lock\.lock$|^runtime\.chansend|^<?tokio::sync::batch_semaphore::/;

/** @param all whether each stack gets all its frames, with whole names and paths */
export function describeStacks(given: readonly NodeStack[], all: boolean): string[] {
  const stacks = given.map(withBlocks).sort((left, right) => rankOf(left) - rankOf(right));
  if (all) return inFull(stacks, true);
  const shown = stacks.filter(
    ({ urgency, frames }) => urgency === 'current' || frames.some(urgency === 'busy' ? isOutsideRuntime : isOwn),
  );
  // Without any frame of the program, those of its runtime and libraries are all there is.
  const told = shown.some(({ frames }) => frames.some(isOwn)) ? shown : stacks;
  const left = stacks.length - told.length;
  const rest = left === 0 ? '' : `Left out: ${count(left, 'stack')} in the runtime or in libraries. `;
  const whole = inFull(told, false);
  if (whole.length <= MOST.lines) return [...whole, ...(rest ? [`${rest}--all-stacks prints all.`] : [])];
  const isIdle = ({ urgency }: Stack): boolean => urgency === 'idle';
  const busy = told.filter((stack) => !isIdle(stack));
  return [...inFull(busy, false), ...inBrief(told.filter(isIdle)), `${rest}--all-stacks prints every frame.`];
}

function withBlocks(stack: NodeStack): NodeStack {
  const isBlocked = stack.urgency === 'idle' && stack.frames.some(({ name }) => BLOCKS.test(name));
  return isBlocked ? { ...stack, urgency: 'busy' } : stack;
}

function rankOf({ urgency, frames }: Stack): number {
  return 2 * URGENCIES.indexOf(urgency) + Number(!frames.some(isOwn));
}

function isOwn({ owner }: Frame): boolean {
  return owner === 'program';
}

function isOutsideRuntime({ owner }: Frame): boolean {
  return owner !== 'runtime';
}

function inFull(stacks: readonly NodeStack[], all: boolean): string[] {
  const told = stacks.map((stack) => ({ stack, lines: columns(rowsOf(stack.frames, all), '    ') }));
  const groups = groupBy(told, ({ stack, lines }) => [stack.kind, stack.does, ...lines].join('\n'));
  return [...groups.values()].flatMap((group) => [
    headingOf(
      group.map(({ stack }) => stack),
      all,
    ),
    ...(group[0]?.lines ?? []),
    '',
  ]);
}

/** `n1: thread 301 "ticker" waits in read`, or `n1×3 n2×3: each thread "worker" waits in futex`. */
function headingOf(group: readonly NodeStack[], all: boolean): string {
  const [{ kind, id, does, limit }] = group as [NodeStack];
  const names = [...new Set(group.flatMap(({ name }) => (name ? `"${name}"` : [])))].sort();
  const named = all || names.length <= 3 ? names.join(', ') : `${names.slice(0, 3).join(', ')}, …`;
  const who = group.length === 1 ? [kind, id, named] : ['each', kind, named];
  const ids =
    all && group.length > 1 && id !== undefined
      ? ` (${[...groupBy(group, ({ node }) => node)].map(idsIn).join('; ')})`
      : '';
  const until = group.length === 1 && limit ? `, for at most ${limit}` : '';
  return `${nodesOf(group)}: ${who.filter(Boolean).join(' ')} ${does}${until}${ids}`;
}

function idsIn([node, stacks]: [string, readonly Stack[]]): string {
  return `${node}: ${stacks.map(({ id }) => id).join(' ')}`;
}

function nodesOf(group: readonly NodeStack[]): string {
  return [...groupBy(group, ({ node }) => node)]
    .map(([node, { length }]) => (length === 1 ? node : `${node}×${length}`))
    .join(' ');
}

/** A line for each place at which the program waits. Those in which the nodes differ come first. */
function inBrief(stacks: readonly NodeStack[]): string[] {
  const nodes = new Set(stacks.map(({ node }) => node));
  const places = groupBy(stacks, ({ frames }) => {
    const own = Math.max(0, frames.findIndex(isOwn));
    const [frame, callee] = [frames[own], frames[own - 1]];
    return frame ? [...rowOf(frame, false), callee ? `in ${shortName(callee.name)}` : ''].join('\n') : '';
  });
  const isEven = (group: readonly NodeStack[]): boolean =>
    [...nodes].every((node) => group.filter((each) => each.node === node).length * nodes.size === group.length);
  const rows = [...places]
    .sort(([, left], [, right]) => Number(isEven(left)) - Number(isEven(right)))
    .map(([place, group]) => {
      const each = group.length / nodes.size;
      const who = nodes.size > 1 && isEven(group) ? `each${each === 1 ? '' : ` ×${each}`}` : nodesOf(group);
      return [who, ...place.split('\n')];
    });
  return rows.length === 0 ? [] : ['Waiting:', ...columns(rows, '  '), ''];
}

/** Of the runtime's frames it keeps only the one that the program has called. */
function rowsOf(frames: readonly Frame[], all: boolean): string[][] {
  if (all) return frames.map((frame) => rowOf(frame, true));
  const kept = frames.slice(0, frames.findLastIndex(isOutsideRuntime) + 1).flatMap((frame, at) => {
    if (isOutsideRuntime(frame)) return [rowOf(frame, false)];
    return frames[at + 1]?.owner === 'runtime' ? [] : [[shortName(frame.name)]];
  });
  const rows = kept.length > 0 ? kept : frames.map((frame) => rowOf(frame, false));
  return rows.length > MOST.frames + 1
    ? [...rows.slice(0, MOST.frames), [`… and ${rows.length - MOST.frames} more`]]
    : rows;
}

function rowOf({ name, file = '', line }: Frame, all: boolean): string[] {
  const path = all ? file : file.split('/').slice(-2).join('/');
  return [all ? name : shortName(name), line === undefined ? path : `${path}:${line}`];
}

/** A cell that is too wide moves only its own row. */
function columns(rows: readonly (readonly string[])[], indent: string): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [at, { length }] of row.slice(0, -1).entries())
      if (length <= MOST.columns) widths[at] = Math.max(widths[at] ?? 0, length);
  }
  return rows.map((row) => `${indent}${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ')}`.trimEnd());
}
