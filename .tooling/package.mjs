// Packs Assay under a name that has its commit. npm takes a file of a known name from its cache, whatever the file holds now.
import { execSync } from 'node:child_process';
import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';

// The manual installs `assay-*.tgz`, which must match one file.
for (const name of readdirSync('.')) if (/^assay-\d.*\.tgz$/.test(name)) rmSync(name);
execSync('npm pack --loglevel=warn', { stdio: ['ignore', 'ignore', 'inherit'] });
const { version } = JSON.parse(readFileSync('dist/build.json', 'utf8'));
const file = `assay-${version.replace('+', '-')}.tgz`;
renameSync(`assay-${version.split('+')[0]}.tgz`, file);
console.log(file);
