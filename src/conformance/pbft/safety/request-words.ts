import type { RequestRef } from '../../../core/history/pbft/steps.js';

/** The public key at the end of a client's name: 32 bytes in base64url (`src/consensus/node/keys/keyring.ts`). */
const PUBLIC_KEY = /\.[\w-]{43}$/;

type RequestName = Pick<RequestRef, 'client' | 'timestamp'>;

/**
 * A request in words, without the client's public key: "request 28 of client c7.1". That is the first name that process 7
 * used. A client takes a new name after an unknown outcome.
 */
export function describeRequest({ client, timestamp }: RequestName): string {
  return `request ${timestamp} of client ${client.replace(PUBLIC_KEY, '')}`;
}

export function describeRequests(requests: readonly RequestName[]): string {
  return requests.length === 0 ? 'no requests' : requests.map(describeRequest).join(', ');
}
