// The causes of a failed HTTP request that its client, its packets or its response show.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import { code, namespaceFlag, type ObjectKey, sentence } from '../explanation.ts';
import { type FaultTarget, pastStateOf } from '../faults/fault-causes.ts';

type At = { object: ObjectKey };
type Port = { port: number };
/** The `why` command that sends the corrected request. */
export type Retry = { retry: string };

export const didYouMean = (name: string | undefined) => (name ? ` Did you mean ${code(name)}?` : '');

const nothingListens = (port: number, isLocal: boolean) =>
  isLocal
    ? `Nothing listens on port ${port} of localhost, which is this terminal: no kubectl port-forward is running for it, and no Service has it as its nodePort.`
    : `Nothing listens on port ${port} of this node, and no Service has it as its nodePort.`;

export const requestCauses = defineCauses({
  serviceNameOutsideCluster({ object, url, client }: At & { url: string; client: string | undefined }) {
    const scope = namespaceFlag(object.namespace);
    const why = `why ${shellQuote(url)} --from ${client ?? 'client'}${scope}`;
    const start = `kubectl run client${scope} --image=busybox -- sleep 3600 && kubectl wait pod/client${scope} --for=condition=Ready`;
    return {
      text: `The name of the Service ${code(object.name)} resolves only in pods, which use cluster DNS. The terminal and a browser are outside the cluster.`,
      advice: { text: 'Send the request from a pod.', command: client ? why : `${start} && ${why}` },
    };
  },
  unknownServiceOutsideCluster: ({ object, similar }: At & { similar: string | undefined }) => ({
    text: `There is no Service ${code(object.name)}${object.namespace ? ` in the namespace ${object.namespace}` : ''}, and Service names resolve only in pods.${didYouMean(similar)}`,
    advice: { text: 'Correct the name or create the Service, and add --from POD.', command: 'kubectl get services -A' },
  }),
  hostNotServed: ({ host, similar }: { host: string; similar: string | undefined }) => ({
    text: `No Ingress or route serves the host ${code(host)}, so it has no address.${didYouMean(similar)}`,
    advice: 'Correct the host name, or add it to an Ingress or route.',
  }),
  policyMayBlockTerminal: ({ object }: At) => ({
    text: `The NetworkPolicy ${code(object.name)} limits ingress to the pods behind that address. The terminal's connections come from a node's IP address, which no podSelector or namespaceSelector matches.`,
    advice: 'Add an ingress rule with an ipBlock or without `from`, or send the request with --from an allowed pod.',
  }),
  ingressPortNotOpen: ({ object, port }: At & Port) => ({
    text: `No controller serves the Ingress ${code(object.name)} yet, so nothing listens on port ${port}.`,
    advice: { text: 'Check that an Ingress controller runs for its class.', command: 'kubectl get ingressclasses' },
  }),
  terminalDialledUnusedAddress: ({ address, port, isIp }: Port & { address: string; isIp: boolean }) => ({
    text: isIp
      ? `No pod, Service or node has the IP address ${address}.`
      : `Nothing that serves ${code(address)} listens on port ${port}.`,
    advice: {
      text: 'Compare it with the addresses and ports in use.',
      command: 'kubectl get pods,services -A -o wide',
    },
  }),
  portNotExposed: ({ port, isLocal }: Port & { isLocal: boolean }) => ({
    text: nothingListens(port, isLocal),
    advice: {
      text: "Use a Service's nodePort, or keep kubectl port-forward running in the background or in another terminal.",
      command: 'kubectl get services -A',
    },
  }),
  portOnlyInsideCluster(
    cause: At & Port & Retry & { isLocal: boolean; servicePort: number; nodePort: number | undefined },
  ) {
    const { object, port, nodePort } = cause;
    const forward = `kubectl port-forward service/${object.name}${namespaceFlag(object.namespace)} ${port}:${cause.servicePort} &`;
    return {
      text: `${nothingListens(port, cause.isLocal)} The Service ${code(object.name)} uses port ${port}, but only inside the cluster.`,
      advice: nodePort
        ? { text: `Use its nodePort, ${nodePort}.`, command: cause.retry }
        : { text: 'Forward the port, and keep that command running.', command: forward },
    };
  },
  dialledNodeWithoutEndpoint: () => ({
    text: 'With externalTrafficPolicy: Local, a node responds only if it runs a pod of the Service, and this one does not.',
    advice: 'Connect to a node that runs one, or set externalTrafficPolicy: Cluster.',
  }),
  tracedPacketDropped: ({ object }: { object?: ObjectKey | undefined }) => ({
    text: 'That loss between the nodes makes the request fail.',
    advice: object
      ? { text: 'Check the node.', command: `why node/${object.name}` }
      : { text: 'Check the nodes and the network between them.', command: 'kubectl get nodes -o wide' },
  }),
  tracedPacketDenied: () => 'A NetworkPolicy denies the connection.',
  hostHeaderMisplaced: ({ sent, meant, retry }: Retry & { sent: string; meant: string }) => ({
    text: `-H takes \`NAME: VALUE\`, but was given an address, so the Host header was ${code(sent)} and not ${code(meant)}.`,
    advice: { text: 'Name the header.', command: retry },
  }),
  clientSentPlainHttp: ({ port, retry }: Port & Retry) => ({
    text: `Port ${port} expects TLS, and the request was plain HTTP.`,
    advice: { text: 'Use https.', command: retry },
  }),
  upstreamGotPlainHttp: ({ upstream, role }: { upstream: string; role: string }) =>
    `The server at ${upstream} expects TLS, and the ${role} sent it plain HTTP.`,
  proxyRedirectsForever: ({ role }: { role: string }) => ({
    text: `The ${role} sends the redirect.`,
    advice: "Make the redirect's rule match only requests that are not yet at its target.",
  }),
  serverRedirectsOffloadedTls: ({ role }: { role: string }) => ({
    text: `TLS ends at the ${role}, so the application may see plain HTTP and redirect to HTTPS again.`,
    advice: 'Make the application trust X-Forwarded-Proto, or turn its redirect off.',
  }),
  loggedBesideRequest: ({ object, line }: At & { line: string }) =>
    `During the request, the ${object.kind === 'Pod' ? `pod ${object.name}` : `container ${code(object.name)}`} logged ${code(line)}.`,
  dependencyStillWaiting: () => 'No check found a fault, so it may only need more time.',
  targetPortMayBeClosed: ({ object, port }: At & Port) => ({
    text: `The Service ${code(object.name)} has a ready endpoint, so its pods may not listen on its targetPort, ${port}.`,
    advice: "Compare it with the port in the application's settings or log.",
  }),
  faultOnPathThen: ({ object, ...fault }: At & Pick<FaultTarget, 'name' | 'how'>) =>
    `When the request failed, ${pastStateOf(fault)}, so the pod ${object.name} was unreachable. That fault has ended.`,
  podWarnedThen: ({ object, message }: At & { message: string }) => ({
    text: `When the command failed, the pod ${object.name} was not ready, and had this warning: ${sentence(message)}`,
    advice: 'The state has changed since. Repeat the command.',
  }),
  noReadyEndpointThen: ({ object }: At) =>
    `The Service ${code(object.name)} had no ready endpoint when the request failed.`,
});
