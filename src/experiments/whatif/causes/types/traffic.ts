// The causes that keep requests from a pod that serves, or send them to one that does not.

import { formatList } from '../../../../explain/explanation.ts';
import type { ObjectName } from '../../scenario.ts';
import { objectText } from '../../text/names.ts';

export const trafficTypes = {
  serviceSelector: () => 'This selector matches no pod.',
  narrowSelector: () =>
    "This selector matches only some of the workload's pods, and none of those worked. If the Service is meant to follow one pod, pass --accept=service/NAME to whatif.",
  /** `labels` are the keys whose values a release has changed. */
  selectsVersion: (cause: { labels: string[] }) =>
    `A release changes ${formatList(cause.labels)} here and in the pod template together. The Service drops the old pods at once, and has no endpoint until a new pod is ready.`,
  serviceSelectsTask: (cause: { task: ObjectName }) =>
    `This selector also matches the pods of ${objectText(cause.task)}, which get a share of the traffic while they run, and do not serve it.`,
  /** They name no port, while other selected pods declare `port`. With `workload`, it is theirs. */
  selectsPortlessPods({ port, workload }: { port: string; workload?: ObjectName }) {
    const pods = workload ? `the pods of ${objectText(workload)}, which` : 'pods that';
    return `This selector also matches ${pods} name no port and run another program than the pods that declare ${port}. Nobody answers their share of the requests. If they do listen there, declare it as a containerPort.`;
  },
  targetPort: () => 'The selected pods have no container port of this name and protocol, so the port has no endpoints.',
  /** Ports are written as "8080/TCP". `stated` are those that the pods declare or probe. */
  closedPort({ port, stated, isObserved }: { port: string; stated: string[]; isObserved: boolean }) {
    const forwards = `The Service forwards to port ${port}`;
    if (isObserved) return `${forwards}, and in your cluster its pods accept no connections there.`;
    return `${forwards}, but its pods declare or probe only ${formatList(stated)}. A port that they also listen on counts once it is a containerPort.`;
  },
  probePort({ flaw }: { flaw: 'unknownName' | 'servicePort' }) {
    return flaw === 'unknownName'
      ? 'The container has no port of this name, so the probe never runs and the pod never becomes ready.'
      : "This is the Service's port, but a probe connects to the pod, whose container declares another. It would fail, and leave the Service without endpoints.";
  },
  policyDeniesPort({ flaw, port }: { port?: string; flaw: 'noRule' | 'servicePort' | 'protocol' }) {
    const where = port ? `the pods on port ${port}` : 'the pods';
    switch (flaw) {
      case 'noRule':
        return `This policy isolates the Service's pods, and no rule of any policy lets a client reach ${where}.`;
      case 'servicePort':
        return `This is the Service's port, but a policy applies to the pod's. No rule lets a client reach ${where}.`;
      case 'protocol':
        return `This rule is for another protocol, and none lets a client reach ${where}.`;
    }
  },
  /** `entry` is an Ingress, a route, or the Service itself for its load balancer. */
  policyDeniesEntry({ entry }: { entry: ObjectName }) {
    return entry.kind === 'Service'
      ? "The policies admit only pods, so the load balancer's traffic is dropped. An external client matches only an ipBlock, or a rule without from."
      : `The policies admit only the application's own pods, so the proxy of ${objectText(entry)} cannot connect.`;
  },
  policyDeniesEgress({ to }: { to: 'service' | 'dns' }) {
    return to === 'dns'
      ? "No egress rule lets the Service's clients reach DNS on port 53/UDP, so they cannot resolve its name."
      : "No egress rule lets the Service's clients connect to its pods. Both ends must allow a connection.";
  },
  routeParent: () =>
    "No listener of these Gateways accepts the route. Its sectionName, port and hostnames must match one, whose allowedRoutes by default cover only the Gateway's namespace.",
  routePort: (cause: { service: ObjectName }) =>
    `${objectText(cause.service)} has no such port, so these requests fail. A backend names a port of the Service, not of its pods.`,
  routeService: (cause: { service: ObjectName }) =>
    `There is no Service of this name, and nothing routes to ${objectText(cause.service)}, whose name is similar.`,
  /** `isForPeers`: it is headless, or selects one pod by name. `clientService` has the same pods, without the field. */
  publishNotReadyAddresses({ isForPeers, clientService }: { isForPeers: boolean; clientService?: ObjectName }) {
    if (!isForPeers) {
      return 'This sends traffic to pods that are not ready, including those that are starting or dead. Peer discovery needs it only on a headless Service.';
    }
    const forClients = clientService
      ? `${objectText(clientService)} offers clients the same pods without it.`
      : 'Clients need a Service without it.';
    return `This keeps pods listed while they are starting or dead, which counts as dead traffic but is what peer discovery needs. ${forClients}`;
  },
  localTrafficPolicy: () =>
    "With Local, a node sends traffic only to its own pods, and drops it while it has none, although other nodes' pods work.",
  nodeFailureDetection: () =>
    "A lost node's pods stay endpoints until its heartbeats time out and it is marked NotReady. The cluster's --node-monitor-grace-period sets that time. More replicas do not shorten it, so clients need timeouts and retries.",
};
