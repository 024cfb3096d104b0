import type { Kernel } from '../../guest.js';
import type { Launch } from '../launch.js';
import type { Answer, Report } from '../wire/messages.js';
import { bytesOfText, textOf } from '../wire/texts.js';
import type { Wire } from '../wire/wire.js';
import { SEEN_CACHE, seenInCache } from './cache.js';
import { type Execution, type JavaCommand, javaCommandOf } from './command.js';
import { NodeView } from './node-view.js';

/** What gives a JVM code locations. */
export interface Probes {
  /** Tells these probes from all others. */
  readonly key: string;
  /** For every JVM that loads the copies, also the one that archives them. */
  readonly options: readonly string[];
  /** For every JVM that runs them. */
  readonly runOptions: readonly string[];
  /** Files and folders in the cache, by the path of the node that they cover. */
  readonly copies: Readonly<Record<string, string>>;
}

/** Prepares each JVM that one node's process or its children start. */
export class Jvms {
  private readonly view: NodeView;
  private probes: Probes | undefined;

  constructor(
    launch: Launch,
    kernel: Kernel,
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

  private probesFor(_command: JavaCommand): Probes | undefined {
    return undefined;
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
