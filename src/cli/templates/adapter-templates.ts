import { basename } from 'node:path';
import { modeOf } from '../../backends/docker/containers/first-files.js';
import type { NamedImage } from '../../core/contracts/system.js';
import { type ServiceContainer, startTimeoutOf } from '../../run/catalogue/compose/members.js';
import {
  clientPortOf,
  healthRequestOf,
  peerPortsOf,
  portsBetween,
  statedClientPortOf,
} from '../../run/catalogue/compose/ports.js';
import type { ComposeSetup } from '../../run/catalogue/compose/setup.js';
import type { ComposeMachine } from '../../run/catalogue/compose/start-and-volumes.js';
import { BYZANTINE_IMPORTS, byzantineFields, LEAST_NODES } from './byzantine-templates.js';
import { ComposeReferences } from './compose-references.js';
import { type KnownServer, knownServer, portIn } from './known-servers.js';
import { literal, quoted, RawSource, SPREAD, TODO, urlFrom } from './literals.js';

const GUESSED_PORT = 8080;

interface Wanted {
  readonly name: string;
  /** The absolute path of the adapter's folder. */
  readonly folder: string;
  /** Whether the system tolerates traitors. No known server does. */
  readonly isByzantine?: boolean | undefined;
}

/** The adapter of a server that runs in the simulator. */
export function guestAdapterSource({ name, folder, isByzantine }: Wanted, program: string, isPath: boolean): string {
  const known = isByzantine ? undefined : knownServer([program]);
  // A client with further ports also needs the server's settings, which only a compose file tells.
  const lender = known?.ports ? undefined : known;
  return `${importsOf(lender, [], isByzantine)}

/** How to start the server in the simulator, call it and observe it: \`npx --no assay run ${name}\`. */
export default defineSystem({
${headOf(name, `${basename(program)} in the simulator.`, lender)}${isByzantine ? `\n  defaultNodes: ${LEAST_NODES},` : ''}
  node: {
    program: ${literal(isPath ? urlFrom(folder, program) : program, '')},
    // Nodes reach each other by their ids as host names: n1, n2, … They keep their data in /assay/data.
    ${TODO}write the server's own arguments. The first item is only the program name (argv[0]).
    command: ({ id, nodes }) => [${quoted(basename(program))}, '--id', id, '--data', '/assay/data', '--peers', nodes.join(',')],
    ${TODO}name the port on which the server answers HTTP.
    clientPort: ${lender?.clientPort.usual ?? GUESSED_PORT},
  },
${lender ? lentClient(lender, []) : ownClient('/', isByzantine)}
  ${observationOf(lender)}
});
`;
}

/** The adapter of a compose file's services. */
export function composeAdapterSource(
  { name, folder, isByzantine }: Wanted,
  { members, companions, leftOut, project }: ComposeSetup,
  { places, origin }: { readonly places: readonly string[]; readonly origin: string },
): string {
  const references = new ComposeReferences(project);
  const target = { folder, references };
  const [first] = members as [ComposeMachine];
  const servers = members.map(({ image, command }) =>
    knownServer([command[0], image?.build ? undefined : image?.name]),
  );
  const known = !isByzantine && servers.every((server) => server === servers[0]) ? servers[0] : undefined;
  const named = portsBetween(members);
  const fields = members.map((member) => fieldsOf(member, known, named, target));
  const [common] = fields as [ReturnType<typeof fieldsOf>];
  const dataFolder = fields.find((each) => each.dataFolder)?.dataFolder;
  const byNode = <Value>(valueFor: (member: ComposeMachine, index: number) => Value) =>
    Object.fromEntries(members.map((member, index) => [member.id, valueFor(member, index)]));
  const perNode = byNode((member, index) => {
    const { hostNames, gracefulStop } = member;
    const differs = ([key, value]: [string, unknown]) =>
      literal(value, '') !== literal(Object({ ...common, dataFolder })[key], '');
    return {
      hostNames,
      ...Object.fromEntries(Object.entries(fields[index] ?? {}).filter(differs)),
      ...(gracefulStop && { gracefulStop }),
      ...startAndVolumesOf(member, references),
    };
  });
  const clientPorts = fields.map(({ clientPort }) => clientPort);
  const peerPorts = peerPortsOf(members, clientPorts, known?.peerPorts);
  const readsFiles = [...members, ...companions].some(({ files }) =>
    Object.values(files).some(({ path }) => path !== undefined),
  );
  const checks =
    members.some(({ healthCheck }) => healthCheck) &&
    byNode(({ healthCheck, service }) => references.valueOrCall(healthCheck, 'healthCheck', service));
  const health = healthRequestOf(first);
  const guessesPort = !known && members.some((member) => statedClientPortOf(member) === undefined);
  const guessesFolder = members.some(({ guessesDataFolder }) => guessesDataFolder);
  const todo = (isNeeded: boolean, text: string) => (isNeeded ? `${TODO}${text}\n    ` : '');
  const inGo = 'a Go program bypasses the library that injects this fault';
  const patienceMs = Math.max(...members.map(({ startsWithinMs = 0 }) => startsWithinMs));
  const runDefaults = startTimeoutOf([...members, ...companions]);
  const setUp = [
    ...(checks
      ? [`await untilHealthy(context, HEALTH_CHECKS${startTimeoutOf(members) ? `, ${patienceMs}` : ''});`]
      : []),
    ...(known?.setsUp
      ? [`await ${known.name}.setUp?.({ ...context, options: ${known.name}.options.parse({}) });`]
      : []),
  ];
  const commands = byNode((member) => commandOf(member, target));
  const others = companionsOf(companions, target);
  const header = references.header(places, folder);
  const parts = [
    `${readsFiles ? '/// <reference types="node" />\nimport { readFileSync } from \'node:fs\';\n' : ''}${header ? `${header.imports}\n` : ''}${importsOf(known, ['type NodeCommand', ...(checks ? ['untilHealthy'] : [])], isByzantine)}`,
    [
      `// Written from ${origin}.${leftOut.length > 0 ? ' Not carried over:' : ''}`,
      ...leftOut.map((line) => `// - ${line}`),
    ]
      .map((line) => line.replace(/\s+/g, ' '))
      .join('\n'),
    ...(header ? [header.declaration] : []),
    `/** What each node runs. An empty command means the default command of the image. */
const COMMANDS: Record<string, NodeCommand> = ${literal(commands, '', 120)};`,
    ...(checks
      ? [
          `/** These health checks must pass before a run begins. */\nconst HEALTH_CHECKS = ${literal(checks, '', 120)};`,
        ]
      : []),
    `/** How to start the cluster, call it and observe it: \`npx --no assay run ${name} --backend ${isByzantine ? 'sim' : 'docker'}\`. */
export default defineSystem({
${headOf(name, `${[...new Set(members.map(({ service }) => service))].join(', ')} of ${origin}.`, known)}
  defaultNodes: ${members.length},
  node: {
    image: ${literal(common.image, '    ')},
    command: ({ id }) => COMMANDS[id] as NodeCommand,
    ${todo(guessesPort, common.clientPort === undefined ? 'name the port for clients. The compose file has none.' : 'check the port for clients. It is a guess.')}clientPort: ${common.clientPort ?? GUESSED_PORT},${common.ports ? `\n    ports: ${literal(common.ports, '    ')},` : ''}
    ${todo(!known, 'check the ports between the nodes. They are a guess. Network delays apply only to these ports.')}peerPorts: ${literal(peerPorts, '    ')},
    ${dataFolder === undefined ? `${TODO}name the folder with the server's data, so that Assay can inject disk faults.\n    // dataFolder: '/data',` : `${todo(guessesFolder, "check the folder with the server's data. It is a guess. Disk faults affect only this folder.")}dataFolder: ${quoted(dataFolder)},`}
    perNode: ${literal(perNode, '    ', 120)},
    immune: ${literal(known?.isInGo ? { 'clock-jump': inGo, 'disk-slow': inGo } : {}, '    ')},
  },${companions.length > 0 ? `\n  companions: ${literal(others, '  ', 120)},` : ''}
  // If the images have test commands, enable this and pass --workload test-commands. That is the default if you remove \`offers\` and \`client\`.
  // testCommands: true,
${known ? lentClient(known, known.todos(first.settings)) : ownClient(health?.port === common.clientPort ? (health?.path.replace(/\?.*/, (query) => (references.isCopyable(first.healthCheck) ? query : '')) ?? '/') : '/', isByzantine)}
  limits: { leastNodes: ${members.length}, mostNodes: ${members.length}${known?.ports ? ', usesOnlyRequests: false' : ''}${runDefaults ? `, runDefaults: ${literal(runDefaults, '')}` : ''} },${
    setUp.length === 0
      ? ''
      : `
  administration: {
    async setUp(context) {
      ${setUp.join('\n      ')}
    },
  },`
  }
  ${observationOf(known)}
});`,
  ];
  return `${parts.join('\n\n').replace(/\n +\n/g, '\n')}\n`;
}

/** The adapter that is being written. */
interface Target {
  readonly folder: string;
  readonly references: ComposeReferences;
}

/** The fields of `node` that may differ between the nodes. */
function fieldsOf(
  member: ServiceContainer,
  known: KnownServer | undefined,
  peerPorts: readonly number[],
  target: Target,
) {
  const { settings, dataFolder } = member;
  const ports = known?.ports && Object.entries(known.ports).map(([name, port]) => [name, portIn(settings, port)]);
  return {
    image: imageOf(member, target),
    clientPort: known ? portIn(settings, known.clientPort) : clientPortOf(member, peerPorts),
    ports: ports && Object.fromEntries(ports),
    dataFolder,
  };
}

function imageOf(member: ServiceContainer, { folder, references }: Target) {
  const image = references.valueOrCall(member.image as NamedImage, 'image', member.service);
  if (image instanceof RawSource) return image;
  return { ...image, build: image.build && { ...image.build, context: urlFrom(folder, String(image.build.context)) } };
}

function companionsOf(companions: readonly ComposeMachine[], target: Target) {
  return Object.fromEntries(
    companions.map((machine) => {
      const { id, hostNames } = machine;
      return [
        id,
        {
          image: imageOf(machine, target),
          command: commandOf(machine, target),
          hostNames,
          ...startAndVolumesOf(machine, target.references),
        },
      ];
    }),
  );
}

function startAndVolumesOf({ service, startAndVolumes }: ComposeMachine, references: ComposeReferences) {
  const { healthCheck, postStart } = startAndVolumes;
  return {
    ...startAndVolumes,
    ...(Array.isArray(healthCheck) && { healthCheck: references.valueOrCall(healthCheck, 'healthCheck', service) }),
    ...(postStart && { postStart: references.valueOrCall(postStart, 'postStart', service) }),
  };
}

function commandOf({ service, command, env, files }: ServiceContainer, { folder, references }: Target) {
  const variables = Object.entries(env).map(([name, value]) => [
    name,
    references.valueOrCall(value, 'variable', service, name),
  ]);
  const absent = references.callForAbsentVariables(service);
  if (absent) variables.push([SPREAD, absent]);
  const texts = Object.entries(files).map(([place, { text, path }]) => [
    place,
    path === undefined
      ? references.valueOrCall(text, 'file', service, place)
      : new RawSource(`readFileSync(${urlFrom(folder, path).text}, 'utf8')`),
  ]);
  const modes = Object.entries(files).flatMap(([place, { text, mode }]) =>
    mode === undefined || mode === modeOf(place, text, {}) ? [] : [[place, new RawSource(`0o${mode.toString(8)}`)]],
  );
  return {
    command: references.valueOrCall(command, 'command', service),
    ...(variables.length > 0 && { env: Object.fromEntries(variables) }),
    ...(texts.length > 0 && { files: Object.fromEntries(texts) }),
    ...(modes.length > 0 && { modes: Object.fromEntries(modes) }),
  };
}

function importsOf(known: KnownServer | undefined, more: readonly string[], isByzantine = false): string {
  const ofClient = isByzantine ? BYZANTINE_IMPORTS : ['httpClient', 'outcomes'];
  const names = ['defineSystem', ...(known ? [] : ofClient), ...more, 'z'];
  return `import { ${names.join(', ')} } from 'assay/plugin';${known ? `\nimport { ${known.name} } from 'assay/systems';` : ''}`;
}

function headOf(name: string, description: string, known: KnownServer | undefined): string {
  return `  name: '${name}',
  description: ${quoted(description)},
  // Each field becomes a command-line flag.
  options: z.object({}),${known ? '' : `\n  // Add 'cas', 'delete' and 'large-values' if your client supports them: see \`npx --no assay docs workloads\`.`}
  offers: ${literal(known?.offers ?? ['read', 'write'], '  ')},`;
}

function lentClient({ name }: KnownServer, todos: readonly string[]): string {
  return `${todos.map((todo) => `  ${TODO}${todo}\n`).join('')}  client: (context) => ${name}.client({ ...context, options: ${name}.options.parse({}) }),
  status: ${name}.status,`;
}

function ownClient(statusPath: string, isByzantine = false): string {
  if (isByzantine) return byzantineFields(true);
  return `  // For a server that answers lines of text, use \`lineClient\`, and \`tcpConnection\` in \`status\`: see \`npx --no assay docs clients\`.
  // For a client library, use \`connectedClient\` with its \`refusals\`, and let \`status\` connect to \`address(node)\`.
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) =>
        ${TODO}write the requests that read and write a key.
        f === 'read' ? { path: \`/kv/\${key}\` } : { method: 'PUT', path: \`/kv/\${key}\`, body: value },
      outcome(status, body, { f }) {
        ${TODO}read the answers. Return 'elsewhere' only for errors after which the operation definitely did not happen.
        if (f === 'read' && status === 404) return outcomes.ok(null);
        if (status < 200 || status > 299) return outcomes.unknown(\`status \${status}\`);
        return f === 'read' ? outcomes.ok(z.json().parse(typeof body === 'string' ? JSON.parse(body) : body)) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: ${quoted(statusPath)}, timeoutMs: 1000 });
    return { up: reply.kind === 'answered' };
  },`;
}

function observationOf(known: KnownServer | undefined): string {
  if (known) return known.observation ? `observation: { ${known.observation} },` : '';
  return `// Remove this if your nodes keep one leader until it fails, and let \`status\` report
  // \`role\`, \`leader\`, \`term\` and \`commitIndex\`.
  observation: { leaderless: true },`;
}
