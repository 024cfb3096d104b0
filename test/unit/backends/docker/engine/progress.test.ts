import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { apiVersionFor } from '../../../../../src/backends/docker/engine/api-version.js';
import { followProgress } from '../../../../../src/backends/docker/engine/progress.js';

it.each([
  [['{"status":"Pulling"}\r\n{"errorDe', 'tail":{"message":"no space"}}\r\n'], 'no space'],
  [['{"error":"of an old engine"}'], 'of an old engine'],
  [['{"status":"Pulling"}\n{"stat'], 'JSON'],
])('a stream of progress fails: %j', async (pieces, reason) => {
  await expect(followProgress(Readable.from(pieces, { objectMode: false }))).rejects.toThrow(reason);
});

it.each([
  ['1.12', '1.41', 'v1.41'],
  ['1.24', '1.51', 'v1.44'],
  ['1.100', '1.102', 'v1.100'],
])('an engine with the versions %s to %s of the API is asked with %s', (MinAPIVersion, ApiVersion, version) => {
  expect(apiVersionFor({ MinAPIVersion, ApiVersion })).toBe(version);
});
