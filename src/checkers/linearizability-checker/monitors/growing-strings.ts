import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { countBelow } from '../count-below.js';
import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { KeyValueInput, KeyValueOutput, Scalar } from '../models/operations.js';
import { type Chain, illegalResult, VersionChains } from './version-chains.js';

type History = MonitoredHistory<KeyValueInput, KeyValueOutput>;

/**
 * Decides keys whose strings grow by appends, in time linear in the length of all reads. The pieces (the strings put or
 * appended) must be prefix-free, so that each string splits into pieces in only one way.
 *
 * If a piece was appended more than once, the times usually show which append was read. If they do not, the monitor
 * guesses, and a contradiction then proves nothing. Returns `undefined` for such a contradiction, if there are no
 * appends, or if the pieces cannot be told apart.
 */
export function growingStringsMonitor(history: History, initial: Scalar): MonitorResult | undefined {
  const { size, inputs, outputs, returnRank, pulse } = history;
  let first = 0;
  while (first < size && inputs[first]?.f !== 'append') first++;
  if (first === size) return undefined;
  if (initial !== null && typeof initial !== 'string') return undefined;
  const texts = GrowingTexts.of(history, initial);
  if (texts === undefined) return undefined;
  const { chains } = texts;

  // Collect the observations: gets and successful compare-and-sets. They are processed in the order of their returns,
  // because an operation that was called later cannot be part of a value that was read earlier.
  const observations: number[] = [];
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const { f } = inputs[op] as KeyValueInput;
    if (returnRank[op] === NEVER || (f !== 'get' && (f !== 'cas' || outputs[op] === false))) continue;
    if (outputs[op] === undefined) return undefined;
    observations.push(op);
  }
  observations.sort((left, right) => (returnRank[left] as number) - (returnRank[right] as number));
  for (const op of observations) {
    pulse();
    const input = inputs[op] as KeyValueInput;
    const seen = texts.see(input.f === 'cas' ? input.expected : (outputs[op] as Scalar), op);
    if (seen instanceof Contradiction) return texts.illegal(seen.operations);
    if (input.f === 'get') chains.read(op, seen.chain, seen.length);
    else chains.replace(op, seen.chain.versions[seen.length] as number);
  }
  // Record the remaining compare-and-sets: those that failed, and those with an unknown outcome.
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const input = inputs[op] as KeyValueInput;
    const unknown = returnRank[op] === NEVER;
    if (input.f !== 'cas' || (!unknown && outputs[op] !== false)) continue;
    const version = texts.versionOf(input.expected);
    if (version === undefined) return undefined;
    if (unknown) chains.replace(op, version);
    else chains.other(op, version);
  }
  const result = chains.decide(texts.appends);
  return result?.verdict === 'illegal' ? texts.illegal(result.core) : result;
}

class Contradiction {
  constructor(readonly operations: readonly number[]) {}
}

interface Seen {
  readonly chain: Chain;
  /** Number of appends up to this version. */
  readonly length: number;
}

/** The longest text of a chain that was read so far, and the position in it at which each version ends. */
interface GrowingText {
  readonly chain: Chain;
  text: string;
  readonly ends: number[];
  latestCall: number;
}

class GrowingTexts {
  readonly appends: number[] = [];
  readonly chains: VersionChains;
  /**
   * `usedClocks` is set if operation times were needed to decide which operation wrote a piece. `guessed` is set if
   * even the times left several candidates.
   */
  private usedClocks = false;
  private guessed = false;
  private readonly appendsOf = new Map<string, number | number[]>();
  private readonly written = new Map<string, GrowingText>();
  private readonly first: GrowingText;
  /** Rank of the first return of an update. */
  private firstUpdate = NEVER;
  private lengths: readonly number[] = [];

  private constructor(
    private readonly history: History,
    private readonly initial: string | null,
  ) {
    this.chains = new VersionChains(history);
    this.first = this.begin(this.chains.first, initial ?? '', -1);
  }

  /** Returns `undefined` if the pieces cannot be told apart. */
  static of(history: History, initial: string | null): GrowingTexts | undefined {
    const texts = new GrowingTexts(history, initial);
    for (let op = 0; op < history.size; op++) {
      const input = history.inputs[op] as KeyValueInput;
      if (input.f === 'get') continue;
      if (input.f === 'delete' || typeof input.value !== 'string') return undefined;
      if (input.f !== 'cas' || history.outputs[op] === true) {
        texts.firstUpdate = Math.min(texts.firstUpdate, history.returnRank[op] as number);
      }
      if (input.f === 'append') texts.addAppend(input.value, op);
      else {
        if (texts.written.has(input.value)) return undefined;
        const chain = texts.chains.write(op);
        texts.written.set(input.value, texts.begin(chain, input.value, history.callRank[op] as number));
      }
    }
    return texts.hasDistinctPieces() ? texts : undefined;
  }

  private begin(chain: Chain, text: string, latestCall: number): GrowingText {
    return { chain, text, ends: [text.length], latestCall };
  }

  private addAppend(piece: string, op: number): void {
    this.appends.push(op);
    const others = this.appendsOf.get(piece);
    if (others === undefined) this.appendsOf.set(piece, op);
    else if (typeof others === 'number') this.appendsOf.set(piece, [others, op]);
    else others.push(op);
  }

  private hasDistinctPieces(): boolean {
    const pieces = new Set([...this.appendsOf.keys(), ...this.written.keys()]);
    if (this.initial) {
      if (pieces.has(this.initial)) return false;
      pieces.add(this.initial);
    }
    const sorted = [...pieces].sort();
    this.lengths = [...new Set(sorted.map((piece) => piece.length))];
    // Check that the pieces are prefix-free. Comparing neighbours is enough: if a piece is a prefix of another, it is
    // also a prefix of its successor in sorted order.
    return sorted.every((piece, index) => piece !== '' && !sorted[index + 1]?.startsWith(piece));
  }

  /** Records that an operation returned this value. */
  see(value: Scalar, witness: number): Seen | Contradiction {
    const growing = this.growingTextOf(value, witness);
    if (growing instanceof Contradiction) return growing;
    const { callRank } = this.history;
    // A value that is not a string counts as the empty text.
    const length = this.grow(growing, (value ?? '') as string, witness);
    if (length instanceof Contradiction) return length;
    growing.latestCall = Math.max(growing.latestCall, callRank[witness] as number);
    return { chain: growing.chain, length };
  }

  /**
   * Reports these operations as a contradiction. If times were used to match pieces with appends, it reports all
   * returned operations instead. If a match was guessed, nothing is proved and it returns `undefined`.
   */
  illegal(operations: readonly number[]): MonitorResult | undefined {
    if (this.guessed) return undefined;
    if (!this.usedClocks) return illegalResult(operations);
    const { returnRank } = this.history;
    return illegalResult([...returnRank.keys()].filter((op) => returnRank[op] !== NEVER));
  }

  /**
   * The version that has this value. If no operation can have produced the value, returns a fresh version that is never
   * reached. `undefined` if neither is certain.
   */
  versionOf(value: Scalar): number | undefined {
    if (value === this.initial) return this.first.chain.versions[0];
    if (typeof value !== 'string' || value === '') return this.chains.never();
    const piece = this.pieceAt(value, 0, false) ?? '';
    const candidates = [this.written.get(piece), this.first].filter((growing) => growing !== undefined);
    for (const growing of candidates) {
      const length = lengthIn(growing, value);
      // Do not use the match if the piece was both put and appended: it may come from either operation.
      if (length !== undefined && !(this.written.has(piece) && this.appendsOf.has(piece))) {
        return growing.chain.versions[length];
      }
    }
    return candidates.some((growing) => this.isMadeOfPieces(growing, value)) ? undefined : this.chains.never();
  }

  /** Finds the chain to which a value belongs, from its first piece. */
  private growingTextOf(value: Scalar, witness: number): GrowingText | Contradiction {
    const { first, written, appendsOf, initial } = this;
    const { callRank, returnRank } = this.history;
    if (value === initial) return first;
    // No update can produce this value: updates write strings, and pieces are never empty.
    if (typeof value !== 'string' || value === '') return new Contradiction([witness]);
    // Look for a put of the value's first piece. Without one, the value belongs to the initial chain. A value that
    // begins with the initial string matches no piece.
    const piece = this.pieceAt(value, 0, false) ?? '';
    const put = written.get(piece);
    if (put === undefined) return first;
    if (initial || !appendsOf.has(piece)) return put;
    // This piece was both put and appended, so use the times to tell which operation the value starts with.
    this.usedClocks = true;
    const end = first.ends[1];
    if (end !== undefined && first.text.slice(0, end) !== piece) return put;
    if ((callRank[put.chain.writer] as number) > (returnRank[witness] as number)) return first;
    // Choose the put if no append of this piece can have been the first update, because another update had returned
    // before each was called.
    if (this.appendsWith(piece).every((op) => (callRank[op] as number) > this.firstUpdate)) return put;
    this.guessed = true;
    return put;
  }

  /**
   * Returns the number of appends in `text`, which starts with the chain's first version. If the text is longer than
   * the chain, extends the chain.
   */
  private grow(growing: GrowingText, text: string, witness: number): number | Contradiction {
    const { chain, ends } = growing;
    if (growing.text.startsWith(text)) {
      return lengthIn(growing, text) ?? new Contradiction([witness]);
    }
    if (!text.startsWith(growing.text)) {
      return new Contradiction(this.isMadeOfPieces(growing, text) ? [witness, chain.witness] : [witness]);
    }
    for (let end = growing.text.length; end < text.length; ) {
      const piece = this.pieceAt(text, end, true);
      if (piece === undefined) return new Contradiction([witness]);
      const append = this.appendOf(piece, growing, witness);
      if (append === undefined) return new Contradiction([witness]);
      const conflict = this.chains.extend(chain, append, witness);
      if (conflict) return new Contradiction(conflict);
      growing.latestCall = Math.max(growing.latestCall, this.history.callRank[append] as number);
      end += piece.length;
      ends.push(end);
    }
    growing.text = text;
    chain.witness = witness;
    return ends.length - 1;
  }

  /**
   * Finds the append that wrote this piece. If several appends wrote the same piece, a candidate must have been called
   * before the witness returned, and must not have returned before an earlier part of the text was written.
   */
  private appendOf(piece: string, growing: GrowingText, witness: number): number | undefined {
    const appends = this.appendsWith(piece);
    if (appends.length === 1) return appends[0];
    this.usedClocks = true;
    const { callRank, returnRank } = this.history;
    const candidates = appends.filter(
      (op) =>
        !this.chains.isSeen(op) &&
        (returnRank[op] as number) > growing.latestCall &&
        (callRank[op] as number) < (returnRank[witness] as number),
    );
    if (candidates.length > 1) this.guessed = true;
    return candidates.sort((left, right) => (returnRank[left] as number) - (returnRank[right] as number))[0];
  }

  private appendsWith(piece: string): readonly number[] {
    const appends = this.appendsOf.get(piece) as number | readonly number[];
    return typeof appends === 'number' ? [appends] : appends;
  }

  private pieceAt(text: string, start: number, appended: boolean): string | undefined {
    for (const length of this.lengths) {
      const piece = text.slice(start, start + length);
      if (this.appendsOf.has(piece) || (!appended && this.written.has(piece))) return piece;
    }
    return undefined;
  }

  /** Whether some sequence of appends can turn the chain's first version into this text. */
  private isMadeOfPieces({ text: grown, ends }: GrowingText, text: string): boolean {
    const start = ends[0] as number;
    if (!text.startsWith(grown.slice(0, start))) return false;
    for (let end = start; end < text.length; ) {
      const piece = this.pieceAt(text, end, true);
      if (piece === undefined) return false;
      end += piece.length;
    }
    return true;
  }
}

/**
 * Number of appends in a text that is a prefix of the chain; `undefined` if the text is no prefix, or if it ends inside
 * a piece.
 */
function lengthIn({ text, ends }: GrowingText, shorter: string): number | undefined {
  if (!text.startsWith(shorter)) return undefined;
  const length = countBelow(ends, shorter.length);
  return ends[length] === shorter.length ? length : undefined;
}
