// What becomes of the fields of kind's configuration that are not simply honoured.

export class Report {
  /** Sets, because a patch of the cluster is read once for each node. */
  readonly notes = new Set<string>();
  readonly errors = new Set<string>();

  ignore(field: string, reason: string): void {
    this.notes.add(`${field} is ignored: ${reason}`);
  }

  /** For a field without which the cluster would only seem to be the one that the file describes. */
  refuse(field: string, reason: string): void {
    this.errors.add(`${field} is not supported: ${reason}`);
  }
}
