import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { examineAdapter } from '../../src/run/diagnosis/doctor/examine-adapter.js';
import type { SetUpContext } from '../../src/systems/plugin/index.js';
import { removeTheirImages, theirImage } from '../support/named-images.js';
import { lacksDocker } from '../support/requirements.js';
import { catalogueOf, SEALED, whenReady } from '../support/short-adapters.js';

describe.skipIf(await lacksDocker())('a named image without `status`', () => {
  afterAll(removeTheirImages);

  it('is unsealed after each start, and its files belong to the user that its entry point becomes', async () => {
    const image = await theirImage(
      `FROM $BASE
      COPY server.cjs /
      RUN useradd -u 999 keeper && install -d -o 999 /data
      WORKDIR /data
      CMD ["setpriv", "--reuid", "keeper", "node", "/server.cjs"]`,
      { 'server.cjs': readFileSync(SEALED.node.program, 'utf8') },
    );
    let modes = '';
    const catalogue = await catalogueOf({
      ...SEALED,
      status: undefined,
      node: {
        image,
        clientPort: 8080,
        dataFolder: '/data',
        command: { command: [], files: { '/etc/my.cnf': '', '/run/key': '' }, modes: { '/run/key': 0o400 } },
      },
      runDefaults: { operationTimeoutMs: 1000, recoveryMs: 60_000 },
      async setUp(context: SetUpContext<never>) {
        modes = (await context.execute('n1', ['stat', '-c', '%U %a', '/etc/my.cnf', '/run/key'])).output;
        return whenReady(context);
      },
    });
    const environment = { catalogue, signal: new AbortController().signal, onProgress() {} };
    const steps = await examineAdapter({ system: SEALED.name, systemOptions: {} }, environment, () => {});
    expect(steps.filter(({ result }) => result === 'failed')).toEqual([]);
    expect(steps.find(({ name }) => name === 'restart')?.result).toBe('ok');
    expect(modes).toBe('keeper 644\nkeeper 400\n');
  });
});
