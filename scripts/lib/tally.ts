// Reports the cases of a suite that uses no test framework, in the lines that scripts/test/report.ts counts.

export class Tally {
  passed = 0;
  failed = 0;
  skipped = 0;

  record(ok: boolean, description: string): void {
    this[ok ? 'passed' : 'failed']++;
    console.log(`${ok ? 'ok  ' : 'FAIL'} ${description}`);
  }

  skip(name: string, reason: string): void {
    this.skipped++;
    console.log(`skip ${name} (${reason})`);
  }

  /** Prints the counts and returns the exit code. A suite without cases fails. */
  finish(): number {
    console.log(`${this.passed} passed, ${this.failed} failed, ${this.skipped} skipped`);
    return this.failed === 0 && this.passed + this.skipped > 0 ? 0 : 1;
  }
}
