import type { Deployment, Pod, Service } from '../../src/kubernetes/api/generated/types.ts';
import { failedOffline } from '../../src/kubernetes/api/node-messages.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { hasImage } from '../_helpers/checkpoint.ts';
import { forwards, isHollow, ownPodWrites, podsOf } from '../_helpers/queries.ts';

const services = '/api/v1/namespaces/default/services';

const deploymentNamed = (look: Look, name: string) =>
  look.get<Deployment>(`/apis/apps/v1/namespaces/default/deployments/${name}`);

/** The player itself reports a pull that failed because the browser is offline. */
const failedToPull = ({ status }: Pod) =>
  status?.containerStatuses?.some(({ state }) => {
    const { reason = '', message = '' } = state?.waiting ?? {};
    return ['ErrImagePull', 'ImagePullBackOff'].includes(reason) && !failedOffline(message);
  });

const serves =
  (name: string, image: string): Check =>
  async (look) => {
    const deployment = await deploymentNamed(look, name);
    if (!deployment) return `Nothing named ${name} has been started yet. Use kubectl create deployment.`;
    const recreate = `Run kubectl delete deployment ${name}, and create it again.`;
    const container = deployment.spec?.template.spec?.containers[0];
    if (!container || !hasImage(container, image))
      return `${name} uses the image ${container?.image}, not ${image}. ${recreate}`;
    if ((await podsOf(look, name)).some(failedToPull))
      return `The image ${container.image} could not be downloaded. That version may not exist. ${recreate}`;
    const service = await look.get<Service>(`${services}/${name}`);
    if (!service) return `${name} is not reachable yet. Use kubectl expose deployment.`;
    const port = service.spec?.ports?.find((each) => each.port === 80);
    if (!port) return `${name} is not exposed on port 80. Run kubectl delete service ${name}, and expose it again.`;
    const starting = 'The web server is still starting.';
    if (!deployment.status?.readyReplicas) return starting;
    const verdict = await forwards(name, 80, 80)(look);
    if (verdict !== true) return verdict;
    if (isHollow(look)) return true;
    const response = await look.fetch(`${services}/${name}:${port.name ?? 80}/proxy/`);
    return response.ok || starting;
  };

const hasDeletedPod = (look: Look) =>
  ownPodWrites(look).some(({ name, verb }) => name?.startsWith('welcome-') && verb?.startsWith('delete'));

/** Captures the list in the error with which the shop exits if it is given no argument. */
const acceptedValues = /must be one of: (?<list>.+)/;

async function valuesInLog(look: Look, { metadata }: Pod): Promise<string[]> {
  const response = await look.fetch(`/api/v1/namespaces/default/pods/${metadata.name}/log`);
  const log = await response.text();
  return acceptedValues.exec(log)?.groups?.list?.trim().split(', ') ?? [];
}

export const checks: Record<string, Check> = {
  serving: serves('welcome', 'nginx'),

  replaced: async (look) => {
    if (!(await deploymentNamed(look, 'welcome')))
      return 'The Deployment welcome is gone. Create it again as in the first step, then delete only its pod.';
    if (!hasDeletedPod(look)) return 'You have not deleted the pod of welcome yet.';
    return (await podsOf(look, 'welcome')).some(isReady) || 'A new pod is starting.';
  },

  'second-server': serves('apache', 'httpd'),

  'log-read': async (look) => {
    const [pod] = await podsOf(look, 'shop');
    if (!pod) return 'There is no pod of shop yet. Run the first command of this step.';
    const values = await valuesInLog(look, pod);
    if (values.length === 0) return 'The log of shop shows no such error yet. Wait until the program has stopped.';
    const words = look.answer?.toLowerCase().match(/[a-z]+/g) ?? [];
    return (
      words.some((word) => values.includes(word)) ||
      `The error does not list ${look.answer}. Run kubectl logs with the name of the pod.`
    );
  },
};
