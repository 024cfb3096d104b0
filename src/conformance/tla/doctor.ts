import { execa } from 'execa';
import { AssayError } from '../../core/kernel/errors.js';
import { findTlc, INSTALL_JAVA_ADVICE } from './find-tlc.js';

const LEAST_JAVA = 11;

/** Whether this machine can check specifications in TLA+, for `assay doctor`. */
export async function examineTlc(): Promise<{ name: string; ok: boolean; detail: string; wayOut?: string }> {
  const name = 'TLC, only for specifications in TLA+';
  try {
    const { java, jars } = findTlc();
    const { stderr = '' } = await execa(java, ['-version'], { reject: false });
    const version = /version "(?:1\.)?(\d+)/.exec(stderr)?.[1];
    const detail = `${jars[0]}, ${version ? `with Java ${version}` : `but \`${java}\` does not start`}`;
    return Number(version) >= LEAST_JAVA
      ? { name, ok: true, detail }
      : { name, ok: false, detail, wayOut: INSTALL_JAVA_ADVICE };
  } catch (error) {
    if (!(error instanceof AssayError)) throw error;
    return { name, ok: false, detail: error.message, ...(error.wayOut && { wayOut: error.wayOut }) };
  }
}
