import { hash32, hash53 } from '../../../../src/core/kernel/hash.js';
import type { Keyring, Principal } from '../../../../src/core/ports/keys.js';

/**
 * Keys for tests. A signature is a hash that contains the owner's name. That is fast, and sufficient because no test
 * forges one.
 */
export class TestKeyring implements Keyring {
  constructor(readonly owner: Principal) {}

  sign(text: string): string {
    return signatureOf(this.owner, text);
  }

  verify(signer: Principal, text: string, signature: string): boolean {
    return signature === signatureOf(signer, text);
  }

  mac(reader: Principal, text: string): string {
    return macOf(this.owner, reader, text);
  }

  verifyMac(author: Principal, text: string, mac: string): boolean {
    return mac === macOf(author, this.owner, text);
  }

  digest(text: string): string {
    return `d${hash53(text).toString(36)}`;
  }
}

function signatureOf(signer: Principal, text: string): string {
  return `s${hash32(text, hash32(signer))}`;
}

/** The MAC is the same for both principals of the pair. */
function macOf(one: Principal, other: Principal, text: string): string {
  return `m${hash32(text, hash32(one < other ? `${one} ${other}` : `${other} ${one}`))}`;
}

/** Keys that cost almost no time. */
export const QUICK_KEYS = {
  keyring: (node: string) => new TestKeyring(node),
  create: (label: string) => new TestKeyring(label),
};
