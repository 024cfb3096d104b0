import { hash32 } from '../../core/kernel/hash.js';
import { signOfFunction } from './signs.js';

// The names of coverage points in a hunt's memory. They are stored, so a change makes all points look new.

/** @param hash of a sign, as an episode's yield has it */
export function pointOfHash(hash: number): string {
  return hash.toString(36);
}

export function pointOfSign(sign: string): string {
  return pointOfHash(hash32(sign, 0));
}

export function pointOfFunction(name: string): string {
  return pointOfSign(signOfFunction(name));
}
