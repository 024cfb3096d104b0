import { Random } from '../../../core/kernel/random.js';
import type { EpisodeSourcesDelta } from '../../../results/store/sources.js';
import { findPlugin } from '../../../run/catalogue/catalogue.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { singleFaults } from './combinations.js';
import { proposalsOf } from './episode-source.js';
import { Remembered } from './remembered.js';
import { sourcesFor } from './shares.js';

/** What the sources have for this cluster, so that the report can say what was never tried. */
export async function surveyOfSources(drawer: RunDrawer): Promise<EpisodeSourcesDelta[]> {
  const { target } = drawer;
  const cluster = await drawer.clusterOf(target.plain(0));
  const context = {
    ...cluster,
    drawer,
    seed: 0,
    random: new Random(0),
    leads: [],
    remembered: new Remembered(),
    tried: () => 0,
  };
  const parts: EpisodeSourcesDelta[] = [];
  for (const source of sourcesFor(target)) {
    const scenarios: string[] = [];
    for (const { name, schedule } of await proposalsOf(source, context))
      if (name && !scenarios.includes(name) && (await cluster.possible.firstOf([schedule]))) scenarios.push(name);
    for (const { name, run } of (await source.runs?.(context)) ?? []) if (name && run) scenarios.push(name);
    if (scenarios.length > 0) parts.push({ bySource: { [source.name]: { scenarios } } });
  }
  for (const { name, options } of await singleFaults(cluster.possible)) {
    const nemesis = findPlugin('nemesis', name, target.catalogue.nemeses);
    const [kind] = nemesis.needs(nemesis.options.parse(options));
    if (kind) parts.push({ faults: { [kind]: 0 } });
  }
  return parts;
}
