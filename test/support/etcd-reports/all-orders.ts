import { isDeepStrictEqual } from 'node:util';
import { type Recorded, type Report, Store, type Watch, type WatchEvent } from './records.js';

/** Whether a small report is valid: tries every order of its operations, as etcd's tests would with a perfect log. */
export function isValid({ operations, watches }: Report, versions: boolean): boolean {
  const isOpen = ({ Output }: Recorded) => Output.Error !== undefined;
  const search = (store: Store, left: readonly Recorded[]): boolean => {
    if (left.every(isOpen) && watches.every((watch) => agrees(watch, store))) return true;
    return left.some((operation) => {
      if (left.some((other) => !isOpen(other) && other.Return < operation.Call)) return false;
      const next = store.copy();
      const answer = next.answer(operation.Input);
      if (!isOpen(operation) && !isDeepStrictEqual(answer, operation.Output)) return false;
      return search(
        next,
        left.filter((other) => other !== operation),
      );
    });
  };
  return search(
    new Store(versions),
    operations.filter((each) => !(isOpen(each) && each.Input.Type === 'range')),
  );
}

function agrees({ Request, Responses }: Watch, store: Store): boolean {
  const said = Responses.filter(({ Events, IsProgressNotify }) => IsProgressNotify || Events.length > 0);
  const [first] = said;
  if (first === undefined) return true;
  let done = (Request.Revision || first.Events[0]?.Revision || first.Revision + 1) - 1;
  let last = 0;
  const byKey = (events: readonly WatchEvent[]) =>
    events.toSorted((left, right) => left.Revision - right.Revision || left.Key.localeCompare(right.Key));
  for (const { Events, Revision } of said) {
    const to = Events.at(-1)?.Revision ?? Revision;
    const wanted = store.events.filter(
      ({ Key, Revision: at }) => at > done && at <= to && (Request.WithPrefix || Key === Request.Key),
    );
    const [got, real] = [byKey(Events), byKey(wanted)];
    const isRight = (event: WatchEvent, index: number) =>
      isDeepStrictEqual(
        Request.WithPrevKV && event.PrevValue ? event : { ...event, PrevValue: real[index]?.PrevValue },
        real[index],
      );
    if (to < last || got.length !== real.length || !got.every(isRight)) return false;
    if (Events.some((event, index) => event.Revision < (Events[index - 1]?.Revision ?? 0))) return false;
    done = Math.max(done, to);
    last = to;
  }
  return true;
}
