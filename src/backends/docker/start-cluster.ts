import { RunKeys } from '../../consensus/node/keys/run-keys.js';
import { companionsOf } from '../../core/contracts/adapter/companions.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type ClusterOptions, resolveClusterOptions } from '../cluster.js';
import { fixedAddresses } from '../start-and-volumes/addresses.js';
import { clusterMachines } from '../start-and-volumes/machines.js';
import { requireStartOrder } from '../start-and-volumes/start-order.js';
import { ownedVolumes } from '../start-and-volumes/volume-owners.js';
import { optionSetsOf } from '../upgrades.js';
import { type ClusterParts, DockerCluster } from './cluster.js';
import { type CompanionImages, companionImages } from './companion-image.js';
import type { NodeSpec } from './containers/container-spec.js';
import { harnessContainer } from './containers/harness-container.js';
import { imagesOf, type SystemImages } from './containers/images.js';
import { LABEL_KEYS, labelsOf, thisProcessAsOwner } from './containers/labels.js';
import { removeRun } from './containers/leftovers.js';
import { createNetwork, GATEWAY_NAME } from './containers/network.js';
import { NodeContainer } from './containers/node-container.js';
import { publishedPortsOf } from './containers/published-ports.js';
import { removeAtExit } from './containers/remove-at-exit.js';
import { RunVolumes } from './containers/run-volumes.js';
import type { UnexpectedExit } from './containers/server-process.js';
import type { Engine } from './engine/engine.js';
import { settleAllOrThrow } from './engine/settle-all.js';
import { traitsOfEngine } from './engine/traits.js';
import { companionSpec, nodeSpec } from './node-spec.js';
import { OtherArchImage } from './other-arch-image.js';
import { serverTraitsOf } from './server.js';

/** Starts a cluster. If that fails, everything that was started is removed. */
export async function startCluster(engine: Engine, given: ClusterOptions): Promise<DockerCluster> {
  const options = resolveClusterOptions(given);
  const { system, signal, onProgress } = options;
  const companions = companionsOf(system, options.systemOptions);
  const machines = clusterMachines(serverTraitsOf(system), options.nodes, companions, system.mostNodes);
  requireStartOrder(machines);
  const addresses = fixedAddresses(machines, [GATEWAY_NAME]);
  const shared = ownedVolumes(machines);
  const imagesFor = (id?: NodeId) => imagesOf(engine, system, onProgress, optionSetsOf(options), id);
  const images = await imagesFor();
  const ownImages = new Map<NodeId, SystemImages>();
  for (const id of options.nodes) {
    if (serverTraitsOf(system, id).image !== serverTraitsOf(system).image) ownImages.set(id, await imagesFor(id));
  }
  const others: { id: string; companion: (typeof companions)[string]; images: CompanionImages }[] = [];
  for (const [id, companion] of Object.entries(companions)) {
    const images = await companionImages(engine, { system: system.name, id, companion }, onProgress);
    others.push({ id, companion, images });
  }
  const foreign = await OtherArchImage.find(engine, options, (id) => (ownImages.get(id) ?? images).server.tag);
  if (foreign) options.onNote(foreign.note);
  const keys = nodeTraitsOf(system).hosted?.keys ? new RunKeys(options.random.fork('keys'), options.nodes) : undefined;
  signal.throwIfAborted();
  const run = `assay-${crypto.randomUUID().slice(0, 8)}`;
  const publishedPorts = await publishedPortsOf(engine);
  const cancelRemovalAtExit = removeAtExit(engine, { [LABEL_KEYS.run]: run });
  let cluster: DockerCluster | undefined;
  try {
    onProgress(`starting ${machines.length} containers`);
    const container = (await harnessContainer(engine))?.Id;
    const owner = { ...thisProcessAsOwner(), ...(container !== undefined && { container }) };
    const labels = labelsOf(run, owner, new Date());
    const onUnexpectedExit = async (node: NodeContainer, end: UnexpectedExit) =>
      await cluster?.onUnexpectedExit(node, end);
    const specOf = (id: NodeId, systemOptions = options.systemOptions) =>
      nodeSpec(
        { ...options, systemOptions },
        { id, firstOptions: options.systemOptions, run, images: ownImages.get(id) ?? images, labels, keys },
      );
    const nodeSpecs = options.nodes.map((id) => specOf(id));
    const companionSpecs = others.map((other, index) => companionSpec(options, { ...other, index, run, labels }));
    const tools = [...nodeSpecs, ...companionSpecs].some(({ foreign }) => foreign);
    // Assay's own nodes have no assertions of that format.
    const onSdk = nodeTraitsOf(system).hosted ? undefined : options.onSdk;
    const volumes = new RunVolumes(engine, run, { tools, sdk: onSdk !== undefined, shared });
    await settleAllOrThrow([createNetwork(engine, { run, labels, addresses }, options), volumes.create(labels)]);
    const containerOf = (spec: Omit<NodeSpec, 'publishedPorts'>) => {
      const binds = volumes.of(spec.id, spec.foreign !== undefined);
      return [
        spec.id,
        new NodeContainer(
          engine,
          { ...spec, publishedPorts, binds, address: addresses?.get(spec.id) },
          onUnexpectedExit,
        ),
      ] as const;
    };
    const containers = new Map(nodeSpecs.map(containerOf));
    const companionContainers = new Map(companionSpecs.map(containerOf));
    const all = [...containers.values(), ...companionContainers.values()];
    const keeper = all[0] as NodeContainer;
    await settleAllOrThrow(all.map((machine) => machine.createSidecar(machine === keeper ? volumes.ofKeeper : [])));
    await volumes.openToAll(keeper.sidecar);
    if ((await traitsOfEngine(engine)).product === 'Podman') await writeHostNames(all);
    signal.throwIfAborted();
    const parts = {
      engine,
      run,
      containers,
      companions: others.map(({ id, companion: { command, isIdle } }) => ({
        container: companionContainers.get(id) as NodeContainer,
        hasCommand: command !== undefined && !isIdle,
      })),
      machines,
      keeper: keeper.sidecar,
      publishedPorts,
      keys,
      commandOf: specOf,
      ...(await aboutEngine(engine, images.server)),
    };
    cluster = new DockerCluster({ ...options, onSdk }, parts, cancelRemovalAtExit);
    await cluster.start();
    return cluster;
  } catch (error) {
    // Ignore cleanup errors, so that the user sees the original error. The next run removes any leftovers.
    await (cluster?.discard() ?? removeRun(engine, run)).catch(() => undefined);
    await publishedPorts.close();
    cancelRemovalAtExit();
    throw foreign?.explain(error) ?? error;
  }
}

/** Podman has a name server only if a package that it does not require is installed. A server shares its sidecar's file. */
async function writeHostNames(nodes: readonly NodeContainer[]): Promise<void> {
  const lines = nodes.map(({ address, hostNames }) => [address, ...hostNames].join(' '));
  const append = ['sh', '-c', 'printf "%s\\n" "$@" >>/etc/hosts', 'sh', ...lines];
  await Promise.all(nodes.map((node) => node.executeInNetwork(append)));
}

interface EngineInfo {
  readonly Driver: string;
  readonly NCPU: number;
  readonly SystemTime: string;
}

async function aboutEngine(
  engine: Engine,
  image: SystemImages['server'],
): Promise<Pick<ClusterParts, 'facts' | 'engineAheadMs'>> {
  const version = await engine.ask('report its version', (docker) => docker.version());
  const { product, platform } = await traitsOfEngine(engine);
  const askedMs = Date.now();
  const info = await engine.ask('describe itself', (docker) => docker.info() as Promise<EngineInfo>);
  const answeredMs = Date.now();
  const engineMs = Date.parse(info.SystemTime);
  const { Id: imageDigest } = await engine.ask('describe an image', (docker) => docker.getImage(image.tag).inspect());
  return {
    // If the engine's time lies between request and reply, assume that it shares the harness's clock: most engines run
    // on this machine.
    engineAheadMs: askedMs <= engineMs && engineMs <= answeredMs ? 0 : engineMs - (askedMs + answeredMs) / 2,
    facts: {
      engine: `${product} ${version.Version}, ${info.Driver}, ${info.NCPU} CPUs, ${platform}`,
      kernel: version.KernelVersion ?? 'unknown',
      image: `${image.tag} on ${image.base}`,
      imageDigest,
    },
  };
}
