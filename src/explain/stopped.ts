// A container that did not end by itself: the kubelet stopped it for a probe or a hook. Its exit code does not tell, for a program that is asked to end may do so with 0.

import type { ContainerStateTerminated, CoreV1Event, LifecycleHandler, Pod } from '../api/generated/types.ts';
import type { ContainerOf } from './container.ts';
import { type Mend, sentence } from './explanation.ts';
import { missingProgram } from './start-failure.ts';
import { eventsAbout, timeOfEvent, type World } from './world.ts';

const isAbout = ({ involvedObject: { fieldPath } }: CoreV1Event, container: string) =>
  !fieldPath || fieldPath.includes(`{${container}}`);

/** What the newest failure of a probe said, if it was within the last minutes. */
export async function probeSays(
  world: World,
  pod: Pod,
  container: string,
  probe: 'Liveness' | 'Readiness' | 'Startup',
): Promise<string | undefined> {
  const event = (await eventsAbout(world, pod)).find(
    (each) => each.reason === 'Unhealthy' && each.message?.startsWith(`${probe} probe`) && isAbout(each, container),
  );
  const program = missingProgram(event?.message ?? '');
  if (program) return `its command \`${program}\` is not in the image`;
  const said = event?.message?.replace(/^\w+ probe (failed|errored and resulted in unknown state): ?/, '').trim();
  const [pattern, words] = failures.find(([each]) => each.test(said ?? '')) ?? [];
  return pattern && words ? said?.replace(pattern, words) : said;
}

/** The kubelet's own complaints about a probe; what a probe's command printed stays as it is. */
const failures: readonly (readonly [RegExp, string])[] = [
  [/^$/, 'its command ends with an error, and says nothing'],
  [/^strconv\.Atoi: parsing "(.*)".*/, 'it asks the port named `$1`, and the container has none of that name'],
  [/^Get .*server gave HTTP response to HTTPS client$/, 'it speaks HTTPS, and the program plain HTTP'],
  [/^(?:Get .*: )?dial tcp \S+:(\d+): connect: connection refused$/, 'nothing listens on port $1 (connection refused)'],
  [
    /^(?:command timed out|Get .*Client\.Timeout|dial tcp .*i\/o timeout).*/,
    'no answer comes within its timeoutSeconds',
  ],
  [/^HTTP probe failed with statuscode: (\d+)$/, 'the program answers it with the status $1'],
];

export interface Stopped {
  /** "its liveness probe fails: ...", with its full stop. */
  because: string;
  mend: Mend;
}

const mends = {
  Liveness:
    'Make the probe ask what the program answers, or give it more time (initialDelaySeconds, or a startupProbe).',
  Startup:
    'Make the probe ask what the program answers, or give it more time: it has failureThreshold times periodSeconds.',
};

/** `said`: what the hook did, where the kubelet has told. */
export function hookFails({ exec, httpGet }: LifecycleHandler = {}, said?: string): Stopped {
  const what = exec?.command ? `, \`${exec.command.join(' ').trim()}\`,` : '';
  return {
    because: `its postStart hook${said ? '' : what} fails${said ? `: ${sentence(said)}` : '.'}`,
    mend: {
      words: httpGet
        ? 'The hook asks once, as soon as the container starts: what it asks must be listening by then.'
        : 'Mend the hook: it must end with code 0. It runs beside the program, not after it.',
    },
  };
}

/** Of a program that was asked to end, or killed. */
const obedient = [0, 130, 137, 143];

/** Why the kubelet stopped the container at this end; undefined if it did not. */
export async function stoppedFor(
  world: World,
  { pod, spec }: ContainerOf,
  end: ContainerStateTerminated,
): Promise<Stopped | undefined> {
  const killing = (await eventsAbout(world, pod)).find((each) => each.reason === 'Killing' && isAbout(each, spec.name));
  if (!killing) return undefined;
  // an event that comes again and again is written more and more seldom, so it may be older than the run that it stands for
  const isDone = end.exitCode === 0 && pod.spec.restartPolicy === 'OnFailure';
  if (timeOfEvent(killing) < Date.parse(end.startedAt ?? '') && (isDone || !obedient.includes(end.exitCode)))
    return undefined;
  if (killing.message === 'FailedPostStartHook') return hookFails(spec.lifecycle?.postStart);
  const failed = /failed (liveness|startup) probe/.exec(killing.message ?? '')?.[1];
  if (!failed) return undefined;
  const probe = failed === 'liveness' ? 'Liveness' : 'Startup';
  const said = await probeSays(world, pod, spec.name, probe);
  return { because: `its ${failed} probe fails${said ? `: ${sentence(said)}` : '.'}`, mend: { words: mends[probe] } };
}
