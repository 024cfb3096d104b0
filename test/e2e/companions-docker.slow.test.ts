import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { System } from '../../src/core/contracts/system.js';
import type { ProgramEnd } from '../../src/core/ports/programs.js';
import { removeImagesOf } from '../support/docker.js';
import { start } from '../support/machines.js';
import { answerOf, removeTheirImages, startWith, systemOf, theirImage, under } from '../support/named-images.js';
import { temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

/** It treats its file for assertions as the SDKs for Go and C++ do. It answers with what the job has left for it. */
const SERVER = `
const fs = require('node:fs');
const sdk = fs.openSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, fs.constants.O_RDWR | fs.constants.O_CREAT);
fs.ftruncateSync(sdk);
fs.fchmodSync(sdk, 0o644);
const seed = fs.readFileSync('/data/seed', 'utf8');
require('node:http').createServer(({ url }, response) => {
  if (url !== '/') fs.writeSync(sdk, JSON.stringify({ antithesis_assert: { display_type: 'Reachable', message: url } }) + '\\n');
  response.setHeader('content-type', 'application/json').end(JSON.stringify(seed));
}).listen(8080, () => fs.writeFileSync('/data/ready', 'n1 is ready\\n'));
`;

const DATABASE = `FROM $BASE
COPY server.js /
USER 4321
CMD ["node", "/server.js"]`;

/** An image without a shell. */
const BARE = `FROM $BASE AS debian
RUN mkdir -p /image/tools/deep && cp /bin/cat /image/tools && cp /usr/bin/tee /image/tools/deep && touch /image/tools/text \\
  && ldd /bin/cat | grep -o '/[^ ]*' | xargs cp --parents -t /image
FROM scratch
COPY --from=debian /image /
USER 65532
ENV LC_ALL=xx_XX.UTF-8
ENTRYPOINT ["/tools/cat"]
CMD ["/theirs/ready"]`;

const JOB = `#!/bin/sh
sleep 0.3
printf "$1" >/volume/seed
echo '{"antithesis_assert":{"display_type":"Reachable","message":"job"}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"`;

const FETCH = ['bash', '-c', String.raw`exec 3<>/dev/tcp/n1/8080; printf 'GET / HTTP/1.0\r\n\r\n' >&3; read <&3`];
const [KILLED, SUCCESS] = [{ kind: 'killed' }, { kind: 'exited', code: 0 }];

function script(text: string): string {
  const path = join(temporaryFolder(), 'job');
  writeFileSync(path, text, { mode: 0o755 });
  return path;
}

const LONG = { timeout: 30_000 };
const printed = ({ output }: ReturnType<typeof start>, text: string) =>
  expect.poll(() => output.stdout, LONG).toBe(text);

describe.skipIf(await lacksDocker())('companions in Docker', () => {
  afterAll(async () => {
    await removeTheirImages();
    await removeImagesOf(new Engine().docker, 'theirs-init');
  });

  it('start in order, share volumes, run programs, and pass on assertions', async () => {
    const volume = (path: string, isReadOnly = false) => [{ name: 'data', path, isReadOnly }];
    const n1 = {
      dependsOn: { init: 'completed' },
      healthCheck: ['test', '-e', '/data/ready'],
      volumes: volume('/data'),
    } as const;
    const system: System = {
      ...systemOf(await theirImage(DATABASE, { 'server.js': SERVER }), { perNode: { n1 } }),
      companions: {
        init: { program: script(JOB), command: ['job', 'from the job'], volumes: volume('/volume') },
        bare: {
          image: await theirImage(BARE),
          command: [],
          dependsOn: { n1: 'healthy' },
          volumes: volume('/theirs', true),
        },
      },
    };
    const folder = temporaryFolder();
    const heard: string[] = [];
    let last: Promise<ProgramEnd>;
    {
      await using cluster = await startWith(system, {
        folder,
        kinds: ['kill', 'pause', 'cut', 'delay'],
        onSdk: (_, machine, message) =>
          heard.push(`${machine} ${message.kind === 'assertion' ? message.evaluation.message : message.kind}`),
      });
      expect(await answerOf(cluster, '/before')).toBe('from the job');
      const files = await cluster.programs?.filesIn('bare', '/tools');
      expect(files?.flatMap(({ path, isExecutable }) => (isExecutable ? path : []))).toEqual([
        '/tools/cat',
        '/tools/deep/tee',
      ]);
      expect(await cluster.programs?.filesIn('bare', '/none')).toEqual([]);

      const cat = start(cluster, 'bare', ['/tools/cat']);
      cat.write(Buffer.from('early\n'));
      await printed(cat, 'early\n');
      cat.write(Buffer.from('late\n'));
      await printed(cat, 'early\nlate\n');
      last = cat.ended;
      const variables = start(cluster, 'bare', ['/tools/cat', '/proc/self/environ']);
      await variables.ended;
      expect(variables.output).toEqual({ stdout: expect.stringContaining('LC_ALL=xx_XX.UTF-8'), stderr: '' });

      const failing = start(cluster, 'init', ['sh', '-c', 'echo $A; echo err >&2; exit 3'], { A: 'out' });
      const ends = [failing, start(cluster, 'bare', ['none']), start(cluster, 'n1', ['sh', '-c', 'kill -9 $$'])];
      expect(await Promise.all(ends.map(({ ended }) => ended))).toEqual(
        [3, 127, 137].map((code) => ({ ...SUCCESS, code })),
      );
      expect(failing.output).toEqual({ stdout: 'out\n', stderr: 'err\n' });
      const writer = start(cluster, 'bare', ['/tools/deep/tee', '/theirs/file']);
      await expect.poll(() => writer.output.stderr, LONG).toContain('Read-only file system');

      const family = start(cluster, 'n1', [
        'sh',
        '-c',
        '(setsid sleep 901 &); (env -i sleep 902 &); echo born; sleep 903',
      ]);
      await printed(family, 'born\n');
      family.kill();
      expect(await family.ended).toEqual(KILLED);
      const search = start(cluster, 'n1', ['sh', '-c', 'while pgrep -f "sleep 90[123]"; do sleep 0.1; done']);
      expect(await search.ended).toEqual(SUCCESS);

      let queued = search;
      await under(cluster, { kind: 'pause', nodes: ['n1'] }, () => {
        queued = start(cluster, 'n1', ['true']);
      });
      expect(await queued.ended).toEqual(SUCCESS);

      const victim = start(cluster, 'n1', ['sh', '-c', 'echo up; sleep 900']);
      await printed(victim, 'up\n');
      await answerOf(cluster, '/just-before-the-kill');
      await under(cluster, { kind: 'kill', nodes: ['n1'] }, async () => {
        expect([await victim.ended, await start(cluster, 'n1', ['true']).ended]).toEqual([KILLED, KILLED]);
      });
      await answerOf(cluster, '/after');

      await under(cluster, { kind: 'cut', links: [{ from: 'bare', to: 'n1' }] }, async () => {
        expect(await start(cluster, 'init', FETCH).ended).toEqual(SUCCESS);
      });
      await under(
        cluster,
        { kind: 'delay', links: [{ from: 'init', to: 'n1' }], meanMs: 500, jitterMs: 0 },
        async () => {
          const beganMs = performance.now();
          expect(await start(cluster, 'init', FETCH).ended).toEqual(SUCCESS);
          expect(performance.now() - beganMs).toBeGreaterThanOrEqual(500);
        },
      );
      const sleeper = start(cluster, 'init', ['sleep', '900']);
      await under(cluster, { kind: 'kill', nodes: ['init'] });
      expect(await sleeper.ended).toEqual(KILLED);
      await expect(cluster.faults.inject({ kind: 'power', nodes: ['n1'] })).rejects.toThrow('through the volume data');
    }
    expect(await last).toEqual(KILLED);
    expect(heard.sort()).toEqual(['init job', 'n1 /after', 'n1 /before', 'n1 /just-before-the-kill']);
    expect(readFileSync(join(folder, 'nodes/bare.log'), 'utf8')).toBe('n1 is ready\n');
  });

  it("are refused if their program cannot start in Assay's image", async () => {
    const companions = { Init_: { program: script('#!/usr/bin/env no-such-language\n') } };
    await expect(
      startWith({ ...systemOf(await theirImage(DATABASE, { 'server.js': SERVER })), companions }),
    ).rejects.toMatchObject({
      code: 'unsupported',
      message: expect.stringMatching(/^In Docker, Init_ runs .*job .* lacks its interpreter no-such-language$/),
    });
  });
});
