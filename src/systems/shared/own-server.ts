import { type ImageRecipe, type ServerImage, z } from 'assay/plugin';

/** The options with which a built-in system runs the user's server. For `--release` and upgrades, see releases.ts. */
export interface OwnServer {
  readonly image?: string | undefined;
  readonly bin?: string | undefined;
}

/**
 * The fields of {@link OwnServer}, for a schema that is then refined with {@link ONE_SERVER}.
 *
 * @param needs what the user's image must contain, and what `--bin` names
 */
export function ownServerOptions(needs: { readonly image: string; readonly bin: string }) {
  return {
    image: z
      .string()
      .min(1)
      .optional()
      .meta({ choosesProgram: true })
      .describe(`your own Docker image to test; it must have ${needs.image}`),
    bin: z
      .string()
      .min(1)
      .optional()
      .meta({ choosesProgram: true })
      .describe(`path to your own ${needs.bin}, built for Debian on the Docker host's architecture`),
  };
}

/** The arguments for `refine` that reject `--image` together with `--bin`. */
export const ONE_SERVER: [(options: OwnServer) => boolean, { path: string[]; message: string }] = [
  ({ image, bin }) => image === undefined || bin === undefined,
  { path: ['bin'], message: 'cannot be given together with --image, which has its own server' },
];

/**
 * The image of the user's server; undefined if the user named none. Adapters write the whole command line themselves, so the
 * entry point of an image is skipped.
 *
 * @param path where `bin` goes in the image
 * @param recipe what else that image needs. Its last command should fail if `bin` cannot run there.
 */
export function ownImage(options: unknown, path: string, recipe: ImageRecipe): ServerImage | undefined {
  const { image, bin } = (options ?? {}) as OwnServer;
  if (image !== undefined) return { name: image, skipsEntrypoint: true };
  return bin === undefined ? undefined : { ...recipe, copy: { [path]: bin } };
}
