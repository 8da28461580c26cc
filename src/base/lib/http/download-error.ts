/** A download that the page cannot make. Callers that need more than one file show `reason` with their own advice. */
export class DownloadError extends Error {
  readonly reason: string;

  constructor(reason: string) {
    super(`${reason}. Open the URL in a new tab, save the file, and drop it on the editor`);
    this.reason = reason;
  }
}
