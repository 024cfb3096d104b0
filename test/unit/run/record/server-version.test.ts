import { describe, expect, it } from 'vitest';
import { ServerVersions } from '../../../../src/run/record/server-version.js';

const logOf = (...texts: string[]) => ({ lines: texts.map((text) => ({ text })), isCutOff: false });
const versionIn = (...texts: string[]) => new ServerVersions().facts('mine', [logOf(...texts)])['server version'];

describe("the server's version", () => {
  it.each([
    ['3.4.23', 'I | etcdmain: etcd Version: 3.4.23'],
    ['3.5.16', '{"msg":"starting an etcd server","go-version":"1.22.7","etcd-version":"3.5.16"}'],
    ['7.0.15', '1:C 02 Jan 2030 03:04:05.006 # Redis version=7.0.15, bits=64'],
    ['2.9.10', '[1] 2030/01/02 03:04:05.006 [INF]   Version:  2.9.10'],
    ['3.8.0-5a02a05', 'INFO Server environment:zookeeper.version=3.8.0-5a02a05, built on 2022'],
    ['6.0.16', '{"msg":"Build Info","attr":{"buildInfo":{"version":"6.0.16","openSSLVersion":"OpenSSL 3.0.2"}}}'],
    ['15.3', 'LOG:  starting PostgreSQL 15.3 on x86_64-pc-linux-gnu'],
  ])('is %s in "%s"', (version, line) => {
    expect(versionIn('Go Version: 1.19.8', 'java.version=17.0.1', line, 'set the cluster version: 3.0')).toBe(
      `${version} (from the log)`,
    );
  });

  it('is absent if the log names only the versions of other things', () => {
    expect(versionIn('Go Version: 1.19.8', 'protocol version 2.1', 'listening on 10.0.0.1')).toBeUndefined();
  });

  it('includes that of an upgrade', () => {
    expect(versionIn('mine version 1.0.0', ...Array(300).fill('busy'), 'mine version 1.1.0')).toBe(
      '1.0.0, 1.1.0 (from the log)',
    );
  });

  it('is that of the status, if the adapter tells it', () => {
    const versions = new ServerVersions();
    versions.observe({ kind: 'status', timeUs: 0, node: 'n1', status: { up: true, version: '2.0-rc1' } });
    expect(versions.facts('mine', [logOf('mine version 1.0.0')])).toEqual({ 'server version': '2.0-rc1' });
  });
});
