import { loadCatalogue, type RunOptions, runOptions } from 'assay';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { FAULT_KINDS } from '../../src/core/ports/fault-kinds.js';
import { find } from '../../src/run/catalogue/catalogue.js';
import { supportedKinds, unsupportedFaults } from '../../src/run/plan/unsupported-faults.js';
import { campaign } from './seeds/campaign.js';

// Goal: every verdict is valid.

/** Workloads to skip, because they find real bugs of the packaged server: see src/systems/finds.md. */
const FINDS_BUGS: Readonly<Record<string, readonly string[]>> = { etcd: ['registry', 'watch'] };

/**
 * Looks for false alarms on real processes. Correct servers run in Docker under all nemeses that they support at the
 * same time, always with an uneven delay in the network. Prints every run that is not valid, including those in which a
 * server crashed by itself, and exits with 1 if there is any.
 *
 * `npm run bench -- docker-seeds [count] [first seed] [system,…] [seconds of each run]`
 */
export default async function dockerSeeds(args: readonly string[]): Promise<void> {
  const count = Number(args[0] ?? 20);
  const first = Number(args[1] ?? 1);
  const seconds = Number(args[3] ?? 60);
  const catalogue = await loadCatalogue(process.cwd());
  for (const name of (args[2] ?? 'etcd,raft').split(',')) {
    const system = find('system', name, catalogue.systems);
    const abilities = await dockerBackend.abilities(system, FAULT_KINDS);
    const nemeses = [...catalogue.nemeses.values()].flatMap((nemesis): RunOptions['nemeses'][number][] => {
      const isWhole = unsupportedFaults(nemesis, nemesis.options.parse({}), abilities).length === 0;
      if (isWhole) return [{ name: nemesis.name, options: {} }];
      // Give each supported kind of fault its own nemesis. A single nemesis picks kinds at random, and might skip one.
      return supportedKinds(nemesis, abilities).map((kind) => ({ name: nemesis.name, options: { kind } }));
    });
    const workloads = [...catalogue.workloads.values()].filter(
      (workload) =>
        workload.needs.every((f) => system.offers.includes(f)) && !FINDS_BUGS[name]?.includes(workload.name),
    );
    await campaign({
      count,
      first,
      seconds,
      every: 5,
      where: `${name} in Docker under ${nemeses.map((nemesis) => [nemesis.name, nemesis.options.kind].filter(Boolean).join(':kind=')).join(', ')}`,
      optionsOf: (seed) =>
        runOptions({
          system: name,
          backend: 'docker',
          nodes: system.defaultNodes,
          workload: workloads[seed % workloads.length]?.name ?? 'register',
          nemeses,
          timeLimitMs: seconds * 1000,
          seed,
        }),
    });
  }
}
