/** The version of the engine's API that Assay is written for. Docker 29 accepts no older one. */
const WANTED = '1.44';

/** The engine's supported API version that is closest to Assay's, in the form used in paths: `v1.41`. */
export function apiVersionFor({ ApiVersion, MinAPIVersion }: { ApiVersion?: string; MinAPIVersion?: string }): string {
  const isBefore = (left: string, right: string) => left.localeCompare(right, 'en', { numeric: true }) < 0;
  if (ApiVersion && isBefore(ApiVersion, WANTED)) return `v${ApiVersion}`;
  return `v${MinAPIVersion && isBefore(WANTED, MinAPIVersion) ? MinAPIVersion : WANTED}`;
}
