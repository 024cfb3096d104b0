import { expect, it } from 'vitest';
import { RunFolder } from '../../../../../src/results/store/results.js';
import { StoredHistory } from '../../../../../src/run/diagnosis/debug/stored-history.js';
import { temporaryFolder } from '../../../../support/program.js';

it('a missing history is no error, because `assay debug` can replay the run without it', async () => {
  expect(await StoredHistory.read(new RunFolder(temporaryFolder()))).toBeUndefined();
});
