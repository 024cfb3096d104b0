import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { COMPRESSED_SUFFIX, recordedFile } from '../../core/reading/recorded-file.js';
import { CAMPAIGN_FILES } from '../store/campaign-record.js';
import { deleteWithRuns } from '../store/clean-results.js';
import {
  EXPLORATION_FILE,
  HISTORY_FILE,
  HUNT_FILE,
  REPORT_FILE,
  type ResultsStore,
  RUN_RECORD_FILE,
  TRACE_FILE,
} from '../store/results.js';
import { appScript } from './app-bundle.js';
import { renderListPage } from './list-html.js';
import { listResults } from './list-results.js';
import { hasAllowedHost, isFromOwnPage } from './own-page.js';
import { renderHtml } from './run-html.js';

export interface ServeOptions {
  readonly store: ResultsStore;
  /** 0 chooses a free port. */
  readonly port: number;
  /** Default 127.0.0.1, so that other machines cannot read the results. */
  readonly host?: string;
  /**
   * Further names that a request may have as its `Host`, such as that of a proxy. Such requests may read, but not
   * delete.
   */
  readonly allowedHosts?: readonly string[];
}

export interface ResultsServer {
  /** "http://127.0.0.1:7300/" */
  readonly url: string;
  close(): Promise<void>;
}

/** The only files of a folder that the server delivers, with their content types. */
const SERVED: Readonly<Record<string, string>> = {
  [REPORT_FILE]: 'text/html; charset=utf-8',
  [RUN_RECORD_FILE]: 'application/json; charset=utf-8',
  [HISTORY_FILE]: 'application/x-ndjson; charset=utf-8',
  [TRACE_FILE]: 'application/x-ndjson; charset=utf-8',
  [CAMPAIGN_FILES.html]: 'text/html; charset=utf-8',
  [CAMPAIGN_FILES.json]: 'application/json; charset=utf-8',
  [CAMPAIGN_FILES.junit]: 'application/xml; charset=utf-8',
  [EXPLORATION_FILE]: 'application/json; charset=utf-8',
  [HUNT_FILE]: 'application/json; charset=utf-8',
  'certificate.html': 'text/html; charset=utf-8',
  'certificate.json': 'application/json; charset=utf-8',
};

const FOREIGN_HOST =
  'The results are shown only at 127.0.0.1 or localhost. Behind a proxy, start `assay serve --allow-host NAME`.\n';

/**
 * Serves a results folder: a list of runs and campaigns at `/`, and their files at `/<id>/<file>`. Files have the same
 * relative paths as on disk, so that the links of a campaign's page work in both places. `DELETE /<id>` from the
 * list deletes a result. A request for a foreign `Host` is refused, whatever its method.
 *
 * @throws AssayError `port-taken` or `bad-argument`
 */
export async function serveResults(options: ServeOptions): Promise<ResultsServer> {
  const { store, port, host = '127.0.0.1', allowedHosts = [] } = options;
  const name = host.includes(':') ? `[${host}]` : host;
  const server = createServer((request, response) => {
    if (hasAllowedHost(request, [name, ...allowedHosts])) {
      answer(store, request, response).catch((error) => fail(response, error));
    } else send(response, 403, 'text/plain; charset=utf-8', FOREIGN_HOST);
  });
  await listen(server, port, host);
  const address = server.address() as AddressInfo;
  return {
    url: `http://${name}:${address.port}/`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function answer(store: ResultsStore, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.method === 'DELETE') return answerDelete(store, request, response);
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return send(
      response,
      405,
      'text/plain; charset=utf-8',
      'This server accepts only GET, HEAD and DELETE requests.\n',
    );
  }
  const segments = pathSegments(request.url ?? '/');
  const [id, file, ...rest] = segments ?? [];
  if (segments?.length === 0) {
    const page = renderListPage(store.path, await listResults(store), await appScript('list'));
    // Forbid framing, or another site could lure the reader into clicking Delete (clickjacking).
    response.setHeader('x-frame-options', 'DENY');
    return send(response, 200, 'text/html; charset=utf-8', page);
  }
  // Accept only ids from the list of folders, so that no request can reach outside the results folder.
  if (
    id === undefined ||
    file === undefined ||
    rest.length > 0 ||
    !store.names().includes(id) ||
    !Object.hasOwn(SERVED, file)
  ) {
    return send(response, 404, 'text/plain; charset=utf-8', 'No such page. The list of results is at /.\n');
  }
  const path = recordedFile(join(store.path, id, file));
  const type = SERVED[file] ?? 'text/plain';
  const aroundUs = file === REPORT_FILE ? chosenTimeUs(request.url ?? '/') : undefined;
  if (aroundUs !== undefined) {
    return send(response, 200, type, await renderHtml(join(store.path, id), { aroundUs }));
  }
  const info = await stat(path).catch(() => undefined);
  if (info?.isFile()) {
    await sendFile(path, info.size, type, request, response);
    return;
  }
  if (file === REPORT_FILE) {
    // A run that is in progress, or whose harness was killed, has no report yet. Render one from what was recorded.
    return send(response, 200, type, await renderHtml(join(store.path, id)));
  }
  return send(response, 404, 'text/plain; charset=utf-8', `${id} has no ${file}.\n`);
}

function answerDelete(store: ResultsStore, request: IncomingMessage, response: ServerResponse): void {
  if (!isFromOwnPage(request)) {
    send(
      response,
      403,
      'text/plain; charset=utf-8',
      'You can delete results only from the list at 127.0.0.1 or localhost, or with `assay clean --results`.\n',
    );
    return;
  }
  const deleted = deleteWithRuns(store, pathSegments(request.url ?? '/')?.join('/') ?? '', Date.now());
  send(response, 200, 'application/json; charset=utf-8', JSON.stringify({ deleted }));
}

/** Sends a file. A compressed one is decompressed by the browser, or here for a client that cannot do so. */
async function sendFile(
  path: string,
  size: number,
  type: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const isCompressed = path.endsWith(COMPRESSED_SUFFIX);
  const unpacks = isCompressed && !/\bgzip\b/.test(String(request.headers['accept-encoding'] ?? ''));
  response.writeHead(200, {
    ...HEADERS,
    'content-type': type,
    ...(!unpacks && { 'content-length': size }),
    ...(isCompressed && !unpacks && { 'content-encoding': 'gzip' }),
  });
  if (request.method === 'HEAD') {
    response.end();
    return;
  }
  // Stop at the announced length, in case the file is still growing.
  const bytes = createReadStream(path, { end: Math.max(0, size - 1) });
  await (unpacks ? pipeline(bytes, createGunzip(), response) : pipeline(bytes, response));
}

/** The decoded parts of a request's path. Undefined if the path is malformed. */
function pathSegments(url: string): string[] | undefined {
  return tryOrUndefined(() =>
    new URL(url, 'http://results').pathname.split('/').filter(Boolean).map(decodeURIComponent),
  );
}

/**
 * Parses `report.html?around=12.5`: the time, given in seconds, around which the reader wants to see all operations.
 */
function chosenTimeUs(url: string): number | undefined {
  const text = new URL(url, 'http://results').searchParams.get('around') ?? '';
  return /^\d{1,9}(\.\d+)?$/.test(text) ? Number(text) * 1e6 : undefined;
}

const HEADERS = { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store', 'referrer-policy': 'no-referrer' };

function send(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, { ...HEADERS, 'content-type': type, 'content-length': Buffer.byteLength(body) });
  response.end(response.req.method === 'HEAD' ? undefined : body);
}

function fail(response: ServerResponse, error: unknown): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const wayOut = error instanceof AssayError && error.wayOut !== undefined ? `\n${error.wayOut}` : '';
  send(response, statusOf(error), 'text/plain; charset=utf-8', `${messageOf(error)}${wayOut}\n`);
}

function statusOf(error: unknown): number {
  if (!(error instanceof AssayError)) return 500;
  return error.code === 'bad-argument' ? 409 : 404;
}

function listen(server: Server, port: number, host: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') {
        reject(
          new AssayError(
            'port-taken',
            `port ${port} of ${host} is in use`,
            'Choose another port with --port, or any free port with --port 0.',
            { cause: error },
          ),
        );
      } else {
        reject(
          new AssayError(
            'bad-argument',
            `cannot listen at ${host}:${port}: ${error.message}`,
            'Choose another port with --port.',
            { cause: error },
          ),
        );
      }
    });
    server.listen(port, host, () => resolve());
  });
}
