// Sends a request the way the terminal's curl does, and records each step.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { wildcardDnsAddress } from '../../../base/lib/wildcard-dns.ts';
import { keyOf } from '../../../explain/cluster-reader.ts';
import type { Exchange, Step } from '../../../explain/request/model.ts';
import type { Ingress, Service } from '../../../kubernetes/api/generated/types.ts';
import { chunksOf } from '../../../tools/kubectl/rest/client.ts';
import type { CommandContext } from '../../command.ts';
import type { Request } from '../curl/options.ts';
import { listerOf, publishedHosts } from '../curl/published-hosts.ts';
import { describePublishedPort, publishedPorts } from '../curl/published-ports.ts';
import type { Peer, Route } from '../curl/route.ts';
import { isLoopback } from '../curl/routing.ts';
import { type Attempt, send, startOfBody } from '../curl/send.ts';
import { exchangeOf, failureOf, pausedNote, type RoutedExchange, timeoutError, timeoutSeconds } from './exchange.ts';
import { kubectlJson, quietly } from './kubectl.ts';

const ipv4Address = /^[\d.]+$/;

const routeDescriptions: Record<NonNullable<Peer['via']>, (name: string, port?: number) => string> = {
  'port-forward': (name, port) =>
    `is forwarded by kubectl port-forward to port ${port} of the pod ${name}, which bypasses Services and NetworkPolicies`,
  nodePort: (name, port) => `is the nodePort for port ${port} of the Service ${name}`,
  loadBalancer: (name) => `leads to the external address of the Service ${name}`,
  clusterIP: (name) => `leads to the ClusterIP of the Service ${name}`,
  podIP: (name) => `is the pod ${name}`,
  ingress: (name) => `leads to the Ingress controller, the pod ${name}`,
  backend: (name) => `matches an Ingress rule for the Service ${name}, which is called through the API server's proxy`,
};

function describeRoute(route: Route): string | undefined {
  const { via, namespace, name, port } = route.peer ?? {};
  if (via) return routeDescriptions[via](`${namespace}/${name}`, port);
  if (route.container) return 'leads to a Docker container';
  if ('direct' in route && route.direct) return 'leads to the API server';
  if ('outside' in route) return 'is outside the cluster, so the browser or the local server fetches it';
  return undefined;
}

function routeSteps({ target: { address, port } }: Exchange, route: Route): Step[] {
  const description = describeRoute(route);
  if (!description) return [];
  if (route.forwardedTo) {
    const target = `${route.forwardedTo.ip}:${route.forwardedTo.port}`;
    return [{ layer: 'connect', text: `${address}:${port} is forwarded to ${target}, which ${description}.` }];
  }
  const connect: Step = { layer: 'connect', text: `${address}:${port} ${description}.` };
  const via = route.peer?.via;
  if (!via || via === 'nodePort' || isLoopback(address) || ipv4Address.test(address)) return [connect];

  const wildcard = wildcardDnsAddress(address);
  const text = wildcard
    ? `${address} is a wildcard DNS name for ${wildcard}.`
    : `The terminal resolves ${address} because the cluster serves it. Elsewhere this needs a DNS record.`;
  return [{ layer: 'dns', text }, connect];
}

async function knownHosts({ io }: CommandContext): Promise<string[]> {
  const list = listerOf(io);
  const ingresses = await list<Ingress>('/apis/networking.k8s.io/v1/ingresses');
  const published = await publishedHosts(list, await list<Service>('/api/v1/services'));
  const rules = ingresses.flatMap(({ spec }) => spec.rules ?? []);
  return [...rules.flatMap(({ host }) => host ?? []), ...published.map(({ hostname }) => hostname)];
}

async function publishedPortNote({ target }: Exchange, { io }: CommandContext): Promise<string | undefined> {
  const isLocal = isLoopback(wildcardDnsAddress(target.address) ?? target.address);
  return isLocal ? describePublishedPort(await publishedPorts(io), target.port) : undefined;
}

export async function describeAttempt(attempt: Attempt, run: CommandContext): Promise<RoutedExchange> {
  const { request, time, route, response, error } = attempt;
  const exchange: RoutedExchange = { ...exchangeOf(request, time), route };
  if (route) exchange.steps.push(...routeSteps(exchange, route));
  const { via, ...peer } = route?.peer ?? {};
  if ('kind' in peer) {
    const get = ['get', `${peer.kind}/${peer.name}`, `--namespace=${peer.namespace}`];
    // A route's kind lacks its API group.
    const object = via ? undefined : await kubectlJson(get, quietly(run));
    exchange.peer = object ? keyOf(object) : peer;
  }

  exchange.external = route !== undefined && 'outside' in route;
  if (error !== undefined) exchange.failure = failureOf(error);
  else if (response) exchange.response = response;
  if (exchange.failure?.layer === 'dns') exchange.knownHosts = await knownHosts(run).catch(() => []);
  const published = via === 'port-forward' ? undefined : await publishedPortNote(exchange, run);
  if (published) exchange.notes.push(published);
  return exchange;
}

export async function sendFromTerminal(request: Request, run: CommandContext): Promise<RoutedExchange> {
  const { clock, cluster } = run.io;
  const attempt: Attempt = { request, time: clock.now() };
  const finished = new AbortController();
  const deadline = timeoutSignal(clock, timeoutSeconds * 1000, run.signal);
  const signal = AbortSignal.any([finished.signal, deadline.signal]);
  let isPaused = false;
  const onRoute = (route: Route) => {
    attempt.route = route;
    if ('outside' in route) {
      // A custom header would need a CORS preflight.
      request.headers.delete('x-request-id');
      return;
    }
    const needsRunningCluster = !('problem' in route) && !route.direct;
    if (needsRunningCluster && cluster?.clock.paused) {
      isPaused = true;
      throw new Error(pausedNote);
    }
  };

  try {
    const { response } = await abortable(send(request, run, signal, onRoute), signal);
    attempt.response = { status: response.status, location: response.headers.get('location') ?? undefined };
    if (response.status >= 400) {
      const { value } = await chunksOf(response, signal).next();
      attempt.response.body = startOfBody(value);
    }
  } catch (error) {
    run.signal?.throwIfAborted();
    if (!isPaused && !attempt.response) attempt.error = signal.aborted ? timeoutError() : error;
  } finally {
    deadline.cancel();
    finished.abort();
  }
  const exchange = await describeAttempt(attempt, run);
  if (isPaused) exchange.notes.unshift(pausedNote);
  return exchange;
}
