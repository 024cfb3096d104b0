import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../backends/package-files.js';
import type { NewFile } from '../write-new-files.js';

interface Template {
  /** The node's source, in `nodes/LANGUAGE/`. */
  readonly source: string;
  /** Further files there. */
  readonly others?: readonly string[];
  /** The command that makes an executable of this name. Without one, the source is executable. */
  readonly build?: (name: string) => string;
  /** What the source calls the list of all nodes. */
  readonly nodeIds: string;
}

const TEMPLATES = {
  python: { source: 'main.py', nodeIds: 'node_ids' },
  go: { source: 'main.go', others: ['go.mod'], build: (name) => `go build -o ${name} .`, nodeIds: 'nodeIDs' },
  // With this extension it is a module, whatever `type` a package.json above it has.
  javascript: { source: 'main.mjs', nodeIds: 'nodeIds' },
} as const satisfies Record<string, Template>;

type Language = keyof typeof TEMPLATES;
export const LANGUAGES = Object.keys(TEMPLATES) as Language[];

/** What the templates have in the place of the node's name. */
const PLACEHOLDER = 'first-node';

/** The files of a first node, in the folder `name`, and the shell command that tests it from the folder above. */
export function starterNodeFiles(name: string, language: Language): { files: NewFile[]; tryIt: string } {
  const template: Template = TEMPLATES[language];
  const { source, others = [], build } = template;
  const copies = [source, ...others].map((file) => ({
    path: join(name, file),
    text: readFileSync(join(packageFolder(), 'src/cli/templates/nodes', language, file), 'utf8').replaceAll(
      PLACEHOLDER,
      name,
    ),
    executable: !build,
  }));
  const test = testCommand(`${name}/${build ? name : source}`, 1);
  return {
    files: [...copies, { path: join(name, 'README.md'), text: readme(name, template) }],
    tryIt: build ? `(cd ${name} && ${build(name)}) && ${test}` : test,
  };
}

function testCommand(bin: string, nodes: number, seconds = 5): string {
  return `npx --no assay maelstrom test -w lin-kv --bin ${bin} --node-count ${nodes} --concurrency 2n --rate 100 --time-limit ${seconds}`;
}

function readme(name: string, { source, build, nodeIds }: Template): string {
  const bin = `./${build ? name : source}`;
  const shell = (command: string) => ['```sh', ...(build ? [build(name)] : []), command, '```'].join('\n');
  return `# ${name}

\`${source}\` is a key-value store that speaks Maelstrom's protocol: it reads messages from stdin and writes messages to stdout,
one JSON object on each line. Assay starts a process for each node and carries their messages. Run the commands in this folder.

## One node passes

${shell(testCommand(bin, 1))}

The verdict is _valid_, with exit code 0.

## Three nodes fail

${shell(testCommand(bin, 3))}

The verdict is _invalid_, with exit code 1. Each node has its own values, so a client of one node does not see what a client of
another wrote. The output lists the operations that prove this, and names a report with a timeline and the nodes' logs.

## Next step: one node decides

Let only the first node of \`${nodeIds}\` call \`apply\`. In \`receive\`, every other node

1. sends a client's request on to the first node, and remembers the client and its \`msg_id\` under the new \`msg_id\`;
2. finds them again by the answer's \`in_reply_to\`, and sends the answer to the client, in reply to the client's \`msg_id\`.

Three nodes then pass. Now cut the network, and kill the nodes:

${shell(`${testCommand(bin, 3, 30)} --nemesis partition,kill:target=all`)}

The report shows that a node which is cut off from the first one serves nobody. And the run is invalid, because the first node
forgets every value when it is killed. A node's working folder survives a kill: write each change there before you answer.

## After that: Raft

With [Raft](https://raft.github.io), the nodes elect the one that decides, so a majority serves without the first one.
If your messages have the field names of [Maelstrom's tutorial](https://github.com/jepsen-io/maelstrom/tree/main/doc/06-raft),
Assay also checks them against Raft's rules. Then search for bugs that need delayed, lost or reordered messages:

${shell(`npx --no assay hunt maelstrom --bin ${bin} --budget 10m`)}
`;
}
