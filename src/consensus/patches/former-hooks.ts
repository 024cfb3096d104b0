import type { FormerHooks } from '../../core/contracts/protocol.js';

/** Whether a user's protocol has one of the deprecated hooks. Its host then needs {@link FORMER_HOOKS_PATCH}. */
export function hasFormerHooks({ hasDiskBug, surviveFailedWrite, readsWallClock }: FormerHooks): boolean {
  return hasDiskBug !== undefined || surviveFailedWrite !== undefined || readsWallClock !== undefined;
}

/** The patch that makes the host call the deprecated hooks. */
export const FORMER_HOOKS_PATCH = `
--- src/consensus/node/host.ts
@@ recover
       const joined = this.ports.disk.read(JOINED_FILE);
-      const { records, tornBytes } = this.wal.recover();
+      const { records, tornBytes } = this.wal.recover(this.protocol);
       return { records: joined ? [parseJoined(Buffer.from(joined).toString()), ...records] : records, tornBytes };
@@ nowUs
   private nowUs(): Micros {
+    if (this.protocol.readsWallClock) return Math.round(this.ports.clock.wallMs() * 1000);
     return this.ports.clock.nowUs();
@@ madeDurable
     try {
-      if (error) throw error;
+      if (error && !this.protocol.hasDiskBug?.('ignoresFailedWrites')) {
+        const effects = this.protocol.surviveFailedWrite?.(this.nowUs());
+        if (effects === undefined) throw error;
+        this.carryOut(effects);
+      }
       while (this.durable < upTo) {
--- src/consensus/node/wal.ts
@@
 import { crc32 } from 'node:zlib';
-import type { DurableRecord } from '../../core/contracts/protocol.js';
+import type { DurableRecord, FormerHooks } from '../../core/contracts/protocol.js';
 import { AssayError } from '../../core/kernel/errors.js';
@@ recover
-  recover(): Pick<RecoveredLog, 'records' | 'tornBytes'> {
+  recover(hooks: FormerHooks = {}): Pick<RecoveredLog, 'records' | 'tornBytes'> {
     const writes = this.disk.readWrites?.(this.file);
@@ recover
     if (bytes === undefined) return { records: [], tornBytes: 0 };
-    const recovered = decodeRecords(bytes, this.file);
+    const recovered = decodeRecords(bytes, this.file, hooks);
     if (recovered.tornBytes > 0) this.disk.truncate(this.file, recovered.validBytes);
@@ decodeRecords
-export function decodeRecords(bytes: Uint8Array, file: string): RecoveredLog {
+export function decodeRecords(bytes: Uint8Array, file: string, hooks: FormerHooks = {}): RecoveredLog {
   const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
@@ decodeRecords
       if (isUnwritten(buffer, offset, Math.min(start + 1, buffer.length))) return torn();
+      if (hooks.hasDiskBug?.('cutsDamagedLog') === true) return torn();
       throw damaged(file, offset, records.length, 'its header does not match its checksum');
@@ decodeRecords
       if (isUnwritten(buffer, start, end)) return torn();
-      throw damaged(file, offset, records.length, 'its content does not match its checksum');
+      if (hooks.hasDiskBug?.('cutsDamagedLog') === true) return torn();
+      if (hooks.hasDiskBug?.('skipsChecksums') !== true)
+        throw damaged(file, offset, records.length, 'its content does not match its checksum');
     }
`;
