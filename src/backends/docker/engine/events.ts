import { z } from 'zod';
import { LABEL_KEYS } from '../containers/labels.js';
import type { Engine } from './engine.js';

const eventSchema = z.object({
  Action: z.string(),
  Actor: z.object({ Attributes: z.record(z.string(), z.string()) }),
});

interface Watcher {
  /** Called when a container of the run has ended. It may already run again. */
  readonly onExit: (container: string, exitCode: string) => void;
  /** Called when the stream of events ends although nobody stopped it: the connection to the engine is lost. */
  readonly onLost: (detail: string) => void;
}

/**
 * Follows the engine's events for one run. The end of the stream also shows at once that the engine is gone.
 *
 * @returns a function that stops watching
 */
export async function watchEvents(engine: Engine, run: string, { onExit, onLost }: Watcher): Promise<() => void> {
  const abort = new AbortController();
  const stream = await engine.ask('send its events', (docker) =>
    docker.getEvents({
      filters: { type: ['container'], event: ['die'], label: [`${LABEL_KEYS.run}=${run}`] },
      abortSignal: abort.signal,
    }),
  );
  let rest = '';
  stream.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString('utf8')).split('\n');
    rest = lines.pop() ?? '';
    for (const { Actor } of eventsIn(lines.join('\n'))) {
      onExit(Actor.Attributes.name ?? '', Actor.Attributes.exitCode ?? '?');
    }
  });
  const end = (detail: string) => {
    if (!abort.signal.aborted) onLost(detail);
  };
  stream.on('end', () => end('its stream of events ended'));
  stream.on('close', () => end('its stream of events was closed'));
  stream.on('error', (error) => end(error.message));
  return () => abort.abort();
}

/**
 * How late the engine may record a `kill` event. It records the event after sending the signal, possibly after the
 * process has ended.
 */
const REPORTED_WITHIN_MS = 300;
const QUERY_TIMEOUT_MS = 5000;

/**
 * Whether the engine sent a container a signal other than SIGKILL between two times of the engine's clock, for example
 * because of `docker stop`. A server that obeys a signal may exit with any code. False if the engine reports no signal.
 */
export async function wasSignalled(engine: Engine, container: string, fromMs: number, toMs: number): Promise<boolean> {
  let text = '';
  try {
    const stream = await engine.ask('list its past events', (docker) =>
      docker.getEvents({
        since: fromMs / 1000,
        until: (toMs + REPORTED_WITHIN_MS) / 1000,
        filters: { type: ['container'], event: ['kill'], container: [container] },
        abortSignal: AbortSignal.timeout(QUERY_TIMEOUT_MS),
      }),
    );
    for await (const chunk of stream) text += String(chunk);
  } catch {
    return false;
  }
  return eventsIn(text).some(({ Actor }) => Actor.Attributes.signal !== '9');
}

function eventsIn(text: string): z.output<typeof eventSchema>[] {
  return text.split('\n').flatMap((line) => {
    const event = eventSchema.safeParse(line.trim() === '' ? undefined : JSON.parse(line));
    return event.success ? [event.data] : [];
  });
}
