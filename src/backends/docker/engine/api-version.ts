/** The version of the engine's API that Assay is written for. Docker 29 accepts no older one. */
const WANTED = '1.44';

/** The version nearest to Assay's that an engine speaks, as in a path: `v1.41`. */
export function apiVersionFor({ ApiVersion, MinAPIVersion }: { ApiVersion?: string; MinAPIVersion?: string }): string {
  const isBefore = (left: string, right: string) => left.localeCompare(right, 'en', { numeric: true }) < 0;
  if (ApiVersion && isBefore(ApiVersion, WANTED)) return `v${ApiVersion}`;
  return `v${MinAPIVersion && isBefore(WANTED, MinAPIVersion) ? MinAPIVersion : WANTED}`;
}
