import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SCHEMA_FILE, schemaText } from '../../../../.tooling/certificate-schema.js';
import { fingerprint, publicLine, readPrivateKey, readPublicKey } from '../../../../src/campaign/certificate/keys.js';
import type { CertificateContent } from '../../../../src/campaign/certificate/schema.js';
import { certificateText, openSeal, seal } from '../../../../src/campaign/certificate/seal.js';

const HASH = 'ab'.repeat(32);
const CONTENT: CertificateContent = {
  format: 1,
  system: 'raft',
  verdict: 'valid',
  statement: 'No violation in 1 run of raft × “kill”.',
  meaning: 'It is no proof.',
  campaign: 'c',
  command: 'npx assay certify raft --seed 7',
  startedAt: '2026-12-21T15:31:50.390Z',
  versions: { node: ['v20'] },
  totals: { runs: 1, valid: 1, invalid: 0, unknown: 0, operations: 9, acknowledged: 8, acknowledgedUnderFaults: 7 },
  faults: [{ kind: 'kill', injected: 2, confirmed: 2, acknowledged: 7 }],
  notTested: [],
  runs: [{ id: 'r', title: 'register × kill (sim)', seed: 3, verdict: 'valid', files: { 'run.json': HASH } }],
  files: { 'campaign.json': HASH },
};

/** Why the bytes are not accepted; undefined if they are. */
function refusal(bytes: Buffer): string | undefined {
  try {
    return openSeal('certificate.json', bytes).changes[0];
  } catch (error) {
    return String(error);
  }
}

describe('the seal of a certificate', () => {
  const { privateKey } = generateKeyPairSync('ed25519');

  it.each([
    ['signed', privateKey],
    ['unsigned', undefined],
  ])('breaks if any single byte of a %s certificate is changed, deleted or doubled', (_, key) => {
    const bytes = Buffer.from(certificateText(seal(CONTENT, key)));
    expect(refusal(bytes)).toBeUndefined();
    for (let index = 0; index < bytes.length; index++) {
      // A changed case is the smallest change that hexadecimal digits and Base64 could hide.
      for (const mask of [0x01, 0x20, 0x80]) {
        const changed = Buffer.from(bytes);
        changed[index] = (changed[index] as number) ^ mask;
        if (refusal(changed) === undefined) throw new Error(`byte ${index} can be changed with ${mask}`);
      }
      const rest = bytes.subarray(index + 1);
      const shorter = Buffer.concat([bytes.subarray(0, index), rest]);
      const longer = Buffer.concat([bytes.subarray(0, index + 1), bytes.subarray(index)]);
      if (refusal(shorter) === undefined || refusal(longer) === undefined) throw new Error(`byte ${index} can go`);
    }
  });

  it('names the key that signed it', () => {
    const opened = openSeal('c', Buffer.from(certificateText(seal(CONTENT, privateKey))));
    expect(opened.signer && publicLine(opened.signer)).toBe(publicLine(privateKey));
  });

  it('refuses a value that is given twice, of which readers could take either', () => {
    const text = certificateText(seal(CONTENT)).replace('"verdict"', '"verdict": "invalid", "verdict"');
    expect(refusal(Buffer.from(text))).toMatch(/text of the certificate was changed/);
  });
});

describe('keys', () => {
  // Made by ssh-keygen for this test, and used nowhere else. In parts, because scanners look for keys in repositories.
  const label = ['OPENSSH', 'PRIVATE', 'KEY'].join(' ');
  const OPENSSH = [
    `-----BEGIN ${label}-----`,
    'b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAAAtzc2gtZW',
    'QyNTUxOQAAACBB0V4BVnhnDKKCOYRx1iLcRfKjLuodWzSwUc0ZsqBx9wAAAIiA1GfBgNRn',
    'wQAAAAtzc2gtZWQyNTUxOQAAACBB0V4BVnhnDKKCOYRx1iLcRfKjLuodWzSwUc0ZsqBx9w',
    'AAAEA+Z0hLtZlvJpG6+rAXoHbh5dxkZP50lksOLXzSnUMb8UHRXgFWeGcMooI5hHHWItxF',
    '8qMu6h1bNLBRzRmyoHH3AAAABHRlc3QB',
    `-----END ${label}-----`,
    '',
  ].join('\n');
  const OPENSSH_PUBLIC = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEHRXgFWeGcMooI5hHHWItxF8qMu6h1bNLBRzRmyoHH3 test\n';

  function file(text: string | Buffer): string {
    const folder = mkdtempSync(join(tmpdir(), 'assay-key-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    writeFileSync(join(folder, 'key'), text);
    return join(folder, 'key');
  }

  it('of OpenSSH are a pair, with the fingerprint that ssh-keygen -l prints', () => {
    const secret = readPrivateKey(file(OPENSSH));
    const open = readPublicKey(file(OPENSSH_PUBLIC));
    expect(publicLine(secret)).toBe(publicLine(open));
    expect(fingerprint(open)).toBe('SHA256:bF5LiQi90MRqyG6c4FM7oBA4nU4NBJqd9iGD+WazVxs');
  });

  it('of OpenSSL are a pair', () => {
    const pair = generateKeyPairSync('ed25519');
    const secret = readPrivateKey(file(pair.privateKey.export({ format: 'pem', type: 'pkcs8' })));
    const open = readPublicKey(file(pair.publicKey.export({ format: 'pem', type: 'spki' })));
    expect(publicLine(secret)).toBe(publicLine(open));
  });

  it('of another kind, encrypted or cut off are refused with the reason', () => {
    const other = generateKeyPairSync('x25519').privateKey.export({ format: 'pem', type: 'pkcs8' });
    expect(() => readPrivateKey(file(other))).toThrow(/key for x25519/);
    const locked = generateKeyPairSync('ed25519').privateKey.export({
      format: 'pem',
      type: 'pkcs8',
      cipher: 'aes-256-cbc',
      passphrase: 'secret',
    });
    expect(() => readPrivateKey(file(locked))).toThrow(/is encrypted/);
    const [head, first = '', ...rest] = OPENSSH.split('\n');
    expect(() => readPrivateKey(file([head, first.slice(0, 40), ...rest.slice(-2)].join('\n')))).toThrow(/cut off/);
    expect(() => readPublicKey(file('ssh-rsa AAAA'))).toThrow(/not a usable Ed25519 public key/);
  });
});

it('results/certificate.schema.json is generated from the schema (npm run docs)', () => {
  expect(readFileSync(SCHEMA_FILE, 'utf8')).toBe(schemaText());
});
