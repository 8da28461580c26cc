// Explains the last request in the access log of the page's ingress controller, if it failed.

import type { Ingress, Pod } from '../../../api/generated/types.ts';
import { readIngressAnnotations } from '../../../api/support/ingress-annotations.ts';
import { argsOf, type ClusterReader } from '../../cluster-reader.ts';
import { code, type Finding, finding, formatList } from '../../explanation.ts';

/** The ingress-nginx pod, unless the Ingress names another class. */
export async function controllerOf(reader: ClusterReader, { spec }: Ingress): Promise<Pod | undefined> {
  if ((spec.ingressClassName ?? 'nginx') !== 'nginx') return undefined;
  return (await reader.list<Pod>('Pod', 'ingress-nginx')).find(
    ({ metadata, status }) =>
      metadata.labels?.['app.kubernetes.io/component'] === 'controller' && status?.phase === 'Running',
  );
}

const rulesFor = ({ spec }: Ingress, host: string) =>
  (spec.rules ?? []).filter((rule) => !rule.host || [host, host.replace(/^[^.]+/, '*')].includes(rule.host));

export async function failedRequest(reader: ClusterReader, ingress: Ingress): Promise<Finding | undefined> {
  const controller = await controllerOf(reader, ingress);
  if (!controller) return undefined;
  const all = await reader.list<Ingress>('Ingress');
  const request = ((await reader.logTail(controller, controller.spec.containers[0]?.name ?? '')) ?? [])
    .flatMap<Record<string, string>>(
      (line) =>
        /^\S+ "\w+ (?<path>[^\s?]+)[^"]*" (?<status>\d+) (?<host>\S+) (?<upstream>\S+)/.exec(line)?.groups ?? [],
    )
    .findLast(
      ({ host = '', path }) =>
        path !== '/favicon.ico' &&
        (rulesFor(ingress, host).length > 0 || all.every((each) => rulesFor(each, host).length === 0)),
    );
  const { path = '', status = '', host = '', upstream } = request ?? {};
  const observed = `The controller's last request, for ${code(host + path)}, got status ${status}`;
  const log = `kubectl logs ${argsOf(controller)} --tail=20`;
  const { options } = readIngressAnnotations(ingress.metadata.annotations);
  const rewrite = options['rewrite-target'];
  const paths = rulesFor(ingress, host).flatMap(({ http }) => http?.paths ?? []);
  if (status === '404' && upstream === '-') {
    if (paths.length === 0)
      return finding(
        `${observed}: no rule has that host. This Ingress matches only ${formatList((ingress.spec.rules ?? []).map((rule) => code(rule.host ?? '')))}.`,
        'Use that host name in the URL or the Host header.',
        log,
      );
    const literal =
      rewrite === undefined && options['use-regex'] !== 'true' && paths.some((each) => /[*(]/.test(each.path ?? ''));
    return finding(
      `${observed}: it matched none of the paths ${formatList(paths.map((each) => `${code(each.path ?? '/')} (${each.pathType})`))}.${literal ? ' Without the annotation use-regex, `*` and `(` are literal characters.' : ''}`,
      'Add a path with pathType Prefix that covers it.',
      log,
    );
  }
  if (
    upstream &&
    upstream !== '-' &&
    rewrite !== undefined &&
    !rewrite.includes('$') &&
    paths.every((each) => each.path?.replace(/\/$/, '') !== path.replace(/\/$/, ''))
  )
    return finding(
      `${observed}. The annotation rewrite-target replaces the whole path, so the backend receives ${code(rewrite)} for every request.`,
      'Remove the annotation, or capture the rest of the path: /app(/|$)(.*) with the target /$2.',
      log,
    );
  if (status === '404')
    return rewrite === undefined
      ? finding(
          `${observed} from the backend. An Ingress forwards the path unchanged, including its prefix.`,
          'Serve that path in the application, or strip the prefix with the annotation nginx.ingress.kubernetes.io/rewrite-target.',
          log,
        )
      : finding(
          `${observed} from the backend, after rewrite-target changed the path to ${code(rewrite)}.`,
          "Compare the path in the backend's log with what it serves.",
          log,
        );
  if (status === '413' && upstream === '-')
    return finding(
      `${observed}: the body exceeds the controller's limit.`,
      'Raise the annotation nginx.ingress.kubernetes.io/proxy-body-size.',
    );
  return Number(status) >= 400 && status !== '401'
    ? finding(`${observed}.`, "Read the controller's log.", log)
    : undefined;
}
