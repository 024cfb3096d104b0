import { simBackend } from '../../src/guests/sim-backend.js';
import pbft from '../../src/systems/pbft.js';
import raft from '../../src/systems/raft.js';
import { describeClusterContract } from './cluster.js';
import { describePromises } from './promises.js';
import { hostedWitness } from './witness/systems.js';

describeClusterContract(simBackend, raft, async () => []);
describeClusterContract(simBackend, pbft, async () => []);
describePromises(simBackend, hostedWitness);
