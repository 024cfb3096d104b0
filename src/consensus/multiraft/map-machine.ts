import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Outcome } from '../../core/history/events.js';
import type { MultiRaftStep } from '../../core/history/multiraft/steps.js';
import { hashText, type StateHash } from '../kv/state-hash.js';
import type { EncodedState, ReplicatedMachine } from '../kv/state-machine.js';
import { DONE, ELSEWHERE, type MapCommand } from './commands.js';
import { type RangeMap, rangesOf } from './range-map.js';

/** The state machine of the group `map`: which group serves which slots. */
export class MapMachine implements ReplicatedMachine {
  readonly sessionCount = 0;

  constructor(
    private current: RangeMap,
    private readonly trace: (step: MultiRaftStep) => void,
  ) {}

  get map(): RangeMap {
    return this.current;
  }

  apply({ extra }: ClientRequest): Outcome {
    const changed = this.after(extra as MapCommand);
    if (changed !== undefined) this.current = { ...changed, version: this.current.version + 1 };
    return DONE;
  }

  /** The map after a command. Undefined if the command is out of date. */
  private after(command: MapCommand): Omit<RangeMap, 'version'> | undefined {
    const { version, ranges, move } = this.current;
    if (command.type === 'finish') {
      if (move?.id !== command.move) return undefined;
      this.trace({ name: 'FinishMove', version: version + 1, move: move.id });
      return { ranges: ranges.map((range) => (range.from === move.from ? { ...range, group: move.target } : range)) };
    }
    if (move !== undefined) return undefined;
    if (command.version !== version) return undefined;
    if (command.type === 'split') {
      const { slot } = command;
      const range = ranges.findLast(({ from }) => from <= slot);
      if (range === undefined || range.from === slot) return undefined;
      this.trace({ name: 'SplitRange', version: version + 1, slot });
      return { ranges: [...ranges, { from: slot, group: range.group }].sort((a, b) => a.from - b.from) };
    }
    const range = rangesOf(this.current).find(({ from }) => from === command.from);
    if (range === undefined || range.group === command.target) return undefined;
    const { from, to, group: source } = range;
    const { target } = command;
    this.trace({ name: 'BeginMove', version: version + 1, from, to, source, target });
    return { ranges, move: { id: version + 1, from, to, source, target } };
  }

  /** Clients do not read the map: nodes send it to them. */
  answerRead(): Outcome {
    return ELSEWHERE;
  }

  get hash(): StateHash {
    return hashText(JSON.stringify(this.current)) & 0x7fffffff;
  }

  encode(): EncodedState {
    return { data: JSON.stringify(this.current), hash: this.hash };
  }
}
