// Implements the daemon's processes: the methods of api.ts that stream their input or output.

import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { amd64Only } from '../../kubernetes/api/emulation.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import { Build, describeFailure } from '../image-builder/build.ts';
import { buildWarnings } from '../image-builder/checks.ts';
import { FileTree, maxLayerSize, readEntries } from '../image-store/file-tree.ts';
import { checkArchiveSize, encodeJson, readImageArchive } from '../image-store/image-archive.ts';
import type { OciImage } from '../image-store/oci-image.ts';
import { supersededNotice } from '../image-store/platform.ts';
import { type ArchiveFormat, saveArchive } from '../image-store/save-archive.ts';
import { asProcess } from '../v86/containers/process.ts';
import {
  type BuildOptions,
  type DockerdProcesses,
  familiarName,
  hasRestartPolicy,
  isActive,
  type Logins,
  type LogOptions,
} from './api.ts';
import { verifyImage } from './archive.ts';
import { runStep } from './build-step.ts';
import type { DockerdContainer } from './containers.ts';
import type { Daemon } from './daemon.ts';
import { exec } from './exec.ts';
import { pullFailure, push } from './push.ts';
import { type TaskIo, task } from './task.ts';

const baseLayerLifetimeMs = 600_000;
const lineFeed = 0x0a;

/** Warns if pods cannot run a newly named amd64 image as it is. */
async function checkPlatform({ images, registries }: Daemon, name: string, stderr: TaskIo['stderr']): Promise<void> {
  const image = (await images.blobs.loaded()).find((each) => each.name === name);
  const use = image && (await registries.locator.platformUse(image));
  if (use === 'superseded') await stderr(`WARNING: ${supersededNotice(familiarName(name))}\n`);
  if (use === 'emulated' && !(await registries.locator.canEmulate())) await stderr(`WARNING: ${amd64Only}\n`);
}

/** Writes a built image to standard output as an archive, or stores it and prints its ID. */
async function exportImage({ images }: Daemon, job: Build, image: OciImage, options: BuildOptions, { stdout }: TaskIo) {
  const { tags: names, output } = options;
  await job.begin(`exporting to ${output ?? 'image'}`);
  if (output) {
    const saved = { layers: image.layers, config: encodeJson(image.document), names };
    await stdout(await saveArchive(images.blobs.source(), [saved], output));
  } else {
    const id = await images.commit(image, names);
    await job.log(`writing image ${id} done`);
    for (const name of names) await job.log(`naming to ${name} done`);
    await stdout(id);
  }
  await job.done();
}

async function build(daemon: Daemon, io: TaskIo): Promise<void> {
  const { input, stderr, signal } = io;
  const { env, images } = daemon;
  const request = await input(checkArchiveSize);
  // The input is one line of JSON with the options, followed by the build context as an archive.
  const newline = request.indexOf(lineFeed);
  const options: BuildOptions = JSON.parse(new TextDecoder().decode(request.subarray(0, newline)));
  const { tags: names, output, quiet } = options;
  try {
    const context = new FileTree().apply(await readEntries(request.subarray(newline + 1), maxLayerSize));
    const print = async (text: string) => (quiet ? undefined : stderr(text));
    const job = new Build(
      { images, clock: env.clock, context, signal, print, warn: stderr, runStep: (step) => runStep(daemon, step) },
      options,
    );
    const image = await job.solve();
    await exportImage(daemon, job, image, options, io);

    const warnings = buildWarnings(job.dockerfile);
    if (warnings) await print(warnings);
    if (output) return;
    for (const name of names) await checkPlatform(daemon, name, stderr);
  } catch (error) {
    throw new Error(describeFailure(error, options));
  } finally {
    daemon.cancelRelease?.();
    daemon.cancelRelease = env.clock.after(baseLayerLifetimeMs, () => images.baseLayers.clear());
  }
}

/** Stands in for the name of an image that has none in its archive. */
const unnamed = 'localhost/loaded-image';

async function load(daemon: Daemon, { input, stdout, stderr, signal }: TaskIo): Promise<void> {
  const { images } = daemon;
  const archive = await readImageArchive(await input(checkArchiveSize), unnamed, verifyImage);
  signal.throwIfAborted();
  await images.blobs.keepAll(archive.blobs);

  for (const { name, descriptor } of archive.images) {
    const isNamed = name !== fullName(unnamed);
    await images.tag(descriptor, isNamed ? [name] : []);
    const { config } = await images.blobs.source().manifest(descriptor.digest);
    await stdout(isNamed ? `Loaded image: ${familiarName(name)}\n` : `Loaded image ID: ${config.digest}\n`);
    await checkPlatform(daemon, name, stderr);
  }
}

async function save({ images }: Daemon, references: string[], format: ArchiveFormat, { stdout }: TaskIo) {
  const source = images.blobs.source();
  const found = await Promise.all(references.map((reference) => images.get(reference)));

  // An image is saved once, with all the names by which it was requested.
  const layersById = new Map(found.map(({ id, layers }) => [id, layers]));
  const saved = [...layersById].map(async ([id, layers]) => {
    const names = new Set<string>();
    for (const image of found) {
      if (image.id === id && image.matched) names.add(image.matched);
    }
    return { config: await source.blob(id), layers, names: [...names] };
  });
  const archive = await saveArchive(source, await Promise.all(saved), format);
  await stdout(archive);
}

async function pull({ images }: Daemon, name: string, logins: Logins, { stdout, stderr }: TaskIo): Promise<void> {
  const before = await images.find(name);
  const printLine = (line: string) => stdout(`${line}\n`);
  const notify = (line: string) => void stderr(`${line}\n`).catch(() => {});
  const { id, digest, note } = await images.pull(name, printLine, logins, notify).catch((error) => {
    throw pullFailure(fullName(name), error);
  });
  const status = before?.id === id ? 'Image is up to date' : 'Downloaded newer image';
  await stdout(`Digest: ${digest}\nStatus: ${status} for ${familiarName(fullName(name))}\n`);
  if (note) await stderr(`${note}\n`);
}

/** When following, the log is read again after each restart, without the lines that were already covered. */
async function printLogs(daemon: Daemon, container: DockerdContainer, options: LogOptions, io: TaskIo): Promise<void> {
  const { env, runtime, containers } = daemon;
  const { record } = container;
  const { signal } = io;
  const { since, until } = options;
  const isOver = until !== undefined && until < new Date(env.clock.now()).toISOString();
  const following = options.follow && !isOver;
  let skipUntil: string | undefined;
  let lastTimestamp: string | undefined;
  // The lines that --tail leaves out must not appear after a restart.
  if (options.tailLines !== undefined) lastTimestamp = new Date(env.clock.now()).toISOString();

  while (true) {
    const follow = following && record.status.state === 'running';
    const mayRestart = following && isActive(record) && hasRestartPolicy(record.options);
    const nextChange = follow ? container.runtime.ended : container.resumed;

    const request = skipUntil ? { follow, signal } : { ...options, follow, signal };
    for await (const { stream, timestamp, content } of runtime.logs(record.status.id, request)) {
      if (skipUntil && timestamp <= skipUntil) continue;
      lastTimestamp = timestamp;
      if (until && timestamp > until) return;
      if (since && timestamp < since) continue;
      const line = options.timestamps ? concat([toBytes(`${timestamp} `), content]) : content;
      await io[stream](line);
    }

    if (!mayRestart || signal.aborted) return;
    await nextChange;
    if (!containers.list().includes(container)) return;
    skipUntil = lastTimestamp;
  }
}

export function processesOf(daemon: Daemon): DockerdProcesses {
  const { containers } = daemon;
  return {
    build: () => task((io) => build(daemon, io)),
    push: (id, name, logins) => task((io) => push(daemon, { id, name, logins }, io)),
    pull: (name, logins) => task((io) => pull(daemon, name, logins, io)),
    save: (references, format) => task((io) => save(daemon, references, format, io)),
    load: () => task((io) => load(daemon, io)),
    async export(reference) {
      const { bundle } = containers.find(reference).runtime;
      return asProcess(containers.agent.exec({ command: ['/bin/tar', '-cf', '-', '-C', `${bundle}/rootfs`, '.'] }));
    },
    async copy(reference, options) {
      const { storage, runtime } = containers.find(reference);
      return storage.copy(runtime, options);
    },
    startAttached: async (reference) => containers.start(containers.find(reference), true),
    attach: async (reference, stdin) => containers.attach(containers.findRunning(reference), stdin),
    exec: (reference, options) => exec(daemon, reference, options),
    async logs(reference, options) {
      const container = containers.find(reference);
      return task((io) => printLogs(daemon, container, options, io));
    },
  };
}
