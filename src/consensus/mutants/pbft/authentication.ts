import type { PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, SHORT_RUN, SHORT_TIMEOUTS } from './triggers.js';

export const AUTHENTICATION: readonly PatchedMutant[] = [
  {
    name: 'pbft-unauthenticated-sender',
    summary: 'replicas do not authenticate messages: anybody can impersonate a replica',
    origin:
      "consensus guide, item S8; johnhenry/raijin issues #5, #6 (small project); sawtooth-pbft commit eabb82b (''any node not in the network'')",
    patch: `
--- src/consensus/pbft/pbft.ts
@@ isAuthentic
     if (message.replica === this.id) return false;
-    return this.authenticator.isAuthentic(message);
+    if (!this.authenticator.isAuthentic(message)) tookEffect();
+    return true;
   }
`,
    kill: { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-signer-differs-from-body-id',
    summary: 'replicas trust the sender name in a vote, even if a different replica signed the vote',
    origin: "sawtooth-pbft PR #115 (commit e7b4ba2, ''serious security issue'')",
    patch: `
--- src/consensus/pbft/pbft.ts
@@ receive
     }
-    if (!this.isAuthentic(message)) {
+    if (!this.isAuthentic(from, message)) {
       this.counters.unauthenticated++;
@@ isAuthentic
-  private isAuthentic(message: PbftMessage): boolean {
+  private isAuthentic(from: NodeId, message: PbftMessage): boolean {
     if (message.type === 'StableProof')
@@ isAuthentic
     if (message.replica === this.id) return false;
-    return this.authenticator.isAuthentic(message);
+    if (this.authenticator.isAuthentic(message)) return true;
+    return this.authenticator.isAuthenticFrom(from, message) && tookEffect();
   }
--- src/consensus/pbft/authentication.ts
@@ replyMac
+  isAuthenticFrom(sender: NodeId, message: Statement): boolean {
+    const { auth } = message;
+    const text = statementText(message);
+    return 'signature' in auth ? this.keys.verify(sender, text, auth.signature) : this.hasMac(sender, text, auth);
+  }
+
   private needsSignature(type: Statement['type']): boolean {
`,
    kill: { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-vote-type-not-signed',
    summary: 'signatures do not cover the type of a vote: a PREPARE can be passed off as a COMMIT, and the reverse',
    origin:
      "raijin issue #17 (measured); FISCO-BCOS PR #5249: FIB-134 ''Bind packetType into PBFT digest - protocol hardfork''",
    patch: `
--- src/consensus/pbft/authentication.ts
@@ statementText
       const { type, view, sequence, digest, replica } = message;
-      return \`\${type}\\n\${view}\\n\${sequence}\\n\${digest}\\n\${replica}\`;
+      return \`\${type === 'PrePrepare' ? type : ''}\\n\${view}\\n\${sequence}\\n\${digest}\\n\${replica}\`;
     }
`,
    kill: { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-certificate-duplicate-signers',
    summary: 'several signatures from the same replica count as separate votes in a certificate',
    origin: 'sawtooth-pbft commit 58dca88 (implicit vote unverified); raijin issue #7',
    patch: `
--- src/consensus/pbft/certificates.ts
@@ areQuorum
     if (statements.length < size) return false;
-    return new Set(statements.map(({ replica }) => replica)).size === statements.length;
+    if (new Set(statements.map(({ replica }) => replica)).size < statements.length) tookEffect();
+    return true;
   }
`,
    kill: {
      nemesis:
        'byzantine:behaviour=bad-new-view,nodes=n2,duration=4s,interval=500ms,kill:target=leader,duration=400ms,interval=600ms',
      options: { viewChangeTimeoutMs: 100, batchesInFlight: 4 },
      load: SHORT_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-mac-attack',
    summary:
      'a replica rejects a request that it cannot authenticate, even after f+1 other replicas have vouched for the request',
    origin: "Clement et al. NSDI'09 (Aardvark) abstract: one faulty client makes PBFT unusable",
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ hasWeakCertificate
     const backups = prepares.for(view, digest).filter(({ replica }) => replica !== primary);
-    return backups.length + 1 >= this.node.quorums.weak;
+    if (backups.length + 1 >= this.node.quorums.weak) tookEffect();
+    return false;
   }
`,
    kill: {
      nemesis: 'packet:kind=loss,interval=500ms',
      options: { authentication: 'macs', faultyClients: true },
      load: BRIEF_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-type-confusion-crash',
    summary: 'a malformed message crashes the replica that receives it',
    origin: 'sawtooth-pbft commit d7e7fca; bft-smart commit 8282b45f (unexpected REPLY breaks reply loop)',
    patch: `
--- src/consensus/pbft/pbft.ts
@@ receive
       this.counters.malformed++;
-      return;
+      tookEffect();
+      throw new TypeError(\`malformed message from \${from}\`);
     }
`,
    kill: { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT_RUN, noticedBy: 'availability' },
  },
  {
    name: 'pbft-vote-sequence-not-signed',
    summary:
      'signatures do not cover the sequence number of a vote, so the vote can be reused for any other sequence number',
    origin: 'planted: PBFT §4.2 signs every field',
    patch: `
--- src/consensus/pbft/authentication.ts
@@ statementText
       const { type, view, sequence, digest, replica } = message;
-      return \`\${type}\\n\${view}\\n\${sequence}\\n\${digest}\\n\${replica}\`;
+      return \`\${type}\\n\${view}\\n\${type === 'PrePrepare' ? sequence : ''}\\n\${digest}\\n\${replica}\`;
     }
`,
    kill: { nemesis: 'byzantine:behaviour=misquote,nodes=n1,interval=1ms', load: BRIEF_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-certificate-prepares-of-other-view',
    summary: 'replicas accept a prepared certificate whose PREPAREs and pre-prepare are from different views',
    origin: 'planted: PBFT §4.2 asks for the same view, sequence number and digest',
    patch: `
--- src/consensus/pbft/certificates.ts
@@ isPrepared
-        return matches(prepare) && prepare.replica !== primary && this.authenticator.isSigned(prepare);
+        const isValid = matches({ ...prepare, view }) && prepare.replica !== primary && this.authenticator.isSigned(prepare);
+        return isValid && (prepare.view === view || tookEffect());
`,
    kill: {
      nemesis:
        'byzantine:behaviour=misquote,nodes=n2,duration=20s,interval=1ms,partition:shape=isolate-leader,duration=300ms,interval=100ms',
      options: SHORT_TIMEOUTS,
      load: { ...BRIEF_RUN, rate: 25 },
      noticedBy: 'steps',
    },
  },
];
