import type { Statement } from '../authentication.js';
import { Certificates } from '../certificates.js';
import { batchDigest } from '../digests.js';
import type { NewView, PbftMessage, PrePrepare } from '../messages.js';
import { quorumsOf } from '../quorums.js';
import { BoundedMap } from './bounded-map.js';
import type { Fields } from './message-parts.js';
import type { TraitorTools } from './tools.js';

/** Share of the changed batches that keep the digest of the original. */
const STALE_DIGESTS = 0.3;

/** Makes a part of a message consistent again after one of its fields has changed. */
export class Mender {
  private readonly certificates: Certificates;
  /** Signed elements of O, because the lies about one NEW-VIEW share most of them. */
  private readonly headers: BoundedMap<string, PrePrepare>;

  constructor(private readonly tools: TraitorTools) {
    const { context, options, authenticator } = tools;
    const { nodes } = context;
    this.certificates = new Certificates(nodes, quorumsOf(nodes.length), options, authenticator);
    this.headers = new BoundedMap(2 * options.logWindow);
  }

  /** If the part is a statement of the traitor, computes what follows from `field` and authenticates it again. */
  mend<Part extends Fields | PbftMessage>(part: Part, field: string): Part {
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

  /** The set O that follows from V, whether V is valid or not. The old one if none follows. */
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
