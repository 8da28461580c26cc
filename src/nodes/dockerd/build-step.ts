// Executes a RUN instruction in a container, and reads its changes from the upper directory of its overlay.

import { every } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { bodyOf, formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import type { DockerdContainers } from '../dockerd/containers.ts';
import { addStartHint, noInternet, notExecutable } from '../image-builder/hints.ts';
import type { RunStep } from '../image-builder/host.ts';
import {
  type Entry,
  fileEntry,
  isDirectory,
  maxLayerSize,
  readEntries,
  whiteoutPrefix,
} from '../image-store/file-tree.ts';
import { baseName, cleanPath, parentOf } from '../image-store/patterns.ts';
import { type Agent, exitCodeOf } from '../machine/agent.ts';
import type { PackageAccess } from '../v86/containers/package-access.ts';
import { StepOutput } from './build-output.ts';

interface StepHost {
  env: Env;
  containers: DockerdContainers;
  packages: PackageAccess;
}

/** Includes the files that the step writes, because the node's disk is in memory. */
const memoryMiB = 384;
/** npm prints nothing until it is done, which can take minutes. */
const progressIntervalMs = 20_000;
/** A shell's exit code. */
const cannotExecute = 126;
/** The runtime creates these mount points. */
const runtimePaths = ['proc', 'sys', 'dev', 'etc/hosts', 'etc/hostname', 'etc/resolv.conf'];

/** Prints the size of the changes, then the current contents of every changed directory. */
const listScript = `cd "$1/upper" && du -sb . && printf '\\0' && find . -type d -print0 |
  { cd ../rootfs && xargs -0 sh -c 'for d; do printf "%s\\0" "$d"/* "$d"/.*; done' sh; }`;

function checkSize(size: number): void {
  if (size > maxLayerSize) {
    throw new Error(`the step wrote more than ${formatMegabytes(maxLayerSize)}, the limit for a layer`);
  }
}

/** Runs a command on the node, and resolves with its standard output. */
async function outputOf(agent: Agent, command: string[], signal: AbortSignal) {
  const stream = agent.exec({ command });
  const unsubscribe = onAbort(signal, () => stream.close());
  try {
    const [bytes, errors] = await Promise.all([
      bodyOf(new Response(stream.stdout), checkSize),
      new Response(stream.stderr).text(),
    ]);
    if (exitCodeOf(await stream.result) !== 0) throw new Error(`failed to read the step's changes: ${errors}`);
    return bytes;
  } finally {
    unsubscribe();
    stream.close();
  }
}

/** The layer with a stopped container's changes to `lower`. */
async function changes(agent: Agent, bundle: string, { tree: lower, mounts, signal }: RunStep): Promise<Entry[]> {
  const listing = await outputOf(agent, ['/bin/sh', '-c', listScript, 'sh', bundle], signal);
  const [size = '', ...names] = new TextDecoder().decode(listing).split('\0');
  checkSize(Number.parseInt(size, 10));
  const present = new Set(names.map(cleanPath));

  const mountPoints = new Set([...runtimePaths, ...mounts.map(({ target }) => lower.resolve(target))]);
  const archive = await outputOf(agent, ['/bin/tar', '-cf', '-', '-C', `${bundle}/upper`, '.'], signal);
  const upper = await readEntries(archive);
  const written = upper.filter(({ header: { name } }) => name && present.has(name) && !mountPoints.has(name));

  // Comparing listings finds both of overlayfs's ways to delete: whiteout devices and opaque directories.
  const directories = new Set(['', ...written.filter(isDirectory).map(({ header }) => header.name)]);
  const whiteouts = [...lower.entries.keys()]
    .filter((path) => path && directories.has(parentOf(path)) && !present.has(path))
    .map((path) => fileEntry(cleanPath(`${parentOf(path)}/${whiteoutPrefix}${baseName(path)}`), new Uint8Array()));
  return [...written, ...whiteouts];
}

/** Resolves with the step's layer. The container is removed whatever happens. */
export async function runStep(host: StepHost, step: RunStep): Promise<Entry[]> {
  const { containers, packages } = host;
  const { image, command, env, mounts, signal, print } = step;
  // An earlier step may have installed pip.
  await packages.openMirror();
  const container = await containers.create(
    image,
    { image: '', entrypoint: command, env, hostname: 'buildkitsandbox', memory: memoryMiB * 2 ** 20 },
    mounts,
  );
  const { status, bundle, podSandbox } = container.runtime;

  const output = new StepOutput(print, () => packages.takeNotes(podSandbox.status.ip));
  const stopProgress = every(host.env.clock, progressIntervalMs, () => output.reportIfSilent());
  let unsubscribe = () => {};
  packages.buildSteps++;
  try {
    const attach = true;
    const process = await containers.start(container, attach).catch(addStartHint);
    unsubscribe = onAbort(signal, () => process.kill());
    await Promise.all([output.relay(process.stdout), output.relay(process.stderr)]);
    signal.throwIfAborted();
    await container.exited;
    await output.printNotes();
    if (status.exitCode === 0) return await changes(containers.agent, bundle, step);

    const quoted = JSON.stringify(command.join(' '));
    const causes = [`process ${quoted} did not complete successfully: exit code: ${status.exitCode}`];
    if (status.reason === 'OOMKilled') {
      causes.push(`A step may use ${memoryMiB} MiB of memory, including the files that it writes.`);
    } else if (status.exitCode === cannotExecute) {
      causes.push(notExecutable);
    } else if (output.hints.size > 0) {
      causes.push(...output.hints);
    } else if (await containers.egress.wasAttempted(status.id)) {
      causes.push(noInternet);
    }
    throw new Error(causes.join('\n'));
  } finally {
    packages.buildSteps--;
    unsubscribe();
    stopProgress();
    await containers.remove(container);
  }
}
