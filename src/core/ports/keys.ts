/** The name of a signer: a node's id, or a client's name, which contains its public key (see {@link Identities}). */
export type Principal = string;

/**
 * The keys of one principal. Only the owner can sign in its name. Texts are compared by their UTF-16 units; signatures,
 * MACs and digests are base64url texts. Everything is deterministic: the same key and text give the same signature
 * (Ed25519, unless the nodes declare `hidesSignatures`), MAC and digest (SHA-256).
 */
export interface Keyring {
  readonly owner: Principal;
  /** A signature that everybody can verify. */
  sign(text: string): string;
  /**
   * Whether `signer` signed the text. Returns false for malformed signatures and unknown signers too, and never throws.
   */
  verify(signer: Principal, text: string, signature: string): boolean;
  /** A message authentication code that only `reader` can verify. `reader` could have made it too. */
  mac(reader: Principal, text: string): string;
  verifyMac(author: Principal, text: string, mac: string): boolean;
  /** The text's SHA-256. */
  digest(text: string): string;
}

/** Creates keys for clients. A client's name contains its public key, so that replicas need no list of clients. */
export interface Identities {
  /** A principal whose name begins with `label`. The same label gives the same principal. */
  create(label: string): Keyring;
}
