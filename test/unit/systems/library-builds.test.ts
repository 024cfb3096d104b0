import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { libraryServer } from '../../libraries/protocol.js';
import { PACKAGE_ROOT, temporaryFolder } from '../../support/program.js';

function programWith(strings: string): () => string {
  const bin = join(temporaryFolder(), 'server');
  writeFileSync(bin, strings);
  return () => libraryServer.program({ bin });
}

it('a node over a library is refused if it was built before it recorded syncs', () => {
  const source = readFileSync(join(PACKAGE_ROOT, 'test/libraries/node/steps.c'), 'utf8');
  expect(programWith(source.replaceAll('\\"', '"'))).not.toThrow();
  expect(programWith('a node without a trace')).not.toThrow();
  expect(programWith('{"name":"InitState","joinedIndex":%u}')).toThrow('server is an old build');
});
