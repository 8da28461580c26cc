// Why an Ingress leads nowhere: from its Services over its class and certificate to its controller, and what that makes of its annotations.

import { isEmulatedNode } from '../api/emulated-node.ts';
import type { Deployment, Ingress, IngressClass, Node, Pod, Secret } from '../api/generated/types.ts';
import { passwordSecretOf, readIngressAnnotations } from '../api/support/ingress-annotations.ts';
import { counted, type Explanation, inNamespace, listed } from './explanation.ts';
import { explainBackend } from './service.ts';
import { explainDeployment } from './workload.ts';
import { find, keyOf, type World } from './world.ts';

export async function explainIngress(world: World, ingress: Ingress): Promise<Explanation> {
  const { metadata, spec, status } = ingress;
  const backends = [
    ...(spec?.defaultBackend?.service ? [spec.defaultBackend.service] : []),
    ...(spec?.rules ?? [])
      .flatMap(({ http }) => http?.paths ?? [])
      .flatMap(({ backend }) => (backend.service ? [backend.service] : [])),
  ];
  for (const { name, port } of backends) {
    const why = await explainBackend(world, metadata.namespace, name, port);
    if (why) return why;
  }
  const classes = await world.list<IngressClass>('IngressClass');
  const wanted = spec?.ingressClassName;
  if (wanted && !(await find(world, { kind: 'IngressClass', name: wanted })))
    return {
      state: 'stuck',
      sentence: `It asks for the ingress class \`${wanted}\`, which does not exist${classes.length > 0 ? ` (there is ${listed(classes.map(({ metadata: { name } }) => `\`${name}\``))})` : ''}.`,
      mend: { words: 'Correct ingressClassName.', command: 'kubectl get ingressclass' },
    };
  for (const { secretName: name } of spec?.tls ?? [])
    if (
      name &&
      !(await find(world, { kind: 'Secret', namespace: metadata.namespace, name })) &&
      !world.unread?.has('Secret')
    )
      return {
        state: 'stuck',
        sentence: `Its certificate is to be in the Secret \`${name}\`, which does not exist, so its hosts have no HTTPS that a visitor would trust.`,
        mend: {
          words: 'Make the Secret from a certificate and its key.',
          command: `kubectl create secret tls ${name}${inNamespace(metadata.namespace)} --cert=tls.crt --key=tls.key`,
        },
      };
  if (status?.loadBalancer?.ingress?.length)
    return (
      (await explainAnnotations(world, ingress)) ?? {
        state: 'well',
        sentence: `It routes ${counted(backends.length, 'path')} from outside to Services.`,
      }
    );
  const controller = await find<Deployment>(world, {
    kind: 'Deployment',
    namespace: 'ingress-nginx',
    name: 'ingress-nginx-controller',
  });
  const own = classes.find(({ metadata: { name } }) => name === wanted)?.spec?.controller === 'k8s.io/ingress-nginx';
  if (own && controller) {
    const why = await explainDeployment(world, controller);
    if (why.state !== 'well')
      return {
        ...why,
        sentence: `Its ingress controller does not run yet. ${why.sentence}`,
        about: why.about ?? keyOf(controller),
      };
    // where none is wanted, or a hollow node only plays it, nobody acts
    const real = (await world.list<Node>('Node'))
      .filter(({ status: is }) => !is?.nodeInfo?.containerRuntimeVersion?.startsWith('hollow://'))
      .map((node) => node.metadata.name);
    const pods = await world.list<Pod>('Pod', 'ingress-nginx');
    if (pods.some((pod) => real.includes(pod.spec.nodeName ?? '')))
      return (
        badExpression(ingress) ?? {
          state: 'waiting',
          sentence: 'Its ingress controller runs, and takes it up soon.',
          mend: {
            words: 'If it does not, its log says why.',
            command: 'kubectl logs -n ingress-nginx deploy/ingress-nginx-controller',
          },
        }
      );
  }
  return {
    state: 'stuck',
    sentence: 'No ingress controller acts on it, so nothing listens for it.',
    mend: { words: 'Install an ingress controller; until then, open the Service itself.' },
  };
}

function badExpression({ metadata, spec }: Ingress): Explanation | undefined {
  const { options } = readIngressAnnotations(metadata.annotations);
  if (options['use-regex'] !== 'true' && options['rewrite-target'] === undefined) return undefined;
  for (const { path = '/' } of (spec?.rules ?? []).flatMap(({ http }) => http?.paths ?? []))
    try {
      // flags within an expression are nginx's, and not the page's
      new RegExp(path.replace(/\(\?[a-z]+\)/g, ''));
    } catch {
      return {
        state: 'stuck',
        sentence: `Its annotations make its paths regular expressions, and \`${path}\` is none, so nginx refuses it.`,
        mend: { words: 'Correct the path: look at its brackets.' },
      };
    }
  return undefined;
}

/** "host path" of each rule. */
const doorsOf = ({ spec }: Ingress): string[] =>
  spec?.rules?.length
    ? spec.rules.flatMap(({ host = '', http }) => (http?.paths ?? []).map(({ path = '/' }) => `${host} ${path}`))
    : [' /'];

const isCanary = ({ metadata }: Ingress) => readIngressAnnotations(metadata.annotations).options.canary === 'true';

async function explainAnnotations(world: World, ingress: Ingress): Promise<Explanation | undefined> {
  const { namespace, annotations } = ingress.metadata;
  const { options, ignored, shutBy } = readIngressAnnotations(annotations);
  // a real cluster's controller knows more of them than ours
  const isOurs = (await world.list<Node>('Node')).some(isEmulatedNode);
  if (isCanary(ingress)) {
    const doors = doorsOf(ingress);
    const main = (await world.list<Ingress>('Ingress')).find(
      (other) => !isCanary(other) && doorsOf(other).some((door) => doors.includes(door)),
    );
    return main
      ? {
          state: 'well',
          sentence: `It is a canary: it gets those visitors of the Ingress \`${main.metadata.name}\` whom its annotations choose.`,
          about: keyOf({ ...main, kind: 'Ingress' }),
        }
      : {
          state: 'stuck',
          sentence: 'It is a canary, and no other Ingress has its host and path, whose visitors it could share.',
          mend: { words: 'Give it the very host and path of the Ingress that it stands beside.' },
        };
  }
  const taken = isOurs && (await takenByOlder(world, ingress));
  if (taken) return taken;
  if (isOurs && shutBy)
    return {
      state: 'stuck',
      sentence: `Everybody is answered 503: its annotation \`${shutBy}\` is to keep somebody out, and its controller does not take that value.`,
      mend: { words: 'Correct that annotation, or take it away.' },
    };
  const name = passwordSecretOf(options, namespace);
  const key = options['auth-secret-type'] === 'auth-map' ? undefined : 'auth';
  const secret = name ? await find<Secret>(world, { kind: 'Secret', namespace, name }) : undefined;
  if (name !== undefined && !(key ? secret?.data?.[key] : secret?.data) && !world.unread?.has('Secret'))
    return {
      state: 'stuck',
      sentence: `Everybody is answered 503: it asks for passwords, and ${name ? `the Secret \`${name}\` ${secret ? 'has none under the key `auth`' : 'does not exist'}` : 'its `auth-secret` names no Secret of its namespace'}.`,
      mend: {
        words: 'Make a Secret with a line `user:hash` for each user, and name it in the annotation auth-secret.',
        command: `kubectl create secret generic ${name || 'passwords'}${inNamespace(namespace)} --from-literal='auth=ann:{PLAIN}secret'`,
      },
    };
  if (!isOurs || ignored.length === 0) return undefined;
  const names = listed(ignored.map((each) => `\`${each.name}\``));
  return { state: 'well', sentence: `It routes, but its controller passes over ${names} of its annotations.` };
}

async function takenByOlder(world: World, ingress: Ingress): Promise<Explanation | undefined> {
  const claims = ({ spec }: Ingress) =>
    (spec?.rules ?? []).flatMap(({ host = '', http }) =>
      (http?.paths ?? []).map(({ path = '/', pathType }) => `${host}${path}${pathType === 'Exact' ? '$' : ''}`),
    );
  const stamp = ({ metadata }: Ingress) => `${metadata.creationTimestamp} ${metadata.namespace}/${metadata.name}`;
  for (const other of await world.list<Ingress>('Ingress')) {
    const isRival = stamp(other) < stamp(ingress) && !isCanary(other) && other.status?.loadBalancer?.ingress?.length;
    const taken = isRival && claims(other).find((claim) => claims(ingress).includes(claim));
    if (taken)
      return {
        state: 'stuck',
        sentence: `The Ingress \`${other.metadata.name}\` has \`${taken.replace(/\$$/, '')}\` too, and gets all its visitors, for it is older.`,
        mend: { words: 'Give one of them another host or path, or make this one a canary.' },
        about: keyOf({ ...other, kind: 'Ingress' }),
      };
  }
  return undefined;
}
