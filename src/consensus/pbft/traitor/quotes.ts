import type { NodeId } from '../../../core/kernel/ids.js';
import type { Statement } from '../authentication.js';
import type { Digest, PbftMessage } from '../messages.js';
import type { TraitorTools } from './tools.js';

/** What a statement is about. Each message type has only some of these fields. */
export interface StatementSubject {
  readonly view?: number;
  readonly sequence?: number;
  readonly digest?: Digest;
}

type Quote<Type extends Statement['type']> = Extract<Statement, { readonly type: Type }>;

/** Number of statements that are kept of each type and author. */
const KEPT = 48;

/**
 * Collects the authenticated statements that a traitor has seen from any replica, including those inside certificates.
 */
export class SeenStatements {
  private readonly kept = new Map<string, Statement[]>();
  private readonly seen = new WeakSet<object>();

  constructor(private readonly tools: TraitorTools) {}

  record(message: PbftMessage | Statement): void {
    if (!('replica' in message) || this.seen.has(message)) return;
    this.seen.add(message);
    if (message.type === 'NewView')
      for (const part of [...message.viewChanges, ...message.prePrepares]) this.record(part);
    if (message.type === 'ViewChange') for (const vote of message.proof) this.record(vote);
    const key = `${message.type} ${message.replica}`;
    this.kept.set(key, [...(this.kept.get(key) ?? []).slice(1 - KEPT), message]);
  }

  /** The recorded statements of one type by one author, oldest first. */
  by<Type extends Statement['type']>(type: Type, author: NodeId): readonly Quote<Type>[] {
    return (this.kept.get(`${type} ${author}`) ?? []) as Quote<Type>[];
  }

  /** A random statement of another replica. Rare types are as likely as frequent ones. */
  any(): Statement | undefined {
    const { random, id } = this.tools;
    const lists = [...this.kept.values()].filter(([first]) => first?.replica !== id);
    return lists.length === 0 ? undefined : random.pick(random.pick(lists));
  }

  /**
   * Fakes the votes of `authors` for a `place` that they did not vote for. Each fake is the author's closest real vote,
   * so usually only one check can reject it. Either all votes are left unchanged, or all are rewritten to name `place`
   * and keep their old authentication. The traitor's own vote is valid.
   */
  votesFor<Type extends Statement['type']>(
    type: Type,
    place: StatementSubject,
    authors: readonly NodeId[],
  ): Quote<Type>[] {
    const { random, id, authenticator } = this.tools;
    const isRelabelled = random.chance(0.5);
    return authors.flatMap((author) => {
      const votes = this.by(type, author).filter((vote) => author === id || distance(vote, place) > 0);
      const least = Math.min(...votes.map((vote) => distance(vote, place)));
      const nearest = votes.findLast((vote) => distance(vote, place) === least);
      if (nearest === undefined) return [];
      const moved = { ...nearest, ...place };
      if (author === id) return [authenticator.sign<Statement>(moved) as Quote<Type>];
      return [isRelabelled ? moved : nearest];
    });
  }
}

/** Number of fields in which the statement differs from `place`. */
function distance(statement: Statement, place: StatementSubject): number {
  const { view, sequence, digest } = statement as StatementSubject;
  return Number(view !== place.view) + Number(sequence !== place.sequence) + Number(digest !== place.digest);
}
