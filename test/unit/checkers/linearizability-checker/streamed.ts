import {
  LinearizabilityStream,
  type Model,
  type Operation,
  type StreamOptions,
  type StreamResult,
} from '../../../../src/checkers/linearizability-checker/index.js';

/** Checks a whole history as a stream. At equal times, it reports returns first, which is the harder order. */
export function streamed<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  options?: StreamOptions,
): StreamResult<State, Input, Output, number> {
  const stream = new LinearizabilityStream<State, Input, Output, number>(model, options);
  feed(stream, history);
  return stream.conclude();
}

/** Passes a whole history to a stream. The tag of each operation is its index. */
export function feed<State, Input, Output>(
  stream: LinearizabilityStream<State, Input, Output, number>,
  history: readonly Operation<Input, Output>[],
): void {
  const events = history.flatMap((operation, index) => [
    { time: operation.call, kind: 0, index },
    ...(operation.return === undefined
      ? [{ time: operation.call + (index % 3), kind: 1, index }]
      : [{ time: operation.return, kind: 2, index }]),
  ]);
  const running = new Map<number, ReturnType<typeof stream.call>>();
  const order = (event: (typeof events)[number]) =>
    // If an operation takes no time, its call still comes before its return.
    event.kind === 0 ? (history[event.index]?.return === event.time ? 0 : 2) : 1;
  events.sort((left, right) => left.time - right.time || order(left) - order(right));
  for (const { time, kind, index } of events) {
    const { input, output } = history[index] as Operation<Input, Output>;
    const handle = running.get(index);
    if (kind === 0) running.set(index, stream.call(input, time, index));
    else if (handle && kind === 2) stream.return(handle, output, time);
    else if (handle) stream.lose(handle);
  }
}
