// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the variables of Compose

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { newAdapter } from '../../../../../src/cli/templates/new-adapter.js';
import { withOptions } from '../../../../../src/core/contracts/adapter/by-options.js';
import { companionsOf } from '../../../../../src/core/contracts/adapter/companions.js';
import { nodeTraitsOf } from '../../../../../src/core/contracts/node-traits.js';
import type { System } from '../../../../../src/core/contracts/system.js';
import { clusterOf } from '../../../../../src/run/catalogue/compose/cluster.js';
import composeSystem from '../../../../../src/run/catalogue/compose/compose.js';
import { readProject } from '../../../../../src/run/catalogue/compose/project.js';
import { temporaryFolder } from '../../../../support/program.js';

type Files = Readonly<Record<string, string | Buffer>>;

function folderWith(files: Files): string {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function cluster(compose: string | Buffer, files: Files = {}, shell = {}, services?: string[]) {
  return clusterOf(readProject([folderWith({ 'compose.yml': compose, ...files })], shell), services);
}

/** Reads a compose file whose only service, `a`, has these attributes. */
function only(attributes: string, files?: Files, shell?: object) {
  const { members, leftOut } = cluster(
    `services:\n  a:\n    image: i\n    ${attributes.replaceAll('\n', '\n    ')}`,
    files,
    shell,
  );
  return { ...members[0], leftOut };
}

function chosen(services: Readonly<Record<string, object>>): string[] {
  return cluster(JSON.stringify({ services })).members.map(({ service }) => service);
}

describe('a project', () => {
  const NAMED = 'services:\n  a:\n    image: i\n    command: ${COMPOSE_PROJECT_NAME}-a-1';

  it('has the name that its variable or its file gives, also as a variable', () => {
    expect(cluster(`name: p\n${NAMED}`).members).toMatchObject([{ command: ['p-a-1'], hostNames: ['a', 'p-a-1'] }]);
    const { members } = cluster(`name: p\n${NAMED}`, { '.env': 'COMPOSE_PROJECT_NAME=q' });
    expect(members).toMatchObject([{ command: ['q-a-1'], hostNames: ['a', 'q-a-1'] }]);
  });

  it('starts the services of the profiles that are enabled', () => {
    const compose = 'services: { a: { image: i, profiles: [x] }, b: { image: i, profiles: [y] } }';
    expect(cluster(compose, { '.env': 'COMPOSE_PROFILES=y,z' }).members).toMatchObject([{ service: 'b' }]);
    expect(() => cluster(compose)).toThrow('unless COMPOSE_PROFILES enables a profile');
  });

  it("returns to the image's command with null", () => {
    const compose = 'services: { a: { image: i, command: x }, b: { extends: a, command: null } }';
    expect(cluster(compose).members).toMatchObject([{ command: ['x'] }, { command: [] }]);
  });
});

describe('variables', () => {
  it.each([
    ['$A ${A}x $$A a$ b', '1 1x $A a$ b'],
    ['${EMPTY:-d}|${EMPTY-d}|${NO-d}', 'd||d'],
    ['${A:+p}|${EMPTY:+p}|${EMPTY+p}|${NO+p}', 'p||p|'],
    ['${NO:-${NONE:-${A}}}', '1'],
    ['$SHADOWED', 'shell'],
  ])('%s is "%s"', (written, value) => {
    const files = { '.env': 'A=1\nEMPTY=\nSHADOWED=file' };
    expect(only(`environment: { V: '${written}' }`, files, { SHADOWED: 'shell' }).env).toEqual({ V: value });
  });

  it('one without a value is named', () => {
    expect(only('command: a $NO').leftOut).toEqual(['variables without a value, now empty: NO']);
  });

  it('env_file has quotes, comments and variables, and yields to environment', () => {
    const lines = [
      '# c',
      'A=1 # c',
      'export B="x\\t$A \\$A"',
      "C='$A \\' y'",
      'D=a#b',
      'E="l1',
      'l2"',
      'F=file',
      'G',
      'H',
    ];
    const files = { 'a.env': `\uFEFF${lines.join('\r\n')}` };
    const { env } = only('env_file: [a.env, { path: no.env, required: false }]\nenvironment: [F=own, I]', files, {
      G: 'shell',
    });
    expect(env).toEqual({ A: '1', B: 'x\t1 $A', C: "$A ' y", D: 'a#b', E: 'l1\nl2', F: 'own', G: 'shell' });
  });
});

describe('a service', () => {
  it('has its command split as Compose does, behind its entry point', () => {
    const { command, image, leftOut } = only(`entrypoint: [sh]\ncommand: -c 'a "b"; c' d\\ e "" 2>&1 && f`);
    expect(command).toEqual(['sh', '-c', 'a "b"; c', 'd e', '']);
    expect(image).toEqual({ name: 'i', skipsEntrypoint: true });
    expect(leftOut).toEqual(['"2>&1 && f" of the command: Compose drops it too, because no shell runs']);
  });

  it('has the TCP ports of all forms', () => {
    const { published } = only("ports: [80, 22:22, '127.0.0.1::83', '[::1]:84:85/udp', '90-91:92-93', { target: 99 }]");
    expect(published).toEqual([80, 22, 83, 92, 93, 99]);
  });

  it('gets mounted texts as files, and a volume as its data folder', () => {
    const mounts =
      './a.conf:/etc/a.conf, ./conf:/conf:ro, ./logs:/logs, ./bin:/bin/a, { type: volume, source: d, target: /data/ }';
    const { files, dataFolder, startAndVolumes, leftOut } = only(`volumes: [${mounts}, ./no.conf:/no.conf]`, {
      'a.conf': 'a',
      'conf/x/b': 'b',
      bin: '\0',
    });
    expect(files).toMatchObject({ '/etc/a.conf': { text: 'a' }, '/conf/x/b': { text: 'b' } });
    expect(dataFolder).toBe('/data');
    expect(startAndVolumes).toEqual({ volumes: [{ name: 'host-logs', path: '/logs' }] });
    expect(leftOut.map((line) => line.split(':')[0])).toEqual(['./bin at /bin/a', './no.conf at /no.conf']);
  });

  it('gets mounted test commands as files, also if their template is named like a folder of data', () => {
    const { files = {} } = only('volumes: [./t:/opt/antithesis/test/v1/raft]', { 't/first_a': '#!/bin/sh' });
    expect(Object.keys(files)).toEqual(['/opt/antithesis/test/v1/raft/first_a']);
  });

  it('is reached by all its names', () => {
    const { hostNames } = only('hostname: h\ncontainer_name: c\nnetworks: { n: { aliases: [x] } }');
    expect(hostNames).toEqual(['h', 'a', 'c', 'x']);
  });

  it('has every attribute named that the adapter lacks', () => {
    const { leftOut } = only(
      'cap_add: [A]\nx-mine: 1\ndeploy: { resources: {} }\nnetworks: { n: { priority: 1 } }\ninit: true\nhealthcheck: { start_interval: 1s }\nvolumes: [{ type: volume, target: /a, volume: { nocopy: true } }]',
    );
    expect(leftOut).toEqual([
      'cap_add',
      'init',
      'networks.priority',
      'deploy.resources',
      'healthcheck.start_interval',
      'volumes.volume.nocopy',
    ]);
    const file = 'services: { a: { image: i } }\nmodels: {}\nvolumes: { v: { external: true } }';
    expect(cluster(file).leftOut).toEqual(['models', 'volumes.v.external']);
  });

  it('merges with what it extends, includes and overrides', () => {
    const files = {
      'sub/base.yml':
        'services: { b: { image: i, command: [x], environment: [A=1, B=1], ports: [1], expose: [1], volumes: [./f:/f] } }',
      'sub/f': 'text',
      'more.yml': 'services: { c: { image: i } }',
      'compose.override.yml':
        'services:\n  a:\n    command: y\n    expose: !override [3]\n    environment: { A: !reset null }',
    };
    const own = 'extends: { file: sub/base.yml, service: b }, environment: { B: 2 }, ports: [2]';
    expect(cluster(`include: [more.yml]\nservices: { a: { ${own} } }`, files).members).toEqual([
      expect.objectContaining({ service: 'c' }),
      expect.objectContaining({
        command: ['y'],
        env: { B: '2' },
        published: [1, 2],
        exposed: [3],
        files: { '/f': expect.objectContaining({ text: 'text' }) },
      }),
    ]);
  });
});

describe('a later definition', () => {
  const BASE = 'services: { a: { image: i, expose: [1], environment: { A: 1, B: 1 } }, b: { image: i } }';
  const over = (text: string) => cluster(BASE, { 'compose.override.yml': text }).members;

  it('may be a further document of the file', () => {
    const { members } = cluster(
      `---\n${BASE}\n---\nservices: { a: { expose: [2], environment: !override [C=1] } }\n---\n`,
    );
    expect([members[0]?.exposed, members[0]?.env]).toEqual([[1, 2], { C: '1' }]);
    expect(() => cluster(`${BASE}\n---\nservices:\n  a:\n    expose: [x]`)).toThrow('compose.yml, line 5');
  });

  it('is found by `extends` in any document', () => {
    const files = { 'base.yml': `${BASE}\n---\nservices: { a: { expose: [2] } }\n---\nservices: {}` };
    expect(only('extends: { file: base.yml, service: a }', files).exposed).toEqual([1, 2]);
  });

  it.each([
    ['x-a: &a { expose: !override [2] }\nservices: { a: { <<: *a } }', [2]],
    ['x-a: &a { expose: !reset [] }\nservices: { a: { <<: *a } }', []],
    ['x-a: &a { expose: !override [2] }\nx-b: &b { <<: *a }\nservices: { a: *b }', [2]],
    ['x-a: &a !override [2]\nservices: { a: { expose: *a } }', [2]],
    ['x-a: &a !reset []\nservices: { a: { expose: *a } }', []],
    ['x-a: &a { expose: !override [2] }\nservices: { a: { <<: [*a] } }', [1, 2]],
  ])('takes tags through aliases as Compose does: %s', (text, exposed) => {
    expect(over(text)[0]?.exposed).toEqual(exposed);
  });

  it.each(['services: { a: !reset null }', 'services: !override { b: { image: i } }'])(
    'may remove a service: %s',
    (text) => {
      expect(over(text)).toMatchObject([{ service: 'b' }]);
    },
  );
});

it('a no-break space in .env counts as a space around a name', () => {
  const files = { '.env': '\u00a0A\u00a0=\u00a0"1"\u00a0B=2\u00a0\n\u00a0# c\nC=3\u00a04' };
  expect(only('environment: [A, B, C]', files).env).toEqual({ A: '1', B: '2', C: '3\u00a04' });
  expect(only('', { '.env': 'export\u00a0A=1' }).leftOut).toEqual([expect.stringContaining('no-break space')]);
});

describe('the nodes', () => {
  const image = 'i';

  it('are the services with like names, and those of their image that they name', () => {
    const replica = { image, command: 'follow master:1' };
    const services = { cli: { image }, master: { image }, r1: replica, r2: replica, r3: replica };
    expect(chosen(services)).toEqual(['master', 'r1', 'r2', 'r3']);
  });

  it('are otherwise the most services of one image, without jobs and profiles', () => {
    const depends_on = { init: { condition: 'service_completed_successfully' } };
    const services = {
      ui: { image: 'u' },
      init: { image },
      tool: { image, profiles: ['p'] },
      ann: { image: 'i:1', depends_on },
      bob: { image: 'i:2' },
    };
    expect(chosen(services)).toEqual(['ann', 'bob']);
  });

  it('are not the services that test them, however many those are', () => {
    const workload = { image: 'w' };
    const services = { client: { image: 'c' }, db: { image }, workload1: workload, workload2: workload };
    expect(chosen(services)).toEqual(['db']);
    expect(chosen({ workload })).toEqual(['workload']);
  });

  it('may have the word test in a series of names', () => {
    const [other, series] = [{ image: 'o' }, ['test-node1', 'test-node2', 'test-node3']];
    expect(chosen({ monitor: other, ...Object.fromEntries(series.map((name) => [name, { image }])) })).toEqual(series);
    expect(chosen({ 'test-runner': other, 'e2e-tests': other, db: { image } })).toEqual(['db']);
  });

  it('may be replicas', () => {
    expect(chosen({ a: { image, deploy: { replicas: 3 } } })).toEqual(['a', 'a', 'a']);
  });

  it.each([
    ['db', ['db', 'db']],
    ['db-{{.Task.Slot}}', ['db-1', 'db-2']],
    ['{{.Node.Hostname}}', ['p-a-1', 'p-a-2']],
  ])('that are replicas with the hostname %s call themselves %s', (hostname, own) => {
    const { members, leftOut } = cluster(JSON.stringify({ name: 'p', services: { a: { image, hostname, scale: 2 } } }));
    expect(members.map(({ hostNames }) => hostNames[0])).toEqual(own);
    expect(members[1]?.hostNames).toEqual(expect.arrayContaining(['a', 'p-a-2']));
    expect(leftOut.join().includes('Swarm')).toBe(hostname.includes('.Node.'));
  });

  it('never have the id of another node as their host name', () => {
    expect(chosen({ n0: { image }, n1: { image }, n2: { image } })).toEqual(['n1', 'n2', 'n0']);
  });

  it('may be chosen, and the other services are then companions', () => {
    const compose = 'services: { db: { image: d }, a: { image: i, environment: [URL=pg://db:5432] } }';
    expect(cluster(compose, {}, {}, ['a'])).toMatchObject({ members: [{ service: 'a' }], companions: [{ id: 'db' }] });
    expect(() => cluster(compose, {}, {}, ['b'])).toThrow('there is no service "b"');
  });
});

describe('without an adapter', () => {
  const image = 'i';
  const series = (name: string) => Object.fromEntries([1, 2, 3].map((n) => [name + n, { image, volumes: ['/data'] }]));

  it('the servers are all lasting services that are no clients, with the cluster first', () => {
    const services = {
      gateway: { image },
      ...series('zero'),
      ...series('alpha'),
      check: { image },
      'db-init': { image },
      'id-generator': { image, expose: [80] },
      tracer: { image, labels: ['com.antithesis.exclude_from_faults=kill'] },
    };
    expect(cluster(JSON.stringify({ services })).servers.join()).toBe(
      'zero1,zero2,zero3,gateway,alpha1,alpha2,alpha3,id-generator',
    );
  });

  it('a server without data does not cost the others their disk faults', () => {
    const compose = folderWith({
      'compose.yml': JSON.stringify({ services: { ...series('db'), gateway: { image } } }),
    });
    expect(withOptions(composeSystem, { compose, services: 'db1,db2,db3,gateway' }).node).toMatchObject({
      dataFolder: '/data',
      perNode: { n4: { dataFolder: '/assay/data' } },
    });
  });
});

describe('the start order and shared volumes', () => {
  const image = 'i';
  const healthcheck = { test: ['CMD', 'ok'] };

  function startAndVolumesOf(services: Readonly<Record<string, object>>, files?: Files) {
    const { members, companions, leftOut, lacks } = cluster(JSON.stringify({ services }), files, {}, ['db']);
    return {
      ...Object.fromEntries([...members, ...companions].map(({ id, startAndVolumes }) => [id, startAndVolumes])),
      leftOut,
      lacks,
    };
  }

  it('have what each service waits for, and the health checks that this takes', () => {
    const services = {
      init: { image, healthcheck },
      db: { image, scale: 2, healthcheck, depends_on: { init: { condition: 'service_completed_successfully' } } },
      app: { image, depends_on: { db: { condition: 'service_healthy' } } },
      ui: { image, depends_on: ['app', 'off'] },
      off: { image, profiles: ['p'] },
    };
    const node = { dependsOn: { init: 'completed' }, healthCheck: ['ok'] };
    expect(startAndVolumesOf(services)).toEqual({
      n1: node,
      n2: node,
      init: {},
      app: { dependsOn: { n1: 'healthy', n2: 'healthy' } },
      ui: { dependsOn: { app: 'started' } },
      leftOut: [],
      lacks: [],
    });
  });

  it('wait only for the start of a service whose health check is turned off, and say so', () => {
    expect(
      startAndVolumesOf({
        db: { image, healthcheck: { test: ['NONE'] } },
        app: { image, depends_on: { db: { condition: 'service_healthy' } } },
      }),
    ).toMatchObject({
      app: { dependsOn: { n1: 'started' } },
      leftOut: ['waiting until db is healthy: its health check is turned off (app)'],
    });
  });

  it("share named volumes and the host's folders, under names that are no paths", () => {
    const services = {
      db: { image, volumes: ['./data/one:/data', 'certs:/certs:ro'] },
      job: { image, volumes: ['./data:/all:ro', 'certs:/out', '/scratch'] },
    };
    expect(startAndVolumesOf(services)).toMatchObject({
      n1: {
        volumes: [
          { name: 'host-data-one', path: '/data' },
          { name: 'certs', path: '/certs', isReadOnly: true },
        ],
      },
      job: {
        volumes: [
          { name: 'host-data-one', path: '/all/one', isReadOnly: true },
          { name: 'certs', path: '/out' },
          { name: 'job-scratch', path: '/scratch' },
        ],
      },
      lacks: [],
    });
  });

  it("share a folder that holds no node's data, although Git has a file in it", () => {
    const services = { db: { image, scale: 2, volumes: ['./ready:/ready', '/own'] } };
    expect(startAndVolumesOf(services, { 'ready/DO_NOT_REMOVE': '' })).toMatchObject({
      n2: { volumes: [{ name: 'host-ready', holdsNoData: true }] },
      lacks: [],
    });
  });

  it('share a folder of reports also if an earlier `docker compose up` has filled it', () => {
    const service = { image, volumes: ['./out:/var/report'] };
    expect(startAndVolumesOf({ db: { image }, a: service, b: service }, { 'out/old.bin': '\0' })).toMatchObject({
      b: { volumes: [{ name: 'host-out', path: '/var/report' }] },
      leftOut: ['the content of ./out: /var/report starts empty (a, b)'],
    });
  });

  it.each([
    [{ db: { image, scale: 2, volumes: ['d:/data'] } }, 'sharing of d between nodes: each node has its own disk'],
    [{ db: { image, pid: 'host' } }, 'pid'],
    [
      { db: { image }, n4: { image } },
      'the service n4: only a node may have the name n4. Add it to --services, or rename it',
    ],
    [{ db: { image }, job: { command: 'x' } }, 'the service job: it has no image that Assay can pull or build'],
    [
      { db: { image, networks: { n: { ipv6_address: 'fd00::2' } } }, app: { image, command: '--to [fd00::2]:80' } },
      'the address fd00::2, which is an IPv6 address: use a host name instead (db)',
    ],
  ])('of %j lack %s', (services, line) => {
    expect(startAndVolumesOf(services).lacks).toEqual([line]);
  });

  it('keep two folders apart whose names differ only in what a volume cannot be called', () => {
    expect(startAndVolumesOf({ db: { image }, a: { image, volumes: ['./x/y:/one', './x-y:/other'] } })).toMatchObject({
      a: { volumes: [{ name: 'host-x-y' }, { name: 'host-x-y_' }] },
    });
  });

  it('give each companion names of its own, also if it is a replica or called like a host of Assay', () => {
    const services = { db: { image }, workload: { image, scale: 2 }, clients: { image } };
    const options = { compose: folderWith({ 'compose.yml': JSON.stringify({ name: 'p', services }) }) };
    expect(companionsOf(withOptions(composeSystem, options), options)).toMatchObject({
      'workload-1': { hostNames: ['p-workload-1', 'workload'] },
      'workload-2': { hostNames: ['p-workload-2'] },
      'clients-companion': { hostNames: [] },
    });
    expect(startAndVolumesOf(services).leftOut).toContain('a second machine with the host name workload (workload)');
  });
});

describe('a file', () => {
  const compose = 'x-a: &a\n  image: i\nservices:\n  a:\n    <<: *a\n    command: >\n      run\n      fast\n';

  it.each([
    ['a byte order mark and CRLF', `\uFEFF${compose.replaceAll('\n', '\r\n')}`],
    ['UTF-16', Buffer.from(`\uFEFF${compose}`, 'utf16le')],
  ])('may have %s', (_, text) => {
    expect(cluster(text).members).toMatchObject([{ image: { name: 'i' }, command: ['run', 'fast'] }]);
  });

  it.each([
    ['services:\n\ta:\n\t\timage: i', 'line 2: Tabs are not allowed'],
    ['services:\n  a:\n    ports: [http]', 'line 3: services.a.ports.0: has "http", which is not a port'],
    ['services:\n  a:\n    restart: often', 'line 3: services.a.restart: must be no, always'],
    ['services:\n  a:\n    stop_signal: SIGNONE', 'line 3: services.a.stop_signal: must be a signal'],
    ['services:\n  a:\n    stop_grace_period: long', 'line 3: services.a.stop_grace_period: must be a duration'],
    ['services:\n  a:\n    post_start: [{}]', 'line 3: services.a.post_start.0.command'],
    ['services:\n  a:\n    command: a "b', 'line 3: services.a.command: has an unclosed quote'],
    ['services:\n  a:\n    image: ${TAG:?choose one}', 'line 3 needs the variable TAG: choose one'],
    ['services:\n  a:\n    image: ${A/b}', 'line 3: ${A/b} is not a valid variable'],
    ['services: { a: { extends: a } }', 'the service a extends itself'],
    ['include: [compose.yml]', 'includes itself'],
    ['services: { a: *none }', 'none'],
    ['services: { a: { command: x } }', 'the service a has no image'],
    ['kind: Pod', 'has no services'],
    ['', 'has no services'],
    ['text', 'must be a mapping with `services`'],
  ])('%j is refused', (text, message) => {
    expect(() => cluster(text)).toThrow(
      expect.objectContaining({ code: 'bad-file', message: expect.stringContaining(message) }),
    );
  });
});

describe('the adapter', () => {
  const WITH_VARIABLES = {
    'c.yml': `services:
  db:
    image: registry/db:\${TAG:-7}
    command: serve \${FLAGS} && tell \${WORD}
    env_file: db.env
    environment:
      - PLAIN=visible
      - OF_DOTENV=pre-\${WORD}
      - INHERITED
      - DB_PASSWORD=made-up-literal
    healthcheck: { test: [CMD, ping, -x, '\${OF_SHELL}'] }
    post_start: [{ command: [greet, '\${WORD}'] }]
    secrets: [seal]
secrets: { seal: { environment: SEAL } }`,
    '.env': 'FLAGS=--a made-up-flag\nWORD=made-up-word\nSEAL=made-up-seal',
    'db.env': 'OF_FILE=made-up-entry',
  };

  async function generated(): Promise<{ source: string; folder: string; load(): Promise<System> }> {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('OF_SHELL', 'made-up-check').stubEnv('INHERITED', 'made-up-inherited');
    const folder = folderWith(WITH_VARIABLES);
    const { source } = newAdapter('mine', { compose: 'c.yml' }, folder);
    mkdirSync(join(folder, 'systems'));
    writeFileSync(join(folder, 'systems/mine.ts'), source);
    return { source, folder, load: async () => (await import(join(folder, 'systems/mine.ts'))).default };
  }

  it('copies no value of a variable and no secret, and reads them when it is loaded', async () => {
    const { source, folder, load } = await generated();
    expect(source).not.toContain('made-up');
    expect(source).toContain("PLAIN: 'visible'");
    expect(source).toContain("needs: ['FLAGS', 'INHERITED', 'OF_SHELL', 'WORD']");
    writeFileSync(join(folder, '.env'), 'FLAGS=--b c\nWORD=later\nSEAL=wax\nTAG=8');
    const { image } = nodeTraitsOf(await load());
    expect(image).toMatchObject({
      image: { name: 'registry/db:8' },
      perNode: { n1: { postStart: [{ command: ['greet', 'later'] }] } },
    });
    expect(image?.command({ id: 'n1', nodes: ['n1'], options: {} })).toMatchObject({
      command: ['serve', '--b', 'c'],
      env: {
        OF_FILE: 'made-up-entry',
        OF_DOTENV: 'pre-later',
        INHERITED: 'made-up-inherited',
        DB_PASSWORD: 'made-up-literal',
      },
      files: { '/run/secrets/seal': 'wax' },
    });
  });

  it('reads a variable that had no value when it was written each time that it is loaded', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const db = { build: { args: ['OF_BUILD'] }, environment: ['SYNC_MODE', 'NEVER_SET', 'A=1'], env_file: 'db.env' };
    const folder = folderWith({ 'c.yml': JSON.stringify({ services: { db } }), 'db.env': 'OF_FILE' });
    const { source, ofShell } = newAdapter('mine', { compose: 'c.yml' }, folder);
    expect(ofShell).toEqual(expect.arrayContaining(['SYNC_MODE', 'OF_FILE', 'OF_BUILD']));
    mkdirSync(join(folder, 'systems'));
    writeFileSync(join(folder, 'systems/mine.ts'), source);
    vi.stubEnv('SYNC_MODE', 'always').stubEnv('OF_FILE', 'x').stubEnv('OF_BUILD', 'y');
    const { image } = nodeTraitsOf((await import(join(folder, 'systems/mine.ts'))).default);
    const { env } = image?.command({ id: 'n1', nodes: ['n1'], options: {} }) ?? {};
    expect(env).toEqual({ A: '1', SYNC_MODE: 'always', OF_FILE: 'x' });
    expect(image?.image).toMatchObject({ build: { args: { OF_BUILD: 'y' } } });
  });

  it.each([
    ['.env', 'needs a value for FLAGS and WORD'],
    ['db.env', 'needs the variable OF_FILE of the service db'],
  ])('says what it lacks without %s', async (file, message) => {
    const { folder, load } = await generated();
    rmSync(join(folder, file));
    await expect(load()).rejects.toThrow(message);
  });

  it("has the nodes' stop signal and grace period, and names those of other services as left out", () => {
    const db = { image: 'postgres:17', stop_signal: 'INT', stop_grace_period: '1m30s', deploy: { replicas: 3 } };
    const folder = folderWith({ 'c.yml': JSON.stringify({ services: { db, tool: { image: 'i', stop_signal: 3 } } }) });
    const { source } = newAdapter('mine', { compose: 'c.yml', services: 'db' }, folder);
    expect(source.match(/gracefulStop: \{ signal: 'SIGINT', graceMs: 90_?000 \}/g)).toHaveLength(3);
    expect(source.match(/^\/\/ - .*stop_.*/gm)).toEqual([expect.stringMatching(/tool.*stop_signal|stop_signal.*tool/)]);
    expect(withOptions(composeSystem, { compose: join(folder, 'c.yml'), services: 'db' }).node).toMatchObject({
      perNode: { n3: { gracefulStop: { signal: 'SIGINT', graceMs: 90_000 } } },
    });
  });

  it('borrows the client of a server that Assay knows, and leaves nothing to write', () => {
    const command = 'etcd --listen-client-urls http://0.0.0.0:12379 --data-dir=/d';
    const folder = folderWith({ 'c.yml': JSON.stringify({ services: { a: { image: 'x/etcd:3', command } } }) });
    const { source, todos } = newAdapter('mine', { compose: 'c.yml' }, folder);
    for (const line of ['status: etcd.status', 'clientPort: 12379', "dataFolder: '/d'"]) expect(source).toContain(line);
    expect(todos).toEqual([]);
  });

  it.each([
    [{ command: 's --data-dir /d --backup-to /backups', volumes: ['b:/backups'] }, "dataFolder: '/d'", false],
    [{ command: 's --dbpath=/data/db', volumes: ['b:/data'] }, "dataFolder: '/data'", false],
    [{ command: 's -db-path=/d/all.db' }, "dataFolder: '/d'", false],
    [{ environment: { METADATA_DIR: '/m' }, volumes: ['b:/exports'] }, "dataFolder: '/exports'", true],
    [{ command: 's --metrics-port 9100 --client-port 7000', ports: ['9100', '7000'] }, 'clientPort: 7000', false],
    [{ environment: { METRICS_ADDR: '0.0.0.0:9100' }, ports: ['9100', '7000'] }, 'clientPort: 7000', true],
    [{ ports: ['9100'] }, 'clientPort: 9100', true],
  ])('of %j has %s, and marks it if it is a guess', (service, field, isGuess) => {
    const folder = folderWith({ 'c.yml': JSON.stringify({ services: { a: { image: 'i', ...service } } }) });
    const { source, todos } = newAdapter('mine', { compose: 'c.yml' }, folder);
    expect(source).toContain(field);
    expect(todos.some(({ line }) => source.split('\n')[line]?.includes(field))).toBe(isGuess);
  });

  it('of a program marks the lines that only the user can write', () => {
    const folder = folderWith({ server: '' });
    const { source, todos } = newAdapter('mine', { bin: './server' }, folder);
    expect(source).toContain("program: new URL('../server', import.meta.url)");
    const marked = todos.map(({ line }) => source.split('\n')[line]?.trim().split(/\W/)[0]);
    expect(marked).toEqual(['command', 'clientPort', 'f', 'if']);
    expect(() => newAdapter('mine', { bin: './other' }, folder)).toThrow('--bin: there is no file');
  });
});

describe('as Compose reads it', () => {
  const A = 'services: { a: { image: i, command: one } }';
  const B = 'services: { a: { command: two } }';

  it.each<[string, Files]>([
    ['COMPOSE_FILE of .env', { '.env': 'COMPOSE_PATH_SEPARATOR=;\nCOMPOSE_FILE=compose.yml;b.yml', 'b.yml': B }],
    ['an override file of the other name', { 'docker-compose.override.yml': B }],
  ])('a folder has %s', (_, files) => {
    expect(cluster(A, files).members).toMatchObject([{ command: ['two'] }]);
  });

  it('an override file beside a named file is listed as not carried over', () => {
    const folder = folderWith({ 'compose.yml': A, 'compose.override.yml': B });
    expect(clusterOf(readProject([join(folder, 'compose.yml')], {})).leftOut).toEqual([
      expect.stringContaining('compose.override.yml'),
    ]);
  });

  it('an included file builds in its own folder', () => {
    const { members } = cluster('include: [sub/c.yml]', { 'sub/c.yml': 'services: { a: { build: { target: t } } }' });
    expect(members[0]?.image?.build?.context).toMatch(/sub$/);
  });

  it('a service has its name in each network, also for a mounted file', () => {
    const compose = `name: p
networks: { back: { name: lan } }
services:
  a: { image: i, networks: [back, front], command: a.p_front, volumes: ['./peers.conf:/peers.conf'] }`;
    expect(cluster(compose, { 'peers.conf': 'a.lan' }).members[0]?.hostNames).toEqual(['a', 'a.lan', 'a.p_front']);
  });

  it('an env_file may use the variables of `environment`', () => {
    expect(only('environment: { A: 1 }\nenv_file: e', { e: 'B=${A}2' }).env).toEqual({ A: '1', B: '12' });
  });

  it('a secret may come from a variable, and has its mode', () => {
    const compose =
      'secrets: { s: { environment: KEY } }\nservices: { a: { image: i, secrets: [{ source: s, mode: 0400 }] } }';
    const folder = folderWith({ 'compose.yml': compose, '.env': 'KEY=word' });
    expect(newAdapter('mine', { compose: folder }, folder).source).toMatch(
      /'\/run\/secrets\/s': compose\.file\('a', '\/run\/secrets\/s'\).*'\/run\/secrets\/s': 0o400/s,
    );
  });

  it('a health check has its start period', () => {
    const check = 'healthcheck: { test: ok, start_period: 1m30s, interval: 5s, retries: 2 }';
    const folder = folderWith({ 'compose.yml': `services: { a: { image: i, ${check} } }` });
    expect(newAdapter('mine', { compose: folder }, folder).source).toMatch(
      /startTimeoutMs: 130000.*HEALTH_CHECKS, 100000/s,
    );
  });

  it('an .env that is not UTF-8 is an error with its line', () => {
    const files = { '.env': Buffer.from('B=1\nA=\xe4\x80', 'latin1') };
    expect(() => only('environment: [A]', files)).toThrow('.env, line 2 has bytes that are not UTF-8');
  });
});
