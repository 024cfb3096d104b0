import { digestOf, type NodeId } from 'assay/plugin';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Entry } from './entries.js';

const EMPTY_DIGESTS: readonly (number | undefined)[] = [undefined, 0, digestOf(new Uint8Array())];
/** A witness may get this many more entries with a command than without, such as changes of members. */
const MOST_COMMANDS = 16;
/** How many entries are remembered, to see that one has reached some node without its command. */
const MOST_ENTRIES = 2000;

interface Conversion {
  /** How many entries have come without their commands, and how many with. */
  bare: number;
  commands: number;
  /** The last indexes that were counted. Entries may be sent again. */
  bareIndex: number;
  commandIndex: number;
  hasLed?: true;
}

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

  /** By node that had many commands before it got an entry without one: what it has got since. */
  private readonly converted = new Map<NodeId, Conversion>();

  constructor(private readonly declared: readonly NodeId[] | undefined) {}

  /** The nodes that may have become witnesses: from some entry on, they have got hardly any commands, and have not led. */
  get late(): NodeId[] {
    const fits = ({ bare, commands, hasLed }: Conversion): boolean =>
      !hasLed && commands < Math.min(bare, MOST_COMMANDS);
    return [...this.converted].flatMap(([node, conversion]) => (fits(conversion) ? node : []));
  }

  noteLeader(node: NodeId): void {
    const conversion = this.converted.get(node);
    if (conversion) conversion.hasLed = true;
  }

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
    // A node that has been sent many commands was no witness from the start.
    const mayBeWitness = surplus <= MOST_COMMANDS;
    this.surplus.set(node, mayBeWitness ? surplus : Number.POSITIVE_INFINITY);
    if (!mayBeWitness) this.suspected.delete(node);
    const conversion = this.converted.get(node);
    if (conversion && !isRepeated && index > conversion.commandIndex) {
      conversion.commands++;
      conversion.commandIndex = index;
    }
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
      if (!(own === 0 || isPlaceholder)) continue;
      if (Number.isFinite(this.surplus.get(each))) {
        this.suspected.add(each);
        this.hasPlaceholders ||= isPlaceholder;
      } else this.noteBare(each, index);
    }
  }

  private noteBare(node: NodeId, index: number): void {
    const conversion = getOrAdd(this.converted, node, () => ({
      bare: 0,
      commands: 0,
      bareIndex: 0,
      commandIndex: index,
    }));
    conversion.bare += Number(index > conversion.bareIndex);
    conversion.bareIndex = Math.max(conversion.bareIndex, index);
  }
}
