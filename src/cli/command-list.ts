import type { Command } from 'commander';
import type { Session } from './session.js';

/** What `assay --help` says about a command, and how to load the command itself. */
export interface ListedCommand {
  readonly name: string;
  /** What follows the name. */
  readonly usage: string;
  readonly description: string;
  load(): Promise<(program: Command, session: Session) => void>;
}

/**
 * The commands, in the order of the help. Each is loaded only when it is needed: `assay check` does not wait for the
 * code that starts containers, and the help waits for none.
 */
export const COMMANDS: readonly ListedCommand[] = [
  {
    name: 'run',
    usage: '[options] <system>',
    description: 'run a cluster under load and faults, and judge what happened',
    load: async () => (await import('./commands/run.js')).addRun,
  },
  {
    name: 'maelstrom',
    usage: '',
    description: "test a node in any language, with Maelstrom's own flags",
    load: async () => (await import('./commands/maelstrom.js')).addMaelstrom,
  },
  {
    name: 'certify',
    usage: '[options] [system]',
    description:
      'run a system many times with different workloads and faults, and give one verdict; writes JSON, HTML and JUnit',
    load: async () => (await import('./commands/certify.js')).addCertify,
  },
  {
    name: 'merge',
    usage: '[options] <folder...>',
    description: 'join the parts of a campaign that ran with --shard, and give one verdict',
    load: async () => (await import('./commands/merge.js')).addMerge,
  },
  {
    name: 'hunt',
    usage: '[options] <system>',
    description: 'search for bugs: many short runs, each with other options, clients and faults',
    load: async () => (await import('./commands/hunt.js')).addHunt,
  },
  {
    name: 'explore',
    usage: '[options] <system>',
    description: 'search for bugs that need exact timing: faults at single steps and messages of a small cluster',
    load: async () => (await import('./commands/explore.js')).addExplore,
  },
  {
    name: 'shrink',
    usage: '[options] <run>',
    description:
      'reduce a failed run (its id, its folder or latest) to a few faults and operations, and tell its story',
    load: async () => (await import('./commands/shrink.js')).addShrink,
  },
  {
    name: 'verify',
    usage: '[options] <certificate>',
    description: "check that a campaign's certificate and results were not changed, and judge the histories again",
    load: async () => (await import('./commands/verify.js')).addVerify,
  },
  {
    name: 'check',
    usage: '[options] <history...>',
    description:
      'check a recorded history: that of a run (its id, its folder or latest), or one in files, a folder or an archive of another tool; - reads standard input',
    load: async () => (await import('./commands/check.js')).addCheck,
  },
  {
    name: 'prove-fix',
    usage: '[options] [failed]',
    description:
      'after a fix: repeat a failed run or campaign with new seeds, until the failure is gone with 99 % confidence',
    load: async () => (await import('./commands/prove-fix.js')).addProveFix,
  },
  {
    name: 'replay',
    usage: '[options] <run>',
    description: 'repeat a run (its id, its folder or latest) with the same options and seed, or play a schedule file',
    load: async () => (await import('./commands/replay.js')).addReplay,
  },
  {
    name: 'report',
    usage: '[options] <run>',
    description: 'print the verdict of a run (its id, its folder or latest) and write its report again',
    load: async () => (await import('./commands/report.js')).addReport,
  },
  {
    name: 'serve',
    usage: '[options]',
    description: 'show results in the browser, at 127.0.0.1 only',
    load: async () => (await import('./commands/serve.js')).addServe,
  },
  {
    name: 'spec',
    usage: '',
    description: 'explore a formal specification, or check traces against it',
    load: async () => (await import('./commands/spec.js')).addSpec,
  },
  {
    name: 'list',
    usage: '[options]',
    description: 'show systems, workloads and nemeses with their options, and what each backend supports',
    load: async () => (await import('./commands/list.js')).addList,
  },
  {
    name: 'new',
    usage: '[options] <kind> <name>',
    description: 'write a plugin, a specification or a node here, ready to run and to change',
    load: async () => (await import('./commands/new.js')).addNew,
  },
  {
    name: 'build',
    usage: '',
    description: 'compile a server so that it runs in the simulator',
    load: async () => (await import('./commands/build.js')).addBuild,
  },
  {
    name: 'doctor',
    usage: '[options]',
    description: 'check this machine: Node, disk space, child processes, Docker engine, kernel features, base image',
    load: async () => (await import('./commands/doctor.js')).addDoctor,
  },
  {
    name: 'clean',
    usage: '[options]',
    description: 'remove Docker containers, networks and volumes that killed runs left behind, or old results',
    load: async () => (await import('./commands/clean.js')).addClean,
  },
];
