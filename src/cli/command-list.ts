import type { Command } from 'commander';
import type { Session } from './session.js';

const GROUPS = {
  test: 'Test a system:',
  failure: 'Understand a failure:',
  files: 'Check recorded results:',
  setUp: 'Set up:',
} as const;

/** What `assay --help` says about a command, and how to load the command itself. */
export interface ListedCommand {
  readonly name: string;
  /** The heading under which the help lists it. */
  readonly group: (typeof GROUPS)[keyof typeof GROUPS];
  /** One short line for that list. */
  readonly summary: string;
  /** What the command's own help says. */
  readonly description: string;
  load(): Promise<(program: Command, session: Session) => void>;
}

/**
 * The commands, in the order of the help. Each is loaded lazily: `assay check` does not load the code that starts
 * containers, and the help loads no command.
 */
export const COMMANDS: readonly ListedCommand[] = [
  {
    name: 'hunt',
    group: GROUPS.test,
    summary: 'search for bugs with many short, random runs',
    description: 'search for bugs: many short runs, each with different options, clients and faults',
    load: async () => (await import('./commands/hunt.js')).addHuntCommand,
  },
  {
    name: 'certify',
    group: GROUPS.test,
    summary: 'run many workloads and faults, and write a certificate',
    description:
      'run a system many times with different workloads and faults, and give one verdict; writes JSON, HTML and JUnit',
    load: async () => (await import('./commands/certify.js')).addCertifyCommand,
  },
  {
    name: 'run',
    group: GROUPS.test,
    summary: 'run once, with the load and faults you choose',
    description: 'run a cluster under load and faults, and check the results',
    load: async () => (await import('./commands/run.js')).addRunCommand,
  },
  {
    name: 'explore',
    group: GROUPS.test,
    summary: 'search for bugs that need exact timing',
    description:
      'search for bugs that need exact timing: inject faults at individual steps and messages in a small cluster',
    load: async () => (await import('./commands/explore.js')).addExploreCommand,
  },
  {
    name: 'maelstrom',
    group: GROUPS.test,
    summary: "test a Maelstrom node, with Maelstrom's flags",
    description: "test a node in any language, with Maelstrom's own flags",
    load: async () => (await import('./commands/maelstrom.js')).addMaelstromCommand,
  },
  {
    name: 'replay',
    group: GROUPS.failure,
    summary: 'repeat a run, a schedule file or a folder of bugs',
    description:
      'repeat a run (its id, its folder or latest) with the same options and seed; also replays a schedule file, or a folder of bugs that --bugs wrote',
    load: async () => (await import('./commands/replay.js')).addReplayCommand,
  },
  {
    name: 'debug',
    group: GROUPS.failure,
    summary: 'stop a replay at a chosen time, and inspect the nodes',
    description:
      'replay a simulated run or a schedule file up to its violation or a chosen time, and inspect the nodes',
    load: async () => (await import('./commands/debug.js')).addDebugCommand,
  },
  {
    name: 'shrink',
    group: GROUPS.failure,
    summary: 'reduce a failed run to a few faults and operations',
    description:
      'reduce a failed run (its id, its folder or latest) to a few faults and operations, and print them step by step',
    load: async () => (await import('./commands/shrink.js')).addShrinkCommand,
  },
  {
    name: 'prove-fix',
    group: GROUPS.failure,
    summary: 'after a fix, show that the failure is gone',
    description:
      'after a fix: repeat a failed schedule, run or campaign with different timings or new seeds, until a tenth of each failure rate is ruled out',
    load: async () => (await import('./commands/prove-fix.js')).addProveFixCommand,
  },
  {
    name: 'report',
    group: GROUPS.failure,
    summary: "print a run's verdict, and write its report again",
    description: 'print the verdict of a run (its id, its folder or latest) and write its report again',
    load: async () => (await import('./commands/report.js')).addReportCommand,
  },
  {
    name: 'serve',
    group: GROUPS.failure,
    summary: 'show results in the browser, at 127.0.0.1 only',
    description: 'show results in the browser, at 127.0.0.1 only',
    load: async () => (await import('./commands/serve.js')).addServeCommand,
  },
  {
    name: 'check',
    group: GROUPS.files,
    summary: 'check a history that Assay or another tool recorded',
    description:
      'check a recorded history. Name a run (its id, its folder or latest), or the files, folder or archive that another tool wrote. Use - for standard input',
    load: async () => (await import('./commands/check.js')).addCheckCommand,
  },
  {
    name: 'spec',
    group: GROUPS.files,
    summary: 'explore a specification, or check traces against it',
    description: 'explore a formal specification, or check traces against it',
    load: async () => (await import('./commands/spec.js')).addSpecCommand,
  },
  {
    name: 'verify',
    group: GROUPS.files,
    summary: 'check that a certificate and its results are unchanged',
    description: "check that a campaign's certificate and results were not changed, and check the histories again",
    load: async () => (await import('./commands/verify.js')).addVerifyCommand,
  },
  {
    name: 'merge',
    group: GROUPS.files,
    summary: 'join the shards of a campaign',
    description: 'join the parts of a campaign that ran with --shard, and give one verdict',
    load: async () => (await import('./commands/merge.js')).addMergeCommand,
  },
  {
    name: 'docs',
    group: GROUPS.failure,
    summary: 'print the manual, or explain a check, a rule or a word',
    description: 'print a chapter of the manual, or explain a check, a rule or a word',
    load: async () => (await import('./commands/docs.js')).addDocsCommand,
  },
  {
    name: 'new',
    group: GROUPS.setUp,
    summary: 'write an adapter, a plugin, a specification, a node or a client',
    description: 'create a working adapter, plugin, specification, node or client in the current folder',
    load: async () => (await import('./commands/new.js')).addNewCommand,
  },
  {
    name: 'build',
    group: GROUPS.setUp,
    summary: 'compile a server for the simulator',
    description: 'compile a server so that it runs in the simulator',
    load: async () => (await import('./commands/build.js')).addBuildCommand,
  },
  {
    name: 'list',
    group: GROUPS.setUp,
    summary: 'show systems, workloads, nemeses, scenarios and backends',
    description: 'name the systems, workloads, nemeses, scenarios and backends, or describe all of one kind',
    load: async () => (await import('./commands/list.js')).addListCommand,
  },
  {
    name: 'doctor',
    group: GROUPS.setUp,
    summary: 'check this machine, or try an adapter',
    description:
      "check this machine: Node, disk space, child processes, Docker engine, kernel features, base image; or try a system's adapter step by step",
    load: async () => (await import('./commands/doctor.js')).addDoctorCommand,
  },
  {
    name: 'clean',
    group: GROUPS.setUp,
    summary: 'remove leftover containers, or old results',
    description: 'remove Docker containers, networks and volumes that killed runs left behind, or old results',
    load: async () => (await import('./commands/clean.js')).addCleanCommand,
  },
];
