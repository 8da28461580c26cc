// Interprets a failed pull: its error, and when the kubelet tries again.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import { blockedByReader } from '../../../base/lib/http/restricted-egress.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import {
  exceedsSizeLimit,
  failedOffline,
  lacksEgress,
  notJson,
  parseImageAdvice,
} from '../../../kubernetes/api/node-messages.ts';
import type { ClusterReader } from '../../cluster-reader.ts';

/** In the order in which they are tried. */
const patterns = {
  denied: /unauthorized|denied|authentication/i,
  noToken: /failed to authorize/,
  unreachable: /no such host|unreachable|unavailable|refused|timeout|dial (?:tcp|udp)/i,
  notFound: /manifest unknown|not found|does not exist/i,
};

export interface PullError {
  type:
    | keyof typeof patterns
    | 'blocked'
    | 'platform'
    | 'offline'
    | 'noEgress'
    | 'tooLarge'
    | 'notRegistry'
    | 'unprovided'
    | 'unknownTag'
    | 'unsupported'
    | 'transfer'
    | 'status';
  /** A part of the message, for the last four types. */
  quote?: string;
}

const unexpectedStatus = /unexpected status from .*?: (?<status>(?:403|5\d\d)\b)/;
/** Errors that need no rewording, and that may contain the words of `patterns`. */
const transferError =
  /unexpected digest|failed size validation|toomanyrequests|429 Too Many|x509|certificate|HTTP response to HTTPS|proxyconnect|max depth exceeded|could not fetch content/i;
const quotedNameOrPath = /"[^"\s]*"|[^\s/]*\/\S*[^\s:]/g;

/** An image may be named like an error: shop/certificate-api. */
const withoutNames = (message: string) => message.replace(quotedNameOrPath, 'NAME');

/** `isBuiltHere`: the user has built the image under another tag, so what the page bundles is of no interest. */
export function classifyPullError(message: string, { isBuiltHere }: { isBuiltHere: boolean }): PullError | undefined {
  if (message.includes(blockedByReader)) return { type: 'blocked' };
  if (/no match for platform|no matching manifest/.test(message)) return { type: 'platform' };
  if (!isBuiltHere && failedOffline(message)) return { type: 'offline' };
  const error = withoutNames(message);
  const advice = isBuiltHere || patterns.denied.test(error) ? undefined : parseImageAdvice(message);
  if (advice?.kind === 'specific') {
    return { type: advice.text.includes(' has no tag "') ? 'unknownTag' : 'unsupported', quote: advice.text };
  }
  if (lacksEgress(message)) return { type: 'noEgress' };
  if (exceedsSizeLimit(message)) return { type: 'tooLarge' };
  const parts = message.split(': ');
  const at = parts.findIndex((part) => transferError.test(withoutNames(part)));
  if (at >= 0) return { type: 'transfer', quote: parts.slice(at).join(': ') };
  if (message.includes(notJson)) return { type: 'notRegistry' };
  const status = unexpectedStatus.exec(error)?.groups?.status;
  if (status) return { type: 'status', quote: status };
  const type = (Object.keys(patterns) as (keyof typeof patterns)[]).find((each) => patterns[each].test(error));
  if (type) return { type };
  return advice?.kind === 'typo' ? { type: 'unprovided' } : undefined;
}

const initialBackoffMs = 10_000;
export const maxBackoffMs = 300_000;

/** An upper bound, because the kubelet's Events are rate-limited. */
export function pullBackoffMs(reader: ClusterReader, { status }: Pod): number {
  const age = elapsedSince(Date.parse(status?.startTime ?? ''), reader.instant);
  // The back-off doubles, so it is at most as long as all earlier ones together.
  return Number.isNaN(age) ? maxBackoffMs : Math.min(age + initialBackoffMs, maxBackoffMs);
}
