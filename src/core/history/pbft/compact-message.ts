import { getOrAdd } from '../../kernel/maps.js';
import { sizePlaceholder } from '../data-size.js';

/** The fields of a PBFT message. The exact types of the protocol are not needed here. */
type Fields = Readonly<Record<string, unknown>>;

/** Cache of compact forms, because one message is traced for every replica that it is sent to or received by. */
const compacted = new WeakMap<object, object>();

/**
 * Shortens a PBFT message for the trace. Undefined if there is nothing to omit.
 *
 * Signatures, MACs, the operations of requests and the data of states are omitted. A statement in a certificate is
 * reduced to its author's name, if its other fields only repeat what the certificate proves.
 */
export function compactMessage(message: object): object | undefined {
  if (!('auth' in message || 'requests' in message || ('proof' in message && 'sequence' in message))) return undefined;
  if (!isOfPbft(message as Fields)) return undefined;
  return getOrAdd(compacted, message, () => compactFields(message));
}

/** Distinguishes PBFT's messages from a user's messages with the same type name, such as the `Prepare` of Paxos. */
function isOfPbft({ type, replica, timestamp, requests, sequence, prePrepared }: Fields): boolean {
  if (type === 'Request') return timestamp !== undefined;
  if (type === 'Batch') return Array.isArray(requests) && requests.every((request) => request?.timestamp !== undefined);
  return type === 'StableProof' || type === 'StateChunk'
    ? sequence !== undefined
    : (replica ?? prePrepared) !== undefined;
}

/** Builds the compact form. A message that is already compact stays unchanged. */
function compactFields(message: object): object {
  const { auth: _, ...fields } = message as Fields;
  switch (fields.type) {
    case 'Request':
      return { type: fields.type, ...requestOf(fields), readOnly: fields.readOnly };
    case 'PrePrepare':
    case 'Batch':
      return Array.isArray(fields.requests) ? { ...fields, requests: fields.requests.map(requestOf) } : fields;
    case 'StableProof':
      return { ...fields, proof: authorsOf(fields.proof, fields) };
    case 'StateChunk': {
      const { data } = fields;
      const size = typeof data === 'string' ? sizePlaceholder(data) : data;
      return { ...fields, proof: authorsOf(fields.proof, fields), data: size };
    }
    case 'ViewChange':
      return compactViewChange(fields);
    case 'NewView':
      return {
        ...fields,
        viewChanges: mapped(fields.viewChanges, ({ auth: __, ...change }) => compactViewChange(change)),
        prePrepares: mapped(fields.prePrepares, (header) => withoutCommon(header, fields)),
      };
    default:
      return fields;
  }
}

function requestOf({ client, timestamp }: Fields): Fields {
  return { client, timestamp };
}

function compactViewChange(change: Fields): Fields {
  return {
    ...change,
    proof: authorsOf(change.proof, { sequence: change.stable }),
    prepared: mapped(change.prepared, (claim) => ({ ...claim, proof: preparedProof(claim) })),
  };
}

/** The proof that a batch was prepared: the author of the pre-prepare, then the authors of the prepares. */
function preparedProof(claim: Fields): unknown {
  const { proof } = claim;
  if (typeof proof !== 'object' || proof === null || !('prePrepare' in proof) || !('prepares' in proof)) return proof;
  const { prePrepare, prepares } = proof;
  return authorsOf([prePrepare, ...(Array.isArray(prepares) ? prepares : [])], claim);
}

/**
 * Replaces statements by the names of their authors. A statement also keeps any fields that differ from those in `of`.
 */
function authorsOf(statements: unknown, of: Fields): unknown {
  return mapped(statements, (statement) => {
    const rest = withoutCommon(statement, of);
    return Object.keys(rest).length === 1 ? rest.replica : rest;
  });
}

/** Leaves out the signature, the type, and the fields that are the same in `of`. */
function withoutCommon(statement: Fields, of: Fields): Fields {
  const { auth: _, type: __, ...fields } = statement;
  return Object.fromEntries(Object.entries(fields).filter(([key, value]) => key === 'replica' || of[key] !== value));
}

function mapped(list: unknown, change: (item: Fields) => unknown): unknown {
  if (!Array.isArray(list)) return list;
  return list.map((item: unknown) => (typeof item === 'object' && item !== null ? change(item as Fields) : item));
}
