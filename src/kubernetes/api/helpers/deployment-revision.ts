// The revision annotation of a Deployment and its ReplicaSets. It is an int64, which a number would round.

export const revisionAnnotation = 'deployment.kubernetes.io/revision';

type Annotated = { metadata: { annotations?: Readonly<Record<string, string>> | undefined } } | undefined;

/** 0 if the annotation is missing, negative or not an integer. Unbounded, so that every revision has a successor. */
export function revisionOf(object: Annotated): bigint {
  const text = object?.metadata.annotations?.[revisionAnnotation] ?? '';
  return /^\+?\d+$/.test(text) ? BigInt(text) : 0n;
}

/** Lowest revision first. */
export const byRevision = (a: Annotated, b: Annotated): number => Number(revisionOf(a) - revisionOf(b));
