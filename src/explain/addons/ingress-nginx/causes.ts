// Explains why a request through ingress-nginx failed.

import { withDefaults } from '../../../addons/ingress-nginx/access.ts';
import type { Ingress } from '../../../api/generated/types.ts';
import { argsOf, type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { clientClosedRequest } from '../../evidence/proxied-request.ts';
import { code, formatDuration, formatList } from '../../explanation.ts';
import { field } from '../../observation.ts';
import {
  applicationCause,
  atEndpoint,
  backendCause,
  notListeningYet,
  protocolAdvice,
  redirectLoop,
} from '../proxies/backend-causes.ts';
import { type Cause, observedCause, onPath } from '../proxies/cause.ts';
import { type Recorded, withoutPort } from '../proxies/recorded.ts';
import { controllerConfigMap, explainDenial } from './denial.ts';
import { annotationsField, dropsPath, likelyRule, optionsOf, pathsFor } from './rules.ts';

const annotation = (name: string) => `nginx.ingress.kubernetes.io/${name}`;

function noRule(ingresses: readonly Ingress[], { host, path }: Recorded): Cause {
  const name = withoutPort(host);
  const nearest = likelyRule(ingresses, name, path);
  if (nearest && !nearest.ingress.status?.loadBalancer?.ingress?.length) {
    const { ingress } = nearest;
    const text = `The Ingress ${code(ingress.metadata.name)} has a rule for that URL, but no controller serves it.`;
    const evidence = [field(ingress, 'status.loadBalancer.ingress', undefined)];
    return { ...observedCause(text), evidence, about: keyOf(ingress) };
  }

  const paths = ingresses.flatMap((ingress) => pathsFor(ingress, name).map((path) => ({ ...path, ingress })));
  const hosts = new Set(ingresses.flatMap(({ spec }) => spec.rules ?? []).flatMap((rule) => rule.host ?? []));
  const knownHosts = hosts.size > 0 ? ` The Ingresses match only ${formatList([...hosts].map(code))}.` : '';
  if (!paths[0]) {
    const advice = 'Use the host name of a rule in the URL or the Host header, or add a rule for this host.';
    return observedCause(`No rule has that host.${knownHosts}`, advice);
  }

  const hasLiteralRegexSyntax = paths.some(({ path = '', ingress }) => {
    const options = optionsOf(ingress);
    return /[*(]/.test(path) && options['rewrite-target'] === undefined && options['use-regex'] !== 'true';
  });
  const literalNote = hasLiteralRegexSyntax
    ? ' Without the annotation use-regex, `*` and `(` are literal characters.'
    : '';
  const described = paths.map((each) => `${code(each.path ?? '/')} (${each.pathType})`);
  const allRewrite = paths.every(({ ingress }) => optionsOf(ingress)['rewrite-target'] !== undefined);
  let advice = 'Add a path with pathType Prefix that covers it, or correct the URL.';
  if (nearest?.rule.pathType === 'Exact') {
    advice = 'Correct the URL, or change pathType to Prefix, or to ImplementationSpecific for a regular expression.';
  } else if (allRewrite) {
    advice =
      "If the application links there, make its links include the Ingress's prefix. Otherwise add the path in another Ingress, because rewrite-target applies to every path of this one.";
  }
  const text = `The request matched none of the paths ${formatList(described)}.${literalNote}`;
  const { ingress } = paths[0];
  const evidence = [field(ingress, 'spec.rules', ingress.spec.rules)];
  return { ...observedCause(text, advice), evidence, about: keyOf(ingress) };
}

interface Context {
  reader: ClusterReader;
  ingresses: readonly Ingress[];
  ingress?: Ingress;
  /** What nginx logged about the request before its access line. */
  error?: string;
}

/** A cause in an annotation. `setting` is the change that fixes it: "NAME=VALUE", or "NAME-". */
function annotationCause(ingress: Ingress, text: string, advice: string, setting?: string): Cause {
  const command = setting && `kubectl annotate ingress ${argsOf(ingress)} --overwrite ${annotation(setting)}`;
  return { ...observedCause(text, advice, command), evidence: [annotationsField(ingress)], about: keyOf(ingress) };
}

const usesTls = (ingress: Ingress) => optionsOf(ingress)['backend-protocol']?.toUpperCase() === 'HTTPS';

const httpsPort = /:8?443$/;
const defaultReadTimeoutSeconds = 60;

export async function diagnose(request: Recorded, { reader, ingresses, ingress, error = '' }: Context) {
  if (request.loops) return redirectLoop(request);
  if (!ingress) return request.status === 404 ? noRule(ingresses, request) : undefined;
  if (request.failedBy === 'proxy') return controllerCause(reader, request, ingress, error);
  return forwardedCause(request, ingress);
}

const withoutFinalSlash = (path: string) => path.replace(/\/$/, '');

function rewriteAdvice(ingress: Ingress, { host, path }: Recorded): string {
  const prefix = withoutFinalSlash(likelyRule([ingress], withoutPort(host), path)?.prefix.replace(/\.$/, '') ?? '');
  const target = withoutFinalSlash(optionsOf(ingress)['rewrite-target'] ?? '');
  const capture = prefix ? `${prefix}(/|$)(.*) with the target ${target}/$2` : `/(.*) with the target ${target}/$1`;
  return `Remove the annotation, or capture the rest of the path: ${capture}.`;
}

/** Explains a response that the application sent. */
function forwardedCause(request: Recorded, ingress: Ingress) {
  const { status, upstream, host, path, sentPath = path } = request;
  if (dropsPath(ingress, host, path)) {
    const cause = annotationCause(
      ingress,
      `The annotation rewrite-target replaces the whole path, so the backend receives ${code(sentPath)} for every request.`,
      rewriteAdvice(ingress, request),
    );
    return status < 400 || status === 404 ? cause : onPath(cause);
  }
  if (status === 400 && !usesTls(ingress) && httpsPort.test(upstream ?? '')) {
    const cause = annotationCause(
      ingress,
      `The controller sends plain HTTP to ${upstream}, which may expect TLS.`,
      'Set the annotation backend-protocol.',
      'backend-protocol=HTTPS',
    );
    return { ...cause, basis: 'inferred' } as const;
  }

  const verb = optionsOf(ingress)['rewrite-target'] ? 'change' : 'set';
  return applicationCause(request, {
    sentPath: sentPath === path.replace(/\?.*/, '') ? path : sentPath,
    prefix: likelyRule([ingress], withoutPort(host), path)?.prefix,
    rewrite: `${verb} the annotation ${annotation('rewrite-target')}`,
  });
}

/** Explains a failure in nginx itself. */
async function controllerCause(reader: ClusterReader, request: Recorded, ingress: Ingress, error: string) {
  const { status, upstream, host, path } = request;
  const options = optionsOf(withDefaults(ingress, (await controllerConfigMap(reader))?.data ?? {}));
  const ingressCause = (text: string, advice: string, setting?: string): Cause =>
    annotationCause(ingress, text, advice, setting);

  if (status === 413) {
    const bytes = Number(/(?<size>\d+) bytes/.exec(error)?.groups?.size ?? 0);
    const megabytes = Math.ceil(bytes / 2 ** 20);
    return ingressCause(
      `The body exceeds the controller's limit of ${options['proxy-body-size'] ?? '1m'}.`,
      'Raise the annotation proxy-body-size.',
      megabytes > 0 ? `proxy-body-size=${megabytes + 1}m` : undefined,
    );
  }
  const denial = status === 503 ? await explainDenial(reader, ingress) : undefined;
  if (denial)
    return { ...observedCause(denial.text, denial.advice), evidence: [denial.evidence], about: keyOf(ingress) };
  const authUrl = options['auth-url'];
  if (authUrl && status === 500) {
    return ingressCause(
      `The authentication service ${code(authUrl)} was unreachable, or its status was not 2xx, 401 or 403.`,
      "Check that service. nginx uses no search domains, so give a Service's full name: NAME.NAMESPACE.svc.cluster.local.",
    );
  }
  // nginx logs an error when one of its own checks refuses a request.
  const isRefusedByService = error === '' && (status === 403 || (status === 401 && !options['auth-type']));
  if (authUrl && isRefusedByService) {
    return ingressCause(
      `The authentication service ${code(authUrl)} refused the request.`,
      'Send credentials that it accepts.',
    );
  }
  if (status === 401) {
    return ingressCause(
      'The annotation auth-type requires a user and password.',
      'Send credentials from its auth-secret.',
    );
  }
  if (status === 403) {
    return ingressCause(
      `The Ingress's source ranges exclude the client's address, ${request.client}.`,
      'Allow that address.',
    );
  }
  if (error.startsWith('limiting')) {
    return ingressCause(
      "The Ingress's rate or connection limit was reached.",
      'Send fewer requests, or raise the limit.',
    );
  }
  if (usesTls(ingress) && error.includes('SSL')) {
    return ingressCause(
      `The annotation backend-protocol is HTTPS, but the TLS handshake with ${upstream} failed.`,
      'Remove the annotation if the backend serves plain HTTP.',
      'backend-protocol-',
    );
  }
  if (status === clientClosedRequest && upstream) {
    return (
      (await backendCause(reader, request)) ??
      onPath(
        observedCause(
          `The client gave up after ${formatDuration(request.duration ?? 0)}, before ${upstream} had responded. No timeout of the controller expired.`,
          "Make the application respond sooner, or raise the client's timeout.",
        ),
      )
    );
  }
  if (status === 504 && error.includes('while reading')) {
    return ingressCause(
      `${upstream} did not respond within the read timeout of ${options['proxy-read-timeout'] ?? defaultReadTimeoutSeconds} s.`,
      `Raise the annotation ${annotation('proxy-read-timeout')}, or make the application respond sooner.`,
    );
  }

  const target = likelyRule([ingress], withoutPort(host), path)?.rule.backend.service;
  const port = target?.name === request.service?.name ? target?.port : undefined;
  let backend = await backendCause(reader, request, port);
  if (!backend && error.includes('refused')) backend = await notListeningYet(reader, request);
  if (backend || !error) return backend;
  const wasConnected = !error.includes('while connecting');
  return atEndpoint(reader, request, `nginx logged ${code(error)}.`, wasConnected ? protocolAdvice : undefined);
}
