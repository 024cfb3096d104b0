import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { AssayError, messageOf } from '../../core/kernel/errors.js';

/** A key: 32 bytes in base64url. */
const key = z.string().regex(/^[\w-]{43}$/, 'must be 32 bytes in base64url');
const keysOfNodes = z.record(z.string(), key);

const port = z.number().int().min(1).max(65_535);

/** Configuration of one node process; `src/consensus/node/README.md` has an example. */
export const nodeConfigSchema = z
  .strictObject({
    /** Name of a hosted system, such as `raft`. */
    system: z.string().min(1),
    /** Id of this process among `nodes`. */
    id: z.string().min(1),
    /** All nodes in the cluster's order, including this one, each with the address at which its peers reach it. */
    nodes: z
      .array(z.strictObject({ id: z.string().min(1), host: z.string().min(1), peerPort: port }))
      .min(1)
      .max(99),
    /** HTTP port for clients. */
    clientPort: port,
    /** TCP port for the other nodes. Default: this node's port in `nodes`. */
    peerPort: port.optional(),
    /** Address that both ports listen on. */
    listenHost: z.string().min(1).default('0.0.0.0'),
    /** The node's own folder for its write-ahead log. Created if missing. */
    dataDir: z.string().min(1),
    /** File to which protocol steps are appended as NDJSON. If absent, no trace is written. */
    traceFile: z.string().min(1).optional(),
    /** The run's seed. Each node derives its own random stream from the seed and its id. */
    seed: z.number().int().nonnegative().default(0),
    /** The system's options, as its schema takes them. */
    options: z.record(z.string(), z.unknown()).default({}),
    /** Keys to sign with and to verify the signatures of others, for systems that use keys. */
    keys: z
      .strictObject({ signingSeed: key, publicKeys: keysOfNodes, peerSecrets: keysOfNodes, clientSecret: key })
      .optional(),
    /** Whether the client port accepts `POST /faults/…`. */
    allowFaults: z.boolean().default(false),
  })
  .superRefine((config, context) => {
    const ids = config.nodes.map((node) => node.id);
    if (!ids.includes(config.id)) {
      context.addIssue({
        code: 'custom',
        path: ['id'],
        message: `"${config.id}" is not among the nodes ${ids.join(', ')}`,
      });
    }
    const repeated = ids.find((id, index) => ids.indexOf(id) !== index);
    if (repeated !== undefined) {
      context.addIssue({ code: 'custom', path: ['nodes'], message: `"${repeated}" is listed twice` });
    }
  });

export type NodeConfig = z.output<typeof nodeConfigSchema>;
/** A configuration as written: fields with defaults may be missing. */
export type NodeConfigInput = z.input<typeof nodeConfigSchema>;

/** The environment variable that holds the configuration as JSON. */
export const CONFIG_VARIABLE = 'ASSAY_NODE';

/**
 * Reads the configuration from `--config FILE`, or else from {@link CONFIG_VARIABLE}.
 *
 * @throws AssayError `bad-argument`, naming the wrong field
 */
export function readConfig(
  commandLine: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): NodeConfig {
  const wayOut = `Give --config FILE, or the same JSON in ${CONFIG_VARIABLE}; src/consensus/node/README.md has an example.`;
  const [flag, file, ...rest] = commandLine;
  if (flag !== undefined) {
    if (flag !== '--config' || file === undefined || rest.length > 0) {
      throw new AssayError('bad-argument', `unexpected arguments: ${commandLine.join(' ')}`, wayOut);
    }
    let text: string;
    try {
      text = readFileSync(file, 'utf8');
    } catch (error) {
      throw new AssayError('bad-argument', `cannot read ${file}: ${messageOf(error)}`, wayOut, { cause: error });
    }
    return parseConfig(text, file);
  }
  const text = environment[CONFIG_VARIABLE];
  if (text === undefined) throw new AssayError('bad-argument', 'the node has no configuration', wayOut);
  return parseConfig(text, CONFIG_VARIABLE);
}

/**
 * @param place the source of the text, for the error
 * @throws AssayError `bad-argument`, naming the wrong field
 */
export function parseConfig(text: string, place: string): NodeConfig {
  const wayOut = 'Correct the configuration; src/consensus/node/README.md lists the fields.';
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw new AssayError('bad-argument', `${place} is not JSON: ${messageOf(error)}`, wayOut, { cause: error });
  }
  const parsed = nodeConfigSchema.safeParse(json);
  if (!parsed.success) {
    const problems = parsed.error.issues.map((issue) =>
      issue.path.length > 0 ? `${issue.path.join('.')}: ${issue.message}` : issue.message,
    );
    throw new AssayError('bad-argument', `${place} is not a valid node configuration: ${problems.join('; ')}`, wayOut, {
      cause: parsed.error,
    });
  }
  return parsed.data;
}
