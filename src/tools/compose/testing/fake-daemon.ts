// Runs Compose subcommands against a daemon that only tracks images. Creating a container always fails.

import { Flags } from '../../../base/command/flags.ts';
import { type Clock, sleep } from '../../../base/env/clock.ts';
import { realNow, ScaledClock } from '../../../base/env/scaled-clock.ts';
import { home } from '../../../base/files/path.ts';
import { inFolder } from '../../../base/files/shell-files.ts';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import type { BuildOptions, ContainerOptions, ImageRecord } from '../../../nodes/dockerd/api.ts';
import { task } from '../../../nodes/dockerd/task.ts';
import type { DaemonClient } from '../../docker/client.ts';
import type { DockerIo } from '../../docker/io.ts';
import { create } from '../commands/create.ts';
import { down } from '../commands/down.ts';
import { build, pull } from '../commands/images.ts';
import { run } from '../commands/run.ts';
import { up } from '../commands/up.ts';
import type { ComposeCommand } from '../context.ts';

interface ImagePlaces {
  /** Pulled earlier. */
  local?: string[];
  built?: string[];
  registry?: string[];
  standIns?: string[];
  /** Their pulls fail only after the local server's timeout. */
  unresponsive?: string[];
  /** What `findImage` returns for references that match no name. */
  byId?: Record<string, Pick<ImageRecord, 'id' | 'names'>>;
}

const commands: Record<string, ComposeCommand> = { build, create, down, pull, run, up };
const serverTimeoutMs = 30_000;
const decode = (data: string | Uint8Array) => new TextDecoder().decode(toBytes(data));

function fakeDaemon(places: ImagePlaces, clock: Clock) {
  const namesIn = (names: string[] = []) => new Set(names.map(fullName));
  const pulled = namesIn(places.local);
  const built = namesIn(places.built);
  const standIns = namesIn(places.standIns);
  const registry = namesIn(places.registry);
  const seen = { steps: [] as string[], created: undefined as ContainerOptions | undefined };

  const methods: Record<string, (...args: never[]) => unknown> = {
    containers: () => [],
    networks: () => [],
    createNetwork: () => ({}),
    hasStandIn: (image: string) => standIns.has(fullName(image)),
    findImage(image: string) {
      const name = fullName(image);
      const repoDigests = built.has(name) ? [] : [`${name}@sha256:0`];
      if (!built.has(name) && !pulled.has(name)) return places.byId?.[image];
      return { id: name, matched: name, names: [name], document: {}, repoDigests };
    },
    removeImage: (image: string) => seen.steps.push(`remove ${image}`),
    create(_: string, options: ContainerOptions) {
      seen.created = options;
      throw new Error('the fake daemon has no containers');
    },
    pull: (image: string) =>
      task(async () => {
        const name = fullName(image);
        seen.steps.push(`pull ${image}`);
        if (built.has(name)) return;
        if (places.unresponsive?.includes(image)) await sleep(clock, serverTimeoutMs);
        if (!registry.has(name) && !standIns.has(name)) throw new Error('not found');
        pulled.add(name);
      }),
    build: () =>
      task(async ({ input }) => {
        const [optionsLine = ''] = decode(await input(() => {})).split('\n');
        const { tags }: BuildOptions = JSON.parse(optionsLine);
        for (const name of tags) built.add(name);
        seen.steps.push('build');
      }),
  };
  const call = async (name: string, ...args: never[]) => methods[name]!(...args);
  return { daemon: { call, open: call } as unknown as DaemonClient, seen };
}

/** The project is named "shop". `error` is empty if the command succeeded, or went as far as creating a container. */
export async function runWithFakeDaemon(line: string, services: object, places: ImagePlaces = {}) {
  const files = new TextFiles({ 'shop/compose.yaml': JSON.stringify({ services }), 'shop/Dockerfile': 'FROM scratch' });
  const cwd = `${home}/shop`;
  let output = '';
  const print = (data: string | Uint8Array) => {
    output += decode(data);
  };
  const clock = new ScaledClock({ cluster: 0, real: realNow(), rate: places.unresponsive ? 1000 : 1 });
  const io: DockerIo = {
    files: inFolder(files.io, cwd),
    cwd,
    clock,
    stdout: print,
    stderr: print,
    stdoutIsTty: false,
    environment: () => ({}),
    variable: () => undefined,
    listServices: async () => [],
  };

  const [name = '', ...words] = line.split(' ');
  const command = commands[name]!;
  const flags = new Flags(command.flags);
  const { args } = flags.parse(words, command);
  const { daemon, seen } = fakeDaemon(places, clock);
  const error = await command.action({ io, daemon, flags, args, podman: false, globals: new Flags([]) }).then(
    () => '',
    (failure) => (seen.created ? '' : messageOf(failure)),
  );
  return { ...seen, output, error };
}
