import type { ConfigMap, Pod, Service } from '../../src/kubernetes/api/generated/types.ts';
import { modeIn, type ProxyMode } from '../../src/kubernetes/proxy/backend.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { count, podNamed, podsOf } from '../_helpers/queries.ts';

const optionalDomainAndPort = /(\.default(\.svc(\.cluster\.local\.?)?)?)?(:80)?$/;
/** As a decimal, a fraction or a percentage. */
const oneQuarter = /^(0?[.,]250*|1 ?\/ ?4|25 ?%)$/;

const clusterIp = async (look: Look) =>
  (await look.get<Service>('/api/v1/namespaces/default/services/api'))?.spec?.clusterIP;

const hasMode =
  (wanted: ProxyMode): Check =>
  async (look) => {
    const configMap = await look.get<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kube-proxy');
    const mode = modeIn(configMap?.data?.['config.conf']);
    return mode === wanted || `The ConfigMap kube-proxy in kube-system sets the mode ${mode}.`;
  };

/** The pod's UPSTREAM, without a port or the domain of the default namespace. */
const upstreamOf = ({ spec }: Pod) =>
  spec.containers[0]?.env?.find(({ name }) => name === 'UPSTREAM')?.value?.replace(optionalDomainAndPort, '');

const createdAt = ({ metadata }: Pod) => Date.parse(metadata.creationTimestamp ?? '');
const readyAt = ({ status }: Pod) =>
  Date.parse(status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? '');
const noFrontend = 'No frontend pod is ready. Apply caching-frontend.yaml.';

export const checks: Record<string, Check> = {
  reply: async (look) => {
    if ((await podsOf(look, 'api')).some(({ status }) => status?.podIP === look.answer))
      return "That is the source when the reply leaves the pod. Follow it through the client's node.";
    return look.answer === (await clusterIp(look)) || "Enter the source at the reply's last hop, without the port.";
  },

  userspace: hasMode('userspace'),

  source: async (look) => {
    const { podIP, hostIP } = (await podNamed(look, 'client'))?.status ?? {};
    if (look.answer === podIP) return "That is the client's address, which the pod sees in the other modes.";
    return look.answer === hostIP || 'Enter the address after RemoteAddr, without the port.';
  },

  iptables: hasMode('iptables'),

  probability: async ({ answer = '' }) =>
    oneQuarter.test(answer) ||
    'Each pod must get a fifth of all connections, but the second endpoint gets only those that the first passed over.',

  frontend: async (look) => {
    const pods = (await podsOf(look, 'frontend')).filter(isReady);
    if (pods.length === 0) return noFrontend;
    return pods.some((pod) => upstreamOf(pod) === 'api-headless') || 'Set UPSTREAM to api-headless for this step.';
  },

  stale: async (look) => {
    const [frontend] = (await podsOf(look, 'frontend')).filter(isReady);
    if (!frontend) return noFrontend;
    const pods = await podsOf(look, 'api');
    const { length } = pods.filter((pod) => createdAt(pod) <= readyAt(frontend));
    if (length > 0)
      return `frontend is newer than ${count(length, 'api pod')}. Replace the api pods after it is ready.`;
    return pods.some(isReady) || 'No api pod is ready yet.';
  },

  stable: async (look) => {
    const pods = await podsOf(look, 'frontend');
    const stable = ['api', await clusterIp(look)];
    const other = pods.map(upstreamOf).filter((upstream) => !stable.includes(upstream));
    if (other.includes('api-headless'))
      return "A frontend pod uses api-headless, which resolves to the pods' own addresses.";
    if (other.length > 0) return `The upstream ${other[0] ?? '(none)'} is not a stable address of the api pods.`;
    return pods.some(isReady) || 'No frontend pod is ready yet.';
  },
};
