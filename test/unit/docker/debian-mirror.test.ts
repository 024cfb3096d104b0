import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { PACKAGE_ROOT, temporaryFolder } from '../../support/program.js';

const IS_DEBIAN = existsSync('/etc/os-release') && /^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'));

/** Runs the script with the real apt, which gets these sources in place of the machine's. It contacts none of them. */
async function mirrorOf(sources: string, ...args: string[]): Promise<string> {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'none'));
  writeFileSync(join(folder, 'status'), '');
  writeFileSync(join(folder, 'sources.list'), sources.replaceAll('FOLDER', folder));
  writeFileSync(
    join(folder, 'mirrors'),
    '# nearest first\nhttp://near.test/debian\tpriority:1\nhttp://far.test/debian\n',
  );
  const places = {
    'Etc::SourceList': 'sources.list',
    'Etc::SourceParts': 'none',
    'State::Lists': 'none',
    'State::status': 'status',
    Cache: 'none',
  };
  const settings = Object.entries(places).map(([name, path]) => `Dir::${name} "${join(folder, path)}";\n`);
  writeFileSync(join(folder, 'apt.conf'), settings.join(''));
  const env = { APT_CONFIG: join(folder, 'apt.conf') };
  return (await execa(join(PACKAGE_ROOT, 'docker/debian-mirror'), args, { env })).stdout;
}

describe('docker/debian-mirror', () => {
  const sources = [
    'deb http://vendor.test/apt stable main',
    'deb http://mirror.test/debian stable main',
    'deb http://mirror.test/debian stable-updates main',
    'deb http://mirror.test/security stable-security main',
  ].join('\n');

  it("prints the configured mirror on Debian, and not a vendor's repository", async () => {
    expect(await mirrorOf(sources)).toBe(IS_DEBIAN ? 'http://mirror.test/debian' : '');
    expect(await mirrorOf(sources, 'security')).toBe(IS_DEBIAN ? 'http://mirror.test/security' : '');
  });

  it('prints the first of a list of mirrors', async () => {
    expect(await mirrorOf('deb mirror+file:FOLDER/mirrors stable main')).toBe(
      IS_DEBIAN ? 'http://near.test/debian' : '',
    );
  });

  it('prints nothing if apt has no source', async () => {
    expect(await mirrorOf('')).toBe('');
  });
});
