// Routes the requests that curl sends on a node to loopback and node addresses. They need no API server.

import type { Clock } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { type FetchTarget, serveFetch } from '../../../base/lib/http/fetch-server.ts';
import { textResponse } from '../../../base/lib/http/http-link.ts';
import { socketPair } from '../../../base/lib/memory-socket.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { AcceptOptions } from '../../../base/lib/tls/index.ts';
import { advertiseAddress } from '../../../cluster/config/pki.ts';
import { connectNode, type NodeClient } from '../../../cluster/node-client.ts';
import { etcdListener, memberAt, withNodeAddresses } from '../../../cluster/static-control-plane/etcd-listener.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import { lookUpHost } from '../../../kubernetes/cri/pod-files.ts';
import type { ShellIo } from '../../command.ts';
import { connectFailure } from './errors.ts';
import { Lookups } from './lookups.ts';
import { nodeAt, waitForKubeProxy } from './node-network.ts';
import { portOf } from './overrides.ts';
import type { Route } from './route.ts';
import { isLoopback, isNodePort, openedAt } from './routing.ts';

const ports = { etcd: 2379, kubeletHealth: 10248, proxyHealth: 10256 };

/** A connection to a server that runs beside the guest, and so has no socket in it. */
async function connectInMemory(clock: Clock, handler: FetchTarget, tls?: AcceptOptions): Promise<Duplex> {
  const [client, server] = socketPair();
  let secured: Duplex | Promise<Duplex> = server;
  if (tls) {
    const { acceptTls } = await loadModule(() => import('../../../base/lib/tls/index.ts'));
    secured = acceptTls(server, tls);
  }
  Promise.resolve(secured).then(
    (connection) => serveFetch(clock, connection, handler),
    () => {}, // the client sees the failed handshake
  );
  return client;
}

async function connectToHealth(
  clock: Clock,
  node: NodeClient,
  component: string,
  paths: RegExp,
): Promise<Duplex | undefined> {
  const response = await node.fetch(`/health/${component}`);
  const body = await response.text();
  // The console responds with 400 if the component is not running.
  if (response.status === 400) return undefined;
  return connectInMemory(clock, async (path) =>
    paths.test(path) ? new Response(body, response) : textResponse(404, '404 page not found'),
  );
}

/** Replaces the URL's host by its IPv4 address in the node's /etc/hosts. */
export async function resolveOnNode(url: URL, io: ShellIo): Promise<URL> {
  const name = url.hostname;
  if (/^[\d.]+$/.test(name) || isLoopback(name) || nodeAt(name, io)) return url;
  const hostname = lookUpHost(new TextDecoder().decode(await io.files.read('/etc/hosts')), name);
  return hostname ? Object.assign(new URL(url), { hostname }) : url;
}

/** Undefined if the terminal's routing applies, which never sends these addresses to the real network either. */
export async function routeFromNode(
  url: URL,
  io: ShellIo,
  signal: AbortSignal | undefined,
): Promise<Route | undefined> {
  const { cluster, node } = io;
  if (!cluster || !node) return undefined;
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(portOf(url));
  const name = `${host} port ${port}`;
  const isLocal = isLoopback(host);
  if (openedAt(host, port, io) || !(isLocal || nodeAt(host, io))) return undefined;

  const peer = isLocal ? node : connectNode(cluster, host);
  const loopbackAddress = host.startsWith('127.') ? host : '127.0.0.1';
  const address = isLocal ? loopbackAddress : peer.ip;
  const controlPlane = cluster.config.kubeadm && memberAt(cluster.config, peer.name, node.name);
  const fetchEtcd = cluster.fetchEtcd?.bind(cluster);
  const connect = async (): Promise<Duplex | undefined> => {
    if (peer.unreachable(node.name)) return undefined;
    if (port === ports.kubeletHealth && isLocal) return connectToHealth(io.clock, peer, 'kubelet', /^\/healthz(\?|$)/);
    if (port === ports.proxyHealth) return connectToHealth(io.clock, peer, 'kube-proxy', /^\/(healthz|livez)(\?|$)/);
    if (port === ports.etcd && controlPlane && fetchEtcd) {
      const { member } = controlPlane;
      if (!cluster.processes().some((each) => each.name === member && each.state === 'running')) return undefined;
      const fetch = withNodeAddresses(cluster.config, (path, init) => fetchEtcd(member, path, init));
      const listener = await etcdListener(peer.files, address, fetch);
      if (!listener) return undefined;
      const tls = listener.tls ? { ...listener.tls, ...validationDates(io.clock) } : undefined;
      return connectInMemory(io.clock, fetch, tls);
    }
    if (isNodePort(port) && peer.kind !== 'hollow') await waitForKubeProxy(peer, io);
    // As in kube-proxy's iptables mode, NodePorts are also open on loopback.
    return node.dial(isNodePort(port) ? peer.ip : address, port, signal);
  };
  try {
    const connection = await connect();
    if (!connection) return { problem: connectFailure(name) };
    return { connect: async () => connection, name, direct: Boolean(controlPlane) && port === advertiseAddress.port };
  } catch (error) {
    signal?.throwIfAborted();
    if (port === 80 || port === 443) return undefined; // an Ingress or Gateway may serve it
    const services = isLocal ? await new Lookups(io, cluster).list<Service>('/api/v1/services') : [];
    if (serviceOnLocalhost(services, port)) return undefined;
    const cause = messageOf(error);
    return { problem: connectFailure(name, cause.includes('connection refused') ? undefined : cause) };
  }
}
