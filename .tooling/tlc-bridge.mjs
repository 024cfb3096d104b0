// `npm run bridge [FILE]`: compiles Assay's own Java into bridge.jar, or into FILE. The jar is committed, because users may have
// Java without a compiler. It needs nothing of TLC. Two empty entries name a hash of the sources and the release of the
// compiler: tests use them to notice a stale jar without a compiler, and to know when a new build must be the same.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const FOLDER = 'src/conformance/tla/bridge';
const jar = resolve(process.argv[2] ?? join(FOLDER, 'bridge.jar'));
const sources = readdirSync(FOLDER)
  .filter((name) => name.endsWith('.java'))
  .sort()
  .map((name) => resolve(FOLDER, name));
const hash = createHash('sha256');
for (const source of sources) hash.update(readFileSync(source));

const classes = mkdtempSync(join(tmpdir(), 'assay-bridge-'));
const SHORT_LIVED = ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC'];
const run = (command, ...args) =>
  execFileSync(command, [...SHORT_LIVED, ...args], {
    cwd: classes,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
try {
  run('javac', '--release', '11', '-encoding', 'UTF-8', '-Xlint:all', '-Werror', '-d', '.', ...sources);
  writeFileSync(join(classes, `sources-${hash.digest('hex')}`), '');
  writeFileSync(join(classes, `compiled-by-javac-${/\d+/.exec(run('javac', '-version'))[0]}.txt`), '');
  const files = readdirSync(classes, { recursive: true }).filter((name) => name !== 'assay');
  run('jar', '--create', '--no-manifest', '--date=2020-01-01T00:00:00Z', '--file', jar, ...files.sort());
} finally {
  rmSync(classes, { recursive: true });
}
