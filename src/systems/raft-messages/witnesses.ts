import { digestOf, type NodeId } from 'assay/plugin';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Entry } from './entries.js';

const EMPTY_DIGESTS: readonly (number | undefined)[] = [undefined, 0, digestOf(new Uint8Array())];
/** A witness may get this many more entries with a command than without, such as changes of members. */
const MOST_COMMANDS = 16;
/** How many entries are remembered, to see that one has reached some node without its command. */
const MOST_ENTRIES = 2000;

/** A witness votes and acknowledges entries, but gets them without their commands. So an empty command is no other one. */
export class Witnesses {
  /** The nodes that seem to be witnesses: they have got an entry without the command that another node got. */
  readonly suspected = new Set<NodeId>();
  /** By node: the entries with a command that it has got, less those without. */
  private readonly surplus = new Map<NodeId, number>();
  /** By index: the entry's term, whether it has a command, and who has got it without. */
  private readonly recent = new Map<number, { term: number | undefined; hasCommand: boolean; lacking: NodeId[] }>();

  constructor(private readonly declared: readonly NodeId[] | undefined) {}

  /** The entry that is sent to `node`, without its digest if that must not be compared. */
  comparable(node: NodeId, entry: Entry, index: number): Entry {
    const { term, digest } = entry;
    if (this.declared) return this.declared.includes(node) ? { term } : entry;
    const isEmpty = EMPTY_DIGESTS.includes(digest);
    const surplus = (this.surplus.get(node) ?? 0) + (isEmpty ? -1 : 1);
    // A node that has once been sent many commands is no witness.
    const mayBeWitness = surplus <= MOST_COMMANDS;
    this.surplus.set(node, mayBeWitness ? surplus : Number.POSITIVE_INFINITY);
    if (!mayBeWitness) this.suspected.delete(node);
    if (isEmpty && !mayBeWitness) return entry;
    this.note(node, term, index, isEmpty);
    return isEmpty ? { term } : entry;
  }

  private note(node: NodeId, term: number | undefined, index: number, isEmpty: boolean): void {
    if (this.recent.size > MOST_ENTRIES) this.recent.clear();
    if (this.recent.get(index)?.term !== term) this.recent.delete(index);
    const known = getOrAdd(this.recent, index, () => ({ term, hasCommand: false, lacking: [] }));
    known.hasCommand ||= !isEmpty;
    if (isEmpty && !known.lacking.includes(node)) known.lacking.push(node);
    if (known.hasCommand) for (const each of known.lacking) this.suspected.add(each);
  }
}
