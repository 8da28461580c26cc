// What happened during the learner's latest drain, read from the trace and from etcd's history.

import { isYours } from '../../src/base/trace/event.ts';
import { subresourceOf } from '../../src/base/trace/intents.ts';
import type { EndpointSlice, Node } from '../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../src/lessons/check.ts';
import { isEmpty } from '../_helpers/control-plane.ts';
import { must } from '../_helpers/criteria.ts';

const slicesPath = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
const tryAgain = 'Uncordon the node to try again.';

interface Drain {
  node: string;
  /** The trace event and the revision of the cordon. */
  seq: number;
  revision: string | undefined;
}

const writesSince = (look: Look, { seq }: Drain, kind: string) =>
  look.trace.events({ gates: ['committed'], subject: { kind, namespace: 'default' }, afterSeq: seq });

/** Asserts that a node is cordoned and empty. */
export async function completedDrain(look: Look): Promise<Drain> {
  const cordoned = (await look.list<Node>('/api/v1/nodes')).filter(({ spec }) => spec?.unschedulable);
  const node = cordoned[0]?.metadata.name;
  must(node, 'No node is cordoned.');
  must(cordoned.length === 1, 'More than one node is cordoned.');
  const cordon = look.trace.events({ gates: ['committed'], subject: { kind: 'Node', name: node } }).findLast(isYours);
  must(cordon, `The timeline no longer shows when ${node} was cordoned. ${tryAgain}`);
  await isEmpty(look, node);
  return { node, seq: cordon.seq, revision: cordon.subject?.resourceVersion };
}

/** Whether a pod of a Deployment was removed through the Eviction API, which obeys budgets. */
export const wasEvicted = (look: Look, drain: Drain, deployment: string): boolean =>
  writesSince(look, drain, 'Pod').some(
    (write) => subresourceOf(write) === 'eviction' && write.subject?.name.startsWith(`${deployment}-`),
  );

const hasReadyEndpoint = (slices: EndpointSlice[], service: string) =>
  slices
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === service)
    .some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready));

/** Asserts that each Service had a ready endpoint at every revision since the cordon. */
export async function keptEndpoints(look: Look, drain: Drain, services: readonly string[]): Promise<void> {
  const changes = writesSince(look, drain, 'EndpointSlice').map(({ subject }) => subject?.resourceVersion);
  for (const revision of [drain.revision, ...changes]) {
    // The list fails once etcd has compacted that revision.
    const slices = await look
      .list<EndpointSlice>(`${slicesPath}?resourceVersion=${revision}&resourceVersionMatch=Exact`)
      .catch(() => undefined);
    must(slices, `The endpoints from the time of the drain cannot be read. ${tryAgain}`);
    for (const service of services)
      must(
        hasReadyEndpoint(slices, service),
        `The Service ${service} had no ready endpoint for a time after ${drain.node} was cordoned.`,
      );
  }
}
