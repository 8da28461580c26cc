// Hollow nodes neither build nor run the application, so its image, log and responses count only on Linux nodes.

import type { Deployment, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { DaemonClient } from '../../src/tools/docker/client.ts';
import { all, forwards, logOf, onLinux, podsOf } from '../_helpers/queries.ts';

const inDefault = '/api/v1/namespaces/default';
const notDeployed = 'There is no Deployment named counter. Apply counter-app.yaml.';

const counterImage = /(?:^|\/)counter:(?<tag>[\w.-]+)/;
const redisServiceName = /^redis(\.default(\.svc(\.cluster\.local\.?)?)?)?$/;
const requirementsFile = /^(\S*\/)?requirements(\.txt)?$/i;
const loopbackAddress = /^(http:\/\/)?127\.0\.0\.1(:5000)?\/?$/;
/** Whether `findImage` resolves names as Podman does. */
const asPodman = true;

const deploymentOf = (look: Look) => look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/counter');
const containerOf = async (look: Look) => (await deploymentOf(look))?.spec?.template.spec?.containers[0];
const tagOf = (image = '') => counterImage.exec(image)?.groups?.tag;
const flaskLog = (look: Look, pod: Pod) => (pod.status?.phase === 'Running' ? logOf(look, pod.metadata.name) : '');

const responds = (path: string, expected: RegExp, advice: string) =>
  onLinux(async (look) => {
    const response = await look.fetch(`${inDefault}/services/counter:80/proxy${path}`);
    const text = (await response.text()).trim();
    if (response.ok && expected.test(text)) return true;
    return `GET ${path} returns ${response.status}: "${text.slice(0, 120)}". ${advice}`;
  });

async function rolledOut(look: Look): Promise<Verdict> {
  const { metadata, spec, status } = (await deploymentOf(look)) ?? {};
  if (!spec?.replicas) return 'The Deployment counter needs a replica.';
  const pods = await podsOf(look, 'counter');
  const counts = [status?.replicas, status?.updatedReplicas, pods.length, pods.filter(isReady).length];
  if (status?.observedGeneration === metadata?.generation && counts.every((each) => each === spec.replicas))
    return true;
  const image = spec.template.spec?.containers[0]?.image;
  const waiting = pods.find((pod) => !isReady(pod) && pod.spec.containers[0]?.image === image);
  const log = waiting ? await flaskLog(look, waiting) : '';
  return log.includes('Running on http://127.0.0.1') && !log.includes('all addresses')
    ? `${image} listens only on 127.0.0.1. Add --host=0.0.0.0 to the Dockerfile's CMD, and build a new tag.`
    : 'The rollout has not finished. Flask needs 20 seconds or more. If it is stuck, run: why deployment/counter';
}

async function namesRedis(look: Look): Promise<Verdict> {
  const container = await containerOf(look);
  const variable = container?.env?.findLast(({ name }) => name === 'REDIS_HOST');
  // A value from a ConfigMap or Secret is judged by the response.
  const mayBeReferenced = variable ? variable.valueFrom : container?.envFrom?.length;
  if (mayBeReferenced) return true;
  if (!variable) return 'The pod template of counter does not set REDIS_HOST.';
  return (
    redisServiceName.test(variable.value ?? '') ||
    `REDIS_HOST is "${variable.value ?? ''}". Use the name of Redis's Service, without a port.`
  );
}

const connected = all(namesRedis, rolledOut, responds('/visits', /\d/, 'Check REDIS_HOST and the Service redis.'));

export const checks: Record<string, Check> = {
  built: all(
    async ({ answer = '' }) => requirementsFile.test(answer) || 'Name the one file that is copied before pip runs.',
    onLinux(async ({ cluster }) => {
      const image = await new DaemonClient({ cluster }).call('findImage', 'counter:1.0', asPodman);
      return !!image || 'There is no image counter:1.0 yet. Run docker build, and wait for it to finish.';
    }),
  ),

  address: all(
    async ({ answer = '' }) => loopbackAddress.test(answer) || 'Enter the IP address that Flask prints in its log.',
    async (look) => !!(await deploymentOf(look)) || notDeployed,
    onLinux(async (look) => {
      for (const pod of await podsOf(look, 'counter'))
        if ((await flaskLog(look, pod)).includes('Running on')) return true;
      return 'Flask has not logged "Running on" yet. It needs 20 seconds or more.';
    }),
  ),

  listening: all(async (look) => {
    const container = await containerOf(look);
    if (!container) return notDeployed;
    if (!container.readinessProbe) return 'Restore the readiness probe. Removing it only hides the failure.';
    const tag = tagOf(container.image);
    return (!!tag && tag !== '1.0') || `The pod template names ${container.image}. Use a new tag, such as counter:1.1.`;
  }, rolledOut),

  published: all(forwards('counter', 80, 5000), responds('/', /\S/, 'Run: why service/counter')),

  database: forwards('redis', 6379, 6379),

  connected,

  released: all(
    async (look) =>
      tagOf((await containerOf(look))?.image)?.startsWith('2.') || 'The pod template does not name counter:2.0 yet.',
    connected,
    responds('/', /welcome/i, 'Change the greeting in app.py, then build and roll out a new tag, such as counter:2.1.'),
  ),
};
