import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Companions } from '../../core/contracts/adapter/companions.js';
import type { ImageRecipe, ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { MachineId } from '../../core/ports/programs.js';
import { localPath } from '../../core/reading/local-path.js';
import { shellQuoted } from './containers/helpers.js';
import { ensureImage, type SystemImages, serverImageOf } from './containers/images.js';
import type { Engine } from './engine/engine.js';

type Companion = Companions[MachineId];

/** Fails with a line "missing: …" unless the program in `$1` can start. */
const CHECK = String.raw`lacks() { echo "missing: $*"; exit 1; }
path=$(command -v "$1") || lacks "$1"
case $(head -c 4 "$path" | tr -d '\0') in
  '#!'*)
    set -- $(head -n 1 "$path" | cut -c 3-)
    case $1 in */env) shift; [ "$1" != -S ] || shift ;; esac
    command -v "$1" >/dev/null || lacks "its interpreter $1" ;;
  ?ELF)
    absent=$(ldd "$path" 2>&1 | sed -n "s/^\s*\(\S*\) => not found/\1/p; s/.*version .\(\S*\). not found.*/\1/p" | sort -u)
    [ -z "$absent" ] || lacks $absent ;;
  *) lacks "a way to run it, because it is no Linux executable and does not begin with #!" ;;
esac`;

export interface CompanionImages extends SystemImages {
  readonly described: ServerImage;
  /** The path or the command that takes the place of the first word of its command, if it runs its `program`. */
  readonly program: string | undefined;
}

/**
 * A companion's images. If it names no image, or only Debian's packages, its `program` is copied to Assay's base image.
 *
 * @throws AssayError `unsupported` if that program cannot start there
 */
export async function companionImages(
  engine: Engine,
  { system, id, companion }: { system: string; id: MachineId; companion: Companion },
  onProgress: (text: string) => void,
): Promise<CompanionImages> {
  const { image = {}, program: given } = companion;
  const isBare = Object.keys(image).every((field) => field === 'packages');
  const { recipe, program } = isBare && given !== undefined ? withProgram(image as ImageRecipe, given) : {};
  const described = recipe ?? image;
  // An image's name allows less than a companion's.
  const name = [system, ...(id.toLowerCase().match(/[a-z\d]+/g) ?? [])].join('-');
  try {
    const server = await serverImageOf(engine, name, described, onProgress);
    return { server, sidecar: await ensureImage(engine, 'tools', onProgress), described, program };
  } catch (error) {
    const [, missing] = (program && error instanceof AssayError && /^missing: (.*)$/m.exec(error.message)) || [];
    if (!missing) throw error;
    throw new AssayError(
      'unsupported',
      `In Docker, ${id} runs ${given} in Assay's base image, which lacks ${missing}`,
      "Give that machine an `image` that has the program. An `image` can also list Debian packages: { packages: ['python3'] }. Or try --backend sim.",
      { cause: error },
    );
  }
}

function withProgram(image: ImageRecipe, given: string | URL): { recipe?: ImageRecipe; program?: string } {
  const path = localPath(given);
  const isCommand = !String(given).includes('/') && !(existsSync(path) && statSync(path).isFile());
  const program = isCommand ? String(given) : `/usr/local/bin/${basename(path)}`;
  const copy = isCommand ? {} : { [program]: path };
  return { recipe: { ...image, copy, run: [`set -- ${shellQuoted(program)}\n${CHECK}`] }, program };
}
