import type { ConfigMap, Job } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady } from '../../src/lessons/check.ts';
import { goal } from '../_helpers/checkpoint.ts';
import { must, rolledOut } from '../_helpers/criteria.ts';
import { has, logOf, podNamed } from '../_helpers/queries.ts';

export const checks: Record<string, Check> = {
  served: async (look) => {
    const pod = await podNamed(look, 'webapp');
    if (!pod) return 'There is no pod named webapp. Apply pods-webapp.yaml.';
    const { containers } = pod.spec;
    if (!containers.some(({ name }) => name === 'log-reader'))
      return 'The pod has no container named log-reader. Add it to spec.containers and replace the pod.';
    const unmounted = containers.find(({ volumeMounts }) => !volumeMounts?.some(({ name }) => name === 'logs'));
    if (unmounted) return `The container ${unmounted.name} does not mount the volume logs.`;
    const { state } = pod.status?.containerStatuses?.find(({ name }) => name === 'log-reader') ?? {};
    return state?.running ? true : 'The container log-reader is not running yet.';
  },

  'who-fainted': async (look) => {
    const pod = await podNamed(look, 'webapp');
    if (!pod) return 'There is no pod named webapp. Apply pods-webapp.yaml.';
    const restarted = pod.status?.containerStatuses?.filter(({ restartCount }) => restartCount > 0) ?? [];
    if (restarted.length === 0) return 'No container of webapp has been restarted yet.';
    return (
      restarted.some(({ name }) => name === look.answer?.toLowerCase()) ||
      `No container named ${look.answer} was restarted. kubectl describe shows a Restart Count for each container.`
    );
  },

  separated: goal(async (look) => {
    const pods = await rolledOut(look, 'workers');
    const nodes = [...new Set(pods.filter(isReady).map(({ spec }) => spec.nodeName))];
    must(nodes.length > 0, 'No pod of the Deployment workers is ready yet.');
    must(nodes.length > 1, `The Deployment workers has ready pods only on ${nodes[0]}. Add a replica.`);
    must(!(await podNamed(look, 'workers')), 'The pod workers still exists, and nothing would replace it. Delete it.');
  }),

  risen: async (look) => {
    const pod = await podNamed(look, 'notifier');
    if (!pod) return 'There is no pod named notifier. Apply pods-notifier.yaml.';
    if (!pod.spec.initContainers?.length) return 'The pod has no init container. Use the original pods-notifier.yaml.';
    if (isReady(pod)) return true;
    const config = await look.get<ConfigMap>('/api/v1/namespaces/default/configmaps/notifier-config');
    if (!config) return 'The init container needs the ConfigMap notifier-config, with the key smtp-host.';
    return config.data?.['smtp-host'] === undefined
      ? 'The ConfigMap notifier-config has no key smtp-host.'
      : 'The ConfigMap is correct. Wait for the kubelet to retry the init container, or fast-forward.';
  },

  'lights-out': async (look) => {
    const job = await look.get<Job>('/apis/batch/v1/namespaces/default/jobs/migrate');
    if (!job) return 'There is no Job named migrate.';
    const { initContainers = [], containers = [] } = job.spec?.template.spec ?? {};
    if (containers.some(({ name }) => name === 'db-proxy'))
      return 'db-proxy is an app container, so the Job waits for it to exit.';
    const proxy = initContainers.find(({ name }) => name === 'db-proxy');
    if (!proxy) return 'The Job has no container named db-proxy. Keep it, as a sidecar.';
    if (proxy.restartPolicy !== 'Always')
      return 'db-proxy is a regular init container, so it blocks the migration. A sidecar needs restartPolicy: Always.';
    return has(job, 'Complete') || 'db-proxy is a sidecar. The Job has not completed yet.';
  },

  breakfast: async (look) => {
    const pod = await podNamed(look, 'init-demo');
    if (!pod) return 'There is no pod named init-demo.';
    const { initContainers = [], containers } = pod.spec;
    if (!JSON.stringify(initContainers).includes('welcome')) return 'No init container writes the word welcome.';
    if (JSON.stringify(containers).includes('welcome'))
      return 'The word appears in the definition of the app container. Read it from a file with a different name.';
    const log = await logOf(look, 'init-demo', containers[0]?.name);
    return log.includes('welcome') || 'The log does not contain the word. Do both containers mount the same volume?';
  },
};
