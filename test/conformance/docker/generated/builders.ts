// Builds a Dockerfile with the engine's BuildKit and with our builder, and describes the results in the same form.

import { buffer, text as readText } from 'node:stream/consumers';
import { toBytes } from '../../../../src/base/lib/encoding/bytes.ts';
import { decodeText } from '../../../../src/base/lib/encoding/unicode.ts';
import { messageOf } from '../../../../src/base/lib/errors.ts';
import type { DockerClient } from '../../../../src/nodes/docker/client/client.ts';
import { buildInMemory } from '../../../../src/nodes/image-builder/testing/memory-build.ts';
import { FileTree, fileEntry, packEntries, readEntries } from '../../../../src/nodes/image-store/file-tree.ts';
import type { OciImage } from '../../../../src/nodes/image-store/oci-image.ts';
import type { GeneratedDockerfile } from './dockerfile.ts';
import { contextFiles } from './dockerfile-instructions.ts';

export interface Outcome {
  error?: string;
  image?: { config: object; author: string; files: string[]; history: string[] };
  warnings?: string[];
}

/** The folders of the base image, and those that a container runtime creates. */
const systemPath = /^(bin|dev|etc|proc|root|sys|tmp)(\/|$)/;

/** Go omits empty fields. ArgsEscaped matters only on Windows. */
const isSignificant = ([name, value]: [string, unknown]) =>
  name !== 'ArgsEscaped' && value !== null && value !== '' && !(Array.isArray(value) && value.length === 0);

function outcomeOf({ config = {}, author = '', history = [] }: OciImage['document'], tree: FileTree): Outcome {
  // BuildKit keeps the white space that ends a trigger.
  if (config.OnBuild) config.OnBuild = config.OnBuild.map((trigger) => trigger.replace(/[ \t]+(?=\n|$)/, ''));
  const files = tree
    .below('')
    .filter(({ header }) => !systemPath.test(header.name))
    .map(({ header: { name, mode = 0, uid = 0, gid = 0 }, data }) => {
      return `${name} ${(mode & 0o7777).toString(8)} ${uid}:${gid} ${Buffer.from(data ?? []).toString()}`;
    });
  return {
    image: {
      config: Object.fromEntries(Object.entries(config).filter(isSignificant)),
      author,
      files: files.sort(),
      history: history.flatMap(({ created_by }) => created_by || []),
    },
  };
}

async function readImage(docker: DockerClient, id: string): Promise<Outcome> {
  const archive = new FileTree().apply(await readEntries(await buffer(await docker.open('GET', `/images/${id}/get`))));
  const bytesOf = (path: string) => Buffer.from(archive.stat(path)?.data ?? []);
  const [{ Config, Layers }] = JSON.parse(bytesOf('manifest.json').toString());
  const tree = new FileTree();
  for (const layer of Layers ?? []) tree.apply(await readEntries(bytesOf(layer)));
  return outcomeOf(JSON.parse(bytesOf(Config).toString()), tree);
}

export async function buildWithBuildKit(docker: DockerClient, { text, args }: GeneratedDockerfile): Promise<Outcome> {
  const files = Object.entries({ ...contextFiles, Dockerfile: text });
  const body = await packEntries(
    new FileTree().apply(files.map(([name, data]) => fileEntry(name, toBytes(data)))).below(''),
  );
  const query = { version: 2, buildargs: JSON.stringify(args) };
  const output = await readText(await docker.open('POST', '/build', { query, body }));
  const messages = output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const { error } = messages.find((message) => message.error) ?? {};
  if (error) return { error };
  return readImage(docker, messages.find(({ id }) => id === 'moby.image.id').aux.ID);
}

export async function buildWithDrydock({ text, args }: GeneratedDockerfile): Promise<Outcome> {
  const warnings: string[] = [];
  try {
    const dockerfile = decodeText(toBytes(text));
    const { image, tree } = await buildInMemory({ dockerfile, args }, { files: contextFiles, warnings });
    return { ...outcomeOf(image.document, tree), warnings };
  } catch (error) {
    return { error: messageOf(error), warnings };
  }
}
