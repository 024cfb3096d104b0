import type { KeyObject } from 'node:crypto';
import { Option } from 'commander';
import { readPrivateKey, readPublicKey } from '../../campaign/certificate/keys.js';
import type { StoredCampaign } from '../../campaign/runs/environment.js';
import type { Session } from '../session.js';

/** The key is read while the command line is parsed, so that a bad file stops a campaign before it begins. */
export function signKeyFlag(): Option {
  return new Option('--sign-key <file>', 'Ed25519 private key that signs the certificate').argParser(readPrivateKey);
}

/** Tells the user if the key was not used. Only a finished campaign that is not a shard gets a certificate. */
export function noteUnusedKey(key: KeyObject | undefined, { record }: StoredCampaign, session: Session): void {
  if (key === undefined) return;
  if (!record.plan) session.noteUnused('--sign-key', 'only a certification has a certificate to sign');
  else if (record.shard) session.noteUnused('--sign-key', 'a shard has no certificate; pass the key to `assay merge`');
  else if (!record.finished)
    session.noteUnused('--sign-key', 'an unfinished campaign has no certificate; pass the key again with --resume');
}

export function publicKeyFlag(): Option {
  return new Option('--public-key <file>', 'Ed25519 public key that must have signed the certificate').argParser(
    readPublicKey,
  );
}
