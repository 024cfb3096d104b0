import { host } from '../../archive/host.js';
import { reportUse } from '../../archive/launches.js';
import type { Kernel } from '../../guest.js';
import type { Build } from '../build.js';
import type { Launch } from '../launch.js';
import type { Answer, Report } from '../wire/messages.js';
import { bytesOfText, textOf } from '../wire/texts.js';
import type { Wire } from '../wire/wire.js';
import { SEEN_CACHE, seenInCache } from './cache.js';
import { codeFilesOf } from './code-files.js';
import { type Execution, type JavaCommand, javaCommandOf } from './command.js';
import { NodeView } from './node-view.js';
import { type Probes, probesOf } from './probes.js';

/** Prepares each JVM that one node's process or its children start. */
export class Jvms {
  private readonly view: NodeView;
  private probes: Probes | undefined;

  constructor(
    private readonly build: Build,
    private readonly launch: Launch,
    private readonly kernel: Kernel,
    private readonly wire: Wire,
  ) {
    this.view = new NodeView(launch, kernel.files);
  }

  prepare(report: Report<'jvm'>): Answer {
    const command = javaCommandOf(executionOf(report), this.view);
    // The launcher may execute itself again, and a program may pass its options on.
    if (!command || command.options.some((option) => option.includes(`${SEEN_CACHE}/`))) return {};
    // All processes of a node see the same files, so the copies stay while a JVM may use them.
    if (report.isAlone) this.cover(this.probesFor(command));
    const options = [...(this.probes?.options ?? []), ...(this.probes?.runOptions ?? [])];
    return { bytes: bytesOfText(options.map((option) => `${option}\0`).join('')) };
  }

  /** They do not depend on whether this run looks at functions, or else looking would change its events. */
  private probesFor(command: JavaCommand): Probes | undefined {
    const { packages, sight } = this.kernel;
    if (packages?.length === 0) return undefined;
    const { files, limits } = codeFilesOf(command, this.view);
    for (const limit of limits) sight?.run.limits.add(limit);
    // A packed run needs even the files that the JVM never opens, to get the same probes.
    for (const { path } of files) {
      if (host.observer)
        reportUse(host.observer, this.launch, { named: path, real: path, isOwn: false, isRead: true, isListed: false });
    }
    const mainClass = command.mainClass?.replace(/.*\//, '');
    return files.length > 0 ? probesOf(files, { mainClass, packages }, this.build.probes) : undefined;
  }

  private cover(probes: Probes | undefined): void {
    if (probes?.key === this.probes?.key) return;
    for (const path of Object.keys(this.probes?.copies ?? {}).reverse()) this.wire.send('cover', { path });
    for (const [path, copy] of Object.entries(probes?.copies ?? {}))
      this.wire.send('cover', { path, source: seenInCache(copy) });
    this.probes = probes;
  }
}

function executionOf({ program, folder, args, variables }: Report<'jvm'>): Execution {
  const textsOf = (bytes: Uint8Array): string[] => textOf(Buffer.from(bytes)).split('\0').slice(0, -1);
  const env = Object.fromEntries(textsOf(variables).map((pair) => pair.split(/=(.*)/s)));
  return { program, folder, args: textsOf(args).slice(1), env };
}
