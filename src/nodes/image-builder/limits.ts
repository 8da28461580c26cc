// The limits of a Dockerfile. docs/docker/build-reference.md states the main ones.

export const maxDockerfileLength = 4 << 20;
/** With continuation lines, but without here-documents. BuildKit has this limit for each line. */
export const maxInstructionLength = 65_535;
export const maxInstructions = 50_000;
export const maxStages = 1000;
/** Of one word or here-document. Repeating `ENV A=$A$A` would otherwise exhaust memory. */
export const maxExpandedLength = 1 << 20;
/** Of variables in the default value or pattern of another. */
export const maxNesting = 100;

const maxExpansion = 16 << 20;

/** Counts the characters that a build derives from its Dockerfile, so that time and memory stay bounded. */
export class ExpansionBudget {
  private remaining = maxExpansion;

  spend(characters: number): void {
    this.remaining -= characters;
    if (this.remaining >= 0) return;
    throw new Error('variables, patterns, port ranges and inherited settings may expand to 16 MiB in one build');
  }
}
