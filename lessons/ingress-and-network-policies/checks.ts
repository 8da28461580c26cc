// Ingresses and NetworkPolicies are checked by their effect, so that any equivalent manifest passes.

import type {
  Ingress,
  LabelSelector,
  Namespace,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
} from '../../src/kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../src/kubernetes/api/selection/labels.ts';
import type { Check, Look, Verdict } from '../../src/lessons/check.ts';
import { podNamed } from '../_helpers/queries.ts';

/** The Service that receives this path of the host, with the port if that is not 80. */
async function backendFor(look: Look, path: string, host = 'store.example'): Promise<string | undefined> {
  const ingresses = await look.list<Ingress>('/apis/networking.k8s.io/v1/namespaces/default/ingresses');
  const pathsFor = (hostname: string) =>
    ingresses.flatMap(({ spec }) => {
      const rules = (spec?.rules ?? []).filter((rule) => (rule.host ?? '') === hostname);
      const paths = rules.flatMap(({ http }) => http?.paths ?? []);
      const servesHost = rules.length > 0 || (hostname === '' && !spec?.rules?.length);
      return spec?.defaultBackend && servesHost
        ? [...paths, { path: '/', pathType: 'Prefix', backend: spec.defaultBackend }]
        : paths;
    });
  // Only the most specific host that has rules applies. '' stands for the rules without a host.
  const wildcard = host.replace(/^[^.]+/, '*');
  const paths = [host, wildcard, ''].map(pathsFor).find((each) => each.length > 0) ?? [];
  const matching = paths.filter(({ path: pattern = '/', pathType }) => {
    const prefix = pattern.replace(/\/+$/, '');
    if (path === pattern) return true;
    return pathType !== 'Exact' && (path === prefix || path.startsWith(`${prefix}/`));
  });
  const [longest] = matching.sort((a, b) => (b.path ?? '').length - (a.path ?? '').length);
  const service = longest?.backend.service;
  const port = service?.port?.number ?? service?.port?.name;
  return service && (port === 80 ? service.name : `${service.name} port ${port}`);
}

async function isRouted(look: Look, path: string, service: string, host = 'store.example'): Promise<Verdict> {
  const backend = await backendFor(look, path, host);
  if (!backend) return `No Ingress rule matches ${host}${path}.`;
  return backend === service || `${host}${path} is routed to ${backend}, not ${service} port 80.`;
}

type Peer = Pick<Pod['metadata'], 'namespace' | 'labels'>;

const selects = (selector: LabelSelector | undefined, labels: Peer['labels']) =>
  selectorMatches(labelSelectorAsSelector(selector ?? {}), labels ?? {});

const policiesIn = (look: Look, namespace = 'default') =>
  look.list<NetworkPolicy>(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`);

const allowsHttp = ({ protocol = 'TCP', port = 80, endPort }: NetworkPolicyPort) =>
  protocol === 'TCP' && Number(port) <= 80 && Number(endPort ?? port) >= 80;

/** Whether the destination's ingress rules allow the source, on TCP port 80. */
async function canConnect(look: Look, from: Peer, to: Peer): Promise<boolean> {
  const policies = (await policiesIn(look, to.namespace)).filter(
    ({ spec }) => (spec?.policyTypes ?? ['Ingress']).includes('Ingress') && selects(spec?.podSelector, to.labels),
  );
  if (policies.length === 0) return true;
  const namespace = await look.get<Namespace>(`/api/v1/namespaces/${from.namespace}`);
  const selectsSource = ({ podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer) => {
    if (ipBlock) return false;
    const inNamespace = namespaceSelector
      ? selects(namespaceSelector, namespace?.metadata.labels)
      : from.namespace === to.namespace;
    return inNamespace && selects(podSelector, from.labels);
  };
  return policies
    .flatMap(({ spec }) => spec?.ingress ?? [])
    .filter(({ ports = [] }) => ports.length === 0 || ports.some(allowsHttp))
    .some(({ from: peers = [] }) => peers.length === 0 || peers.some(selectsSource));
}

async function accessToPayments(look: Look) {
  const [payments, refunds, crawler] = await Promise.all(
    ['payments', 'refunds', 'crawler'].map((name) => podNamed(look, name)),
  );
  if (!payments || !refunds || !crawler) return undefined;
  return {
    refunds: await canConnect(look, refunds.metadata, payments.metadata),
    crawler: await canConnect(look, crawler.metadata, payments.metadata),
  };
}

const podMissing = 'One of the pods payments, refunds and crawler is missing. Reset recreates it.';

export const checks: Record<string, Check> = {
  open: (look) => isRouted(look, '/', 'catalog'),

  'two-stalls': async (look) => {
    const cart = await isRouted(look, '/cart', 'cart');
    if (cart !== true) return cart;
    if ((await backendFor(look, '/cart/items')) !== 'cart')
      return '/cart is routed to cart, but /cart/items is not. pathType: Exact matches only the path itself.';
    return isRouted(look, '/products', 'catalog');
  },

  'api-host': async (look) => {
    const host = 'api.store.example';
    const routes = { '/products': 'catalog', '/products/7': 'catalog', '/cart': 'cart' };
    for (const [path, service] of Object.entries(routes)) {
      const verdict = await isRouted(look, path, service, host);
      if (verdict !== true) return verdict;
    }
    for (const path of ['/', '/admin', '/cart/items']) {
      const backend = await backendFor(look, path, host);
      if (backend) return `${host}${path} is routed to ${backend}, but must match no rule.`;
    }
    return true;
  },

  closed: async (look) => {
    const access = await accessToPayments(look);
    if (!access) return podMissing;
    if (!access.crawler && !access.refunds) return true;
    return (await policiesIn(look)).length === 0
      ? 'There is no NetworkPolicy in the namespace default. Apply payments-policy.yaml.'
      : 'payments is still reachable. A podSelector must match its labels, and no ingress rule may allow traffic to it.';
  },

  cashier: async (look) => {
    const access = await accessToPayments(look);
    if (!access) return podMissing;
    if (access.crawler) return 'crawler can connect to payments. Allow only pods with the label app=refunds.';
    return access.refunds || 'No ingress rule allows refunds to connect to payments on port 80 yet.';
  },

  vault: async (look) => {
    const accounts = { namespace: 'finance', labels: { app: 'accounts' } };
    const newPod = { namespace: 'finance', labels: {} };
    const refunds = { namespace: 'default', labels: { app: 'refunds' } };
    if (await canConnect(look, refunds, accounts)) return 'refunds, in the namespace default, can connect to accounts.';
    if (await canConnect(look, refunds, newPod)) return 'accounts is isolated, but a new pod in finance would not be.';
    const internal = (await canConnect(look, newPod, accounts)) && (await canConnect(look, accounts, newPod));
    return internal || 'Other namespaces are blocked, but pods in finance cannot connect to each other.';
  },
};
