import type { Container, PodSpec } from '../../src/kubernetes/api/generated/types.ts';
import { isControlledBy } from '../../src/kubernetes/client/controller/owner-references.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { containerWith, deployed, exposes, goal, labelsOf, serverOf, serves } from '../_helpers/checkpoint.ts';
import { commandLine, scriptOf, staysUp } from '../_helpers/command.ts';
import { all, fileAt, locate, must, read, referenceOf, same, sameQuantity } from '../_helpers/criteria.ts';
import { volumeOf } from '../_helpers/storage.ts';

const site = '/usr/share/nginx/html';
const password = 'paperback-42';

/** The template is judged before the rollout, which a mistake in it would stall. */
async function storefront(look: Look) {
  const pod = (await read(look, 'Deployment', 'storefront')).spec.template.spec!;
  const container = containerWith('The Deployment storefront', pod, 'nginx');
  const { data = {}, binaryData = {}, immutable } = await read(look, 'ConfigMap', 'pages');
  const { kind, name, key, source } = fileAt(pod, container, site, 'index.html', 'pages');
  must(kind === 'ConfigMap' && name === 'pages', `The home page is ${source}.`);
  const page = data[key] ?? (binaryData[key] && atob(binaryData[key]));
  must(page !== undefined, `The ConfigMap pages has no key ${key}. Found: ${Object.keys(data).join(', ') || 'none'}.`);
  must(!immutable, 'The ConfigMap pages cannot be edited.');
  const { subPath, subPathExpr } = locate(pod, container, `${site}/index.html`).mount;
  must(!subPath && !subPathExpr, 'The home page is mounted with a subPath, so edits do not reach running pods.');
  return { pod, container, page };
}

/** `$(NAME)`, which the kubelet expands. */
const kubeletReference = /^\$\((?<name>\w+)\)$/;
/** `$NAME` or `${NAME}`, optionally in double quotes. */
const shellReference = /^(?<quote>"?)\$\{?(?<name>\w+)\}?\k<quote>$/;
const quotedText = /^(?<quote>["'])(?<text>.*)\k<quote>$/;

/** Where a variable comes from, also if its value is `$(NAME)` of an earlier one. */
function originOf(look: Look, container: Container, variable: string): ReturnType<typeof referenceOf> {
  const { env = [] } = container;
  const at = env.findLastIndex(({ name }) => name === variable);
  const earlier = kubeletReference.exec(env[at]?.value ?? '')?.groups?.name;
  return earlier
    ? originOf(look, { ...container, env: env.slice(0, at) }, earlier)
    : referenceOf(look, container, variable);
}

/** The variable whose value, and nothing else, follows --requirepass. */
function passwordVariable(container: Container): string | undefined {
  const [script] = scriptOf(container);
  // Redis also accepts an option and its value in one argument.
  const words = (script ?? commandLine(container)).split(/[\s;]+/);
  const value = words[words.indexOf('--requirepass') + 1] ?? '';
  if (script === undefined) return kubeletReference.exec(value)?.groups?.name;
  const unquoted = value.replace(quotedText, '$<text>');
  const reference = kubeletReference.exec(unquoted) ?? shellReference.exec(value);
  return reference?.groups?.name;
}

/** Asserts that a variable has the password from the Secret, and that the password is nowhere in plain view. */
async function hasPassword(look: Look, pod: PodSpec, container: Container, variable: string): Promise<void> {
  const { data = {} } = await read(look, 'Secret', 'cart');
  const { kind, name, key = '' } = (await originOf(look, container, variable)) ?? {};
  must(kind, `The container ${container.name} has no variable ${variable}.`);
  must(kind === 'Secret' && name === 'cart', `${variable} does not come from the Secret cart.`);
  must(data[key] !== undefined, `The Secret cart has no key ${key}.`);
  const value = atob(data[key]);
  must(value === password, `The key ${key} of the Secret cart has the value ${JSON.stringify(value)}.`);
  must(!JSON.stringify(pod).includes(password), 'The password is in the pod template.');
  for (const { metadata, data: values = {} } of await all(look, 'ConfigMap'))
    must(!JSON.stringify(values).includes(password), `The password is in the ConfigMap ${metadata.name}.`);
}

async function isHeadless(look: Look): Promise<void> {
  const { clusterIP } = (await read(look, 'Service', 'cart-pods')).spec;
  must(clusterIP === 'None', 'The Service cart-pods has a virtual IP address instead of a DNS name for each pod.');
  const pods = (await all(look, 'Pod', { matchLabels: labelsOf('cart') })).filter(isReady);
  must(pods.length > 0, 'No pod of the cart is ready.');
  await exposes(look, 'cart', pods, 'cart-pods');
}

async function cartTemplate(look: Look) {
  const set = await read(look, 'StatefulSet', 'cart');
  return { set, template: set.spec.template.spec!, container: serverOf('StatefulSet', 'cart', set.spec) };
}

async function isStateful(look: Look): Promise<void> {
  const { set, container } = await cartTemplate(look);
  const { replicas, serviceName, volumeClaimTemplates = [] } = set.spec;
  same('The number of replicas of cart', replicas, 1);
  same("The Service that provides the pods' DNS names", serviceName, 'cart-pods');
  const pod = await read(look, 'Pod', 'cart-0');
  must(
    isControlledBy(pod.metadata, set) &&
      set.status?.observedGeneration === set.metadata.generation &&
      pod.metadata.labels?.['controller-revision-hash'] === set.status?.updateRevision,
    'The pod cart-0 does not have the current template yet.',
  );
  const { mount, volume } = locate(pod.spec, container, '/data');
  const claim = volumeClaimTemplates.find(({ metadata }) => metadata?.name === volume.name);
  must(claim, `The volume ${volume.name} at /data is not a persistent volume that each replica gets for itself.`);
  must(!mount.readOnly, 'The volume at /data is read-only.');
  sameQuantity("The size of each replica's volume", claim.spec?.resources?.requests?.storage, '100Mi');
  const pvc = `${volume.name}-cart-0`;
  const { spec } = await read(look, 'PersistentVolumeClaim', pvc);
  sameQuantity(`The size of the PVC ${pvc}`, spec?.resources?.requests?.storage, '100Mi');
  must(
    spec?.accessModes?.some((mode) => mode !== 'ReadOnlyMany'),
    `The PVC ${pvc} is read-only.`,
  );
  await volumeOf(look, pvc);
  const deployments = await all(look, 'Deployment');
  must(!deployments.some(({ metadata }) => metadata.name === 'cart'), 'The Deployment cart still exists.');
  staysUp(look, [pod], container.name);
  await exposes(look, 'cart', [pod]);
  await isHeadless(look);
}

export const checks: Record<string, Check> = {
  page: goal(async (look) => {
    const { page } = await storefront(look);
    must(page.includes('Summer sale'), 'The home page in the ConfigMap pages does not contain "Summer sale".');
    await serves(look, (await deployed(look, 'storefront')).pods, '/', 'Summer sale');
  }),

  secret: goal(async (look) => {
    await read(look, 'Secret', 'cart');
    const { pod, container } = await storefront(look);
    await hasPassword(look, pod, container, 'CART_PASSWORD');
    await deployed(look, 'storefront');
  }),

  headless: goal(isHeadless),

  stateful: goal(isStateful),

  password: goal(async (look) => {
    const { template, container } = await cartTemplate(look);
    const line = commandLine(container);
    must(line.includes('--requirepass'), 'Redis is started without --requirepass.');
    const variable = passwordVariable(container);
    must(variable, `"${line}" does not pass the value of a variable as the password.`);
    await hasPassword(look, template, container, variable);
    await isStateful(look);
  }),
};
