import { expect, it } from 'vitest';
import { rememberSecrets } from '../../../../src/core/secrets/hide-secrets.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { recordWithoutSecrets } from '../../../../src/run/record/secrets.js';

it("a secret that a decoder's error quotes is hidden in each part of its check", () => {
  rememberSecrets(['made-up-4711']);
  const checkWith = (secret: string) => {
    const why = `"HELLO ${secret}" is not valid JSON`;
    return {
      checker: 'raft-messages',
      verdict: 'unknown',
      summary: `Not checked: ${why}.`,
      lacks: why,
      anomalies: [],
      facts: { 'foreign connections': 1, 'first foreign connection': why },
      properties: [{ name: 'Election Safety', lacks: why }],
    };
  };
  const record = { checks: [checkWith('made-up-4711')] } as unknown as RunRecord;
  expect(recordWithoutSecrets(record).checks).toEqual([checkWith('***')]);
});
