import { BroadcastChannel } from 'node:worker_threads';

/** Any thread may be the first to need a build, and most callers have no progress line. So builds are broadcast. */
const CHANNEL = 'assay-builds';

interface BuildEvent {
  /** A phrase such as "building the Docker image assay-etcd". */
  readonly doing: string;
  readonly isOver: boolean;
  /** Set if the build has begun earlier, and has now reached this step: "Compiling tokio v1.55.0". */
  readonly step?: string;
}

export type BuildStepListener = (step: string) => void;

/** Performs a slow step whose result is cached, and reports its start and its end to {@link watchBuilds}. */
export async function announcingBuild<T>(doing: string, build: (onStep: BuildStepListener) => Promise<T>): Promise<T> {
  const { onStep, end } = announceBuild(doing);
  try {
    return await build(onStep);
  } finally {
    end();
  }
}

/** The same for a step that cannot be awaited. The caller must end it. */
export function announceBuild(doing: string): { readonly onStep: BuildStepListener; readonly end: () => void } {
  const channel = new BroadcastChannel(CHANNEL).unref();
  channel.postMessage({ doing, isOver: false } satisfies BuildEvent);
  return {
    onStep: (step) => channel.postMessage({ doing, isOver: false, step } satisfies BuildEvent),
    end() {
      channel.postMessage({ doing, isOver: true } satisfies BuildEvent);
      channel.close();
    },
  };
}

/** Listens to the builds of all threads of this process, until the returned function is called. */
export function watchBuilds(listener: (event: BuildEvent) => void): () => void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = (message) => listener((message as { data: BuildEvent }).data);
  channel.unref();
  return () => channel.close();
}
