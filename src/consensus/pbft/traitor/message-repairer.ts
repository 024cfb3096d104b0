import type { Statement } from '../authentication.js';
import { Certificates } from '../certificates.js';
import { batchDigest } from '../digests.js';
import type { NewView, PbftMessage, PrePrepare } from '../messages.js';
import { quorumsOf } from '../quorums.js';
import { BoundedMap } from './bounded-map.js';
import type { Fields } from './message-parts.js';
import type { TraitorTools } from './tools.js';

/** Fraction of the changed batches that keep the digest of the original. */
const STALE_DIGESTS = 0.3;

/** Makes a part of a message consistent again after one of its fields has changed. */
export class MessageRepairer {
  private readonly certificates: Certificates;
  /** Cache of signed pre-prepares (elements of O), because the false versions of one NEW-VIEW share most of them. */
  private readonly headers: BoundedMap<string, PrePrepare>;

  constructor(private readonly tools: TraitorTools) {
    const { context, options, authenticator } = tools;
    const { nodes } = context;
    this.certificates = new Certificates(nodes, quorumsOf(nodes.length), options, authenticator);
    this.headers = new BoundedMap(2 * options.logWindow);
  }

  /**
   * If the traitor is the part's author, recomputes the fields that depend on `field` and re-authenticates the part.
   */
  fix<Part extends Fields | PbftMessage>(part: Part, field: string): Part {
    const { id, authenticator } = this.tools;
    if (!('replica' in part) || part.replica !== id) return part;
    const statement = this.recomputed(part as Statement, field);
    const isSigned = 'signature' in statement.auth;
    return (isSigned ? authenticator.sign(statement) : authenticator.authenticate(statement)) as Part;
  }

  private recomputed(statement: Statement | Extract<PbftMessage, Statement>, field: string): Statement {
    const { random, keys } = this.tools;
    if (statement.type === 'NewView' && field !== 'prePrepares') {
      return { ...statement, prePrepares: this.prePreparesOf(statement) };
    }
    if (field !== 'requests' || !('requests' in statement) || random.chance(STALE_DIGESTS)) return statement;
    return { ...statement, digest: batchDigest(keys, statement.requests) };
  }

  /** Derives the pre-prepares (O) from the VIEW-CHANGEs (V), valid or not. Keeps the old O if none can be derived. */
  private prePreparesOf({ view, viewChanges, prePrepares }: NewView): readonly PrePrepare[] {
    const { id, authenticator, options } = this.tools;
    const proposals = this.certificates.select(viewChanges)?.proposals;
    if (proposals === undefined || proposals.length > options.logWindow) return prePrepares;
    return proposals.map(({ sequence, digest }) => {
      const key = `${view} ${sequence} ${digest}`;
      const header =
        this.headers.get(key) ??
        authenticator.sign<PrePrepare>({ type: 'PrePrepare', view, sequence, digest, replica: id });
      this.headers.set(key, header);
      return header;
    });
  }
}
