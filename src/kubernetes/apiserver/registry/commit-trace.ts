// Traces each write before and after its commit, linking the client's span to the resulting revision.

import type { Intent } from '../../../base/env/intent.ts';
import type { ObjectReference } from '../../../base/env/trace.ts';
import type { ContainerStatus, PodStatus } from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import type { Entry } from '../storage/entry.ts';
import type { CommitObserver } from '../storage/store.ts';
import { summarizeChange } from './change-summary.ts';

function reference({ apiVersion, kind, metadata }: KubeObject): ObjectReference {
  const out: ObjectReference = { apiVersion, kind, name: metadata.name };
  if (metadata.namespace) out.namespace = metadata.namespace;
  if (metadata.uid) out.uid = metadata.uid;
  return out;
}

/** Records the resourceVersion that a write requires, beside the stored one. */
export function notePrecondition(
  context: RequestContext,
  kind: string,
  required: string | undefined,
  current: Entry,
): void {
  const { facts, info } = context;
  if (facts?.kind !== kind || !required || required === '0') return;
  facts.stored = String(current.revision);
  // A patched or bound object inherits the stored version, which the client did not send.
  if (info.verb === 'update' || info.verb === 'delete' || required !== facts.stored) facts.precondition = required;
}

function stateOf({ state, ready }: ContainerStatus): string {
  if (state?.running) return ready ? 'ready' : 'running';
  return state?.terminated ? 'terminated' : 'waiting';
}

/** Lets a replay find the revision at which a container's change was reported. */
function containerStates(pod: KubeObject): Record<string, string> {
  const status = pod['status'] as PodStatus | undefined;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return Object.fromEntries(containers.map((container) => [container.name, stateOf(container)]));
}

/** An observer that passes the gate "write" and records "committed". */
export function commitObserver(context: RequestContext, verb: string): CommitObserver {
  const { env, user, span, parentSpanId, info, facts } = context;
  const intents: Intent[] = [{ type: 'write', verb, ...(info.subresource && { subresource: info.subresource }) }];
  const base = { context: span, ...(parentSpanId !== undefined && { parentSpanId }) };
  return {
    before(_key, object, previous) {
      if (!env.trace.wants('write')) return undefined;
      const target = object ?? previous?.object;
      if (!target) return undefined;
      return env.trace.gate({
        gate: 'write',
        ...base,
        subject: reference(target),
        intents,
        detail: {
          user: user.name,
          verb,
          ...(facts && { facts: { ...facts } }),
          ...(object && previous && { changes: summarizeChange(previous.object, object) }),
          ...(!object && { removes: true }),
        },
        ...(previous && {
          causes: [{ resourceVersion: String(previous.revision), object: reference(previous.object) }],
        }),
      });
    },
    after(_key, revision, object, previous: Entry | undefined) {
      if (!env.trace.wants('committed')) return;
      const target = object ?? previous?.object;
      if (!target) return;
      const isPodStatus = info.resource === 'pods' && target.apiVersion === 'v1' && info.subresource === 'status';
      env.trace.record({
        gate: 'committed',
        ...base,
        subject: { ...reference(target), resourceVersion: String(revision) },
        intents,
        detail: {
          user: user.name,
          verb,
          ...(previous && { replaced: String(previous.revision) }),
          ...(isPodStatus && { containers: containerStates(target) }),
        },
      });
    },
  };
}
