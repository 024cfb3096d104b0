/**
 * Like `Promise.all`, but it fails only when all have ended. Otherwise a request could create something after the
 * cleanup has looked: a container, and with it a volume that has no labels.
 */
export async function settleAllOrThrow(requests: readonly unknown[]): Promise<void> {
  await Promise.allSettled(requests);
  await Promise.all(requests);
}
