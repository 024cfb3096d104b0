import { z } from 'zod';
import { DATA_DIR } from '../../../backends/docker/containers/first-files.js';
import type { NamedImage, NodeCommand } from '../../../core/contracts/system.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { hash53 } from '../../../core/kernel/hash.js';
import { defineSystem } from '../../../systems/plugin/define-system.js';
import { startTimeoutOf } from './members.js';
import { clientPortOf, peerPortsOf, portsBetween } from './ports.js';
import { type ComposeFlags, type ComposeSetup, runnableSetup } from './setup.js';
import type { ComposeMachine } from './start-and-volumes.js';

/** A field that the compose files decide. It is absent without them, as in `assay list`. */
function ofSetup<Value>(of: (setup: ComposeSetup) => Value): (flags: ComposeFlags) => Value | undefined {
  return (flags) => (flags.compose === undefined ? undefined : of(runnableSetup(flags)));
}

const sizeOf = (flags: ComposeFlags): number => ofSetup(({ members }) => members.length)(flags) ?? 1;

/** Stands for a usual service while no file is named. */
const ANY_SERVER = { image: lacksFile, command: lacksFile, peerPorts: [], dataFolder: '/data' };

/** The system behind `--compose FILE`. */
export default {
  ...defineSystem({
    name: 'compose',
    description: 'The services of a compose file, with their own workload or test commands: --compose FILE.',
    options: z.object({
      compose: z
        .string()
        .optional()
        .describe('one or more compose files (separated by commas), or the folder that contains them'),
      services: z.string().optional().describe('the services that are the nodes, separated by commas'),
      callUs: z
        .int()
        .min(1)
        .max(1000)
        .optional()
        .describe(
          'virtual microseconds that a system call takes on an auxiliary machine; a higher value slows the drivers and saves CPU time',
        ),
    }),
    testCommands: { areOptional: true },
    defaultNodes: sizeOf,
    node: (flags) => ofSetup(nodeOf)(flags) ?? ANY_SERVER,
    companions: (options) => ofSetup((setup) => companionsOf(setup, options.callUs))(options) ?? {},
    limits: {
      leastNodes: sizeOf,
      mostNodes: sizeOf,
      varies: false,
      runDefaults: (flags) =>
        ofSetup(({ members, companions }) => startTimeoutOf([...members, ...companions]))(flags) ?? {},
    },
  }),
  settingsHash: ofSetup(hashOf),
};

function lacksFile(): never {
  throw new AssayError('bad-option', 'compose needs a compose file', 'Name it: --compose compose.yaml.');
}

function nodeOf({ members }: ComposeSetup) {
  const clientPorts = members.map((member) => clientPortOf(member, portsBetween(members)));
  // A further server without data, such as a gateway, must not cost the cluster its disk faults.
  const hasData = members.every((member) => member.dataFolder || member.part === 'server');
  const dataFolder = hasData ? members.find((member) => member.dataFolder)?.dataFolder : undefined;
  const perNode = members.map(
    ({ id, image, hostNames, dataFolder: own = dataFolder && DATA_DIR, startAndVolumes, gracefulStop }) => [
      id,
      { image, hostNames, ...(own && { dataFolder: own }), ...(gracefulStop && { gracefulStop }), ...startAndVolumes },
    ],
  );
  return {
    image: members[0]?.image as NamedImage,
    command: ({ id }: { id: string }) => commandOf(members.find((member) => member.id === id) as ComposeMachine),
    peerPorts: peerPortsOf(members, clientPorts),
    ...(dataFolder && { dataFolder }),
    perNode: Object.fromEntries(perNode),
  };
}

function companionsOf({ companions }: ComposeSetup, callUs: number | undefined) {
  return Object.fromEntries(
    companions.map((machine) => {
      const { id, image, hostNames, startAndVolumes } = machine;
      return [
        id,
        {
          image: image as NamedImage,
          command: commandOf(machine),
          hostNames,
          ...(callUs && { callUs }),
          ...startAndVolumes,
        },
      ];
    }),
  );
}

function commandOf({ command, env, files }: ComposeMachine): NodeCommand {
  const all = Object.entries(files);
  return {
    command,
    env,
    files: Object.fromEntries(all.map(([place, { text }]) => [place, text])),
    modes: Object.fromEntries(all.flatMap(([place, { mode }]) => (mode === undefined ? [] : [[place, mode]]))),
  };
}

/** It leaves out the paths of this machine, and the images, which have hashes of their own. */
function hashOf({ members, companions }: ComposeSetup): string {
  const settings = [...members, ...companions].map((machine) => {
    const { id, hostNames, dataFolder, startAndVolumes, image } = machine;
    // Stored hashes lack the other settings, and must stay those of their unchanged files.
    const { dependsOn, healthCheck, postStart } = startAndVolumes;
    const volumes = startAndVolumes.volumes?.map(({ holdsNoData: _, ...volume }) => volume);
    return [
      id,
      hostNames,
      dataFolder,
      { dependsOn, healthCheck, volumes, postStart },
      { ...image, name: '', build: '' },
      commandOf(machine),
    ];
  });
  return `compose file ${hash53(JSON.stringify(settings)).toString(16)}`;
}
