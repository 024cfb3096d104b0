const FRAMES_SHOWN = 16;

/** Formats stacks with only the guest's own frames. Ours would name folders of the machine, and Node's differ by version. */
export function stackFormatter(folder: string): (error: Error, frames: NodeJS.CallSite[]) => string {
  const isOwn = (frame: NodeJS.CallSite) => frame.getFileName()?.replace('file://', '').startsWith(`${folder}/`);
  return (error, frames) =>
    [Error.prototype.toString.call(error), ...frames.filter(isOwn).map((frame) => `    at ${frame}`)].join('\n');
}

export function framesOf(thrown: unknown): string[] {
  const stack = thrown instanceof Error ? String(thrown.stack) : '';
  return stack
    .split('\n')
    .filter((line) => line.startsWith('    at '))
    .slice(0, FRAMES_SHOWN);
}
