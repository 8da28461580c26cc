// What a program's last line means, for somebody who reads it the first time, and the way to mend it.

import { isEmulatedNode } from '../api/emulated-node.ts';
import type { ClusterRole, Container, Node, Pod, PolicyRule, Service } from '../api/generated/types.ts';
import { inNamespace, type Mend, nearest } from './explanation.ts';
import { mountOver } from './start-failure.ts';
import { find, type World } from './world.ts';

export interface Meaning {
  /** A sentence. */
  words: string;
  mend: Mend;
}

const known: readonly (readonly [RegExp, string, string])[] = [
  [
    /exec format error/i,
    'The program was built for another kind of processor than this node has.',
    "Use an image that is built for the node's architecture.",
  ],
  [
    /read-only file ?system/i,
    'Nothing can be written there: readOnlyRootFilesystem is set, or it is mounted readOnly, as a ConfigMap or Secret always is.',
    'Mount an emptyDir where the program writes.',
  ],
  [
    /\[emerg\].*(?:permission denied|not permitted)/i,
    'This nginx is made to start as root, with the usual capabilities.',
    'Use nginxinc/nginx-unprivileged, which listens on 8080; or mount emptyDirs at /var/cache/nginx and /var/run.',
  ],
  [
    /permission denied/i,
    'The user that it runs as may not do that.',
    'Check securityContext.runAsUser and fsGroup, and whether the file may be executed.',
  ],
  [
    /- (?:MYSQL|MARIADB)_RANDOM_ROOT_PASSWORD/,
    'A new database does not start without a password for root.',
    'Set MYSQL_ROOT_PASSWORD in env, best from a Secret.',
  ],
  [
    /POSTGRES_HOST_AUTH_METHOD=trust/,
    'A new database does not start without a password for its superuser.',
    'Set POSTGRES_PASSWORD in env, best from a Secret.',
  ],
  [
    /^exec .*no such file/i,
    'The file is there, but not what it needs: the program that its first line names, or a library. A script with the line ends of Windows fails so, too.',
    'Correct its first line (#!/bin/sh), and save it with LF.',
  ],
  [
    /sh: (?:\d+: )?can(?:'t|not) open '?[^':]+ /,
    'The shell took a command line for the name of a script.',
    'Put "-c" before it.',
  ],
  [
    /address (already )?in use|could not bind/i,
    'Something listens on that port already: the containers of a pod share their ports.',
    'Let one of them listen on another port.',
  ],
  [/no space left on device/i, 'The disk that it writes to is full.', 'Ask for a larger volume, or write less.'],
  [
    /connection refused/i,
    'Nobody listened there at that moment. What it needs may just start later than itself.',
    'Check host and port; let the program try again by itself, or wait in an init container.',
  ],
];

export async function meaningOf(world: World, pod: Pod, spec: Container, line: string): Promise<Meaning | undefined> {
  const forbidden = await forbiddenIn(world, line);
  if (forbidden) return forbidden;
  const host =
    /(?:bad address|resolve host:?|getaddrinfo (?:ENOTFOUND|EAI_AGAIN)|translate host name|lookup)\s+['"]?([\w.-]+)/i.exec(
      line,
    )?.[1];
  if (host) return unknownHost(world, pod, host);
  if (/The image nicolaka\/netshoot has|^ModuleNotFoundError/.test(line) && (await isShutIn(world, pod)))
    return {
      words: 'What its image lacks cannot be installed here: this cluster has no way out.',
      mend: { words: 'Use an image that has it, or put your own files into a ConfigMap.' },
    };
  const absent =
    /no such file/i.test(line) && !/create|mkdir|exec /.test(line) && /(?<![\w/])\/[\w./-]+/.exec(line)?.[0];
  const mount = absent && mountOver(spec, absent);
  if (mount)
    return {
      words: `The volume \`${mount.name}\` at ${mount.mountPath} does not have it, and hides what the image has there.`,
      mend: { words: 'Put the file into the volume, or mount single files with subPath.' },
    };
  const found = known.find(([pattern]) => pattern.test(line));
  return found && { words: found[1], mend: { words: found[2] } };
}

/** What the API server answers to an account without the right: upstream's RBAC message. */
async function forbiddenIn(world: World, line: string): Promise<Meaning | undefined> {
  const [, namespace, account, verb = '', resource = '', group = '', where = ''] =
    /User "system:serviceaccount:([^:"]+):([^"]+)" cannot (\S+) resource "([^"]+)"(?: in API group "([^"]*)")?(.*)/.exec(
      line,
    ) ?? [];
  if (!namespace) return undefined;
  const all = where.includes('cluster scope');
  const words = `Its ServiceAccount \`${account}\` has no right to ${verb} ${resource}${all ? ' of all namespaces' : ''}.`;
  const roles = await world.list<ClusterRole>('ClusterRole');
  const allows = ({ apiGroups = [], resources = [], verbs, resourceNames }: PolicyRule) =>
    !resourceNames?.length && apiGroups.includes(group) && resources.includes(resource) && verbs.includes(verb);
  // one of its own, once it was made
  const own = `${account}-${resource.replace('/', '-')}`;
  const role = ['view', 'edit', own].find((name) =>
    roles.some(({ metadata, rules }) => metadata.name === name && rules?.some(allows)),
  );
  if (!role)
    return {
      words,
      mend: {
        words: 'Make a role that allows it. Then give it to the account.',
        command: `kubectl create clusterrole ${own} --verb=${verb} --resource=${resource.replace(/(?=\/|$)/, group && `.${group}`)}`,
      },
    };
  const scope = all ? '' : inNamespace(/in the namespace "([^"]+)"/.exec(where)?.[1] ?? namespace);
  return {
    words,
    mend: {
      words: role === own ? 'Give it the role.' : `Give it the role ${role}, or one of your own that allows less.`,
      command: `kubectl create ${all ? 'clusterrolebinding' : 'rolebinding'} ${role === own ? own : `${account}-${role}`} --clusterrole=${role} --serviceaccount=${namespace}:${account}${scope}`,
    },
  };
}

/** Whether a pod runs on one of the page's own Linux machines, whose network ends at the page. */
export async function isShutIn(world: World, pod: Pod): Promise<boolean> {
  return isEmulatedNode(await find<Node>(world, { kind: 'Node', name: pod.spec.nodeName ?? '' }));
}

/** Why a pod found no address for a name. */
export async function unknownHost(world: World, pod: Pod, host: string): Promise<Meaning> {
  const home = pod.metadata.namespace ?? 'default';
  const [name = '', namespace = home, third] = host.split('.');
  const services = await world.list<Service>('Service');
  if (services.some(({ metadata }) => metadata.name === namespace && metadata.namespace === (third ?? home)))
    return {
      words: `The Service \`${namespace}\` has no pod \`${name}\` that is ready, or it has an address of its own and no names for its pods.`,
      mend: {
        words: 'See whether the pod is ready, and whether the Service says clusterIP: None.',
        command: `kubectl get pods,services${inNamespace(third ?? home)}`,
      },
    };
  const isHere = (await world.list('Namespace')).some(({ metadata }) => metadata.name === namespace);
  if ((third ?? 'svc') !== 'svc' || !(isHere || services.some(({ metadata }) => metadata.name === name)))
    return {
      words: `\`${host}\` is no name of this cluster, and ${(await isShutIn(world, pod)) ? 'this cluster has no way out' : 'nobody outside answered for it'}.`,
      mend: { words: 'Ask for a Service of the cluster: NAME, or NAME.NAMESPACE.' },
    };
  const here = services.filter(({ metadata }) => metadata.namespace === namespace).map(({ metadata }) => metadata.name);
  const mend = { words: 'Correct the name.', command: `kubectl get services${inNamespace(namespace)}` };
  if (here.includes(name))
    return {
      words: `There is a Service \`${name}\`, so the name is right: DNS did not answer.`,
      mend: {
        words: 'See whether the pods of DNS run.',
        command: 'kubectl get pods -n kube-system -l k8s-app=kube-dns',
      },
    };
  const elsewhere = services.find(({ metadata }) => metadata.name === name)?.metadata.namespace;
  if (elsewhere)
    return {
      words: `The Service \`${name}\` is in the namespace ${elsewhere}: from ${home} it is called \`${name}.${elsewhere}\`.`,
      mend: { words: `Ask for ${name}.${elsewhere}.` },
    };
  const meant = nearest(name, here);
  return {
    words: `There is no Service \`${name}\` in the namespace ${namespace}.${meant ? ` Did you mean \`${meant}\`?` : ''}`,
    mend,
  };
}
