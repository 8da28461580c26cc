// What other people's content may contact: a list of public hosts, and those that the reader approves. It is an
// allowlist because a browser cannot tell where a name resolves to, and because an intranet can have public names and
// IP addresses. Each domain includes its subdomains.

import { abortable } from '../async/abortable.ts';

export const registryDomains = [
  ...['docker.io', 'ghcr.io', 'quay.io', 'registry.k8s.io'],
  ...['gcr.io', 'mcr.microsoft.com', 'public.ecr.aws'],
];

/** The reader agrees to these before a scenario starts. */
export const scenarioDomains = [
  ...['github.com', 'githubusercontent.com', 'github.io', 'k8s.io', 'kubernetes.io'],
  ...['helm.sh', 'charts.bitnami.com', 'repo.broadcom.com', ...registryDomains],
];

export const isUnder = (domains: readonly string[], host: string): boolean =>
  domains.some((domain) => `.${host}`.endsWith(`.${domain}`));

export const isPlainHttps = ({ protocol, port, username, password }: URL): boolean =>
  protocol === 'https:' && !port && !username && !password;

export const isListed = (domains: readonly string[], url: URL): boolean =>
  isPlainHttps(url) && isUnder(domains, url.hostname);

/** A registry redirects to its CDN, which no list can name. */
export const isRegistryApi = (url: URL): boolean => isListed(registryDomains, url) && url.pathname.startsWith('/v2/');

/** Why a request may be sent. The values are also the scopes of the local server's proxy. */
export type Admission = 'restricted' | 'approved';

/** The page implements it, and workers call it through Comlink. */
export interface EgressPolicy {
  /** `isAnonymousDownload`: a GET or HEAD without a password. Undefined if the reader has to decide. */
  decide(url: string, isAnonymousDownload: boolean): Promise<Admission | 'denied' | undefined>;
  /** Resolves once the reader has allowed or denied a host. */
  ask(host: string): Promise<void>;
}

/** Called when a request starts to wait for the reader. */
export type OnApprovalWait = (host: string, answered: Promise<unknown>) => void;

export const approvalWaitMessage = (host: string): string =>
  `Waiting for you to allow or deny ${host} at the top of the page`;

/** The diagnoses recognize it in a pod's status, which has no other field for it. */
export const blockedByReader = 'is blocked in this sandbox, as you chose';

export class HostDeniedError extends Error {}

interface Attempt {
  isAnonymousDownload: boolean;
  signal?: AbortSignal | null | undefined;
  onWait?: OnApprovalWait | undefined;
}

/** Every request of other people's content passes here. Waits for the reader if necessary, and rejects if denied. */
export async function admit(policy: EgressPolicy, url: string, attempt: Attempt): Promise<Admission> {
  const { isAnonymousDownload, signal, onWait } = attempt;
  const { host } = new URL(url);
  let decision = await policy.decide(url, isAnonymousDownload);
  while (!decision) {
    const answered = policy.ask(host);
    onWait?.(host, answered);
    await (signal ? abortable(answered, signal) : answered);
    decision = await policy.decide(url, isAnonymousDownload);
  }
  if (decision === 'denied') throw new HostDeniedError(`${host} ${blockedByReader} (Menu > Sandboxes)`);
  return decision;
}
