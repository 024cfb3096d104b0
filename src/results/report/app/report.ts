import { unpackTraffic } from '../messages/packed-traffic.js';
import { type StoredView, unpackOperations } from '../run-view/packed-operations.js';
import { wireCopyButtons } from './dom.js';
import { wireFolds } from './folds.js';
import { Timeline } from './timeline.js';

wireCopyButtons();
const root = document.getElementById('instrument');
const data = document.getElementById('data');
if (root && data) {
  void unpacked(data.textContent ?? '').then((stored) => {
    const view = stored as StoredView;
    const operations = unpackOperations(view.operations);
    new Timeline(root, { ...view, operations, traffic: unpackTraffic(view.traffic), batchPhases: undefined }).mount();
    wireFolds();
  });
}

/** Decodes base64, decompresses it with gzip, and parses the JSON. */
async function unpacked(base64: string): Promise<unknown> {
  const letters = atob(base64);
  // Copy in a loop, because `Uint8Array.from` would first build an array of millions of characters.
  const bytes = new Uint8Array(letters.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = letters.charCodeAt(index);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
}
