// The analyzers' messages about VirtualServices, DestinationRules and Gateways.

import { meshGateway } from '../../../addons/istio/api/index.ts';
import type { ShadowedRoute } from '../../../addons/istio/api/shadowed-routes.ts';
import { formatLabels, type Labels } from '../../../kubernetes/api/selection/labels.ts';
import { defineCauses } from '../../causes/cause.ts';
import { argsAt, showLabels } from '../../diagnose/network/observations.ts';
import { code, formatList, type ObjectKey } from '../../explanation.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';
import { jsonPatchCommand } from '../common.ts';
import { editAdvice, fullName, type MessageTable, type Reported } from './messages.ts';

export interface RouteDestination {
  /** Its field in the VirtualService. */
  path: string;
  /** The host as written in the route. `hostname` is the fully qualified form. */
  host: string;
  hostname: string;
  subset?: string;
  port?: number;
  /** Clients get their responses from it, as opposed to a mirror or a weight of 0. */
  serves: boolean;
}

type Routed = Reported & RouteDestination;
/** `near`: the Service's host that it may be meant for. */
type UnknownHost = Reported & { hostname: string; near: string | undefined };

interface UnusedRoutes extends Reported {
  kinds: string[];
  gateway: ObjectKey;
  port: { number: number; protocol?: string };
  /** The kind of routes that the port uses. */
  routeKind: string;
  /** Set if the port terminates TLS. */
  termination: { mode: string | undefined } | undefined;
}

const notFound = (what: string, name: string) =>
  ({ code: 'IST0101', headline: `Referenced ${what} not found: ${JSON.stringify(name)}` }) as const;

const hostAdvice = ({ object, near }: UnknownHost) =>
  editAdvice(
    object,
    near
      ? `Did you mean ${code(near)}? Only a name without dots is expanded, and only within this object's namespace.`
      : 'Correct the host, or create a Service or ServiceEntry for it.',
  );

/** Adds what clients see if the destination does not exist. */
function destinationNames({ serves, path }: Routed, what: string): string {
  if (!serves) return `${path} names ${what}.`;
  const isHttp = path.startsWith('spec.http');
  return `${path} names ${what}. ${isHttp ? 'Requests routed there get 503 (NC).' : 'Connections routed there are closed.'}`;
}

function describeServer({ kinds, port, routeKind, termination }: UnusedRoutes) {
  if (routeKind === 'tls') {
    const terminate = ', or terminate TLS at the Gateway with the protocol HTTPS and tls.mode SIMPLE';
    return { behavior: 'passes TLS through', alternative: kinds.includes('http') ? terminate : '' };
  }
  if (!termination) return { behavior: `has the protocol ${port.protocol}`, alternative: '' };
  const passThrough = ', or set tls.mode to PASSTHROUGH if the application serves TLS itself';
  return {
    behavior: `terminates TLS (mode ${termination.mode})`,
    alternative: kinds.includes('tls') ? passThrough : '',
  };
}

export const routingCauses = defineCauses({
  // VirtualServices
  istioDestinationUnknown: (cause: Routed & UnknownHost) => ({
    ...notFound(cause.path.includes('mirror') ? 'mirror host' : 'host', cause.host),
    text: destinationNames(cause, `the host ${code(cause.hostname)}, which no Service or ServiceEntry has`),
    advice: hostAdvice(cause),
  }),
  istioPortUnknown: ({ ports, ...cause }: Routed & { ports: string[] }) => ({
    ...notFound('host:port', `${cause.host}:${cause.port}`),
    text: destinationNames(cause, `port ${cause.port}, but ${code(cause.host)} has only ${formatList(ports)}`),
    advice: editAdvice(cause.object, "Use the Service's port, not its targetPort."),
  }),
  istioPortRequired: ({ object, path, host, ports }: Routed & { ports: string[] }) => ({
    code: 'IST0112',
    headline: `This VirtualService routes to a service "${host}" that exposes multiple ports [${ports.join(' ')}]. Specifying a port in the destination is required to disambiguate.`,
    text: `${path} names no port, so it works only for traffic that arrives on a port that ${code(host)} has (${formatList(ports)}).`,
    advice: editAdvice(object, 'Set destination.port.number.'),
  }),
  istioSubsetUndefined(cause: Routed & { subset: string; rule: ObjectKey | undefined; defined: string[] }) {
    const { path, host, subset, rule, defined } = cause;
    const subsets = formatList(defined.map(code)) || 'no subsets';
    return {
      ...notFound(`${path.includes('mirror') ? 'mirror' : 'host'}+subset in destinationrule`, `${host}+${subset}`),
      text: destinationNames(cause, `the subset ${code(subset)} of ${code(host)}, which no DestinationRule defines`),
      advice: rule
        ? editAdvice(rule, `Add it to the DestinationRule, which defines ${subsets}.`)
        : `Create a DestinationRule for ${code(host)} with that subset and its pods' labels.`,
    };
  },
  istioDelegateMissing: ({ object, route, name }: Reported & { route: number; name: string }) => ({
    ...notFound('delegate', name),
    text: `spec.http[${route}] delegates to the VirtualService ${name}, which does not exist.`,
    advice: editAdvice(object, 'Create it, or correct the name.'),
  }),
  istioHostsConflict: ({ object, host, names }: Reported & { host: string; names: string[] }) => ({
    code: 'IST0109',
    headline: `The VirtualServices ${names} associated with mesh gateway define the same host */${host} which can lead to undefined behavior.`,
    text: `${formatList(names)} have the same host, ${code(host)}, and a sidecar uses the HTTP routes of only one.`,
    advice: editAdvice(object, 'Merge their routes into one VirtualService.'),
  }),
  istioHostUnresolvable: (cause: UnknownHost) => ({
    code: 'IST0167',
    text: `Its host ${code(cause.hostname)} is not a Service, so clients cannot resolve it.`,
    advice: hostAdvice(cause),
  }),
  istioRouteShadowed: ({ object, path, isWholeRule, winners, warning }: Reported & ShadowedRoute) => ({
    code: isWholeRule ? 'IST0130' : 'IST0131',
    headline: warning,
    text: `${path} is never used, because ${winners.join(' or ')} matches ${isWholeRule ? 'all its traffic ' : ''}first.`,
    advice: editAdvice(object, 'The first match wins, so put specific rules before general ones.'),
  }),
  istioFaultComesFirst(cause: Reported & { field: string; skipsRetries: boolean; skipsTimeout: boolean }) {
    const ignored: string[] = [];
    if (cause.skipsRetries) ignored.push('its retries do not repeat an injected abort');
    if (cause.skipsTimeout) ignored.push('its timeout starts only after an injected delay');
    return {
      code: 'DRY0107',
      text: `${cause.field} injects its fault before it routes the request, so ${formatList(ignored)}.`,
      advice: editAdvice(cause.object, 'Inject the fault one hop further on, or make the destination itself fail.'),
    };
  },
  istioRoutesSkipMesh({ object, host, gateways }: Reported & { host: string; gateways: string[] }) {
    const operation = { op: 'add', path: '/spec/gateways/-', value: meshGateway } as const;
    const command = jsonPatchCommand(`virtualservice ${argsAt(object)}`, operation);
    return {
      code: 'DRY0108',
      text: `Its hosts include the Service ${code(host)}, but spec.gateways lacks \`mesh\`, so its routes apply only at ${formatList(gateways)}. Requests from pods ignore them.`,
      advice: { text: 'Add `mesh` to spec.gateways.', command },
    };
  },
  istioGatewayMissing: (cause: Reported & { reference: string; name: string; near: string | undefined }) => ({
    ...notFound('gateway', cause.reference),
    text: `It binds to the Istio Gateway ${cause.name}, which does not exist.`,
    advice: editAdvice(
      cause.object,
      cause.near ? `Did you mean ${code(cause.near)}?` : 'Create the Gateway, or correct the name.',
    ),
  }),
  istioRouteKindUnused(cause: UnusedRoutes) {
    const { object, kinds, gateway, port, routeKind } = cause;
    const { behavior, alternative } = describeServer(cause);
    return {
      code: 'DRY0109',
      text: `The VirtualService ${object.name} has only ${formatList(kinds.map(code))} routes, but port ${port.number} of the Gateway ${fullName(gateway)} ${behavior}, so it uses only ${code(routeKind)} routes.`,
      advice: editAdvice(object, `Write the routes under spec.${routeKind}${alternative}.`),
    };
  },
  istioHostsNotAdmitted: (cause: Reported & { gateway: string; hosts: string[]; admitted: string[] }) => ({
    code: 'IST0132',
    headline: `one or more host [${cause.hosts.join(' ')}] defined in VirtualService ${fullName(cause.object)} not found in Gateway ${cause.gateway}.`,
    text: `The Gateway ${cause.gateway} ignores its routes, because it admits only ${formatList(cause.admitted.map(code))}.`,
    advice: editAdvice(cause.object, 'List the same host in both objects.'),
  }),

  // DestinationRules
  istioRuleHostUnknown: (cause: UnknownHost & { host: string }) => ({
    code: 'IST0174',
    headline: `The host ${cause.host} defined in the DestinationRule does not match any services in the mesh.`,
    text: `No Service or ServiceEntry has the host ${code(cause.hostname)}, so the rule has no effect.`,
    advice: hostAdvice(cause),
  }),
  istioSubsetEmpty(cause: Reported & { name: string; labels: Labels; service: ObjectKey; user?: ObjectKey }) {
    const { name, labels, service, user } = cause;
    const effect = user
      ? `Requests that the VirtualService ${fullName(user)} routes there get 503 (UH).`
      : 'That is harmless while no route depends on it.';
    return {
      code: 'IST0173',
      headline: `The Subset ${name} defined in the DestinationRule does not select any pods. Which may lead to 503 UH (NoHealthyUpstream).`,
      text: `The subset ${code(name)} (${formatLabels(labels)}) matches no pod of the Service ${code(service.name)}. ${effect}`,
      advice: { text: "Deploy that version, or correct the subset's labels.", command: showLabels(service) },
    };
  },

  // Gateways
  istioGatewayHasNoPod: ({ object, selector }: Reported & { selector: string }) => ({
    ...notFound('selector', selector),
    text: `No pod has the labels ${code(selector)}, so no proxy serves it.`,
    advice: editAdvice(
      object,
      'Select a gateway. The profiles default and demo install one with the label istio=ingressgateway.',
    ),
  }),
  istioPortNotExposed: ({
    selector,
    service,
    port,
  }: Reported & { selector: string; service: ObjectKey; port: number }) => ({
    code: 'IST0162',
    headline: `The gateway is listening on a target port (port ${port}) that is not defined in the Service associated with its workload instances (Pod selector ${selector}).`,
    text: `The Service ${fullName(service)} does not forward port ${port}.`,
    advice: editAdvice(service, 'Add the port to the Service, or use one that it has.'),
  }),
  istioCredentialMissing: ({
    port,
    secret,
    similar,
  }: Reported & { port: number; secret: ObjectKey; similar: SimilarObjects }) => ({
    ...notFound('credentialName', secret.name),
    text: withSimilar(
      `TLS handshakes on port ${port} fail, because there is no Secret ${code(secret.name)} in ${secret.namespace}.`,
      similar,
    ),
    advice: {
      text: "Create it in the namespace of the gateway's pods.",
      command: `kubectl create secret tls ${argsAt(secret)} --cert=tls.crt --key=tls.key`,
    },
  }),
  istioCredentialIncomplete: (cause: Reported & { port: number; secret: ObjectKey; missing: string[] }) => ({
    code: 'IST0161',
    headline: `The credential referenced by the Gateway ${cause.object.name} in namespace ${cause.object.namespace} is invalid, which can cause the traffic not to work as expected.`,
    text: `TLS handshakes on port ${cause.port} fail, because the Secret ${fullName(cause.secret)} lacks ${formatList(cause.missing)}.`,
    advice: 'Create the Secret again with all its keys.',
  }),
} satisfies MessageTable);
