/** The test runner functions that the conformance suites need. Vitest, node:test, Mocha and Jest all provide them. */
export interface TestRunner {
  /** Declares a group of tests. */
  describe(name: string, body: () => void): void;
  /** Declares a test. */
  it(name: string, body: () => Promise<void>): void;
}
