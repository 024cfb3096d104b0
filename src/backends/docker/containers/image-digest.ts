import { createHash } from 'node:crypto';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';

/** What the engine says about an image. */
interface Inspected {
  readonly Id: string;
  readonly RootFS?: { readonly Layers?: readonly string[] | undefined };
  readonly Config?: object | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly GraphDriver?: { readonly Name?: string } | null;
  /** Only containerd's image store has it, from Docker 28 on. */
  readonly Descriptor?: object | undefined;
}

/**
 * A hash of the image's layers and configuration, in hexadecimal digits. In Docker's classic store and in Podman, the id is
 * that. In containerd's store, the default since Docker 29, the id also covers an attestation with the time of the build.
 */
export function digestOfImage({ Id, RootFS, Config, RepoDigests, GraphDriver, Descriptor }: Inspected): string {
  const isOfContainerd =
    Descriptor !== undefined ||
    (GraphDriver?.Name ?? 'overlayfs') === 'overlayfs' ||
    RepoDigests?.some((name) => name.endsWith(`@${Id}`));
  if (!isOfContainerd) return Id.replace(/^.*:/, '');
  // Engines differ in whether they send the fields that are not set.
  const settings = Object.entries(Config ?? {}).filter(([, value]) => Boolean(value));
  return createHash('sha256')
    .update(canonicalJson([RootFS?.Layers ?? [], Object.fromEntries(settings)]))
    .digest('hex');
}
