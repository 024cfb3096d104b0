import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../backends/package-files.js';
import type { NewFile } from '../write-new-files.js';

interface Template {
  /** The files in `clients/LANGUAGE/`. The user changes the first. */
  readonly files: readonly string[];
  /** The shell command that builds it, in its folder. Without one, the source is executable. */
  readonly build?: string;
  /** The fields of the adapter's `client`: `image` is for Docker. */
  readonly fields: (name: string) => readonly string[];
}

const inFolder = (name: string, file: string): string => `new URL('../${name}/${file}', import.meta.url)`;

const TEMPLATES = {
  python: {
    files: ['main.py'],
    fields: (name) => [`program: ${inFolder(name, 'main.py')}`, "image: { packages: ['python3'] }"],
  },
  go: {
    files: ['main.go', 'go.mod'],
    build: 'CGO_ENABLED=0 GOOS=linux go build -o client .',
    fields: (name) => [`program: ${inFolder(name, 'client')}`],
  },
  java: {
    files: ['Client.java', 'Main.java'],
    build: 'javac --release 17 -d classes *.java',
    fields(name) {
      const path = `decodeURI(${inFolder(name, 'classes')}.pathname)`;
      // Java's package needs a folder for manuals, which small images lack.
      const install =
        'mkdir -p /usr/share/man/man1 && apt-get update -q && apt-get install -q -y --no-install-recommends default-jre-headless';
      return [
        "program: 'java'",
        `command: ['java', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', \`/classes:\${${path}}\`, 'Main']`,
        `image: { run: ['${install}'], copy: { '/classes': ${inFolder(name, 'classes')} } }`,
      ];
    },
  },
  rust: {
    files: ['src/main.rs', 'Cargo.toml'],
    build: 'cargo build --release --target-dir target',
    fields: (name) => [`program: ${inFolder(name, 'target/release/client')}`],
  },
} as const satisfies Record<string, Template>;

type Language = keyof typeof TEMPLATES;
export const CLIENT_LANGUAGES = Object.keys(TEMPLATES) as Language[];

const ANSWERS = "    // answers: ['status', 'changeMembership', 'transferLeadership'],";

/** What the templates have in the place of the client's name. */
const PLACEHOLDER = 'first-client';

/** The files of a client program in the folder `name`, the command that builds it, and its field in an adapter. */
export function starterClientFiles(
  name: string,
  language: Language,
): { files: NewFile[]; build?: string; field: string } {
  const { files, build, fields }: Template = TEMPLATES[language];
  const folder = join(packageFolder(), 'src/cli/templates/clients', language);
  return {
    files: files.map((file) => ({
      path: join(name, file),
      text: readFileSync(join(folder, file), 'utf8').replaceAll(PLACEHOLDER, name),
      executable: !build,
    })),
    ...(build && { build: `(cd ${name} && ${build})` }),
    field: ['  client: {', ...fields(name).map((line) => `    ${line},`), ANSWERS, '  },'].join('\n'),
  };
}
