// Finds the tasks of tokio in a process's memory, by their headers. That works alike for each scheduler, and for a
// `LocalSet`. See runtime/task/core.rs and state.rs in tokio.
import { getOrAdd } from '../../../../../core/kernel/maps.js';
import type { TreeEntry } from '../../../places/dwarf-tree.js';
import { uint64At } from '../../../places/elf.js';
import { writtenMemory } from '../../core-file.js';
import { type LiveProcess, mappingAt } from '../../programs.js';
import type { ProcessStacks, Stack, ThreadActivity } from '../stack.js';
import { futureOfThread } from './block-on.js';
import { type AwaitChain, awaitChainsOf } from './futures.js';
import type { TokioBinaryInfo } from './tokio-file.js';
import { RustValueReader } from './values.js';

/** Offsets in a header, which begins with the state. The vtable begins with the function that polls the task. */
const HEADER = { vtable: 16, owner: 24, bytes: 32, alignment: 16 } as const;
/** The bits of the state. Those above them count references. */
const STATE = { isRunning: 1, isComplete: 2, isNotified: 4, oneReference: 64 } as const;
/** A larger state or owner is a pointer, which an allocator has left in a freed task. */
const LARGEST_NUMBER = 2 ** 24;

const WAITS: ThreadActivity = { does: 'waits', urgency: 'idle' };
const WAY_OUT =
  'Set `debug = true` and `strip = false` under `[profile.release]` in Cargo.toml, or in the profile that you build with. Each crate that spawns a task needs that.';
const HIDDEN =
  'Assay cannot find the future of a thread in `block_on`. If the compiler has optimized it away, set `opt-level = 0` for your crate in Cargo.toml.';

interface Task {
  readonly address: number;
  readonly state: number;
  /** Its address in the file. */
  readonly poll: number;
}

export function tokioStacks(program: LiveProcess, { elf, polls, types }: TokioBinaryInfo): ProcessStacks {
  const { executable, threads } = program;
  const lacks = (what: string): string =>
    `Assay cannot tell where ${what} wait, because ${executable?.path} lacks debug information about types. ${WAY_OUT}`;
  if (polls.size === 0 || !types) return { stacks: [], notes: [lacks("tokio's tasks")] };
  const values = new RustValueReader(
    program,
    types,
    (executable?.from ?? 0) - (elf.addressOf(executable?.offset ?? 0) ?? 0),
  );

  const notes = new Set<string>();
  const stacks = threads.flatMap((thread) => {
    const future = thread.state === 'waits' && futureOfThread(program, thread, values);
    if (future === 'hidden') notes.add(HIDDEN);
    return typeof future === 'object'
      ? stacksOf(awaitChainsOf(future, values), { id: undefined, name: 'block_on', ...WAITS })
      : [];
  });
  const functions = new Map<number, TreeEntry | undefined>();
  for (const task of tasksIn(program, polls, values)) {
    const poll = getOrAdd(functions, task.poll, () => types.functionAt(task.poll));
    const cell = poll && types.cellOf(poll);
    if (!cell) notes.add(lacks("some of tokio's tasks"));
    stacks.push(...(cell ? typedStacks(task, cell, values) : namedStacks(task, poll, values)));
  }
  return { stacks: stacks.sort((left, right) => (left.id ?? 0) - (right.id ?? 0)), notes: [...notes] };
}

/** A task of `spawn_blocking` has no owner, and shows as a thread. Neither has the copy that `spawn` leaves on a stack. */
function* tasksIn(program: LiveProcess, polls: ReadonlySet<number>, values: RustValueReader): Generator<Task> {
  for (const { from, bytes } of writtenMemory(program)) {
    for (let at = 0; at + HEADER.bytes <= bytes.length; at += HEADER.alignment) {
      const state = uint64At(bytes, at);
      if (state < STATE.oneReference || state > LARGEST_NUMBER || state & STATE.isComplete) continue;
      const [vtable, owner] = [uint64At(bytes, at + HEADER.vtable), uint64At(bytes, at + HEADER.owner)];
      if (owner === 0 || owner > LARGEST_NUMBER || mappingAt(program, vtable)?.path !== program.executable?.path)
        continue;
      const poll = values.word(vtable) - values.bias;
      if (polls.has(poll)) yield { address: from + at, state, poll };
    }
  }
}

/** Empty if the task has dropped its future. */
function typedStacks({ address, state }: Task, type: TreeEntry, values: RustValueReader): Stack[] {
  const core = values.field({ type, address }, 'core');
  const [id, stage] = [values.field(core, 'task_id'), values.field(core, 'stage', 'stage', '__0', 'value')];
  const variant = stage && values.variantOf(stage);
  if (stage && variant?.type.name !== 'Running') return [];
  const future = values.field(variant, '__0');
  const chains = future ? awaitChainsOf(future, values, Boolean(state & STATE.isRunning)) : [[]];
  return stacksOf(chains, { id: id && values.word(id.address), ...activityOf(state) });
}

/** Without types, the name of the function that polls a task may still tell what was spawned. */
function namedStacks({ state }: Task, poll: TreeEntry | undefined, { types }: RustValueReader): Stack[] {
  const [path] = /[\w:{#}]+_env#\d+\}/.exec(poll?.declaration.name ?? '') ?? [];
  const chain: AwaitChain = path === undefined ? [] : [{ name: types.functionOf(path), owner: 'program' }];
  return stacksOf([chain], { id: undefined, ...activityOf(state) });
}

function activityOf(state: number): ThreadActivity {
  if (state & STATE.isRunning) return { does: 'is being polled by a thread', urgency: 'busy' };
  return state & STATE.isNotified ? { does: 'is ready to run', urgency: 'busy' } : WAITS;
}

function stacksOf(chains: readonly AwaitChain[], task: Omit<Stack, 'kind' | 'frames'>): Stack[] {
  return chains.map((frames, at) => {
    const branch = chains.length > 1 ? `, in branch ${at + 1} of ${chains.length}` : '';
    return { ...task, kind: 'task', does: task.does + branch, frames };
  });
}
