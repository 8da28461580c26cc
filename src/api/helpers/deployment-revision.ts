// The revision annotation of a Deployment and its ReplicaSets. It is an int64, which a number would round.

import { parseInt64 } from '../util/int64.ts';

export const revisionAnnotation = 'deployment.kubernetes.io/revision';

type Annotated = { metadata: { annotations?: Readonly<Record<string, string>> | undefined } } | undefined;

/** 0 if the annotation is missing or not an int64. */
export const revisionOf = (object: Annotated): bigint =>
  parseInt64(object?.metadata.annotations?.[revisionAnnotation]) ?? 0n;

/** Lowest revision first. */
export const byRevision = (a: Annotated, b: Annotated): number => Number(revisionOf(a) - revisionOf(b));
