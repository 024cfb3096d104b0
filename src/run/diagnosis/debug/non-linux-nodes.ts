import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import type { Program } from '../../../core/contracts/program.js';
import type { System } from '../../../core/contracts/system.js';
import { shellQuote } from '../../../core/kernel/quote.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { programOf } from '../../../guests/hosting/programs.js';
import { isForLinux, nonLinuxKindOf } from '../../../guests/load.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, findSystem } from '../../catalogue/catalogue.js';
import { parseOptions } from '../../catalogue/parse-options.js';
import { flagName } from '../../record/replay-command.js';

/** Nodes that are not Linux programs, and so have no threads, functions or shell to look at. */
export interface NonLinuxHint {
  /** Continues "these nodes are". */
  readonly kind: string;
  /** How to stop in their code all the same. */
  readonly wayOut: string;
}

const INSPECT = "Use --inspect to open Node's inspector, where you can set breakpoints.";

interface Debugged {
  /** As the user has named it. */
  readonly run: string;
  /** Those that replace options of the system. */
  readonly flags: readonly string[];
  readonly options: RunOptions;
  readonly catalogue: Catalogue;
}

/** Undefined if the run's nodes are Linux programs. It builds and starts nothing. */
export function nonLinuxNodesOf(debugged: Debugged): NonLinuxHint | undefined {
  const { options, catalogue } = debugged;
  const system = findSystem(options, catalogue);
  const { hosted, image } = nodeTraitsOf(system);
  if (image) return undefined;
  if (hosted) return { kind: "TypeScript in Assay's own process", wayOut: INSPECT };
  const parsed = parseOptions(`system ${system.name}`, system.options, options.systemOptions);
  const program = programOf(system, parsed);
  const way = nonLinuxKindOf(program);
  if (!way) return undefined;
  const { kind, isJavaScript } = way;
  if (isJavaScript) return { kind, wayOut: INSPECT };
  const flag = flagForLinux(system, parsed);
  if (flag) return { kind, wayOut: withFlag(flag, debugged) };
  return { kind, wayOut: `${howToGetLinux(program)}, and hunt again. Until then, --files and --pcap work.` };
}

function howToGetLinux(program: Program): string {
  if (program.lockStep) return 'Run the program without lock-step';
  if (isForLinux({ ...program, native: true })) return "Give the adapter's program `native: true`";
  return 'Build the program for Linux';
}

/** The system's own flag that makes its nodes Linux programs, whatever the adapter calls it. */
function flagForLinux(system: System, parsed: Readonly<Record<string, unknown>>): string | undefined {
  const name = Object.keys(parsed).find(
    (each) =>
      parsed[each] === false && tryOrUndefined(() => isForLinux(programOf(system, { ...parsed, [each]: true }))),
  );
  return name && `--${flagName(name)}`;
}

/** Another build has other timing, so a seed gives another run. Only a schedule aims its faults at the same events. */
function withFlag(flag: string, { run, flags, options }: Debugged): string {
  const replay = (name: string) => `\`assay replay ${[shellQuote(name), ...flags, flag].join(' ')}\``;
  const steps = options.schedule
    ? `Try ${replay(run)}.`
    : `The same seed then gives different events, so try \`assay shrink ${shellQuote(run)}\` and ${replay('latest')}.`;
  return [
    `With ${flag} the nodes run as Linux programs, but their timing differs.`,
    steps,
    `If the failure comes back, debug that new run. If not, hunt again with ${flag}.`,
  ].join('\n');
}
