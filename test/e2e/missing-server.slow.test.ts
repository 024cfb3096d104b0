import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksSupervisor } from '../support/native.js';
import { assay, temporaryFolder } from '../support/program.js';

const adapterWith = (command: string) => `import { z } from 'assay/plugin';
import { zookeeper } from 'assay/systems';
const node = {
  ...zookeeper.node,
  image: () => ({ run: ['${command}'] }),
  command: () => ({ command: ['sh', '/opt/absent.sh'] }),
};
const options = zookeeper.options.safeExtend({ release: z.string().optional().meta({ choosesProgram: true }) });
export default { ...zookeeper, name: 'absent', node, options };
`;

describe.skipIf(await lacksSupervisor())('without an engine', () => {
  it.each([
    [
      'says how to get a server that only its image would have',
      'apt-get install absent',
      /did not run the commands that install absent.* pass --release VERSION/,
    ],
    [
      'does not skip a command that may change the server',
      'mkdir /opt/a && sed -i s/a/b/ /etc/absent',
      /needs a Docker engine once .* `sed -i s\/a\/b\/ \/etc\/absent` runs only there/,
    ],
  ])('a run %s', async (_, command, told) => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'systems'));
    writeFileSync(join(folder, 'systems/absent.ts'), adapterWith(command));
    const run = ['run', 'absent', '--backend', 'sim', '--seed', '1'];
    const { all } = await assay(folder, run, { DOCKER_HOST: 'unix:///no/docker.sock' });
    expect(all.replace(/\s+/g, ' ')).toMatch(told);
  });
});
