// Formats the backoff periods and pull times in the kubelet's Events.

import { formatDuration } from '../../../base/lib/go-duration.ts';

/** A Go duration, rounded to milliseconds. */
export const goDuration = (milliseconds: number): string => formatDuration(Math.round(milliseconds));
