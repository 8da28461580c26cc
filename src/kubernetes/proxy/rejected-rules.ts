// Reports rules that a node rejects in an Event. Upstream only logs them, but here there is no log to look in.

import type { EventRecorder } from '../client/index.ts';
import { RuntimeError } from '../cri/runtime.ts';

/** nft quotes the rejected rule, which can list thousands of addresses. */
const maxMessageLength = 1024;

/** Ignores other errors. They mean that the machine is unavailable, which the Node's conditions show. */
export function reportRejectedRules(
  recorder: EventRecorder,
  nodeName: string,
  { reason, effect }: { reason: string; effect: string },
  error: unknown,
): void {
  if (!(error instanceof RuntimeError && error.reason === 'InvalidArgument')) return;
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: nodeName, uid: nodeName } };
  recorder.event(node, 'Warning', reason, `${effect}: ${error.message}`.slice(0, maxMessageLength));
}
