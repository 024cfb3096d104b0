import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createJarEntry, type JarEntry, readJar, writeJar } from '../../../../src/backends/build/jar.js';
import { OPCODE } from '../../../../src/guests/linux/places/java/bytecode.js';
import {
  ACCESS,
  ConstantPool,
  encodeShorts,
  readClass,
  withLength,
  writeClass,
} from '../../../../src/guests/linux/places/java/class-file.js';
import { chooseClasses } from '../../../../src/guests/linux/places/java/own-classes.js';
import { instrumentClasses } from '../../../../src/guests/linux/places/java/rewrite.js';
import { buildFolder } from '../../../support/native.js';

const path = join(buildFolder(), 'app.jar');

/** A class with the method `run`, which does nothing in `length` bytes. */
function classOf(
  name: string,
  { parent = 'java/lang/Object', version = 61, length = 1, folder = '', access = ACCESS.static } = {},
): JarEntry {
  const code = Buffer.alloc(length).fill(OPCODE.return, length - 1);
  const attributes = [
    { name: 'Code', bytes: Buffer.concat([encodeShorts(0, 0), withLength(code), encodeShorts(0, 0)]) },
  ];
  const methods = [{ access, name: 'run', descriptor: '()V', attributes }];
  const rest = { minorVersion: 0, access: 0, interfaces: [], fields: [], attributes: [] };
  return createJarEntry(
    `${folder}${name}.class`,
    writeClass({ name, parent, version, methods, pool: new ConstantPool(), ...rest }),
  );
}

function rewritten(entries: JarEntry[], packages?: string[]) {
  writeFileSync(path, writeJar({ prefix: Buffer.from('#!/bin/sh\n'), entries }));
  const { probes, limits, copies } = instrumentClasses([{ path, onMachine: path }], { packages });
  return { names: probes.flat().map(({ name }) => name), limits, copy: readJar(copies.get(path) as Buffer) };
}

const manifest = createJarEntry('META-INF/MANIFEST.MF', Buffer.from('Start-Class: kv.Main\r\n'));

const JARS = {
  'app.jar': ['com/acme/kv/Main', 'helpers/Bytes'],
  'storage-1.0.jar': ['com/acme/disk/Store$Page'],
  'ratis.jar': [
    'org/apache/ratis/RaftServer',
    'org/apache/ratis/util/Daemon',
    'org/apache/ratis/thirdparty/io/netty/Channel',
  ],
  'others.jar': ['org/apache/logging/Logger', 'org/rocksdb/WalFilter', 'org/apache/zookeeper/server/quorum/Leader'],
};

it.each([
  [undefined, false, 'Main Bytes Store$Page RaftServer Daemon Leader'],
  [undefined, true, 'Main Store$Page RaftServer Daemon Leader'],
  [['org.apache.ratis'], false, 'RaftServer Daemon'],
  [['io.netty', 'storage'], false, 'Store$Page Channel'],
  [['disk.Store', 'app.jar'], false, 'Main Bytes Store$Page'],
])('with the packages %j (in one jar: %s), these classes count: %s', (packages, isFat, expected) => {
  const all = Object.entries(JARS).flatMap(([jar, names]) =>
    names.map((name) => ({ name, jar: isFat ? 'all.jar' : jar, read: () => Buffer.of() })),
  );
  const { chosen } = chooseClasses(all, { mainClass: 'com.acme.kv.Main', packages });
  expect(chosen.map(({ stored }) => stored.name.split('/').at(-1)).join(' ')).toBe(expected);
});

it('a generated source counts only if `packages` singles it out', () => {
  const message = classOf('kv/wire/Protos$Put', { parent: 'com/google/protobuf/GeneratedMessageV3' });
  const entries = [manifest, classOf('kv/Main'), classOf('kv/wire/Protos'), message];
  expect(rewritten(entries).names).toEqual(['kv/Main.run']);
  expect(rewritten(entries, ['kv']).names).toEqual(['kv/Main.run']);
  expect(rewritten(entries, ['kv.wire']).names).toEqual(['kv/wire/Protos.run', 'kv/wire/Protos$Put.run']);
});

it('an executable jar gets probes in its nested jars, keeps its script, and loses its signature', () => {
  const nested = createJarEntry(
    'BOOT-INF/lib/raft.jar',
    writeJar({ prefix: Buffer.of(), entries: [classOf('raft/Log')] }),
  );
  const entries = [manifest, classOf('kv/Main', { folder: 'BOOT-INF/classes/' }), nested];
  const { names, copy } = rewritten([...entries, createJarEntry('META-INF/ACME.SF', Buffer.of())]);
  expect([names, copy.prefix.toString()]).toEqual([['kv/Main.run', 'raft/Log.run'], '#!/bin/sh\n']);
  expect(copy.entries.map(({ size }, at) => size > (entries[at]?.size ?? 0))).toEqual([false, true, true]);
});

it('what cannot be rewritten stays as it is, and is named', () => {
  const cut = createJarEntry('kv/Cut.class', classOf('kv/Cut').packed.subarray(0, 30));
  const entries = [manifest, cut, classOf('kv/New', { version: 99 }), classOf('kv/Long', { length: 65_530 })];
  const { names, limits, copy } = rewritten([...entries, classOf('kv/Main')]);
  expect([names, copy.entries.slice(0, 3)]).toEqual([['kv/Main.run'], entries.slice(0, 3)]);
  expect(limits).toEqual([
    'Assay cannot see into kv/Cut, because it is malformed or too large.',
    'Assay cannot see into kv/New, because it is compiled for a Java newer than 27.',
    'Assay cannot see into kv/Long.run, because it is too long.',
  ]);
});

it('signed jars that share a package all lose their signatures, and others keep theirs', () => {
  const jars = { app: ['kv/Main', 'a/One'], near: ['a/Two', 'b/One'], far: ['b/Two'], apart: ['c/One'] };
  const files = Object.entries(jars).map(([jar, names]) => {
    const entries = [createJarEntry('META-INF/ACME.SF', Buffer.of()), ...names.map((name) => classOf(name))];
    writeFileSync(`${path}.${jar}`, writeJar({ prefix: Buffer.of(), entries }));
    return { path: jar, onMachine: `${path}.${jar}` };
  });
  const { copies } = instrumentClasses(files, { packages: ['kv'] });
  expect([...copies].flatMap(([jar, copy]) => (copy.includes('ACME.SF') ? [] : jar))).toEqual(['app', 'near', 'far']);
});

it.each([
  ['java/lang/Number', true],
  ['java/lang/Thread', false],
])('a method stays synchronized if its class is serializable through a library: %s', (parent, stays) => {
  const own = classOf('kv/Value', { parent: 'library/Base', access: ACCESS.static | ACCESS.synchronized });
  const { copy } = rewritten([own, classOf('library/Base', { parent })], ['kv']);
  const { methods } = readClass(copy.entries[0]?.packed as Buffer);
  expect(methods.map(({ access }) => Boolean(access & ACCESS.synchronized))).toEqual([stays]);
});

it('an entry in the format Zip64 keeps its size and its comment', () => {
  // From `zip -X -fz -c`.
  const zip =
    'UEsDBC0AAAAAANBaIV7CQSQ1//////////8BABQAYQEAEAADAAAAAAAAAAMAAAAAAAAAYWJjUEsBAh4DLQAAAAAA0FohXsJBJDUDAAAA////' +
    '/wEADAAHAAAAAQAAAKSBAAAAAGEBAAgAAwAAAAAAAABVTlBBQ0s6UEsGBiwAAAAAAAAAHgMtAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAAAEIA' +
    'AAAAAAAANgAAAAAAAABQSwYHAAAAAHgAAAAAAAAAAQAAAFBLBQYAAAAAAQABAEIAAAD/////AAA=';
  expect(readJar(writeJar(readJar(Buffer.from(zip, 'base64')))).entries).toMatchObject([
    { name: 'a', size: 3, packed: Buffer.from('abc'), comment: Buffer.from('UNPACK:') },
  ]);
});
