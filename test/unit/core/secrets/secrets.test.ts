// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the variables of a shell

import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { logLineTemplate } from '../../../../src/core/history/signs.js';
import { hideSecrets, hideSecretsIn, LogHider, rememberSecrets } from '../../../../src/core/secrets/hide-secrets.js';
import { secretsIn } from '../../../../src/core/secrets/plain-data.js';
import { withoutSecrets, withReferences, withSecrets } from '../../../../src/core/secrets/references.js';
import { secretKindOf, secretsOfFile } from '../../../../src/core/secrets/secret-files.js';
import { isSecretByRules, isSecretSetting } from '../../../../src/core/secrets/settings.js';
import { asCommandLineOptions, parseOptions } from '../../../../src/run/catalogue/parse-options.js';

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const PEM = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
const PUBLIC_PEM = String(publicKey.export({ type: 'spki', format: 'pem' }));
const RANDOM = 'q8Zr4mT1x9Lw2Kd7Vb3n';

function hiddenLog(lines: readonly string[]): string[] {
  const hider = new LogHider();
  return lines.map((line) => hider.hide(line));
}

describe('a setting', () => {
  it.each([
    ...['DB_PASSWORD', 'PGPASSWORD', 'MYSQL_PWD', 'dbPass', '--requirepass', 'client.secret', 'API_KEY', 'apikey'],
    ...['GITHUB_TOKEN', 'SECRET_KEY_BASE', 'AWS_SECRET_ACCESS_KEY', 'PASSWORD_2', 'RABBITMQ_ERLANG_COOKIE'],
    ...['OPENSEARCH_INITIAL_ADMIN_PASSWORD', 'privkey', 'NODE_PRIV_KEY', 'psk', 'MNEMONIC'],
    ...['DB_PASSWORD_ADMIN', 'SECRET_N1', 'INITIAL_ROOT_TOKEN'],
  ])('named %s is a secret', (name) => {
    expect(isSecretSetting(name, 'madeup', 'output')).toBe(true);
  });

  it.each([
    ['PWD', 'work'],
    ['DB_PASSWORD_FILE', 'db'],
    ['TLS_PRIVATE_KEY', '/etc/tls/key.pem'],
    ['ALLOW_EMPTY_PASSWORD', 'yes'],
    ['PASSWORD', '${OTHER}'],
    ['--initial-cluster-token', RANDOM],
    ['--auth-token', 'simple'],
    ['token', '17'],
    ['key', RANDOM],
    ['range_key', RANDOM],
    ['GPG_KEY', 'A035C8C19219BA821ECEA86B64E628F8D684696D'],
    ['STRIPE_KEY', 'short'],
    ['bypass', 'cache'],
    ['secrets', '3'],
    ['startKey', RANDOM],
    ['PASSWORD_ENCRYPTION', 'scram-sha-256'],
    ['SECRET_TTL', '100000ms'],
    ['--auth-token', 'jwt,ttl=5m'],
  ])('%s=%s is none', (name, value) => {
    expect(isSecretSetting(name, value, 'output')).toBe(false);
  });

  it('with a vague name is a secret if its value looks random', () => {
    for (const name of ['STRIPE_KEY', 'VAULT_SECRET_ID', '--cluster-key', 'clusterKey', 'cluster_key'])
      expect(isSecretSetting(name, RANDOM, 'output'), name).toBe(true);
    expect(isSecretSetting('APP_KEY', `base64:${RANDOM}`, 'output')).toBe(true);
  });

  it('that says last whose password it is may begin with a digit', () => {
    expect(isSecretSetting('DB_PASSWORD_ADMIN', '4-made-up', 'output')).toBe(true);
  });

  it('is a secret although its value begins like the name of a method', () => {
    expect(isSecretSetting('JWT_SECRET', 'jwt-made-up', 'output')).toBe(true);
  });

  it('is a secret although its value ends like a reference, and a number of keys is none', () => {
    for (const value of ['MySecret(2024)', 'top-secret(abc)'])
      expect(isSecretSetting('--password', value, 'given')).toBe(true);
    expect(isSecretSetting('--secret-keys', '4829103', 'given')).toBe(true);
    expect(isSecretSetting('--password', 'secret(DB_PASSWORD)', 'given')).toBe(false);
    expect(isSecretSetting('--session-keys', '1000', 'given')).toBe(false);
  });

  it('that a rule takes for a secret passes the quick look at its name', () => {
    // The words come from the patterns and strings of the source, so that those of a new rule are tried too.
    const source = readFileSync(new URL('../../../../src/core/secrets/settings.ts', import.meta.url), 'utf8');
    const literals = String(source.replace(/\/\*.*?\*\/|^ *\/\/.*?$/gms, '').match(/'.*?'|\/.*\//g)).toLowerCase();
    const spellings = [literals, literals.replace(/\(\w+\)\?|\w\?/g, ''), literals.replace(/[()?]/g, '')];
    const words = [...new Set(spellings.join().match(/[a-z]{2,}/g))];
    const pairs = words.flatMap((one) => words.flatMap((other) => [one + other, `${one}_${other}`.toUpperCase()]));
    const secrets = [...words, ...pairs].filter((name) => isSecretByRules(name, RANDOM, 'given'));
    expect(secrets).toEqual(expect.arrayContaining(['passwd', 'privatekey', 'ERLANG_COOKIE', 'SECRET_ID']));
    expect(secrets.filter((name) => !isSecretSetting(name, RANDOM, 'given'))).toEqual([]);
  });
});

describe('a text', () => {
  it.each([
    'dial postgres://app:%@db:5432/x',
    'redis://:%@n1',
    'start --id 1 --password % --v',
    'start --db-password=% -x',
    'java -Dstore.password=% -jar a.jar',
    '{"level":"info","apiKey":"%","n":1}',
    '{"msg":"{\\"password\\":\\"%\\"}"}',
    'Server=db;Password=%;Pooling=no',
    'GET /x?access_token=%&page=2',
    'OPTIONS=--token=%',
    'requirepass %',
    '  password: %',
    'Config{User:app Password:%}',
    'Authorization: Bearer %',
    'curl -u app:% n1',
    '<password>%</password>',
    '<property name="db.password" value="%"/>',
    '<name>db.password</name>\n  <value>%</value>',
    '- name: DB_PASSWORD\n  value: %',
    '{"name": "DB_PASSWORD", "value": "%"}',
    'password: |-\n  %\nport: 1',
    'user app on ~* >% +@all',
    'Server { DigestLoginModule required user_admin="%"; };',
    'sasl.jaas.config=PlainLoginModule required \\\n  user_admin="%" \\\n  serviceName="kafka";',
    'POST https://hooks.slack.com/services/%',
    'users = [ {user: app, password: %} ]',
    'dsn app:%@tcp(db:3306)/app',
    'to app:%@db:5432/app',
    'amqp://app:%@mq/',
    'nats://%@n1:4222',
    'jdbc:oracle:thin:app/%@db:1521:x',
    'Driver=x;UID=app;PWD=%;Db=y',
    "CREATE USER app IDENTIFIED BY '%'",
    "ALTER ROLE app WITH LOGIN PASSWORD '%'",
    'mysql -u root -p% -e status',
    'redis-cli -h n1 -a % ping',
    'sentinel auth-pass main %',
    'CONFIG SET requirepass %',
    '{"passwords":["%"],"port":"8080"}',
    'Config{Passwords:[%] Port:8080}',
    'credentials:\n  n1:\n    - %\nport: 8080',
  ])('loses the secret in %s', (form) => {
    expect(hideSecrets(form.replace('%', 'made-up-1'))).toBe(form.replace('%', '***'));
  });

  it.each([
    'invalid password: access denied',
    'lock granted, token=42 key=abc',
    'the fencing token: 1700000000 is stale',
    'http://n1:2380,n2=http://n2:2380 as user@host',
    'docker run --user 1000:1000',
    'the Bearer token is missing',
    'put key=k1 value=17 by user app -> n2',
    '{"token": 170001, "name": "n1", "value": "abcdef"}',
    'request user_id="17";',
    'user_home="/var/lib/app"\n',
    'mysql --user root -e status >status.log',
    'id --user app >/dev/null',
    '<name>db.password</name><value></value>',
    'expected "-----BEGIN PRIVATE KEY-----"',
    '[myid:1] - INFO [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@192] - Accepted',
    '07c37d 10.0.0.1:6379@16379 myself,master',
    'pulled redis:7-alpine@sha256:1234abcd',
    'GET http://n1:2379/v3/by/user@host',
    'keys: [k1, k2] tokens=[17, 18] secrets: [db_password]',
    'auth:\n  mechanism: SCRAM-SHA-256\n  listen: 0.0.0.0:8080',
  ])('stays as it is: %s', (text) => {
    expect(hideSecrets(text)).toBe(text);
  });

  it('loses each password of a user of Redis', () => {
    expect(hideSecrets('user app on >made-up-1 >ab=made-up ~*')).toBe('user app on >*** >*** ~*');
  });

  it('loses a password that JSON has as a number', () => {
    expect(hideSecrets('{"password": 123456}')).toBe('{"password": ***}');
  });

  it('loses a remembered secret without its name, but no common word', () => {
    rememberSecrets(['made+up+2', 'postgres']);
    expect(hideSecrets('postgres got made+up+2')).toBe('postgres got ***');
  });

  it('loses its secrets in the template that a hunt stores of it', () => {
    expect(logLineTemplate('joined with password=madeup at 17')).toBe('joined with password at');
  });

  it('loses a key that spans lines of a log, and keeps its lines', () => {
    const lines = hiddenLog(['before', ...PEM.trim().split('\n'), 'after']);
    expect(lines.filter((line) => !line.startsWith('-----'))).toEqual(['before', '***', '***', '***', 'after']);
  });

  it('loses a block of configuration that spans lines of a log', () => {
    const log = (secret: string) => [
      ...['auth:', '  passwords:', `  - ${secret}`, '  port: 1', 'secret: |', `  ${secret}`, `  ${secret}`],
      ...['"api_keys": [', `  "${secret}"`, ']', '- name: DB_PASSWORD', `  value: "${secret}"`, 'ready'],
    ];
    expect(hiddenLog(log('two x8Lw2Kd7Vb3m'))).toEqual(log('***'));
  });

  it('loses a remembered secret that is encoded, or one of a list', () => {
    rememberSecrets(['made up/7', 'firstKey77x,second-key-8']);
    expect(hideSecrets(`made%20up%2F7 ${btoa('made up/7')} second-key-8`)).toBe('*** *** ***');
  });

  it('loses the start of a remembered secret where a quotation is cut off', () => {
    rememberSecrets(['cut-made-up-9']);
    expect(hideSecrets('logs “got cut-made…”, then cuts…')).toBe('logs “got ***…”, then cuts…');
  });

  it('loses a secret behind a long run of what only begins like one', () => {
    for (const unit of [
      'token',
      'key=',
      'pass="',
      '://a:',
      '--key ',
      ' ',
      'eyJ-',
      'user ',
      'name ',
      'a:',
      'mysql -a ',
      'secret:\n',
    ])
      expect(hideSecrets(`auth ${unit.repeat(20_000)}\npassword=made-up-6`)).toMatch(/\npassword=\*{3}$/);
  });
});

it('a command line loses the word after the flag of a secret', () => {
  expect(hideSecretsIn(['db', '--password', 'two words', '--ask-password', '--id', '1'], 'given')).toEqual([
    ...['db', '--password', '***', '--ask-password', '--id', '1'],
  ]);
});

describe('an option', () => {
  it.each([
    ...['$Made9up', '${X}', '/made/up', 'made.key', '<made>', '12', 'xxx', '!!!', 'two words'].map((value) => [
      'password',
      value,
    ]),
    ...['apiKeys', 'clusterKey', 'joinToken', 'tokens', 'pwd', 'bindPw', 'cookie'].map((name) => [name, 'madeup']),
    ['token', '123456'],
    ['key', 'x8Lw2Kd7Vb'],
    ['passwordOfN1', 'made-up-1'],
  ])('%s=%s is a secret', (name, value) => {
    expect(withReferences(name, value, {})).toMatch(/^secret\(\w+\)$/);
  });

  it.each([
    'etcd --key-file /tls/a.key --peer-key-file b.pem --auth-token simple --auth-token-ttl 300 --bcrypt-cost 10',
    'etcd --initial-cluster-token etcd-1 --initial-cluster n1=http://n1:2380,n2=http://n2:2380 --client-cert-auth true',
    'etcd --auth-token jwt,pub-key=/a.pub,priv-key=/a.key,sign-method=RS256 --peer-auto-tls=true',
    'java -Dzookeeper.ssl.keyStore.location=/a.jks -Dzookeeper.authProvider.1=org.apache.SASLAuthenticationProvider',
    'java -Dzookeeper.ssl.keyStore.type=PKCS12 -Dquorum.auth.enableSasl=true -Dzookeeper.digest.enabled=false',
    'nats-server --tlskey /certs/server-key.pem --routes nats://n1:6222,nats://n2:6222 --user app --creds ./a.creds',
    'redis-server --tls-key-file redis.key --notify-keyspace-events KEA --tracking-table-max-keys 1000000 --tls-auth-clients no',
    'bench --keys 5 --keys 100000 --key k1 --hot-key k1 --key-prefix run-1 --num-tokens 4096 --tls-key /tls/n1',
    'mariadbd --key-buffer-size=16M --default-authentication-plugin=mysql_native_password --user 999:999 -port=1',
  ])('stays as it is in %s', (command) => {
    expect(secretsIn(command.split(' '))).toEqual([]);
  });

  it.each([
    [['db', '--password=made up']],
    [['db', '--api-keys', 'other', 'made up']],
    [['env', 'CLUSTER_KEY=made up', 'db']],
    [['etcdctl', '--user', 'root:made-up-1']],
    [['mysqladmin', '-u', 'root', '-pmadeup']],
    [['redis-cli', '-h', 'n1', '-a', 'madeup']],
    [['redis-server', '--user', 'app', 'on', '>madeup', '~*']],
    [['sh', '-c', 'db --cluster-key madeup']],
    [{ CONFIG: '{"auth":{"tokens":["madeup"]}}' }],
    [{ user: 'root:made-up-1' }],
    [{ auth: { passwords: { n1: ['madeup'] } } }],
  ])('is found among the words or fields of %j', (data) => {
    expect(JSON.stringify(hideSecretsIn(data, 'given'))).not.toContain('made');
  });

  it('that takes a number is a secret too, and is a number again when it is read', () => {
    onTestFinished(() => void delete process.env.ASSAY_SECRET_PASSCODE);
    const schema = z.object({ passcode: z.int(), keys: z.int() });
    const stored = asCommandLineOptions(schema, { passcode: 4711, keys: 5000 });
    expect(stored).toEqual({ passcode: 'secret(ASSAY_SECRET_PASSCODE)', keys: 5000 });
    expect(parseOptions('db', schema, stored)).toEqual({ passcode: 4711, keys: 5000 });
  });
});

describe('configuration', () => {
  it.each([
    ['a.yaml', 'auth:\n  passwords:\n    - %\n  port: 8080'],
    ['a.yaml', 'tokens: { n1: { deep: [%] } }'],
    ['a.yaml', 'base: &word %\npassword: *word'],
    ['a.yaml', 'port: 8080\n---\nsecret: >\n  first\n  %'],
    ['a.yaml', 'env:\n  - value: "%"\n    name: DB_PASSWORD'],
    ['a.yaml', 'kind: Secret\nstringData:\n  db: %'],
    ['a.yaml', 'command: [db, --cluster-key, %]'],
    ['compose.yaml', 'services: { db: { image: i, environment: [DB_PASSWORD=%] } }'],
    ['mongod.conf', 'security:\n  credentials:\n    n1: %'],
    ['a.json', '{ // who may join\n "apiKeys": [{ "n1": "%" },], "port": 8080 }'],
    ['a.toml', 'port = 8080\n[secrets.n1]\nfirst = """\n%"""'],
    ['a.ini', '[passwords]\nalice = %\n[server]\nport = 8080'],
    ['a.properties', 'db.password = \\\n  %'],
    ['a.properties', 'db.password %'],
    ['a.xml', '<c><passwords><item><![CDATA[%]]></item></passwords><port>8080</port></c>'],
    ['a.xml', '<c><property><value>%</value><name>db.password</name></property></c>'],
    ['a.xml', '<c><add value="%" key="Password"/></c>'],
    ['a.xml', '<?xml version="1.0"?><!DOCTYPE c><c><b>R & D</x></b><passwords><item>%'],
    ['a.xml', '<c><db url="x?a&"/><add value="%" key="Password"/></c>'],
    ['a.xml', '<c>{{ if a<b }}<passwords><item>%</item></passwords></c>'],
    ['a.xml', '<c><!-- a ---><![CDATA[ <?open><add value="%" key="Password"/></c>'],
    ['a.yaml', 'password: ${DB_PASSWORD:-%}'],
    ['secrets.yaml', 'db: %'],
    ['.env', 'PORT=8080\nexport DB_PASSWORD=%'],
  ])('in %s has a secret in %j', (name, form) => {
    const text = form.replace('%', 'some plain words');
    expect(secretsOfFile(`/${name}`, text)).toContainEqual(expect.stringContaining('some plain words'));
    expect(secretsOfFile(`/${name}`, text).join()).not.toContain('8080');
    expect(secretKindOf(`/${name}`, [text])).toBeDefined();
  });

  it('in XML has the secret as the program reads it, and as it is spelled', () => {
    const text = '<c><passwords><item>salt &amp; pepper&#33;</item></passwords></c>';
    expect(secretsOfFile('/a.xml', text)).toEqual(expect.arrayContaining(['salt & pepper!', 'salt &amp; pepper&#33;']));
  });

  it('may have a secret as a key', () => {
    expect(secretsOfFile('/a.json', `{"tokens": {"${RANDOM}": "admin"}}`)).toContain(RANDOM);
  });

  it.each([
    [
      'compose.yaml',
      'services: { db: { image: i, secrets: [db_password] } }\nsecrets: { db_password: { file: ./pw } }',
    ],
    ['a.yaml', 'password: ${DB_PASSWORD}\nkeys: [k1, k2]\nauth: { mode: mutual-tls, listen: "0.0.0.0:80" }'],
    ['a.yaml', 'client-transport-security:\n  key-file: /tls/n1.key\n  client-cert-auth: true\nauth-token: simple'],
    ['compose.yaml', 'services:\n  db:\n    image: i\nsecrets:\n  db_password:\n    environment: DB_PW'],
    ['a.yaml', 'key: &self [*self]'],
    ['package.json', '{"dependencies": {"js-tokens": "^4.0.0", "jsonwebtoken": "^9.0.2"}}'],
    ['zoo.cfg', 'server.1=n1:2888:3888;2181\nssl.keyStore.location=/a.jks\nquorum.auth.enableSasl=true'],
  ])('in %s has none in %j', (name, text) => {
    expect(secretsOfFile(`/${name}`, text)).toEqual([]);
  });
});

describe('a reference', () => {
  it('stands for a secret, and gives it back', () => {
    const variables = {};
    const value = 'pg://a:made-up-3@n1 pg://a:made-up-4@n2';
    const stored = withReferences('dbUrl', value, variables);
    expect(stored).toBe('pg://a:secret(ASSAY_SECRET_DB_URL)@n1 pg://a:secret(ASSAY_SECRET_DB_URL_2)@n2');
    expect(withReferences('dbUrl', stored, variables)).toBe(stored);
    expect(withSecrets({ dbUrl: stored }, variables, 'db')).toEqual({ dbUrl: value });
    expect(withoutSecrets('dbUrl', stored)).toBe(withoutSecrets('dbUrl', value));
    expect(() => withSecrets({ dbUrl: stored }, {}, 'db')).toThrow('"dbUrl" of db needs a secret');
  });

  it('names the variable that already has the secret', () => {
    expect(withReferences('password', 'app', { USER: 'app', DB_PASSWORD: 'app' })).toBe('secret(DB_PASSWORD)');
  });
});

describe('a file', () => {
  it.each([
    ['/p/anything', PEM],
    ['/p/both.pem', PUBLIC_PEM + PEM],
    ['/p/account.json', JSON.stringify({ k: PEM })],
    ['/p/der', privateKey.export({ type: 'pkcs8', format: 'der' }).toString('latin1')],
    ['/p/jwk', JSON.stringify(privateKey.export({ format: 'jwk' }))],
    ['/p/cluster.yaml', `data: ${Buffer.from(PEM).toString('base64')}`],
    ['/p/server', `\x7fELF\0${PEM}\0`],
    ['/p/.env', 'A=1'],
    ['/p/.env.production', 'A=1'],
    ['/p/db.env', 'A=1'],
    ['/p/gossip.key', 'x'],
    ['/p/short', '-----BEGIN EC PRIVATE KEY-----\nmadeup\n-----END EC PRIVATE KEY-----\n'],
    ...[
      'key.pem',
      'server-key.pem',
      'privkey.pem',
      'nodekey',
      'priv_validator_key.json',
      'privatekey0',
      'n1.priv',
      'jwt.hex',
      'htpasswd',
      'keys/n1',
      '.ssh/deploy',
    ].map((name) => [`/p/${name}`, 'x']),
    ['/p/app.yml', 'password: several made up words # of the admin'],
    ['/p/store.p12', '\0'],
    ['/home/u/.aws/credentials', 'x'],
    ['/run/secrets/db', 'x'],
    ['/p/db_password.txt', 'x'],
    ['/p/settings', 'export DB_PASSWORD=madeup'],
    ['/p/server.toml', '[auth]\ntoken = "madeup"'],
    ['/p/server.py', 'PASSWORD = "made-up-5"'],
    ['/etc/shadow', `root:$6$${RANDOM}$${RANDOM}:1:`],
  ])('%s is left out', (path, content) => {
    expect(secretKindOf(path, [content])).toBeDefined();
  });

  it.each([
    ['/p/cert.pem', PUBLIC_PEM],
    ['/p/public.key', PUBLIC_PEM],
    ...['public_key.bin', 'n1-pub-key.hex', 'keys.go', 'monkey', 'key-value.conf'].map((name) => [`/p/${name}`, 'x']),
    ['/p/app.yml', 'password_file: my file\ntoken_bucket: 100\npassword: null # none yet'],
    ['/usr/share/misc/keys.json', '{}'],
    ['/p/keys/n1.pub', 'x'],
    ['/p/keys/n1.pem', PUBLIC_PEM],
    ['/p/keys/Ring.class', '\0'],
    ['/p/public.der', publicKey.export({ type: 'spki', format: 'der' }).toString('latin1')],
    ['/p/truststore.jks', '\0'],
    ['/p/.env.example', 'DB_PASSWORD='],
    ['/p/.env', ''],
    ['/p/server', '\x7fELF\0-----BEGIN PRIVATE KEY-----\0password=wrong'],
    ['/p/secrets.py', 'password = read()\ntoken = next(tokens)\nlabel = {"password": "Your password"}'],
    ['/p/start.sh', 'exec db --password "$DB_PASSWORD"'],
    ['/etc/redis.conf', '# requirepass foobared\nport 1'],
    ['/etc/passwd', 'root:x:0:0:root:/root:/bin/bash'],
    ['/etc/nsswitch.conf', 'passwd: files\nshadow: files'],
    ['/etc/shadow', 'root:*:19000:0:99999:7:::'],
    ['/usr/lib/x86_64-linux-gnu/libgnutls.so.30', `\x7fELF\0${PEM}`],
  ])('%s is packed', (path, content) => {
    expect(secretKindOf(path, [content])).toBeUndefined();
  });

  it('of code is left out if it has a secret that a node gets', () => {
    const code = ["const env = { DB_PASSWORD: 'MadeUpWithoutDigits' };"];
    rememberSecrets(['MadeUpWithoutDigits']);
    expect(secretKindOf('/p/systems/db.ts', code)).toBe('contains a secret');
  });
});
