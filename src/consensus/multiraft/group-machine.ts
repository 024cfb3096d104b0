import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Outcome } from '../../core/history/events.js';
import type { GroupId, MultiRaftStep, SlotRange } from '../../core/history/multiraft/steps.js';
import { changed, combine, EMPTY_HASH, type StateHash } from '../kv/state-hash.js';
import {
  type EncodedState,
  type ReplicatedMachine,
  StateMachine,
  type StateMachineOptions,
} from '../kv/state-machine.js';
import { DONE, ELSEWHERE, type RangeCommand } from './commands.js';
import { type Move, slotOf } from './range-map.js';

/** A range that the group serves, with its keys and the sessions of their clients. */
interface ServedRange extends SlotRange {
  readonly machine: StateMachine;
}

/** The state of the range that the group released last. It is kept until the group releases another range. */
export interface Released extends SlotRange {
  readonly move: number;
  readonly state: string;
  readonly stateHash: StateHash;
}

interface GroupText {
  readonly ranges: readonly (SlotRange & { readonly state: string })[];
  readonly released?: Released;
  readonly taken: number;
}

export interface GroupMachineContext {
  readonly group: GroupId;
  /** The ranges that the group serves in a new cluster. */
  readonly initial: readonly SlotRange[];
  readonly options: StateMachineOptions;
  readonly trace: (step: MultiRaftStep) => void;
}

/**
 * The state machine of a group that serves keys. The group's own log decides which ranges it serves: `release` gives a
 * range away and `take` receives one. Both are ordinary log entries, so all replicas stop or start serving a range at
 * the same index.
 */
export class GroupMachine implements ReplicatedMachine {
  private served: ServedRange[];
  private latest: Released | undefined;
  /** Id of the latest move that brought a range to this group. Moves never overlap, so their ids only grow. */
  private latestTaken: number;

  constructor(
    private readonly context: GroupMachineContext,
    snapshot: string,
  ) {
    const { options, initial, group, trace } = context;
    const text: GroupText =
      snapshot === ''
        ? { ranges: initial.map(({ from, to }) => ({ from, to, state: '' })), taken: 0 }
        : (JSON.parse(snapshot) as GroupText);
    this.served = text.ranges.map(({ from, to, state }) => ({
      from,
      to,
      machine: StateMachine.decode(state, options),
    }));
    this.latest = text.released;
    this.latestTaken = text.taken;
    trace({ name: 'RestoreRanges', group, ranges: this.served.map(({ from, to }) => ({ from, to })) });
  }

  get released(): Released | undefined {
    return this.latest;
  }

  get taken(): number {
    return this.latestTaken;
  }

  apply(request: ClientRequest): Outcome {
    if (request.extra !== undefined) return this.control(request.extra as RangeCommand);
    const slot = slotOf(request.operation.key ?? '');
    const machine = this.machineOf(slot);
    if (machine === undefined) return ELSEWHERE;
    this.context.trace({ name: 'ServeKey', group: this.context.group, slot });
    return machine.apply(request);
  }

  answerRead(key: string): Outcome {
    const slot = slotOf(key);
    const machine = this.machineOf(slot);
    if (machine === undefined) return ELSEWHERE;
    this.context.trace({ name: 'ServeKey', group: this.context.group, slot });
    return machine.answerRead(key);
  }

  private machineOf(slot: number): StateMachine | undefined {
    return this.served.find(({ from, to }) => from <= slot && slot < to)?.machine;
  }

  private control(command: RangeCommand): Outcome {
    if (command.type === 'release') this.release(command.move);
    else this.take(command.move, command.state);
    return DONE;
  }

  /** Stops serving the range and keeps its state for the target group. A duplicate command does nothing. */
  private release({ id, from, to }: Move): void {
    const { group, trace } = this.context;
    if (this.latest !== undefined && this.latest.move >= id) return;
    const whole = this.served.find((range) => range.from <= from && to <= range.to);
    if (whole === undefined) return;
    const isWithin = (key: string) => {
      const slot = slotOf(key);
      return from <= slot && slot < to;
    };
    const isAll = whole.from === from && whole.to === to;
    const leaving = isAll ? whole.machine : whole.machine.part(isWithin);
    const rest = isAll ? undefined : whole.machine.part((key) => !isWithin(key));
    this.served = this.served.flatMap((range) => (range === whole ? remains(whole, { from, to }, rest) : [range]));
    const { data, hash } = leaving.encode();
    this.latest = { move: id, from, to, state: data, stateHash: hash };
    trace({ name: 'ReleaseRange', group, move: id, from, to });
  }

  /**
   * Starts serving the range. A duplicate command does nothing, because the range may have changed since the first one.
   */
  private take({ id, from, to }: Move, state: string): void {
    const { group, trace, options } = this.context;
    if (this.latestTaken >= id) return;
    this.latestTaken = id;
    const machine = StateMachine.decode(state, options);
    this.served = [...this.served.filter((range) => range.from !== from), { from, to, machine }];
    trace({ name: 'TakeRange', group, move: id, from, to });
  }

  /** The slots of the keys in a range, sorted. */
  slotsIn({ from, to }: SlotRange): number[] {
    const slots = this.served.flatMap(({ machine }) => [...machine.keys()].map(slotOf));
    return slots.filter((slot) => from <= slot && slot < to).sort((a, b) => a - b);
  }

  get sessionCount(): number {
    return this.served.reduce((sum, { machine }) => sum + machine.sessionCount, 0);
  }

  get hash(): StateHash {
    let total = changed(EMPTY_HASH, 0, combine(this.latestTaken, this.latest?.move ?? 0));
    if (this.latest !== undefined) total = changed(total, 0, this.latest.stateHash);
    for (const { from, to, machine } of this.served)
      total = changed(total, 0, combine(combine(from, to), machine.hash));
    return total;
  }

  encode(): EncodedState {
    const text: GroupText = {
      ranges: this.served.map(({ from, to, machine }) => ({ from, to, state: machine.encode().data })),
      ...(this.latest && { released: this.latest }),
      taken: this.latestTaken,
    };
    return { data: JSON.stringify(text), hash: this.hash };
  }
}

/**
 * Cuts the slots `from` to `to` out of a served range. Returns what remains on either side, up to two ranges, and
 * divides the keys of `rest` between them.
 */
function remains(whole: ServedRange, { from, to }: SlotRange, rest: StateMachine | undefined): ServedRange[] {
  if (rest === undefined) return [];
  const isLeft = (key: string) => slotOf(key) < from;
  const left = whole.from < from ? [{ from: whole.from, to: from, machine: rest.part(isLeft) }] : [];
  const right = to < whole.to ? [{ from: to, to: whole.to, machine: rest.part((key) => !isLeft(key)) }] : [];
  return [...left, ...right];
}
