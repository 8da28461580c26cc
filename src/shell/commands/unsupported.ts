// Reasons and alternatives for common tools that cannot run in a browser.

import { invisibleSpace } from '../../base/lib/shell-parser.ts';
import { buildWithDocker } from '../../kubernetes/api/docker-nodes.ts';
import { shellAddons } from '../addons/registry.ts';
import { quotedIfNeeded } from '../interpreter/quoting.ts';
import type { State } from '../interpreter/state.ts';

const container = 'Use docker or podman to build images and run containers.';
const cluster = 'The cluster is already running in this page. kubectl get nodes lists its nodes.';
const packages =
  'Nothing can be installed, except kubeadm, kubelet and kubectl with apt-get on the nodes of a kubeadm cluster; "help" lists the available commands.';
const inImage = (language: string, image: string) =>
  `${language} runs only in containers here: use FROM ${image} in a Dockerfile, or docker run -it --rm ${image} sh`;
const python = inImage('Python', 'python');
const node = inImage('Node.js', 'node');
const toolchain = (language: string) => `This page has no ${language} toolchain. Use a Dockerfile: ${buildWithDocker}.`;

const reasons: Record<string, string> = {
  nerdctl: container,
  buildah: container,
  gcloud: cluster,
  eksctl: cluster,
  az: cluster,
  ctr: 'Use crictl on a node: ssh NODE crictl ps',
  ipvsadm: "Drydock's kube-proxy has no ipvs mode, so there are no IPVS tables to list or clear.",
  etcd: "etcd cannot be started by hand. Start a member in the Raft view, or as a control-plane node's static pod.",
  'ssh-add': 'ssh NODE needs no key here.',
  'ssh-agent': 'ssh NODE needs no key here.',
  'ssh-keyscan': 'ssh NODE needs no key here.',
  'ssh-copy-id': 'ssh NODE needs no key here.',
  make: "Run the target's commands from the Makefile yourself, without a leading @ and with each $(NAME) replaced by its value.",
  rsync: 'Use scp -r or cp -r.',
  'apt-get': packages,
  'apt-cache': packages,
  'apt-mark': packages,
  apt: packages,
  yum: packages,
  dnf: packages,
  brew: packages,
  htpasswd: "For Ingress basic authentication, a plain-text entry works: echo 'ann:{PLAIN}secret' > auth",
  python,
  python3: python,
  pip: python,
  pip3: python,
  node,
  npm: node,
  npx: node,
  java: toolchain('Java'),
  javac: toolchain('Java'),
  mvn: toolchain('Java'),
  gradle: toolchain('Java'),
  go: toolchain('Go'),
  dotnet: toolchain('.NET'),
  ruby: toolchain('Ruby'),
  bundle: toolchain('Ruby'),
  cargo: toolchain('Rust'),
};

/** Why a program is unavailable, in one sentence. */
export const unsupportedReason = (name: string): string | undefined =>
  reasons[name] ?? shellAddons.map(({ unsupported }) => unsupported?.[name]).find(Boolean);

/** The correction for a name that was not found as a program, but that the shell knows. */
export function shellOnlyNameHint(name: string, { functions, aliases, promptAliases }: State): string | undefined {
  if (functions.has(name))
    return `${name} is a shell function. Run export -f ${name}, and write bash -c '${name} "$@"' _ in its place.`;
  if (aliases.has(name) || promptAliases?.has(name))
    return `${name} is an alias, which works only as the first word at the prompt. Write it out.`;
  return undefined;
}

/** Judges by the first line, because a here-document may have others on purpose. */
export const hasWindowsLineEndings = (script: string): boolean => /^[^\n]*\r\n/.test(script);

export const lineEndingHint = (file: string): string =>
  `The file has Windows line endings. Remove them: sed -i 's/\\r$//' ${quotedIfNeeded(file)}`;

/** The correction for a name that was not found because of a character that an editor does not show. */
export function invisibleCharacterHint(name: string): string | undefined {
  if (invisibleSpace.test(name))
    return 'The line has a no-break or zero-width space, as text from a web page may. Retype its spaces.';
  return undefined;
}
