import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { statOf } from '../../core/reading/files.js';
import { COMPRESSED_SUFFIX, recordedFile } from '../../core/reading/recorded-file.js';
import { CAMPAIGN_FILES } from '../store/campaign-record.js';
import { deleteWithRuns } from '../store/clean-results.js';
import { CAMPAIGN_RECORD_FILES } from '../store/open-campaign.js';
import { HISTORY_FILE, REPORT_FILE, type ResultsStore, RUN_RECORD_FILE, TRACE_FILE } from '../store/results.js';
import { appScript } from './app-bundle.js';
import { renderListPage } from './list-html.js';
import { listResults } from './list-results.js';
import { hasAllowedHost, isFromOwnPage } from './own-page.js';
import { renderHtml } from './run-html.js';
import { asServed } from './served-page.js';

export interface ServeOptions {
  readonly store: ResultsStore;
  /** 0 chooses a free port. */
  readonly port: number;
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

/** So that other machines cannot read the results. */
const HOST = '127.0.0.1';

/** The only files of a folder that the server delivers. */
const SERVED: readonly string[] = [
  REPORT_FILE,
  RUN_RECORD_FILE,
  HISTORY_FILE,
  TRACE_FILE,
  ...CAMPAIGN_RECORD_FILES,
  CAMPAIGN_FILES.html,
  CAMPAIGN_FILES.junit,
  'certificate.html',
  'certificate.json',
];

/** The content types, by a file's extension. */
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.json': 'application/json',
  '.ndjson': 'application/x-ndjson',
  '.xml': 'application/xml',
};

const OWN_PAGE_ONLY =
  'You can delete results only from the list at 127.0.0.1 or localhost, or with `assay clean --results`.\n';

const FOREIGN_HOST =
  'The results are shown only at 127.0.0.1 or localhost. Behind a proxy, start `assay serve --allow-host NAME`.\n';

/**
 * Serves a results folder: a list of runs and campaigns at `/`, and their files at `/<id>/<file>`. Files have the same
 * relative paths as on disk, so that the links of a campaign's page work in both places. `DELETE /<id>` from the
 * list deletes a result. A request for a foreign `Host` is refused, whatever its method.
 *
 * @throws AssayError `port-taken` or `bad-argument`
 */
export async function serveResults({ store, port, allowedHosts }: ServeOptions): Promise<ResultsServer> {
  const server = createServer((request, response) => {
    if (hasAllowedHost(request, allowedHosts)) answer(store, request, response).catch((error) => fail(response, error));
    else send(response, 403, FOREIGN_HOST);
  });
  await once(server.listen(port, HOST), 'listening').catch((cause: NodeJS.ErrnoException) => {
    throw listenError(port, cause);
  });
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}/`,
    async close() {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}

async function answer(store: ResultsStore, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method, url = '/' } = request;
  const segments = pathSegments(url);
  if (method === 'DELETE') {
    if (!isFromOwnPage(request)) return send(response, 403, OWN_PAGE_ONLY);
    const deleted = deleteWithRuns(store, segments?.join('/') ?? '', Date.now());
    return send(response, 200, JSON.stringify({ deleted }), '.json');
  }
  if (method !== 'GET' && method !== 'HEAD')
    return send(response, 405, 'This server accepts only GET, HEAD and DELETE requests.\n');
  if (segments?.length === 0) {
    const page = renderListPage(store.path, await listResults(store), await appScript('list'));
    // Forbid framing, or another site could lure the reader into clicking Delete (clickjacking).
    response.setHeader('x-frame-options', 'DENY');
    return send(response, 200, page, '.html');
  }
  const [id = '', file = '', ...rest] = segments ?? [];
  // Accept only ids from the list of folders, so that no request can reach outside the results folder.
  if (rest.length > 0 || !store.names().includes(id) || !SERVED.includes(file))
    return send(response, 404, 'No such page. The list of results is at /.\n');
  const path = recordedFile(join(store.path, id, file));
  const aroundUs = file === REPORT_FILE ? chosenTimeUs(url) : undefined;
  const info = statOf(path);
  const sendPage = (page: string) => send(response, 200, asServed(page, store), '.html');
  if (info?.isFile() && aroundUs === undefined) {
    if (extname(path) === '.html') return sendPage(await readFile(path, 'utf8'));
    return await sendFile(path, info.size, extname(file), response);
  }
  if (file !== REPORT_FILE) return send(response, 404, `${id} has no ${file}.\n`);
  // A run that is in progress, or whose harness was killed, has no report yet. Render one from what was recorded.
  sendPage(await renderHtml(join(store.path, id), aroundUs === undefined ? {} : { aroundUs }));
}

/** Sends a file. A compressed one is decompressed by the browser, or here for a client that cannot do so. */
async function sendFile(path: string, size: number, extension: string, response: ServerResponse): Promise<void> {
  const isCompressed = path.endsWith(COMPRESSED_SUFFIX);
  const unpacks = isCompressed && !/\bgzip\b/.test(String(response.req.headers['accept-encoding'] ?? ''));
  response.writeHead(200, {
    ...headersFor(extension),
    ...(!unpacks && { 'content-length': size }),
    ...(isCompressed && !unpacks && { 'content-encoding': 'gzip' }),
  });
  if (response.req.method === 'HEAD') return void response.end();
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

function headersFor(extension: string): Record<string, string> {
  return {
    'content-type': `${TYPES[extension] ?? 'text/plain'}; charset=utf-8`,
    'x-content-type-options': 'nosniff',
    'cache-control': 'no-store',
    'referrer-policy': 'no-referrer',
  };
}

/** Node leaves the body out of the answer to `HEAD`. */
function send(response: ServerResponse, status: number, body: string, extension = '.txt'): void {
  response.writeHead(status, { ...headersFor(extension), 'content-length': Buffer.byteLength(body) }).end(body);
}

function fail(response: ServerResponse, error: unknown): void {
  if (response.headersSent) response.destroy();
  else if (error instanceof AssayError) {
    const wayOut = error.wayOut ? `${error.wayOut}\n` : '';
    send(response, error.code === 'bad-argument' ? 409 : 404, `${error.message}\n${wayOut}`);
  } else send(response, 500, `${messageOf(error)}\n`);
}

function listenError(port: number, cause: NodeJS.ErrnoException): AssayError {
  if (cause.code !== 'EADDRINUSE') {
    const message = `cannot listen at ${HOST}:${port}: ${cause.message}`;
    return new AssayError('bad-argument', message, 'Choose another port with --port.', { cause });
  }
  const wayOut = 'Choose another port with --port, or any free port with --port 0.';
  return new AssayError('port-taken', `port ${port} of ${HOST} is in use`, wayOut, { cause });
}
