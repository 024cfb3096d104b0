import { Inspector } from '../../../guests/linux/inspect/inspector.js';
import { liveProcessesOf } from '../../../guests/linux/inspect/programs.js';
import { StackReader, type StackSelection } from '../../../guests/linux/inspect/stacks/reader.js';
import { describeStacks } from '../../../guests/linux/inspect/stacks/text.js';
import { type DebugTool, linuxProcessOf, type ReplayedCluster, type StoppedReplay } from './debug-tool.js';
import { inspectedNodes } from './inspected-nodes.js';
import type { NonLinuxHint } from './non-linux-nodes.js';

export interface StacksOptions extends StackSelection {
  readonly node: string | undefined;
  readonly others: NonLinuxHint | undefined;
}

/** `--stacks`: prints where the threads of the nodes stand. */
export function stacksTool(options: StacksOptions, print: (line: string) => void): DebugTool {
  return {
    atMoment(stop, replay) {
      const { others } = options;
      for (const line of lastWordsOf(stop, replay)) print(line);
      if (others)
        return print(`Only Linux programs have stacks to print, and these nodes are ${others.kind}.\n${others.wayOut}`);
      const { inspectors, notes } = inspectedNodes(replay, options.node);
      const reader = new StackReader(options);
      const isAbout = (node: string): number => Number(stop.nodes.includes(node));
      const found = [...inspectors]
        .sort(([left], [right]) => isAbout(right) - isAbout(left))
        .map(([node, inspector]) => ({ node, ...reader.read(inspector) }));
      const stacks = found.flatMap(({ node, stacks }) => stacks.map((stack) => ({ ...stack, node })));
      const allNotes = new Set([...notes, ...found.flatMap((each) => each.notes)]);
      for (const line of ['', ...describeStacks(stacks, options.all), ...allNotes]) print(line);
    },
  };
}

/** A runtime such as Python's has left the faulty function when it tells of an exception. Only its log has that stack. */
function lastWordsOf({ crash }: StoppedReplay, replay: ReplayedCluster): string[] {
  if (!crash || crash.log.length === 0) return [];
  const native = linuxProcessOf(replay.node(crash.node, '--node'));
  if (native && liveProcessesOf(new Inspector(native)).every(({ language }) => language === undefined)) return [];
  return ['', `The log of ${crash.node} as it crashed:`, ...crash.log.map((line) => `    ${line}`)];
}
