import { type Command, Help, Option } from 'commander';

interface Layout {
  /** The flags that most users need, in the order of the help. */
  readonly common?: readonly string[];
  /** Command lines, without `assay`. */
  readonly examples: readonly string[];
}

const LAYOUTS: Readonly<Record<string, Layout>> = {
  hunt: {
    common: ['budget', 'backend', 'nemesis', 'workload', 'nodes', 'fail-fast', 'seed'],
    examples: [
      'hunt raft --budget 10m --reads lease',
      'hunt raft --nemesis partition:shape=bridge,kill',
      'hunt maelstrom --bin ./raft.py --backend sim',
    ],
  },
  certify: {
    common: ['profile', 'backend', 'budget', 'nodes', 'fail-fast', 'seed'],
    examples: [
      'certify raft --profile standard --budget 30m',
      'certify raft --backend sim --seed 7 --shard 3/8',
      'certify maelstrom --bin ./gossip.py --workload broadcast',
      'certify --resume latest',
    ],
  },
  run: {
    common: ['backend', 'nodes', 'workload', 'nemesis', 'time-limit', 'seed'],
    examples: ['run raft --nodes 3 --time-limit 10s --nemesis partition,kill'],
  },
  explore: { common: ['faults', 'budget', 'nodes', 'fail-fast'], examples: ['explore raft --faults 1'] },
  maelstrom: { examples: ['maelstrom test -w lin-kv --bin ./raft.py --node-count 3'] },
  'maelstrom test': {
    common: ['bin', 'workload', 'node-count', 'time-limit', 'rate', 'nemesis'],
    examples: ['maelstrom test -w lin-kv --bin ./raft.py --nemesis partition'],
  },
  'maelstrom serve': { common: ['port'], examples: ['maelstrom serve --port 8080'] },
  replay: { common: ['times', 'backend', 'pack'], examples: ['replay latest', 'replay latest --pack bug.tar.gz'] },
  debug: {
    common: ['at', 'node', 'files', 'gdb', 'exec'],
    examples: ['debug latest', 'debug latest --at step:3 --gdb n1'],
  },
  shrink: { common: ['rule', 'budget'], examples: ['shrink latest --budget 2m'] },
  'prove-fix': {
    common: ['runs', 'budget'],
    examples: [
      'prove-fix latest              # after you rebuilt the program',
      'prove-fix latest --bin fixed  # compare with the old program',
      'prove-fix latest --runs 50    # measure the failure rate',
    ],
  },
  report: { common: ['around', 'junit'], examples: ['report latest --around 12.5s'] },
  serve: { common: ['port', 'results'], examples: ['serve --port 8000'] },
  check: { common: ['model', 'format', 'timeout'], examples: ['check history.edn', 'check latest --timeout 5m'] },
  spec: { examples: ['spec check raft --terms 2', 'spec trace latest'] },
  'spec check': {
    common: ['nodes', 'bound', 'timeout', 'workers', 'symmetry'],
    examples: ['spec check raft --terms 2', 'spec check specs/paxos.ts --bound ballots=2'],
  },
  'spec simulate': {
    common: ['nodes', 'bound', 'walks', 'steps', 'seed'],
    examples: ['spec simulate raft --nodes 5 --walks 200'],
  },
  'spec trace': {
    common: ['spec', 'nodes'],
    examples: ['spec trace latest', 'spec trace trace.ndjson --spec Paxos.tla'],
  },
  verify: {
    common: ['public-key', 'depth'],
    examples: ['certify raft --backend sim --sign-key key.pem', 'verify latest --public-key key.pub'],
  },
  merge: {
    common: ['results', 'bugs'],
    examples: [
      'hunt raft --seed 7 --shard 1/2 --results part-1',
      'hunt raft --seed 7 --shard 2/2 --results part-2',
      'merge part-1 part-2',
    ],
  },
  docs: { examples: ['docs', 'docs linearizability'] },
  'new': {
    common: ['bin', 'compose', 'language'],
    examples: ['new system my-store --bin ./server', 'new nemesis flaky-leader'],
  },
  build: { examples: ['build go ./cmd/server'] },
  'build go': { common: ['out'], examples: ['build go ./cmd/server --out server.wasm'] },
  list: { common: ['verbose'], examples: ['list', 'list nemeses'] },
  doctor: { common: ['backend', 'nodes'], examples: ['doctor', 'doctor etcd --backend sim'] },
  clean: { common: ['results', 'keep', 'images'], examples: ['clean', 'clean --results --keep 20'] },
};

/** Makes the help of a command and of its subcommands begin with the common flags, and adds examples. */
export function layOutHelp(command: Command, path = command.name()): void {
  for (const each of command.commands) layOutHelp(each, `${path} ${each.name()}`);
  const { common, examples } = LAYOUTS[path] ?? {};
  if (common) command.createHelp = () => Object.assign(new CommonFirst(common), command.configureHelp());
  if (examples) command.addHelpText('after', ['\nExamples:', ...examples].join('\n  npx --no assay '));
}

class CommonFirst extends Help {
  constructor(private readonly common: readonly string[]) {
    super();
  }

  override groupItems<T extends Command | Option>(
    all: T[],
    visible: T[],
    groupOf: (item: T) => string,
  ): Map<string, T[]> {
    // A system's option may have the name of a common flag, but is not among `all`.
    const first = this.common.flatMap((name) =>
      all.filter((each) => each instanceof Option && each.name() === name && visible.includes(each)),
    );
    const rest = visible.filter((each) => !first.includes(each));
    const groups = super.groupItems(rest, rest, (each) => groupOf(each).replace(/^Options:$/, 'Other options:'));
    return new Map([['Common options:', first], ...groups]);
  }
}
