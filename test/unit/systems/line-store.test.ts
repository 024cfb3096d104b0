import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { defaultBackendOf } from '../../../src/core/contracts/node-traits.js';
import { IDENTITY_FILE, identityFiles, memberId } from '../../../src/systems/line-store/identity.js';
import { type StatusReply, statusOf } from '../../../src/systems/line-store/status.js';
import openraft from '../../../src/systems/openraft.js';
import ratis from '../../../src/systems/ratis.js';

it.each([
  ['openraft/Cargo.toml', openraft, /openraft = \{ version = "=(.+?)"/],
  ['openraft/Cargo.lock', openraft, /name = "openraft"\nversion = "(.+)"/],
  ['ratis/pom.xml', ratis, /<release.version>(.+)</],
])('by default, the simulator runs the release that %s pins', (file, system, pin) => {
  const [, release] = pin.exec(readFileSync(`src/systems/programs/${file}`, 'utf8')) ?? [];
  expect(system.options.parse({})).toMatchObject({ release });
  expect(defaultBackendOf(system)).toBe('sim');
});

it('a node that returns empty has another id and port, and founds no cluster', () => {
  const founder = identityFiles(memberId('n2'), ['n1', 'n2'])[IDENTITY_FILE];
  expect(founder).toContain('MEMBER=2000000@n2:10000\nFOUNDERS=1000000@n1:10000,2000000@n2:10000\n');
  expect(identityFiles(memberId('n2', 216))[IDENTITY_FILE]).toContain('MEMBER=2000216@n2:10216\nFOUNDERS=\n');
});

it('a status has both halves of a joint configuration, and no members that are in no log', () => {
  const report: StatusReply = {
    id: 1_000_000,
    role: 'follower',
    leader: 2_000_216,
    term: 2,
    votedFor: 0,
    commitIndex: 220,
    lastIndex: 221,
    appliedIndex: 219,
    digest: '9f',
    membersIndex: 218,
    voters: [[1_000_000], [1_000_000, 2_000_216]],
    learners: [],
  };
  expect(statusOf(report)).toMatchObject({
    leader: 'n2',
    members: { oldVoters: [1_000_000], voters: [1_000_000, 2_000_216], sinceIndex: 218, asOfIndex: 219 },
  });
  expect(statusOf({ ...report, membersIndex: undefined })).not.toHaveProperty('members');
});
