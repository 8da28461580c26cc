// Routes a host that nothing in the cluster serves: to the internet, or to a DNS error with advice.

import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { resolveFailure } from './errors.ts';
import type { Route } from './route.ts';

/** Only a name that public DNS could resolve is on the internet. */
export function routeUnservedHost(url: URL, name: string, isIp: boolean, services: readonly Service[]): Route {
  const labels = name.split('.');
  const [serviceName, namespace] = labels;
  const namesService = services.some(
    ({ metadata }) => metadata.name === serviceName && (!namespace || metadata.namespace === namespace),
  );
  const isShortName = labels.length === 1 || (namesService && labels.length === 2);
  const isWildcardDns = /\.(sslip|nip)\.io\.?$/.test(name);
  const hasClusterDomain = /\.(svc|cluster\.local)(\.|$)/.test(`${name}.`);
  if (isShortName || hasClusterDomain || (isWildcardDns && !isIp)) {
    const hint = namesService
      ? `Service names resolve only inside pods. Connect from a pod (kubectl run -it --rm client --image=busybox -- wget -qO- ${url.href}), or use kubectl port-forward.`
      : undefined;
    return { problem: resolveFailure(name, hint), isClusterName: namesService || !isWildcardDns };
  }
  // Tutorials use these reserved names for routes, so a CORS error from the internet would mislead.
  if (/\.example\.(com|net|org)$/.test(name))
    return { problem: resolveFailure(name, 'No Ingress or route in the cluster serves this host.') };
  return { outside: true };
}
