// Finds pods without a sidecar that call a Service whose routes or policies need one.

import { proxyTypeOf } from '../../../addons/istio/api/index.ts';
import { splitKind } from '../../../base/lib/qualified-kind.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { ranked } from '../../causes/ranking.ts';
import { argvOf } from '../../diagnose/containers/command-line.ts';
import { dialled, serviceAt } from '../../diagnose/network/dial.ts';
import { withPort } from '../../diagnose/network/service-ports.ts';
import { locatedAt } from '../../observation.ts';
import { checkServiceConnection } from './connection.ts';
import { containersField, isSystemNamespace } from './injection.ts';
import { meshCauses } from './mesh-causes.ts';
import type { Message } from './messages.ts';
import type { Snapshot } from './snapshot.ts';

/** Each costs a request to its node. */
const maxCallers = 20;
const httpUrl = /\bhttp:\/\/(?<address>[\w.-]+)(?::(?<port>\d+))?/g;

function urlsIn({ spec }: Pod) {
  const text = spec.containers
    .flatMap((each) => [...argvOf(each), ...(each.env ?? []).map(({ value }) => value)])
    .join(' ');
  return [...text.matchAll(httpUrl)].map((match) => {
    const { address = '', port = '80' } = match.groups ?? {};
    return { url: match[0], address, port: Number(port) };
  });
}

/** The evidence of a call is the node's record of connections, or else a URL in the pod's spec. */
export async function* checkCallers(snapshot: Snapshot): AsyncGenerator<Message> {
  const { reader, pods, virtualServices, peerAuthentications, authorizationPolicies } = snapshot;
  if (virtualServices.length + peerAuthentications.length + authorizationPolicies.length === 0) return;

  const callers = pods.filter(
    (pod) => pod.status?.phase === 'Running' && !proxyTypeOf(pod) && !isSystemNamespace(pod.metadata.namespace),
  );
  for (const pod of callers.slice(0, maxCallers)) {
    const found: Message[] = [];
    const calls = [...(await dialled(reader, pod)), ...urlsIn(pod)];
    for (const call of calls) {
      const service = await serviceAt(reader, pod, call.address);
      const port = service?.spec.ports?.find((each) => each.port === call.port);
      if (!service || !port) continue;
      const why = await checkServiceConnection(reader, pod, withPort(service, port));
      const [because] = why?.findings ?? [];
      if (!why?.about || !because) continue;
      // A policy that merely depends on the request has nothing to do with the sidecar.
      if (why.state === 'ok' && splitKind(why.about.kind).kind === 'AuthorizationPolicy') continue;
      const url = 'url' in call ? call.url : undefined;
      const location = locatedAt(containersField(pod));
      found.push(meshCauses.istioCallerOutsideMesh({ ...location, related: [why.about], url, because }));
    }
    yield* ranked(found);
  }
}
