import { describe } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import etcd from '../../src/systems/etcd.js';
import pbft from '../../src/systems/pbft.js';
import raft from '../../src/systems/raft.js';
import { listOwn } from '../support/docker.js';
import { sized } from '../support/nightly.js';
import { lacksDocker } from '../support/requirements.js';
import { describeClusterContract } from './cluster.js';
import { describeCrashes, puppetServer } from './crashes.js';
import { itStopsGracefully } from './graceful-stops.js';
import { describePromises } from './promises.js';
import { witnessServer } from './witness/systems.js';

/** The faults that reach another project's server in another way than Assay's own nodes. */
const OF_THE_SERVER = [
  'power',
  'bit-flip',
  'clock-jump',
  'transfer-leadership',
  'remove-member',
  'upgrade',
  'maintenance',
] as const;

describe.skipIf(await lacksDocker())('with a Docker engine', () => {
  const leftovers = () => listOwn(new Engine().docker);
  describeClusterContract(dockerBackend, raft, leftovers);
  describe('and a traitor', () => {
    describeClusterContract(dockerBackend, pbft, leftovers, sized(['byzantine'], undefined));
  });
  describe("and another project's server", () => {
    describeClusterContract(dockerBackend, etcd, leftovers, sized(OF_THE_SERVER, undefined));
  });
  describe('and a server that shuts down', () => itStopsGracefully('a container', dockerBackend, puppetServer));
  describe('and witnesses', () => describePromises(dockerBackend, witnessServer));
  describe('and a server that crashes', () => describeCrashes('a container', dockerBackend, puppetServer));
});
