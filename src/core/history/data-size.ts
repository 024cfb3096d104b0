/**
 * The placeholder that a trace stores instead of a snapshot's data: "604 characters". It is idempotent, because a trace
 * from Docker is written twice: by the node, and then by the harness.
 */
export function sizePlaceholder(data: string): string {
  return `${sizeOfData(data)} characters`;
}

/** The number of characters of a snapshot's data, whether the trace has the data or only its size. */
export function sizeOfData(data: string): number {
  const written = /^(\d+) characters$/.exec(data);
  return written ? Number(written[1]) : data.length;
}
