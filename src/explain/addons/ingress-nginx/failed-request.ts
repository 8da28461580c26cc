// Explains why a request through ingress-nginx failed.

import { withDefaults } from '../../../addons/ingress-nginx/access.ts';
import type { RouteMatch } from '../../../addons/routing/model.ts';
import type { Ingress } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { checkPort } from '../../diagnose/network/listeners.ts';
import { clientClosedRequest } from '../../evidence/proxied-request.ts';
import { field, locatedAt } from '../../observation.ts';
import {
  applicationCause,
  backendCause,
  clientLeft,
  endpointFailed,
  endpointOf,
  redirectLoop,
} from '../proxies/backend.ts';
import { proxyCauses } from '../proxies/proxy-causes.ts';
import { pathOf, type Recorded, withoutPort } from '../proxies/recorded.ts';
import { annotation, ingressCauses as causes } from './ingress-causes.ts';
import { controllerConfigMap, failsClosed } from './routing.ts';
import { annotationsField, dropsPath, likelyRule, optionsOf, pathsFor, rulesField, usesRegex } from './rules.ts';

interface Context {
  reader: ClusterReader;
  ingresses: readonly Ingress[];
  ingress?: Ingress;
  /** What nginx logged about the request before its access line. */
  error?: string;
}

export async function diagnose(request: Recorded, { reader, ingresses, ingress, error = '' }: Context) {
  if (request.loops) return redirectLoop(request);
  if (!ingress) return request.status === 404 ? noRule(ingresses, request) : undefined;
  if (request.failedBy !== 'proxy') return forwardedCause(request, ingress);
  return (await settingCause(reader, request, ingress, error)) ?? upstreamCause(reader, request, ingress, error);
}

function noRule(ingresses: readonly Ingress[], { host, path }: Recorded): Cause {
  const name = withoutPort(host);
  const nearest = likelyRule(ingresses, name, path);
  if (nearest && !nearest.ingress.status?.loadBalancer?.ingress?.length) {
    return causes.ingressNotServed(locatedAt(field(nearest.ingress, 'status.loadBalancer.ingress', undefined)));
  }
  const sameHost = ingresses.filter((each) => pathsFor(each, name).length > 0);
  if (!sameHost[0]) {
    const hosts = ingresses.flatMap(({ spec }) => spec.rules ?? []).flatMap((rule) => rule.host ?? []);
    return proxyCauses.proxyUnknownHost({ host: name, instance: host, hosts: [...new Set(hosts)] });
  }
  const matches = sameHost.flatMap((ingress) =>
    pathsFor(ingress, name).map(({ path: value = '/', pathType }): RouteMatch => {
      if (pathType === 'Exact') return { path: { type: 'exact', value } };
      return { path: { type: usesRegex(ingress) ? 'regex' : 'prefix', value } };
    }),
  );
  const requested = pathOf({ path });
  return proxyCauses.proxyNoRuleMatches({
    ...locatedAt(rulesField(sameHost[0])),
    path: requested,
    instance: requested,
    matches,
  });
}

const usesTls = (ingress: Ingress) => optionsOf(ingress)['backend-protocol']?.toUpperCase() === 'HTTPS';
const httpsPort = /:8?443$/;
const accessSetting = /^auth-(?:type|url)$|source-range$|^limit-/;

/** A null value removes the annotation. */
const setAnnotation = (ingress: Ingress, name: string, value: string | null) =>
  patchOf({ ...keyOf(ingress), kind: 'Ingress' }, { metadata: { annotations: { [annotation(name)]: value } } });

/** Explains a response that the application sent. */
function forwardedCause(request: Recorded, ingress: Ingress): Cause | undefined {
  const { status, upstream, host, path, sentPath = path } = request;
  const at = locatedAt(annotationsField(ingress));
  const prefix = likelyRule([ingress], withoutPort(host), path)?.prefix;
  if (dropsPath(ingress, host, path)) {
    return causes.ingressDropsPath({
      ...at,
      sentPath,
      prefix: prefix?.replace(/\/?\.?$/, '') ?? '',
      target: optionsOf(ingress)['rewrite-target']!.replace(/\/$/, ''),
      relevance: status < 400 || status === 404 ? undefined : 'onPath',
    });
  }
  if (status === 400 && !usesTls(ingress) && httpsPort.test(upstream ?? '')) {
    const edit = setAnnotation(ingress, 'backend-protocol', 'HTTPS');
    return causes.ingressSendsPlainHttp({ ...at, upstream, edit, basis: 'inferred' });
  }
  return applicationCause(request, prefix, annotation('rewrite-target'));
}

/** Explains a failure in nginx that follows from an annotation, or from its default. */
async function settingCause(reader: ClusterReader, request: Recorded, ingress: Ingress, error: string) {
  const { status, upstream } = request;
  const options = optionsOf(withDefaults(ingress, (await controllerConfigMap(reader))?.data ?? {}));
  const { 'auth-url': url, 'proxy-body-size': limit = '1m', 'proxy-read-timeout': seconds = '60' } = options;
  const at = locatedAt(annotationsField(ingress));

  if (status === 413) {
    const bytes = Number(/(\d+) bytes/.exec(error)?.[1] ?? 0);
    const needed = bytes ? `${Math.ceil(bytes / 2 ** 20) + 1}m` : undefined;
    const edit = needed ? setAnnotation(ingress, 'proxy-body-size', needed) : undefined;
    return causes.ingressBodyTooLarge({ ...at, limit, needed, edit });
  }
  if (url && status === 500) return causes.ingressAuthServiceFailed({ ...at, url });
  const settings = Object.keys(options).filter((name) => accessSetting.test(name));
  const isRefused = status === 401 || status === 403 || error.startsWith('limiting');
  if (isRefused && settings[0]) return causes.ingressRefusedRequest({ ...at, settings, error });
  if (usesTls(ingress) && error.includes('SSL')) {
    return causes.ingressSendsTls({ ...at, upstream, edit: setAnnotation(ingress, 'backend-protocol', null) });
  }
  if (status === 504 && error.includes('while reading')) return causes.ingressReadTimeout({ ...at, upstream, seconds });
  return status === 503 ? failsClosed(reader, ingress) : undefined;
}

async function upstreamCause(reader: ClusterReader, request: Recorded, ingress: Ingress, error: string) {
  const { status, upstream, host, path, service } = request;
  const target = likelyRule([ingress], withoutPort(host), path)?.rule.backend.service;
  const backend = await backendCause(reader, request, target?.name === service?.name ? target?.port : undefined);
  if (backend) return backend;
  if (status === clientClosedRequest && upstream) return clientLeft(request);
  if (!error || !upstream) return undefined;

  const pod = error.includes('refused') && (await endpointOf(reader, request));
  const port = pod && (await checkPort(reader, pod, Number(upstream.split(':').at(-1))));
  if (port && port.state === 'open') return proxyCauses.proxyEndpointStarting({ object: keyOf(pod), resolved: true });
  if (port && port.state === 'closed' && port.starting) {
    return proxyCauses.proxyEndpointStarting({ object: keyOf(pod), resolved: false, evidence: port.cause.evidence });
  }
  return endpointFailed(reader, request, { stage: error.includes('while connecting') ? 'connect' : 'response', error });
}
