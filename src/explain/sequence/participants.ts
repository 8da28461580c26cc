// The lifelines of a sequence diagram, and which one an event or a request belongs to.

import type { TraceEvent } from '../../base/trace/event.ts';
import { controllerOf } from '../../base/trace/fields.ts';
import { controllerName, describeUser } from '../narrate/names.ts';
import { type ApiRequest, isInteractive } from './request.ts';
import type { TraceIndex } from './trace-index.ts';

export interface Participant {
  /** Unique, and the name in running text. */
  id: string;
  role: 'etcd' | 'server' | 'user' | 'controller' | 'scheduler' | 'kubelet' | 'proxy';
  /** The two lines of its head. */
  name: string;
  caption: string;
}

export function participant(role: Participant['role'], name: string, caption = ''): Participant {
  const id = role === 'user' ? `${name} (${caption})` : `${name} ${caption}`.trim();
  return { id, role, name, caption };
}

export const etcd = participant('etcd', 'etcd');
export const apiServer = participant('server', 'API server');

/** The last word of the title becomes the caption. */
function controller(title: string): Participant {
  const { name, caption } = /^(?<name>.+) (?<caption>\S+)$/.exec(title)?.groups ?? {};
  return participant('controller', name ?? title, caption);
}

export function actorOf(event: TraceEvent): Participant {
  const { gate, component, pod } = event;
  const name = controllerOf(event);
  if (name) return controller(controllerName(name));
  if (pod) return participant('controller', 'Pod', pod.split('/')[1]);
  if (gate === 'sync proxy') return participant('proxy', 'kube-proxy', component);
  if (component === 'kubectl') return participant('user', 'You', component);
  if (component.startsWith('etcd')) return etcd;
  if (component.startsWith('kube-apiserver')) return apiServer;
  if (component.startsWith('kube-scheduler')) return participant('scheduler', 'scheduler');
  if (component.startsWith('kube-controller-manager')) return controller('controller manager');
  const isKubelet = component.startsWith('node') || ['sync pod', 'runtime', 'container', 'probe'].includes(gate);
  return isKubelet ? participant('kubelet', 'kubelet', component) : controller(component);
}

/** The product name at the start of a User-Agent header, unless it is a browser's. */
const programName = /^(?!Mozilla)[\w.-]+/;

export function clientOf(index: TraceIndex, request: ApiRequest): Participant {
  const [step] = index.senderOf(request);
  if (step) return actorOf(step);
  const { user, facts } = request;
  if (user.startsWith('system:node:')) return participant('kubelet', 'kubelet', describeUser(user));
  if (user === 'system:kube-scheduler') return participant('scheduler', 'scheduler');
  if (!isInteractive(request)) return controller(describeUser(user).replace(/^the /, ''));

  const program = programName.exec(facts.userAgent ?? '')?.[0] ?? 'browser';
  const { fieldManager = program } = facts;
  // A field manager that the user chose tells concurrent clients apart.
  if (!fieldManager.startsWith(program)) return participant('user', fieldManager, program);
  if (user === 'kubernetes-admin') return participant('user', 'You', program);
  const shortName = user.split(':').at(-1) ?? user;
  return participant('user', shortName, program);
}
