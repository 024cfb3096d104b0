import type Docker from 'dockerode';
import type { Engine } from '../engine/engine.js';

/** The limit of Docker before 29. With a higher one, some programs take minutes to close every possible descriptor. */
const MOST_OPEN_FILES = 1_048_576;

/** By engine. */
const known = new Map<string, Docker.Ulimit[]>();

/**
 * The limits that let a server open as many files as the engine allows. Docker 29 gives a container 1,024, and a server
 * that runs out of them under Assay's load would be blamed. A fixed number will not do: above the engine's hard limit, no
 * container starts.
 *
 * @param container any running container of Assay's, which has the engine's defaults
 */
export async function openFileLimits(
  engine: Pick<Engine, 'name' | 'execute'>,
  container: string,
): Promise<Docker.Ulimit[]> {
  const earlier = known.get(engine.name);
  if (earlier) return earlier;
  const { output } = await engine.execute(container, '0:0', ['cat', '/proc/1/limits']);
  const [, soft = Number.NaN, hard = Number.NaN] = (/^Max open files +(\d+) +(\d+)/m.exec(output) ?? []).map(Number);
  const raised = Math.min(hard, MOST_OPEN_FILES);
  const limits = soft < raised ? [{ Name: 'nofile', Soft: raised, Hard: hard }] : [];
  known.set(engine.name, limits);
  return limits;
}
