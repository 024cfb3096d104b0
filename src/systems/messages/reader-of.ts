import type { PeerMessages } from '../../core/contracts/peer-messages.js';
import { decoderOf } from '../decoders/formats.js';
import { type FactSettings, FactTranslation } from './facts/translation.js';
import { type ConnectionSettings, PeerReader } from './peer-reader.js';
import { mappingOf } from './raft/mapping.js';
import { type RaftSettings, RaftTranslation } from './raft/translation.js';

export interface ReaderSettings
  extends Omit<ConnectionSettings, 'decoder'>,
    Omit<RaftSettings, 'decoder' | 'mapping'>,
    FactSettings {
  /** The system's name, for errors. */
  readonly system: string;
}

/**
 * The reader for an adapter's `peerMessages`. The `ports` of the settings count unless it names others.
 *
 * @throws AssayError if `given` contradicts itself or the cluster
 */
export function readerOf(given: PeerMessages, settings: ReaderSettings): PeerReader<unknown> {
  const ports = given.ports === 'all' ? [] : (given.ports ?? settings.ports);
  const all = { ...settings, ports, decoder: decoderOf(given), cannotShow: given.cannotShow };
  return given.facts
    ? new PeerReader(all, new FactTranslation(given, all))
    : new PeerReader(all, new RaftTranslation({ ...all, mapping: mappingOf(given, settings.system) }));
}
