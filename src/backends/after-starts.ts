import type { System } from '../core/contracts/system.js';
import type { AfterStartContext, SetUpContext } from '../core/contracts/system-groups.js';
import { AssayError, messageOf } from '../core/kernel/errors.js';
import type { NodeId } from '../core/kernel/ids.js';
import { usFromMs } from '../core/kernel/units.js';
import { sleep } from '../core/ports/clock.js';
import { originalOf } from '../core/ports/traitors.js';
import { withTimeLimit } from './time-limit.js';

const PAUSE_US = { listening: 20_000, failed: 250_000 } as const;

/** A call that takes longer is taken to hang, for example on a connection that a fault has cut. */
const CALL_MS = 30_000;

interface Ports {
  readonly system: System;
  listens(node: NodeId): boolean | Promise<boolean>;
  onNote(text: string): void;
}

/** One start of a node's process. */
interface Start {
  isDone: boolean;
  /** What `afterStart` threw last. */
  error?: unknown;
}

/** Calls the adapter's `afterStart` after each start of a node, until it succeeds or the node starts again. */
export class AfterStartCaller {
  private readonly latest = new Map<NodeId, Start>();
  private context: SetUpContext<never> | undefined;

  constructor(private readonly ports: Ports) {}

  started(node: NodeId): void {
    if (!this.ports.system.afterStart) return;
    const start = { isDone: false };
    this.latest.set(node, start);
    if (this.context) void this.keepCalling(node, start, this.context);
  }

  isDone(node: NodeId): boolean {
    return this.latest.get(node)?.isDone !== false;
  }

  /**
   * Makes the calls for the first starts, which have waited for `setUp`.
   *
   * @throws Error if one has not succeeded within the limit
   */
  async begin(context: SetUpContext<never>, limitMs: number): Promise<void> {
    const { clock } = context;
    this.context = context;
    for (const [node, start] of this.latest) void this.keepCalling(node, start, context);
    for (const untilUs = clock.nowUs() + usFromMs(limitMs); ; await sleep(clock, PAUSE_US.listening)) {
      const undone = [...this.latest].filter(([, { isDone }]) => !isDone);
      const refusal = undone.map(([, { error }]) => error).find(isRefusal);
      if (refusal) throw refusal;
      const [node, { error = 'it does not listen' } = {}] = undone[0] ?? [];
      if (node === undefined) return;
      if (clock.nowUs() <= untilUs) continue;
      const what = `\`afterStart\` did not succeed for ${node} within ${limitMs / 1000} s: ${messageOf(error)}`;
      throw new Error(what, { cause: error });
    }
  }

  stop(): void {
    this.latest.clear();
  }

  private async keepCalling(node: NodeId, start: Start, context: SetUpContext<never>): Promise<void> {
    const { system, listens, onNote } = this.ports;
    const { clock } = context;
    const late = () => {
      throw new Error(`it did not end within ${CALL_MS / 1000} s`);
    };
    const isLatest = () => this.latest.get(node) === start;
    while (isLatest() && !start.isDone) {
      if (!(await listens(node))) {
        await sleep(clock, PAUSE_US.listening);
        continue;
      }
      try {
        const call = system.afterStart?.({ ...context, ...asOriginal(node, context), prepared: undefined });
        await withTimeLimit(clock, usFromMs(CALL_MS), Promise.resolve(call), late);
        start.isDone = true;
      } catch (error) {
        if (!isLatest()) return;
        if (start.error === undefined) onNote(`\`afterStart\` is repeated for ${node}: ${messageOf(error)}`);
        start.error = error;
        await sleep(clock, PAUSE_US.failed);
      }
    }
  }
}

/** The adapter knows a twin by its original's name. */
function asOriginal(
  machine: string,
  { execute }: SetUpContext<never>,
): Pick<AfterStartContext<never>, 'node' | 'execute'> {
  const node = originalOf(machine);
  return { node, execute: (id, command) => execute(id === node ? machine : id, command) };
}

/** Whether Assay cannot do what the hook asks for, so that no repetition helps. */
function isRefusal(error: unknown): error is AssayError {
  return error instanceof AssayError && error.code === 'unsupported';
}
