// Decides whether hollow nodes give the verdict that students get on Linux nodes. When in doubt, they do not.
// Each reason completes "because ...".

import type { Container, Pod } from '../../kubernetes/api/generated/types.ts';
import type { ImageOrigin } from '../course/image-names.ts';
import { actionsIn, contentsOf } from './contents.ts';
import type { Own } from './job.ts';

/** A `linux` action, a kubectl command that needs real containers, or a program that needs a Linux node. */
const linuxCommand =
  /^linux\b|\bkubectl\b[^|;&]*?\s(?<kubectlWord>exec|logs|attach|cp|debug|port-forward|top|--raw)(?![\w-])|(?<![\w./=-])(docker|podman|ssh|curl|wget|addons)(?=\s)/;
/** A simulated cluster has neither the default add-ons nor real load. */
const linuxTopic = /\b(coredns|kube-dns|ingress(es)?|LoadBalancer|HorizontalPodAutoscalers?|hpa)\b/i;

export function linuxNeedOfFiles(own: Own): string | undefined {
  if ('template' in own && own.template.linux) return 'lesson.md has "linux: true"';
  for (const contents of contentsOf(own)) {
    const { addons, steps } = contents.lesson;
    if (addons?.length) return `it uses the add-on ${addons[0]}`;
    for (const { id, conditions } of steps.flatMap(({ tasks }) => tasks))
      for (const condition of conditions) {
        if (condition.type === 'url') return `the task ${id} requests ${condition.url}`;
        if (condition.type === 'file') return `the task ${id} reads a file on a node`;
        const topic = linuxTopic.exec(condition.text);
        if (topic) return `the task ${id} checks "${topic[0]}"`;
      }
    for (const { file, line, text } of actionsIn(contents)) {
      const match = linuxCommand.exec(text) ?? linuxTopic.exec(text);
      if (match) return `${file}:${line} uses "${match.groups?.['kubectlWord'] ?? match[0]}"`;
    }
  }
  return undefined;
}

/** These need no configuration, and either keep running or are a shell. */
const simpleImage = /(^|\/)(nginx|httpd|redis|pause|busybox|alpine|debian|ubuntu)(:[^/]+)?$/;
/** A trivial command without expansions, pipes or redirections, a part of a `while true` loop, or nothing. */
const simpleStatement = /^\s*((do )?(sleep|echo|true|false|exit)( [^$`|&<>(]*)?|while true|done|)\s*$/;
const linuxFields = ['livenessProbe', 'readinessProbe', 'startupProbe', 'lifecycle', 'securityContext'] as const;
/** Below 20 MB, even a simple image may run out of memory. */
const tightLimit = /^(1?\dMi?|\d{1,4}(Ki|k)|\d{1,7}m?)$/;
const simpleProgram = /^(sleep|echo|true|false)$/;
const statementSeparator = /;|&&|\n/;

const isSet = (value: object | undefined) => Object.keys(value ?? {}).length > 0;

function isSimpleCommand(words: string[]): boolean {
  const [program = '', flag, script] = words;
  const runsScript = (program === 'sh' || program === '/bin/sh') && flag === '-c';
  if (!runsScript || typeof script !== 'string') return simpleProgram.test(program);
  return script.split(statementSeparator).every((statement) => simpleStatement.test(statement));
}

function needOfContainer(container: Container, originOf: ImageOrigin): string | undefined {
  const { image = '', command = [], args = [], volumeMounts = [], resources } = container;
  if (originOf(image) !== 'bundled' || !simpleImage.test(image)) return `runs ${image}`;
  const field = linuxFields.find((each) => isSet(container[each]));
  if (field) return `sets ${field}`;
  if (tightLimit.test(String(resources?.limits?.['memory']))) return 'has a low memory limit';
  const words = [...command, ...args];
  if (words.length > 0) return isSimpleCommand(words) ? undefined : 'has a command of its own';
  const mount = volumeMounts.find(({ name }) => !name.startsWith('kube-api-access-'));
  return mount && `mounts a volume at ${mount.mountPath}`;
}

/** Pods are judged as they appear, since a chart, a patch or a shell line can produce any. */
export function linuxNeedOfPod({ spec }: Pod, originOf: ImageOrigin): string | undefined {
  for (const container of [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])]) {
    const need = needOfContainer(container, originOf);
    if (need) return `the container ${container.name} ${need}`;
  }
  if (spec?.hostNetwork) return 'a pod sets hostNetwork';
  return isSet(spec?.securityContext) ? 'a pod sets securityContext' : undefined;
}
