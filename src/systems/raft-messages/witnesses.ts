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
  /** Whether some of them get a placeholder in its place: one and the same command for different entries. */
  hasPlaceholders = false;
  /** By index: the entry's term, and the digest that each node has got. */
  private readonly recent = new Map<number, { readonly term: number | undefined; readonly got: Map<NodeId, number> }>();
  /** By node: the last entry for which it has got another command than some other node. */
  private readonly differed = new Map<NodeId, { readonly index: number; readonly digest: number }>();
  private readonly last = new Map<NodeId, { readonly index: number; readonly digest: number | undefined }>();

  constructor(private readonly declared: readonly NodeId[] | undefined) {}

  /** The entry that is sent to `node`, without its digest if that must not be compared. */
  comparable(node: NodeId, entry: Entry, index: number): Entry {
    const { term, digest } = entry;
    if (this.declared) return this.declared.includes(node) ? { term } : entry;
    const isEmpty = EMPTY_DIGESTS.includes(digest);
    const last = this.last.get(node);
    this.last.set(node, { index, digest });
    const isRepeated =
      isEmpty || digest === this.differed.get(node)?.digest || (digest === last?.digest && index !== last?.index);
    const surplus = (this.surplus.get(node) ?? 0) + (isRepeated ? -1 : 1);
    // A node that has once been sent many commands is no witness.
    const mayBeWitness = surplus <= MOST_COMMANDS;
    this.surplus.set(node, mayBeWitness ? surplus : Number.POSITIVE_INFINITY);
    if (!mayBeWitness) this.suspected.delete(node);
    this.note(node, term, index, isEmpty ? 0 : (digest as number));
    return mayBeWitness && (isEmpty || (isRepeated && this.suspected.has(node))) ? { term } : entry;
  }

  private note(node: NodeId, term: number | undefined, index: number, digest: number): void {
    if (this.recent.size > MOST_ENTRIES) this.recent.clear();
    if (this.recent.get(index)?.term !== term) this.recent.delete(index);
    const { got } = getOrAdd(this.recent, index, () => ({ term, got: new Map<NodeId, number>() }));
    got.set(node, digest);
    let differs = false;
    for (const [other, each] of got) differs ||= other !== node && each !== digest;
    for (const [each, own] of differs ? got : []) {
      const last = this.differed.get(each);
      // The others may get the same command twice in a row too, but they soon get many different ones.
      const isPlaceholder = own !== 0 && last?.digest === own && last.index !== index && ![...got.values()].includes(0);
      this.differed.set(each, { index, digest: own });
      if (!Number.isFinite(this.surplus.get(each)) || !(own === 0 || isPlaceholder)) continue;
      this.suspected.add(each);
      this.hasPlaceholders ||= isPlaceholder;
    }
  }
}
