/** The findings of a certificate's verification so far, one sentence each. */
export class VerificationFindings {
  /** What was changed. */
  readonly changes: string[] = [];
  /** What should have been checked and could not be. */
  readonly unchecked: string[] = [];
  /** Files that a reader may assume to be certified, although the certificate has no hash of them. */
  readonly uncovered: string[] = [];
  /** What this verification does not set out to check, such as traces that were not stored. */
  readonly leftOut: string[] = [];
  /** What was checked, and what that proves. */
  readonly proved: string[] = [];
}
