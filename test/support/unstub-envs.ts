import { afterAll, vi } from 'vitest';

// Vitest restores the environment only before a test. The worker's next file would load, and run its `beforeAll`, with
// what the last test has stubbed.
afterAll(() => void vi.unstubAllEnvs());
