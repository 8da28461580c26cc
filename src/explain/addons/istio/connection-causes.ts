// What the mesh does to a connection, whether that is predicted or a proxy recorded it.

import type { ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { defineCauses, type Location } from '../../causes/cause.ts';
import { argsAt } from '../../diagnose/network/observations.ts';
import { code, joinSentences, type ObjectKey } from '../../explanation.ts';
import { jsonPatchCommand } from '../common.ts';
import { configured } from '../proxies/proxy-causes.ts';
import { describeServerTls, type Injection, type Server, sidecarAdvice } from './mesh-causes.ts';
import { editAdvice, fullName, titleOf } from './messages.ts';

type Located = { object: ObjectKey };
type Call = Located & { caller: string; pod: string };

interface UnrecognizedService extends Located {
  host: string;
  isBlocked: boolean;
  /** The Service's own host name, if the Host header names something else. */
  hostname: string | undefined;
  /** What the server's sidecar recorded. */
  refusal: string | undefined;
}

const changeRules = 'If that is not intended, change its rules.';

/** The protocol in a port's name: PROTOCOL[-SUFFIX]. */
const protocolPrefix = /^[^-]+/;

export const meshConnectionCauses = defineCauses({
  meshDenies: ({ object, caller, pod, reasons }: Call & { reasons: string[] }) => ({
    text: joinSentences(`The mesh rejects traffic from ${caller} to ${pod}.`, ...reasons),
    advice: editAdvice(object, changeRules),
  }),
  meshMayDeny: ({ object, caller, pod }: Call) => ({
    text: `Whether the ${titleOf(object)} allows a request from ${caller} to ${pod} depends on the request.`,
    advice: editAdvice(object, changeRules),
  }),
  meshDeniesOutbound: ({ object, caller, reason }: Located & { caller: string; reason: string }) => ({
    text: `The sidecar of ${caller} rejects its outbound traffic. ${reason}`,
    advice: editAdvice(object, 'Replace what cannot be enforced.'),
  }),
  meshClientLacksSidecar: ({ injection, server }: { injection: Injection; server: Server }) => ({
    text: `${injection.pod.name} has no sidecar and cannot use mutual TLS, but ${describeServerTls(server)}, so connections fail.`,
    advice: sidecarAdvice(injection),
  }),
  meshSendsPlainText: ({ server, usesService }: { server: Server; usesService: boolean }) => ({
    text: `${usesService ? 'Automatic mutual TLS is off' : "A sidecar does not use mutual TLS for a pod's IP address"}, but ${describeServerTls(server)}, so connections fail.`,
    advice: usesService ? 'Set the TLS mode ISTIO_MUTUAL in a DestinationRule.' : 'Connect through a Service.',
  }),
  meshPartlyFails: () => 'Some traffic fails.',
  meshRoutesBypassed: ({ object, injection }: Located & { injection: Injection }) => ({
    text: `${injection.pod.name} has no sidecar, so the VirtualService ${fullName(object)} does not apply to its requests.`,
    advice: sidecarAdvice(injection),
  }),
  meshRoutesUnbound: ({ object }: Located) => ({
    text: `The VirtualService ${fullName(object)} has that host, but does not apply on this port of the gateway.`,
    advice: editAdvice(object, "Compare its gateways, routes and matches with the Gateway's servers."),
  }),
  meshParsesPortAsHttp({ object, port, index }: Located & { port: ServicePort; index: number }) {
    const field = port.appProtocol ? 'appProtocol' : 'name';
    const value = port.appProtocol ? 'tcp' : port.name?.replace(protocolPrefix, 'tcp');
    const operation = { op: 'replace', path: `/spec/ports/${index}/${field}`, value } as const;
    return {
      text: `Port ${port.port} of the Service ${object.name} has the ${field} ${code(port[field] ?? '')}, so the proxies parse its traffic as HTTP, but the client sent another protocol or TLS.`,
      advice: { text: 'Declare the port as TCP.', command: jsonPatchCommand(`service ${argsAt(object)}`, operation) },
    };
  },
  meshMissesService({ object, host, isBlocked, hostname, refusal }: UnrecognizedService) {
    const reason = hostname
      ? `The request went to the Service ${object.name}, but its Host header was ${code(host)}. A sidecar routes HTTP by that header`
      : `The sidecar has no route for ${code(host)}, which belongs to the Service ${object.name}`;
    const effect = isBlocked ? 'blocked it' : 'passed it through (PassthroughCluster) without routes or mutual TLS';
    return {
      text: joinSentences(`${reason}, so it ${effect}.`, refusal),
      advice: hostname
        ? `Send the Host header ${hostname}. A reverse proxy must not forward its client's Host header.`
        : "Call the Service by its name, and check that no Sidecar's egress hosts or exportTo hide it from the client.",
    };
  },
  meshBlocksHost: (cause: Location & { host: string }) =>
    configured(
      cause,
      `${code(cause.host)} is not in the service registry, and the outbound policy REGISTRY_ONLY blocks such hosts (BlackHoleCluster).`,
      'Add a ServiceEntry for the host.',
    ),
  meshProxyUnconfigured: ({ object, container }: Located & { container: string }) => ({
    text: 'The proxy has no configuration or certificate from istiod yet.',
    advice: {
      text: 'Check that istiod is running, and that NetworkPolicies allow DNS and its port 15012.',
      command: `kubectl logs ${argsAt(object)} -c ${container}`,
    },
  }),
});
