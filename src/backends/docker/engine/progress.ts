/** One message of the progress stream that the engine sends for a pull or a build. */
export interface ProgressMessage {
  readonly id?: string;
  readonly stream?: string;
  readonly aux?: unknown;
  readonly errorDetail?: { readonly message?: string };
  /** Older than `errorDetail`; new engines leave it out. */
  readonly error?: string;
}

/**
 * Reads a progress stream to its end. The HTTP status cannot show a failure, because the engine sends it before the
 * work begins.
 *
 * @throws Error with the engine's reason, or if the stream breaks off
 */
export async function followProgress(
  stream: NodeJS.ReadableStream,
  onMessage: (message: ProgressMessage) => void = () => undefined,
): Promise<void> {
  let rest = '';
  let failure: string | undefined;
  const take = (line: string): void => {
    if (line.trim() === '') return;
    const message = JSON.parse(line) as ProgressMessage;
    const { errorDetail, error } = message;
    if (errorDetail || error) failure ??= errorDetail?.message || error || 'the engine gave no reason';
    else onMessage(message);
  };
  for await (const piece of stream.setEncoding('utf8')) {
    const lines = (rest + String(piece)).split('\n');
    rest = lines.pop() ?? '';
    lines.forEach(take);
  }
  take(rest);
  if (failure !== undefined) throw new Error(failure);
}
